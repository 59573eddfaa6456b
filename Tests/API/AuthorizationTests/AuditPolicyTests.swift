import Authorization
import ResourceModel
import Testing

@Suite struct AuditPolicyTests {
    private func policy(_ rules: JSON) throws(ConfigurationProblem) -> AuditPolicy {
        try AuditPolicy(["apiVersion": "audit.k8s.io/v1", "kind": "Policy", "rules": rules])
    }

    @Test(arguments: [
        (AccessAttributes(verb: "get", path: "/healthz/ping"), AuditPolicy.Level.none),
        (AccessAttributes(verb: "get", path: "/version"), .metadata),
        (AccessAttributes(verb: "watch", resource: "pods"), .none),
        (AccessAttributes(verb: "create", resource: "pods"), .requestResponse),
        (AccessAttributes(verb: "get", resource: "pods", subresource: "log"), .metadata),
        (AccessAttributes(verb: "get", resource: "pods", subresource: "status"), .request),
        (AccessAttributes(verb: "get", group: "apps", resource: "pods"), .metadata),
        (AccessAttributes(verb: "get", resource: "configmaps", name: "noisy"), .none),
        (AccessAttributes(verb: "get", resource: "configmaps", namespace: "a"), .request),
        (AccessAttributes(verb: "create", resource: "secrets", namespace: "a"), .metadata),
    ])
    func `the first rule that matches decides`(request: AccessAttributes, level: AuditPolicy.Level)
        throws
    {
        let policy = try policy([
            ["level": "None", "users": ["joe"]],
            ["level": "None", "nonResourceURLs": ["/healthz*"]],
            ["level": "None", "userGroups": ["dev"], "verbs": ["watch"]],
            [
                "level": "None",
                "resources": [["resources": ["configmaps"], "resourceNames": ["noisy"]]],
            ],
            ["level": "RequestResponse", "resources": [["group": "", "resources": ["pods"]]]],
            ["level": "Request", "resources": [["resources": ["*/status"]]]],
            ["level": "Request", "namespaces": ["a"]], ["level": "Metadata"],
        ])
        #expect(policy.decide(request, user: "jane", groups: ["dev"]).level == level)
    }

    @Test(
        arguments: [
            ([], "rules: required"), ([["level": "All"]], "rules[0].level: expected None or"),
            ([["level": "None", "user": ["a"]]], "rules[0].user: unknown field"),
            ([["level": "None", "nonResourceURLs": ["/a"], "namespaces": ["b"]]], "not both"),
            ([["level": "None", "nonResourceURLs": ["/*/a"]]], "only last"),
            ([["level": "None", "resources": [["group": "apps/v1"]]]], "not an API group"),
        ] as [(JSON, String)])
    func `a wrong policy is refused, with the field`(rules: JSON, expected: String) {
        let problem = #expect(throws: ConfigurationProblem.self) { try policy(rules) }
        #expect(problem?.description.contains(expected) == true)
    }
}
