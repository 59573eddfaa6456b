package import ResourceModel

extension KindDefinition {
    package static let endpoints: KindDefinition = KindDefinition(
        "core.v1.Endpoints",
        columns: [.shown("Endpoints", "Ready addresses and ports.") { $0.endpointsText }, .age],
        strategy: Strategy(allowsCreateOnUpdate: true))

    package static let ingress: KindDefinition = KindDefinition(
        "networking.v1.Ingress",
        columns: [
            .text("Class", at: "spec.ingressClassName", absent: "<none>", "The IngressClass."),
            .shown("Hosts", "Hosts that its rules match.") { object in
                let hosts: [String] = object["spec"]["rules"].list.compactMap {
                    $0["host"].stringValue
                }
                return hosts.isEmpty ? "*" : hosts.shortList
            },
            .shown("Address", "Addresses of its load balancer.") { object in
                object.value(at: "status.loadBalancer.ingress").list
                    .map { ($0["ip"] ?? $0["hostname"]).string }.sorted().joined(separator: ",")
            },
            .shown("Ports", "Ports that it serves.") {
                $0["spec"]["tls"] == nil ? "80" : "80, 443"
            },
            .age,
        ],
        strategy: Strategy(prepareForCreate: { $0["status"] = ["loadBalancer": [:]] }))

    package static let ingressClass: KindDefinition = KindDefinition(
        "networking.v1.IngressClass",
        columns: [
            .text("Controller", at: "spec.controller", "The controller that implements it."),
            .shown("Parameters", "The object with the controller's settings.") { object in
                guard let found = object["spec"]["parameters"] else { return "<none>" }
                return "\(GroupName(found["kind"].string, group: found["apiGroup"].string))/"
                    + found["name"].string
            },
            .age,
        ])

    package static let networkPolicy: KindDefinition = KindDefinition(
        "networking.v1.NetworkPolicy",
        columns: [
            .shown("Pod-Selector", "Selects the pods that it applies to.") {
                $0["spec"]["podSelector"].selectorText
            },
            .age,
        ])

    static let ipAddress: KindDefinition = KindDefinition(
        "networking.v1.IPAddress",
        columns: [
            .shown("ParentRef", "The object that has the address.") { object in
                let parent: JSON? = object["spec"]["parentRef"]
                let resource: GroupName = GroupName(
                    parent["resource"].string, group: parent["group"].string)
                return ["\(resource)", parent["namespace"].string, parent["name"].string]
                    .filter { !$0.isEmpty }.joined(separator: "/")
            }
        ],
        strategy: Strategy(
            validate: { object, _ in
                Findings.collect { $0.format("metadata.name", object["metadata"]["name"], .ip) }
            }, nameIsPathSegment: true))

    static let serviceCIDR: KindDefinition = KindDefinition(
        "networking.v1.ServiceCIDR",
        columns: [.joined("CIDRs", at: "spec.cidrs", "Its address ranges."), .age])
}

extension JSON {
    fileprivate var endpointsText: String {
        let texts: [String] = self["subsets"].list.flatMap { subset -> [String] in
            let addresses: [String] = subset["addresses"].list.map { $0["ip"].string }
            guard let ports = subset["ports"].arrayValue else { return addresses }
            return ports.flatMap { port in
                addresses.map {
                    ($0.contains(":") ? "[\($0)]" : $0) + ":\(port["port"].integerValue ?? 0)"
                }
            }
        }
        return self["subsets"] == nil ? "<none>" : texts.isEmpty ? "" : texts.shortList
    }
}
