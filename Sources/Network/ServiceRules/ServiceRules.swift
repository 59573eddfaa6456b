package import ServiceModel

/// Computes a node's nftables rules from those of its Services for which `EndpointMaps` do not suffice.
///
/// Two verdict maps lead from a destination to the chain of a Service port, which picks an
/// endpoint and translates the destination. Rules hold only numbers and addresses: no name or
/// other text of a user reaches `nft`.
package struct ServiceRules: Sendable {
    package private(set) var ruleset: Ruleset = Ruleset()
    /// The ready endpoints to which new connections may be sent.
    package private(set) var endpoints: Set<IPv4Address> = []
    package private(set) var udpFlows: Set<UDPFlow> = []

    struct Backend: Hashable {
        var address: IPv4Address
        var port: UInt16
        var group: String
    }

    /// The mark that kube-proxy uses too, so that other software leaves it alone.
    private static let masqueradeMark: String = "0x4000"
    static let destination: String = "ip daddr . meta l4proto . th dport"

    private let node: NodeNetwork
    private let reserved: [IPv4Address: ReservedPorts]
    /// Verdicts by destination. The first Service to claim a destination keeps it.
    private var addresses: [String: String] = [:]
    private var nodePorts: [String: String] = [:]
    /// The verdicts for packets that were not translated, for lack of an endpoint.
    private var filtered: [String: String] = [:]
    private var filteredNodePorts: [String: String] = [:]
    /// The verdicts for the machine's further addresses.
    private var balancerPorts: [String: String] = [:]
    private var hairpins: Set<IPv4Address> = []

    /// - Parameter isolation: nil while the cluster has no NetworkPolicy.
    /// - Parameter reserved: by the address of each node.
    package init(
        _ services: [ServiceRecord], on node: NodeNetwork, isolation: PodIsolation? = nil,
        reserved: [IPv4Address: ReservedPorts] = [:]
    ) {
        self.node = node
        self.reserved = reserved
        for service in services {
            guard case .virtual(let address) = service.form,
                node.cluster.services.contains(address)
            else { continue }
            for port in service.ports { add(port, of: service, at: address) }
        }
        addBaseChains()
        if !node.hasExternalCNI { addPodNetworkRules() }
        if let isolation { ruleset.isolate(isolation, on: node) }
    }

    /// Terminating endpoints stand in where none is ready, separately for the cluster and for this node.
    private func backends(of port: ServicePort, _ service: ServiceRecord) -> (
        anywhere: [Backend], local: [Backend]
    ) {
        func first(of candidates: [[Endpoint]]) -> [Backend] {
            candidates.map { $0.backends(of: port) }.first { !$0.isEmpty } ?? []
        }
        let near: [Endpoint] = service.endpoints.filter {
            service.exposure.preferred.contains($0.address)
        }
        let all: [[Endpoint]] = [service.endpoints, service.exposure.terminating]
        return (first(of: [near] + all), first(of: all.map { $0.filter(node.isLocal) }))
    }

    private mutating func add(_ port: ServicePort, of service: ServiceRecord, at ip: IPv4Address) {
        let exposure: ServiceExposure = service.exposure
        let proto: String = port.protocol.rawValue.lowercased()
        let name: String = "\(ip)-\(proto)-\(port.number)"
        let (anywhere, local): ([Backend], [Backend]) = backends(of: port, service)
        let inner: [Backend] = exposure.isInternalLocal ? local : anywhere
        let inside: String? = addBalancer("service", name, inner, service, port, after: [marking])
        if let inside {
            claim("\(ip) . \(proto) . \(port.number)", inside)
            noteFlows(of: port, at: UDPFlow.Destination(address: ip, port: port.number), to: inner)
        } else if !anywhere.isEmpty, inner.isEmpty {
            // As with kube-proxy, a client is refused only if no node has an endpoint.
            filtered["\(ip) . \(proto) . \(port.number)"] = "drop"
        }

        let nodePort: UInt16? = exposure.nodePorts[port.name]
        let externalIPs: [IPv4Address] = (exposure.loadBalancerIPs + exposure.externalIPs).filter {
            !$0.isLoopback && !node.cluster.services.contains($0)
                // The status may still list a node for the ports that the Service had before.
                && reserved[$0]?.contains(ReservedPorts.name(port.number, port.protocol.rawValue))
                    != true
        }
        guard nodePort != nil || !externalIPs.isEmpty else { return }
        var outside: String? =
            exposure.isInternalLocal
            ? addBalancer("cluster", name, anywhere, service, port, after: [marking]) : inside
        if exposure.isExternalLocal, let cluster = outside {
            // The policy concerns clients outside the cluster. Pods and the node itself reach every endpoint.
            let ownClients: [String] = ["ip saddr \(node.cluster.pods)", "fib saddr type local"].map
            { "\($0) goto \(cluster)" }
            outside = "external-\(name)"
            if addBalancer("external", name, local, service, port, after: ownClients) == nil {
                ruleset.chains["external-\(name)"] = Ruleset.Chain(rules: ownClients + ["drop"])
            }
        }
        let outer: [Backend] = anywhere + (exposure.isExternalLocal ? local : [])
        if let nodePort, case let key = "\(proto) . \(nodePort)", nodePorts[key] == nil {
            nodePorts[key] = outside.map { "goto \($0)" }
            if outside == nil { filteredNodePorts[key] = "goto refuse" }
            noteFlows(of: port, at: UDPFlow.Destination(address: nil, port: nodePort), to: outer)
        }
        for address in externalIPs {
            let key: String = "\(address) . \(proto) . \(port.number)"
            guard addresses[key] == nil, filtered[key] == nil else { continue }
            var chain: String = outside ?? "refuse"
            if let ranges = exposure.sourceRanges, exposure.loadBalancerIPs.contains(address) {
                let sources: String = (outside == nil ? "refused-" : "") + "sources-\(name)"
                ruleset.chains[sources] = Ruleset.Chain(
                    rules: ranges.map { "ip saddr \($0) goto \(chain)" } + ["drop"])
                chain = sources
            }
            if outside == nil { filtered[key] = "goto \(chain)" } else { claim(key, chain) }
            if outside != nil, address == node.address, exposure.loadBalancerIPs.contains(address) {
                balancerPorts["\(proto) . \(port.number)"] = "goto \(chain)"
            }
            noteFlows(
                of: port, at: UDPFlow.Destination(address: address, port: port.number), to: outer)
        }
    }

    private var marking: String {
        let source: String = node.filtersBridge ? "ip saddr != \(node.cluster.pods) " : ""
        return "\(source)meta mark set meta mark | \(Self.masqueradeMark)"
    }

    private mutating func claim(_ destination: String, _ chain: String) {
        if addresses[destination] == nil { addresses[destination] = "goto \(chain)" }
    }

    private mutating func noteFlows(
        of port: ServicePort, at destination: UDPFlow.Destination, to backends: [Backend]
    ) {
        for backend in backends where port.protocol == .udp {
            udpFlows.insert(
                UDPFlow(
                    destination: destination, endpoint: backend.address, endpointPort: backend.port)
            )
        }
    }

    /// Adds the chain `ROLE-NAME` that picks one of `backends`, and returns its name; nil if there is none.
    /// The chains of one port share their clients' affinity.
    private mutating func addBalancer(
        _ role: String, _ name: String, _ backends: [Backend], _ service: ServiceRecord,
        _ port: ServicePort, after first: [String]
    ) -> String? {
        let weighted: [(backend: Backend, weight: Int)] = Self.weigh(backends, by: service.shares)
        guard !weighted.isEmpty else { return nil }
        let used = Set(weighted.map(\.backend.address))
        hairpins.formUnion(used.filter(node.ownPods.contains))
        // A terminating pod waits until it has left `endpoints`, and must not wait for a successor.
        endpoints.formUnion(used.intersection(service.endpoints.map(\.address)))
        let proto: String = "meta l4proto \(port.protocol.rawValue.lowercased())"
        var rules: [String] = first
        var choices: [String] = []
        var total: Int = 0
        for (backend, weight) in weighted {
            var target: String = "\(backend.address) . \(backend.port)"
            if let seconds = service.affinitySeconds {
                let endpoint: String = "service-\(name)-\(backend.address)-\(backend.port)"
                let clients: String = "clients-\(endpoint)"
                ruleset.collections[clients] = Ruleset.Collection(
                    keyword: "set", declaration: "type ipv4_addr; flags dynamic,timeout")
                ruleset.chains[endpoint] = Ruleset.Chain(rules: [
                    "update @\(clients) { ip saddr timeout \(max(1, seconds))s }",
                    "\(proto) dnat to \(backend.address):\(backend.port)",
                ])
                rules.append("ip saddr @\(clients) goto \(endpoint)")
                target = "goto \(endpoint)"
            }
            choices.append("\(total)\(weight > 1 ? "-\(total + weight - 1)" : "") : \(target)")
            total += weight
        }
        let pick: String = "numgen random mod \(total)"
        let table: String = "{ \(choices.joined(separator: ", ")) }"
        rules.append(
            service.affinitySeconds == nil
                ? "\(proto) dnat ip to \(pick) map \(table)" : "\(pick) vmap \(table)")
        ruleset.chains["\(role)-\(name)"] = Ruleset.Chain(rules: rules)
        return "\(role)-\(name)"
    }

    /// Splits each group's share evenly among its endpoints.
    private static func weigh(
        _ backends: [Backend], by shares: [String: Int]
    ) -> [(backend: Backend, weight: Int)] {
        guard !shares.isEmpty else { return backends.map { ($0, 1) } }
        let sizes: [String: Int] = Dictionary(backends.map { ($0.group, 1) }, uniquingKeysWith: +)
        let total: Double = sizes.keys.sorted().reduce(0) { $0 + Double(max(0, shares[$1] ?? 0)) }
        return backends.compactMap { backend in
            guard let share = shares[backend.group], share > 0, let size = sizes[backend.group]
            else { return nil }
            return (backend, max(1, Int(Double(share) / total * 1_000_000) / size))
        }
    }

    private mutating func addBaseChains() {
        let mark: String = Self.masqueradeMark
        let key: String = "type ipv4_addr . inet_proto . inet_service : verdict"
        EndpointMaps.declare(in: &ruleset, marking: marking)
        ruleset.collections["no-endpoint-ports"] = Self.map(
            "type inet_proto . inet_service : verdict", filteredNodePorts)
        ruleset.collections["service-ips"] = Self.map(key, addresses)
        ruleset.collections["no-endpoints"] = Self.map(key, filtered)
        ruleset.collections["node-ports"] = Self.map(
            "type inet_proto . inet_service : verdict", nodePorts)
        ruleset.collections["hairpins"] = Ruleset.Collection(
            keyword: "set", declaration: "type ipv4_addr . ipv4_addr",
            elements: hairpins.sorted().map { "\($0) . \($0)" })
        ruleset.chains["services"] = Ruleset.Chain(rules: [
            "\(Self.destination) vmap @service-ips", "\(Self.destination) @cluster-ips goto shared",
            "ip daddr != 127.0.0.0/8 fib daddr type local meta l4proto . th dport vmap @node-ports",
        ])
        if !node.balancerRanges.isEmpty {
            ruleset.collections["balancer-ports"] = Self.map(
                "type inet_proto . inet_service : verdict", balancerPorts)
        }
        ruleset.chains["services"]?.rules += node.balancerRanges.map {
            "ip daddr \($0) ip daddr != 127.0.0.0/8 ip daddr != \(node.gateway) fib daddr type local meta l4proto . th dport vmap @balancer-ports"
        }
        ruleset.chains["refuse"] = Ruleset.Chain(rules: [
            "meta l4proto tcp reject with tcp reset", "reject",
        ])
        // What is still addressed to a Service after translation has no endpoint. A packet that
        // conntrack finds invalid is not translated, and a reset would end its healthy connection.
        var untranslated: [String] = ["ct state new \(Self.destination) vmap @no-endpoints"]
        ruleset.chains["filter-input"] = Ruleset.Chain(
            hook: "type filter hook input priority 0",
            rules: [
                "ct state new ip daddr != 127.0.0.0/8 meta l4proto . th dport vmap @no-endpoint-ports"
            ])
        if !node.hasExternalProxy {
            untranslated += ["ct state invalid drop", "goto refuse"].map {
                "ip daddr \(node.cluster.services) \($0)"
            }
        }
        ruleset.chains["untranslated"] = Ruleset.Chain(rules: untranslated)
        // Another proxy would lead a model's Service past the gateway, so these rules come before its own.
        // The priority of a chain cannot be changed, hence the second name.
        let (nat, priority): (String, Int) =
            node.hasExternalProxy ? ("early-nat", -101) : ("nat", -100)
        for hook in ["prerouting", "output"] {
            ruleset.chains["\(nat)-\(hook)"] = Ruleset.Chain(
                hook: "type nat hook \(hook) priority \(priority)", rules: ["jump services"])
            ruleset.chains["filter-\(hook)"] = Ruleset.Chain(
                hook: "type filter hook \(hook) priority 0", rules: ["jump untranslated"])
        }
        // A pod on the bridge replies through this node anyway, so it may see the client's address.
        let marked: String =
            node.filtersBridge && !node.hasExternalCNI ? "ip daddr != \(node.subnet) " : ""
        ruleset.chains["nat-postrouting"] = Ruleset.Chain(
            hook: "type nat hook postrouting priority 100",
            rules: node.hasExternalProxy
                ? []
                : [
                    "ct status dnat ip saddr . ip daddr @hairpins masquerade",
                    "ct status dnat ip saddr . ip daddr @shared-hairpins masquerade",
                    "meta mark & \(mark) != 0 \(marked)masquerade fully-random",
                ])
    }

    private mutating func addPodNetworkRules() {
        let pods: IPv4Range = node.cluster.pods
        // The tunnel delivers what it unwraps with whatever source that names, past any policy. So
        // nothing gets to its port from a pod or through a Service, here or on another node.
        let tunnel: String = "udp dport \(NodeNetwork.tunnelPort)"
        let origins: [String] = [
            "iifname \"\(NodeNetwork.bridge)\"", "ip saddr \(pods)", "ct status dnat",
        ]
        ruleset.chains["tunnel-input"] = Ruleset.Chain(
            hook: "type filter hook input priority 0",
            rules: (origins + ["ip daddr \(pods)"]).map { "\(tunnel) \($0) drop" })
        ruleset.chains["filter-forward"] = Ruleset.Chain(
            hook: "type filter hook forward priority 0",
            rules: ["ip saddr \(node.subnet) ct state invalid drop"]
                + origins.map { "\(tunnel) ip daddr != \(pods) \($0) drop" })
        // A tunnel's MTU is below that of pods and clients, and ICMP may not reach them to say so.
        ruleset.chains["filter-forward"]?.rules += [
            NodeNetwork.tunnel, NodeNetwork.wireGuardPrefix + "*",
        ].map {
            "oifname \"\($0)\" tcp flags syn tcp option maxseg size set rt mtu"
        }
        ruleset.chains["nat-postrouting"]?.rules.append(
            "ip saddr \(node.subnet) ip daddr != \(pods) ip daddr != 224.0.0.0/3 masquerade fully-random"
        )
        if node.isEncrypted { addEncryptionRules() }
    }

    private mutating func addEncryptionRules() {
        let devices: [String] = [NodeNetwork.wireGuardPrefix + "*", NodeNetwork.bridge, "lo"].map {
            "\"\($0)\""
        }
        func except(_ key: String) -> String {
            devices.map { "\(key) != \($0)" }.joined(separator: " ")
        }
        ruleset.chains["filter-prerouting"]?.rules.append(
            "ip saddr \(node.cluster.pods) \(except("iifname")) drop")
        // Whatever route leads there.
        ruleset.chains["filter-postrouting"] = Ruleset.Chain(
            hook: "type filter hook postrouting priority 0",
            rules: ["ip daddr \(node.cluster.pods) \(except("oifname")) drop"])
        // A peer takes packets of this node's subnet only.
        ruleset.chains["nat-postrouting"]?.rules.append(
            "oifname \(devices[0]) ip saddr != \(node.subnet) masquerade")
    }

    private static func map(_ type: String, _ verdicts: [String: String]) -> Ruleset.Collection {
        Ruleset.Collection(
            keyword: "map", declaration: type,
            elements: verdicts.map { "\($0.key) : \($0.value)" }.sorted())
    }
}

extension [Endpoint] {
    /// The distinct endpoints of a port, except those on loopback.
    func backends(of port: ServicePort) -> [ServiceRules.Backend] {
        var seen: Set<ServiceRules.Backend> = []
        return compactMap { endpoint in
            guard let number = endpoint.ports[port.name], !endpoint.address.isLoopback else {
                return nil
            }
            let backend: ServiceRules.Backend = ServiceRules.Backend(
                address: endpoint.address, port: number, group: endpoint.group)
            return seen.insert(backend).inserted ? backend : nil
        }
    }
}
