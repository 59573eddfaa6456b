internal import Diagnosis
internal import Kinds
internal import ModelKinds
package import ResourceModel

/// Which pods of a workload its controller replaces after a change.
package enum PodReplacement {
    /// As in `replaces its 3 pods`; nil if it replaces none.
    package static func text(from before: JSON, to after: JSON, isTemplateNew: Bool) -> String? {
        guard let total = ObjectState.copies(before)?.desired else { return nil }
        var count = reach(of: after, among: total)
        if !isTemplateNew {
            // A roll-out that was held back goes on.
            guard count > reach(of: before, among: total) else { return nil }
            let status = before["status"]
            let present = status["replicas"] ?? status["currentNumberScheduled"]
            let updated = status["updatedReplicas"] ?? status["updatedNumberScheduled"]
            count = min(count, present.integerValue ?? 0) - (updated.integerValue ?? 0)
        }
        guard count > 0 else { return nil }
        guard count == total else { return "replaces \(count) of its \(total) pods" }
        return count == 1 ? "replaces its pod" : "replaces its \(count) pods"
    }

    /// How many of its pods a workload keeps to its template. Replica sets and jobs use theirs
    /// for new pods alone.
    private static func reach(of workload: JSON, among total: Int64) -> Int64 {
        let traits: KindTraits = BuiltInKinds.traits(of: workload)
        guard traits.rolloutHistory != nil, traits.podSpecPath != nil,
            !Readiness.updatesOnDelete(workload), workload["spec"]["paused"] != true
        else { return 0 }
        let partition = workload.value(at: "spec.updateStrategy.rollingUpdate.partition")
        return max(0, total - (partition.integerValue ?? 0))
    }
}
