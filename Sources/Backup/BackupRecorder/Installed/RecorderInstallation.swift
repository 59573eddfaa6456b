internal import Authorization
package import BackupPlan
internal import BackupScheduling
internal import ClusterAccess
package import Objects
internal import Primitives
package import ResourceModel

/// All that a stock Kubernetes needs for its backups. The names are those of manifests/recorder, so an installation takes that over.
package struct RecorderInstallation {
    package static let namespace: String = RecorderLink.namespace
    package static let port: Int = RecorderLink.port
    package static let deployment = ObjectName(
        kind: "deployments.apps", namespace: namespace, name: "recorder")
    package static let users: String = "keelson-recorder-users"
    /// On the ServiceAccount, if the pod has an identity that no other annotation shows.
    package static let podIdentity: String = "backup.keelson.dev/pod-identity"
    /// On the Deployment, so that an upgrade keeps them.
    private static let templateKey: String = "backup.keelson.dev/recorder-template"
    private static let workerTemplateKey: String = "backup.keelson.dev/worker-template"

    package var image = RecorderImage()
    package var backsUpVolumes: Bool = true
    /// Those of `RecordingOptions`, by name.
    package var flags: [String: String] = [:]
    package var groups: [String] = []
    /// The `PodTemplate` of the recorder.
    package var template: JSON?
    package var accountAnnotations: StringMap = [:]
    /// The variables of the Secret `recorder`: `LOCATION`, and its credentials.
    package var variables: [String: String] = [:]
    package var keys: String = ""
    package private(set) var isFromManifest: Bool = false
    private var resources = ResourceRequirements.with {
        $0.requests = ResourceAmounts(["cpu": "50m", "memory": "128Mi"])
        $0.limits = ResourceAmounts(["memory": "1Gi"])
    }

    package init() {}

    /// What its Deployment says.
    package init?(_ deployment: JSON?) {
        let pod: PodSpec = Deployment(deployment ?? .null).spec.template.spec
        guard let container = pod.containers.first(where: { $0.name == "recorder" }) else {
            return nil
        }
        image = RecorderImage(
            name: container.image,
            pullSecret: pod.imagePullSecrets.first?.name)
        func stored(_ key: String) -> JSON? {
            // Only `backup install` writes it.
            Resource(deployment ?? .null).annotation(key).flatMap { try? JSON(parsing: $0) }
        }
        template = stored(Self.templateKey)
        image.template = stored(Self.workerTemplateKey)
        for word in container.args {
            let parts: [Substring] = word.trimmingPrefix("--").split(
                separator: "=", maxSplits: 1)
            if parts.count == 2 { flags[String(parts[0])] = String(parts[1]) }
        }
        backsUpVolumes = flags["volume-image"] != nil
        image.kubeletDirectory = flags["kubelet-dir"]
        isFromManifest = flags["serve"] == nil
        flags = flags.filter {
            ["backup-", "include-", "exclude-"].contains(where: $0.key.hasPrefix)
        }
        if !container.resources.isAbsent { resources = container.resources }
    }

    /// In the order in which they are applied. No restore brings them to another cluster.
    package func objects() throws -> [JSON] {
        // A CA bundle can be larger than the kernel allows an environment variable to be.
        var environment: [String: String] = variables
        var files: [String: String] = ["key": keys]
        files[BackupSecret.authorities] = environment.removeValue(forKey: BackupSecret.authorities)
        let parts: [JSON] = [
            CoreV1.Namespace.named(Self.namespace) {
                $0.metadata.labels = [
                    "pod-security.kubernetes.io/enforce": image.kubeletDirectory == nil
                        ? "restricted" : "privileged"
                ]
            },
            CoreV1.ServiceAccount.named("recorder", in: Self.namespace) {
                $0.metadata.annotations = accountAnnotations
            },
            Self.secret("recorder", environment), Self.secret("recorder-key", files),
            CoreV1.Service.named("recorder", in: Self.namespace) {
                $0.spec.selector = Self.labels
                $0.spec.ports = [.with { $0.port = Self.port }]
            },
        ]
        // The Deployment is recorded: it names the image to a restore from the bucket alone.
        return (parts + access).map { part in
            var object = Resource(part)
            object.metadata.labels[Resource.backupExclusion] = "true"
            return object.json
        } + [try workload()]
    }

    private static let labels: StringMap = ["app": namespace]

    private static func secret(_ name: String, _ values: [String: String]) -> JSON {
        var data: StringMap = [:]
        for (key, text) in values.sorted(by: <) { data[key] = Base64.encode(text.utf8) }
        return CoreV1.Secret.named(name, in: namespace) { $0.data = data }
    }

    private var access: [JSON] {
        func grant(
            _ kind: String, _ name: String, _ rules: [RbacV1.PolicyRule],
            to subjects: [RbacV1.Subject]
        ) -> [JSON] {
            let place: String? = kind == "Role" ? Self.namespace : nil
            return [
                RoleBuilder.role(name, in: place, rules),
                RoleBuilder.binding(name, in: place, to: subjects),
            ]
        }
        let recorder: [RbacV1.Subject] = [RoleBuilder.account("recorder", in: Self.namespace)]
        let people: [RbacV1.Subject] = groups.map { group in
            RbacV1.Subject.with {
                $0.apiGroup = "rbac.authorization.k8s.io"
                $0.kind = "Group"
                $0.name = group
            }
        }
        // Without `get` on everything, which would also open nodes/proxy.
        let reading: [RbacV1.PolicyRule] = [
            RoleBuilder.rule("list watch", "*", in: "*"),
            RoleBuilder.rule("get", "namespaces persistentvolumeclaims persistentvolumes"),
            RoleBuilder.rule("create", "subjectaccessreviews", in: "authorization.k8s.io"),
        ]
        let volumes: [RbacV1.PolicyRule] = [
            RoleBuilder.rule("get create delete", "pods persistentvolumeclaims"),
            RoleBuilder.rule("get create", "pods/exec"),
            RoleBuilder.rule("patch", "persistentvolumes persistentvolumeclaims"),
            RoleBuilder.rule("get create update patch delete", "leases", in: "coordination.k8s.io"),
            RoleBuilder.rule("get patch", "deployments replicasets statefulsets", in: "apps"),
            RoleBuilder.rule("get create delete", "volumesnapshots", in: ClaimSnapshot.group),
            RoleBuilder.rule("patch delete", "volumesnapshotcontents", in: ClaimSnapshot.group),
        ]
        let election: [RbacV1.PolicyRule] = [
            RoleBuilder.rule("create", "leases", in: "coordination.k8s.io"),
            RoleBuilder.rule("get update", "leases", in: "coordination.k8s.io", named: "recorder"),
        ]
        return grant(
            "ClusterRole", Self.namespace, reading + (backsUpVolumes ? volumes : []), to: recorder)
            + grant("Role", "leader-election", election, to: recorder)
            + grant(
                "ClusterRole", Self.users,
                [
                    RoleBuilder.rule(
                        "create", "certificatesigningrequests", in: "certificates.k8s.io")
                ],
                to: people)
            + grant(
                "Role", Self.users,
                [RoleBuilder.rule("get create", "services/proxy", named: RecorderLink.service)],
                to: people)
    }

    private var container: Container {
        var all: [String: String] = [
            "to": "$(LOCATION)", "encryption-key-file": "/etc/recorder/key",
            "leader-elect": Self.namespace + "/recorder", "metrics-listen": ":8080",
            "serve": "$(POD_IP)",
        ]
        if backsUpVolumes {
            (all["volume-image"], all["image-pull-secret"]) = (image.name, image.pullSecret)
            all["kubelet-dir"] = image.kubeletDirectory
            // The kubelet would expand $(NAME).
            all["worker-template"] = image.template?.encodedText.replacing("$", with: "$$")
        }
        var environment: [CoreV1.EnvVar] = [
            CoreV1.EnvVar("TMPDIR", "/scratch"), CoreV1.EnvVar("POD_IP", field: "status.podIP"),
        ]
        if variables[BackupSecret.authorities] != nil {
            environment += ["AWS_CA_BUNDLE", "RCLONE_CA_CERT"].map {
                CoreV1.EnvVar($0, "/etc/recorder/ca.crt")
            }
        }
        let arguments: [String] =
            ["backup", "run"] + all.merging(flags) { $1 }.map { "--\($0)=\($1)" }.sorted()
        return Container.with {
            $0.name = "recorder"
            $0.image = image.name
            $0.args = arguments
            $0.env = environment
            $0.envFrom = [.with { $0.secretRef = .with { $0.name = "recorder" } }]
            $0.ports = [
                .with {
                    $0.name = "metrics"
                    $0.containerPort = 8_080
                }
            ]
            $0.livenessProbe = .with {
                $0.httpGet = .with {
                    $0.path = "/healthz"
                    $0.port = "metrics"
                }
                $0.timeoutSeconds = 10
            }
            $0.resources = resources
            $0.terminationMessagePolicy = "FallbackToLogsOnError"
            $0.securityContext = .with {
                $0.allowPrivilegeEscalation = false
                $0.readOnlyRootFilesystem = true
                $0.capabilities = .with { $0.drop = ["ALL"] }
            }
            $0.volumeMounts = [
                .init("key", at: "/etc/recorder"),
                .init("scratch", at: "/scratch"),
            ]
        }
    }

    /// One replica: after a restart its watches resume where they were.
    private func workload() throws -> JSON {
        var digest = Digest()
        digest.update(
            Self.secret("", variables).encoded + accountAnnotations.json.encoded + keys.utf8)
        var metadata = MetaV1.ObjectMeta.with {
            $0.labels = Self.labels
            $0.annotations = ["backup.keelson.dev/settings": String(digest.text.prefix(16))]
        }
        if accountAnnotations["azure.workload.identity/client-id"] != nil {
            metadata.labels["azure.workload.identity/use"] = "true"
        }
        let tolerations: [Toleration] = ["not-ready", "unreachable"].map { state in
            Toleration.with {
                $0.key = "node.kubernetes.io/" + state
                $0.operator = "Exists"
                $0.effect = .noExecute
                $0.tolerationSeconds = 30
            }
        }
        let pod = PodSpec.with {
            $0.serviceAccountName = "recorder"
            $0.enableServiceLinks = false
            $0.containers = [container]
            $0.imagePullSecrets = image.pullSecrets
            $0.tolerations = tolerations
            $0.securityContext = WorkerPodSpec.restricted
            $0.volumes = [
                .with {
                    $0.name = "key"
                    $0.secret = .with { $0.secretName = "recorder-key" }
                },
                .with {
                    $0.name = "scratch"
                    $0.emptyDir = .init(.emptyObject)
                },
            ]
        }
        var spec = DeploymentSpec.with {
            $0.replicas = 1
            $0.selector = .with { $0.matchLabels = Self.labels }
            $0.template.metadata = metadata
            $0.template.spec = pod
        }
        spec.template.json = try PodTemplate.apply(template, to: spec.template.json)
        return Deployment.named("recorder", in: Self.namespace) {
            $0.metadata.annotations[Self.templateKey] = template?.encodedText
            $0.metadata.annotations[Self.workerTemplateKey] = image.template?.encodedText
            $0.spec = spec
        }
    }
}
