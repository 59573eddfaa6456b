internal import GatewayModel
internal import ModelRouting
internal import Planning
internal import ResourceModel

/// After an automatic promotion the old revision stays, without replicas, as `status.fallback`.
/// A version may fail only when it has run for a while, or when its first requests come. Until
/// traffic has cleared it, the fallback also stays through later rollouts.
extension ModelRollout {
    /// What the gateways count under. A trial against an uncleared revision has an ID of its own, so
    /// that nothing which that revision has excused counts once the fallback takes its place.
    static func trialID(progress: RolloutState?, fallback: RolloutFallback?) -> String? {
        guard fallback != nil else { return progress?.id }
        guard progress?.percent != nil else { return fallback?.id }
        return progress?.id.map { $0 + "-uncleared" }
    }

    /// The fallback of the candidate, if it is promoted now.
    func nextFallback(of candidate: String) -> RolloutFallback? {
        let seconds: Int = deployment.spec.rollout.fallbackSeconds?.count ?? 600
        let isCleared: Bool = trialReport.map { RolloutAnalysis.clearsStable($0, margins) } ?? false
        let kept: String? = isCleared ? nil : fallback?.revision
        // Against the same revision the counting goes on.
        let id: String? = Self.trialID(progress: progress, fallback: kept == nil ? fallback : nil)
        guard seconds > 0, !preparesStable, let id, let revision = kept ?? stable,
            revision != candidate
        else { return nil }
        return RolloutFallback(
            id: id, revision: revision, startTime: progress?.startTime ?? now,
            endTime: now.adding(seconds: Int64(seconds)))
    }

    /// Goes back to the fallback if the promoted revision fails, or gives the fallback up.
    mutating func watchPromoted() {
        guard let previous = fallback?.revision, revisions[previous] != nil, let name = stable,
            let id = fallback?.id, deployment.spec.rollout.fallbackSeconds != 0
        else {
            fallback = nil
            return
        }
        let left: Int64 = fallback?.endTime?.seconds(since: now) ?? 0
        let report: CanaryReport? = load.trial?.id == id ? load.trial : nil
        var trouble: Trouble? = verdict(on: report) ?? tokenVerdict(on: name, against: previous)
        let ends: [Trouble?] = crashes(of: name, since: fallback?.startTime ?? now)
        // While another replica is sound, a crash is no reason to make all requests wait.
        if left > 0, let first = ends.first, !ends.contains(where: { $0 == nil }) {
            trouble = first
        }
        if let trouble, name == targetName {
            progress = RolloutState(
                id: id, revision: name, phase: .rolledBack, startTime: fallback?.startTime)
            (stable, fallback) = (previous, nil)
            return block(name, for: previous, because: trouble)
        }
        if let reason = trouble?.message
            ?? trialReport.flatMap({ RolloutAnalysis.doubtOfStable($0, margins) })
        {
            (stable, fallback) = (previous, nil)
            return tell(
                .warning, "RolledBack", "Revision \(name): \(reason); \(previous) takes its place")
        }
        let isNeeded: Bool = report.map { RolloutAnalysis.needsReplays($0, margins) } ?? false
        let isCleared: Bool = report.map { RolloutAnalysis.isCleared($0, margins) } ?? false
        if isCleared, !isNeeded, left <= 0 || name != targetName {
            fallback = nil
            return
        }
        // It is started to answer the requests that the promoted revision has failed.
        if previous != targetName { scale(previous, to: isNeeded && !scaling.isStopped ? 1 : 0) }
        if left > 0 { plan.append(.requeue(afterSeconds: left)) }
    }
}
