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
        let spec: JSON? = service.json["spec"]
        let ports: [JSON] = spec["ports"].arrayValue ?? []
        if spec["type"] == "NodePort",
            ports.contains(where: { $0["nodePort"].integerValue ?? 0 == 0 })
        {
            // Stored before node ports were allocated. The API server fills them in on any write.
            plan.append(.guardedPatch(of: service, .emptyObject))
            return plan
        }
        let present: [JSON] = Self.ingress(of: service)
        var wanted: [String] = []
        if Self.isOurs(service) {
            let problem: String?
            (wanted, problem) = placement(of: service, in: observed)
            if let problem {
                plan.append(.warning("PortInUse", problem, about: service, by: Self.name))
            }
        } else if spec["type"] == "LoadBalancer" {
            return plan
        }
        guard present.map({ $0["ip"].stringValue ?? "" }) != wanted else { return plan }
        var status: JSON = service.json["status"] ?? .emptyObject
        let ingress: [JSON] = wanted.map { ["ip": .string($0)] }
        status["loadBalancer"] = wanted.isEmpty ? .emptyObject : ["ingress": .array(ingress)]
        plan.append(
            .updateStatus(reference, status: status, resourceVersion: service.resourceVersion))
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
        (service.json["spec"]["ports"].arrayValue ?? []).map {
            ReservedPorts.name($0["port"].integerValue ?? 0, $0["protocol"].stringValue ?? "TCP")
        }
    }

    private static func isOurs(_ service: Resource) -> Bool {
        service.json["spec"]["type"] == "LoadBalancer"
            && service.json["spec"]["loadBalancerClass"].stringValue == nil
    }

    private static func ingress(of service: Resource) -> [JSON] {
        service.json["status"]["loadBalancer"]["ingress"].arrayValue ?? []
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
        let status: JSON? = node.json["status"]
        let entry: JSON? = status["addresses"].arrayValue?.first { $0["type"] == "InternalIP" }
        guard Node(node.json).isReady, node.labels[exclusionLabel] == nil,
            let address = IPv4Address(entry["address"].stringValue ?? ""), !address.isLoopback
        else { return nil }
        return "\(address)"
    }
}
