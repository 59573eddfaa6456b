internal import HostSystem
package import ServiceModel
package import ServiceRules

/// Routes to the pods of other nodes: direct, or through VXLAN.
///
/// A node's tunnel endpoint has the first address of its subnet, and a MAC address made from that,
/// so nodes need to tell each other nothing but subnet and InternalIP.
extension PodNetworkHost {
    private static let tunnelOverheadBytes: Int = 50

    /// The gateways of Keelson's routes, by destination.
    package func gateways(inTable table: String = "main") throws(HostNetworkError) -> [IPv4Range:
        IPv4Address]
    {
        HostListings.gateways(
            in: try HostCommand.run([
                "ip", "-4", "route", "show", "table", table, "proto", NodeNetwork.routeProtocol,
            ]))
    }

    /// The peers that share a link with this machine.
    package func neighbours(among peers: [IPv4Range: IPv4Address]) throws(HostNetworkError)
        -> [IPv4Range: IPv4Address]
    {
        let links: [IPv4Range] = HostListings.foreignRoutes(
            in: try HostCommand.run(["ip", "-4", "-N", "route", "show", "scope", "link"])
        ).map(\.destination).filter { $0.prefixBits > 0 }
        return peers.filter { peer in links.contains { $0.contains(peer.value) } }
    }

    /// Routes subnets directly to their nodes' addresses, and removes all other routes to nodes.
    /// - Parameter kept: subnets whose routes stay as they are.
    /// - Returns: a warning for each node that cannot be reached.
    package func route(
        _ peers: [IPv4Range: IPv4Address], keeping kept: Set<IPv4Range>,
        present: [IPv4Range: IPv4Address]
    ) throws(HostNetworkError) -> [String] {
        let proto: String = NodeNetwork.routeProtocol
        for subnet in present.keys where peers[subnet] == nil && !kept.contains(subnet) {
            try HostCommand.run(["ip", "route", "flush", "exact", "\(subnet)", "proto", proto])
        }
        var warnings: [String] = []
        for (subnet, address) in peers where present[subnet] != address {
            do {
                try HostCommand.run([
                    "ip", "route", "replace", "\(subnet)", "via", "\(address)", "proto", proto,
                ])
            } catch {
                warnings.append("no route to the pods of the node at \(address): \(error)")
            }
        }
        return warnings
    }

    /// Closes the tunnel's port. The device keeps its address, which open connections may have.
    package func closeTunnel() {
        // It fails where there is no tunnel.
        _ = try? HostCommand.run(["ip", "link", "set", NodeNetwork.tunnel, "down"])
    }

    /// Routes subnets through the tunnel.
    /// - Parameter samples: addresses of peers whose links the tunnel's packets must fit.
    package func tunnel(
        to peers: [IPv4Range: IPv4Address], fitting samples: [IPv4Address], from node: NodeNetwork
    ) throws(HostNetworkError) {
        guard let mtu = samples.map(Self.mtu).min() else { return }
        let device: String = NodeNetwork.tunnel
        let link: String? = try? HostCommand.run(["ip", "-d", "-o", "link", "show", device])
        let fits: Bool = [("local", "\(node.address)"), ("link/ether", Self.mac(of: node.subnet))]
            .allSatisfy { HostListings.value(of: $0.0, in: link ?? "") == $0.1 }
        if link != nil, !fits { try HostCommand.run(["ip", "link", "delete", device]) }
        if !fits {
            // Before Linux 5.7, masqueraded packets leave the tunnel with a wrong UDP checksum.
            try HostCommand.run([
                "ip", "link", "add", device, "address", Self.mac(of: node.subnet), "type", "vxlan",
                "id",
                NodeNetwork.routeProtocol, "local", "\(node.address)", "dstport",
                "\(NodeNetwork.tunnelPort)", "nolearning", "noudpcsum",
            ])
        }
        // Two nodes do not leave the tunnel at the same instant, and a strict reverse-path filter would
        // drop the later one's packets. Without this sysctl, only those seconds are lost.
        try? HostFiles.append("2", to: "/proc/sys/net/ipv4/conf/\(device)/rp_filter")
        Self.removeBroadcastRoute(of: node)
        var routes: String =
            "address replace \(node.subnet.first)/32 dev \(device)\n"
            + "link set \(device) up mtu \(mtu - Self.tunnelOverheadBytes)\n"
        var forwarding: String = ""
        for (subnet, address) in peers {
            let mac: String = Self.mac(of: subnet)
            routes += """
                neighbour replace \(subnet.first) lladdr \(mac) dev \(device) nud permanent
                route replace \(subnet) via \(subnet.first) dev \(device) onlink \
                proto \(NodeNetwork.routeProtocol)

                """
            forwarding += "fdb replace \(mac) dev \(device) dst \(address) self permanent\n"
        }
        try HostCommand.run(["bridge", "-batch", "-"], input: forwarding)
        try HostCommand.run(["ip", "-4", "-batch", "-"], input: routes)
    }

    /// Only older kernels have this route, which makes the endpoint's address a broadcast.
    static func removeBroadcastRoute(of node: NodeNetwork) {
        _ = try? HostCommand.run([
            "ip", "route", "delete", "broadcast", "\(node.subnet.first)", "table", "local",
        ])
    }

    /// Whether an address is behind a router, so that the pods of its node need the tunnel.
    package static func isRouted(_ address: String) -> Bool {
        guard IPv4Address(address) != nil else { return false }
        return (try? HostCommand.run(["ip", "route", "get", address]))?.contains(" via ") ?? false
    }

    private static func mac(of subnet: IPv4Range) -> String {
        "02:6c:"
            + subnet.first.octets.map { ($0 < 16 ? "0" : "") + String($0, radix: 16) }
            .joined(separator: ":")
    }

    static func mtu(toward address: IPv4Address) -> Int {
        let route: String = (try? HostCommand.run(["ip", "route", "get", "\(address)"])) ?? ""
        let device: String = HostListings.value(of: "dev", in: route) ?? "none"
        let link: String =
            (try? HostCommand.run(["ip", "-o", "link", "show", "dev", device])) ?? ""
        return min(HostListings.value(of: "mtu", in: link).flatMap { Int($0) } ?? 1_500, 9_000)
    }
}
