internal import Objects
internal import Primitives
internal import ResourceModel

/// Takes a commit through the steps of its schedule. The status counts those that are complete.
extension SetPlanner {
    /// The step that is under way; nil for a commit that has been written, and for a rollback.
    var currentStep: SyncStep? {
        guard !set.status.applied, let revision = set.status.currentRevision,
            revision.state != .ready
        else { return nil }
        return rollout.schedule.steps.dropFirst(revision.steps).first
    }

    /// The last wave that has been written, and the last that may be. Nil stands for none.
    var waves: (written: Int?, allowed: Int?) {
        guard currentStep != nil, let steps = set.status.currentRevision?.steps else {
            return (set.status.applied ? .max : nil, .max)
        }
        return (rollout.schedule.wave(inFirst: steps), rollout.schedule.wave(inFirst: steps + 1))
    }

    /// What the step that is under way contributes to the commit's health.
    var stepHealth: MemberHealth? {
        let error: String? = rollout.running?.error
        switch currentStep {
        case nil: return nil
        case .backUp: return .supervised("backing up what the commit changes")
        case .run(let hooks, _):
            if let failed = set.status.currentRevision?.failedJob,
                hooks.contains(where: { $0.id.description == failed })
            {
                return .failed(rollout.running?.failedHook ?? "the hook \(failed) has failed")
            }
            let subject: String =
                hooks[0].timing.phase == .definitions
                ? "the chart's CRDs" : "the hook \(hooks[0].id)"
            return .waiting(
                error.map { "cannot create \(subject): \($0)" } ?? "waiting for " + subject)
        case .delete:
            return .waiting(error.map { "cannot delete a hook: " + $0 } ?? "deleting hooks")
        case .apply, .awaitHealth: return .held("writing the objects")
        }
    }

    mutating func noteStep(_ attempt: Int, _ outcome: StepOutcome) {
        guard rollout.running?.attempt == attempt else { return }
        rollout.running?.outcome = outcome
        needsPass = true
    }

    /// Completes the current step if it can, and starts it otherwise.
    mutating func advanceStep() -> Phase {
        guard let step = currentStep else { return .finishWriting }
        let isComplete: Bool =
            switch step {
            case .apply: members.failures.isEmpty
            case .awaitHealth: members.health(upTo: waves.allowed, in: set).health.obstacle == nil
            case .backUp, .run, .delete: followTask(step)
            }
        guard isComplete else { return .finishWriting }
        completeStep()
        return .selectObjects
    }

    private mutating func completeStep() {
        set.status.updateCurrent { $0.steps += 1 }
        guard exchange(&rollout.running, with: nil) != nil else { return }
        // A Job's TTL may delete the proof that it has run.
        saveStatus()
    }

    /// - Returns: whether the step is complete.
    private mutating func followTask(_ step: SyncStep) -> Bool {
        guard let running = rollout.running else {
            if case .failed? = stepHealth { return false }
            if case .run(let hooks, _) = step, let program = hooks.first(where: \.runsProgram) {
                set.status.updateCurrent { if $0.job.isEmpty { $0.job = program.id.description } }
            }
            saveStatus()
            start(step)
            return false
        }
        // A pod of the commit before may have started during the backup, which then does not fit the Ready commit.
        if case .backedUp? = running.outcome, set.status.revisionsOnTrial.count > 1,
            !running.hasNewPods
        {
            listPods()
            return false
        }
        rollout.running?.outcome = nil
        let earlier: String = set.status.backupToReturnTo
        switch running.outcome {
        case nil: if let due = running.retryAt, now.elapsed >= due { start(step) }
        case .complete: return true
        case .backedUp(let name, let warnings, let adopted):
            noteBackup(name, after: earlier, warnings, adopted: adopted)
            return true
        case .backupFailed(let reason) where !earlier.isEmpty:
            set.status.updateCurrent { $0.backup = earlier }
            // The commit may be the repair of a database that cannot be backed up as it is.
            keepWarnings(["no backup newer than \(earlier) could be taken: \(reason.prefix(500))"])
            return true
        case .backupFailed(let reason), .interrupted(let reason): retry(step, because: reason)
        case .hookFailed(let id, let message):
            rollout.running?.failedHook = message
            set.status.updateCurrent { $0.failedJob = id.description }
        }
        return false
    }

    private mutating func start(_ step: SyncStep) {
        attempts += 1
        var running: Rollout.RunningStep = rollout.running ?? Rollout.RunningStep(attempt: attempts)
        (running.attempt, running.retryAt) = (attempts, nil)
        rollout.running = running
        let task = StepTask(
            attempt: attempts,
            token: "\(members.commit.run)-\(set.status.currentRevision?.steps ?? 0)", step: step,
            set: set, risk: rollbackRisk())
        actions.append(.startStep(task))
    }

    private mutating func retry(_ step: SyncStep, because reason: String) {
        guard var running = rollout.running else { return }
        running.error = reason
        running.retries += 1
        if case .backUp = step {
            running.backupFailure = SyncFailure(
                .backupFailed,
                "commit \(set.status.commit.prefix(8)) waits, because the backup before it fails: \(reason.prefix(1_200)). To go on all the same, run: keelson sync trigger \(set.name) --without-backup"
            )
        }
        running.retryAt =
            now.elapsed
            + Rollout.stepBackoff.delay(
                retry: running.retries + (running.backupFailure == nil ? 0 : 4))
        rollout.running = running
    }

    mutating func stopStep() {
        rollout.running = nil
        actions.append(.stopStep)
    }

    mutating func skipBackup() {
        guard case .backUp? = currentStep else { return }
        stopStep()
        keepWarnings(["the commit is applied without a backup"])
        completeStep()
        saveStatus()
    }

    private mutating func noteBackup(
        _ name: String?, after earlier: String, _ given: [String], adopted: [JSON]
    ) {
        var warnings: [String] = given
        if !adopted.isEmpty {
            let number: Int = set.status.nextRestorePoint
            actions.append(.saveRestorePoint(adopted, number: number))
            set.status.addRestorePoint(objects: adopted.count, at: now.wall)
            warnings.insert(
                "the cluster takes no backups. The adopted objects are saved: keelson sync pruned \(set.name) \(number)",
                at: 0)
        }
        set.status.updateCurrent { $0.backup = earlier.isEmpty ? name ?? "" : earlier }
        if let name, !earlier.isEmpty {
            warnings.append(
                "the backup \(name) has the state before this commit, and \(earlier) an earlier one"
            )
        }
        keepWarnings(warnings)
    }

    /// Neither the backup nor the verdict is repeated after a restart, so their warnings are saved with the commit.
    /// They come first, since the status has room for only so many.
    mutating func keepWarnings(_ warnings: [String]) {
        let new: [String] = warnings.filter { !members.commit.warnings.contains($0) }
        members.commit.warnings.insert(contentsOf: new, at: 0)
        rollout.hasUnsavedCommit = rollout.hasUnsavedCommit || !new.isEmpty
        saveCommitIfChanged()
    }
}
