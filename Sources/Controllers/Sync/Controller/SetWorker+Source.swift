internal import APIClient
internal import Diagnosis
internal import HostSystem
internal import Objects
internal import ResourceModel
internal import SyncPlanning

/// Fetches, renders and validates new commits.
extension SetWorker {
    struct Poll: Sendable {
        enum Outcome: Sendable {
            case unchanged
            case unavailable(SyncFailure)
            case invalid(SyncV1alpha1.Revision, cause: String)
            case valid(SyncV1alpha1.Revision, RenderedCommit, absent: Set<MemberID>)
        }

        let outcome: Outcome
        let trigger: String
        let adopted = Wakeups()
    }

    func followSource(_ triggers: Wakeups, _ latestTrigger: @Sendable () -> String) async {
        var pollsSinceRejection: Int = 0
        for await _ in triggers.stream {
            let trigger: String = latestTrigger()
            let isTriggered: Bool = trigger != set.status.observedTrigger
            var repeated: Set<SyncV1alpha1.Revision.State?> =
                isTriggered && trigger.hasPrefix(ManifestSet.retryPrefix)
                ? [.rolledBack, .failed] : []
            // A commit can become valid, when a CRD, a permission or a program arrives.
            if isTriggered || pollsSinceRejection < 4 || pollsSinceRejection % 8 == 0 {
                repeated.insert(.invalid)
            }
            let before: Int? = set.status.history.first?.number
            let poll = Poll(outcome: await readSource(repeating: repeated), trigger: trigger)
            guard !Task.isCancelled else { return }
            pendingPoll = poll
            wakeups.send()
            for await _ in poll.adopted.stream { break }
            pollsSinceRejection =
                set.status.history.first?.number == before ? pollsSinceRejection + 1 : 0
        }
    }

    private func readSource(repeating repeated: Set<SyncV1alpha1.Revision.State?>) async
        -> Poll.Outcome
    {
        var revision = SyncV1alpha1.Revision([:])
        revision.settings = set.spec.renderSettings
        revision.time = now.text
        do {
            let sandbox = try Sandbox(in: controller.scratch)
            let rendered: GeneratedValues?
            do {
                let reader = try await SourceReader(set, controller.client, in: sandbox)
                revision.commit = reader.head
                let earlier = set.status.attempt(at: reader.head, settings: revision.settings)
                rendered =
                    earlier == nil || repeated.contains(earlier?.state)
                    ? try await reader.render(&revision) : nil
                await sandbox.remove()
            } catch {
                await sandbox.remove()
                throw error
            }
            guard let rendered else { return .unchanged }
            var commit: RenderedCommit = try await rendered.commit(
                keeping: present(rendered.objects))
            let changed = Set(commit.objects.keys).subtracting(unchanged(in: commit))
            let (absent, adopted): (Set<MemberID>, Set<MemberID>) = try await CommitValidator(
                checker: checker, commit: commit, changed: changed
            ).validate()
            commit.adopted = adopted
            revision.objects = commit.objects.count
            revision.job =
                commit.startedJob(absent: absent, changed: changed, before: enforced.commit)?
                .description ?? ""
            return .valid(revision, commit, absent: absent)
        } catch let failure as SyncFailure {
            return failure.reason == .invalid
                ? .invalid(revision, cause: failure.description) : .unavailable(failure)
        } catch {
            return .unavailable(SyncFailure(.sourceUnavailable, error.text))
        }
    }

    /// Reads as the set's account, since the values end up in its objects. One that was deleted has those of the last commit.
    private func present(_ objects: [DeclaredObject]) async throws -> [MemberID: JSON] {
        var found: [MemberID: JSON] = [:]
        for object in objects {
            do throws(APIFailure) {
                found[object.id] = try await checker.account.find(object.kind.path(of: object.id))
            } catch {
                throw SyncFailure(
                    error.code == 403 ? .invalid : .notValidated,
                    "cannot read the generated values of \(object.id): \(error.message)"
                        + CommitValidator.advice(on: error.message))
            }
            if found[object.id] == nil {
                found[object.id] = enforced.commit.objects[object.id]?.document.json
            }
        }
        return found
    }

    func adopt(_ poll: Poll) async throws {
        if poll.trigger != set.status.observedTrigger {
            enforced.limiter = CorrectionLimiter()
            enforced.nextRetry = .now
            enforced.needsPrune = enforced.needsPrune || !enforced.kept.isEmpty
            compareAgain(enforced.drift.keys)
        }
        compareAgain(enforced.autoscaled)
        enforced.trial.nextDiagnosis = .now
        set.status.observedTrigger = poll.trigger
        set.status.observedGeneration = Int(set.generation)
        sourceFailure = nil
        switch poll.outcome {
        case .unchanged: break
        case .unavailable(let failure): sourceFailure = failure
        case .invalid(let revision, let cause): set.status.reject(revision, because: cause)
        case .valid(let revision, var commit, let absent):
            if set.status.currentRevision?.state != .ready {
                // The new commit may replace the pods that prove it.
                try await noteWriter()
                commit.adopted.formUnion(enforced.commit.adopted)
            }
            await noteKnownProblems()
            var status: SyncV1alpha1.ManifestSetStatus = set.status
            status.accept(revision)
            do {
                try await blobs.save(commit.encoded, as: BlobStore.revision(status.current))
            } catch {
                sourceFailure = SyncFailure(
                    .notValidated, "cannot save commit \(revision.shortCommit): \(error.text)")
                return
            }
            set.status = status
            try await begin(commit)
            enforced.absent = absent
        }
    }
}
