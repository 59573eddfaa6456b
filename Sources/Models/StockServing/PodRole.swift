internal import ModelKinds
package import ResourceModel

/// What a container of Keelson's image does for models on a stock Kubernetes
/// (docs/internals/formats/models.md).
package enum PodRole: String, Sendable {
    case controller
    case gateway
    /// The init container of a replica.
    case download
    /// Beside a replica: holds back its SIGTERM while it has connections.
    case drain
    case upload

    /// `keelson VERB ROLE SETTINGS`.
    package static let verb: String = "model-container"
    /// On pods, as `controller`, `gateway`, `replica` or `upload`, and on all else that the controller makes.
    package static let label: String = "models.keelson.dev/role"
    package static let replica: String = "replica"
    package static let healthPort: Int = 19_997
    package static let drainPort: Int = 19_998
    package static let uploadPort: Int = 8_080
    /// The user of the image.
    static let user: JSON = 65_532

    /// It passes Pod Security's `restricted`.
    func container(_ name: String, image: String, _ settings: JSON, resources: JSON) -> JSON {
        // The kubelet would expand $(NAME) in an argument.
        let text: String = settings.encodedText.replacing("$", with: "\\u0024")
        let fields: [(String, String)] = [
            ("POD_IP", "status.podIP"), ("POD_NAME", "metadata.name"),
        ]
        return [
            "name": .string(name), "image": .string(image),
            "args": [.string(Self.verb), .string(rawValue), .string(text)],
            "env": .array(
                fields.map {
                    ["name": .string($0), "valueFrom": ["fieldRef": ["fieldPath": .string($1)]]]
                }),
            "resources": resources, "terminationMessagePolicy": "FallbackToLogsOnError",
            "securityContext": [
                "runAsNonRoot": true, "runAsUser": Self.user, "allowPrivilegeEscalation": false,
                "readOnlyRootFilesystem": true, "capabilities": ["drop": ["ALL"]],
                "seccompProfile": ["type": "RuntimeDefault"],
            ],
        ]
    }

    /// - Parameter pod: a pod's spec.
    static func add(pullSecret name: String?, to pod: inout JSON) {
        guard let name else { return }
        pod = ModelPodTemplate.merge(pod, ["imagePullSecrets": [["name": .string(name)]]])
    }

    /// With all four amounts, since a ResourceQuota may demand each.
    static func resources(memoryLimit: JSON) -> JSON {
        [
            "requests": ["cpu": "20m", "memory": "32Mi"],
            "limits": ["cpu": "1", "memory": memoryLimit],
        ]
    }

    static func probe(_ path: String, port: Int = healthPort) -> JSON {
        [
            "httpGet": ["path": .string(path), "port": JSON(count: port)], "periodSeconds": 1,
            "timeoutSeconds": 5,
        ]
    }

    /// The spec of a Deployment whose pods have these labels, and spread over nodes.
    static func deploymentSpec(_ labels: JSON, replicas: Int, pullSecret: String?, pod given: JSON)
        -> JSON
    {
        var pod: JSON = given
        add(pullSecret: pullSecret, to: &pod)
        pod["enableServiceLinks"] = false
        pod["topologySpreadConstraints"] = [
            [
                "maxSkew": 1, "topologyKey": "kubernetes.io/hostname",
                "whenUnsatisfiable": "ScheduleAnyway", "labelSelector": ["matchLabels": labels],
            ]
        ]
        return [
            "replicas": JSON(count: replicas), "selector": ["matchLabels": labels],
            "template": ["metadata": ["labels": labels], "spec": pod],
        ]
    }
}

extension GroupVersionKind {
    static let serviceAccount: GroupVersionKind = GroupVersionKind(
        group: "", version: "v1", kind: "ServiceAccount")
    static let disruptionBudget: GroupVersionKind = GroupVersionKind(
        group: "policy", version: "v1", kind: "PodDisruptionBudget")

    package static func rbac(_ kind: String) -> GroupVersionKind {
        GroupVersionKind(group: "rbac.authorization.k8s.io", version: "v1", kind: kind)
    }

    /// - Parameter body: all but `apiVersion`, `kind`, the name and the namespace.
    package func object(_ name: String, in namespace: String? = nil, _ body: JSON = .emptyObject)
        -> JSON
    {
        var object: JSON = [
            "apiVersion": .string(group.isEmpty ? version : "\(group)/\(version)"),
            "kind": .string(kind), "metadata": body["metadata"] ?? .emptyObject,
        ]
        object["metadata"]["name"] = .string(name)
        object["metadata"]["namespace"] = namespace.map(JSON.string)
        for member in body.objectValue?.members ?? [] where member.name != "metadata" {
            object[member.name] = member.value
        }
        return object
    }
}

/// The parts of RBAC's objects.
package enum Access {
    /// - Parameters: lists are words with spaces between them.
    package static func rule(
        _ verbs: String, _ resources: String, in group: String = "", named: String = ""
    )
        -> JSON
    {
        func list(_ words: String) -> JSON {
            .array(words.split(separator: " ").map { .string(String($0)) })
        }
        var rule: JSON = [
            "apiGroups": [.string(group)], "resources": list(resources), "verbs": list(verbs),
        ]
        if !named.isEmpty { rule["resourceNames"] = list(named) }
        return rule
    }

    /// Binds a role to the ServiceAccount of the same name.
    package static func binding(_ kind: String, _ name: String, in namespace: String) -> JSON {
        [
            "roleRef": [
                "apiGroup": "rbac.authorization.k8s.io", "kind": .string(kind),
                "name": .string(name),
            ],
            "subjects": [
                ["kind": "ServiceAccount", "name": .string(name), "namespace": .string(namespace)]
            ],
        ]
    }
}
