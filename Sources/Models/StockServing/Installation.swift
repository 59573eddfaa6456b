internal import Authorization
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
    package init(_ json: JSON) {
        let settings = ServingV1.ControllerSettings(json)
        self.init(
            image: settings.image,
            gatewayReplicas: settings.gatewayReplicas ?? 2)
        namespaces = settings.namespaces
        pullSecret = settings.pullSecret
    }

    /// What the controller's Deployment was installed with.
    package init?(controller: JSON?) {
        let text: String? = Deployment(controller ?? .null).spec.template.spec.containers.first?
            .args.dropFirst(2).first
        // Settings that were damaged are as good as none.
        guard let settings = text.flatMap({ try? JSON(parsing: $0) }) else { return nil }
        self.init(settings)
    }

    private var settings: ServingV1.ControllerSettings {
        .init(
            image: image, gatewayReplicas: gatewayReplicas,
            namespaces: namespaces.isEmpty ? nil : namespaces, pullSecret: pullSecret)
    }

    /// Why an object of a namespace would not be served; nil if it would.
    package func refusal(ofNamespace name: String) -> String? {
        guard !name.isEmpty, !namespaces.isEmpty, !namespaces.contains(name) else { return nil }
        return
            "models are not served in namespace \(name); an administrator adds it with keelson model install --namespaces"
    }

    /// In the order in which they are applied: no kind is served before its webhooks guard it.
    package var objects: [JSON] {
        let namespace: JSON = CoreV1.Namespace.named(Self.name) {
            $0.metadata.labels = ["pod-security.kubernetes.io/enforce": "restricted"]
        }
        return [namespace] + access
            + Self.webhooks.map(Self.configuration) + Self.endpointPolicy
            + ModelAPI.kinds.map(ModelDefinitions.definition) + controller
    }

    private static func admission(_ kind: String) -> GroupVersionKind {
        GroupVersionKind(group: "admissionregistration.k8s.io", version: "v1", kind: kind)
    }

    private var access: [JSON] {
        let (name, group): (String, String) = (Self.name, Self.group)
        let namespaced: String = "models modeldeployments servingruntimes"
        let served: [RbacV1.PolicyRule] = [
            RoleBuilder.rule("get list watch", namespaced, in: group),
            RoleBuilder.rule("patch", "models", in: group),
            RoleBuilder.rule(
                "update",
                "models/status modeldeployments/status models/finalizers modeldeployments/finalizers",
                in: group),
            // Of Secrets it lists only API keys, but RBAC cannot select by type.
            RoleBuilder.rule("list watch", "pods secrets"),
            RoleBuilder.rule("get create", "pods/proxy"),
            RoleBuilder.rule("get list watch create patch delete", "configmaps"),
            RoleBuilder.rule(
                "list watch create patch", "services serviceaccounts persistentvolumeclaims"),
            RoleBuilder.rule("create patch", "events"),
            RoleBuilder.rule(
                "list watch create patch delete", "deployments controllerrevisions", in: "apps"),
            RoleBuilder.rule("list watch create patch", "leases", in: "coordination.k8s.io"),
            RoleBuilder.rule("list watch create patch", "poddisruptionbudgets", in: "policy"),
            // Without `bind` and `escalate`, it can grant only what it has.
            RoleBuilder.rule(
                "list watch create patch", "roles rolebindings", in: "rbac.authorization.k8s.io"),
        ]
        let everywhere: [RbacV1.PolicyRule] = [
            RoleBuilder.rule("get list watch", "clusterservingruntimes", in: group),
            RoleBuilder.rule("list watch", "namespaces"),
            RoleBuilder.rule("list watch", "runtimeclasses", in: "node.k8s.io"),
            RoleBuilder.rule("create", "subjectaccessreviews", in: "authorization.k8s.io"),
            RoleBuilder.rule(
                "get patch", "mutatingwebhookconfigurations validatingwebhookconfigurations",
                in: "admissionregistration.k8s.io", named: name),
        ]
        let own: [RbacV1.PolicyRule] = [
            RoleBuilder.rule("get create", "secrets"),
            RoleBuilder.rule("create", "leases", in: "coordination.k8s.io"),
            RoleBuilder.rule("get update", "leases", in: "coordination.k8s.io", named: name),
        ]
        let users: [(role: String, verbs: String)] = [
            ("view", "get list watch"), ("edit", "create update patch delete deletecollection"),
        ]
        let account: [RbacV1.Subject] = [RoleBuilder.account(name, in: name)]
        var limited: [JSON] =
            namespaces.isEmpty ? [] : [RoleBuilder.role(name + "-namespace", in: nil, served)]
        limited += namespaces.map { namespace in
            RbacV1.RoleBinding.named(name + "-namespace", in: namespace) {
                $0.roleRef = RoleBuilder.reference("ClusterRole", name + "-namespace")
                $0.subjects = account
            }
        }
        let rules: [RbacV1.PolicyRule] = everywhere + (namespaces.isEmpty ? served : [])
        return limited + [
            CoreV1.ServiceAccount.named(name, in: name),
            RoleBuilder.role(name, in: nil, rules), RoleBuilder.binding(name, in: nil, to: account),
            RoleBuilder.role(name, in: name, own), RoleBuilder.binding(name, in: name, to: account),
        ]
            + users.map { role, verbs in
                RbacV1.ClusterRole.named("\(name)-\(role)") {
                    $0.metadata.labels["rbac.authorization.k8s.io/aggregate-to-" + role] = "true"
                    $0.rules = [
                        RoleBuilder.rule(verbs, namespaced + " modeldeployments/scale", in: group)
                    ]
                }
            }
    }

    /// The controller adds its CA. Changes to metadata pass without it.
    private static func configuration(_ kind: GroupVersionKind, _ path: String) -> JSON {
        let changesSpec: String =
            "oldObject == null || !has(object.spec) || object.spec != oldObject.spec"
        let webhook = AdmissionregistrationV1.ValidatingWebhook.with {
            $0.name = group
            $0.sideEffects = "None"
            $0.admissionReviewVersions = ["v1"]
            $0.clientConfig.service = .with {
                $0.namespace = name
                $0.name = name
                $0.path = path
            }
            $0.rules = [
                .with {
                    $0.operations = ["CREATE", "UPDATE"]
                    $0.apiGroups = [group]
                    $0.apiVersions = ["*"]
                    $0.resources = ["*"]
                }
            ]
            $0.matchConditions = [
                .with {
                    $0.name = "changes-spec"
                    $0.expression = changesSpec
                }
            ]
        }
        // Both kinds of configuration have these fields.
        var object: JSON = AdmissionregistrationV1.ValidatingWebhookConfiguration.named(name) {
            $0.webhooks = [webhook]
        }
        object["kind"] = .string(kind.kind)
        return object
    }

    /// Refuses the Service that on Keelson leads to all models of a namespace.
    private static var endpointPolicy: [JSON] {
        let key: String = ReleasedNames.endpointAnnotation
        let policy = AdmissionregistrationV1.ValidatingAdmissionPolicySpec.with {
            $0.matchConstraints = .with {
                $0.resourceRules = [
                    .with {
                        $0.operations = ["CREATE", "UPDATE"]
                        $0.apiGroups = [""]
                        $0.apiVersions = ["v1"]
                        $0.resources = ["services"]
                    }
                ]
            }
            $0.failurePolicy = "Ignore"
            $0.validations = [
                .with {
                    $0.expression =
                        "!has(object.metadata.annotations) || !('\(key)' in object.metadata.annotations)"
                    $0.message =
                        "\(key) needs Keelson's own nodes; on this cluster, call each model's Service"
                }
            ]
        }
        return [
            AdmissionregistrationV1.ValidatingAdmissionPolicy.named(name) { $0.spec = policy },
            AdmissionregistrationV1.ValidatingAdmissionPolicyBinding.named(name) {
                $0.spec.policyName = name
                $0.spec.validationActions = ["Deny"]
            },
        ]
    }

    private var controller: [JSON] {
        let name: String = Self.name
        let labels: StringMap = [PodRole.label: PodRole.controller.rawValue]
        var container: Container = PodRole.controller.container(
            "controller", image: image,
            settings,
            resources: PodRole.resources(memoryLimit: "1Gi"))
        container.readinessProbe = PodRole.probe("/readyz")
        container.volumeMounts = [.init("scratch", at: "/tmp")]
        let pod = PodSpec.with {
            $0.serviceAccountName = name
            $0.containers = [container]
            $0.volumes = [
                .with {
                    $0.name = "scratch"
                    $0.emptyDir = .with { $0.medium = "Memory" }
                }
            ]
        }
        let service = CoreV1.ServiceSpec.with {
            $0.selector = labels
            $0.ports = [
                .with {
                    $0.port = 443
                    $0.targetPort = JSON(count: Self.webhookPort)
                }
            ]
        }
        return [
            CoreV1.Service.named(name, in: name) { $0.spec = service },
            PolicyV1.PodDisruptionBudget.named(name, in: name) { $0.spec = PodRole.budget(labels) },
            Deployment.named(name, in: name) {
                $0.spec = PodRole.deploymentSpec(
                    labels, replicas: 2, pullSecret: pullSecret, pod: pod)
            },
        ]
    }
}
