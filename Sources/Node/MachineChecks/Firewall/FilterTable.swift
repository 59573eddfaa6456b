package import ServiceModel

/// The first packet of a connection, as a firewall sees it. Nil is a value that is not known.
package struct Packet: Sendable, Equatable {
    package enum Hook: String, Sendable { case input, forward, output }

    package var hook: Hook
    /// Empty where the hook has none.
    package var inInterface: String?
    package var outInterface: String?
    package var source: IPv4Address?
    package var destination: IPv4Address?
    /// `tcp` or `udp`.
    package var transport: String = "tcp"
    package var port: UInt16
    /// Whether it was sent to a Service's address.
    package var isTranslated: Bool = false
}

/// A table of iptables or nftables, reduced to what decides whether a packet passes.
///
/// Conditions have three values, because a rule may test what is not known or not understood. Both
/// branches of such a rule are followed, and a packet counts as dropped only if all of them drop
/// it. So an exotic firewall may go unnoticed, but one that passes pods is not reported.
package struct FilterTable: Sendable {
    package enum Syntax: Sendable, Equatable {
        /// With the program that changes it.
        case iptables(String)
        /// With the table's family and name.
        case nftables(String)
    }

    enum Verdict: Sendable, Hashable {
        case accept, drop, `return`
        case jump(String)
        case goto(String)
    }

    struct Rule: Sendable {
        /// Nil if it may or may not match.
        var matches: @Sendable (Packet) -> Bool?
        var verdict: Verdict
    }

    struct BaseChain: Sendable {
        var name: String
        var hook: Packet.Hook
        var dropsByDefault: Bool
    }

    package let syntax: Syntax
    var baseChains: [BaseChain] = []
    var chains: [String: [Rule]] = [:]

    /// Whether it has a base chain of the name that iptables gives it.
    package var hasIPTablesChains: Bool {
        baseChains.contains { $0.name == $0.hook.rawValue.uppercased() }
    }

    /// The base chains that certainly drop a packet. An accept in one does not override another.
    package func chains(dropping packet: Packet) -> [String] {
        var known: [String: Set<Verdict>] = [:]
        return baseChains.filter { chain in
            guard chain.hook == packet.hook else { return false }
            let ends: Set<Verdict> = outcomes(of: chain.name, packet, &known)
            return ends.isSubset(of: chain.dropsByDefault ? [.drop, .return] : [.drop])
        }.map(\.name)
    }

    /// Some of `accept`, `drop` and `return`.
    private func outcomes(
        of chain: String, _ packet: Packet, _ known: inout [String: Set<Verdict>]
    ) -> Set<Verdict> {
        if let ends = known[chain] { return ends }
        // The kernel refuses loops; this keeps a damaged listing from recursing.
        known[chain] = [.accept]
        var ends: Set<Verdict> = []
        var reachesEnd: Bool = true
        for rule in chains[chain] ?? [] where reachesEnd {
            let matches: Bool? = rule.matches(packet)
            guard matches != false else { continue }
            var goesOn: Bool = false
            switch rule.verdict {
            case .jump(let target):
                let inner: Set<Verdict> = outcomes(of: target, packet, &known)
                ends.formUnion(inner.subtracting([.return]))
                goesOn = inner.contains(.return)
            case .goto(let target): ends.formUnion(outcomes(of: target, packet, &known))
            default: ends.insert(rule.verdict)
            }
            reachesEnd = goesOn || matches == nil
        }
        if reachesEnd { ends.insert(.return) }
        known[chain] = ends
        return ends
    }

    static func all(_ values: [Bool?]) -> Bool? {
        values.contains(false) ? false : values.contains(nil) ? nil : true
    }

    static func any(_ values: [Bool?]) -> Bool? {
        values.contains(true) ? true : values.contains(nil) ? nil : false
    }

    /// - Parameter wildcard: stands for any rest at the end of the pattern.
    static func interface(_ name: String?, matches pattern: String, wildcard: Character) -> Bool? {
        name.map { pattern.last == wildcard ? $0.starts(with: pattern.dropLast()) : $0 == pattern }
    }
}
