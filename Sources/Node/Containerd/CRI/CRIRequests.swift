internal import PodModel
internal import Runtimes

/// Builds CRI's PodSandboxConfig and ContainerConfig.
struct CRIRequests: Sendable {
    static let uidLabel: String = "io.kubernetes.pod.uid"
    /// Marks what Keelson made, with the node's directory: an engine may serve others too.
    static let ownerLabel: String = "dev.keelson.node"
    /// `stdin` and `tty` of a container, which CRI does not report back.
    static let inputLabel: String = "dev.keelson.stdin"
    static let terminalLabel: String = "dev.keelson.tty"
    /// The IDs of the images that a container mounts, which must not be collected.
    static let imageVolumesLabel: String = "dev.keelson.image-volumes"
    /// A sandbox's cgroup, which its containers must be given again; absent from those of releases
    /// without pod cgroups.
    static let cgroupLabel: String = "dev.keelson.cgroup"
    /// The CPU request of a Burstable pod, in thousandths.
    static let burstableLabel: String = "dev.keelson.burstable-cpu"
    /// Where a sandbox's user namespace begins among the node's IDs.
    static let firstHostIDLabel: String = "dev.keelson.first-host-id"
    static let idsPerPod: Int64 = 65_536

    private static let maskedPaths: [String] = [
        "/proc/acpi", "/proc/asound", "/proc/interrupts", "/proc/kcore", "/proc/keys",
        "/proc/latency_stats", "/proc/sched_debug", "/proc/scsi", "/proc/timer_list",
        "/proc/timer_stats", "/sys/devices/virtual/powercap", "/sys/firmware",
    ]
    private static let readOnlyPaths: [String] = [
        "/proc/bus", "/proc/fs", "/proc/irq", "/proc/sys", "/proc/sysrq-trigger",
    ]

    let owner: String
    /// Holds the seccomp profiles of type `Localhost`.
    let seccompDirectory: String
    let hasOwnPause: Bool
    let hasCgroupV2: Bool
    var hasSELinux: Bool = SELinux.obstacle == nil

    /// - Parameter cgroup: the pod's.
    func config(of spec: SandboxSpec, cgroup: String) -> ProtobufMessage<CRI.PodSandboxConfig> {
        var config: ProtobufMessage<CRI.PodSandboxConfig> = ProtobufMessage()
        config.metadata = ProtobufMessage {
            $0.name = spec.name
            $0.uid = spec.uid
            $0.namespace = spec.namespace
            $0.attempt = Int64(spec.attempt)
        }
        config.logDirectory = spec.logDirectory
        config.dnsConfig = ProtobufMessage {
            $0.servers = spec.resolver.servers
            $0.searches = spec.resolver.searches
            $0.options = spec.resolver.options
        }
        if !spec.isolation.hasHostNetwork {
            config.hostname = spec.hostname
            config.portMappings = spec.hostPorts.map(Self.mapping)
        }
        var labels: [String: String] = labels(spec).merging(spec.labels) { own, _ in own }
        labels[Self.cgroupLabel] = cgroup
        labels[Self.firstHostIDLabel] = spec.isolation.firstHostID.map { String($0) }
        if spec.resources.qosClass == .burstable {
            labels[Self.burstableLabel] = String(spec.resources.cpuRequestThousandths)
        }
        config.labels = labels
        // runc compiles the filter at each start. It protects nothing in our own pause program
        // unless a container can reach that process.
        let isReachable: Bool = spec.isolation.sharesPID || spec.isolation.hasHostPID
        config.linux = ProtobufMessage {
            $0.cgroupParent = cgroup
            $0.securityContext = ProtobufMessage {
                $0.namespaceOptions = Self.namespaces(spec.isolation)
                $0.privileged = spec.isolation.isPrivileged
                if let label = label(spec.isolation.seLinux ?? [], in: spec.isolation) {
                    $0.selinuxOptions = label
                }
                $0.seccomp = Self.profile(
                    hasOwnPause && !isReachable ? .unconfined : .runtimeDefault)
            }
            $0.sysctls = spec.isolation.sysctls
            // Runtimes that start a virtual machine size it by these.
            $0.resources = Self.resources(CgroupLimits(spec.resources))
        }
        return config
    }

    func config(
        of spec: ContainerSpec, in sandbox: SandboxSpec
    ) -> ProtobufMessage<CRI.ContainerConfig> {
        var config: ProtobufMessage<CRI.ContainerConfig> = ProtobufMessage()
        config.metadata.name = spec.name
        config.metadata.attempt = Int64(spec.attempt)
        config.image.image = spec.image
        config.command = spec.command
        config.args = spec.arguments
        config.workingDir = spec.workingDirectory
        config.envs = spec.environment.map(Self.variable)
        config.mounts = spec.mounts.map {
            var mount: ProtobufMessage<CRI.Mount> = Self.mount(
                $0, ids: Self.mappings(sandbox.isolation))
            if hasSELinux, $0.mayRelabel, !isUnconfined(sandbox.isolation) {
                mount.selinuxRelabel = true
            }
            return mount
        }
        config.devices = spec.devices.files.map { file in
            ProtobufMessage {
                $0.containerPath = file.target
                $0.hostPath = file.source
                $0.permissions = file.permissions
            }
        }
        config.cdiDevices = spec.devices.cdiNames.map { name in ProtobufMessage { $0.name = name } }
        config.annotations = spec.devices.annotations
        var labels: [String: String] = labels(sandbox).merging(spec.labels) { own, _ in own }
        labels["io.kubernetes.container.name"] = spec.name
        labels[Self.inputLabel] = String(spec.hasInput)
        labels[Self.terminalLabel] = String(spec.hasTerminal)
        let images: [String] = spec.mounts.filter(\.isImage).map(\.source)
        if !images.isEmpty { labels[Self.imageVolumesLabel] = images.joined(separator: ",") }
        config.labels = labels
        config.logPath = String(
            decoding: spec.log.path.utf8.dropFirst(sandbox.logDirectory.utf8.count + 1),
            as: UTF8.self)
        config.stdin = spec.hasInput
        config.stdinOnce = spec.hasInputOnce
        config.tty = spec.hasTerminal
        config.linux = ProtobufMessage {
            $0.resources = resources(of: spec)
            $0.securityContext = securityContext(of: spec, sandbox.isolation)
        }
        return config
    }

    private func labels(_ spec: SandboxSpec) -> [String: String] {
        [
            Self.ownerLabel: owner, Self.uidLabel: spec.uid, "io.kubernetes.pod.name": spec.name,
            "io.kubernetes.pod.namespace": spec.namespace,
        ]
    }

    private static func mapping(_ port: HostPort) -> ProtobufMessage<CRI.PortMapping> {
        let protocols: [String: CRI.PortProtocol] = ["UDP": .udp, "SCTP": .sctp]
        return ProtobufMessage {
            $0.protocol = protocols[port.transport] ?? .tcp
            $0.containerPort = port.containerPort
            $0.hostPort = port.hostPort
            $0.hostIP = port.hostAddress
        }
    }

    private static func variable(_ setting: String) -> ProtobufMessage<CRI.KeyValue> {
        let name: [UInt8] = Array(setting.utf8.prefix { $0 != UInt8(ascii: "=") })
        return ProtobufMessage {
            $0.key = String(decoding: name, as: UTF8.self)
            $0.value = String(decoding: setting.utf8.dropFirst(name.count + 1), as: UTF8.self)
        }
    }

    private static func mappings(_ isolation: PodIsolation) -> [ProtobufMessage<CRI.IDMapping>] {
        guard let first = isolation.firstHostID else { return [] }
        var mapping = ProtobufMessage<CRI.IDMapping>()
        mapping.hostID = first
        mapping.length = idsPerPod
        return [mapping]
    }

    /// With ID-mapped mounts a volume's files have the same owners with and without a user namespace.
    private static func mount(_ mount: Mount, ids: [ProtobufMessage<CRI.IDMapping>])
        -> ProtobufMessage<CRI.Mount>
    {
        let modes: [String: CRI.MountPropagation] = [
            "HostToContainer": .hostToContainer, "Bidirectional": .bidirectional,
        ]
        return ProtobufMessage {
            $0.containerPath = mount.target
            if mount.isImage { $0.image.image = mount.source } else { $0.hostPath = mount.source }
            if !mount.imageSubPath.isEmpty { $0.imageSubPath = mount.imageSubPath }
            $0.uidMappings = ids
            $0.gidMappings = ids
            $0.readonly = mount.isReadOnly
            $0.recursiveReadOnly = mount.recursiveReadOnly == "Enabled"
            $0.propagation = modes[mount.propagation] ?? .private
        }
    }

    static func resources(
        _ limits: CgroupLimits
    ) -> ProtobufMessage<CRI.LinuxContainerResources> {
        ProtobufMessage {
            if let quota = limits.cpuQuotaMicroseconds {
                $0.cpuPeriod = CgroupLimits.cpuPeriodMicroseconds
                $0.cpuQuota = quota
            }
            $0.cpuShares = limits.cpuShares
            $0.memoryLimitInBytes = limits.memoryBytes ?? 0
        }
    }

    private func resources(of spec: ContainerSpec) -> ProtobufMessage<CRI.LinuxContainerResources> {
        var resources: ProtobufMessage<CRI.LinuxContainerResources> = Self.resources(
            CgroupLimits(
                cpuRequestThousandths: spec.cpuRequestThousandths,
                cpuThousandthsMax: spec.limits.cpuThousandthsMax,
                memoryBytes: spec.limits.memoryBytesMax))
        resources.oomScoreAdj = spec.oomScoreAdjustment
        // As the kubelet has it: an OOM kill ends the whole container. runc refuses it on v1.
        if hasCgroupV2 { resources.unified = ["memory.oom.group": "1"] }
        return resources
    }

    private func securityContext(
        of spec: ContainerSpec, _ isolation: PodIsolation
    ) -> ProtobufMessage<CRI.LinuxContainerSecurityContext> {
        let security: ContainerSecurity = spec.security
        var context: ProtobufMessage<CRI.LinuxContainerSecurityContext> = ProtobufMessage()
        context.capabilities.addCapabilities = security.addedCapabilities
        context.capabilities.dropCapabilities = security.droppedCapabilities
        context.privileged = security.isPrivileged
        context.namespaceOptions = Self.namespaces(isolation)
        if let target = spec.targetID, !isolation.hasHostPID, !isolation.sharesPID {
            context.namespaceOptions.pid = .target
            context.namespaceOptions.targetID = target
        }
        if let label = label(security.seLinux, in: isolation) { context.selinuxOptions = label }
        if let user = spec.user { context.runAsUser.value = user }
        if let group = spec.group { context.runAsGroup.value = group }
        context.runAsUsername = spec.userName
        context.readonlyRootfs = security.hasReadOnlyRoot
        context.supplementalGroups = ProtobufPacked(numbers: security.supplementalGroups)
        context.supplementalGroupsPolicy = security.hasStrictGroups ? .strict : .merge
        context.noNewPrivs = security.hasNoNewPrivileges
        if !security.hasUnmaskedProc {
            context.maskedPaths = Self.maskedPaths
            context.readonlyPaths = Self.readOnlyPaths
        }
        context.seccomp = Self.profile(
            security.seccomp ?? .unconfined, below: seccompDirectory + "/")
        // Without one containerd applies its default profile where the machine has AppArmor.
        if let profile = security.appArmor { context.apparmor = Self.profile(profile) }
        return context
    }

    /// The node's own containerd confines only the pods that ask for it, so that others can read host paths and models.
    private func isUnconfined(_ isolation: PodIsolation) -> Bool {
        hasSELinux && hasOwnPause && isolation.seLinux == nil
    }

    private func label(_ given: [String], in isolation: PodIsolation) -> ProtobufMessage<
        CRI.SELinuxOption
    >? {
        let parts: [String] = isUnconfined(isolation) ? ["", "", "spc_t", ""] : given
        guard !parts.isEmpty else { return nil }
        return ProtobufMessage {
            $0.user = parts[0]
            $0.role = parts[1]
            $0.type = parts[2]
            $0.level = parts[3]
        }
    }

    private static func namespaces(_ isolation: PodIsolation) -> ProtobufMessage<
        CRI.NamespaceOption
    > {
        ProtobufMessage {
            $0.network = isolation.hasHostNetwork ? .node : .pod
            $0.pid = isolation.hasHostPID ? .node : isolation.sharesPID ? .pod : .container
            $0.ipc = isolation.hasHostIPC ? .node : .pod
            guard isolation.hasUserNamespace else { return }
            $0.usernsOptions = ProtobufMessage {
                $0.mode = .pod
                $0.uids = mappings(isolation)
                $0.gids = mappings(isolation)
            }
        }
    }

    private static func profile(
        _ profile: SecurityProfile, below directory: String = ""
    ) -> ProtobufMessage<CRI.SecurityProfile> {
        ProtobufMessage {
            switch profile {
            case .runtimeDefault: $0.profileType = .runtimeDefault
            case .unconfined: $0.profileType = .unconfined
            case .localhost(let name):
                $0.profileType = .localhost
                $0.localhostRef = directory + name
            }
        }
    }
}
