package import ResourceModel

/// The roles and bindings that a cluster has from the beginning, as Kubernetes'.
package enum DefaultRoles {
    private static let reading = ["get", "list", "watch"]
    private static let writing = ["create", "delete", "deletecollection", "patch", "update"]
    /// Who may write the rest of a namespace only reads these: controllers make them, or they say
    /// what the namespace may use.
    private static let readOnly: Set = [
        "controllerrevisions", "endpoints", "endpointslices", "limitranges", "resourcequotas",
    ]

    /// Only cluster administrators get these by default.
    private static let withheld: Set<String> = ["podcertificaterequests", "csistoragecapacities", "podtemplates"]

    /// Who has shown who they are may ask for that, and what they may do.
    private static let questions = [
        PolicyRule(
            verbs: ["create"], apiGroups: ["authentication.k8s.io"],
            resources: ["selfsubjectreviews"]),
        PolicyRule(
            verbs: ["create"], apiGroups: ["authorization.k8s.io"],
            resources: ["selfsubjectaccessreviews", "selfsubjectrulesreviews"]),
    ]
    private static let health = PolicyRule(
        verbs: ["get"], nonResourceURLs: ["/healthz", "/livez", "/readyz", "/version"])
    private static let discovery = PolicyRule(
        verbs: ["get"],
        nonResourceURLs: [
            "/api", "/api/*", "/apis", "/apis/*", "/healthz", "/livez", "/openapi", "/openapi/*",
            "/readyz", "/version",
        ])

    /// What everybody may do who has shown who they are, whatever roles there are.
    package static let forEverybody = questions + [discovery]
    /// Everything.
    package static let all = [
        PolicyRule(verbs: ["*"], apiGroups: ["*"], resources: ["*"]),
        PolicyRule(verbs: ["*"], nonResourceURLs: ["*"]),
    ]

    /// The cluster roles of a server with these kinds. What is in namespaces can be seen by
    /// `view`, written by `edit`, and its rights given to others by `admin`.
    package static func clusterRoles(for kinds: [KindDefinition]) -> [JSON] {
        let roles = [
            role("cluster-admin", all),
            role("admin", gathers: "admin"),
            role("edit", gathers: "edit", isPartOf: "admin"),
            role("view", gathers: "view", isPartOf: "edit"),
            role("system:aggregate-to-admin", administration, isPartOf: "admin"),
            role("system:aggregate-to-edit", changes(to: kinds), isPartOf: "edit"),
            role("system:aggregate-to-view", sights(of: kinds), isPartOf: "view"),
            role("system:auth-delegator", delegation),
            role("system:basic-user", questions),
            role("system:discovery", [discovery]),
            role("system:public-info-viewer", [health]),
            role(
                "system:cluster-trust-bundle-discovery",
                [
                    PolicyRule(
                        verbs: ["get", "list", "watch"], apiGroups: ["certificates.k8s.io"],
                        resources: ["clustertrustbundles"])
                ]),
            role(
                "system:service-account-issuer-discovery",
                [
                    PolicyRule(
                        verbs: ["get"],
                        nonResourceURLs: ["/.well-known/openid-configuration", "/openid/v1/jwks"])
                ]),
        ]
        // What is put together is told in the roles as well, for those who look at them.
        var policy = AccessPolicy()
        policy.take(
            roles.map { (place: $0["metadata"]["name"].stringValue ?? "", object: $0) },
            of: .clusterRoles)
        return roles.map { role in
            var role = role
            let name = role["metadata"]["name"].stringValue ?? ""
            let rules = policy.rules(ofRole: "ClusterRole", name, at: "") ?? []
            role["rules"] = .array(rules.map(\.json))
            return role
        }
    }

    /// Who has them in the whole cluster.
    package static let clusterRoleBindings = [
        binding("cluster-admin", to: "system:masters"),
        binding("system:basic-user", to: "system:authenticated"),
        binding("system:discovery", to: "system:authenticated"),
        binding(
            "system:public-info-viewer", to: "system:authenticated", "system:unauthenticated"),
        binding("system:cluster-trust-bundle-discovery", to: "system:serviceaccounts"),
        binding("system:service-account-issuer-discovery", to: "system:serviceaccounts"),
    ]

    /// A present object with what it lacks of the one that the server would make: nobody can lock
    /// everybody out for good, and later versions add rights. One that says that it is not to be
    /// updated stays as it is.
    package static func completed(_ present: JSON, like wanted: JSON) -> JSON {
        guard present["metadata"]["annotations"][updateMark] != "false" else { return present }
        var next = present
        for field in ["labels", "annotations"] {
            for member in wanted["metadata"][field].objectValue?.members ?? [] {
                next["metadata"][field][member.name] = member.value
            }
        }
        if let rules = wanted["rules"].arrayValue {
            let held = present["rules"].arrayValue ?? []
            let missing = PolicyRule.missing(
                of: rules.compactMap { PolicyRule($0) },
                among: held.compactMap { PolicyRule($0) })
            if !missing.isEmpty {
                next["rules"] = .array(held + PolicyRule.joined(missing).map(\.json))
            }
        }
        if present["aggregationRule"].objectValue == nil, let rule = wanted["aggregationRule"] {
            next["aggregationRule"] = rule
        }
        guard let subjects = wanted["subjects"].arrayValue else { return next }
        let isOfRole = present["roleRef"] == wanted["roleRef"]
        let there = isOfRole ? present["subjects"].arrayValue ?? [] : []
        next["roleRef"] = wanted["roleRef"]
        next["subjects"] = .array(there + subjects.filter { !there.contains($0) })
        return next
    }
}

extension DefaultRoles {
    private static let updateMark = "rbac.authorization.kubernetes.io/autoupdate"
    private static let group = JSON.string(AccessPolicy.group)
    private static let apiVersion = JSON.string(AccessPolicy.group + "/v1")

    private static func metadata(_ name: String) -> JSON {
        [
            "name": .string(name), "labels": ["kubernetes.io/bootstrapping": "rbac-defaults"],
            "annotations": [updateMark: "true"],
        ]
    }

    private static func label(_ role: String) -> String {
        "\(AccessPolicy.group)/aggregate-to-\(role)"
    }

    private static func role(
        _ name: String, _ rules: [PolicyRule] = [], gathers: String? = nil,
        isPartOf whole: String? = nil
    ) -> JSON {
        var role: JSON = [
            "apiVersion": apiVersion, "kind": "ClusterRole",
            "metadata": metadata(name), "rules": .array(rules.map(\.json)),
        ]
        if let whole { role["metadata"]["labels"][label(whole)] = "true" }
        if let gathers {
            let selector: JSON = ["matchLabels": [label(gathers): "true"]]
            role["aggregationRule"] = ["clusterRoleSelectors": [selector]]
        }
        return role
    }

    private static func binding(_ role: String, to groups: String...) -> JSON {
        let subjects = groups.map { name -> JSON in
            ["apiGroup": group, "kind": "Group", "name": .string(name)]
        }
        return [
            "apiVersion": apiVersion, "kind": "ClusterRoleBinding",
            "metadata": metadata(role),
            "roleRef": ["apiGroup": group, "kind": "ClusterRole", "name": .string(role)],
            "subjects": .array(subjects),
        ]
    }

    /// Whoever reads secrets may act as the accounts that they belong to; and who may see roles is
    /// up to the administrators of the namespace.
    private static func sights(of kinds: [KindDefinition]) -> [PolicyRule] {
        let visible = kinds.filter { !($0.group.isEmpty && $0.resource == "secrets") }
        let others = PolicyRule(
            verbs: reading, apiGroups: [""], resources: ["namespaces", "pods/log"])
        let metrics = PolicyRule(verbs: reading, apiGroups: ["metrics.k8s.io"], resources: ["pods"])
        return [others, metrics] + rules(reading, visible, withStatus: true)
    }

    private static func changes(to kinds: [KindDefinition]) -> [PolicyRule] {
        let ways = ["pods/attach", "pods/exec", "pods/portforward", "pods/proxy", "services/proxy"]
        let others = [
            PolicyRule(verbs: reading, apiGroups: [""], resources: ["secrets"] + ways),
            PolicyRule(verbs: writing, apiGroups: [""], resources: ways),
            // A Problem can name the keys of a Secret, so `view` does not include it.
            PolicyRule(verbs: reading, apiGroups: ["keelson.dev"], resources: ["problems"]),
            // `debug` gives no more than creating a pod and `exec` do.
            PolicyRule(verbs: ["patch", "update"], apiGroups: [""], resources: ["pods/ephemeralcontainers"]),
            PolicyRule(
                verbs: ["impersonate"], apiGroups: [""], resources: ["serviceaccounts"]),
            PolicyRule(
                verbs: ["create"], apiGroups: [""],
                resources: ["pods/eviction", "serviceaccounts/token"]),
        ]
        let writable = kinds.filter { !readOnly.contains($0.resource) }
        return others + rules(writing, writable, withStatus: false)
    }

    private static let administration = [
        PolicyRule(
            verbs: reading + writing, apiGroups: [AccessPolicy.group],
            resources: ["rolebindings", "roles"]),
        PolicyRule(
            verbs: ["create"], apiGroups: ["authorization.k8s.io"],
            resources: ["localsubjectaccessreviews"]),
    ]
    /// For programs that leave it to the API server who may use them.
    private static let delegation = [
        PolicyRule(
            verbs: ["create"], apiGroups: ["authentication.k8s.io"], resources: ["tokenreviews"]),
        PolicyRule(
            verbs: ["create"], apiGroups: ["authorization.k8s.io"],
            resources: ["subjectaccessreviews"]),
    ]

    /// A rule for each group of the kinds that are in namespaces, but for that of the roles.
    private static func rules(
        _ verbs: [String], _ kinds: [KindDefinition], withStatus: Bool
    ) -> [PolicyRule] {
        var rules: [PolicyRule] = []
        for kind in kinds where kind.isNamespaced && kind.group != AccessPolicy.group {
            if withheld.contains(kind.resource) || kind.group == "keelson.dev" { continue }
            var resources = [kind.resource]
            if withStatus, kind.hasStatus { resources.append(kind.resource + "/status") }
            if kind.scale != nil { resources.append(kind.resource + "/scale") }
            if let index = rules.firstIndex(where: { $0.apiGroups == [kind.group] }) {
                rules[index].resources += resources
            } else {
                rules.append(
                    PolicyRule(verbs: verbs, apiGroups: [kind.group], resources: resources))
            }
        }
        return rules
    }
}
