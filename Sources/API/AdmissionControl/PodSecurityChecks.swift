internal import Objects
internal import ResourceModel

/// The controls of the baseline and restricted levels, with Kubernetes' wording.
struct PodSecurityChecks {
    private(set) var violations: [(control: String, detail: String)] = []

    private let annotations: [JSONObject.Member]
    private let spec: JSON?
    private let containers: [JSON]
    /// The minor version of Kubernetes whose rules apply.
    private let minor: Int

    init(_ pod: JSON, minor: Int) {
        annotations = pod["metadata"]["annotations"].members
        spec = pod["spec"]
        containers = ["initContainers", "containers", "ephemeralContainers"].flatMap {
            pod["spec"][$0].items
        }
        self.minor = minor
    }

    mutating func run(isRestricted: Bool) {
        let isLinux: Bool = minor < 25 || PodSpec(spec ?? .null).os?.name != "windows"
        let limitsCapabilities: Bool = isRestricted && minor >= 22
        let needsSeccomp: Bool = isRestricted && minor >= 19
        appArmor()
        if !limitsCapabilities { addedCapabilities() }
        host(checksVolumes: !isRestricted)
        // Root of a user namespace has no rights on the node.
        let isUserNamespaced: Bool = minor >= 35 && PodSpec(spec ?? .null).hostUsers == false
        privileges(allowsUnmaskedProc: isUserNamespaced && !isRestricted)
        seLinux()
        if !needsSeccomp { seccomp(isRequired: false) }
        sysctls()
        let hostProcess: [String] = setters("windowsOptions.hostProcess") { $0 == true }
        if !hostProcess.isEmpty {
            add("hostProcess", [forbid(hostProcess, "windowsOptions.hostProcess=true")])
        }
        guard isRestricted else { return }
        let escalating: [JSON] = containers.filter {
            setting($0, "allowPrivilegeEscalation") != false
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

    private func setting(_ owner: JSON?, _ path: String) -> JSON? {
        owner["securityContext"]?.value(at: path)
    }

    private func quoted(_ texts: [String]) -> String {
        texts.map(GoText.quoted).joined(separator: ", ")
    }

    private func distinct(_ texts: [String]) -> [String] {
        Set(texts.map(\.exact)).sorted().map(\.string)
    }

    private func named(_ owners: [JSON], _ noun: String = "container") -> String {
        "\(noun)\(owners.count == 1 ? "" : "s") \(quoted(owners.map { $0["name"].text }))"
    }

    /// `pod`, and the containers, whose security context has a bad value at a path.
    private func setters(_ path: String, _ isBad: (JSON) -> Bool) -> [String] {
        let bad: [JSON] = containers.filter { setting($0, path).map(isBad) == true }
        return (setting(spec, path).map(isBad) == true ? ["pod"] : [])
            + (bad.isEmpty ? [] : [named(bad)])
    }

    private func settings(_ path: String) -> [String] {
        distinct(([spec] + containers.map { $0 }).compactMap { setting($0, path).stringValue })
    }

    private func forbid(_ setters: [String], _ setting: String) -> String {
        "\(setters.joined(separator: " and ")) must not set securityContext.\(setting)"
    }

    private mutating func appArmor() {
        let allowed: [String] = ["RuntimeDefault", "Localhost"]
        var culprits: [String] = setters("appArmorProfile.type") {
            !allowed.contains($0.stringValue ?? "")
        }
        var values: [String] = settings("appArmorProfile.type").filter { !allowed.contains($0) }
        let old: [String] = annotations.filter {
            let value: String = $0.value.stringValue ?? ""
            return $0.name.hasPrefix("container.apparmor.security.beta.kubernetes.io/")
                && !["", "runtime/default"].contains(value) && !value.hasPrefix("localhost/")
        }.map { "\($0.name)=\($0.value.encodedText)" }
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
        func extra(_ container: JSON) -> [String] {
            setting(container, "capabilities.add").texts.filter { !allowed.containsExactly($0) }
        }
        let bad: [JSON] = containers.filter { !extra($0).isEmpty }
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
        let keeping: [JSON] = containers.filter {
            !setting($0, "capabilities.drop").items.contains("ALL")
        }
        let missing: [String] =
            keeping.isEmpty
            ? [] : ["\(named(keeping)) must set securityContext.capabilities.drop=[\"ALL\"]"]
        add("unrestricted capabilities", missing + added(beyond: ["NET_BIND_SERVICE"]))
    }

    private func use(_ owners: [JSON], _ noun: String, _ thing: String, _ count: Int) -> String {
        "\(named(owners, noun)) use\(owners.count == 1 ? "s" : "") \(thing)\(count == 1 ? "" : "s")"
    }

    private mutating func host(checksVolumes: Bool) {
        let shared: [String] = ["hostNetwork", "hostPID", "hostIPC"].filter { spec[$0] == true }
        add("host namespaces", shared.map { "\($0)=true" }, separator: ", ")
        let paths: [JSON] = PodSpec(spec ?? .null).volumes.filter { $0.hostPath != nil }.map(\.json)
        if checksVolumes, !paths.isEmpty { add("hostPath volumes", [named(paths, "volume")]) }
        func ports(_ container: JSON) -> [String] {
            Container(container).ports.map(\.hostPort).filter { $0 != 0 }
                .map { String($0) }
        }
        let listening: [JSON] = containers.filter { !ports($0).isEmpty }
        if !listening.isEmpty {
            let numbers: [String] = distinct(listening.flatMap(ports))
            let subject: String = use(listening, "container", "hostPort", numbers.count)
            add("hostPort", ["\(subject) \(numbers.joined(separator: ", "))"])
        }
        func hosts(_ container: JSON) -> [String] {
            [
                "livenessProbe", "readinessProbe", "startupProbe", "lifecycle.postStart",
                "lifecycle.preStop",
            ]
            .flatMap { ["\($0).httpGet.host", "\($0).tcpSocket.host"] }
            .map { container.value(at: $0).text }.filter { !$0.isEmpty }
        }
        let probing: [JSON] = containers.filter { !hosts($0).isEmpty }
        if minor >= 34, !probing.isEmpty {
            let names: [String] = distinct(probing.flatMap(hosts))
            let subject: String = use(probing, "container", "probe or lifecycle host", names.count)
            add("probe or lifecycle host", ["\(subject) \(quoted(names))"])
        }
    }

    private mutating func privileges(allowsUnmaskedProc: Bool) {
        let privileged: [String] = setters("privileged") { $0 == true }
        if !privileged.isEmpty { add("privileged", [forbid(privileged, "privileged=true")]) }
        let unmasked: [String] = setters("procMount") { $0 != "Default" }
        if !unmasked.isEmpty, !allowsUnmaskedProc {
            let values: String = quoted(settings("procMount").filter { $0 != "Default" })
            add("procMount", [forbid(unmasked, "procMount to \(values)")])
        }
    }

    private mutating func seLinux() {
        let allowed: [String] =
            ["", "container_t", "container_init_t", "container_kvm_t"]
            + (minor >= 31 ? ["container_engine_t"] : [])
        let culprits: [String] = setters("seLinuxOptions") {
            let options = CoreV1.SELinuxOptions($0)
            return !allowed.contains(options.type) || !(options.user + options.role).isEmpty
        }
        guard !culprits.isEmpty else { return }
        let types: [String] = settings("seLinuxOptions.type").filter { !allowed.contains($0) }
        var details: [String] =
            types.isEmpty ? [] : ["type\(types.count == 1 ? "" : "s") \(quoted(types))"]
        for field in ["user", "role"]
        where settings("seLinuxOptions.\(field)").contains(where: { $0 != "" }) {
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
        let culprits: [String] = setters(path) { !allowed.contains($0.stringValue ?? "") }
        let unset: [JSON] = containers.filter { setting($0, path) == nil }
        if !culprits.isEmpty {
            let values: String = quoted(settings(path).filter { !allowed.contains($0) })
            add("seccompProfile", [forbid(culprits, "\(path) to \(values)")])
        } else if isRequired, setting(spec, path) == nil, !unset.isEmpty {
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
        let names: [String] = PodSpec(spec ?? .null).securityContext?.sysctls.map(\.name) ?? []
        add(
            "forbidden sysctls", names.filter { safeSince[$0].map { $0 > minor } ?? true },
            separator: ", ")
    }

    private mutating func volumeTypes() {
        let allowed: [String] = [
            "name", "configMap", "csi", "downwardAPI", "emptyDir", "ephemeral", "image",
            "persistentVolumeClaim", "projected", "secret",
        ]
        func types(_ volume: JSON?) -> [String] {
            volume.members.map(\.name).filter { !allowed.contains($0) }
        }
        let bad: [JSON] = PodSpec(spec ?? .null).volumes.map(\.json).filter { !types($0).isEmpty }
        guard !bad.isEmpty else { return }
        let names: [String] = distinct(bad.flatMap { types($0) })
        add(
            "restricted volume types",
            ["\(use(bad, "volume", "restricted volume type", names.count)) \(quoted(names))"])
    }

    private mutating func nonRoot() {
        let explicit: [String] = setters("runAsNonRoot") { $0 == false }
        let unset: [JSON] = containers.filter { setting($0, "runAsNonRoot") == nil }
        if !explicit.isEmpty {
            add("runAsNonRoot != true", [forbid(explicit, "runAsNonRoot=false")])
        } else if setting(spec, "runAsNonRoot") != true, !unset.isEmpty {
            add(
                "runAsNonRoot != true",
                ["pod or \(named(unset)) must set securityContext.runAsNonRoot=true"])
        }
        let root: [String] = setters("runAsUser") { $0 == 0 }
        if minor >= 23, !root.isEmpty {
            add("runAsUser=0", ["\(root.joined(separator: " and ")) must not set runAsUser=0"])
        }
    }
}
