internal import Planning
internal import ResourceModel
package import ServiceModel
internal import ServiceRules

/// Where NetworkPolicies let a pod connect. The node asks before it connects on the pod's behalf,
/// since the kernel lets the node's own connections pass.
package struct EgressPolicy: Sendable {
    let pod: Resource
    let policies: NetworkPolicies
    let services: ObjectCache
    let slices: ObjectCache
    let network: NodeNetwork
    /// Those at which node ports are served.
    let nodeAddresses: Set<IPv4Address>
    let routes: (any RoutePolicy)?

    /// The pod may have no address yet. No other pod ever has this one.
    private var standIn: IPv4Address { network.subnet.first }

    /// Whether a policy restricts where it connects.
    package var isIsolated: Bool { egress != nil }

    private var egress: [PodIsolation.Allowance]? {
        policies.isolation(of: [(standIn, pod)]).egress[standIn]
    }

    /// Whether the pod's own policies allow a TCP connection.
    /// - Parameter address: nil for one that is unknown, or not IPv4.
    package func mayLeave(to address: IPv4Address?, port: UInt16) -> Bool {
        guard let egress else { return true }
        let targets: [(IPv4Address?, UInt16)] =
            address.flatMap { endpoints(at: $0, port: port) } ?? [(address, port)]
        // A Service without endpoints is allowed only by a rule for every address.
        return (targets.isEmpty ? [(nil, port)] : targets).allSatisfy { address, port in
            egress.contains { $0.allows(address, port: port) }
        }
    }

    /// Whether the policies of every pod that a TCP connection could end at admit the pod. The
    /// gateway takes the node for its client, so its own listeners count as closed.
    package func mayEnter(_ address: IPv4Address, port: UInt16) -> Bool {
        guard policies.policies.count > 0 else { return true }
        let targets: [(IPv4Address, UInt16)] =
            endpoints(at: address, port: port) ?? [(address, port)]
        return !targets.isEmpty
            && targets.allSatisfy { address, port in
                guard network.cluster.pods.contains(address) else { return true }
                let found: [NetworkPolicies.Subject] = policies.subjects {
                    Pod($0).address == "\(address)"
                }
                var view: NetworkPolicies = policies
                view.newcomer = (standIn, pod)
                return !found.isEmpty
                    && view.isolation(of: found).ingress[address]?
                        .contains { $0.allows(standIn, port: port) } != false
            }
    }

    /// Nil if the destination is no Service's.
    private func endpoints(at address: IPv4Address, port: UInt16) -> [(IPv4Address, UInt16)]? {
        var found: [(IPv4Address, UInt16)]?
        for service in services.all {
            guard let record = ServiceRecord(service: service, slices: slices) else { continue }
            let exposure: ServiceExposure = record.exposure
            let isOwn: Bool =
                record.form == .virtual(address)
                || (exposure.externalIPs + exposure.loadBalancerIPs).contains(address)
                // A node that is listed by its external address serves its internal one too.
                || (nodeAddresses.contains(address)
                    && exposure.loadBalancerIPs.contains(where: nodeAddresses.contains))
            for entry in record.ports where entry.protocol == .tcp {
                let isNodePort: Bool =
                    exposure.nodePorts[entry.name] == port && nodeAddresses.contains(address)
                guard isNodePort || (isOwn && entry.number == port) else { continue }
                let targets: [(IPv4Address, UInt16)] = (record.endpoints + exposure.terminating)
                    .compactMap { endpoint in
                        endpoint.ports[entry.name].map { (endpoint.address, $0) }
                    }
                // Where the gateway routes by the request, it could lead to any pod.
                guard !targets.isEmpty, !IngressContract.isEntry(service),
                    routes?.isNamespaceEntry(service) != true
                else { return [] }
                found = (found ?? []) + targets
            }
        }
        return found
    }
}

extension PodIsolation.Allowance {
    fileprivate func allows(_ address: IPv4Address?, port: UInt16) -> Bool {
        peers.map { address.map($0.contains) ?? false } ?? true
            && ports.map { $0.transport == .tcp && $0.numbers.contains(port) } ?? true
    }
}
