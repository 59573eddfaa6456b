import Authorization
import Kinds
import ModelKinds
import ResourceModel
import Testing

/// The roles that are there from the beginning.
@Suite struct DefaultRolesTests {
    private static let roles = DefaultRoles.clusterRoles(for: BuiltInKinds.served)

    private static func name(_ object: JSON) -> String {
        object["metadata"]["name"].stringValue ?? ""
    }

    /// What those may do in namespace `a` who have a role there.
    @Test(arguments: [
        ("view", "get", "pods", true), ("view", "get", "pods/log", true),
        ("view", "list", "deployments", true), ("view", "get", "secrets", false),
        ("view", "delete", "pods", false), ("view", "get", "roles", false),
        ("view", "create", "pods/exec", false), ("edit", "create", "pods", true),
        ("edit", "create", "pods/exec", true), ("edit", "get", "secrets", true),
        ("edit", "update", "deployments/scale", true), ("edit", "get", "configmaps", true),
        ("edit", "create", "endpointslices", false), ("edit", "get", "roles", false),
        ("edit", "update", "pods/status", false), ("edit", "get", "nodes", false),
        ("admin", "create", "rolebindings", true), ("admin", "delete", "pods", true),
        ("admin", "get", "namespaces", true), ("admin", "delete", "namespaces", false),
        ("cluster-admin", "delete", "namespaces", true),
    ])
    func `who sees, edits and administers a namespace`(
        role: String, verb: String, resource: String, isAllowed: Bool
    ) throws {
        var policy = AccessPolicy()
        policy.take(
            Self.roles.map { (place: Self.name($0), object: $0) }, of: .clusterRoles, isAll: true)
        let binding: JSON = [
            "subjects": [["kind": "User", "name": "jane"]],
            "roleRef": ["kind": "ClusterRole", "name": .string(role)],
        ]
        policy.take([(place: "a/b", object: binding)], of: .roleBindings)
        let parts = resource.split(separator: "/").map(String.init)
        let kind = BuiltInKinds.served.first { $0.resource == parts[0] }
        let request = AccessAttributes(
            verb: verb, group: try #require(kind).group, resource: parts[0],
            subresource: parts.count > 1 ? parts[1] : "", namespace: "a", name: "x")
        #expect(policy.decide(request, by: "jane", in: []).isAllowed == isAllowed)
    }

    @Test func `a role that is complete stays as it is`() {
        for role in Self.roles + DefaultRoles.clusterRoleBindings {
            #expect(DefaultRoles.completed(role, like: role) == role)
        }
    }

    @Test func `a role gets back what it lacks and keeps what was added`() throws {
        let wanted = try #require(Self.roles.first { Self.name($0) == "system:basic-user" })
        let extra: JSON = ["verbs": ["get"], "nonResourceURLs": ["/metrics"]]
        var present = wanted
        present["rules"] = [extra]
        present["metadata"]["labels"] = ["mine": "yes"]
        let completed = DefaultRoles.completed(present, like: wanted)
        #expect(completed["rules"][0] == extra)
        #expect(completed["rules"].arrayValue?.count == 4)
        #expect(completed["metadata"]["labels"]["mine"] == "yes")
        #expect(completed["metadata"]["labels"]["kubernetes.io/bootstrapping"] == "rbac-defaults")
        present["metadata"]["annotations"] = [
            "rbac.authorization.kubernetes.io/autoupdate": "false"
        ]
        #expect(DefaultRoles.completed(present, like: wanted) == present)
    }

    @Test func `a binding gets back its subjects and its role`() throws {
        let wanted = try #require(
            DefaultRoles.clusterRoleBindings.first { Self.name($0) == "cluster-admin" })
        let jane: JSON = [
            "apiGroup": "rbac.authorization.k8s.io", "kind": "User", "name": "jane",
        ]
        var present = wanted
        present["subjects"] = [jane]
        let completed = DefaultRoles.completed(present, like: wanted)
        #expect(completed["subjects"].arrayValue?.count == 2)
        #expect(completed["subjects"][0] == jane)
        present["roleRef"]["name"] = "view"
        #expect(DefaultRoles.completed(present, like: wanted) == wanted)
    }
}
