internal import Planning
internal import ResourceModel
internal import ServiceModel

/// Serves LoadBalancer Services on the nodes' own addresses, by listing those as their ingress.
/// Services with a `loadBalancerClass` are left to their controller.
struct LoadBalancerPlanner: Planner {
    static let name: String = "service-lb-controller"
    static let reads: [GroupVersionKind] = [.service, .node]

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
            if let rival = Self.rival(of: service, in: observed) {
                plan.append(
                    .warning(
                        "PortInUse",
                        "A port of this Service is used on the nodes by \(rival.key)",
                        about: service, by: Self.name))
            } else {
                wanted = Set(observed[.node].all.compactMap(Self.address)).sorted()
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

    private static func isOurs(_ service: Resource) -> Bool {
        service.json["spec"]["type"] == "LoadBalancer"
            && service.json["spec"]["loadBalancerClass"].stringValue == nil
    }

    private static func ingress(of service: Resource) -> [JSON] {
        service.json["status"]["loadBalancer"]["ingress"].arrayValue ?? []
    }

    /// The Service that has one of this one's ports. One that is already served keeps its ports;
    /// among the others the oldest comes first.
    private static func rival(of service: Resource, in observed: Observed) -> Resource? {
        func rank(_ service: Resource) -> (Int, WallTime, ObjectKey) {
            (ingress(of: service).isEmpty ? 1 : 0, service.creation, service.key)
        }
        var owners: [String: Resource] = [:]
        for other in observed[.service].all(where: isOurs).sorted(by: { rank($0) < rank($1) }) {
            let ports: [String] = (other.json["spec"]["ports"].arrayValue ?? []).map {
                "\($0["port"].integerValue ?? 0)/\($0["protocol"].stringValue ?? "TCP")"
            }
            let owner: Resource? = ports.compactMap { owners[$0] }.first
            if other.key == service.key { return owner }
            if owner == nil { for port in ports { owners[port] = other } }
        }
        return nil
    }

    private static func address(of node: Resource) -> String? {
        let status: JSON? = node.json["status"]
        let isReady: Bool = (status["conditions"].arrayValue ?? []).contains {
            $0["type"] == "Ready" && $0["status"] == "True"
        }
        let entry: JSON? = status["addresses"].arrayValue?.first { $0["type"] == "InternalIP" }
        guard isReady, node.labels[exclusionLabel] == nil,
            let address = IPv4Address(entry["address"].stringValue ?? ""), !address.isLoopback
        else { return nil }
        return "\(address)"
    }
}
