package import ResourceModel

/// A ReplicationController is a ReplicaSet whose selector is a plain map of labels.
package struct ReplicationControllerPlanner: Planner {
    package static let name: String = "replication-controller"
    package static let reads: [GroupVersionKind] = [.replicationController, .pod]

    package init() {}

    package func keys(affectedBy object: Resource, in observed: Observed) -> [ObjectReference] {
        if object.kind == .replicationController { return [object.reference] }
        return observed[.replicationController].owners(of: object, kind: .replicationController)
    }

    package func plan(_ reference: ObjectReference, in observed: Observed, at now: WallTime) -> Plan
    {
        ReplicaSetPlanner(component: Self.name).plan(reference, in: observed, at: now)
    }
}
