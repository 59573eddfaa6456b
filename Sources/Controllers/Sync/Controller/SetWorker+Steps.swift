internal import APIClient
internal import HostSystem
internal import Objects
internal import Primitives
internal import ResourceModel
internal import SyncPlanning

/// Takes a commit through the steps of its schedule. The status counts those that are complete.
extension SetWorker {
    /// A step that waits for others, and so has a task of its own.
    struct StepTask: Sendable {
        let token: String
        let step: SyncStep
    }

    struct RunningStep {
        let task: StepTask
        /// Why the last try has ended; it is tried again.
        var error: String?
        var backupFailure: SyncFailure?
        var failedHook: String?
        var isComplete: Bool = false
    }

    private static let stepBackoff = Backoff(first: .milliseconds(200), longest: .seconds(60))

    /// The step that is under way; nil for a commit that has been written, and for a rollback.
    var currentStep: SyncStep? {
        guard !set.status.applied, let revision = set.status.currentRevision,
            revision.state != .ready
        else { return nil }
        return enforced.schedule.steps.dropFirst(revision.steps).first
    }

    /// The last wave that has been written, and the last that may be. Nil stands for none.
    var waves: (written: Int?, allowed: Int?) {
        guard currentStep != nil, let steps = set.status.currentRevision?.steps else {
            return (set.status.applied ? .max : nil, .max)
        }
        return (enforced.schedule.wave(inFirst: steps), enforced.schedule.wave(inFirst: steps + 1))
    }

    /// What the step that is under way contributes to the commit's health.
    var stepHealth: MemberHealth? {
        switch currentStep {
        case nil: return nil
        case .backUp: return .supervised("backing up what the commit changes")
        case .run(let hooks, _):
            if let failed = set.status.currentRevision?.failedJob,
                hooks.contains(where: { $0.id.description == failed })
            {
                return .failed(enforced.running?.failedHook ?? "the hook \(failed) has failed")
            }
            let subject: String =
                hooks[0].timing.phase == .definitions
                ? "the chart's CRDs" : "the hook \(hooks[0].id)"
            return .waiting(
                enforced.running?.error.map { "cannot create \(subject): \($0)" } ?? "waiting for "
                    + subject)
        case .delete:
            return .waiting(
                enforced.running?.error.map { "cannot delete a hook: " + $0 } ?? "deleting hooks")
        case .apply, .awaitHealth: return .held("writing the objects")
        }
    }

    /// Completes the current step if it can, and starts it otherwise.
    /// - Returns: whether another step has become the current one.
    func advance() async throws -> Bool {
        guard let step = currentStep, let number = set.status.currentRevision?.steps else {
            return false
        }
        switch step {
        case .apply: guard enforced.failures.isEmpty else { return false }
        case .awaitHealth: guard objectHealth().health.obstacle == nil else { return false }
        case .backUp, .run, .delete:
            guard let running = enforced.running else {
                if case .failed? = stepHealth { return false }
                if case .run(let hooks, _) = step, let program = hooks.first(where: \.runsProgram) {
                    set.status.updateCurrent {
                        if $0.job.isEmpty { $0.job = program.id.description }
                    }
                }
                try await save()
                let task = StepTask(token: "\(enforced.commit.run)-\(number)", step: step)
                enforced.running = RunningStep(task: task)
                stepTasks.continuation.yield(task)
                return false
            }
            guard running.isComplete else { return false }
        }
        set.status.updateCurrent { $0.steps = number + 1 }
        // A Job's TTL may delete the proof that it has run.
        if exchange(&enforced.running, with: nil) != nil { try await save() }
        return true
    }

    func skipBackup() {
        guard case .backUp? = currentStep else { return }
        stepTasks.continuation.yield(nil)
        enforced.running = nil
        enforced.remarks.append("the commit is applied without a backup")
        set.status.updateCurrent { $0.steps += 1 }
    }

    func needsBackup(_ commit: RenderedCommit, _ plan: CommitPlan) async throws -> Bool {
        guard commit.adopted.isEmpty, plan.replaced.allSatisfy(\.isJob) else { return true }
        let isReady: Bool = set.status.currentRevision?.state == .ready
        guard let target = isReady ? enforced.commit : try await load(set.status.lastReady) else {
            return false
        }
        let risk = RollbackRisk(from: commit, to: target, sinceSeconds: 0)
        let claims: [NearbyClaim] = try await NearbyClaim.data(of: commit, risk, controller.client)
        return !claims.isEmpty && risk.changesWhatRuns(claimOwners: claims.flatMap(\.owners))
    }

    /// Tries until the step is complete, a hook has failed, or the task is cancelled.
    func perform(_ task: StepTask) async {
        let runner = HookRunner(checker: checker, token: task.token)
        for retry in 1... {
            var result = RunningStep(task: task)
            do {
                switch task.step {
                case .run(let hooks, let earlier): try await runner.run(hooks, earlier: earlier)
                case .delete(let hooks): try await runner.delete(hooks)
                case .backUp: try await backUp(task)
                case .apply, .awaitHealth: break
                }
                result.isComplete = true
            } catch let failure as HookRunner.Failure {
                result.failedHook = failure.message
                if isCurrent(task) {
                    set.status.updateCurrent { $0.failedJob = failure.id.description }
                }
            } catch {
                result.error = error.text
                if case .backUp = task.step {
                    result.backupFailure = SyncFailure(
                        .backupFailed,
                        "commit \(set.status.commit.prefix(8)) waits, because the backup before it fails: \(error.text.prefix(1_200)). To go on all the same, run: keelson sync trigger \(set.name) --without-backup"
                    )
                }
            }
            guard isCurrent(task) else { return }
            enforced.running = result
            wakeups.send()
            guard result.error != nil,
                (try? await Task.sleep(
                    for: Self.stepBackoff.delay(
                        retry: retry + (result.backupFailure == nil ? 0 : 4)))) != nil
            else { return }
        }
    }

    private func isCurrent(_ task: StepTask) -> Bool {
        !Task.isCancelled && enforced.running?.task.token == task.token
    }

    private func backUp(_ task: StepTask) async throws {
        let commit: RenderedCommit = enforced.commit
        let risk: RollbackRisk = try await rollbackRisk()
        let claims: [NearbyClaim] = try await NearbyClaim.data(of: commit, risk, controller.client)
        let isForData: Bool =
            !claims.isEmpty && risk.changesWhatRuns(claimOwners: claims.flatMap(\.owners))
        let earlier: String = set.status.currentRevision?.backup ?? ""
        let taken: (name: String?, warnings: [String])
        do {
            taken = try await CommitBackup(send: controller.backups, set: set)
                .take(claims.map(\.id), isForObjects: !commit.adopted.isEmpty || !isForData)
        } catch  where !earlier.isEmpty {
            // The commit may be the repair of a database that cannot be backed up as it is.
            if isCurrent(task) {
                enforced.remarks.append(
                    "no backup newer than \(earlier) could be taken: \(error.text.prefix(500))")
            }
            return
        }
        var manifests: [JSON] = []
        for object in commit.adopted.sorted().compactMap({ commit.objects[$0] })
        where taken.name == nil {
            if let live = try await controller.client.find(object.kind.path(of: object.id)) {
                manifests.append(Inventory.restorable(live))
            }
        }
        guard isCurrent(task) else { return }
        if !manifests.isEmpty {
            let number: Int = try await addRestorePoint(manifests)
            enforced.remarks.append(
                "the cluster takes no backups. The adopted objects are saved: keelson sync pruned \(set.name) \(number)"
            )
        }
        enforced.remarks += taken.warnings
        guard let name = taken.name, isCurrent(task) else { return }
        if earlier.isEmpty {
            set.status.updateCurrent { $0.backup = name }
        } else {
            enforced.remarks.append(
                "the backup \(name) has the state before this commit, and \(earlier) an earlier one"
            )
        }
    }

    /// Lets Helm's own commands find the charts. A record that the server refuses costs nothing else.
    func recordReleases() async {
        for release in enforced.commit.releases {
            do {
                try await HelmStorage(release, checker).record(
                    enforced.commit)
            } catch let failure as APIFailure where [403, 404, 413, 422].contains(failure.code) {
                enforced.remarks.append(
                    "helm list does not show \(release.name): \(failure.message)")
            } catch {
                enforced.pruneFailure = SyncFailure(
                    .writeFailed, "cannot record the Helm release \(release.name): " + error.text)
                return
            }
        }
        enforced.needsReleaseRecords = false
    }
}
