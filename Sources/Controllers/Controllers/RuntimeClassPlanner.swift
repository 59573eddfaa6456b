internal import Planning
internal import ResourceModel

/// Creates the RuntimeClass `nvidia` once a node has that handler. A class of that name is left as
/// it is, so that an administrator can edit it.
struct RuntimeClassPlanner: Planner {
    static let name: String = "runtimeclass-controller"
    static let reads: [GroupVersionKind] = [.node, kind]

    private static let kind: GroupVersionKind = GroupVersionKind(
        group: "node.k8s.io", version: "v1", kind: "RuntimeClass")
    private static let nvidia: ObjectReference = ObjectReference(kind, "", "nvidia")

    func keys(affectedBy object: Resource, in observed: Observed) -> [ObjectReference] {
        object.reference == Self.nvidia || Self.hasHandler(object) ? [Self.nvidia] : []
    }

    func plan(_ reference: ObjectReference, in observed: Observed, at now: WallTime) -> Plan {
        var plan: Plan = Plan()
        guard observed.object(reference) == nil,
            observed[.node].all.contains(where: Self.hasHandler)
        else { return plan }
        plan.append(
            .create([
                "apiVersion": "node.k8s.io/v1", "kind": "RuntimeClass",
                "metadata": ["name": .string(reference.name)], "handler": .string(reference.name),
            ]))
        return plan
    }

    private static func hasHandler(_ node: Resource) -> Bool {
        Node(node.json).status.runtimeHandlers.contains { $0.name == nvidia.name }
    }
}
