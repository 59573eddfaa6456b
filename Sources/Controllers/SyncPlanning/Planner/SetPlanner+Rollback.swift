internal import Objects
internal import ResourceModel

/// Returns to the last Ready revision, unless that could harm data.
extension SetPlanner {
    struct Failure: Sendable {
        let cause: String
        /// A value of `spec.rollback`.
        let policy: String
    }

    /// Empty if there is no revision to return to.
    var readyCommit: RenderedCommit { state == .ready ? members.commit : fallback }

    mutating func rollbackRisk() -> RollbackRisk {
        let risk: RollbackRisk =
            trial.risk
            ?? RollbackRisk(
                from: members.commit, to: readyCommit, sinceSeconds: set.status.trialStartSeconds,
                dataNamespaces: set.spec.dataNamespaces)
        trial.risk = risk
        return risk
    }

    mutating func listPods() {
        (trial.podSearchStart, trial.nextPodSearch) = (now.elapsed, now.elapsed + .seconds(2))
        let query = PodQuery(
            risk: rollbackRisk(), needsWriter: set.status.currentRevision?.writer.isEmpty == true,
            now: now.wall)
        actions.append(.listPods(query))
    }

    /// Records the first pod that has started beside data, since it may be gone when the commit fails.
    mutating func notePods(_ survey: PodSurvey) {
        let (report, writer): (PodReport, String?) = survey.query.evaluate(survey)
        if let writer { set.status.updateCurrent { $0.writer = writer } }
        trial.pods = report
        if rollout.running?.outcome != nil { rollout.running?.hasNewPods = true }
        // The search may take a twentieth of the time.
        trial.nextPodSearch =
            now.elapsed + max(.seconds(2), (now.elapsed - trial.podSearchStart) * 20)
        answers.hasPods = true
    }

    mutating func beginFailure(_ failure: Failure) -> Phase {
        let namespaces: [String] = rollbackRisk().claimNamespaces
        actions.append(.listClaims(namespaces: namespaces))
        listPods()
        return .fail(failure)
    }

    mutating func fail(_ failure: Failure) -> Phase {
        guard answers.hasPods, let claims = answers.claims else {
            trial.obstacle = "cannot tell whether the commit may go back: \(answers.failure ?? "")"
            return .report
        }
        isRestored = false
        if !set.status.applied, state == .progressing, !members.commit.releases.isEmpty {
            actions.append(.recordReleases(members.commit, failure: failure.cause))
        }
        guard status(after: failure).current == set.status.lastReady else {
            return stay(after: failure, danger: nil)
        }
        let risk: RollbackRisk = rollbackRisk()
        for near in claims {
            guard let owner = risk.threat(to: near.claim, owners: near.owners) else { continue }
            return stay(
                after: failure,
                danger:
                    "a rollback of \(owner) could delete the claim \(near.id.name). Push a fix, or revert the commit"
            )
        }
        if !risk.adopted.isEmpty { actions.append(.disown(risk.adopted)) }
        return .rollBack(failure)
    }

    mutating func rollBack(_ failure: Failure) -> Phase {
        if let reason = answers.failure {
            return stay(after: failure, danger: "a rollback would delete " + reason)
        }
        var target: RenderedCommit = fallback
        if target.noteJobs(replacedBy: members.commit) {
            actions.append(.updateCommit(target, revision: set.status.lastReady))
        }
        let adopted: String = rollbackRisk().adopted.map(\.description).joined(separator: ", ")
        let remark: String =
            adopted.isEmpty
            ? ""
            : ". These existed before the commit, and stay as it left them: \(adopted.prefix(500))"
        begin(target, as: status(after: failure, remark: remark))
        trial.nextDiagnosis = nil
        return .source
    }

    private mutating func stay(after failure: Failure, danger: String?) -> Phase {
        set.status = status(after: failure, danger: danger)
        if watchPlan == nil { needsPass = true }
        return .report
    }

    private func status(after failure: Failure, danger: String? = nil, remark: String = "")
        -> SyncV1alpha1.ManifestSetStatus
    {
        var status: SyncV1alpha1.ManifestSetStatus = set.status
        status.fail(
            because: String(failure.cause.unicodeScalars.prefix(1_200)) + remark,
            rollback: failure.policy, danger: danger)
        return status
    }
}
