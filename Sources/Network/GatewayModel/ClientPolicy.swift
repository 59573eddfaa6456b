/// What NetworkPolicies allow the clients of one node's gateway.
///
/// The kernel sees two connections, both of them the node's own, so it cannot apply a policy to a
/// request through the gateway. The gateway decides as the kernel would if the client had connected
/// to the replica itself. Addresses are IPv4 addresses as numbers.
package struct ClientPolicy: Codable, Equatable, Sendable {
    package struct Rule: Codable, Hashable, Sendable {
        /// Sorted and disjoint; nil for any peer.
        package var peers: [ClosedRange<UInt32>]?
        /// TCP ports; nil for any.
        package var ports: ClosedRange<Int>?
        /// Whether the rule names the Ingress as a peer.
        package var selectsIngress: Bool

        package init(peers: [ClosedRange<UInt32>]?, ports: ClosedRange<Int>?, selectsIngress: Bool)
        {
            (self.peers, self.ports, self.selectsIngress) = (peers, ports, selectsIngress)
        }

        fileprivate func has(port: Int) -> Bool { ports?.contains(port) ?? true }

        fileprivate func has(peer: UInt32?) -> Bool {
            guard let peers else { return true }
            guard let peer else { return false }
            var (low, high): (Int, Int) = (0, peers.count)
            while low < high {
                let middle: Int = (low + high) / 2
                if peers[middle].upperBound < peer { low = middle + 1 } else { high = middle }
            }
            return low < peers.count && peers[low].contains(peer)
        }
    }

    /// The node's address in the pod network. Connections to pods come from it, and other nodes let
    /// those pass.
    package var source: String
    package var podRange: ClosedRange<UInt32>
    /// This node's part of `podRange`.
    package var subnet: ClosedRange<UInt32>
    /// This node's pods and all replicas, by address.
    package var pods: [String: Pod] = [:]
    /// For a namespace in which a policy isolates every pod, all that any of its policies admits.
    /// It judges requests while there is no replica to judge them by.
    package var namespaces: [String: [Rule]] = [:]
    /// Pods share them, so that the size does not grow with pods times peers.
    package var ruleSets: [[Rule]] = []

    package struct Pod: Codable, Equatable, Sendable {
        /// Indices of `ruleSets`; nil if the pod is not isolated in that direction.
        package var ingress: Int?
        package var egress: Int?

        package init(ingress: Int?, egress: Int?) {
            (self.ingress, self.egress) = (ingress, egress)
        }
    }

    package init(source: String, podRange: ClosedRange<UInt32>, subnet: ClosedRange<UInt32>) {
        (self.source, self.podRange, self.subnet) = (source, podRange, subnet)
    }

    package func isPod(_ address: String) -> Bool {
        Self.number(address).map(podRange.contains) ?? false
    }

    /// Whether the client is a pod of this node that is too new for its policies to be known.
    package func isPending(_ client: String) -> Bool {
        pods[client] == nil && Self.number(client).map(subnet.contains) == true
    }

    /// - Parameter ingressPort: 80 or 443 for a request through the Ingress, otherwise nil.
    package func allows(_ client: String, to replica: String, port: Int, ingressPort: Int?) -> Bool
    {
        guard client != replica else { return true }
        guard !isPending(client), pods[replica] != nil || !isPod(replica) else { return false }
        let (from, to): (UInt32?, UInt32?) = (Self.number(client), Self.number(replica))
        let mayLeave: Bool? = rules(pods[client]?.egress)?.contains { rule in
            (rule.has(peer: to) && rule.has(port: port))
                || (rule.selectsIngress && ingressPort.map(rule.has(port:)) == true)
        }
        let mayEnter: Bool? = rules(pods[replica]?.ingress)?.contains { rule in
            rule.has(port: port)
                && (rule.has(peer: from) || (rule.selectsIngress && ingressPort != nil))
        }
        return mayLeave != false && mayEnter != false
    }

    /// False if no pod that the namespace could have would admit the client.
    package func mayAllow(_ client: String, into namespace: String, ingressPort: Int?) -> Bool {
        guard !isPending(client), rules(pods[client]?.egress)?.isEmpty != true else { return false }
        let from: UInt32? = Self.number(client)
        return namespaces[namespace]?.contains {
            $0.has(peer: from) || ($0.selectsIngress && ingressPort != nil)
        } ?? true
    }

    private func rules(_ index: Int?) -> [Rule]? {
        index.map { ruleSets.indices.contains($0) ? ruleSets[$0] : [] }
    }

    static func number(_ address: String) -> UInt32? {
        var (number, octet, dots): (UInt32, UInt32, Int) = (0, 0, 0)
        for byte in address.utf8 {
            if byte == UInt8(ascii: ".") {
                (number, octet, dots) = (number << 8 | octet, 0, dots + 1)
                continue
            }
            guard (0x30...0x39).contains(byte) else { return nil }
            octet = octet * 10 + UInt32(byte - 0x30)
            guard octet < 256 else { return nil }
        }
        return dots == 3 ? number << 8 | octet : nil
    }
}
