internal import Planning
internal import ResourceModel
internal import ServiceModel

extension ServiceRecord {
    /// A Service as it is to be served; nil while it has no address.
    init?(service: Resource, slices: ObjectCache, node: Resource? = nil, nodeName: String? = nil) {
        let spec: CoreV1.ServiceSpec = CoreV1.Service(service.json).spec
        let form: Form
        if spec.type == "ExternalName" {
            form = .external(spec.externalName)
        } else if spec.clusterIP == "None" {
            form = .headless
        } else if let address = IPv4Address(spec.clusterIP) {
            form = .virtual(address)
        } else {
            return nil
        }
        let ports: [ServicePort] = spec.ports.compactMap { port in
            guard let number = Self.port(port.port) else { return nil }
            return ServicePort(
                name: port.name, protocol: PortProtocol(rawValue: port.transport) ?? .tcp,
                number: number)
        }
        let (ready, terminating) = Self.endpoints(of: service, in: slices, on: nodeName)
        self.init(
            namespace: service.namespace, name: service.name, form: form, ports: ports,
            endpoints: ready, shares: Self.shares(of: service))
        if spec.sessionAffinity == "ClientIP" {
            let timeout: Seconds? = spec.sessionAffinityConfig?.clientIP?.timeoutSeconds
            affinitySeconds = min(timeout?.count ?? 10_800, 86_400)
        }
        exposure = Self.exposure(of: service)
        if exposure.isExternalLocal || exposure.isInternalLocal
            || ports.contains(where: { port in ready.allSatisfy { $0.ports[port.name] == nil } })
        {
            exposure.terminating = terminating
        }
        // Traffic shares come before distance.
        if let node, spec.trafficDistribution != nil, shares.isEmpty {
            exposure.preferred = Self.preferred(
                in: Self.slices(of: service, in: slices), from: node)
        }
    }

    /// Hints count if every ready endpoint has them, and some name this node, or else its zone.
    private static func preferred(in slices: [DiscoveryV1.EndpointSlice], from node: Resource)
        -> Set<IPv4Address>
    {
        let ready: [DiscoveryV1.Endpoint] = slices.flatMap(\.endpoints).filter {
            $0.conditions.ready != false
        }
        let places: [(String?, (DiscoveryV1.Endpoint) -> [String])] = [
            (node.name, { $0.hints?.forNodes.map(\.name) ?? [] }),
            (node.zone.stringValue, { $0.hints?.forZones.map(\.name) ?? [] }),
        ]
        for case (let place?, let hints) in places
        where !ready.contains(where: { hints($0).isEmpty }) {
            let near: [DiscoveryV1.Endpoint] = ready.filter { hints($0).contains(place) }
            if !near.isEmpty { return Set(near.compactMap(address)) }
        }
        return []
    }

    private static func address(of endpoint: DiscoveryV1.Endpoint) -> IPv4Address? {
        IPv4Address(endpoint.addresses.first ?? "")
    }

    private static func slices(of service: Resource, in slices: ObjectCache) -> [DiscoveryV1
        .EndpointSlice]
    {
        slices.matching(
            LabelSelector([.init("kubernetes.io/service-name", .equals, [service.name])]),
            in: service.namespace
        ).map { DiscoveryV1.EndpointSlice($0.json) }
    }

    private static func port(_ number: Int?) -> UInt16? {
        number == 0 ? nil : number.flatMap { UInt16(exactly: $0) }
    }

    private static func exposure(of object: Resource) -> ServiceExposure {
        let service = CoreV1.Service(object.json)
        let spec: CoreV1.ServiceSpec = service.spec
        var exposure: ServiceExposure = ServiceExposure()
        for entry in spec.ports { exposure.nodePorts[entry.name] = port(entry.nodePort) }
        exposure.externalIPs = spec.externalIPs.compactMap { IPv4Address($0) }
        exposure.isExternalLocal = spec.externalTrafficPolicy == "Local"
        exposure.isInternalLocal = spec.internalTrafficPolicy == "Local"
        guard spec.type == "LoadBalancer" else { return exposure }
        exposure.loadBalancerIPs = service.status.loadBalancer.ingress
            .filter { $0.ipMode != "Proxy" }.compactMap { IPv4Address($0.ip) }
        var ranges: [String] = spec.loadBalancerSourceRanges
        if ranges.isEmpty,
            let text = service.annotation("service.beta.kubernetes.io/load-balancer-source-ranges")
        {
            ranges = text.split(separator: ",").map { String($0) }
        }
        guard !ranges.isEmpty else { return exposure }
        // A range that is not IPv4 admits no IPv4 client; it must not lift the restriction.
        exposure.sourceRanges = ranges.compactMap { text in
            let parts: [Substring] = text.split { $0 == "/" || $0 == " " }
            guard parts.count == 2, let address = IPv4Address(parts[0]), let bits = Int(parts[1])
            else { return nil }
            return IPv4Range(address, prefixBits: bits)
        }
        return exposure
    }

    private static func endpoints(of service: Resource, in slices: ObjectCache, on node: String?)
        -> (ready: [Endpoint], terminating: [Endpoint])
    {
        let publishesAll: Bool = CoreV1.Service(service.json).spec.publishNotReadyAddresses
        var (ready, terminating): (Set<Endpoint>, Set<Endpoint>) = ([], [])
        for slice in Self.slices(of: service, in: slices) {
            let group: String = slice.labels[EndpointSlicePlanner.groupLabel].stringValue ?? ""
            var ports: [String: UInt16] = [:]
            for entry in slice.ports { ports[entry.name ?? ""] = port(entry.port) }
            for endpoint in slice.endpoints {
                guard let address = address(of: endpoint) else { continue }
                var found = Endpoint(
                    address: address, hostname: endpoint.hostname, ports: ports, group: group)
                if let node { found.isLocal = endpoint.nodeName.map { $0 == node } }
                if publishesAll || endpoint.conditions.ready != false {
                    ready.insert(found)
                } else if endpoint.conditions.terminating == true,
                    endpoint.conditions.serving != false
                {
                    terminating.insert(found)
                }
            }
        }
        return (
            ready.sorted { $0.address < $1.address }, terminating.sorted { $0.address < $1.address }
        )
    }

    private static func shares(of service: Resource) -> [String: Int] {
        guard let text = service.annotation(EndpointSlicePlanner.trafficAnnotation) else {
            return [:]
        }
        // With a malformed annotation all pods are equal.
        let json: JSON = (try? JSON(parsing: Array(text.utf8))) ?? .emptyObject
        var shares: [String: Int] = [:]
        for member in json.objectValue?.members ?? [] {
            shares[member.name] = member.value.integerValue.map { Int(clamping: $0) }
        }
        return shares
    }
}

extension Resource {
    var zone: JSON? { labels["topology.kubernetes.io/zone"] }
}
