internal import Environment
internal import HostNetwork
internal import HostSystem
internal import Kinds
internal import Logging
internal import Reconciliation
internal import ServiceModel
internal import ServiceRules

/// Chooses between a direct route and a tunnel for each other node, and installs the choice. One
/// task installs at a time.
actor PeerRouter {
    struct Inputs: Equatable, Sendable {
        var peers: [IPv4Range: IPv4Address] = [:]
        /// The subnets of nodes without an address, as after a restore. Routes that exist are kept.
        var unaddressed: Set<IPv4Range> = []
        /// Those of nodes of an earlier release, which on a shared link know only direct routes.
        var directOnly: Set<IPv4Range> = []
        /// These two include this node.
        var keys: [IPv4Range: WireGuardKey] = [:]
        var external: [IPv4Range: IPv4Address] = [:]
        /// Nil if the cluster asks for a mode that this release lacks; that counts as `auto`.
        var routing: PodRouting? = .auto
    }

    private static let roundMilliseconds: Int64 = 1_000
    /// For how long a neighbour may still send through the tunnel after this node has left it.
    private static let lingerMilliseconds: Int64 = 45_000

    private let host: PodNetworkHost
    private let clockwork: Clockwork
    private let log: Logger
    private var direct = DirectRoutes()
    private var node: NodeNetwork?
    private var lingersUntil: MonotonicInstant?
    /// The nodes of this link that are reached through the tunnel.
    private(set) var tunnelledNeighbours: Set<IPv4Range> = []
    private var encrypted: [IPv4Range: PodNetworkHost.WireGuardPeer] = [:]
    /// Why the tunnel could not be set up.
    private var tunnelFailure: String?

    init(host: PodNetworkHost, clockwork: Clockwork, log: Logger) {
        (self.host, self.clockwork, self.log) = (host, clockwork, log)
    }

    /// - Returns: warnings.
    func install(_ inputs: Inputs, from node: NodeNetwork) async throws -> [String] {
        typealias Peers = [IPv4Range: IPv4Address]
        let host: PodNetworkHost = host
        let (neighbours, present): (Peers, Peers) = try await runBlocking {
            if inputs.routing != .wireguard { try host.removeWireGuard() }
            return (try host.neighbours(among: inputs.peers), try host.gateways())
        }
        var warnings: [String] = []
        if !node.address.isLoopback, inputs.peers.values.contains(node.address) {
            warnings.append(
                "another node has this node's address \(node.address): give each its own with --node-ip"
            )
        }
        let capable: Peers = neighbours.filter { !inputs.directOnly.contains($0.key) }
        let probed: Peers = inputs.routing ?? .auto == .auto ? capable : [:]
        do {
            try await runBlocking { try host.routeProbes(to: probed, from: node) }
        } catch {
            warnings.append("cannot probe the direct routes to other nodes: \(error)")
        }
        self.node = node
        direct.follow(probed, present: present)
        if inputs.routing == .wireguard {
            return warnings
                + (try await encrypt(inputs, neighbours: neighbours, present: present, from: node))
        }
        let working: Set<IPv4Range> = direct.working
        let distant: Peers = inputs.peers.filter { neighbours[$0.key] == nil }
        var near: Peers = capable.filter { inputs.routing != .direct && !working.contains($0.key) }
        do {
            try await runBlocking { [near] in
                try host.tunnel(
                    to: distant.merging(near) { first, _ in first },
                    fitting: [distant, near].compactMap { $0.values.min() }, from: node)
            }
            tunnelFailure = nil
        } catch {
            // A direct route may work, and a missing tunnel cannot.
            (near, tunnelFailure) = ([:], "the VXLAN tunnel cannot be set up: \(error)")
        }
        warnings += try await runBlocking { [near] in
            try host.route(
                neighbours.filter { near[$0.key] == nil },
                keeping: inputs.unaddressed.union(inputs.peers.keys), present: present)
        }
        note(tunnelled: Set(near.keys), among: neighbours)
        let isNeeded: Bool =
            !distant.isEmpty || lingersUntil != nil
            || inputs.unaddressed.contains { present[$0] == $0.first }
        if !isNeeded { await runBlocking { host.closeTunnel() } }
        return warnings + [tunnelFailure].compactMap { $0 }
    }

    /// Stops the probes, once an external CNI plugin routes the pods.
    func forgetPeers() {
        (direct, node, encrypted, tunnelledNeighbours, tunnelFailure) = (
            DirectRoutes(), nil, [:], [], nil
        )
    }

    /// A node without a key gets no route.
    private func encrypt(
        _ inputs: Inputs, neighbours: [IPv4Range: IPv4Address], present: [IPv4Range: IPv4Address],
        from node: NodeNetwork
    ) async throws -> [String] {
        let before: [IPv4Range: PodNetworkHost.WireGuardPeer] = exchange(&encrypted, with: [:])
        for (subnet, address) in inputs.peers {
            // Two nodes with the same external address are behind the same NAT.
            let isInside: Bool =
                neighbours[subnet] != nil || inputs.external[subnet] == inputs.external[node.subnet]
            encrypted[subnet] = inputs.keys[subnet].map {
                PodNetworkHost.WireGuardPeer(
                    key: $0, address: isInside ? address : inputs.external[subnet] ?? address,
                    isDistant: neighbours[subnet] == nil)
            }
        }
        (tunnelledNeighbours, lingersUntil) = ([], nil)
        do {
            try await runBlocking { [host, encrypted] in
                try host.encrypt(
                    to: encrypted, moved: Set(before.keys.filter { before[$0] != encrypted[$0] }),
                    keeping: inputs.keys.filter { inputs.unaddressed.contains($0.key) }, from: node)
            }
            tunnelFailure = nil
        } catch {
            tunnelFailure =
                "WireGuard cannot be set up, so no other node's pods are reached: \(error)"
        }
        return try await runBlocking { [host] in
            host.closeTunnel()
            return try host.route([:], keeping: Set(inputs.keys.keys), present: present)
        } + [tunnelFailure].compactMap { $0 }
    }

    private func note(tunnelled: Set<IPv4Range>, among neighbours: [IPv4Range: IPv4Address]) {
        let now: MonotonicInstant = clockwork.monotonic()
        if !tunnelled.isEmpty || !tunnelledNeighbours.isEmpty {
            lingersUntil = now.adding(milliseconds: Self.lingerMilliseconds)
        } else if lingersUntil ?? now <= now {
            lingersUntil = nil
        }
        for subnet in tunnelled.symmetricDifference(tunnelledNeighbours) {
            guard let address = neighbours[subnet] else { continue }
            let mode: PodRouting = tunnelled.contains(subnet) ? .vxlan : .direct
            log.info(
                "routed the pods of a node", metadata: ["node": "\(address)", "mode": "\(mode)"])
        }
        tunnelledNeighbours = tunnelled
    }

    /// Adds its own problems to those of the paths. A missing tunnel is none while direct routes do.
    func problems(_ routing: PodRouting?, besides others: [String]) -> [String] {
        if let tunnelFailure, routing == .wireguard { return [tunnelFailure] }
        var all: [String] = others
        if routing == nil {
            all.append(
                "this release does not know the cluster's \(PodRouting.annotation). Upgrade the node, or run: "
                    + PodRouting.auto.command)
        }
        if let tunnelFailure, routing == .vxlan || !others.isEmpty {
            all.append(tunnelFailure + ". Run: keelson doctor")
        }
        return all
    }

    /// Probes until the task is cancelled.
    /// - Parameter reinstall: asks for another `install`.
    func run(reinstall: @Sendable () async -> Void) async {
        while !Task.isCancelled {
            let subnets: [IPv4Range] = direct.nextRound()
            var answered: Set<IPv4Range> = await probe(subnets, waiting: [Self.roundMilliseconds])
            guard !subnets.isEmpty, let node, !Task.isCancelled else { continue }
            let before: Set<IPv4Range> = direct.working
            let new = Array(answered.subtracting(before))
            // Without their routes, probes go through the tunnel. So a first answer is confirmed by a probe
            // that is sent after those were seen. The closure does not throw.
            answered.subtract(new)
            if !new.isEmpty,
                await runBlocking({ [host] in host.hasProbeRoutes(to: new, from: node)
                })
            {
                answered.formUnion(await probe(new, waiting: [20, Self.roundMilliseconds]))
            }
            for subnet in subnets { direct.record(subnet, isAnswered: answered.contains(subnet)) }
            if !new.isEmpty || direct.working != before { await reinstall() }
        }
    }

    /// - Parameter pauses: in milliseconds; it returns after the first in which all have answered.
    /// - Returns: the subnets that have answered.
    private func probe(_ subnets: [IPv4Range], waiting pauses: [Int64]) async -> Set<IPv4Range> {
        let probes: [[Probe]] = subnets.map { Probe.all(toNodeOf: $0, from: node?.gateway) }
        var answered: Set<IPv4Range> = []
        for pause in pauses {
            await clockwork.pause(milliseconds: pause)
            for (subnet, sent) in zip(subnets, probes) where sent.contains(where: \.isAnswered) {
                answered.insert(subnet)
            }
            if answered.count == subnets.count { break }
        }
        return answered
    }
}
