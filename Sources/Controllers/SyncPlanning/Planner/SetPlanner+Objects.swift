internal import Objects
internal import Primitives
internal import ResourceModel

/// Applies the enforced revision, and corrects drift.
extension SetPlanner {
    mutating func noteList(of groupKind: String, _ found: [MemberID: Observation]) {
        members.observed = members.observed.filter { $0.key.groupKind != groupKind }
            .merging(found) { $1 }
        for (id, seen) in found.filter(\.key.isJob).sorted(by: { $0.key < $1.key }) {
            noteJob(id, seen)
        }
        members.dirty.formUnion(members.commit.objects.keys.filter { $0.groupKind == groupKind })
        needsPass = true
    }

    mutating func noteChange(of id: MemberID, to new: Observation?) {
        let old: Observation? = exchange(&members.observed[id], with: new)
        if let new, id.isJob { noteJob(id, new) }
        if let object = members.commit.objects[id] {
            guard
                new == nil || old?.digest != new?.digest || old?.health != new?.health
                    || new?.health.obstacle != nil
            else { return }
            members.dirty.insert(id)
            if let new, !set.spec.ignoresHealth(of: id),
                members.commit.weigh(new.health, of: object).obstacle != nil
            {
                trial.judge.noteSetback()
            }
        } else if new == nil {
            rollout.reconsiderKept()
        } else if old == nil, set.spec.correctsDrift {
            // A pruned object has come back.
            rollout.needsPrune = true
        }
        needsPass = true
    }

    /// The failure of a Job is remembered, since its TTL may delete it.
    private mutating func noteJob(_ id: MemberID, _ seen: Observation) {
        guard members.commit.objects[id] != nil, let compared = members.compared[id],
            seen.version >= compared.version, state != .ready
        else { return }
        if case .failed = seen.health {
            set.status.updateCurrent { if $0.failedJob.isEmpty { $0.failedJob = id.description } }
        } else if seen.health.obstacle == nil,
            set.status.currentRevision?.failedJob == id.description
        {
            set.status.updateCurrent { $0.failedJob = "" }
        }
    }

    mutating func enforce() -> Phase {
        guard set.status.current != 0 else { return .report }
        if now.elapsed >= rollout.nextRetry {
            members.compareAgain(members.failures.keys)
            for id in members.failures.keys { members.held[id] = nil }
            let hasFailed: Bool = exchange(&rollout.failure, with: nil) != nil
            if hasFailed { rollout.needsPrune = true }
            rollout.retries = members.failures.isEmpty && !hasFailed ? 0 : rollout.retries + 1
            rollout.nextRetry = now.elapsed + Rollout.writeBackoff.delay(retry: rollout.retries)
        }
        // What is written must be found by the next prune, whatever happens in between.
        if !set.status.applied || watchPlan == nil {
            record(
                Inventory(recordedIn: set.json).union(
                    Inventory(of: Array(members.commit.objects.keys))))
        }
        // The pods of a rollback must start with what the hooks of their own commit have left.
        if state == .ready, exchange(&rollout.needsHookReview, with: false),
            !members.commit.lastingHooks.isEmpty
        {
            let review = HookReview(
                objects: members.commit.lastingHooks,
                rolledBackTo: set.status.isRolledBack ? set.status.current : nil,
                isWriting: !set.status.applied)
            actions.append(.reviewHooks(review))
        }
        return .selectObjects
    }

    mutating func record(_ inventory: Inventory) {
        guard inventory != Inventory(recordedIn: set.json) else { return }
        let parent = Resource([
            "metadata": inventory.metadata(of: MemberID(set.json), tooling: Inventory.tooling)
        ])
        for (key, value) in parent.metadata.annotations.entries {
            set.metadata.annotations[key] = value
        }
        actions.append(.recordInventory(inventory))
    }

    mutating func selectObjects() -> Phase {
        let allowed: Int? = waves.allowed
        // What the commit does not change is corrected also before its turn.
        let later: Set<MemberID> =
            currentStep == nil
            ? []
            : members.dirty.filter { id in
                members.commit.isUnproven(id)
                    && members.commit.objects[id].map { $0.isAfter(wave: allowed) } == true
            }
        return .write(
            stages: members.commit.stages(of: members.takeDue(except: later)), later: later)
    }

    /// A new commit stops at the first stage that fails. A rollback repairs all that it can.
    mutating func write(_ stages: [[DeclaredObject]], later: Set<MemberID>) -> Phase {
        guard let stage = stages.first else {
            members.absent = []
            return .hold(stages: heldStages(of: later))
        }
        let isBlocked: Bool =
            currentStep != nil
            && members.failures.keys.contains {
                members.commit.objects[$0]?.kind.stage ?? 0 < stage[0].kind.stage
            }
        if isBlocked {
            members.dirty.formUnion(stage.map(\.id))
        } else {
            let (written, allowed): (Int?, Int?) = waves
            reconcile(
                members.tasks(for: stage, of: set, at: now.wall) {
                    !$0.isAfter(wave: written) || $0.isAfter(wave: allowed)
                })
        }
        return .write(stages: Array(stages.dropFirst()), later: later)
    }

    /// While a commit waits for its backup, what it would change is kept as the last Ready commit has it.
    private mutating func heldStages(of ids: Set<MemberID>) -> [[DeclaredObject]] {
        // After a commit in between, a return to the Ready one would be a rollback.
        guard rollout.running?.backupFailure != nil, set.status.revisionsOnTrial.count == 1 else {
            return []
        }
        return readyCommit.stages(
            of: ids.filter { id in
                let digest: Bytes = members.observed[id]?.digest ?? []
                return !id.isJob && members.held.updateValue(digest, forKey: id) != digest
            })
    }

    mutating func hold(_ stages: [[DeclaredObject]]) -> Phase {
        guard let stage = stages.first else {
            saveCommitIfChanged()
            return .advanceStep
        }
        var tasks: [ObjectTask] = members.tasks(for: stage, of: set, at: now.wall) { _ in true }
        for index in tasks.indices { tasks[index].isHeld = true }
        reconcile(tasks)
        return .hold(stages: Array(stages.dropFirst()))
    }

    private mutating func reconcile(_ tasks: [ObjectTask]) {
        actions.append(.reconcile(tasks, reportingKinds: members.commit.reportingKinds))
    }

    mutating func saveCommitIfChanged() {
        guard exchange(&rollout.hasUnsavedCommit, with: false) else { return }
        actions.append(.updateCommit(members.commit, revision: set.status.current))
    }

    mutating func noteOutcomes(_ outcomes: [ObjectOutcome]) {
        for outcome in outcomes {
            let object: DeclaredObject = outcome.task.object
            if outcome.decision == .success(.makeWay), members.drift[object.id] == nil {
                source.retryInvalid()
            }
            if let live = outcome.generated,
                members.commit.takeRotatedValues(of: object, from: live)
            {
                rollout.hasUnsavedCommit = true
            }
            let corrected: [Difference] = members.note(outcome, of: set, at: now.wall)
            guard !corrected.isEmpty else { continue }
            rollout.doubtsReleaseRecords = true
            set.status.corrections = Array(
                (set.entries(corrected, of: object.id) + set.status.corrections).prefix(
                    SyncV1alpha1.ManifestSetStatus.entriesMax))
        }
    }

    mutating func finishWriting() -> Phase {
        if !set.status.applied || watchPlan == nil, case let plan = WatchPlan(members.commit),
            plan != watchPlan
        {
            (watchPlan, members.observed) = (plan, [:])
            actions.append(.watch(plan))
        }
        guard currentStep == nil else { return .inspect }
        if !set.status.applied, members.failures.isEmpty {
            set.status.applied = true
            members.compareAgain(exchange(&members.spared, with: []))
        }
        guard set.status.applied, rollout.needsReleaseRecords, rollout.failure == nil else {
            return .findPrunable
        }
        if !members.commit.releases.isEmpty {
            actions.append(.recordReleases(members.commit, failure: nil))
        }
        return .noteReleases
    }

    mutating func noteReleases() -> Phase {
        rollout.recordWarnings = answers.warnings
        rollout.failure = answers.failure.map { SyncFailure(.writeFailed, $0) }
        rollout.needsReleaseRecords = rollout.failure != nil
        return .findPrunable
    }
}

extension DeclaredObject {
    /// - Parameter limit: nil stands before all waves.
    fileprivate func isAfter(wave limit: Int?) -> Bool { limit.map { wave > $0 } ?? true }
}
