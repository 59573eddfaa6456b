/// The ports of a node's address that no Service may take: the cluster's own, and those on which
/// the machine listens. A Service's rules come before any program, so it would cut that program off.
package struct ReservedPorts: Equatable, Sendable {
    /// Where a node publishes its listening ports, as in `22/TCP,53/UDP`.
    package static let annotation: String = "keelson.dev/listening-ports"
    /// The API, the store's clients and peers, the agent, VXLAN and WireGuard.
    package static let cluster: Set<String> = [
        "6443/TCP", "2379/TCP", "2380/TCP", "10250/TCP", "8472/UDP", "51871/UDP",
    ]

    /// From here on the kernel gives ports to clients, whose UDP sockets look like listeners.
    private static let ephemeralMin: UInt16 = 32_768
    private static let tunnel: String = "8472/VXLAN"

    private var listening: Set<String>

    package init(annotation: String?) {
        listening = Set((annotation ?? "").split(separator: ",").map(String.init))
    }

    package init(tunnelsOnLink: Bool = false) { listening = tunnelsOnLink ? [Self.tunnel] : [] }

    /// Whether the node can use the tunnel with nodes of its own link, which earlier releases cannot.
    /// They rewrite this annotation, so the mark does not outlive a downgrade.
    package var tunnelsOnLink: Bool { listening.contains(Self.tunnel) }

    package static func name(_ port: some BinaryInteger, _ transport: String) -> String {
        "\(port)/\(transport)"
    }

    package var annotation: String { listening.sorted().joined(separator: ",") }

    /// - Parameter port: as in `22/TCP`.
    package func contains(_ port: String) -> Bool {
        Self.cluster.contains(port) || listening.contains(port)
    }

    /// Adds a line of `/proc/net/tcp`, `tcp6`, `udp` or `udp6`, if its socket listens at `address`.
    package mutating func add(
        socket line: Substring, _ transport: PortProtocol, at address: IPv4Address
    ) {
        let fields: [Substring] = line.split(separator: " ", maxSplits: 4)
        guard fields.count > 3, fields[3] == (transport == .tcp ? "0A" : "07") else { return }
        let place: [Substring] = fields[1].split(separator: ":")
        guard place.count == 2, let port = UInt16(place[1], radix: 16),
            transport == .tcp || port < Self.ephemeralMin,
            let bits = UInt32(place[0].suffix(8), radix: 16),
            ["", "000000000000000000000000", "0000000000000000FFFF0000"]
                .contains(place[0].dropLast(8)),
            bits == 0 || UInt32(bigEndian: bits) == address.bits
        else { return }
        listening.insert(Self.name(port, transport.rawValue))
    }
}
