package import ServiceModel

/// The ordinary ClusterIP Services of a node, as elements of maps that all of them share. A change
/// adds and deletes a few elements, so it costs the same however many Services there are. With a
/// chain for each, `nft` and the kernel would walk all chains in every transaction.
///
/// A destination with N endpoints is in the sets `cluster-ips` and `size-N`, which lead to the chain
/// `pick-N`. That goes to one of `slot-0` to `slot-N-1`, whose map has that endpoint of every
/// destination. A verdict map would save the search for N, but the kernel validates all of it
/// whenever it gains an element.
package struct EndpointMaps: Sendable {
    /// What a transaction has to do for the changes since the last one.
    package struct Update: Sendable {
        package var script: String = ""
        /// Of the Services that changed, before and after.
        package var udpFlows: (old: Set<UDPFlow>, new: Set<UDPFlow>) = (
            [], []
        )
        /// Endpoints to which no element leads any more.
        package var removed: Set<IPv4Address> = []
    }

    private struct Element: Hashable, Comparable {
        var map: String
        var key: String
        var value: String?

        static func < (left: Element, right: Element) -> Bool {
            (left.map, left.key) < (right.map, right.key)
        }
    }

    private static let slots: Int = 32

    /// Two Services have one address only for a moment; the first by name gets it.
    private var owners: [IPv4Address: [ServiceKey: ServiceRecord]] = [:]
    private var addresses: [ServiceKey: IPv4Address] = [:]
    private var changed: Set<IPv4Address> = []
    private var installed: [IPv4Address: ServiceRecord] = [:]
    /// How often each address is an endpoint of `installed`.
    private var uses: [IPv4Address: Int] = [:]

    package init() {}

    /// Whether a Service needs no chain of its own.
    package static func suffice(for service: ServiceRecord) -> Bool {
        service.exposure == ServiceExposure() && service.shares.isEmpty
            && service.affinitySeconds == nil && service.endpoints.count <= slots
    }

    package func leads(to endpoint: IPv4Address) -> Bool { uses[endpoint] != nil }

    /// Adds, replaces or, with nil, removes a Service.
    package mutating func set(_ service: ServiceRecord?, for key: ServiceKey) {
        if let old = addresses.removeValue(forKey: key) {
            owners[old]?[key] = nil
            if owners[old]?.isEmpty == true { owners[old] = nil }
            changed.insert(old)
        }
        guard let service, case .virtual(let address) = service.form else { return }
        addresses[key] = address
        owners[address, default: [:]][key] = service
        changed.insert(address)
    }

    /// Counts the changes as installed.
    /// - Parameter isEmptied: the maps are empty when the script runs.
    package mutating func takeUpdate(on node: NodeNetwork, isEmptied: Bool) -> Update {
        if isEmptied { changed.formUnion(owners.keys) }
        var update: Update = Update()
        var (old, new): (Set<Element>, Set<Element>) = ([], [])
        var wasUsed: [IPv4Address: Bool] = [:]
        func count(_ service: ServiceRecord, at address: IPv4Address, by step: Int) {
            for port in service.ports {
                let backends: [ServiceRules.Backend] = service.endpoints.backends(of: port)
                let elements: [Element] = Self.elements(backends, at: address, port)
                if step < 0 { old.formUnion(elements) } else { new.formUnion(elements) }
                for backend in backends {
                    let before: Int = uses[backend.address] ?? 0
                    if wasUsed[backend.address] == nil { wasUsed[backend.address] = before > 0 }
                    uses[backend.address] = before + step > 0 ? before + step : nil
                }
                guard port.protocol == .udp else { continue }
                let flows: [UDPFlow] = backends.map {
                    UDPFlow(
                        destination: .init(address: address, port: port.number),
                        endpoint: $0.address, endpointPort: $0.port)
                }
                if step < 0 {
                    update.udpFlows.old.formUnion(flows)
                } else {
                    update.udpFlows.new.formUnion(flows)
                }
            }
        }
        for address in exchange(&changed, with: []) {
            if let service = installed.removeValue(forKey: address) {
                count(service, at: address, by: -1)
            }
            guard node.cluster.services.contains(address),
                let service = owners[address]?.min(by: { $0.key < $1.key })?.value
            else { continue }
            installed[address] = service
            count(service, at: address, by: 1)
        }
        for (address, wasUsed) in wasUsed {
            if wasUsed, !leads(to: address) { update.removed.insert(address) }
            guard node.ownPods.contains(address) else { continue }
            let hairpin: Element = Element(map: "shared-hairpins", key: "\(address) . \(address)")
            if wasUsed { old.insert(hairpin) }
            if leads(to: address) { new.insert(hairpin) }
        }
        if isEmptied { old = [] }
        update.script =
            Self.lines("delete", old.subtracting(new)) { $0.key }
            + Self.lines("add", new.subtracting(old)) { element in
                element.value.map { "\(element.key) : \($0)" } ?? element.key
            }
        return update
    }

    private static func elements(
        _ backends: [ServiceRules.Backend], at address: IPv4Address, _ port: ServicePort
    ) -> [Element] {
        guard !backends.isEmpty else { return [] }
        let key: String = "\(address) . \(port.protocol.rawValue.lowercased()) . \(port.number)"
        return [
            Element(map: "cluster-ips", key: key), Element(map: "size-\(backends.count)", key: key),
        ]
            + backends.enumerated().map {
                Element(map: "endpoints-\($0)", key: key, value: "\($1.address) . \($1.port)")
            }
    }

    private static func lines(
        _ verb: String, _ elements: Set<Element>, _ text: (Element) -> String
    ) -> String {
        Dictionary(grouping: elements.sorted(), by: \.map).sorted { $0.key < $1.key }.map {
            "\(verb) element \(Ruleset.table) \($0) { \($1.map(text).joined(separator: ", ")) }\n"
        }.joined()
    }

    /// Adds the chains and the empty maps.
    /// - Parameter marking: the rule that marks a packet for masquerading.
    static func declare(in ruleset: inout Ruleset, marking: String) {
        let key: String = "type ipv4_addr . inet_proto . inet_service"
        let set: Ruleset.Collection = Ruleset.Collection(
            keyword: "set", declaration: key, elements: [])
        ruleset.collections["cluster-ips"] = set
        ruleset.chains["shared"] = Ruleset.Chain(
            rules: [marking]
                + (1...slots).map { "\(ServiceRules.destination) @size-\($0) goto pick-\($0)" })
        ruleset.collections["shared-hairpins"] = Ruleset.Collection(
            keyword: "set", declaration: "type ipv4_addr . ipv4_addr", elements: [])
        for slot in 0..<slots {
            ruleset.collections["size-\(slot + 1)"] = set
            ruleset.collections["endpoints-\(slot)"] = Ruleset.Collection(
                keyword: "map", declaration: "\(key) : ipv4_addr . inet_service", elements: [])
            ruleset.chains["slot-\(slot)"] = Ruleset.Chain(rules: [
                "meta l4proto { tcp, udp, sctp } dnat ip to \(ServiceRules.destination) "
                    + "map @endpoints-\(slot)"
            ])
            let choices: String = (0...slot).map { "\($0) : goto slot-\($0)" }.joined(
                separator: ", ")
            ruleset.chains["pick-\(slot + 1)"] = Ruleset.Chain(rules: [
                "numgen random mod \(slot + 1) vmap { \(choices) }"
            ])
        }
    }
}
