import Authorization
import ResourceModel
import Testing

@Suite struct SpellingTests {
    @Test func `a binding grants one spelling of a user, role and resource name`() {
        let (composed, decomposed) = ("ren\u{e9}", "rene\u{301}")
        func role(_ verb: JSON) -> JSON {
            let rule: JSON = [
                "verbs": [verb], "apiGroups": ["*"], "resources": ["*"],
                "resourceNames": [.string(composed)],
            ]
            return ["rules": [rule]]
        }
        let binding: JSON = [
            "roleRef": ["kind": "ClusterRole", "name": .string(composed)],
            "subjects": [["kind": "User", "name": .string(composed)]],
        ]
        var policy = AccessPolicy()
        policy.take([(composed, role("get")), (decomposed, role("delete"))], of: .clusterRoles)
        policy.take([("b", binding)], of: .clusterRoleBindings)
        func allows(_ user: String, _ verb: String, _ name: String) -> Bool {
            let request = AccessAttributes(verb: verb, resource: "roles", name: name)
            return policy.decide(request, by: user, in: []).isAllowed
        }
        #expect(allows(composed, "get", composed))
        #expect(!allows(decomposed, "get", composed))
        #expect(!allows(composed, "get", decomposed))
        #expect(!allows(composed, "delete", composed))
    }
}
