package import ServiceModel
package import ServiceRules

/// Routes to the pods of other nodes: direct where the nodes share a link, else through VXLAN.
///
/// A node's tunnel endpoint has the first address of its subnet, and a MAC address made from that,
/// so nodes need to tell each other nothing but subnet and InternalIP.
extension PodNetworkHost {
    private static let tunnelOverheadBytes: Int = 50

    /// Routes the other nodes' subnets to their addresses, and removes routes to nodes that left.
    /// - Parameter kept: subnets whose routes stay as they are.
    /// - Returns: a warning for each node that cannot be reached.
    package func route(
        _ peers: [IPv4Range: IPv4Address], keeping kept: Set<IPv4Range>, from node: NodeNetwork
    ) throws(HostNetworkError) -> [String] {
        let proto: String = NodeNetwork.routeProtocol
        let present: [IPv4Range: IPv4Address] = HostListings.gateways(
            in: try HostCommand.run(["ip", "-4", "route", "show", "proto", proto]))
        for subnet in present.keys where peers[subnet] == nil && !kept.contains(subnet) {
            try HostCommand.run(["ip", "route", "delete", "\(subnet)", "proto", proto])
        }
        let links: [IPv4Range] = HostListings.foreignRoutes(
            in: try HostCommand.run(["ip", "-4", "-N", "route", "show", "scope", "link"])
        ).map(\.destination).filter { $0.prefixBits > 0 }
        let distant: [IPv4Range: IPv4Address] = peers.filter { peer in
            !links.contains { $0.contains(peer.value) }
        }
        var warnings: [String] = []
        if !node.address.isLoopback, peers.values.contains(node.address) {
            warnings.append(
                "another node has this node's address \(node.address): give each its own with --node-ip"
            )
        }
        for (subnet, address) in peers where distant[subnet] == nil && present[subnet] != address {
            do {
                try HostCommand.run([
                    "ip", "route", "replace", "\(subnet)", "via", "\(address)", "proto", proto,
                ])
            } catch {
                warnings.append("no route to the pods of the node at \(address): \(error)")
            }
        }
        do {
            try tunnel(to: distant, isKept: kept.contains { present[$0] == $0.first }, from: node)
        } catch {
            warnings.append("no VXLAN tunnel to the pods of nodes on other links: \(error)")
        }
        return warnings
    }

    private func tunnel(
        to peers: [IPv4Range: IPv4Address], isKept: Bool, from node: NodeNetwork
    ) throws(HostNetworkError) {
        let device: String = NodeNetwork.tunnel
        let link: String? = try? HostCommand.run(["ip", "-d", "-o", "link", "show", device])
        let fits: Bool = [("local", "\(node.address)"), ("link/ether", Self.mac(of: node.subnet))]
            .allSatisfy { HostListings.value(of: $0.0, in: link ?? "") == $0.1 }
        if link != nil, (peers.isEmpty && !isKept) || !fits {
            try HostCommand.run(["ip", "link", "delete", device])
        }
        guard let first = peers.values.min() else { return }
        if !fits {
            // Before Linux 5.7, masqueraded packets leave the tunnel with a wrong UDP checksum.
            try HostCommand.run([
                "ip", "link", "add", device, "address", Self.mac(of: node.subnet), "mtu",
                "\(Self.mtu(toward: first) - Self.tunnelOverheadBytes)", "type", "vxlan", "id",
                NodeNetwork.routeProtocol, "local", "\(node.address)", "dstport",
                "\(NodeNetwork.tunnelPort)", "nolearning", "noudpcsum",
            ])
        }
        var routes: String =
            "address replace \(node.subnet.first)/32 dev \(device)\nlink set \(device) up\n"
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

    private static func mtu(toward address: IPv4Address) -> Int {
        let route: String = (try? HostCommand.run(["ip", "route", "get", "\(address)"])) ?? ""
        let device: String = HostListings.value(of: "dev", in: route) ?? "none"
        let link: String =
            (try? HostCommand.run(["ip", "-o", "link", "show", "dev", device])) ?? ""
        return min(HostListings.value(of: "mtu", in: link).flatMap { Int($0) } ?? 1_500, 9_000)
    }
}
