import Authorization
import Kinds
import Planning
import ResourceModel
import Testing

@testable import Controllers

/// Cluster roles that put the rights of others together.
@Suite struct ClusterRoleTests {
    private static let kind = KindDefinition.clusterRole.groupVersionKind

    /// What is planned for all roles once one of them has changed.
    private static func plans(_ roles: [JSON]) -> [String] {
        var observed = Observed()
        for (index, role) in roles.enumerated() {
            var role = role
            role["metadata"]["resourceVersion"] = .string("\(index + 1)")
            _ = observed[kind].apply(role)
        }
        let planner = ClusterRolePlanner()
        return planner.keys(affectedBy: Resource(roles[0]), in: observed).flatMap { key in
            planner.plan(key, in: observed, at: WallTime(seconds: 0)).writes.map(\.description)
        }
    }

    @Test func `they tell what those have that they select`() {
        var roles = DefaultRoles.clusterRoles(for: BuiltInKinds.all)
        // What a server makes is complete.
        #expect(Self.plans(roles) == [])
        roles.append([
            "apiVersion": "rbac.authorization.k8s.io/v1", "kind": "ClusterRole",
            "metadata": [
                "name": "boats",
                "labels": ["rbac.authorization.k8s.io/aggregate-to-view": "true"],
            ],
            "rules": [["verbs": ["get"], "apiGroups": ["sea"], "resources": ["boats"]]],
        ])
        let plans = Self.plans(roles)
        #expect(plans.count == 3)
        for (plan, name) in zip(plans, ["admin", "edit", "view"]) {
            #expect(plan.contains(name) && plan.contains(#"["boats"]"#), "\(plan)")
        }
    }

    @Test func `rules are in the order of the names of their roles`() {
        func role(_ name: String) -> JSON {
            [
                "apiVersion": "rbac.authorization.k8s.io/v1", "kind": "ClusterRole",
                "metadata": ["name": .string(name), "labels": ["part": "yes"]],
                "rules": [["verbs": ["get"], "apiGroups": [""], "resources": [.string(name)]]],
            ]
        }
        var whole = role("whole")
        whole["aggregationRule"] = ["clusterRoleSelectors": [["matchLabels": ["part": "yes"]]]]
        let rules = AccessPolicy.rules(gatheredBy: "whole", among: [role("b"), role("a"), whole])
        #expect(rules.map { $0.json["resources"] } == [["a"], ["b"]])
    }
}
