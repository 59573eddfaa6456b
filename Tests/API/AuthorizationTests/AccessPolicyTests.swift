import Authorization
import ResourceModel
import Testing

/// Who may do what: Kubernetes' rules of RBAC, and its words.
@Suite struct AccessPolicyTests {
    private static func object(_ text: String) throws -> JSON {
        try JSON(parsing: Array(text.utf8))
    }

    private static func rule(_ text: String) throws -> PolicyRule {
        try #require(PolicyRule(try object(text)))
    }

    /// Rights of one rule, and what they do and do not allow: VERB GROUP RESOURCE NAME, or
    /// VERB PATH; `-` stands for nothing.
    private static let rules: [(rule: String, allowed: [String], refused: [String])] = [
        (
            #"{"verbs":["get","list"],"apiGroups":[""],"resources":["pods"]}"#,
            ["get - pods a", "list - pods -"],
            ["watch - pods -", "get apps pods a", "get - pods/log a", "get - secrets a", "get /"]
        ),
        (
            #"{"verbs":["*"],"apiGroups":["*"],"resources":["*"]}"#,
            ["dance apps deployments/scale a", "get - pods/log a"], ["get /metrics"]
        ),
        (
            #"{"verbs":["get"],"apiGroups":["*"],"resources":["*/scale"]}"#,
            ["get apps deployments/scale a"],
            ["get apps deployments a", "get apps deployments/status a", "get apps scale a"]
        ),
        (
            #"{"verbs":["get"],"apiGroups":["*"],"resources":["pods/*"]}"#, [],
            ["get - pods a", "get - pods/log a"]
        ),
        (
            #"{"verbs":["*"],"apiGroups":[""],"resources":["maps"],"resourceNames":["a","b"]}"#,
            ["get - maps a", "list - maps b"], ["get - maps c", "list - maps -"]
        ),
        (
            #"{"verbs":["get"],"nonResourceURLs":["/metrics","/logs/*"]}"#,
            ["get /metrics", "get /logs/", "get /logs/a/b"],
            ["get /metrics/a", "get /log", "post /metrics", "get - metrics -"]
        ),
        (#"{"verbs":["get"],"nonResourceURLs":["*"]}"#, ["get /", "get /a"], ["get - pods a"]),
        // What cannot be read gives nothing, least of all more.
        (
            #"{"verbs":["get"],"apiGroups":[""],"resources":["maps"],"resourceNames":[5]}"#, [],
            ["get - maps a"]
        ),
        (#"{"verbs":"*","apiGroups":["*"],"resources":["*"]}"#, [], ["get - maps a"]),
    ]

    private static func request(_ text: String, in namespace: String = "") -> AccessAttributes {
        let words = text.split(separator: " ").map { $0 == "-" ? "" : String($0) }
        guard words.count == 4 else { return AccessAttributes(verb: words[0], path: words[1]) }
        let parts = words[2].split(separator: "/").map(String.init)
        return AccessAttributes(
            verb: words[0], group: words[1], resource: parts[0],
            subresource: parts.count > 1 ? parts[1] : "", namespace: namespace, name: words[3])
    }

    @Test func `a rule allows what it names and nothing else`() throws {
        for row in Self.rules {
            var policy = AccessPolicy()
            policy.take(
                [(place: "r", object: try Self.object(#"{"rules":[\#(row.rule)]}"#))],
                of: .clusterRoles)
            policy.take([(place: "b", object: try Self.binding("jane"))], of: .clusterRoleBindings)
            for (texts, isAllowed) in [(row.allowed, true), (row.refused, false)] {
                for text in texts {
                    let decision = policy.decide(Self.request(text), by: "jane", in: [])
                    #expect(decision.isAllowed == isAllowed, "\(row.rule): \(text)")
                }
            }
        }
    }

    private static func binding(
        _ user: String, kind: String = "User", of roleKind: String = "ClusterRole"
    ) throws -> JSON {
        try object(
            """
            {"subjects":[{"kind":"\(kind)","name":"\(user)"}],
             "roleRef":{"kind":"\(roleKind)","name":"r"}}
            """)
    }

    /// Pods may be read by the role `r`, of the cluster and of namespace `a`.
    private static func policy() throws -> AccessPolicy {
        let role = try object(
            #"{"rules":[{"verbs":["get"],"apiGroups":[""],"resources":["pods"]}]}"#)
        var policy = AccessPolicy()
        policy.take([(place: "r", object: role)], of: .clusterRoles)
        policy.take([(place: "a/r", object: role)], of: .roles)
        return policy
    }

    /// Who is bound where, and by whom and where that lets pods be read.
    @Test(arguments: [
        ("User", "ClusterRole", "b", "jane", "a", "ClusterRoleBinding \"b\" of ClusterRole \"r\""),
        ("User", "ClusterRole", "b", "jane", "", "ClusterRoleBinding \"b\" of ClusterRole \"r\""),
        ("User", "ClusterRole", "b", "jan", "a", nil),
        ("Group", "ClusterRole", "b", "jane", "a", nil),
        ("Group", "ClusterRole", "b", "joe", "a", "ClusterRoleBinding \"b\" of ClusterRole \"r\""),
        ("User", "ClusterRole", "a/b", "jane", "a", "RoleBinding \"b/a\" of ClusterRole \"r\""),
        ("User", "ClusterRole", "a/b", "jane", "c", nil),
        ("User", "ClusterRole", "a/b", "jane", "", nil),
        ("User", "Role", "a/b", "jane", "a", "RoleBinding \"b/a\" of Role \"r\""),
        ("User", "Role", "c/b", "jane", "c", nil),
        (
            "ServiceAccount", "Role", "a/b", "system:serviceaccount:a:jane", "a",
            "RoleBinding \"b/a\" of Role \"r\""
        ),
        ("ServiceAccount", "Role", "a/b", "system:serviceaccount:c:jane", "a", nil),
        ("ServiceAccount", "ClusterRole", "b", "system:serviceaccount::jane", "a", nil),
    ] as [(String, String, String, String, String, String?)])
    func `a binding gives a role to its subjects where it is`(
        kind: String, roleKind: String, place: String, user: String, namespace: String,
        source: String?
    ) throws {
        var policy = try Self.policy()
        policy.take(
            [(place: place, object: try Self.binding("jane", kind: kind, of: roleKind))],
            of: place.contains("/") ? .roleBindings : .clusterRoleBindings)
        let request = Self.request("get - pods a", in: namespace)
        let decision = policy.decide(request, by: user, in: user == "joe" ? ["x", "jane"] : [])
        #expect(decision.isAllowed == (source != nil))
        if let source { #expect(decision.reason.hasPrefix("RBAC: allowed by \(source) to ")) }
    }

    @Test func `what is taken away no longer counts`() throws {
        var policy = try Self.policy()
        let request = Self.request("get - pods a", in: "a")
        func isAllowed() -> Bool { policy.decide(request, by: "jane", in: []).isAllowed }
        let binding = try Self.binding("jane")
        policy.take([(place: "b", object: binding)], of: .clusterRoleBindings)
        #expect(isAllowed())
        policy.take([(place: "b", object: try Self.binding("joe"))], of: .clusterRoleBindings)
        #expect(!isAllowed())
        policy.take([(place: "a/b", object: binding)], of: .roleBindings)
        #expect(isAllowed())
        // All objects of another kind are told anew.
        policy.take([], of: .clusterRoleBindings, isAll: true)
        #expect(isAllowed())
        policy.take([], of: .roleBindings, isAll: true)
        #expect(!isAllowed())
        policy.take([(place: "b", object: binding)], of: .clusterRoleBindings)
        policy.take([(place: "r", object: nil)], of: .clusterRoles)
        let refusal = policy.decide(request, by: "jane", in: [])
        #expect(
            refusal.reason
                == #"RBAC: clusterrole.rbac.authorization.k8s.io "r" not found"#)
        #expect(!refusal.isAllowed)
    }

    @Test func `a role has the rights of those that it selects, also in a circle`() throws {
        func role(_ label: String, selects: String, _ verb: String) throws -> JSON {
            try Self.object(
                """
                {"metadata":{"labels":{"in":"\(label)"}},
                 "aggregationRule":{"clusterRoleSelectors":[{"matchLabels":{"in":"\(selects)"}}]},
                 "rules":[{"verbs":["\(verb)"],"apiGroups":[""],"resources":["pods"]}]}
                """)
        }
        var leaf = try role("b", selects: "", "get")
        leaf["aggregationRule"] = nil
        var policy = AccessPolicy()
        policy.take(
            [
                (place: "r", object: try role("c", selects: "a", "list")),
                (place: "middle", object: try role("a", selects: "b", "watch")),
                (place: "back", object: try role("b", selects: "c", "watch")),
                (place: "leaf", object: leaf),
            ], of: .clusterRoles)
        policy.take([(place: "b", object: try Self.binding("jane"))], of: .clusterRoleBindings)
        // What stands in a role that selects others was put there from them: it may be old.
        for (verb, isAllowed) in [("get", true), ("list", false), ("watch", false)] {
            let decision = policy.decide(
                Self.request("\(verb) - pods a"), by: "jane", in: [])
            #expect(decision.isAllowed == isAllowed, "\(verb)")
        }
        policy.take([(place: "leaf", object: nil)], of: .clusterRoles)
        #expect(policy.rules(of: "jane", in: [], at: "").rules.isEmpty)
    }

    /// What somebody holds, what they want to give, and what they lack for it.
    @Test(arguments: [
        (
            [#"{"verbs":["get","list"],"apiGroups":[""],"resources":["pods","maps"]}"#],
            #"{"verbs":["list"],"apiGroups":[""],"resources":["pods"]}"#, []
        ),
        (
            [#"{"verbs":["get"],"apiGroups":[""],"resources":["pods"]}"#],
            #"{"verbs":["get","list","watch"],"apiGroups":[""],"resources":["pods"]}"#,
            [#"{APIGroups:[""], Resources:["pods"], Verbs:["list" "watch"]}"#]
        ),
        // Together, though none does alone.
        (
            [
                #"{"verbs":["get"],"apiGroups":[""],"resources":["pods"]}"#,
                #"{"verbs":["list"],"apiGroups":[""],"resources":["pods"]}"#,
            ],
            #"{"verbs":["get","list"],"apiGroups":[""],"resources":["pods"]}"#, []
        ),
        (
            [#"{"verbs":["get"],"apiGroups":[""],"resources":["pods"],"resourceNames":["a"]}"#],
            #"{"verbs":["get"],"apiGroups":[""],"resources":["pods"]}"#,
            [#"{APIGroups:[""], Resources:["pods"], Verbs:["get"]}"#]
        ),
        (
            [#"{"verbs":["get"],"apiGroups":[""],"resources":["*/scale"]}"#],
            #"{"verbs":["get"],"apiGroups":[""],"resources":["a/scale","a/status"]}"#,
            [#"{APIGroups:[""], Resources:["a/status"], Verbs:["get"]}"#]
        ),
        (
            [#"{"verbs":["get"],"nonResourceURLs":["/a/*"]}"#],
            #"{"verbs":["get"],"nonResourceURLs":["/a/b","/a/*","/a*"]}"#,
            [#"{NonResourceURLs:["/a*"], Verbs:["get"]}"#]
        ),
        (
            [#"{"verbs":["get"],"apiGroups":[""],"resources":["pods"]}"#],
            #"{"verbs":["*"],"apiGroups":[""],"resources":["pods"]}"#,
            [#"{APIGroups:[""], Resources:["pods"], Verbs:["*"]}"#]
        ),
    ] as [([String], String, [String])])
    func `nobody holds more than the sum of their rights`(
        held: [String], wanted: String, missing: [String]
    ) throws {
        let found = PolicyRule.missing(of: [try Self.rule(wanted)], among: try held.map(Self.rule))
        #expect(PolicyRule.joined(found).map(\.text) == missing)
    }

    /// Otherwise a few kilobytes would keep a processor busy for hours.
    @Test func `a rule that means millions of rights is held in whole or not at all`() {
        let names = (0..<1_000).map { "n\($0)" }
        let wanted = PolicyRule(
            verbs: names, apiGroups: names, resources: names, resourceNames: names)
        #expect(PolicyRule.missing(of: [wanted], among: []) == [wanted])
        #expect(PolicyRule.missing(of: [wanted], among: DefaultRoles.all).isEmpty)
    }
}
