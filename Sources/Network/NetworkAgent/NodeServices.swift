internal import Planning
internal import ResourceModel
internal import ServiceModel
internal import ServiceRules

/// The Services with chains of their own, and how one node adds its own processes and addresses to them.
struct NodeServices {
    let settings: ServiceAgentSettings
    var all: [ServiceKey: ServiceRecord] = [:]
    /// The internal addresses of the nodes behind each external one.
    var behindNAT: [IPv4Address: Set<IPv4Address>] = [:]
    /// The ClusterIP of the built-in Service `kube-dns`.
    var dnsAlias: IPv4Address?
    /// Whether a user's Service has the address of pods' resolv.conf, and so replaces the built-in server.
    var isDNSAddressTaken: Bool = false

    /// The Services, with the API and DNS addresses led to this machine's own servers.
    func records(on node: NodeNetwork, servesDNS: Bool) -> [ServiceRecord] {
        let network: ClusterNetwork = settings.network
        var records: [ServiceRecord] = all.values.sorted { $0.key < $1.key }.map { service in
            var record: ServiceRecord = service
            record.exposure.loadBalancerIPs += service.exposure.loadBalancerIPs.flatMap {
                behindNAT[$0]?.sorted() ?? []
            }
            return record
        }
        // No other proxy can reach an API server that listens on loopback.
        if settings.hasAPIServer, !node.hasExternalProxy || settings.apiHost.isLoopback {
            let isOnBridge: Bool = settings.apiHost.isLoopback || settings.apiHost.bits == 0
            let api = Endpoint(
                address: isOnBridge ? node.gateway : settings.apiHost, ports: ["": settings.apiPort]
            )
            records.removeAll { $0.form == .virtual(network.apiAddress) }
            records.append(
                ServiceRecord(
                    namespace: "", name: "api", form: .virtual(network.apiAddress),
                    ports: [ServicePort(number: 443)], endpoints: [api]))
        }
        for case let address? in [isDNSAddressTaken ? nil : network.dnsAddress, dnsAlias]
        where servesDNS {
            records.append(
                ServiceRecord(
                    namespace: "", name: "dns", form: .virtual(address),
                    ports: [ServicePort(number: 53), ServicePort(protocol: .udp, number: 53)],
                    endpoints: [Endpoint(address: node.gateway, ports: ["": DNSSupervisor.port])]))
        }
        return records
    }

    /// The kernel does not translate from or to 127.0.0.1 unless `route_localnet` opens the
    /// machine's loopback ports to its neighbours. So the proxy carries those two cases: pods to an
    /// API server on localhost, and localhost to node ports and the Ingress.
    func relays(on node: NodeNetwork) -> [ServiceKey: ServiceRecord] {
        var wanted: [ServiceKey: ServiceRecord] = [:]
        if settings.apiHost.isLoopback {
            let record: ServiceRecord = ServiceRecord(
                namespace: "", name: "api", form: .virtual(node.gateway),
                ports: [ServicePort(number: settings.apiPort)],
                endpoints: [Endpoint(address: settings.apiHost, ports: ["": settings.apiPort])])
            wanted[record.key] = record
        }
        for service in all.values where !service.exposure.nodePorts.isEmpty {
            guard case .virtual(let address) = service.form, !service.endpoints.isEmpty else {
                continue
            }
            var record: ServiceRecord = ServiceRecord(
                namespace: service.namespace, name: service.name, form: .virtual(.localhost),
                endpoints: [Endpoint(address: address)])
            for port in service.ports where port.protocol == .tcp {
                guard let nodePort = service.exposure.nodePorts[port.name] else { continue }
                record.ports.append(ServicePort(name: port.name, number: nodePort))
                record.endpoints[0].ports[port.name] = port.number
            }
            if servesOnLoopback(service, on: node) {
                // A port has one name, so the second use of each needs another.
                for port in service.ports where port.protocol == .tcp {
                    record.ports.append(
                        ServicePort(name: "balancer-" + port.name, number: port.number))
                    record.endpoints[0].ports["balancer-" + port.name] = port.number
                }
            }
            wanted[record.key] = record
        }
        return wanted
    }

    /// The TCP ports of the LoadBalancers that this node serves, each led to its ClusterIP. A relay hides its client, so
    /// it leaves out the Services that ask to know or to choose theirs. The gateway serves the Ingress itself.
    func ipv6Relays(on node: NodeNetwork) -> [ServiceRecord] {
        all.values.compactMap { service in
            guard case .virtual(let address) = service.form, !service.endpoints.isEmpty,
                ObjectKey(service.namespace, service.name) != IngressContract.service,
                isBalancer(of: service, node),
                service.exposure.sourceRanges == nil, !service.exposure.isExternalLocal
            else { return nil }
            let ports: [ServicePort] = service.ports.filter { $0.protocol == .tcp }
            let numbers = Dictionary(ports.map { ($0.name, $0.number) }) { first, _ in first }
            return ServiceRecord(
                namespace: service.namespace, name: service.name, form: service.form, ports: ports,
                endpoints: [Endpoint(address: address, ports: numbers)])
        }
    }

    private func isBalancer(of service: ServiceRecord, _ node: NodeNetwork) -> Bool {
        service.exposure.loadBalancerIPs.contains {
            $0 == node.address || behindNAT[$0]?.contains(node.address) == true
        }
    }

    /// For a tunnel or a proxy in front of the Ingress. No other Service may take a port of the machine's loopback.
    private func servesOnLoopback(_ service: ServiceRecord, on node: NodeNetwork) -> Bool {
        ObjectKey(service.namespace, service.name) == IngressContract.service
            && node.balancerRanges.contains { $0.contains(.localhost) }
            && service.exposure.sourceRanges?.contains { $0.contains(.localhost) } != false
            && isBalancer(of: service, node)
    }
}
