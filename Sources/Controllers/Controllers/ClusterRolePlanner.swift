internal import Authorization
internal import Kinds
internal import Planning
internal import ResourceModel

/// Tells in each cluster role that puts the rights of others together what these are, for those
/// who look at it. The API server needs no telling: it goes by the others themselves.
struct ClusterRolePlanner: Planner {
    static let name = "clusterrole-aggregation-controller"
    static let reads = [kind]

    private static let kind = KindDefinition.clusterRole.groupVersionKind

    /// Any role may have come to others by a new label, or gone from them.
    func keys(affectedBy object: Resource, in observed: Observed) -> [ObjectReference] {
        observed[Self.kind].all(where: Self.gathers).map(\.reference)
    }

    func plan(
        _ reference: ObjectReference, in observed: Observed, at now: WallTime
    ) -> Plan {
        var plan = Plan()
        guard let role = observed.object(reference), Self.gathers(role) else { return plan }
        let rules = AccessPolicy.rules(
            gatheredBy: role.name, among: observed[Self.kind].all.map(\.json))
        let told = (role.json["rules"].arrayValue ?? []).compactMap { PolicyRule($0) }
        guard told != rules else { return plan }
        plan.append(
            .patch(
                reference,
                [
                    "metadata": ["resourceVersion": .string(role.resourceVersion)],
                    "rules": .array(rules.map(\.json)),
                ]))
        return plan
    }

    private static func gathers(_ role: Resource) -> Bool {
        role.json["aggregationRule"].objectValue != nil && !role.isTerminating
    }
}
