internal import BackupVolumes
internal import Messages
internal import Objects
internal import ResourceModel
internal import VolumeProtocol

/// The pod that reads or fills claims. It takes its user and its place from a pod of the application.
struct WorkerPodSpec: Sendable {
    enum Role: String {
        case backup, restore, check
    }

    static let label: String = WorkerMark.label
    static let container: String = "worker"
    /// On the workers of one workload's replicas.
    private static let workloadLabel: String = "backup.keelson.dev/workload"

    /// In falling order, for a quota or a LimitRange that leaves little room. Less CPU only slows
    /// restic down, so memory is given up last.
    private static let limits: [JSON] = (["512Mi", "256Mi"] as [JSON]).flatMap { memory in
        (["1", "500m", "250m", "100m"] as [JSON]).map { ["cpu": $0, "memory": memory] as JSON }
    }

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
    var owner: KeelsonV1.FileOwner?
    /// The nodes that can reach the volume.
    var nodes: CoreV1.NodeSelector?
    /// Where the kubelet has mounted the volume, for a worker in the recorder's namespace.
    var hostPath: String?
    /// Whether a restore leaves the other files as they are, so that the kubelet must not change their group.
    var keepsOtherFiles: Bool = false

    var namespace: String { hostPath == nil ? subject.namespace : RecorderInstallation.namespace }

    static func mountPath(_ index: Int) -> String { "/volumes/\(index)" }
    static func prefix(_ role: Role) -> String { "keelson-\(role)-" }

    static func metadata(_ role: Role, for claim: Resource) -> MetaV1.ObjectMeta {
        .with {
            $0.generateName = prefix(role)
            $0.labels = [
                "sidecar.istio.io/inject": "false", label: "\(role)-\(claim.uid)",
                Resource.backupExclusion: "true",
            ]
            $0.annotations = ["linkerd.io/inject": "disabled"]
        }
    }

    /// The pod's security context, overridden by that of the container that mounts the claim.
    private var context: CoreV1.PodSecurityContext {
        let volumes: [String: String] = model.claimsByVolume
        let container: Container? = model.spec.containers.first {
            $0.volumeMounts.contains { volumes[$0.name] == subject.name }
        }
        var context: CoreV1.PodSecurityContext = model.spec.securityContext ?? .absent
        guard let own = container?.securityContext else { return context }
        context.runAsUser = own.runAsUser ?? context.runAsUser
        context.runAsGroup = own.runAsGroup ?? context.runAsGroup
        context.seLinuxOptions = own.seLinuxOptions ?? context.seLinuxOptions
        return context
    }

    /// Nil if it is unknown, or root.
    var user: Int? { (owner?.uid ?? context.runAsUser).flatMap { $0 == 0 ? nil : $0 } }

    /// To be tried in turn, until admission takes one. Only root keeps all owners; the others pass Pod Security's
    /// `restricted`. A quota may demand amounts, and OpenShift assigns the user itself.
    func candidates() throws -> [JSON] {
        let amounts: [ResourceRequirements] = Self.limits.map { limits in
            .with {
                $0.requests = ResourceAmounts(["cpu": "20m", "memory": "64Mi"])
                $0.limits = ResourceAmounts(limits)
            }
        }
        let sizes: [ResourceRequirements] = [ResourceRequirements(.emptyObject)] + amounts
        let unprivileged: [Pod] = sizes.map { pod(isRoot: false, resources: $0) }
        let unassigned: [Pod] = unprivileged.map {
            var pod: Pod = $0
            pod.spec.securityContext = Self.restricted
            return pod
        }
        let asRoot: [Pod] = owner == nil ? sizes.map { pod(isRoot: true, resources: $0) } : []
        return try (asRoot + unprivileged + unassigned).map {
            try PodTemplate.apply(image.template, to: $0.json)
        }
    }

    /// The user is the image's, unless admission assigns one.
    static let restricted = CoreV1.PodSecurityContext.with {
        $0.runAsNonRoot = true
        $0.seccompProfile = .with { $0.type = "RuntimeDefault" }
    }

    private func pod(isRoot: Bool, resources: ResourceRequirements) -> Pod {
        var identity: CoreV1.PodSecurityContext = Self.restricted
        identity.runAsNonRoot = !isRoot
        identity.runAsUser = isRoot ? 0 : user ?? 65_532
        identity.runAsGroup = isRoot ? 0 : owner?.gid ?? context.runAsGroup ?? user
        identity.seLinuxOptions = context.seLinuxOptions
        identity.supplementalGroups =
            context.supplementalGroups + [context.fsGroup].compactMap(\.self)
        // For a reader, the kubelet would change the modes of files that are in use.
        if role == .restore, !keepsOtherFiles, let group = context.fsGroup ?? owner?.gid {
            identity.fsGroup = group
            identity.fsGroupChangePolicy = "OnRootMismatch"
        }
        let added: [String] =
            !isRoot
            ? []
            : role != .restore
                ? ["DAC_OVERRIDE"]
                : ["CHOWN", "DAC_OVERRIDE", "FOWNER", "FSETID", "MKNOD", "SETFCAP"]
        var mounts: [CoreV1.VolumeMount] = claims.indices.map { index in
            CoreV1.VolumeMount.with {
                $0.name = "claim-\(index)"
                $0.mountPath = Self.mountPath(index)
                $0.readOnly = role != .restore
            }
        }
        var volumes: [CoreV1.Volume] = claims.enumerated().map { index, claim in
            CoreV1.Volume.with {
                $0.name = "claim-\(index)"
                guard let hostPath else {
                    $0.persistentVolumeClaim = .with { $0.claimName = claim }
                    return
                }
                $0.hostPath = .with {
                    $0.path = hostPath
                    $0.type = "Directory"
                }
            }
        }
        mounts.append(
            .with {
                $0.name = "scratch"
                $0.mountPath = "/tmp"
            })
        volumes.append(
            .with {
                $0.name = "scratch"
                $0.emptyDir = .init(.emptyObject)
            })
        let container = Container.with {
            $0.name = Self.container
            $0.image = image.name
            $0.args = [WorkerFrame.verb, "wait"]
            $0.resources = resources
            $0.securityContext = .with {
                $0.allowPrivilegeEscalation = false
                $0.readOnlyRootFilesystem = true
                $0.capabilities = .with {
                    $0.drop = ["ALL"]
                    $0.add = added
                }
            }
            $0.volumeMounts = mounts
        }
        var spec = PodSpec.with {
            $0.restartPolicy = "Never"
            $0.automountServiceAccountToken = false
            $0.enableServiceLinks = false
            $0.terminationGracePeriodSeconds = 1
            $0.securityContext = identity
            $0.containers = [container]
            $0.imagePullSecrets = image.pullSecrets
            $0.volumes = volumes
        }
        place(&spec)
        return Pod.with {
            $0.metadata = Self.metadata(role, for: subject)
            $0.metadata.labels[Self.workloadLabel] = workload
            $0.spec = spec
        }
    }

    private var workload: String { model.controller?.uid ?? subject.uid }

    /// A volume that waits for its first consumer must land where the application can run, and apart from those of its other replicas.
    private func place(_ spec: inout PodSpec) {
        let own: PodSpec = model.spec
        spec[optional: \.tolerations] = own[optional: \.tolerations]
        if hostPath == nil { spec.hostUsers = own.hostUsers }
        spec[optional: \.nodeName] = node
        guard node == nil else { return }
        spec.nodeSelector = own.nodeSelector
        if let nodes = own.affinity?.nodeAffinity {
            spec.affinity = .with { $0.nodeAffinity = nodes }
        }
        if let nodes {
            spec.affinity = .with {
                $0.nodeAffinity = .with {
                    $0.requiredDuringSchedulingIgnoredDuringExecution = nodes
                }
            }
        }
        // No pod says which taints the volume's node has.
        if model.name.isEmpty, !PersistentVolumeClaim(subject.json).spec.volumeName.isEmpty,
            nodes != nil || role != .backup
        {
            spec.tolerations = [
                .with {
                    $0.operator = "Exists"
                    $0.effect = .noSchedule
                }
            ]
        }
        guard role == .restore, PersistentVolumeClaim(subject.json).spec.volumeName.isEmpty else {
            return
        }
        var keys: [String: String] = ["kubernetes.io/hostname": "ScheduleAnyway"]
        for rule in own.topologySpreadConstraints {
            keys[rule.topologyKey] = rule[optional: \.whenUnsatisfiable] ?? "DoNotSchedule"
        }
        for rule in own.affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution
            ?? []
        { keys[rule.topologyKey] = "DoNotSchedule" }
        spec.topologySpreadConstraints = keys.map { key, action in
            .with {
                $0.maxSkew = 1
                $0.topologyKey = key
                $0.whenUnsatisfiable = action
                $0.labelSelector = .with { $0.matchLabels[Self.workloadLabel] = workload }
            }
        }
    }
}
