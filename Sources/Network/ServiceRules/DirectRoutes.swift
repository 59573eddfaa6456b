package import ServiceModel

/// Knows to which nodes of this node's link a direct route works, from rounds of probes. Cloud networks
/// drop packets with pods' addresses, so a route counts as working only once a probe has been answered.
package struct DirectRoutes: Sendable {
    /// Probes in a row that a working route may lose.
    package static let missesMax: Int = 4
    /// Nodes that are probed in one round, however large the cluster.
    package static let probesMax: Int = 32
    /// Rounds between the probes of a route that is not in doubt.
    package static let intervalRounds: Int = 5

    private struct Route {
        var address: IPv4Address
        var works: Bool
        var misses: Int = 0
        var dueRound: Int = 0
    }

    private var routes: [IPv4Range: Route] = [:]
    private var round: Int = 0

    package init() {}

    package var working: Set<IPv4Range> { Set(routes.lazy.filter(\.value.works).map(\.key)) }

    /// - Parameter present: the gateways of the kernel's routes. A direct route of an earlier process
    ///   stays until probes fail, so that neither a restart nor an upgrade moves traffic.
    package mutating func follow(
        _ peers: [IPv4Range: IPv4Address], present: [IPv4Range: IPv4Address]
    ) {
        routes = routes.filter { peers[$0.key] == $0.value.address }
        for (subnet, address) in peers where routes[subnet] == nil {
            routes[subnet] = Route(address: address, works: present[subnet] == address)
        }
    }

    /// Begins a round, and returns the subnets to probe in it.
    package mutating func nextRound() -> [IPv4Range] {
        round += 1
        return routes.filter { $0.value.dueRound <= round }
            .sorted { ($0.value.dueRound, $0.key.first) < ($1.value.dueRound, $1.key.first) }
            .prefix(Self.probesMax).map(\.key)
    }

    package mutating func record(_ subnet: IPv4Range, isAnswered: Bool) {
        guard var route = routes[subnet] else { return }
        route.misses = isAnswered ? 0 : route.misses + 1
        route.works = isAnswered || route.works && route.misses <= Self.missesMax
        let isInDoubt: Bool = (1...2 * Self.missesMax).contains(route.misses)
        route.dueRound = round + (isInDoubt ? 1 : Self.intervalRounds)
        routes[subnet] = route
    }
}
