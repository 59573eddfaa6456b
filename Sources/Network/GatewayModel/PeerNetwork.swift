/// Where the gateways of a cluster reach each other: at their nodes' addresses in the pod network.
package struct PeerNetwork: Codable, Equatable, Sendable {
    /// Just below the ports of the Services' listeners.
    package static let defaultPort: Int = 19_999

    package var address: String
    package var port: Int
    /// The pod subnets of the other nodes, by the address of their gateways.
    package var others: [String: ClosedRange<UInt32>]
    /// Where gateways are pods: the one that counts the requests at all replicas.
    package var keeper: String?

    package init(address: String, others: [String: ClosedRange<UInt32>]) {
        (self.address, port, self.others) = (address, Self.defaultPort, others)
    }

    /// The gateway of a replica's node; nil if that is this one, or the replica is no pod.
    package func gateway(of replica: String) -> String? {
        if let keeper { return keeper == address ? nil : keeper }
        guard let number = ClientPolicy.number(replica) else { return nil }
        return others.first { $0.value.contains(number) }?.key
    }
}
