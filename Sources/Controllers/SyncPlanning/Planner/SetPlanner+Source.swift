internal import Diagnosis
internal import Objects
internal import ResourceModel

/// Turns what the source has into revisions.
extension SetPlanner {
    mutating func lookAtSource() {
        if !isRestored,
            let request = source.beginLook(set, enforced: members.commit, at: now.elapsed)
        {
            actions.append(.readSource(request))
        }
    }

    mutating func followSource() -> Phase {
        guard !isRestored else {
            return beginFailure(
                Failure(
                    cause: "keelson restore has rolled it back, together with its data",
                    policy: "Always"))
        }
        lookAtSource()
        guard let look = source.look, let result = look.result else { return .enforce }
        source.look?.result = nil
        switch result {
        case .unchanged(let commit):
            announce(commit)
            noteAnswer(to: look)
            return endLook()
        case .inputs(let revision):
            source.hasSoughtInputs = true
            if set.status.history.first?.commit == revision.commit {
                set.status.history[0].inputs = revision.inputs
            }
            announce(revision.commit)
            noteAnswer(to: look)
            return endLook()
        case .sameInputs(let revision):
            if !isKnown(revision) { source.wanted = Set(members.commit.objects.keys) }
            announce(revision.commit)
            return repeatLatest(as: revision, look)
        case .rendered(var candidate):
            source.wanted = Set(candidate.commit.objects.keys)
            announce(candidate.revision.commit)
            candidate.revision.digest = candidate.commit.digest
            return rendersAsLatest(candidate, isRetry: look.isRetry)
                ? repeatLatest(as: candidate.revision, look) : validate(candidate)
        case .validated(let candidate, let plan):
            // After a rollback, the commit changes other objects than those that were tried.
            guard look.validatedAgainst == set.status.current else { return validate(candidate) }
            noteAnswer(to: look)
            return survey(before: candidate, plan)
        case .early(let revision, let wanted):
            source.wanted = wanted
            source.awaited =
                "commit \(revision.shortCommit) waits for "
                + set.spec.dependsOn.map { "manifestset/" + $0 }.joined(separator: ", ")
            source.look?.hasAnnounced = true
            announce(revision.commit)
            actions.append(.awaitDependencies(revision))
            return .enforce
        case .outdated:
            source.look = nil
            source.retryInvalid()
            return .enforce
        case .failed(let revision, let failure): return reject(revision, failure, look)
        }
    }

    private mutating func announce(_ commit: String) {
        actions.append(.announce(commit: commit, wanted: source.wanted))
    }

    private func isKnown(_ revision: SyncV1alpha1.Revision) -> Bool {
        set.status.attempt(at: revision.commit, settings: revision.settings).map {
            $0.state != .invalid
        } == true
    }

    private func rendersAsLatest(_ candidate: Candidate, isRetry: Bool) -> Bool {
        guard let latest = set.status.latestAttempt,
            !isRetry || latest.state == .ready || latest.state == .progressing
        else { return false }
        if latest.number == set.status.current, candidate.commit.changesValues(of: members.commit) {
            return false
        }
        return latest.digest.isEmpty
            ? latest.number == set.status.current
                && candidate.commit.rendersSame(asReleased: members.commit)
            : latest.digest == candidate.revision.digest
    }

    private func changedObjects(of commit: RenderedCommit) -> Set<MemberID> {
        Set(commit.objects.keys).subtracting(members.unchanged(in: commit, set.status))
    }

    private mutating func validate(_ candidate: Candidate) -> Phase {
        source.look?.validatedAgainst = set.status.current
        source.look?.hasAnnounced = true
        actions.append(.validate(candidate, changed: changedObjects(of: candidate.commit)))
        return .enforce
    }

    /// Each look at the source also renews what no watch shows, and a trigger ends every pause.
    private mutating func noteAnswer(to look: SourceFollower.Look) {
        if look.isTriggered {
            members.limiter = CorrectionLimiter()
            members.compareAgain(members.drift.keys)
            rollout.nextRetry = .zero
            if rollout.running?.backupFailure != nil { stopStep() }
        }
        if look.isTriggered || rollout.awaitsOtherSet { rollout.reconsiderKept() }
        members.compareAgain(members.polled)
        rollout.needsHookReview = true
        if exchange(&rollout.doubtsReleaseRecords, with: false) {
            rollout.needsReleaseRecords = true
        }
        trial.nextDiagnosis = .zero
        set.status.observedTrigger = look.trigger
        set.status.observedGeneration = Int(set.generation)
        (source.failure, source.awaited) = (nil, nil)
    }

    private mutating func endLook() -> Phase {
        if source.look?.skipsBackup == true { skipBackup() }
        source.endLook(set.status, at: now.elapsed)
        return .enforce
    }

    private mutating func reject(
        _ given: SyncV1alpha1.Revision, _ failure: SyncFailure, _ look: SourceFollower.Look
    ) -> Phase {
        if !look.hasAnnounced {
            if failure.reason == .invalid { source.wanted = nil }
            if !given.commit.isEmpty { source.hasSoughtInputs = true }
            actions.append(.announce(commit: given.commit, wanted: nil))
        }
        noteAnswer(to: look)
        guard failure.reason == .invalid else {
            source.failure = failure
            return endLook()
        }
        // A Job would run its old command again.
        members.setImmutable(failure.immutable.union(members.immutable.filter(\.isJob)))
        var revision: SyncV1alpha1.Revision = given
        revision.time = now.wall.text
        set.status.reject(revision, because: failure.description)
        return endLook()
    }

    /// A commit that renders as the latest attempt does takes its place, and nothing is written.
    private mutating func repeatLatest(as given: SyncV1alpha1.Revision, _ look: SourceFollower.Look)
        -> Phase
    {
        noteAnswer(to: look)
        guard !isKnown(given) else { return endLook() }
        members.setImmutable([])
        var (revision, status) = (given, set.status)
        revision.time = now.wall.text
        status.repeatLatest(as: revision)
        if status.current != set.status.current {
            actions.append(.saveCandidate(members.commit, revision: status.current))
        }
        return .recordRepeated(revision)
    }

    mutating func recordRepeated(_ revision: SyncV1alpha1.Revision) -> Phase {
        if let reason = answers.failure { return postpone("save", revision, reason) }
        set.status.repeatLatest(as: revision)
        saveStatus()
        removeUnusedBlobs()
        return endLook()
    }

    private mutating func postpone(
        _ verb: String, _ revision: SyncV1alpha1.Revision, _ reason: String
    ) -> Phase {
        source.failure = SyncFailure(
            .notValidated, "cannot \(verb) commit \(revision.shortCommit): \(reason)")
        return endLook()
    }

    /// Asks what has to be known of the cluster before a commit changes it.
    private mutating func survey(before given: Candidate, _ plan: CommitPlan) -> Phase {
        var candidate: Candidate = given
        if state != .ready {
            candidate.commit.adopted.formUnion(members.commit.adopted)
            // The new commit may replace the pods that prove it.
            listPods()
        }
        if set.status.lastReady != 0 {
            actions.append(.listClaims(namespaces: risk(of: candidate.commit).claimNamespaces))
        }
        if needsBaseline(candidate.commit) { actions.append(.diagnose(candidate.commit, .all)) }
        return .accept(candidate, plan)
    }

    private func risk(of commit: RenderedCommit) -> RollbackRisk {
        RollbackRisk(
            from: commit, to: readyCommit, sinceSeconds: 0, dataNamespaces: set.spec.dataNamespaces)
    }

    /// A commit that follows one which is not Ready keeps that one's baseline.
    private func needsBaseline(_ commit: RenderedCommit) -> Bool {
        state == .ready || set.status.current == 0 && !commit.adopted.isEmpty
    }

    mutating func accept(_ given: Candidate, _ plan: CommitPlan) -> Phase {
        guard state == .ready || answers.hasPods, set.status.lastReady == 0 || answers.claims != nil
        else { return postpone("prepare", given.revision, answers.failure ?? "") }
        var (revision, commit) = (given.revision, given.commit)
        revision.time = now.wall.text
        revision.objects = commit.objects.count
        revision.job =
            commit.startedJob(
                absent: plan.absent.union(plan.replaced), changed: changedObjects(of: commit),
                before: members.commit)?.description ?? ""
        commit.noteLastingHooks(after: members.commit)
        let changes: Set<MemberID> = commit.changes(since: members.commit).union(plan.absent)
        commit.unproven =
            state == .ready ? changes : members.commit.unproven.map { $0.union(changes) }
        commit.baseline = needsBaseline(commit) ? baseline : members.commit.baseline
        commit.needsBackup =
            !commit.adopted.isEmpty || !plan.replaced.allSatisfy(\.isJob)
            || answers.claims.map {
                !$0.isEmpty && risk(of: commit).endangersData(among: $0)
            } == true
        var status: SyncV1alpha1.ManifestSetStatus = set.status
        status.accept(revision)
        commit.run = "\(set.uid.prefix(8))-\(status.current)"
        actions.append(.saveCandidate(commit, revision: status.current))
        return .enforceAccepted(Candidate(revision, commit), plan)
    }

    /// What is wrong now, in the namespaces of a commit that is about to be written.
    private var baseline: CommitBaseline {
        // What a rollback has not yet repaired is no excuse for the next commit.
        let recovering: [MemberID] =
            !self.set.status.isRolledBack
            ? []
            : members.commit.objects.keys.filter {
                (members.observed[$0] ?? members.compared[$0])?.isRollingOut == true
            }
        var baseline = CommitBaseline()
        baseline.unhealthy = Set(
            members.commit.objects.values.filter { members.health(of: $0, in: set).obstacle != nil }
                .map(\.id)
        ).subtracting(recovering)
        let excluded = Set(recovering.map(\.objectID))
        // Without a diagnosis, every finding counts against the commit.
        baseline.findings =
            HealthBaseline((answers.findings ?? []).filter { !excluded.contains($0.object) })
            .entries
        return baseline
    }

    mutating func enforceAccepted(_ candidate: Candidate, _ plan: CommitPlan) -> Phase {
        if let reason = answers.failure { return postpone("save", candidate.revision, reason) }
        let commit: RenderedCommit = candidate.commit
        var status: SyncV1alpha1.ManifestSetStatus = set.status
        status.accept(candidate.revision)
        let surprises: [String] = plan.surprises(in: commit)
        let limit: Int = SyncV1alpha1.ManifestSetStatus.entriesMax
        status.plan =
            surprises.count <= limit
            ? surprises
            : surprises.prefix(limit - 1) + [
                "and \(surprises.count - limit + 1) more. See: keelson plan --set \(set.name)"
            ]
        members.setImmutable([])
        begin(commit, as: status)
        // A hook may create an object before its turn.
        if commit.hooks.isEmpty, !commit.needsBackup { members.absent = plan.absent }
        return endLook()
    }
}
