internal import Planning
internal import ResourceModel
internal import ServiceModel

extension ServiceRecord {
    /// A Service as it is to be served; nil while it has no address.
    init?(service: Resource, slices: ObjectCache, node: Resource? = nil) {
        let spec: JSON? = service.json["spec"]
        let form: Form
        if spec["type"] == "ExternalName" {
            form = .external(spec["externalName"].stringValue ?? "")
        } else if spec["clusterIP"] == "None" {
            form = .headless
        } else if let address = IPv4Address(spec["clusterIP"].stringValue ?? "") {
            form = .virtual(address)
        } else {
            return nil
        }
        let ports: [ServicePort] = (spec["ports"].arrayValue ?? []).compactMap { port in
            guard let number = Self.port(port["port"]) else { return nil }
            return ServicePort(
                name: port["name"].stringValue ?? "",
                protocol: PortProtocol(rawValue: port["protocol"].stringValue ?? "TCP") ?? .tcp,
                number: number)
        }
        self.init(
            namespace: service.namespace, name: service.name, form: form, ports: ports,
            endpoints: Self.endpoints(of: service, in: slices), shares: Self.shares(of: service))
        if spec["sessionAffinity"] == "ClientIP" {
            let timeout: JSON? = spec["sessionAffinityConfig"]["clientIP"]["timeoutSeconds"]
            affinitySeconds = Int(min(timeout.integerValue ?? 10_800, 86_400))
        }
        exposure = Self.exposure(of: service)
        // Traffic shares come before distance.
        if let node, spec["trafficDistribution"] != nil, shares.isEmpty {
            exposure.preferred = Self.preferred(
                in: Self.slices(of: service, in: slices), from: node)
        }
    }

    /// Hints count if every ready endpoint has them, and some name this node, or else its zone.
    private static func preferred(in slices: [Resource], from node: Resource) -> Set<IPv4Address> {
        let ready: [JSON] = slices.flatMap { $0.json["endpoints"].arrayValue ?? [] }.filter {
            $0["conditions"]["ready"] != false
        }
        let places: [(String, JSON?)] = [("forNodes", .string(node.name)), ("forZones", node.zone)]
        for (hint, place) in places where ready.allSatisfy({ $0["hints"][hint] != nil }) {
            let near: [JSON] = ready.filter {
                $0["hints"][hint].arrayValue?.contains { $0["name"] == place } == true
            }
            if !near.isEmpty { return Set(near.compactMap(address)) }
        }
        return []
    }

    private static func address(of endpoint: JSON) -> IPv4Address? {
        IPv4Address((endpoint["addresses"].arrayValue ?? []).first.stringValue ?? "")
    }

    private static func slices(of service: Resource, in slices: ObjectCache) -> [Resource] {
        slices.matching(
            LabelSelector([.init("kubernetes.io/service-name", .equals, [service.name])]),
            in: service.namespace)
    }

    private static func port(_ number: JSON?) -> UInt16? {
        number.integerValue == 0 ? nil : number.integerValue.flatMap { UInt16(exactly: $0) }
    }

    private static func exposure(of service: Resource) -> ServiceExposure {
        let spec: JSON? = service.json["spec"]
        var exposure: ServiceExposure = ServiceExposure()
        for entry in spec["ports"].arrayValue ?? [] {
            exposure.nodePorts[entry["name"].stringValue ?? ""] = port(entry["nodePort"])
        }
        exposure.externalIPs = (spec["externalIPs"].arrayValue ?? []).compactMap {
            IPv4Address($0.stringValue ?? "")
        }
        exposure.isExternalLocal = spec["externalTrafficPolicy"] == "Local"
        exposure.isInternalLocal = spec["internalTrafficPolicy"] == "Local"
        guard spec["type"] == "LoadBalancer" else { return exposure }
        let ingress: [JSON] = service.json["status"]["loadBalancer"]["ingress"].arrayValue ?? []
        exposure.loadBalancerIPs = ingress.filter { $0["ipMode"] != "Proxy" }.compactMap {
            IPv4Address($0["ip"].stringValue ?? "")
        }
        var ranges: [String] = (spec["loadBalancerSourceRanges"].arrayValue ?? []).compactMap {
            $0.stringValue
        }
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

    private static func endpoints(of service: Resource, in slices: ObjectCache) -> [Endpoint] {
        let publishesAll: Bool = service.json["spec"]["publishNotReadyAddresses"] == true
        var endpoints: Set<Endpoint> = []
        for slice in Self.slices(of: service, in: slices) {
            let group: String = slice.labels[EndpointSlicePlanner.groupLabel].stringValue ?? ""
            var ports: [String: UInt16] = [:]
            for entry in slice.json["ports"].arrayValue ?? [] {
                ports[entry["name"].stringValue ?? ""] = port(entry["port"])
            }
            for endpoint in slice.json["endpoints"].arrayValue ?? [] {
                guard publishesAll || endpoint["conditions"]["ready"] != false,
                    let address = address(of: endpoint)
                else { continue }
                endpoints.insert(
                    Endpoint(
                        address: address, hostname: endpoint["hostname"].stringValue,
                        ports: ports, group: group))
            }
        }
        return endpoints.sorted { $0.address < $1.address }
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
