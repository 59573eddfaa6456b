internal import BackupPolicies
internal import Backups
internal import ClusterAccess
internal import InstalledRecorder
internal import Objects
internal import Primitives
internal import ResourceModel
internal import StockServing

/// All that a stock Kubernetes needs for its backups. The names are those of manifests/recorder, so an installation takes that over.
struct RecorderInstallation {
    static let namespace: String = RecorderLink.namespace
    static let port: Int = RecorderLink.port
    static let deployment = ObjectName(
        kind: "deployments.apps", namespace: namespace, name: "recorder")
    static let users: String = "keelson-recorder-users"

    var image = RecorderImage()
    var backsUpVolumes: Bool = true
    /// Those of `RecordingOptions`, by name.
    var flags: [String: String] = [:]
    var groups: [String] = ["system:authenticated"]
    var accountAnnotations: JSON = .emptyObject
    /// The variables of the Secret `recorder`: `LOCATION`, and its credentials.
    var variables: [String: String] = [:]
    var keys: String = ""
    private(set) var isFromManifest: Bool = false
    private var resources: JSON = [
        "requests": ["cpu": "50m", "memory": "128Mi"], "limits": ["memory": "1Gi"],
    ]

    init() {}

    /// What its Deployment says.
    init?(_ deployment: JSON?) {
        guard let pod = deployment["spec"]["template"]["spec"], let container = pod["containers"][0]
        else { return nil }
        image = RecorderImage(
            name: container["image"].stringValue ?? "",
            pullSecret: pod["imagePullSecrets"][0]["name"].stringValue)
        for word in container["args"].arrayValue ?? [] {
            let parts: [Substring] = (word.stringValue ?? "").trimmingPrefix("--").split(
                separator: "=", maxSplits: 1)
            if parts.count == 2 { flags[String(parts[0])] = String(parts[1]) }
        }
        backsUpVolumes = flags["volume-image"] != nil
        isFromManifest = flags["serve"] == nil
        flags = flags.filter {
            ["backup-", "include-", "exclude-"].contains(where: $0.key.hasPrefix)
        }
        resources = container["resources"] ?? resources
    }

    /// In the order in which they are applied. No restore brings them to another cluster.
    var objects: [JSON] {
        let space: JSON = [
            "metadata": ["labels": ["pod-security.kubernetes.io/enforce": "restricted"]]
        ]
        let service: JSON = [
            "spec": ["selector": Self.labels, "ports": [["port": .integer(Int64(Self.port))]]]
        ]
        let parts: [JSON] = [
            GroupVersionKind(group: "", version: "v1", kind: "Namespace").object(
                Self.namespace, space),
            GroupVersionKind(group: "", version: "v1", kind: "ServiceAccount").object(
                "recorder", in: Self.namespace, ["metadata": ["annotations": accountAnnotations]]),
            Self.secret("recorder", variables), Self.secret("recorder-key", ["key": keys]),
            GroupVersionKind(group: "", version: "v1", kind: "Service").object(
                "recorder", in: Self.namespace, service),
        ]
        // The Deployment is recorded: it names the image to a restore from the bucket alone.
        return (parts + access).map { part in
            var object: JSON = part
            object["metadata"]["labels"][Resource.backupExclusion] = "true"
            return object
        } + [workload]
    }

    private static let labels: JSON = ["app": .string(namespace)]

    private static func secret(_ name: String, _ values: [String: String]) -> JSON {
        var data: JSON = .emptyObject
        for (key, text) in values.sorted(by: <) { data[key] = .string(Base64.encode(text.utf8)) }
        return GroupVersionKind(group: "", version: "v1", kind: "Secret").object(
            name, in: namespace, ["data": data])
    }

    private var access: [JSON] {
        func grant(_ kind: String, _ name: String, _ rules: [JSON], to subjects: [JSON]) -> [JSON] {
            var binding: JSON = Access.binding(kind, name, in: Self.namespace)
            binding["subjects"] = .array(subjects)
            let place: String? = kind == "Role" ? Self.namespace : nil
            return [
                GroupVersionKind.rbac(kind).object(name, in: place, ["rules": .array(rules)]),
                GroupVersionKind.rbac(kind + "Binding").object(name, in: place, binding),
            ]
        }
        let recorder: [JSON] = [
            ["kind": "ServiceAccount", "name": "recorder", "namespace": .string(Self.namespace)]
        ]
        let people: [JSON] = groups.map {
            ["apiGroup": "rbac.authorization.k8s.io", "kind": "Group", "name": .string($0)]
        }
        // Without `get` on everything, which would also open nodes/proxy.
        let reading: [JSON] = [
            Access.rule("list watch", "*", in: "*"),
            Access.rule("get", "namespaces persistentvolumeclaims persistentvolumes"),
            Access.rule("create", "subjectaccessreviews", in: "authorization.k8s.io"),
        ]
        let volumes: [JSON] = [
            Access.rule("get create delete", "pods persistentvolumeclaims"),
            Access.rule("get create", "pods/exec"), Access.rule("patch", "persistentvolumes"),
            Access.rule("get create delete", "volumesnapshots", in: ClaimSnapshot.group),
            Access.rule("patch delete", "volumesnapshotcontents", in: ClaimSnapshot.group),
        ]
        let election: [JSON] = [
            Access.rule("create", "leases", in: "coordination.k8s.io"),
            Access.rule("get update", "leases", in: "coordination.k8s.io", named: "recorder"),
        ]
        return grant(
            "ClusterRole", Self.namespace, reading + (backsUpVolumes ? volumes : []), to: recorder)
            + grant("Role", "leader-election", election, to: recorder)
            + grant(
                "ClusterRole", Self.users,
                [Access.rule("create", "certificatesigningrequests", in: "certificates.k8s.io")],
                to: people)
            + grant(
                "Role", Self.users,
                [Access.rule("get create", "services/proxy", named: RecorderLink.service)],
                to: people)
    }

    private var container: JSON {
        var all: [String: String] = [
            "to": "$(LOCATION)", "encryption-key-file": "/etc/recorder/key",
            "leader-elect": Self.namespace + "/recorder", "metrics-listen": ":8080",
            "serve": "$(POD_IP)",
        ]
        if backsUpVolumes {
            (all["volume-image"], all["image-pull-secret"]) = (image.name, image.pullSecret)
        }
        var environment: [JSON] = [
            ["name": "TMPDIR", "value": "/scratch"],
            ["name": "POD_IP", "valueFrom": ["fieldRef": ["fieldPath": "status.podIP"]]],
        ]
        if variables[BackupSecret.authorities] != nil {
            environment.append(["name": "AWS_CA_BUNDLE", "value": "/etc/location/ca.crt"])
        }
        let arguments: [String] =
            ["backup", "run"] + all.merging(flags) { $1 }.map { "--\($0)=\($1)" }.sorted()
        return [
            "name": "recorder", "image": .string(image.name),
            "args": .array(arguments.map(JSON.string)), "env": .array(environment),
            "envFrom": [["secretRef": ["name": "recorder"]]],
            "ports": [["name": "metrics", "containerPort": 8_080]],
            "livenessProbe": [
                "httpGet": ["path": "/healthz", "port": "metrics"], "timeoutSeconds": 10,
            ],
            "resources": resources, "terminationMessagePolicy": "FallbackToLogsOnError",
            "securityContext": [
                "allowPrivilegeEscalation": false, "readOnlyRootFilesystem": true,
                "capabilities": ["drop": ["ALL"]],
            ],
            "volumeMounts": [
                ["name": "key", "mountPath": "/etc/recorder"],
                ["name": "location", "mountPath": "/etc/location"],
                ["name": "scratch", "mountPath": "/scratch"],
            ],
        ]
    }

    /// One replica: after a restart its watches resume where they were.
    private var workload: JSON {
        var digest = Digest()
        digest.update(Self.secret("", variables).encoded + accountAnnotations.encoded + keys.utf8)
        var metadata: JSON = [
            "labels": Self.labels,
            "annotations": ["backup.keelson.dev/settings": .string(String(digest.text.prefix(16)))],
        ]
        if accountAnnotations["azure.workload.identity/client-id"] != nil {
            metadata["labels"]["azure.workload.identity/use"] = "true"
        }
        let tolerations: [JSON] = ["not-ready", "unreachable"].map {
            [
                "key": .string("node.kubernetes.io/" + $0), "operator": "Exists",
                "effect": "NoExecute", "tolerationSeconds": 30,
            ]
        }
        let pod: JSON = [
            "serviceAccountName": "recorder", "enableServiceLinks": false,
            "containers": [container], "imagePullSecrets": image.pullSecrets,
            "tolerations": .array(tolerations),
            "securityContext": [
                "runAsNonRoot": true, "runAsUser": 65_532, "fsGroup": 65_532,
                "seccompProfile": ["type": "RuntimeDefault"],
            ],
            "volumes": [
                ["name": "key", "secret": ["secretName": "recorder-key"]],
                ["name": "location", "secret": ["secretName": "recorder"]],
                ["name": "scratch", "emptyDir": .emptyObject],
            ],
        ]
        let spec: JSON = [
            "replicas": 1, "selector": ["matchLabels": Self.labels],
            "template": ["metadata": metadata, "spec": pod],
        ]
        return GroupVersionKind(group: "apps", version: "v1", kind: "Deployment").object(
            "recorder", in: Self.namespace, ["spec": spec])
    }
}
