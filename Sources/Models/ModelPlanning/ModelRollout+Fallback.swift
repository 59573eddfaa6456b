internal import GatewayModel
internal import ModelRouting
internal import Planning
internal import ResourceModel

/// After an automatic promotion the old revision stays, without replicas, as `status.fallback`.
/// A version may fail only when it has run for a while, or when its first requests come.
extension ModelRollout {
    var fallbackName: String? { fallback["revision"].stringValue }

    /// Called before the promotion of the candidate.
    mutating func keepFallback() {
        let seconds: Int = deployment.integer("spec.rollout.fallbackSeconds") ?? 600
        guard seconds > 0, let stable, let id = progress["id"] else { return }
        fallback = [
            "id": id, "revision": .string(stable), "startTime": progress["startTime"] ?? now.json,
            "endTime": now.adding(seconds: Int64(seconds)).json,
        ]
    }

    /// Goes back to the fallback if the promoted revision fails, or gives the fallback up.
    mutating func watchPromoted() {
        guard let previous = fallbackName, revisions[previous] != nil, let name = stable,
            name == targetName, let id = fallback["id"],
            deployment.integer("spec.rollout.fallbackSeconds") != 0
        else {
            fallback = nil
            return
        }
        let left: Int64 = WallTime(fallback["endTime"])?.seconds(since: now) ?? 0
        let report: TrialReport? = load.trial?.id == id.stringValue ? load.trial : nil
        var trouble: Trouble? = verdict(on: report) ?? tokenVerdict(on: name, against: previous)
        let ends: [Trouble?] = crashes(of: name, since: WallTime(fallback["startTime"]) ?? now)
        // While another replica is sound, a crash is no reason to make all requests wait.
        if left > 0, let first = ends.first, !ends.contains(where: { $0 == nil }) {
            trouble = first
        }
        if let trouble {
            progress = ["id": id, "revision": .string(name)]
            progress["startTime"] = fallback["startTime"]
            (stable, fallback) = (previous, nil)
            return block(name, for: previous, because: trouble)
        }
        let isNeeded: Bool = report.map { RolloutAnalysis.needsReplays($0, margins) } ?? false
        guard left > 0 || isNeeded || report.map({ RolloutAnalysis.isCleared($0, margins) }) != true
        else {
            fallback = nil
            return
        }
        // It is started to answer the requests that the promoted revision has failed.
        scale(previous, to: isNeeded && !scaling.isStopped ? 1 : 0)
        if left > 0 { plan.append(.requeue(afterSeconds: left)) }
    }
}
