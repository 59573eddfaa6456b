internal import Primitives
internal import ResourceModel
internal import ServiceModel

/// Allocates the node ports of a Service. Pure.
enum NodePorts {
    private static let range: ClosedRange<Int64> =
        Int64(ClusterNetwork.nodePorts.lowerBound)...Int64(ClusterNetwork.nodePorts.upperBound)

    /// The node ports that a Service's spec names.
    static func named(in spec: JSON?) -> Set<Int64> {
        let ports: [JSON?] = (spec["ports"].arrayValue ?? []).map { $0["nodePort"] }
        return Set((ports + [spec["healthCheckNodePort"]]).compactMap(number))
    }

    /// Whether `spec` lacks a node port, or names one that `old` did not have.
    static func needAllocation(_ spec: JSON?, old: JSON?) -> Bool {
        !named(in: spec).isSubset(of: named(in: old)) || lacksHealthCheckPort(spec)
            || allocatesPorts(spec)
                && (spec["ports"].arrayValue ?? []).contains { number($0["nodePort"]) == nil }
    }

    /// Checks the node ports that a Service asks for, and fills in the others.
    /// - Parameter taken: those of other Services.
    /// - Returns: what is wrong with the ports it asks for.
    static func allocate(
        in service: inout JSON, old: JSON?, taken: Set<Int64>
    ) throws(APIFailure) -> [FieldError] {
        let spec: JSON? = service["spec"]
        var ports: [JSON] = spec["ports"].arrayValue ?? []
        let kept: Set<Int64> = named(in: old["spec"])
        let asked: [(path: String, value: JSON?)] =
            ports.indices.map { ("spec.ports[\($0)].nodePort", ports[$0]["nodePort"]) }
            + [("spec.healthCheckNodePort", spec["healthCheckNodePort"])]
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
        var used: Set<Int64> = taken.union(named(in: spec))
        // A Service that is deleted and applied again gets the same ports if they are still free.
        var hasher: StableHasher = StableHasher()
        for field in ["namespace", "name"] {
            hasher.combine(Bytes((service["metadata"][field].stringValue ?? "").utf8))
        }
        for index in ports.indices
        where allocatesPorts(spec) && number(ports[index]["nodePort"]) == nil {
            // TCP and UDP on one port share their node port, as in Kubernetes.
            let twin: JSON? = ports.first {
                $0["port"] == ports[index]["port"] && number($0["nodePort"]) != nil
            }
            if let shared = twin["nodePort"] {
                ports[index]["nodePort"] = shared
            } else {
                ports[index]["nodePort"] = .integer(try take(from: hasher.value, &used))
            }
        }
        if !ports.isEmpty { service["spec"]["ports"] = .array(ports) }
        if lacksHealthCheckPort(spec) {
            let before: Int64? = number(old["spec"]["healthCheckNodePort"])
            if let before {
                service["spec"]["healthCheckNodePort"] = .integer(before)
            } else {
                service["spec"]["healthCheckNodePort"] = .integer(
                    try take(from: hasher.value, &used))
            }
        }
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

    private static func allocatesPorts(_ spec: JSON?) -> Bool {
        spec["type"] == "NodePort"
            || spec["type"] == "LoadBalancer" && spec["allocateLoadBalancerNodePorts"] != false
    }

    private static func lacksHealthCheckPort(_ spec: JSON?) -> Bool {
        spec["type"] == "LoadBalancer" && spec["externalTrafficPolicy"] == "Local"
            && number(spec["healthCheckNodePort"]) == nil
    }

    /// Zero stands for no port.
    private static func number(_ value: JSON?) -> Int64? {
        value.integerValue == 0 ? nil : value.integerValue
    }
}
