internal import Kinds
internal import Planning
internal import ResourceModel
internal import ServiceModel

/// Serves LoadBalancer Services on the nodes' own addresses, by listing those as their ingress.
/// Services with a `loadBalancerClass`, or with an address from another controller, are left alone.
/// A node on which a port is reserved (`ReservedPorts`) is not listed.
struct LoadBalancerPlanner: Planner {
    static let name: String = "service-lb-controller"
    static let reads: [GroupVersionKind] = [.service, .node, .coreNamespace]

    var apiPort: UInt16 = 6_443

    /// Its message lists the addresses that this planner has written, to tell them from another controller's.
    private static let conditionType: String = "keelson.dev/ServedByNodes"
    private static let exclusionLabel: String =
        "node.kubernetes.io/exclude-from-external-load-balancers"

    func keys(affectedBy object: Resource, in observed: Observed) -> [ObjectReference] {
        guard object.kind != .coreNamespace || object.holdsSettings else { return [] }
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
        let present: [String] = Self.addresses(of: service)
        var (wanted, conditions): ([String], Conditions) = ([], Conditions(service))
        if Self.isOurs(service), !observed.isDisabled(.loadBalancer) {
            guard !Self.isTakenOver(service, in: observed) else { return plan }
            let problem: String?
            (wanted, problem) = placement(of: service, in: observed)
            if let problem {
                plan.append(.warning("PortInUse", problem, about: service, by: Self.name))
            }
            guard !wanted.isEmpty || !present.isEmpty else { return plan }
            conditions.set(
                Self.conditionType, wanted.isEmpty ? "False" : "True", "NodeAddresses",
                Self.summary(wanted), at: now)
        } else {
            if spec.type == "LoadBalancer", Self.written(on: service) != Self.summary(present) {
                wanted = present
            }
            conditions.remove(Self.conditionType)
        }
        guard present != wanted || conditions.list != Conditions(service).list else { return plan }
        var status = CoreV1.ServiceStatus(conditions.status(of: service))
        if present != wanted {
            status.loadBalancer = .with { balancer in
                for address in wanted { balancer.ingress.append(.with { $0.ip = address }) }
            }
        }
        plan.append(
            .updateStatus(reference, status: status.json, resourceVersion: service.resourceVersion))
        return plan
    }

    /// Whether another controller has replaced this planner's addresses with one that no node has.
    static func isTakenOver(_ service: Resource, in observed: Observed) -> Bool {
        let present: [String] = addresses(of: service)
        guard let written = written(on: service), written != summary(present) else { return false }
        return !Set(present).isSubset(
            of: observed[.node].all.flatMap { Node($0.json).status.addresses.map(\.address) })
    }

    private static func written(on service: Resource) -> String? {
        Conditions(service).condition(conditionType)?.message
    }

    private static func summary(_ addresses: [String]) -> String {
        addresses.isEmpty ? "none" : addresses.prefix(10).joined(separator: ", ")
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
        let hasOwnProxy: Bool = !observed.isDisabled(.serviceProxy)
        for node in observed[.node].all.sorted(by: { $0.name > $1.name }) {
            let own: [String] = Self.addresses(of: Node(node.json), hasOwnProxy: hasOwnProxy)
            guard !own.isEmpty else { continue }
            let reserved: ReservedPorts = ReservedPorts(
                annotation: node.annotation(ReservedPorts.annotation))
            if let port = Self.ports(of: service).first(where: reserved.contains) {
                problem =
                    "A program listens on port \(port) of node \(node.name), which is left out"
            } else {
                addresses.formUnion(own)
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

    private static func addresses(of service: Resource) -> [String] {
        CoreV1.Service(service.json).status.loadBalancer.ingress.map {
            $0.ip.isEmpty ? $0.hostname : $0.ip
        }
    }

    /// The Service that has one of this one's ports. One that is already served keeps its ports;
    /// among the others the oldest comes first.
    private func rival(of service: Resource, in observed: Observed) -> Resource? {
        func rank(_ service: Resource) -> (Int, WallTime, ObjectKey) {
            (Self.addresses(of: service).isEmpty ? 1 : 0, service.creation, service.key)
        }
        var owners: [String: Resource] = [:]
        let others: [Resource] = observed[.service].all {
            Self.isOurs($0) && clusterPort(of: $0) == nil && !Self.isTakenOver($0, in: observed)
        }
        for other in others.sorted(by: { rank($0) < rank($1) }) {
            let ports: [String] = Self.ports(of: other)
            let owner: Resource? = ports.compactMap { owners[$0] }.first
            if other.key == service.key { return owner }
            if owner == nil { for port in ports { owners[port] = other } }
        }
        return nil
    }

    /// Behind NAT, packets for the external address arrive at the internal one. From release 0.5.0 on a node
    /// serves both if the external one is listed. Earlier nodes and kube-proxy serve only what is listed.
    private static func addresses(of node: Node, hasOwnProxy: Bool) -> [String] {
        guard node.isReady, node.labels[exclusionLabel] == nil,
            let inner = node.address("InternalIP")
        else { return [] }
        guard let outer = node.address("ExternalIP") else { return [inner] }
        let release = node.status.nodeInfo.kubeletVersion.firstMatch(
            of: #/\+(\d+)\.(\d+)\..*-keelson/#)
        let servesBoth: Bool = release.map { (Int($0.1) ?? 0, Int($0.2) ?? 0) >= (0, 5) } ?? false
        return servesBoth && hasOwnProxy ? [outer] : [outer, inner]
    }
}

extension Node {
    /// Its first IPv4 address of a type, unless that is on loopback.
    func address(_ type: String) -> String? {
        status.addresses.first { $0.type == type && IPv4Address($0.address)?.isLoopback == false }?
            .address
    }
}
