internal import Objects
internal import ResourceModel

/// The controls of the baseline and restricted levels, with Kubernetes' wording.
struct PodSecurityChecks {
    private(set) var violations: [(control: String, detail: String)] = []

    private let annotations: StringMap
    private let spec: PodSpec
    private let containers: [Container]
    /// The pod's context, read as a container's. The fields that both have mean the same.
    private let podContext: CoreV1.SecurityContext
    /// The minor version of Kubernetes whose rules apply.
    private let minor: Int

    init(_ pod: Pod, minor: Int) {
        annotations = pod.metadata.annotations
        spec = pod.spec
        containers = pod.spec.containersOfAllTypes
        podContext = CoreV1.SecurityContext(pod.spec.securityContext?.json ?? .null)
        self.minor = minor
    }

    mutating func run(isRestricted: Bool) {
        let isLinux: Bool = minor < 25 || spec.os?.name != "windows"
        let limitsCapabilities: Bool = isRestricted && minor >= 22
        let needsSeccomp: Bool = isRestricted && minor >= 19
        appArmor()
        if !limitsCapabilities { addedCapabilities() }
        host(checksVolumes: !isRestricted)
        // Root of a user namespace has no rights on the node.
        let isUserNamespaced: Bool = minor >= 35 && spec.hostUsers == false
        privileges(allowsUnmaskedProc: isUserNamespaced && !isRestricted)
        seLinux()
        if !needsSeccomp { seccomp(isRequired: false) }
        sysctls()
        let hostProcess: [String] = setters { $0.windowsOptions?.hostProcess == true }
        if !hostProcess.isEmpty {
            add("hostProcess", [forbid(hostProcess, "windowsOptions.hostProcess=true")])
        }
        guard isRestricted else { return }
        let escalating: [Container] = containers.filter {
            $0.securityContext?.allowPrivilegeEscalation != false
        }
        if isLinux, minor >= 8, !escalating.isEmpty {
            add(
                "allowPrivilegeEscalation != false",
                ["\(named(escalating)) must set securityContext.allowPrivilegeEscalation=false"])
        }
        if limitsCapabilities, isLinux { droppedCapabilities() }
        volumeTypes()
        if !isUserNamespaced { nonRoot() }
        if needsSeccomp, isLinux { seccomp(isRequired: true) }
    }

    private mutating func add(_ control: String, _ details: [String], separator: String = "; ") {
        if !details.isEmpty { violations.append((control, details.joined(separator: separator))) }
    }

    private func quoted(_ texts: [String]) -> String {
        texts.map(GoText.quoted).joined(separator: ", ")
    }

    private func distinct(_ texts: [String]) -> [String] {
        Set(texts.map(\.exact)).sorted().map(\.string)
    }

    private func named(_ containers: [Container]) -> String {
        named("container", containers.map(\.name))
    }

    private func named(_ noun: String, _ names: [String]) -> String {
        "\(noun)\(names.count == 1 ? "" : "s") \(quoted(names))"
    }

    /// Names `pod`, and the containers, whose security context is bad.
    private func setters(_ isBad: (CoreV1.SecurityContext) -> Bool) -> [String] {
        let bad: [Container] = containers.filter { $0.securityContext.map(isBad) == true }
        return (isBad(podContext) ? ["pod"] : []) + (bad.isEmpty ? [] : [named(bad)])
    }

    /// The values that the pod and its containers give a field.
    private func settings(_ field: (CoreV1.SecurityContext) -> String?) -> [String] {
        distinct(([podContext] + containers.compactMap(\.securityContext)).compactMap(field))
    }

    private func forbid(_ setters: [String], _ setting: String) -> String {
        "\(setters.joined(separator: " and ")) must not set securityContext.\(setting)"
    }

    private mutating func appArmor() {
        let allowed: [String] = ["RuntimeDefault", "Localhost"]
        var culprits: [String] = setters {
            $0.appArmorProfile.map { !allowed.contains($0.type) } == true
        }
        var values: [String] = settings { $0.appArmorProfile?.type }.filter {
            !allowed.contains($0)
        }
        let old: [String] = annotations.entries.filter { key, value in
            key.hasPrefix("container.apparmor.security.beta.kubernetes.io/")
                && !["", "runtime/default"].contains(value) && !value.hasPrefix("localhost/")
        }.map { "\($0.key)=\(JSON.string($0.value).encodedText)" }
        if !old.isEmpty { culprits.append(old.count == 1 ? "annotation" : "annotations") }
        values += old.sorted()
        guard !culprits.isEmpty else { return }
        let list: String = values.map { "\"\($0)\"" }.joined(separator: ", ")
        add(
            "forbidden AppArmor profile" + (values.count == 1 ? "" : "s"),
            ["\(culprits.joined(separator: " and ")) must not set AppArmor profile type to \(list)"]
        )
    }

    private func added(beyond allowed: [String]) -> [String] {
        func extra(_ container: Container) -> [String] {
            (container.securityContext?.capabilities?.add ?? []).filter {
                !allowed.containsExactly($0)
            }
        }
        let bad: [Container] = containers.filter { !extra($0).isEmpty }
        guard !bad.isEmpty else { return [] }
        let names: String = quoted(distinct(bad.flatMap(extra)))
        return ["\(named(bad)) must not include \(names) in securityContext.capabilities.add"]
    }

    private mutating func addedCapabilities() {
        let allowed: [String] = [
            "AUDIT_WRITE", "CHOWN", "DAC_OVERRIDE", "FOWNER", "FSETID", "KILL", "MKNOD",
            "NET_BIND_SERVICE", "SETFCAP", "SETGID", "SETPCAP", "SETUID", "SYS_CHROOT",
        ]
        add("non-default capabilities", added(beyond: allowed))
    }

    private mutating func droppedCapabilities() {
        let keeping: [Container] = containers.filter {
            $0.securityContext?.capabilities?.drop.contains("ALL") != true
        }
        let missing: [String] =
            keeping.isEmpty
            ? [] : ["\(named(keeping)) must set securityContext.capabilities.drop=[\"ALL\"]"]
        add("unrestricted capabilities", missing + added(beyond: ["NET_BIND_SERVICE"]))
    }

    private func use(_ names: [String], _ noun: String, _ thing: String, _ count: Int) -> String {
        "\(named(noun, names)) use\(names.count == 1 ? "s" : "") \(thing)\(count == 1 ? "" : "s")"
    }

    private mutating func host(checksVolumes: Bool) {
        let namespaces: [(name: String, isShared: Bool)] = [
            ("hostNetwork", spec.hostNetwork), ("hostPID", spec.hostPID), ("hostIPC", spec.hostIPC),
        ]
        add(
            "host namespaces", namespaces.filter(\.isShared).map { "\($0.name)=true" },
            separator: ", ")
        let paths: [String] = spec.volumes.filter { $0.hostPath != nil }.map(\.name)
        if checksVolumes, !paths.isEmpty { add("hostPath volumes", [named("volume", paths)]) }
        func ports(_ container: Container) -> [String] {
            container.ports.map(\.hostPort).filter { $0 != 0 }.map { String($0) }
        }
        let listening: [Container] = containers.filter { !ports($0).isEmpty }
        if !listening.isEmpty {
            let numbers: [String] = distinct(listening.flatMap(ports))
            let subject: String = use(listening.map(\.name), "container", "hostPort", numbers.count)
            add("hostPort", ["\(subject) \(numbers.joined(separator: ", "))"])
        }
        func hosts(_ container: Container) -> [String] {
            let probes: [CoreV1.Probe?] = [
                container.livenessProbe, container.readinessProbe, container.startupProbe,
            ]
            let hooks: [CoreV1.LifecycleHandler?] = [
                container.lifecycle?.postStart, container.lifecycle?.preStop,
            ]
            let ofProbes: [String?] = probes.flatMap { [$0?.httpGet?.host, $0?.tcpSocket?.host] }
            let ofHooks: [String?] = hooks.flatMap { [$0?.httpGet?.host, $0?.tcpSocket?.host] }
            return (ofProbes + ofHooks).compactMap { $0 }.filter { !$0.isEmpty }
        }
        let probing: [Container] = containers.filter { !hosts($0).isEmpty }
        if minor >= 34, !probing.isEmpty {
            let names: [String] = distinct(probing.flatMap(hosts))
            let subject: String = use(
                probing.map(\.name), "container", "probe or lifecycle host", names.count)
            add("probe or lifecycle host", ["\(subject) \(quoted(names))"])
        }
    }

    private mutating func privileges(allowsUnmaskedProc: Bool) {
        let privileged: [String] = setters { $0.privileged == true }
        if !privileged.isEmpty { add("privileged", [forbid(privileged, "privileged=true")]) }
        let unmasked: [String] = setters { $0.procMount ?? "Default" != "Default" }
        if !unmasked.isEmpty, !allowsUnmaskedProc {
            let values: String = quoted(settings(\.procMount).filter { $0 != "Default" })
            add("procMount", [forbid(unmasked, "procMount to \(values)")])
        }
    }

    private mutating func seLinux() {
        let allowed: [String] =
            ["", "container_t", "container_init_t", "container_kvm_t"]
            + (minor >= 31 ? ["container_engine_t"] : [])
        let culprits: [String] = setters {
            guard let options = $0.seLinuxOptions else { return false }
            return !allowed.contains(options.type) || !(options.user + options.role).isEmpty
        }
        guard !culprits.isEmpty else { return }
        let types: [String] = settings { $0.seLinuxOptions?.type }.filter { !allowed.contains($0) }
        var details: [String] =
            types.isEmpty ? [] : ["type\(types.count == 1 ? "" : "s") \(quoted(types))"]
        for (field, values) in [
            ("user", settings { $0.seLinuxOptions?.user }),
            ("role", settings { $0.seLinuxOptions?.role }),
        ] where values.contains(where: { !$0.isEmpty }) {
            details.append("\(field) may not be set")
        }
        let subject: String = culprits.joined(separator: " and ")
        add(
            "seLinuxOptions",
            [
                "\(subject) set forbidden securityContext.seLinuxOptions: \(details.joined(separator: "; "))"
            ])
    }

    private mutating func seccomp(isRequired: Bool) {
        let path: String = "seccompProfile.type"
        let allowed: [String] = ["RuntimeDefault", "Localhost"]
        let culprits: [String] = setters {
            $0.seccompProfile.map { !allowed.contains($0.type) } == true
        }
        let unset: [Container] = containers.filter { $0.securityContext?.seccompProfile == nil }
        if !culprits.isEmpty {
            let values: String = quoted(
                settings { $0.seccompProfile?.type }.filter { !allowed.contains($0) })
            add("seccompProfile", [forbid(culprits, "\(path) to \(values)")])
        } else if isRequired, podContext.seccompProfile == nil, !unset.isEmpty {
            add(
                "seccompProfile",
                [
                    "pod or \(named(unset)) must set securityContext.\(path) to \"RuntimeDefault\" or \"Localhost\""
                ])
        }
    }

    private mutating func sysctls() {
        let safeSince: [String: Int] = [
            "kernel.shm_rmid_forced": 0, "net.ipv4.ip_local_port_range": 0,
            "net.ipv4.tcp_syncookies": 0,
            "net.ipv4.ping_group_range": 0, "net.ipv4.ip_unprivileged_port_start": 0,
            "net.ipv4.ip_local_reserved_ports": 27, "net.ipv4.tcp_keepalive_time": 29,
            "net.ipv4.tcp_fin_timeout": 29, "net.ipv4.tcp_keepalive_intvl": 29,
            "net.ipv4.tcp_keepalive_probes": 29, "net.ipv4.tcp_rmem": 32, "net.ipv4.tcp_wmem": 32,
        ]
        let names: [String] = spec.securityContext?.sysctls.map(\.name) ?? []
        add(
            "forbidden sysctls", names.filter { safeSince[$0].map { $0 > minor } ?? true },
            separator: ", ")
    }

    private mutating func volumeTypes() {
        let allowed: [String] = [
            "name", "configMap", "csi", "downwardAPI", "emptyDir", "ephemeral", "image",
            "persistentVolumeClaim", "projected", "secret",
        ]
        func types(_ volume: CoreV1.Volume) -> [String] {
            JSON?(volume.json).members.map(\.name).filter { !allowed.contains($0) }
        }
        let bad: [CoreV1.Volume] = spec.volumes.filter { !types($0).isEmpty }
        guard !bad.isEmpty else { return }
        let names: [String] = distinct(bad.flatMap { types($0) })
        add(
            "restricted volume types",
            [
                "\(use(bad.map(\.name), "volume", "restricted volume type", names.count)) \(quoted(names))"
            ])
    }

    private mutating func nonRoot() {
        let explicit: [String] = setters { $0.runAsNonRoot == false }
        let unset: [Container] = containers.filter { $0.securityContext?.runAsNonRoot == nil }
        if !explicit.isEmpty {
            add("runAsNonRoot != true", [forbid(explicit, "runAsNonRoot=false")])
        } else if podContext.runAsNonRoot != true, !unset.isEmpty {
            add(
                "runAsNonRoot != true",
                ["pod or \(named(unset)) must set securityContext.runAsNonRoot=true"])
        }
        let root: [String] = setters { $0.runAsUser == 0 }
        if minor >= 23, !root.isEmpty {
            add("runAsUser=0", ["\(root.joined(separator: " and ")) must not set runAsUser=0"])
        }
    }
}
