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
            case invalid(SyncV1alpha1.Revision, SyncFailure)
            /// It renders the same as the latest attempt.
            case repeated(SyncV1alpha1.Revision)
            case valid(SyncV1alpha1.Revision, PreparedCommit)
        }

        let outcome: Outcome
        let trigger: String
        let adopted = Wakeups()
    }

    func followSource(_ latestTrigger: @Sendable () -> String) async {
        var pollsSinceRejection: Int = 0
        var quietUntil: ContinuousClock.Instant = .now
        for await _ in triggers.stream {
            let trigger: String = latestTrigger()
            let isTriggered: Bool = trigger != set.status.observedTrigger
            guard isTriggered || .now >= quietUntil else { continue }
            // A commit can become valid, when a CRD, a permission or a program arrives.
            let triesInvalid: Bool =
                exchange(&retriesInvalid, with: false) || isTriggered || pollsSinceRejection < 4
                || pollsSinceRejection % 8 == 0
            let before: Int? = set.status.history.first?.number
            let poll = Poll(
                outcome: await readSource(
                    triesInvalid: triesInvalid,
                    isRetry: isTriggered && trigger.hasPrefix(ManifestSet.retryPrefix)),
                trigger: trigger)
            guard !Task.isCancelled else { return }
            if case .unavailable(let failure) = poll.outcome,
                let seconds = failure.retryAfterSeconds
            {
                quietUntil = .now + .seconds(min(seconds, 3_600))
            }
            pendingPoll = poll
            wakeups.send()
            for await _ in poll.adopted.stream { break }
            pollsSinceRejection =
                set.status.history.first?.number == before ? pollsSinceRejection + 1 : 0
        }
    }

    private func readSource(triesInvalid: Bool, isRetry: Bool) async -> Poll.Outcome {
        let start: ContinuousClock.Instant = .now
        var revision = SyncV1alpha1.Revision([:])
        var isReported: Bool = false
        func report(_ ids: Set<MemberID>?) {
            guard !exchange(&isReported, with: true), !Task.isCancelled else { return }
            controller.registry.report(set.name, commit: revision.commit, wanted: ids, since: start)
        }
        do {
            var isKnown: Bool = false
            let rendered: GeneratedValues? = try await Sandbox.using(controller.scratch) {
                sandbox in
                let reader = try await SourceReader(checker, in: sandbox)
                (revision.commit, revision.settings) = (reader.head, reader.settings)
                let earlier: SyncV1alpha1.Revision? = set.status.attempt(
                    at: reader.head, settings: reader.settings)
                isKnown = earlier != nil
                if let earlier, earlier.inputs.isEmpty, earlier.digest.isEmpty,
                    earlier.state != .invalid, !isRetry,
                    !exchange(&hasSoughtInputs, with: true)
                {
                    // Release 0.4.0 has noted no inputs, and its charts must not run again for an unrelated commit.
                    _ = try await reader.render(&revision, before: enforced.commit, reuses: false) {
                        _ in true
                    }
                    if set.status.history.first?.commit == revision.commit {
                        set.status.history[0].inputs = revision.inputs
                    }
                    return nil
                }
                let known: String? = isRetry ? nil : set.status.latestAttempt?.inputs
                guard !isKnown || isRetry || triesInvalid && earlier?.state == .invalid else {
                    return nil
                }
                isKnown = isKnown && earlier?.state != .invalid
                return try await reader.render(
                    &revision, before: enforced.commit, reuses: set.status.applied && !isRetry
                ) { $0 == known }
            }
            revision.time = now.text
            guard var commit = try await rendered?.commit(checker, before: enforced.commit) else {
                if !isKnown { wanted = Set(enforced.commit.objects.keys) }
                report(wanted)
                return isKnown ? .unchanged : .repeated(revision)
            }
            wanted = Set(commit.objects.keys)
            report(wanted)
            revision.digest = commit.digest
            if let latest = set.status.latestAttempt,
                !isRetry || latest.state == .ready || latest.state == .progressing,
                latest.digest.isEmpty
                    ? latest.number == set.status.current
                        && commit.rendersSame(asReleased: enforced.commit)
                    : latest.digest == revision.digest
            {
                return isKnown ? .unchanged : .repeated(revision)
            }
            let changed = Set(commit.objects.keys).subtracting(unchanged(in: commit))
            let prepared = try await PreparedCommit(commit, changed: changed, checker)
            commit = prepared.commit
            revision.objects = commit.objects.count
            revision.job =
                commit.startedJob(
                    absent: prepared.plan.absent.union(prepared.plan.replaced), changed: changed,
                    before: enforced.commit)?
                .description ?? ""
            return .valid(revision, prepared)
        } catch {
            let failure: SyncFailure =
                error as? SyncFailure ?? SyncFailure(.sourceUnavailable, error.text)
            if !isReported, failure.reason == .invalid { wanted = nil }
            report(nil)
            revision.time = now.text
            return failure.reason == .invalid ? .invalid(revision, failure) : .unavailable(failure)
        }
    }

    func adopt(_ poll: Poll) async throws {
        let isTriggered: Bool = poll.trigger != set.status.observedTrigger
        if isTriggered {
            enforced.limiter = CorrectionLimiter()
            enforced.nextRetry = .now
            compareAgain(enforced.drift.keys)
            if enforced.running?.backupFailure != nil {
                // The backup is tried again at once.
                stepTasks.continuation.yield(nil)
                enforced.running = nil
            }
        }
        if isTriggered || enforced.kept.contains(where: { $0.contains("manifestset/") }) {
            enforced.needsPrune = enforced.needsPrune || !enforced.kept.isEmpty
        }
        compareAgain(enforced.polled)
        enforced.trial.nextDiagnosis = .now
        set.status.observedTrigger = poll.trigger
        set.status.observedGeneration = Int(set.generation)
        sourceFailure = nil
        switch poll.outcome {
        case .unchanged: break
        case .unavailable(let failure): sourceFailure = failure
        case .invalid(let revision, let failure):
            // A Job would run its old command again.
            release(keeping: failure.immutable.union(immutable.filter(\.isJob)))
            set.status.reject(revision, because: failure.description)
        case .repeated(let revision):
            release(keeping: [])
            var status: SyncV1alpha1.ManifestSetStatus = set.status
            status.repeatLatest(as: revision)
            if status.current != set.status.current, await !save(enforced.commit, for: status) {
                break
            }
            // Other tasks may have changed the status meanwhile.
            set.status.repeatLatest(as: revision)
        case .valid(let revision, let prepared):
            try await accept(revision, prepared)
        }

        if isTriggered, poll.trigger.hasPrefix(ManifestSet.withoutBackupPrefix) { skipBackup() }

    }

    private func accept(_ revision: SyncV1alpha1.Revision, _ prepared: PreparedCommit) async throws
    {
        var commit: RenderedCommit = prepared.commit
        let changes: Set<MemberID> = commit.changes(since: enforced.commit).union(
            prepared.plan.absent)
        if set.status.currentRevision?.state == .ready {
            commit.unproven = changes
            commit.baseline = await baseline(for: commit)
        } else {
            // The new commit may replace the pods that prove it.
            try await inspectPods()
            commit.adopted.formUnion(enforced.commit.adopted)
            commit.unproven = enforced.commit.unproven.map { $0.union(changes) }
            commit.baseline =
                set.status.current == 0 && !commit.adopted.isEmpty
                ? await baseline(for: commit) : enforced.commit.baseline
        }
        var status: SyncV1alpha1.ManifestSetStatus = set.status
        status.accept(revision)
        commit.run = "\(set.uid.prefix(8))-\(status.current)"
        commit.needsBackup = try await needsBackup(commit, prepared.plan)
        let surprises: [String] = prepared.plan.surprises(in: commit)
        let limit: Int = SyncV1alpha1.ManifestSetStatus.entriesMax
        status.plan =
            surprises.count <= limit
            ? surprises
            : surprises.prefix(limit - 1) + [
                "and \(surprises.count - limit + 1) more. See: keelson plan --set \(set.name)"
            ]
        guard await save(commit, for: status) else { return }
        set.status = status
        immutable = []
        try await begin(commit)
        // A hook may create an object before its turn.
        if commit.hooks.isEmpty, !commit.needsBackup { enforced.absent = prepared.plan.absent }
    }

    private func save(_ commit: RenderedCommit, for status: SyncV1alpha1.ManifestSetStatus) async
        -> Bool
    {
        do {
            try await blobs.save(commit.encoded, as: BlobStore.revision(status.current))
            return true
        } catch {
            sourceFailure = SyncFailure(
                .notValidated, "cannot save commit \(status.commit.prefix(8)): \(error.text)")
            return false
        }
    }

    private func release(keeping kept: Set<MemberID>) {
        compareAgain(exchange(&immutable, with: kept).subtracting(kept))
    }
}
