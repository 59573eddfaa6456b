package import ServiceModel

/// What NetworkPolicies allow the pods of one node, with selectors and port names resolved.
package struct PodIsolation: Equatable, Sendable {
    package struct Ports: Hashable, Sendable {
        package enum Transport: String, Sendable {
            case tcp, udp, sctp
        }

        package var transport: Transport
        package var numbers: ClosedRange<UInt16>

        package init(_ transport: Transport, _ numbers: ClosedRange<UInt16>) {
            self.transport = transport
            self.numbers = numbers
        }
    }

    package struct Allowance: Equatable, Sendable {
        /// Nil for any.
        package var peers: AddressSet?
        /// Nil for any port and protocol.
        package var ports: Ports?

        package init(peers: AddressSet?, ports: Ports?) {
            self.peers = peers
            self.ports = ports
        }
    }

    /// All pods of the node whose address is known.
    package var pods: Set<IPv4Address> = []
    /// By pod. One without an entry is not isolated in that direction.
    package var ingress: [IPv4Address: [Allowance]] = [:]
    package var egress: [IPv4Address: [Allowance]] = [:]
    /// The other nodes' addresses in the pod network. Only their gateways connect from there, and
    /// those have applied the policies to their clients.
    package var gateways: Set<IPv4Address> = []

    package init() {}
}

/// IPv4 addresses as disjoint ranges, which is how nftables wants the elements of a set.
package struct AddressSet: Hashable, Sendable {
    /// Whether the Ingress, which has no address, is a member too.
    package var hasIngress: Bool = false
    private var numbers: RangeSet<Int> = RangeSet()

    package init() {}

    package var isEmpty: Bool { numbers.isEmpty }

    package func contains(_ address: IPv4Address) -> Bool { numbers.contains(Int(address.bits)) }

    package mutating func insert(_ address: IPv4Address) {
        numbers.insert(contentsOf: Int(address.bits)..<Int(address.bits) + 1)
    }

    package mutating func insert(_ range: IPv4Range, except holes: [IPv4Range]) {
        func span(_ range: IPv4Range) -> Range<Int> {
            Int(range.first.bits)..<Int(range.last.bits) + 1
        }
        numbers.formUnion(RangeSet(span(range)).subtracting(RangeSet(holes.map(span))))
    }

    package var ranges: [ClosedRange<UInt32>] {
        numbers.ranges.map { UInt32($0.lowerBound)...UInt32($0.upperBound - 1) }
    }

    var elements: [String] {
        numbers.ranges.map { range in
            let first: IPv4Address = IPv4Address(bits: UInt32(range.lowerBound))
            let last: IPv4Address = IPv4Address(bits: UInt32(range.upperBound - 1))
            return first == last ? "\(first)" : "\(first)-\(last)"
        }
    }
}

extension Ruleset {
    /// Adds the filter for NetworkPolicies. It sits on the forward hook, so it sees packets after
    /// Service translation and before masquerading, and never those of the node itself.
    package mutating func isolate(_ isolation: PodIsolation, on node: NodeNetwork) {
        var sets: [AddressSet: String] = [:]
        var rules: [String] = ["ct state established,related accept"]
        collections["known-pods"] = Collection(
            keyword: "set", declaration: "type ipv4_addr",
            elements: isolation.pods.sorted().map { "\($0)" })
        collections["gateways"] = Collection(
            keyword: "set", declaration: "type ipv4_addr",
            elements: isolation.gateways.sorted().map { "\($0)" })
        rules.append(
            "ip saddr @gateways iifname != \"\(NodeNetwork.bridge)\" meta l4proto tcp accept")
        for (direction, own, peer, pods) in [
            ("egress", "saddr", "daddr", isolation.egress),
            ("ingress", "daddr", "saddr", isolation.ingress),
        ] {
            var jumps: [String] = []
            for (pod, allowances) in pods.sorted(by: { $0.key < $1.key }) {
                // A pod always reaches itself, through a Service too.
                var chain: [String] = ["ip \(peer) \(pod) return"]
                for allowance in allowances where allowance.peers?.isEmpty != true {
                    var rule: String = ""
                    if let peers = allowance.peers {
                        rule += "ip \(peer) @\(name(of: peers, &sets)) "
                    }
                    if let ports = allowance.ports {
                        let (low, high): (UInt16, UInt16) = (
                            ports.numbers.lowerBound, ports.numbers.upperBound
                        )
                        rule +=
                            "\(ports.transport.rawValue) dport \(low)\(low == high ? "" : "-\(high)") "
                    }
                    chain.append(rule + "return")
                }
                chains["\(direction)-\(pod)"] = Chain(rules: chain + ["drop"])
                jumps.append("\(pod) : jump \(direction)-\(pod)")
            }
            collections["\(direction)-pods"] = Collection(
                keyword: "map", declaration: "type ipv4_addr : verdict", elements: jumps)
            // A new pod has no traffic until its address is known, so none starts unprotected.
            rules.append("ip \(own) \(node.subnet) ip \(own) != @known-pods drop")
            rules.append("ip \(own) vmap @\(direction)-pods")
        }
        chains["policy-forward"] = Chain(hook: "type filter hook forward priority 1", rules: rules)
    }

    /// Equal sets of peers share one nftables set.
    private mutating func name(of peers: AddressSet, _ sets: inout [AddressSet: String]) -> String {
        if let known = sets[peers] { return known }
        let name: String = "peers-\(sets.count)"
        sets[peers] = name
        collections[name] = Collection(
            keyword: "set", declaration: "type ipv4_addr; flags interval", elements: peers.elements)
        return name
    }
}
