package import ResourceModel

/// The scheduler's filters for one pod on one node, for what chooses a node outside of it.
package enum NodeFit {
    /// Why the pod could not run there even if the node had no other pods; nil if it could.
    package static func obstacle(to pod: JSON, on node: JSON) -> String? {
        NodeState(SchedulingNode(Resource(node)), .empty).problems(for: SchedulingPod(Pod(pod)))
            .first
    }

    /// Whether the pod has a node selector or a node affinity.
    package static func choosesNodes(_ pod: JSON) -> Bool { SchedulingPod(Pod(pod)).choosesNodes }

    /// Whether those allow this node.
    package static func labels(of node: JSON, allow pod: JSON) -> Bool {
        NodeChoice.allows(Resource(node), for: Pod(pod))
    }
}
