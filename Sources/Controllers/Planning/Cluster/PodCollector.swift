package import ResourceModel

/// Deletes the oldest finished pods of a cluster that has too many, evicted ones first, and fails
/// deleted pods that never had a node, as Kubernetes' pod garbage collector does.
package struct PodCollector: Planner {
    package static let name: String = "pod-garbage-collector"
    package static let reads: [GroupVersionKind] = [.pod, .job]

    private static let key: ObjectReference = ObjectReference(.pod, "", "finished pods")

    /// Most finalizers are removed within this time, which saves the write.
    private static let unscheduledDelaySeconds: Int64 = 20

    private let finishedMax: Int

    /// Kubernetes keeps 12,500, which would take more memory than all else on a small server.
    package init(finishedMax: Int = 1_000) { self.finishedMax = finishedMax }

    package func keys(affectedBy object: Resource, in observed: Observed) -> [ObjectReference] {
        if object.isTerminating, object.kind == .pod, Self.isStranded(Pod(object)) {
            return [object.reference]
        }
        guard observed[.pod].count > finishedMax else { return [] }
        return object.kind == .job || Pod(object).isFinished ? [Self.key] : []
    }

    package func plan(_ reference: ObjectReference, in observed: Observed, at now: WallTime) -> Plan
    {
        guard reference == Self.key else {
            return observed.object(reference).map { fail(Pod($0), at: now) } ?? Plan()
        }
        var plan: Plan = Plan()
        let finished: [Pod] = observed[.pod].all { Pod($0).isFinished && !$0.isTerminating }.map {
            Pod($0)
        }
        guard finished.count > finishedMax else { return plan }
        let oldest: [Pod] = finished.filter { isDispensable($0, observed) }
            .sorted { Self.rank($0) < Self.rank($1) }.dropLast(finishedMax)
        for pod in oldest.prefix(ReplicaSetPlanner.burstMax) {
            plan.append(.delete(pod.reference, uid: pod.uid, .background))
        }
        return plan
    }

    private static func rank(_ pod: Pod) -> (Int, WallTime, ObjectKey) {
        (pod.status.reason == "Evicted" ? 0 : 1, pod.creation, pod.key)
    }

    /// No node will ever report the end of such a pod, which a finalizer may be waiting for.
    private static func isStranded(_ pod: Pod) -> Bool {
        pod.isTerminating && pod.nodeName == nil && !pod.isFinished
    }

    private func fail(_ pod: Pod, at now: WallTime) -> Plan {
        var plan = Plan()
        guard Self.isStranded(pod), let deletion = pod.metadata.deletionTimestamp else {
            return plan
        }
        let left: Int64 = Self.unscheduledDelaySeconds - max(0, now.seconds(since: deletion))
        if left > 0 { plan.append(.requeue(afterSeconds: left)) } else { plan.markFailed(pod) }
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

extension Plan {
    /// Ends a pod whose node cannot report its end.
    mutating func markFailed(_ pod: Pod) {
        guard !pod.isFinished else { return }
        var status: PodStatus = pod.status
        status.phase = .failed
        updateStatus(of: pod, to: status.json)
    }
}
