package import ServiceModel

/// A UDP destination and one endpoint behind it. UDP has no end of connection, so a client that keeps sending
/// stays with whatever conntrack first chose for it, until that entry is deleted.
package struct UDPFlow: Hashable, Sendable {
    package struct Destination: Hashable, Sendable {
        /// Nil for a node port.
        package var address: IPv4Address?
        package var port: UInt16
    }

    package var destination: Destination
    package var endpoint: IPv4Address
    package var endpointPort: UInt16

    /// The entries that lead a destination to none of its endpoints: to one that has left, or nowhere because
    /// they are older than the rule. Each result has an address.
    /// - Parameters:
    ///   - listing: the output of `conntrack -L -p udp`.
    ///   - isOwn: whether an address is this machine's.
    package static func stale(
        in listing: String, from old: Set<UDPFlow>, to new: Set<UDPFlow>,
        isOwn: (IPv4Address) -> Bool
    ) -> Set<UDPFlow> {
        let changed = Set(old.symmetricDifference(new).map(\.destination))
        let known = Set(old.union(new).map(\.destination))
        return Set(listing.utf8.split(separator: UInt8(ascii: "\n")).compactMap(UDPFlow.init))
            .filter { entry in
                var flow: UDPFlow = entry
                if !known.contains(flow.destination) { flow.destination.address = nil }
                return changed.contains(flow.destination) && !new.contains(flow)
                    && (flow == entry || entry.destination.address.map(isOwn) == true)
            }
    }
}

extension UDPFlow {
    /// A line names each field twice: for the request, and for the reply.
    fileprivate init?(conntrackLine line: Substring.UTF8View) {
        let words: [Substring.UTF8View] = line.split(separator: UInt8(ascii: " "))
        func values(_ key: String) -> [String] {
            words.filter { $0.starts(with: key.utf8) }.map {
                String(decoding: $0.dropFirst(key.utf8.count), as: UTF8.self)
            }
        }
        guard let address = IPv4Address(values("dst=").first ?? ""),
            let port = UInt16(values("dport=").first ?? ""),
            let endpoint = IPv4Address(values("src=").last ?? ""),
            let endpointPort = UInt16(values("sport=").last ?? "")
        else { return nil }
        self.init(
            destination: Destination(address: address, port: port), endpoint: endpoint,
            endpointPort: endpointPort)
    }
}
