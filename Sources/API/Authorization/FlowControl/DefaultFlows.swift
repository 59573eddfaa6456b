package import ResourceModel

/// The FlowSchemas and PriorityLevelConfigurations that Kubernetes 1.34 starts with.
package enum DefaultFlows {
    /// The names, of both kinds, whose objects cannot be changed.
    package static let mandatory: Set<String> = ["exempt", "catch-all"]

    package static let levels: [JSON] = [
        level(
            "exempt",
            ["type": "Exempt", "exempt": ["nominalConcurrencyShares": 0, "lendablePercent": 0]]),
        limited("catch-all", shares: 5, lendable: 0),
        limited("system", shares: 30, lendable: 33, queues: 64),
        limited("node-high", shares: 40, lendable: 25, queues: 64),
        limited("leader-election", shares: 10, lendable: 0, queues: 16, handSize: 4),
        limited("workload-high", shares: 40, lendable: 50, queues: 128),
        limited("workload-low", shares: 100, lendable: 90, queues: 128),
        limited("global-default", shares: 20, lendable: 50, queues: 128),
    ]

    package static let schemas: [JSON] = [
        schema("exempt", "exempt", 1, by: nil, [group("system:masters")]),
        schema(
            "probes", "exempt", 2, by: nil, everyone,
            [
                "nonResourceRules": [
                    ["verbs": ["get"], "nonResourceURLs": ["/healthz", "/readyz", "/livez"]]
                ]
            ]),
        schema(
            "system-leader-election", "leader-election", 100, by: "ByUser",
            [controllerManager, scheduler, account("*")],
            ["resourceRules": [leases(["get", "create", "update"])]]),
        schema(
            "endpoint-controller", "workload-high", 150, by: "ByNamespace",
            [
                controllerManager, account("endpoint-controller"),
                account("endpointslicemirroring-controller"),
            ], ["resourceRules": [rule(["get", "create", "update"], "", ["endpoints"])]]),
        schema(
            "workload-leader-election", "leader-election", 200, by: "ByUser", [account("*")],
            [
                "resourceRules": [
                    rule(["get", "create", "update"], "", ["endpoints", "configmaps"]),
                    leases(["get", "create", "update"]),
                ]
            ]),
        schema(
            "system-node-high", "node-high", 400, by: "ByUser", [group("system:nodes")],
            [
                "resourceRules": [
                    rule(["*"], "", ["nodes", "nodes/status"], isClusterScope: true), leases(["*"]),
                ]
            ]),
        schema("system-nodes", "system", 500, by: "ByUser", [group("system:nodes")]),
        schema(
            "kube-controller-manager", "workload-high", 800, by: "ByNamespace", [controllerManager]),
        schema("kube-scheduler", "workload-high", 800, by: "ByNamespace", [scheduler]),
        schema(
            "kube-system-service-accounts", "workload-high", 900, by: "ByNamespace", [account("*")]),
        schema(
            "service-accounts", "workload-low", 9_000, by: "ByUser",
            [group("system:serviceaccounts")]),
        schema("global-default", "global-default", 9_900, by: "ByUser", everyone),
        schema("catch-all", "catch-all", 10_000, by: "ByUser", everyone),
    ]

    /// What is wrong with an object of either kind that has a mandatory name.
    package static func problems(of object: JSON) -> [FieldError] {
        let fixed: JSON? = (schemas + levels).first {
            $0.name == object.name && $0["kind"] == object["kind"] && mandatory.contains($0.name)
        }
        guard let fixed, fixed["spec"] != object["spec"] else { return [] }
        let detail: String = "spec of '\(object.name)' must equal the fixed value"
        return [.invalid("spec", object["spec"] ?? .null, detail)]
    }

    static func withMandatory(_ stored: [JSON], _ defaults: [JSON]) -> [JSON] {
        stored.filter { !mandatory.contains($0.name) }
            + defaults.filter { mandatory.contains($0.name) }
    }

    private static let everyone: [JSON] = [
        group("system:unauthenticated"), group("system:authenticated"),
    ]
    private static let controllerManager: JSON = user("system:kube-controller-manager")
    private static let scheduler: JSON = user("system:kube-scheduler")
    private static let everything: JSON = [
        "resourceRules": [rule(["*"], "*", ["*"], isClusterScope: true)],
        "nonResourceRules": [["verbs": ["*"], "nonResourceURLs": ["*"]]],
    ]

    private static func user(_ name: JSON) -> JSON { ["kind": "User", "user": ["name": name]] }

    private static func group(_ name: JSON) -> JSON { ["kind": "Group", "group": ["name": name]] }

    private static func account(_ name: JSON) -> JSON {
        ["kind": "ServiceAccount", "serviceAccount": ["namespace": "kube-system", "name": name]]
    }

    private static func leases(_ verbs: JSON) -> JSON {
        rule(verbs, "coordination.k8s.io", ["leases"])
    }

    private static func rule(
        _ verbs: JSON, _ group: JSON, _ resources: JSON, isClusterScope: Bool = false
    ) -> JSON {
        var rule: JSON = ["verbs": verbs, "apiGroups": [group], "resources": resources]
        if isClusterScope { rule["clusterScope"] = true }
        rule["namespaces"] = ["*"]
        return rule
    }

    private static func schema(
        _ name: JSON, _ level: JSON, _ precedence: JSON, by method: String?, _ subjects: [JSON],
        _ requests: JSON = everything
    ) -> JSON {
        var rule: JSON = ["subjects": .array(subjects)]
        for member in requests.objectValue?.members ?? [] { rule[member.name] = member.value }
        var spec: JSON = [
            "priorityLevelConfiguration": ["name": level], "matchingPrecedence": precedence,
        ]
        if let method { spec["distinguisherMethod"] = ["type": .string(method)] }
        spec["rules"] = [rule]
        return object("FlowSchema", name, spec)
    }

    private static func limited(
        _ name: JSON, shares: JSON, lendable: JSON, queues: JSON = 0, handSize: JSON = 6
    ) -> JSON {
        let queuing: JSON = ["queues": queues, "handSize": handSize, "queueLengthLimit": 50]
        let response: JSON =
            queues == 0 ? ["type": "Reject"] : ["type": "Queue", "queuing": queuing]
        let limits: JSON = [
            "nominalConcurrencyShares": shares, "limitResponse": response,
            "lendablePercent": lendable,
        ]
        return level(name, ["type": "Limited", "limited": limits])
    }

    private static func level(_ name: JSON, _ spec: JSON) -> JSON {
        object("PriorityLevelConfiguration", name, spec)
    }

    private static func object(_ kind: JSON, _ name: JSON, _ spec: JSON) -> JSON {
        [
            "apiVersion": .string(FlowConfiguration.group + "/v1"), "kind": kind,
            "metadata": ["name": name], "spec": spec,
        ]
    }
}
