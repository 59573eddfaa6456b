internal import Objects
internal import Primitives
internal import ResourceModel
internal import ServiceModel

/// Allocates the node ports of a Service. Pure.
enum NodePorts {
    private static let range: ClosedRange<Int64> =
        Int64(ClusterNetwork.nodePorts.lowerBound)...Int64(ClusterNetwork.nodePorts.upperBound)

    /// The node ports that a Service's spec names.
    static func named(in json: JSON?) -> Set<Int64> {
        let spec = CoreV1.ServiceSpec(json ?? .null)
        return Set((spec.ports.map(\.nodePort) + [spec.healthCheckNodePort]).compactMap(number))
    }

    /// Whether `spec` lacks a node port, or names one that `old` did not have.
    static func needAllocation(_ json: JSON?, old: JSON?) -> Bool {
        let spec = CoreV1.ServiceSpec(json ?? .null)
        return !named(in: json).isSubset(of: named(in: old)) || lacksHealthCheckPort(spec)
            || allocatesPorts(spec) && spec.ports.contains { $0.nodePort == 0 }
    }

    /// Checks the node ports that a Service asks for, and fills in the others.
    /// - Parameter taken: those of other Services.
    /// - Returns: what is wrong with the ports it asks for.
    static func allocate(
        in object: inout JSON, old: JSON?, taken: Set<Int64>
    ) throws(APIFailure) -> [FieldError] {
        var service = CoreV1.Service(object)
        let spec: CoreV1.ServiceSpec = service.spec
        let before: CoreV1.ServiceSpec = CoreV1.Service(old ?? .null).spec
        var ports: [CoreV1.ServicePort] = spec.ports
        let kept: Set<Int64> = named(in: before.json)
        let asked: [(path: String, value: Int)] =
            ports.indices.map { ("spec.ports[\($0)].nodePort", ports[$0].nodePort) }
            + [("spec.healthCheckNodePort", spec.healthCheckNodePort)]
        let errors: [FieldError] = asked.compactMap { path, value in
            guard let port = number(value), !kept.contains(port) else { return nil }
            if taken.contains(port) {
                return .invalid(path, .integer(port), "provided port is already allocated")
            }
            if range.contains(port) { return nil }
            return .invalid(
                path, .integer(port),
                "provided port is not in the valid range. The range of valid ports is "
                    + "\(range.lowerBound)-\(range.upperBound)")
        }
        guard errors.isEmpty else { return errors }
        var used: Set<Int64> = taken.union(named(in: spec.json))
        // A Service that is deleted and applied again gets the same ports if they are still free.
        var hasher: StableHasher = StableHasher()
        for part in [service.namespace, service.name] { hasher.combine(Bytes(part.utf8)) }
        for index in ports.indices where allocatesPorts(spec) && ports[index].nodePort == 0 {
            // TCP and UDP on one port share their node port, as in Kubernetes.
            if let twin = ports.first(where: { $0.port == ports[index].port && $0.nodePort != 0 }) {
                ports[index].nodePort = twin.nodePort
            } else {
                ports[index].nodePort = Int(try take(from: hasher.value, &used))
            }
        }
        if !ports.isEmpty { service.spec.ports = ports }
        if lacksHealthCheckPort(spec) {
            service.spec.healthCheckNodePort =
                before.healthCheckNodePort != 0
                ? before.healthCheckNodePort : Int(try take(from: hasher.value, &used))
        }
        object = service.json
        return []
    }

    private static func take(from place: UInt64, _ used: inout Set<Int64>) throws(APIFailure)
        -> Int64
    {
        // The lowest ports are the ones that manifests name, so they are allocated last.
        let spared: Int64 = 86
        let count: Int64 = Int64(range.count) - spared
        let start: Int64 = Int64(place % UInt64(count))
        for step in 0..<Int64(range.count) {
            let offset: Int64 = step < count ? spared + (start + step) % count : step - count
            if used.insert(range.lowerBound + offset).inserted { return range.lowerBound + offset }
        }
        throw .internalError("failed to allocate a nodePort: range is full")
    }

    private static func allocatesPorts(_ spec: CoreV1.ServiceSpec) -> Bool {
        spec.type == "NodePort"
            || spec.type == "LoadBalancer" && spec.allocateLoadBalancerNodePorts != false
    }

    private static func lacksHealthCheckPort(_ spec: CoreV1.ServiceSpec) -> Bool {
        spec.type == "LoadBalancer" && spec.externalTrafficPolicy == "Local"
            && spec.healthCheckNodePort == 0
    }

    /// Zero stands for no port.
    private static func number(_ value: Int) -> Int64? { value == 0 ? nil : Int64(value) }
}
