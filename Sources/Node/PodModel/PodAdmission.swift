internal import Objects
package import ResourceModel

/// The node's checks on a new pod, with the kubelet's reasons. The scheduler has made most of them
/// for the pods that it binds.
package enum PodAdmission {
    package static func isNew(_ pod: JSON) -> Bool { Pod(pod).status.startTime == nil }

    /// Whether its author has set `nodeName`.
    package static func bypassesScheduler(_ pod: JSON) -> Bool {
        !Pod(pod).status.conditions.contains { $0.type == "PodScheduled" && $0.status == "True" }
    }

    /// - Parameters:
    ///   - others: the node's pods that have not ended.
    ///   - matchesNode: whether its selector and affinity allow this node.
    /// - Returns: nil if the pod may run.
    package static func rejection(
        of pod: JSON, beside others: [JSON], allocatable: JSON, matchesNode: Bool,
        hasHostPorts: Bool
    ) -> (reason: String, message: String)? {
        let staying: [JSON] = others.filter { !Pod($0).isTerminating }
        for name in bypassesScheduler(pod) ? ["pods", "cpu", "memory"] : [] {
            func amount(_ pod: JSON) -> Int64 {
                name == "pods" ? 1 : PodResources.request(name, of: pod)
            }
            let request: Int64 = amount(pod)
            let capacity: Int64 = PodResources.amount(allocatable, name)
            let used: Int64 = staying.reduce(0) { min($0 + amount($1), 1 << 61) }
            guard request > 0, request > capacity - used else { continue }
            return (
                "OutOf" + name,
                "Pod was rejected: Node didn't have enough resource: \(name), requested: \(request), used: \(used), capacity: \(capacity)"
            )
        }
        guard matchesNode else {
            return (
                "NodeAffinity",
                "Pod was rejected: Predicate NodeAffinity failed: node(s) didn't match Pod's node affinity/selector"
            )
        }
        let wanted: [HostPort] = hasHostPorts ? HostPort.all(of: pod) : []
        guard !wanted.isEmpty,
            staying.flatMap(HostPort.all).contains(where: { wanted.contains(where: $0.conflicts) })
        else { return nil }
        return (
            "NodePorts",
            "Pod was rejected: node(s) didn't have free ports for the requested pod ports"
        )
    }
}
