package import ResourceModel

/// Deletes the oldest finished pods of a cluster that has too many, as Kubernetes' pod garbage
/// collector does.
package struct PodCollector: Planner {
    package static let name: String = "pod-garbage-collector"
    package static let reads: [GroupVersionKind] = [.pod, .job]

    private static let key: ObjectReference = ObjectReference(.pod, "", "finished pods")

    private let finishedMax: Int

    /// Kubernetes keeps 12,500, which would take more memory than all else on a small server.
    package init(finishedMax: Int = 1_000) { self.finishedMax = finishedMax }

    package func keys(affectedBy object: Resource, in observed: Observed) -> [ObjectReference] {
        guard observed[.pod].count > finishedMax else { return [] }
        return object.kind == .job || Pod(object).isFinished ? [Self.key] : []
    }

    package func plan(_ reference: ObjectReference, in observed: Observed, at now: WallTime) -> Plan
    {
        var plan: Plan = Plan()
        let finished: [Pod] = observed[.pod].all { Pod($0).isFinished && !$0.isTerminating }.map {
            Pod($0)
        }
        guard finished.count > finishedMax else { return plan }
        let oldest: [Pod] = finished.filter { isDispensable($0, observed) }
            .sorted { ($0.creation, $0.key) < ($1.creation, $1.key) }.dropLast(finishedMax)
        for pod in oldest.prefix(ReplicaSetPlanner.burstMax) {
            plan.append(.delete(pod.reference, uid: pod.uid, .background))
        }
        return plan
    }

    /// A Job that is still running counts its pods.
    private func isDispensable(_ pod: Pod, _ observed: Observed) -> Bool {
        guard let owner = pod.controller, let job = observed[.job].object(uid: owner.uid) else {
            return true
        }
        return ["Complete", "Failed"].contains { Conditions(job).isTrue($0) }
    }
}
