internal import Planning
internal import ResourceModel
internal import ServiceModel

/// Serves LoadBalancer Services on the nodes' own addresses, by listing those as their ingress.
/// Services with a `loadBalancerClass` are left to their controller. A node on which a port is
/// reserved (`ReservedPorts`) is not listed.
struct LoadBalancerPlanner: Planner {
    static let name: String = "service-lb-controller"
    static let reads: [GroupVersionKind] = [.service, .node]

    var apiPort: UInt16 = 6_443

    private static let exclusionLabel: String =
        "node.kubernetes.io/exclude-from-external-load-balancers"

    func keys(affectedBy object: Resource, in observed: Observed) -> [ObjectReference] {
        if object.kind == .service, !Self.isOurs(object) { return [object.reference] }
        // A Service that changes or goes may free a port for another.
        return observed[.service].all(where: Self.isOurs).map(\.reference)
    }

    func plan(_ reference: ObjectReference, in observed: Observed, at now: WallTime) -> Plan {
        var plan: Plan = Plan()
        guard let service = observed.object(reference), !service.isTerminating else { return plan }
        let spec: CoreV1.ServiceSpec = CoreV1.Service(service.json).spec
        if spec.type == "NodePort", spec.ports.contains(where: { $0.nodePort == 0 }) {
            // Stored before node ports were allocated. The API server fills them in on any write.
            plan.append(.guardedPatch(of: service, .emptyObject))
            return plan
        }
        let present: [String] = Self.ingress(of: service).map(\.ip)
        var wanted: [String] = []
        if Self.isOurs(service) {
            let problem: String?
            (wanted, problem) = placement(of: service, in: observed)
            if let problem {
                plan.append(.warning("PortInUse", problem, about: service, by: Self.name))
            }
        } else if spec.type == "LoadBalancer" {
            return plan
        }
        guard present != wanted else { return plan }
        var status: CoreV1.ServiceStatus = CoreV1.Service(service.json).status
        status.loadBalancer = .with { balancer in
            for address in wanted { balancer.ingress.append(.with { $0.ip = address }) }
        }
        plan.append(
            .updateStatus(reference, status: status.json, resourceVersion: service.resourceVersion))
        return plan
    }

    /// The addresses that serve a Service, and why others do not.
    private func placement(of service: Resource, in observed: Observed) -> ([String], String?) {
        if let port = clusterPort(of: service) {
            return ([], "Port \(port) is reserved for the cluster on every node")
        }
        if let rival = rival(of: service, in: observed) {
            return ([], "A port of this Service is used on the nodes by \(rival.key)")
        }
        var addresses: Set<String> = []
        var problem: String?
        for node in observed[.node].all.sorted(by: { $0.name > $1.name }) {
            guard let address = Self.address(of: node) else { continue }
            let reserved: ReservedPorts = ReservedPorts(
                annotation: node.annotation(ReservedPorts.annotation))
            if let port = Self.ports(of: service).first(where: reserved.contains) {
                problem =
                    "A program listens on port \(port) of node \(node.name), which is left out"
            } else {
                addresses.insert(address)
            }
        }
        return (addresses.sorted(), problem)
    }

    private func clusterPort(of service: Resource) -> String? {
        Self.ports(of: service).first {
            ReservedPorts.cluster.contains($0) || $0 == ReservedPorts.name(apiPort, "TCP")
        }
    }

    private static func ports(of service: Resource) -> [String] {
        CoreV1.Service(service.json).spec.ports.map {
            ReservedPorts.name(Int64($0.port), $0.transport)
        }
    }

    private static func isOurs(_ service: Resource) -> Bool {
        let spec: CoreV1.ServiceSpec = CoreV1.Service(service.json).spec
        return spec.type == "LoadBalancer" && spec.loadBalancerClass == nil
    }

    private static func ingress(of service: Resource) -> [CoreV1.LoadBalancerIngress] {
        CoreV1.Service(service.json).status.loadBalancer.ingress
    }

    /// The Service that has one of this one's ports. One that is already served keeps its ports;
    /// among the others the oldest comes first.
    private func rival(of service: Resource, in observed: Observed) -> Resource? {
        func rank(_ service: Resource) -> (Int, WallTime, ObjectKey) {
            (Self.ingress(of: service).isEmpty ? 1 : 0, service.creation, service.key)
        }
        var owners: [String: Resource] = [:]
        let others: [Resource] = observed[.service].all {
            Self.isOurs($0) && clusterPort(of: $0) == nil
        }
        for other in others.sorted(by: { rank($0) < rank($1) }) {
            let ports: [String] = Self.ports(of: other)
            let owner: Resource? = ports.compactMap { owners[$0] }.first
            if other.key == service.key { return owner }
            if owner == nil { for port in ports { owners[port] = other } }
        }
        return nil
    }

    private static func address(of node: Resource) -> String? {
        let entry: CoreV1.NodeAddress? = Node(node.json).status.addresses.first {
            $0.type == "InternalIP"
        }
        guard Node(node.json).isReady, node.labels[exclusionLabel] == nil,
            let address = IPv4Address(entry?.address ?? ""), !address.isLoopback
        else { return nil }
        return "\(address)"
    }
}
