internal import Kinds
internal import ServiceModel
internal import ServiceRules

/// Tries the paths that pods depend on, in rounds, and knows which of them keep failing.
struct PathChecks {
    enum Path: Hashable {
        /// Through the rules of the DNS Service, to this node's DNS server.
        case dnsQuery, serviceConnection
        /// Through the add-on that is to replace a built-in part.
        case externalDNS, externalProxy
        case peer(name: String, subnet: IPv4Range)

        var peer: String? { if case .peer(let name, _) = self { name } else { nil } }
    }

    /// One lost packet, or a process that is being replaced, is no problem.
    static let roundsReported: Int = 3
    /// So that the probes of a cluster grow with its nodes, not with their square.
    private static let peersMax: Int = 3

    /// By path, the probes of each round since its last answer; only the latest rounds are kept.
    private var unanswered: [Path: [[Probe]]] = [:]
    /// By node, the pings of the last round.
    private var pings: [String: (small: Probe, large: Probe)] = [:]
    /// By node, for how many rounds only the small one was answered.
    private var largeLosses: [String: Int] = [:]

    /// The nodes whose subnets follow this one's, so that each node is probed by some others.
    static func neighbours(of subnet: IPv4Range, among peers: [IPv4Range: String]) -> [Path] {
        peers.sorted {
            $0.key.first.bits &- subnet.first.bits < $1.key.first.bits &- subnet.first.bits
        }
        .prefix(peersMax).map { .peer(name: $0.value, subnet: $0.key) }
    }

    /// - Parameter tunnelled: subnets to which a probe from the bridge would bypass the tunnel.
    mutating func send(_ paths: [Path], from node: NodeNetwork, tunnelled: Set<IPv4Range>) {
        collect()
        unanswered = unanswered.filter { paths.contains($0.key) }
        largeLosses = exchange(&pings, with: [:]).reduce(into: [:]) { losses, ping in
            if ping.value.small.isAnswered, !ping.value.large.isAnswered {
                losses[ping.key] = largeLosses[ping.key, default: 0] + 1
            }
        }
        func source(_ subnet: IPv4Range) -> IPv4Address {
            tunnelled.contains(subnet) ? node.subnet.first : node.gateway
        }
        for path in paths {
            let probes: [Probe] =
                switch path {
                case .externalProxy: [Probe(.connection, to: node.cluster.apiAddress, port: 443)]
                case .dnsQuery, .externalDNS:
                    [Probe(.dnsQuery, to: node.cluster.dnsAddress, port: 53)]
                case .serviceConnection: [Probe(.connection, to: node.cluster.dnsAddress, port: 53)]
                case .peer(_, let subnet):
                    Probe.all(
                        toNodeOf: subnet,
                        from: source(subnet))
                }
            if case .peer(let name, let subnet) = path {
                pings[name] = (
                    probes[0], Probe(.largePing, to: subnet.address(at: 1), from: source(subnet))
                )
            }
            unanswered[path] = (unanswered[path] ?? []).suffix(Self.roundsReported - 1) + [probes]
        }
    }

    /// - Returns: whether all paths have answered.
    @discardableResult
    mutating func collect() -> Bool {
        unanswered = unanswered.filter { !$0.value.joined().contains(where: \.isAnswered) }
        return unanswered.isEmpty
    }

    var silentPeers: [String] { unanswered.keys.compactMap(\.peer) }

    /// A node that is down is reported as that.
    mutating func excuse(_ node: String) { unanswered = unanswered.filter { $0.key.peer != node } }

    func problems(on node: NodeNetwork, _ routes: PeerRouter.Inputs) -> [String] {
        let firewall: String = "Look for a rule that drops them in: nft list ruleset"
        return unanswered.filter { $0.value.count >= Self.roundsReported }.keys.map { path in
            switch path {
            case .dnsQuery:
                "DNS queries to \(node.cluster.dnsAddress) get no answer. \(firewall)"
            case .externalDNS:
                "pods have no DNS: \(BuiltInPart.dns.disabledMessage). Give your DNS server's Service the clusterIP \(node.cluster.dnsAddress)"
            case .externalProxy:
                "the Service default/kubernetes is unreachable: \(BuiltInPart.serviceProxy.disabledMessage). Run kube-proxy or a replacement on this node"
            case .serviceConnection:
                "TCP connections through the Service address \(node.cluster.dnsAddress) fail. \(firewall)"
            case .peer(let name, let subnet):
                "the pods of node \(name) (\(subnet)) are unreachable from here. "
                    + Self.remedy(for: subnet, on: node, routes)
            }
        }.sorted()
    }

    var mtuProblems: [String] {
        pings.filter {
            largeLosses[$0.key, default: 0] >= Self.roundsReported - 1 && !$0.value.large.isAnswered
        }.map { name, ping in
            "the path to node \(name) has too small an MTU: packets of \(ping.large.packetBytes) bytes between their pods are lost, "
                + "while small ones pass. Give both machines' interfaces the path's MTU, or let IP fragments pass"
        }.sorted()
    }

    private static func remedy(
        for subnet: IPv4Range, on node: NodeNetwork, _ routes: PeerRouter.Inputs
    ) -> String {
        guard routes.routing == .wireguard else {
            return
                "Between the two machines, allow UDP port \(NodeNetwork.tunnelPort) and packets of \(node.cluster.pods)"
                + otherRemedy(for: subnet, routes)
        }
        return routes.keys[subnet] == nil
            ? "It has no WireGuard key: upgrade it, and install the package wireguard-tools there"
            : "Between the two machines, allow UDP port \(NodeNetwork.wireGuardPort). If both are behind NAT, "
                + "forward that port to one, and start it with --node-external-ip"
    }

    private static func otherRemedy(for subnet: IPv4Range, _ routes: PeerRouter.Inputs) -> String {
        if routes.directOnly.contains(subnet) {
            return
                ". If their link drops pods' addresses, upgrade that node, so that it uses the tunnel"
        }
        guard let routing = routes.routing, routing != .auto else {
            return ". If one is behind NAT, run: " + PodRouting.wireguard.command
        }
        return ". The cluster forces \(routing) routing; to let the nodes choose, run: "
            + PodRouting.auto.command
    }
}
