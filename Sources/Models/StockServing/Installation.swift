internal import ModelKinds
internal import Planning
package import ResourceModel

/// All that a stock Kubernetes needs to serve models.
package struct Installation: Sendable {
    /// Of the namespace, and of most of the objects.
    package static let name: String = "keelson-models"
    package static let webhookPort: Int = 9_443
    package static let webhooks: [(kind: GroupVersionKind, path: String)] = [
        (admission("MutatingWebhookConfiguration"), "/mutate"),
        (admission("ValidatingWebhookConfiguration"), "/validate"),
    ]
    private static let group: String = GroupVersionKind.model.group

    package var image: String
    package var gatewayReplicas: Int
    /// Where models are served; empty for everywhere.
    package var namespaces: [String] = []
    /// A Secret of this name pulls the image, in each namespace that has one.
    package var pullSecret: String?

    package init(image: String, gatewayReplicas: Int) {
        (self.image, self.gatewayReplicas) = (image, gatewayReplicas)
    }

    /// Reads the settings of the controller's container.
    package init(_ settings: JSON) {
        self.init(
            image: settings["image"].stringValue ?? "",
            gatewayReplicas: Resource(settings).integer("gatewayReplicas") ?? 2)
        namespaces = (settings["namespaces"].arrayValue ?? []).compactMap(\.stringValue)
        pullSecret = settings["pullSecret"].stringValue
    }

    /// What the controller's Deployment was installed with.
    package init?(controller: JSON?) {
        let text: String? = controller["spec"]["template"]["spec"]["containers"][0]["args"][2]
            .stringValue
        // Settings that were damaged are as good as none.
        guard let settings = text.flatMap({ try? JSON(parsing: $0) }) else { return nil }
        self.init(settings)
    }

    private var settings: JSON {
        var settings: JSON = [
            "image": .string(image), "gatewayReplicas": JSON(count: gatewayReplicas),
        ]
        if !namespaces.isEmpty { settings["namespaces"] = .array(namespaces.map(JSON.string)) }
        settings["pullSecret"] = pullSecret.map(JSON.string)
        return settings
    }

    /// Why an object of a namespace would not be served; nil if it would.
    package func refusal(ofNamespace name: String) -> String? {
        guard !name.isEmpty, !namespaces.isEmpty, !namespaces.contains(name) else { return nil }
        return
            "models are not served in namespace \(name); an administrator adds it with keelson model install --namespaces"
    }

    /// In the order in which they are applied: no kind is served before its webhooks guard it.
    package var objects: [JSON] {
        let name: String = Self.name
        let labels: JSON = ["labels": ["pod-security.kubernetes.io/enforce": "restricted"]]
        return [GroupVersionKind.coreNamespace.object(name, ["metadata": labels])] + access
            + Self.webhooks.map(Self.configuration) + Self.endpointPolicy
            + ModelAPI.kinds.map(ModelDefinitions.definition) + controller
    }

    private static func admission(_ kind: String) -> GroupVersionKind {
        GroupVersionKind(group: "admissionregistration.k8s.io", version: "v1", kind: kind)
    }

    private var access: [JSON] {
        let (name, group): (String, String) = (Self.name, Self.group)
        let namespaced: String = "models modeldeployments servingruntimes"
        let served: [JSON] = [
            Access.rule("get list watch", namespaced, in: group),
            Access.rule("patch", "models", in: group),
            Access.rule(
                "update",
                "models/status modeldeployments/status models/finalizers modeldeployments/finalizers",
                in: group),
            // Of Secrets it lists only API keys, but RBAC cannot select by type.
            Access.rule("list watch", "pods secrets"),
            Access.rule("get", "pods/log"),
            Access.rule("get list watch create patch delete", "configmaps"),
            Access.rule(
                "list watch create patch", "services serviceaccounts persistentvolumeclaims"),
            Access.rule("create patch", "events"),
            Access.rule(
                "list watch create patch delete", "deployments controllerrevisions", in: "apps"),
            Access.rule("list watch create patch", "leases", in: "coordination.k8s.io"),
            Access.rule("list watch create patch", "poddisruptionbudgets", in: "policy"),
            // Without `bind` and `escalate`, it can grant only what it has.
            Access.rule(
                "list watch create patch", "roles rolebindings", in: "rbac.authorization.k8s.io"),
        ]
        let everywhere: [JSON] = [
            Access.rule("get list watch", "clusterservingruntimes", in: group),
            Access.rule("list watch", "namespaces"),
            Access.rule("list watch", "runtimeclasses", in: "node.k8s.io"),
            Access.rule("create", "subjectaccessreviews", in: "authorization.k8s.io"),
            Access.rule(
                "get patch", "mutatingwebhookconfigurations validatingwebhookconfigurations",
                in: "admissionregistration.k8s.io", named: name),
        ]
        let own: JSON = [
            Access.rule("get create", "secrets"),
            Access.rule("create", "leases", in: "coordination.k8s.io"),
            Access.rule("get update", "leases", in: "coordination.k8s.io", named: name),
        ]
        let users: [(role: String, verbs: String)] = [
            ("view", "get list watch"), ("edit", "create update patch delete deletecollection"),
        ]
        var binding: JSON = Access.binding("ClusterRole", name, in: name)
        binding["roleRef"]["name"] = .string(name + "-namespace")
        let limited: [JSON] =
            namespaces.isEmpty
            ? []
            : [
                GroupVersionKind.rbac("ClusterRole").object(
                    name + "-namespace", ["rules": .array(served)])
            ]
                + namespaces.map {
                    GroupVersionKind.rbac("RoleBinding").object(
                        name + "-namespace", in: $0, binding)
                }
        let rules: [JSON] = everywhere + (namespaces.isEmpty ? served : [])
        return limited + [
            GroupVersionKind.serviceAccount.object(name, in: name),
            GroupVersionKind.rbac("ClusterRole").object(name, ["rules": .array(rules)]),
            GroupVersionKind.rbac("ClusterRoleBinding")
                .object(name, Access.binding("ClusterRole", name, in: name)),
            GroupVersionKind.rbac("Role").object(name, in: name, ["rules": own]),
            GroupVersionKind.rbac("RoleBinding")
                .object(name, in: name, Access.binding("Role", name, in: name)),
        ]
            + users.map { role, verbs in
                var body: JSON = [
                    "rules": [Access.rule(verbs, namespaced + " modeldeployments/scale", in: group)]
                ]
                body["metadata"]["labels"]["rbac.authorization.k8s.io/aggregate-to-" + role] =
                    "true"
                return GroupVersionKind.rbac("ClusterRole").object("\(name)-\(role)", body)
            }
    }

    /// The controller adds its CA. Changes to metadata pass without it.
    private static func configuration(_ kind: GroupVersionKind, _ path: String) -> JSON {
        let changesSpec: String =
            "oldObject == null || !has(object.spec) || object.spec != oldObject.spec"
        let webhook: JSON = [
            "name": .string(group), "sideEffects": "None", "admissionReviewVersions": ["v1"],
            "clientConfig": [
                "service": [
                    "namespace": .string(name), "name": .string(name), "path": .string(path),
                ]
            ],
            "rules": [
                [
                    "operations": ["CREATE", "UPDATE"], "apiGroups": [.string(group)],
                    "apiVersions": ["*"], "resources": ["*"],
                ]
            ],
            "matchConditions": [["name": "changes-spec", "expression": .string(changesSpec)]],
        ]
        return kind.object(name, ["webhooks": [webhook]])
    }

    /// Refuses the Service that on Keelson leads to all models of a namespace.
    private static var endpointPolicy: [JSON] {
        let key: String = ReleasedNames.endpointAnnotation
        let policy: JSON = [
            "matchConstraints": [
                "resourceRules": [
                    [
                        "operations": ["CREATE", "UPDATE"], "apiGroups": [""],
                        "apiVersions": ["v1"],
                        "resources": ["services"],
                    ]
                ]
            ],
            "failurePolicy": "Ignore",
            "validations": [
                [
                    "expression": .string(
                        "!has(object.metadata.annotations) || !('\(key)' in object.metadata.annotations)"
                    ),
                    "message": .string(
                        "\(key) needs Keelson's own nodes; on this cluster, call each model's Service"
                    ),
                ]
            ],
        ]
        let binding: JSON = ["policyName": .string(name), "validationActions": ["Deny"]]
        return [
            admission("ValidatingAdmissionPolicy").object(name, ["spec": policy]),
            admission("ValidatingAdmissionPolicyBinding").object(name, ["spec": binding]),
        ]
    }

    private var controller: [JSON] {
        let name: String = Self.name
        let labels: JSON = [PodRole.label: .string(PodRole.controller.rawValue)]
        var container: JSON = PodRole.controller.container(
            "controller", image: image,
            settings,
            resources: PodRole.resources(memoryLimit: "1Gi"))
        container["readinessProbe"] = PodRole.probe("/readyz")
        container["volumeMounts"] = [["name": "scratch", "mountPath": "/tmp"]]
        let pod: JSON = [
            "serviceAccountName": .string(name), "containers": [container],
            "volumes": [["name": "scratch", "emptyDir": ["medium": "Memory"]]],
        ]
        let service: JSON = [
            "selector": labels,
            "ports": [["port": 443, "targetPort": JSON(count: Self.webhookPort)]],
        ]
        let budget: JSON = ["maxUnavailable": 1, "selector": ["matchLabels": labels]]
        return [
            GroupVersionKind.service.object(name, in: name, ["spec": service]),
            GroupVersionKind.disruptionBudget.object(name, in: name, ["spec": budget]),
            GroupVersionKind.deployment.object(
                name, in: name,
                [
                    "spec": PodRole.deploymentSpec(
                        labels, replicas: 2, pullSecret: pullSecret, pod: pod)
                ]),
        ]
    }
}
