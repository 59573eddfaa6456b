/// What a server's flags say about the cluster network. Nil accepts what the cluster has.
package struct NetworkRequest: Equatable, Sendable {
    package var mode: ClusterNetwork.Mode?
    package var pods: IPv4Range?
    package var services: IPv4Range?
    package var nodePrefixBits: Int?
    /// `--migrate-network`: a cluster whose network differs is renumbered instead of refused.
    package var migrates: Bool = false
    /// The machine's routes, which newly chosen ranges must not overlap.
    package var hostRoutes: [HostRoute] = []

    package init(mode: ClusterNetwork.Mode? = nil) {
        self.mode = mode
    }

    /// The network to run with.
    /// - Parameter stored: nil for a new cluster.
    package func resolve(stored: ClusterNetwork?) throws(NetworkConflict) -> ClusterNetwork {
        let wanted: ClusterNetwork = applied(to: stored)
        if wanted == stored { return wanted }
        if let stored, !migrates {
            throw stored.mode == wanted.mode ? .ranges(stored: stored) : .mode(stored: stored)
        }
        guard wanted.mode == .pod else { return wanted }
        if let problem = Self.problem(of: wanted) { throw .invalid(problem) }
        if let collision = HostRoute.collision(of: wanted, with: hostRoutes) {
            throw .invalid(collision)
        }
        return wanted
    }

    /// `stored`, or the defaults, with the values of the flags in place.
    package func applied(to stored: ClusterNetwork?) -> ClusterNetwork {
        guard mode ?? stored?.mode == .pod else { return .loopback }
        var network: ClusterNetwork = .podDefault
        if let stored, stored.mode == .pod { network = stored }
        network.pods = pods ?? network.pods
        network.services = services ?? network.services
        network.nodePrefixBits = nodePrefixBits ?? network.nodePrefixBits
        return network
    }

    private static func problem(of network: ClusterNetwork) -> String? {
        for (flag, range) in [("cluster-cidr", network.pods), ("service-cidr", network.services)] {
            let octet: UInt8 = range.first.octets[0]
            if octet == 0 || octet == 127 || octet >= 224 || range.prefixBits < 8 {
                return "--\(flag) \(range): expected a unicast range outside 127.0.0.0/8"
            }
        }
        if network.pods.overlaps(network.services) {
            return "--cluster-cidr \(network.pods) overlaps --service-cidr \(network.services)"
        }
        if !(12...27).contains(network.services.prefixBits) {
            return "--service-cidr \(network.services): expected a prefix length of 12 to 27"
        }
        if network.nodePrefixBits < network.pods.prefixBits || network.nodePrefixBits > 29 {
            return "--node-cidr-mask-size \(network.nodePrefixBits): expected at least the "
                + "prefix length of --cluster-cidr \(network.pods), and at most 29"
        }
        return nil
    }
}

/// Why a server cannot start with its network flags.
package enum NetworkConflict: Error, Equatable, Sendable, CustomStringConvertible {
    /// The cluster's mode does not fit the server's runtime.
    case mode(stored: ClusterNetwork)
    case ranges(stored: ClusterNetwork)
    case invalid(String)

    package var description: String {
        let migration: String = "or add --migrate-network, which gives Services new addresses"
        switch self {
        case .mode(let stored):
            let runtime: String = stored.mode == .pod ? "containerd" : "process"
            return "this cluster uses \(stored). Start with --runtime \(runtime), \(migration)"
        case .ranges(let stored):
            return "this cluster uses \(stored) with /\(stored.nodePrefixBits) for each node. "
                + "Leave out the flags that differ, \(migration)"
        case .invalid(let problem): return problem
        }
    }
}

/// A route of the machine that is not Keelson's.
package struct HostRoute: Equatable, Sendable {
    package var destination: IPv4Range
    package var device: String

    package init(destination: IPv4Range, device: String) {
        self.destination = destination
        self.device = device
    }

    /// Names the first route that overlaps a range of `network`, and the remedy. Routes wider
    /// than /8 count as default routes: VPNs install 0.0.0.0/1 and 128.0.0.0/1.
    package static func collision(of network: ClusterNetwork, with routes: [HostRoute]) -> String? {
        let ranges: [(name: String, flag: String, range: IPv4Range)] = [
            ("pod", "cluster-cidr", network.pods), ("Service", "service-cidr", network.services),
        ]
        for (name, flag, range) in ranges {
            for route in routes
            where route.destination.prefixBits >= 8 && route.destination.overlaps(range) {
                let device: String = route.device.isEmpty ? "" : " on \(route.device)"
                return "the \(name) range \(range) overlaps this machine's route to "
                    + "\(route.destination)\(device). Choose a free range with --\(flag)"
            }
        }
        return nil
    }
}
