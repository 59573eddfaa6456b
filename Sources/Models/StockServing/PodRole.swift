internal import ModelKinds
internal import Objects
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
    static let user: Int = 65_532

    /// It passes Pod Security's `restricted`.
    func container(
        _ name: String, image: String, _ settings: some JSONView, resources: ResourceRequirements
    ) -> Container {
        // The kubelet would expand $(NAME) in an argument.
        let text: String = settings.json.encodedText.replacing("$", with: "\\u0024")
        return Container.with {
            $0.name = name
            $0.image = image
            $0.args = [Self.verb, rawValue, text]
            $0.env = [
                .init("POD_IP", field: "status.podIP"), .init("POD_NAME", field: "metadata.name"),
            ]
            $0.resources = resources
            $0.terminationMessagePolicy = "FallbackToLogsOnError"
            $0.securityContext = .with {
                $0.runAsNonRoot = true
                $0.runAsUser = Self.user
                $0.allowPrivilegeEscalation = false
                $0.readOnlyRootFilesystem = true
                $0.capabilities = .with { $0.drop = ["ALL"] }
                $0.seccompProfile = .with { $0.type = "RuntimeDefault" }
            }
        }
    }

    static func add(pullSecret name: String?, to pod: inout PodSpec) {
        guard let name else { return }
        pod = ModelPodTemplate.merge(
            pod, PodSpec.with { $0.imagePullSecrets = [.with { $0.name = name }] })
    }

    /// With all four amounts, since a ResourceQuota may demand each.
    static func resources(memoryLimit: JSON) -> ResourceRequirements {
        ResourceRequirements.with {
            $0.requests = ResourceAmounts(["cpu": "20m", "memory": "32Mi"])
            $0.limits = ResourceAmounts(["cpu": "1", "memory": memoryLimit])
        }
    }

    static func probe(_ path: String, port: Int = healthPort) -> CoreV1.Probe {
        CoreV1.Probe.with {
            $0.httpGet = .with {
                $0.path = path
                $0.port = JSON(count: port)
            }
            $0.periodSeconds = 1
            $0.timeoutSeconds = 5
        }
    }

    static func budget(_ labels: StringMap) -> PolicyV1.PodDisruptionBudgetSpec {
        .with {
            $0.maxUnavailable = 1
            $0.selector = .with { $0.matchLabels = labels }
        }
    }

    /// The spec of a Deployment whose pods have these labels, and spread over nodes.
    static func deploymentSpec(
        _ labels: StringMap, replicas: Int, pullSecret: String?, pod given: PodSpec
    )
        -> DeploymentSpec
    {
        var pod: PodSpec = given
        add(pullSecret: pullSecret, to: &pod)
        pod.enableServiceLinks = false
        pod.topologySpreadConstraints = [
            CoreV1.TopologySpreadConstraint.with {
                $0.maxSkew = 1
                $0.topologyKey = "kubernetes.io/hostname"
                $0.whenUnsatisfiable = "ScheduleAnyway"
                $0.labelSelector = .with { $0.matchLabels = labels }
            }
        ]
        return DeploymentSpec.with {
            $0.replicas = replicas
            $0.selector = .with { $0.matchLabels = labels }
            $0.template.metadata.labels = labels
            $0.template.spec = pod
        }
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
}
