package import ServiceModel
package import ServiceRules

/// A routing table that sends ICMP and UDP between the bridges of two nodes directly, even while their
/// pods use the tunnel. A probe and its reply so test the direct route in both directions, and pass
/// reverse-path filters. The gateways' connections between the same addresses are TCP.
extension PodNetworkHost {
    private static let table: String = NodeNetwork.routeProtocol
    /// ICMP and UDP.
    private static let probeProtocols: [String] = ["1", "17"]

    /// Whether probes of these subnets take the direct route. Network managers remove foreign rules.
    package func hasProbeRoutes(to subnets: [IPv4Range], from node: NodeNetwork) -> Bool {
        let present: [IPv4Range: IPv4Address] = probeRoutes()
        return hasProbeRules(node) && subnets.allSatisfy { present[Self.bridge(of: $0)] != nil }
    }

    package func routeProbes(to peers: [IPv4Range: IPv4Address], from node: NodeNetwork)
        throws(HostNetworkError)
    {
        guard !peers.isEmpty else { return try removeProbeRoutes() }
        let suffix: String = "table \(Self.table) protocol \(NodeNetwork.routeProtocol)\n"
        var batch: String = ""
        if !hasProbeRules(node) {
            try removeProbeRoutes()
            for number in Self.probeProtocols {
                batch +=
                    "rule add from \(node.gateway) to \(node.cluster.pods) ipproto \(number) "
                    + suffix
            }
        }
        var stale: [IPv4Range: IPv4Address] = probeRoutes()
        for (subnet, address) in peers
        where stale.removeValue(forKey: Self.bridge(of: subnet)) != address {
            batch += "route replace \(Self.bridge(of: subnet)) via \(address) " + suffix
        }
        for destination in stale.keys { batch += "route delete \(destination) " + suffix }
        if !batch.isEmpty {
            try HostCommand.run(["ip", "-4", "-force", "-batch", "-"], input: batch)
        }
    }

    func removeProbeRoutes() throws(HostNetworkError) {
        let own: [String] = ["table", Self.table, "protocol", NodeNetwork.routeProtocol]
        for _ in probeRuleSources() { try HostCommand.run(["ip", "-4", "rule", "delete"] + own) }
        if !probeRoutes().isEmpty { try HostCommand.run(["ip", "-4", "route", "flush"] + own) }
    }

    private func hasProbeRules(_ node: NodeNetwork) -> Bool {
        probeRuleSources() == Self.probeProtocols.map { _ in "\(node.gateway)" }
    }

    private func probeRuleSources() -> [String] {
        // A kernel without policy routing has no rules.
        let listing: String =
            (try? HostCommand.run(["ip", "-4", "-N", "-d", "rule", "show"])) ?? ""
        return listing.split(separator: "\n").map(String.init)
            .filter { HostListings.value(of: "proto", in: $0) == NodeNetwork.routeProtocol }
            .compactMap { HostListings.value(of: "from", in: $0) }
    }

    private func probeRoutes() -> [IPv4Range: IPv4Address] {
        // A table exists only from its first route on.
        (try? gateways(inTable: Self.table)) ?? [:]
    }

    private static func bridge(of subnet: IPv4Range) -> IPv4Range {
        IPv4Range(containing: subnet.address(at: 1), prefixBits: 32)
    }
}
