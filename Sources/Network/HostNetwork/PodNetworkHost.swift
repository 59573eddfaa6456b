internal import FoundationEssentials
internal import Glibc
internal import HostSystem
package import ServiceModel
package import ServiceRules

/// Changes the machine for the pod network: a bridge, a tunnel device, one nftables table, routes
/// marked with Keelson's protocol number, and two sysctls. Every call blocks and may be repeated.
package struct PodNetworkHost: Sendable {
    /// DATA/node. It is written to the bridge's alias, since a machine has one pod network.
    let nodeDirectory: String
    private let bridge: String = NodeNetwork.bridge
    private let proto: String = NodeNetwork.routeProtocol

    static let forwardingSysctl: String = "/proc/sys/net/ipv4/ip_forward"
    static let bridgeFilterSysctl: String = "/proc/sys/net/bridge/bridge-nf-call-iptables"

    package init(nodeDirectory: String) {
        self.nodeDirectory = nodeDirectory
    }

    /// What must be installed for the pod network; nil if nothing.
    package static func missingProgram() -> String? {
        let packages: [(program: String, name: String)] = [
            ("nft", "nftables"), ("ip", "iproute2"), ("conntrack", "conntrack"),
        ]
        for (program, name) in packages where Spawn.find(program) == nil {
            return "the pod network needs \(program): install the package \(name)"
        }
        return NodePackage.nftables.obstacle
    }

    /// Why this node cannot have the pod network; nil if it can.
    package func obstacle() -> String? {
        if let missing = Self.missingProgram() { return missing }
        if geteuid() != 0 { return "the pod network needs root" }
        if let other = otherOwner() {
            return
                "this machine's pod network belongs to another data directory, and a machine has only one. "
                + "If the cluster there is no longer needed, stop it and its pods with: "
                + "keelson down --purge --data-dir \(other.dropLast("/node".count))"
        }
        do {
            try HostCommand.run(["nft", "list", "tables"])
            return nil
        } catch {
            return "the pod network needs nftables and CAP_NET_ADMIN: \(error)"
        }
    }

    /// Disconnects all pods, if the bridge is this node's. A link can outlive its pod's processes:
    /// a socket that is still closing keeps the network namespace, and with it the pod's address.
    package func removePodLinks() throws(HostNetworkError) {
        guard owner() == alias else { return }
        let listing: String = try HostCommand.run(["ip", "-o", "link", "show", "type", "veth"])
        for (link, namespace) in HostListings.podLinks(in: listing) {
            // The kernel may be removing either at this moment.
            _ = try? HostCommand.run(["ip", "link", "delete", link])
            guard let namespace, namespace.hasPrefix("cni-") else { continue }
            _ = try? HostCommand.run(["ip", "netns", "delete", namespace])
        }
    }

    /// The node directory of another cluster that has the bridge and still exists.
    private func otherOwner() -> String? {
        owner().flatMap { $0 != alias && FileManager.default.fileExists(atPath: $0) ? $0 : nil }
    }

    private func owner() -> String? {
        guard let link = try? HostCommand.run(["ip", "link", "show", bridge]),
            let mark = link.firstRange(of: "alias ")
        else { return nil }
        return String(link[mark.upperBound...].prefix { $0 != "\n" })
    }

    private var alias: String {
        let resolved: URL = URL(filePath: nodeDirectory).resolvingSymlinksInPath()
        return String(decoding: resolved.path.utf8.prefix(255), as: UTF8.self)
    }

    package static func routes() throws(HostNetworkError) -> [HostRoute] {
        HostListings.foreignRoutes(in: try HostCommand.run(["ip", "-4", "-N", "route", "show"]))
    }

    private static func defaultDevice() -> String? {
        (try? routes())?.first { $0.destination.prefixBits == 0 }?.device
    }

    /// The address on the interface of the default route. Without such a route it is `previous` if
    /// the machine still has that, or else any global address.
    package static func nodeAddress(keeping previous: IPv4Address? = nil) -> IPv4Address? {
        let arguments: [String] = ["ip", "-4", "-o", "address", "show", "scope", "global"]
        let kept: IPv4Address? = previous.flatMap {
            $0.isLoopback || StaleAddress.isMissing($0) ? nil : $0
        }
        guard let listing = try? HostCommand.run(arguments) else { return kept }
        let device: String? = defaultDevice()
        if device == nil, let kept { return kept }
        return HostListings.address(in: listing, preferring: device)
    }

    /// What on this machine keeps pods' packets from arriving, each with its remedy.
    package static func warnings(for network: ClusterNetwork) -> [String] {
        var warnings: [String] = []
        if let collision = HostRoute.collision(of: network, with: (try? routes()) ?? []) {
            warnings.append(collision + " and --migrate-network")
        }
        return warnings
    }

    /// Sets up the bridge, the routes and the sysctls.
    /// - Returns: whether netfilter sees bridged packets.
    package func prepare(_ node: NodeNetwork) throws(HostNetworkError) -> Bool {
        if (try? HostCommand.run(["ip", "link", "show", bridge])) == nil {
            // Without a fixed MAC address the bridge borrows a pod's, and changes it when that goes.
            let mac: String =
                "02:6b:" + node.gateway.octets.map { String($0, radix: 16) }.joined(separator: ":")
            try HostCommand.run(["ip", "link", "add", bridge, "address", mac, "type", "bridge"])
        }
        try HostCommand.run(["ip", "link", "set", bridge, "up", "alias", alias])
        let address: String = "\(node.gateway)/\(node.hasExternalCNI ? 32 : node.subnet.prefixBits)"
        var batch: [String] = []
        let present: String = try HostCommand.run(["ip", "-4", "-o", "address", "show", bridge])
        if HostListings.value(of: "inet", in: present) != address {
            if node.hasExternalCNI { try removePodNetwork() }
            let scope: String = node.hasExternalCNI ? "host" : "global"
            batch += [
                "address flush dev \(bridge)",
                "address add \(address) dev \(bridge) scope \(scope)",
            ]
        }
        if !node.hasExternalCNI {
            batch += [
                "route replace \(node.subnet) dev \(bridge) src \(node.gateway) proto kernel scope link",
                // Neither range may fall through to the default route.
                "route replace \(node.cluster.services) dev \(bridge) src \(node.gateway) proto \(proto)",
                "route replace unreachable \(node.cluster.pods) metric 4096 proto \(proto)",
            ]
        }
        try HostCommand.run(
            ["ip", "-4", "-batch", "-"], input: batch.joined(separator: "\n") + "\n")
        guard Self.enable(Self.forwardingSysctl) else {
            throw HostNetworkError("cannot set the sysctl net.ipv4.ip_forward")
        }
        let filter: String = Self.bridgeFilterSysctl
        // Without the module the sysctl is missing, which the result tells the caller.
        if Self.read(filter).isEmpty { _ = try? HostCommand.run(["modprobe", "br_netfilter"]) }
        return Self.enable(filter)
    }

    /// Writes the CNI configuration, which lets the runtime start pods.
    package func publish(_ node: NodeNetwork) throws {
        try ExternalCNI.set(isInUse: node.hasExternalCNI, nodeDirectory: nodeDirectory)
        guard !node.hasExternalCNI else { return }
        let link: String? = Self.defaultDevice().flatMap {
            try? HostCommand.run(["ip", "-o", "link", "show", "dev", $0])
        }
        let mtu: Int? = link.flatMap { HostListings.value(of: "mtu", in: $0) }.flatMap { Int($0) }
        let text: String = node.conflist(
            ipamDirectory: nodeDirectory + "/ipam", mtu: min(mtu ?? 1_500, 9_000))
        guard Self.read(conflistPath) != text else { return }
        try FileManager.default.createDirectory(
            atPath: nodeDirectory + "/cni", withIntermediateDirectories: true)
        try Data(text.utf8).write(to: URL(filePath: conflistPath), options: .atomic)
    }

    var conflistPath: String { nodeDirectory + "/cni/10-keelson.conflist" }

    /// The chains and sets that the kernel has; nil if the table is missing.
    package func installedRules() -> Ruleset? {
        (try? HostCommand.run(["nft", "--terse", "list table \(Ruleset.table)"]))
            .map { Ruleset(listing: $0) }
    }

    /// False after, for instance, a firewall reload has flushed the ruleset.
    package func hasRules() -> Bool {
        // Fails unless the chain has a first rule. To list it, nft 1.0 reads all elements of all maps.
        let trial: String = "insert rule \(Ruleset.table) services index 0 counter"
        return (try? HostCommand.run(["nft", "--check", trial])) != nil
    }

    /// Applies a script in one transaction.
    package func install(_ script: String) throws(HostNetworkError) {
        if !script.isEmpty { try HostCommand.run(["nft", "-f", "-"], input: script) }
    }

    /// Raises conntrack's limits to those of kube-proxy. By default a half-closed connection is forgotten after a
    /// minute, and a later answer is lost. The files exist once a rule uses conntrack.
    package static func raiseConntrackLimits() {
        for (name, least) in [("tcp_timeout_close_wait", 3_600), ("max", 131_072)] {
            let path: String = "/proc/sys/net/netfilter/nf_conntrack_" + name
            guard let value = Int(read(path).dropLast()), (1..<least).contains(value) else {
                continue
            }
            // In a container the size of the table is the host's, and cannot be written.
            try? HostFiles.append("\(least)", to: path)
        }
    }

    /// Deletes the conntrack entries that would keep UDP clients away from their Service's endpoints.
    package func resetFlows(from old: Set<UDPFlow>, to new: Set<UDPFlow>) {
        // Without a listing the entries stay until their clients pause for two minutes.
        guard old != new,
            let listing = try? HostCommand.run(["conntrack", "-L", "-f", "ipv4", "-p", "udp"])
        else { return }
        for flow in UDPFlow.stale(
            in: listing, from: old, to: new, isOwn: { !StaleAddress.isMissing($0) })
        {
            guard let address = flow.destination.address else { continue }
            // conntrack fails if the entries have expired meanwhile.
            _ = try? HostCommand.run([
                "conntrack", "-D", "-p", "udp", "--orig-dst", "\(address)", "--orig-port-dst",
                "\(flow.destination.port)",
                "--reply-src", "\(flow.endpoint)", "--reply-port-src", "\(flow.endpointPort)",
            ])
        }
    }

    /// Whether a TCP connection that was made through a Service to `endpoint` is still open.
    /// - Parameter isDirect: any connection counts, as a gateway's does.
    package func hasConnections(to endpoint: IPv4Address, isDirect: Bool = false) -> Bool {
        let listing: String? = try? HostCommand.run(
            [
                "conntrack", "-L", "-p", "tcp", "--state", "ESTABLISHED", "--reply-src",
                "\(endpoint)",
            ]
                + (isDirect ? ["--status", "ASSURED"] : ["--dst-nat"]))
        return listing?.isEmpty == false
    }

    /// Removes the table, the routes and the bridge, unless they are another cluster's.
    package func purge() throws(HostNetworkError) {
        guard Spawn.find("ip") != nil, otherOwner() == nil,
            FileManager.default.fileExists(atPath: nodeDirectory + "/cni") || owner() == alias
        else { return }
        if installedRules() != nil {
            try HostCommand.run(["nft", "delete table \(Ruleset.table)"])
            try EgressFilter.set(isBlocking: false)
        }
        try removePodNetwork()
        try removeLink(bridge)
    }

    private func removeLink(_ name: String) throws(HostNetworkError) {
        guard (try? HostCommand.run(["ip", "link", "show", name])) != nil else { return }
        try HostCommand.run(["ip", "link", "delete", name])
    }

    /// Removes all that connects pods, but for the bridge.
    private func removePodNetwork() throws(HostNetworkError) {
        if (try? HostCommand.run(["ip", "route", "show", "proto", proto]))?.isEmpty == false {
            try HostCommand.run(["ip", "route", "flush", "proto", proto])
        }
        try removePodLinks()
        try removeProbeRoutes()
        try removeWireGuard()
        try removeLink(NodeNetwork.tunnel)
        // A machine without iptables has no such chains.
        let listing: String = (try? HostCommand.run(["iptables", "-t", "nat", "-S"])) ?? ""
        if let script = HostListings.hostPortCleanup(in: listing) {
            try HostCommand.run(["iptables-restore", "--noflush"], input: script)
        }
        // Without the file no pod starts before the next server has restored the rules.
        for path in [conflistPath, nodeDirectory + "/ipam"] {
            try? FileManager.default.removeItem(atPath: path)
        }
    }

    private static func read(_ path: String) -> String {
        (try? String(contentsOfFile: path, encoding: .utf8)) ?? ""
    }

    private static func enable(_ sysctl: String) -> Bool {
        // Reading it back tells whether the write worked.
        if read(sysctl).hasPrefix("0") { try? Data("1".utf8).write(to: URL(filePath: sysctl)) }
        return read(sysctl).hasPrefix("1")
    }
}
