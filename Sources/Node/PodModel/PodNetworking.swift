package import Objects
package import ResourceModel

/// The content of a resolv.conf.
package struct ResolverConfiguration: Sendable, Equatable {
    package static let clusterDomain: String = "cluster.local"

    package var servers: [String] = []
    package var searches: [String] = []
    package var options: [String] = []
    /// Whether name servers or search domains had to be left out.
    package private(set) var isTruncated: Bool = false

    package init() {}

    package init(parsing text: String) {
        for line in text.split(whereSeparator: \.isNewline) {
            let words: [String] = line.prefix { $0 != "#" && $0 != ";" }
                .split(whereSeparator: \.isWhitespace).map(String.init)
            switch words.first {
            case "nameserver": servers += words.dropFirst().prefix(1)
            case "search", "domain":
                searches = words.dropFirst().filter { $0 != "." }.map {
                    $0.hasSuffix(".") ? String($0.dropLast()) : $0
                }
            case "options": options += words.dropFirst()
            default: break
            }
        }
    }

    /// A pod's, by its `dnsPolicy` and `dnsConfig`. Without a cluster DNS server the cluster
    /// policies fall back to the host's.
    package init(of pod: JSON, host: ResolverConfiguration, clusterDNS: String?) {
        let spec: PodSpec = Pod(pod).spec
        let policy: String = spec.dnsPolicy.isEmpty ? "ClusterFirst" : spec.dnsPolicy
        let isClusterFirst: Bool =
            policy == "ClusterFirstWithHostNet"
            || policy == "ClusterFirst" && !spec.hostNetwork
        if isClusterFirst, let clusterDNS {
            let domain: String = Self.clusterDomain
            servers = [clusterDNS]
            searches = ["\(pod.metadata("namespace")).svc.\(domain)", "svc.\(domain)", domain]
            searches += host.searches
            options = ["ndots:5"]
        } else if policy != "None" {
            self = host
        }
        servers += spec.dnsConfig?.nameservers ?? []
        searches += spec.dnsConfig?.searches ?? []
        options += (spec.dnsConfig?.options ?? []).map { option in
            option.value.map { "\(option.name):\($0)" } ?? option.name
        }
        // Of options with one name the last counts.
        var names: Set<Substring> = []
        options = options.reversed().filter { names.insert($0.prefix { $0 != ":" }).inserted }
            .reversed()
        // The limits of the C library's resolver.
        isTruncated = Self.words(servers).count > 3 || Self.words(searches).count > 32
        servers = Array(Self.words(servers).prefix(3))
        searches = Array(Self.words(searches).prefix(32))
        options = Self.words(options)
    }

    /// Each once, and none that would begin another entry.
    private static func words(_ texts: [String]) -> [String] {
        var seen: Set<String> = []
        return texts.filter { isWord($0) && seen.insert($0).inserted }
    }

    package var text: String {
        var lines: [String] = searches.isEmpty ? [] : ["search " + searches.joined(separator: " ")]
        lines += servers.map { "nameserver \($0)" }
        if !options.isEmpty { lines.append("options " + options.joined(separator: " ")) }
        return lines.map { $0 + "\n" }.joined()
    }
}

private func isWord(_ text: String) -> Bool { !text.isEmpty && text.utf8.allSatisfy { $0 > 0x20 } }

/// A pod's host name and /etc/hosts.
package enum PodHosts {
    /// At most 63 bytes, as the kubelet cuts it.
    package static func shortName(of pod: JSON) -> String {
        if let name = Pod(pod).spec.hostnameOverride { return name }
        let given: String = Pod(pod).spec.hostname
        var name: Substring = (given.isEmpty ? pod.metadata("name") : given).prefix(63)
        while name.last == "-" || name.last == "." { name.removeLast() }
        return String(name)
    }

    /// Nil without a `subdomain`.
    private static func fullName(of pod: JSON) -> String? {
        let subdomain: String = Pod(pod).spec.subdomain
        guard !subdomain.isEmpty, Pod(pod).spec.hostnameOverride == nil else { return nil }
        return "\(shortName(of: pod)).\(subdomain).\(pod.metadata("namespace")).svc."
            + ResolverConfiguration.clusterDomain
    }

    /// What `hostname` prints in the pod.
    package static func kernelName(of pod: JSON) -> String {
        let isFull: Bool = Pod(pod).spec.setHostnameAsFQDN == true
        return (isFull ? fullName(of: pod) : nil) ?? shortName(of: pod)
    }

    /// - Parameter hostFile: the machine's /etc/hosts, for a pod that shares its network.
    package static func file(of pod: JSON, address: String, hostFile: String?) -> String {
        var lines: [String] = [
            "# Kubernetes-managed hosts file\(hostFile == nil ? "" : " (host network)")."
        ]
        if let hostFile {
            lines.append(hostFile)
        } else {
            lines += ["127.0.0.1\tlocalhost", "::1\tlocalhost ip6-localhost ip6-loopback"]
            lines += [
                "0\tip6-localnet", "0\tip6-mcastprefix", "1\tip6-allnodes", "2\tip6-allrouters",
            ].map { "fe00::" + $0 }
            let names: [String] = [fullName(of: pod), shortName(of: pod)].compactMap { $0 }
            lines.append(([address] + names).joined(separator: "\t"))
        }
        if !Pod(pod).spec.hostAliases.isEmpty { lines.append("\n# Entries added by HostAliases.") }
        for alias in Pod(pod).spec.hostAliases {
            let words: [String] = [alias.ip] + alias.hostnames
            if words.allSatisfy(isWord) { lines.append(words.joined(separator: "\t")) }
        }
        return lines.map { $0 + "\n" }.joined()
    }
}

/// A port of the node that leads to a pod.
package struct HostPort: Sendable, Equatable {
    /// `TCP`, `UDP` or `SCTP`.
    package var transport: String
    package var containerPort: Int64
    package var hostPort: Int64
    /// Empty for all addresses.
    package var hostAddress: String

    package func conflicts(with other: HostPort) -> Bool {
        let addresses: Set<String> = [hostAddress, other.hostAddress]
        return transport == other.transport && hostPort == other.hostPort
            && (addresses.count == 1 || !addresses.isDisjoint(with: ["", "0.0.0.0"]))
    }

    package static func all(of pod: JSON) -> [HostPort] {
        PodContainers.all(of: pod).flatMap { Container($0).ports }.compactMap { port in
            guard port.hostPort > 0 else { return nil }
            return HostPort(
                transport: port.transport,
                containerPort: Int64(port.containerPort == 0 ? port.hostPort : port.containerPort),
                hostPort: Int64(port.hostPort), hostAddress: port.hostIP)
        }
    }
}

/// What a pod shares with its node, and its containers with each other.
package struct PodIsolation: Sendable, Equatable {
    /// The sysctls that affect no other pod, which the kubelet allows by default.
    private static let safeSysctls: Set<Substring> = Set(
        """
        kernel.shm_rmid_forced net.ipv4.ip_local_port_range net.ipv4.ip_local_reserved_ports
        net.ipv4.ip_unprivileged_port_start net.ipv4.ping_group_range net.ipv4.tcp_fin_timeout
        net.ipv4.tcp_keepalive_intvl net.ipv4.tcp_keepalive_probes net.ipv4.tcp_keepalive_time
        net.ipv4.tcp_rmem net.ipv4.tcp_syncookies net.ipv4.tcp_wmem
        """.split(whereSeparator: \.isWhitespace))

    package var hasHostNetwork: Bool = false
    package var hasHostPID: Bool = false
    package var hasHostIPC: Bool = false
    package var hasUserNamespace: Bool = false
    /// The ID on the node of the user namespace's root, which the runtime chooses.
    package var firstHostID: Int64?
    package var sharesPID: Bool = false
    /// Whether any of its containers is privileged.
    package var isPrivileged: Bool = false
    /// As `ContainerSecurity.seLinux`; nil if neither the pod nor a container has any.
    package var seLinux: [String]?
    package var sysctls: [String: String] = [:]

    package init() {}

    /// User, role, type and level of `seLinuxOptions`; empty if none is given.
    package static func seLinuxLabel(_ options: CoreV1.SELinuxOptions?) -> [String] {
        let parts: [String] = options.map { [$0.user, $0.role, $0.type, $0.level] } ?? []
        return parts.allSatisfy(\.isEmpty) ? [] : parts
    }

    package init(of pod: JSON) throws(ConfigurationFailure) {
        let spec: PodSpec = Pod(pod).spec
        hasHostNetwork = spec.hostNetwork
        hasHostPID = spec.hostPID
        hasHostIPC = spec.hostIPC
        hasUserNamespace = spec.hostUsers == false
        sharesPID = spec.shareProcessNamespace == true
        let contexts: [CoreV1.SecurityContext] = PodContainers.includingEphemeral(of: pod)
            .compactMap { Container($0).securityContext }
        isPrivileged = contexts.contains { $0.privileged == true }
        let options: [CoreV1.SELinuxOptions?] =
            [spec.securityContext?.seLinuxOptions] + contexts.map(\.seLinuxOptions)
        let labels: [[String]] = options.map(Self.seLinuxLabel)
        seLinux = labels.allSatisfy(\.isEmpty) ? nil : labels[0]
        for sysctl in spec.securityContext?.sysctls ?? [] {
            let name: String = sysctl.name.replacing("/", with: ".")
            let isShared: Bool = name.hasPrefix("net.") ? hasHostNetwork : hasHostIPC
            guard Self.safeSysctls.contains(name[...]), !isShared else {
                throw ConfigurationFailure(
                    "forbidden sysctl: \(GoText.quoted(name)) not allowlisted")
            }
            sysctls[name] = sysctl.value
        }
    }
}

extension JSON {
    /// A text of an object's `metadata`; empty if there is none.
    func metadata(_ field: String) -> String { self["metadata"][field].stringValue ?? "" }
}
