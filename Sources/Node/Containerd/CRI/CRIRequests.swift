internal import PodModel
internal import Runtimes
internal import Wire

/// Writes CRI's PodSandboxConfig and ContainerConfig.
struct CRIRequests: Sendable {
    static let uidLabel: String = "io.kubernetes.pod.uid"
    /// Marks what Keelson made, with the node's directory: an engine may serve others too.
    static let ownerLabel: String = "dev.keelson.node"
    /// `stdin` and `tty` of a container, which CRI does not report back.
    static let inputLabel: String = "dev.keelson.stdin"
    static let terminalLabel: String = "dev.keelson.tty"

    private static let cpuPeriodMicroseconds: Int64 = 100_000
    private static let maskedPaths: [String] = [
        "/proc/acpi", "/proc/asound", "/proc/interrupts", "/proc/kcore", "/proc/keys",
        "/proc/latency_stats", "/proc/sched_debug", "/proc/scsi", "/proc/timer_list",
        "/proc/timer_stats", "/sys/devices/virtual/powercap", "/sys/firmware",
    ]
    private static let readOnlyPaths: [String] = [
        "/proc/bus", "/proc/fs", "/proc/irq", "/proc/sys", "/proc/sysrq-trigger",
    ]

    let owner: String
    let cgroupParent: String
    /// Holds the seccomp profiles of type `Localhost`.
    let seccompDirectory: String
    let hasOwnPause: Bool
    private let hasCgroupV2: Bool = HostFiles.status("/sys/fs/cgroup/cgroup.controllers") != nil

    func write(_ spec: SandboxSpec, to config: inout ProtobufWriter) {
        config.message(1) {
            $0.write(1, spec.name)
            $0.write(2, spec.uid)
            $0.write(3, spec.namespace)
            $0.write(4, Int64(spec.attempt))
        }
        config.write(2, spec.isolation.hasHostNetwork ? "" : spec.hostname)
        config.write(3, spec.logDirectory)
        config.message(4) {
            $0.write(1, spec.resolver.servers)
            $0.write(2, spec.resolver.searches)
            $0.write(3, spec.resolver.options)
        }
        for port in spec.hostPorts where !spec.isolation.hasHostNetwork {
            config.message(5) {
                $0.write(1, Int64(["TCP", "UDP", "SCTP"].firstIndex(of: port.transport) ?? 0))
                $0.write(2, port.containerPort)
                $0.write(3, port.hostPort)
                $0.write(4, port.hostAddress)
            }
        }
        config.map(6, labels(spec).merging(spec.labels) { own, _ in own })
        config.message(8) {
            $0.write(1, cgroupParent)
            $0.message(2) {
                $0.message(1) { write(spec.isolation, to: &$0) }
                $0.write(6, spec.isolation.isPrivileged)
                // runc compiles the filter at each start. It protects nothing in our own pause
                // program unless a container can reach that process.
                let isReachable: Bool = spec.isolation.sharesPID || spec.isolation.hasHostPID
                $0.message(9) {
                    write(
                        hasOwnPause && !isReachable ? .unconfined : .runtimeDefault, below: "",
                        to: &$0)
                }
            }
            $0.map(3, spec.isolation.sysctls)
        }
    }

    func write(_ spec: ContainerSpec, in sandbox: SandboxSpec, to config: inout ProtobufWriter) {
        config.message(1) {
            $0.write(1, spec.name)
            $0.write(2, Int64(spec.attempt))
        }
        config.message(2) { $0.write(1, spec.image) }
        config.write(3, spec.command)
        config.write(4, spec.arguments)
        config.write(5, spec.workingDirectory)
        for setting in spec.environment {
            let name: Substring.UTF8View = setting.utf8.prefix { $0 != UInt8(ascii: "=") }
            config.message(6) {
                $0.write(1, [UInt8](name))
                $0.write(2, [UInt8](setting.utf8.dropFirst(name.count + 1)))
            }
        }
        for mount in spec.mounts {
            let modes: [String] = ["None", "HostToContainer", "Bidirectional"]
            config.message(7) {
                $0.write(1, mount.target)
                $0.write(2, mount.source)
                $0.write(3, mount.isReadOnly)
                $0.write(5, Int64(modes.firstIndex(of: mount.propagation) ?? 0))
            }
        }
        for file in spec.devices.files {
            config.message(8) {
                $0.write(1, file.target)
                $0.write(2, file.source)
                $0.write(3, file.permissions)
            }
        }
        config.map(10, spec.devices.annotations)
        for name in spec.devices.cdiNames { config.message(17) { $0.write(1, name) } }
        var labels: [String: String] = labels(sandbox).merging(spec.labels) { own, _ in own }
        labels["io.kubernetes.container.name"] = spec.name
        labels[Self.inputLabel] = String(spec.hasInput)
        labels[Self.terminalLabel] = String(spec.hasTerminal)
        config.map(9, labels)
        config.write(11, String(spec.log.path.dropFirst(sandbox.logDirectory.count + 1)))
        config.write(12, spec.hasInput)
        config.write(13, spec.hasInputOnce)
        config.write(14, spec.hasTerminal)
        config.message(15) {
            $0.message(1) { writeResources(spec, to: &$0) }
            $0.message(2) { writeSecurity(spec, sandbox.isolation, to: &$0) }
        }
    }

    private func labels(_ spec: SandboxSpec) -> [String: String] {
        [
            Self.ownerLabel: owner, Self.uidLabel: spec.uid, "io.kubernetes.pod.name": spec.name,
            "io.kubernetes.pod.namespace": spec.namespace,
        ]
    }

    private func writeResources(_ spec: ContainerSpec, to resources: inout ProtobufWriter) {
        if let thousandths = spec.limits.cpuThousandthsMax, thousandths > 0 {
            resources.write(1, Self.cpuPeriodMicroseconds)
            // The kernel takes no quota under a millisecond.
            let bounded: Int64 = min(max(10, thousandths), 1 << 32)
            resources.write(2, bounded * Self.cpuPeriodMicroseconds / 1_000)
        }
        resources.write(3, max(2, min(spec.cpuRequestThousandths, 256_000) * 1_024 / 1_000))
        resources.write(4, spec.limits.memoryBytesMax ?? 0)
        resources.write(5, spec.oomScoreAdjustment)
        // As the kubelet has it: an OOM kill ends the whole container. runc refuses it on v1.
        if hasCgroupV2 { resources.map(9, ["memory.oom.group": "1"]) }
    }

    private func writeSecurity(
        _ spec: ContainerSpec, _ isolation: PodIsolation, to context: inout ProtobufWriter
    ) {
        let security: ContainerSecurity = spec.security
        context.message(1) {
            $0.write(1, security.addedCapabilities)
            $0.write(2, security.droppedCapabilities)
        }
        context.write(2, security.isPrivileged)
        context.message(3) { write(isolation, to: &$0) }
        if !security.seLinux.isEmpty {
            context.message(4) {
                for (index, part) in security.seLinux.enumerated() { $0.write(index + 1, part) }
            }
        }
        if let user = spec.user { context.message(5) { $0.write(1, user) } }
        context.write(6, spec.userName)
        context.write(7, security.hasReadOnlyRoot)
        var groups: [UInt8] = []
        for group in security.supplementalGroups {
            // Packed, since a group may be 0, which a plain field leaves out.
            var one: ProtobufWriter = ProtobufWriter()
            one.write(1, group)
            groups += group == 0 ? [0] : one.bytes.dropFirst()
        }
        context.write(8, groups)
        context.write(11, security.hasNoNewPrivileges)
        if let group = spec.group { context.message(12) { $0.write(1, group) } }
        if !security.hasUnmaskedProc {
            context.write(13, Self.maskedPaths)
            context.write(14, Self.readOnlyPaths)
        }
        context.message(15) {
            write(security.seccomp ?? .unconfined, below: seccompDirectory + "/", to: &$0)
        }
        if let profile = security.appArmor {
            context.message(16) { write(profile, below: "", to: &$0) }
        }
    }

    /// NamespaceOption: 0 is the pod's, 1 the container's, 2 the node's.
    private func write(_ isolation: PodIsolation, to options: inout ProtobufWriter) {
        options.write(1, Int64(isolation.hasHostNetwork ? 2 : 0))
        options.write(2, Int64(isolation.hasHostPID ? 2 : isolation.sharesPID ? 0 : 1))
        options.write(3, Int64(isolation.hasHostIPC ? 2 : 0))
    }

    private func write(
        _ profile: SecurityProfile, below directory: String, to writer: inout ProtobufWriter
    ) {
        switch profile {
        case .runtimeDefault: break
        case .unconfined: writer.write(1, Int64(1))
        case .localhost(let name):
            writer.write(1, Int64(2))
            writer.write(2, directory + name)
        }
    }
}

extension ProtobufWriter {
    mutating func map(_ field: Int, _ entries: [String: String]) {
        for (key, value) in entries.sorted(by: { $0.key < $1.key }) {
            message(field) {
                $0.write(1, key)
                $0.write(2, value)
            }
        }
    }
}
