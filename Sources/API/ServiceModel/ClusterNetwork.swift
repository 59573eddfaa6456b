/// A cluster's network mode and address ranges. The store keeps it, so that all servers agree.
package struct ClusterNetwork: Hashable, Sendable, CustomStringConvertible {
    package enum Mode: String, Sendable {
        /// Addresses in 127/8 and a user-space proxy: no privileges, one machine.
        case loopback
        /// A network namespace for each pod, and Services as nftables rules.
        case pod
    }

    package var mode: Mode
    package var pods: IPv4Range
    package var services: IPv4Range
    /// Prefix length of each node's part of `pods`.
    package var nodePrefixBits: Int

    package init(mode: Mode, pods: IPv4Range, services: IPv4Range, nodePrefixBits: Int = 24) {
        self.mode = mode
        self.pods = pods
        self.services = services
        self.nodePrefixBits = nodePrefixBits
    }

    package static let loopback: ClusterNetwork = ClusterNetwork(
        mode: .loopback, pods: .pods, services: .services)

    package static let podDefault: ClusterNetwork = ClusterNetwork(
        mode: .pod, pods: IPv4Range(containing: IPv4Address(10, 244, 0, 0), prefixBits: 16),
        services: IPv4Range(containing: IPv4Address(10, 96, 0, 0), prefixBits: 16))

    package static let nodePorts: ClosedRange<UInt16> = 30_000...32_767

    /// The ClusterIP of the Service `kubernetes`.
    package var apiAddress: IPv4Address { services.address(at: 1) }
    package var dnsAddress: IPv4Address { services.address(at: 10) }

    /// The lowest node subnet that overlaps none of `taken`.
    package func freeSubnet(besides taken: [IPv4Range]) -> IPv4Range? {
        let size: Int = 1 << (32 - nodePrefixBits)
        return stride(from: 0, to: pods.count, by: size).lazy
            .map { IPv4Range(containing: pods.address(at: $0), prefixBits: nodePrefixBits) }
            .first { !taken.contains(where: $0.overlaps) }
    }

    package var description: String {
        mode == .loopback ? "loopback mode" : "the pod network (pods \(pods), Services \(services))"
    }
}

extension IPv4Range {
    /// Reads CIDR notation. Nil if the address has bits set beyond the prefix.
    package init?(cidr: some StringProtocol) {
        let parts: [String] = cidr.split(separator: "/", omittingEmptySubsequences: false)
            .map { String($0) }
        guard parts.count == 2, let address = IPv4Address(parts[0]),
            let bits = IPv4Address.octet(parts[1].utf8),
            let range = IPv4Range(address, prefixBits: Int(bits)), range.first == address
        else { return nil }
        self = range
    }

    package init?(addressOrCIDR text: String) {
        self.init(cidr: IPv4Address(text) == nil ? text : text + "/32")
    }

    /// Clamps `prefixBits` to 0...32.
    package init(containing address: IPv4Address, prefixBits: Int) {
        self = IPv4Range(address, prefixBits: min(max(prefixBits, 0), 32)) ?? .local
    }

    package var prefixBits: Int { (first.bits ^ last.bits).leadingZeroBitCount }

    package func address(at offset: Int) -> IPv4Address {
        IPv4Address(bits: first.bits &+ UInt32(truncatingIfNeeded: offset))
    }

    package func overlaps(_ other: IPv4Range) -> Bool {
        first <= other.last && other.first <= last
    }
}

extension IPv4Address {
    package static let localhost: IPv4Address = IPv4Address(127, 0, 0, 1)

    package var isLoopback: Bool { bits >> 24 == 127 }
}
