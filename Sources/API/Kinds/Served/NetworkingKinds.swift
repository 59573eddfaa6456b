internal import Objects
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
                let rules: [NetworkingV1.IngressRule] = NetworkingV1.Ingress(object).spec.rules
                let hosts: [String] = rules.map(\.host).filter { !$0.isEmpty }
                return hosts.isEmpty ? "*" : hosts.shortList
            },
            .shown("Address", "Addresses of its load balancer.") { object in
                NetworkingV1.Ingress(object).status.loadBalancer.ingress
                    .map { $0.ip.isEmpty ? $0.hostname : $0.ip }.sorted().joined(separator: ",")
            },
            .shown("Ports", "Ports that it serves.") {
                NetworkingV1.Ingress($0).spec.tls.isEmpty ? "80" : "80, 443"
            },
            .age,
        ],
        strategy: Strategy(prepareForCreate: {
            $0[as: NetworkingV1.Ingress.self].status = .with {
                $0.loadBalancer = .init(.emptyObject)
            }
        }).warningOfAnnotations)

    package static let ingressClass: KindDefinition = KindDefinition(
        "networking.v1.IngressClass",
        columns: [
            .text("Controller", at: "spec.controller", "The controller that implements it."),
            .shown("Parameters", "The object with the controller's settings.") { object in
                guard let found = NetworkingV1.IngressClass(object).spec.parameters else {
                    return "<none>"
                }
                return "\(GroupName(found.kind, group: found.apiGroup ?? ""))/" + found.name
            },
            .age,
        ])

    package static let networkPolicy: KindDefinition = KindDefinition(
        "networking.v1.NetworkPolicy",
        columns: [
            .shown("Pod-Selector", "Selects the pods that it applies to.") {
                JSON?(NetworkingV1.NetworkPolicy($0).spec.podSelector.json).selectorText
            },
            .age,
        ])

    static let ipAddress: KindDefinition = KindDefinition(
        "networking.v1.IPAddress",
        columns: [
            .shown("ParentRef", "The object that has the address.") { object in
                let parent: NetworkingV1.ParentReference =
                    NetworkingV1.IPAddress(object).spec.parentRef ?? .absent
                return [
                    "\(GroupName(parent.resource, group: parent.group))", parent.namespace,
                    parent.name,
                ]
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
        let subsets: [CoreV1.EndpointSubset] = CoreV1.Endpoints(self).subsets
        let texts: [String] = subsets.flatMap { subset -> [String] in
            let addresses: [String] = subset.addresses.map(\.ip)
            guard !subset.ports.isEmpty else { return addresses }
            return subset.ports.flatMap { port in
                addresses.map {
                    ($0.contains(":") ? "[\($0)]" : $0) + ":\(port.port)"
                }
            }
        }
        return subsets.isEmpty ? "<none>" : texts.isEmpty ? "" : texts.shortList
    }
}
