internal import Objects
internal import ResourceModel
internal import VolumeBackups
internal import VolumeProtocol

/// The pod that reads or fills claims. It takes its user and its place from a pod of the application.
struct WorkerPodSpec: Sendable {
    enum Role: String {
        case backup, restore
    }

    static let label: String = WorkerMark.label
    static let container: String = "worker"
    /// On the workers of one workload's replicas.
    private static let workloadLabel: String = "backup.keelson.dev/workload"

    let role: Role
    /// The claim that it works for.
    let subject: Resource
    /// Those that it mounts.
    var claims: [String]
    let image: RecorderImage
    /// Empty if none is known.
    let model: Pod
    var node: String?
    /// The `uid` and `gid` of the files, where those of the model will not do.
    var owner: JSON?

    static func mountPath(_ index: Int) -> String { "/volumes/\(index)" }
    static func prefix(_ role: Role) -> String { "keelson-\(role)-" }

    static func metadata(_ role: Role, for claim: Resource) -> JSON {
        var labels: JSON = ["sidecar.istio.io/inject": "false"]
        (labels[label], labels[Resource.backupExclusion]) = (
            .string("\(role)-\(claim.uid)"), "true"
        )
        return [
            "generateName": .string(prefix(role)), "labels": labels,
            "annotations": ["linkerd.io/inject": "disabled"],
        ]
    }

    /// A field of the security context of the container that mounts the claim, or else of its pod.
    private func context(_ field: String) -> JSON? {
        let volumes: [String: String] = model.claimsByVolume
        let container: Container? = model.spec.containers.first {
            ($0.json["volumeMounts"].arrayValue ?? []).contains {
                volumes[$0["name"].stringValue ?? ""] == subject.name
            }
        }
        return container?.json["securityContext"][field]
            ?? model.json["spec"]["securityContext"][field]
    }

    /// Nil if it is unknown, or root.
    var user: JSON? { (owner["uid"] ?? context("runAsUser")).flatMap { $0 == 0 ? nil : $0 } }

    /// To be tried in turn, until admission takes one. Only root keeps all owners; the others pass Pod Security's
    /// `restricted`. A quota may demand amounts.
    var candidates: [JSON] {
        let amounts: JSON = [
            "requests": ["cpu": "20m", "memory": "64Mi"],
            "limits": ["cpu": "1", "memory": "512Mi"],
        ]
        return (owner == nil ? [true, false] : [false]).flatMap { isRoot in
            [.emptyObject, amounts].map { pod(isRoot: isRoot, resources: $0) }
        }
    }

    private func pod(isRoot: Bool, resources: JSON) -> JSON {
        var identity: JSON = [
            "seccompProfile": ["type": "RuntimeDefault"], "runAsNonRoot": .bool(!isRoot),
            "runAsUser": isRoot ? 0 : user ?? 65_532,
        ]
        identity["runAsGroup"] = isRoot ? 0 : owner["gid"] ?? context("runAsGroup") ?? user
        identity["seLinuxOptions"] = context("seLinuxOptions")
        identity["supplementalGroups"] = .array(
            (context("supplementalGroups").arrayValue ?? [])
                + [context("fsGroup")].compactMap(\.self))
        // For a reader, the kubelet would change the modes of files that are in use.
        if role == .restore, let group = context("fsGroup") ?? owner["gid"] {
            (identity["fsGroup"], identity["fsGroupChangePolicy"]) = (group, "OnRootMismatch")
        }
        let added: JSON =
            !isRoot
            ? []
            : role == .backup
                ? ["DAC_OVERRIDE"]
                : ["CHOWN", "DAC_OVERRIDE", "FOWNER", "FSETID", "MKNOD", "SETFCAP"]
        let mounts: [JSON] = claims.indices.map {
            [
                "name": .string("claim-\($0)"), "mountPath": .string(Self.mountPath($0)),
                "readOnly": .bool(role == .backup),
            ]
        }
        let volumes: [JSON] = claims.enumerated().map {
            ["name": .string("claim-\($0)"), "persistentVolumeClaim": ["claimName": .string($1)]]
        }
        let container: JSON = [
            "name": .string(Self.container), "image": .string(image.name),
            "args": [.string(WorkerFrame.verb), "wait"], "resources": resources,
            "securityContext": [
                "allowPrivilegeEscalation": false, "readOnlyRootFilesystem": true,
                "capabilities": ["drop": ["ALL"], "add": added],
            ],
            "volumeMounts": .array(mounts + [["name": "scratch", "mountPath": "/tmp"]]),
        ]
        var spec: JSON = [
            "restartPolicy": "Never", "automountServiceAccountToken": false,
            "enableServiceLinks": false, "terminationGracePeriodSeconds": 1,
            "securityContext": identity, "containers": [container],
            "imagePullSecrets": image.pullSecrets,
            "volumes": .array(volumes + [["name": "scratch", "emptyDir": .emptyObject]]),
        ]
        var metadata: JSON = Self.metadata(role, for: subject)
        metadata["labels"][Self.workloadLabel] = .string(workload)
        place(&spec)
        return ["apiVersion": "v1", "kind": "Pod", "metadata": metadata, "spec": spec]
    }

    private var workload: String { model.controller?.uid ?? subject.uid }

    /// A volume that waits for its first consumer must land where the application can run, and apart from those of its other replicas.
    private func place(_ spec: inout JSON) {
        let own: JSON? = model.json["spec"]
        (spec["tolerations"], spec["hostUsers"], spec["nodeName"]) = (
            own["tolerations"], own["hostUsers"], node.map(JSON.string)
        )
        guard node == nil else { return }
        (spec["nodeSelector"], spec["affinity"]) = (
            own["nodeSelector"], own["affinity"]["nodeAffinity"].map { ["nodeAffinity": $0] }
        )
        guard role == .restore, PersistentVolumeClaim(subject.json).spec.volumeName.isEmpty else {
            return
        }
        var selector: JSON = .emptyObject
        selector["matchLabels"][Self.workloadLabel] = .string(workload)
        let required: [JSON] =
            own["affinity"]["podAntiAffinity"]["requiredDuringSchedulingIgnoredDuringExecution"]
            .arrayValue ?? []
        var keys: [String: JSON] = ["kubernetes.io/hostname": "ScheduleAnyway"]
        for rule in (own["topologySpreadConstraints"].arrayValue ?? []) + required {
            keys[rule["topologyKey"].stringValue ?? ""] =
                rule["whenUnsatisfiable"] ?? "DoNotSchedule"
        }
        spec["topologySpreadConstraints"] = .array(
            keys.map {
                [
                    "maxSkew": 1, "topologyKey": .string($0), "whenUnsatisfiable": $1,
                    "labelSelector": selector,
                ]
            })
    }
}
