internal import Planning
internal import ResourceModel
internal import ServiceModel

/// What each network mode does with the fields of a ServiceSpec, so that none is accepted and
/// silently ignored. docs/reference/compatibility/pod-fields.md lists the same rows.
package enum ServiceFieldSupport {
    package struct Row: Sendable {
        /// Below `spec`. It covers the fields below it.
        package let path: String
        /// Where it is not honoured, the Service gets a Warning event.
        package let isHonouredOnLoopback: Bool
        package let isHonouredInPodNetwork: Bool
        /// Values that every mode honours.
        fileprivate let neutral: [JSON]
    }

    private static func rows(
        loopback: Bool, podNetwork: Bool, _ paths: String, unless neutral: JSON...
    ) -> [Row] {
        paths.split(whereSeparator: \.isWhitespace).map {
            Row(
                path: String($0), isHonouredOnLoopback: loopback,
                isHonouredInPodNetwork: podNetwork, neutral: neutral)
        }
    }

    package static let table: [Row] = [
        rows(
            loopback: true, podNetwork: true,
            """
            clusterIP clusterIPs externalName internalTrafficPolicy ipFamilies ipFamilyPolicy
            ports.appProtocol ports.name ports.port ports.targetPort publishNotReadyAddresses
            selector sessionAffinity sessionAffinityConfig trafficDistribution
            """),
        rows(loopback: false, podNetwork: true, "type", unless: "ClusterIP", "ExternalName"),
        rows(loopback: false, podNetwork: true, "ports.protocol", unless: "TCP"),
        rows(loopback: false, podNetwork: true, "externalTrafficPolicy", unless: "Cluster"),
        rows(
            loopback: false, podNetwork: true,
            """
            allocateLoadBalancerNodePorts externalIPs healthCheckNodePort loadBalancerClass
            loadBalancerSourceRanges ports.nodePort
            """, unless: true),
        rows(loopback: false, podNetwork: false, "loadBalancerIP"),
    ].flatMap { $0 }
}

/// Tells users, by events, which fields of a Service have no effect.
struct ServiceFieldPlanner: Planner {
    static let name: String = "service-controller"
    static let reads: [GroupVersionKind] = [.service, .coreNamespace]

    let mode: ClusterNetwork.Mode

    func keys(affectedBy object: Resource, in observed: Observed) -> [ObjectReference] {
        object.kind != .service || warnings(about: object, in: observed).isEmpty
            ? [] : [object.reference]
    }

    func plan(_ reference: ObjectReference, in observed: Observed, at now: WallTime) -> Plan {
        var plan: Plan = Plan()
        guard let service = observed.object(reference) else { return plan }
        for (reason, message) in warnings(about: service, in: observed) {
            plan.append(.warning(reason, message, about: service, by: Self.name))
        }
        return plan
    }

    private func warnings(about service: Resource, in observed: Observed) -> [(
        reason: String, message: String
    )] {
        let spec: CoreV1.ServiceSpec = CoreV1.Service(service.json).spec
        // Such a Service is only a name in DNS, which is the same in both modes.
        let isNameOnly: Bool = spec.type == "ExternalName" || spec.clusterIP == "None"
        var warnings: [(reason: String, message: String)] = []
        var unserved: [String] = []
        for row in ServiceFieldSupport.table where !row.isHonouredOnLoopback {
            var values: [JSON] = [spec.json[row.path]].compactMap { $0 }
            if row.path.hasPrefix("ports.") {
                let name: String = String(row.path.dropFirst("ports.".count))
                values = spec.ports.compactMap { $0.json[name] }
            }
            let unset: [JSON] = row.neutral + [.null, "", [], 0]
            guard let value = values.first(where: { !unset.contains($0) }) else { continue }
            if !row.isHonouredInPodNetwork {
                // Another load balancer may read it.
                if row.path == "loadBalancerIP",
                    spec.loadBalancerClass != nil || observed.isDisabled(.loadBalancer)
                {
                    continue
                }
                warnings.append(("FieldIgnored", "spec.\(row.path) is ignored"))
            } else if mode == .loopback, !isNameOnly {
                unserved.append(row.path + (value.stringValue.map { " " + $0 } ?? ""))
            }
        }
        for name in ["topology-mode", "topology-aware-hints"].map({ "service.kubernetes.io/" + $0 })
        where service.annotation(name)?.lowercased() == "auto" {
            warnings.append(
                ("FieldIgnored", "The annotation \(name) is ignored; use spec.trafficDistribution"))
        }
        for address in spec.externalIPs where address.contains(":") {
            warnings.append(
                (
                    "FieldIgnored",
                    "The external IP \(address) is not served, because Services are IPv4 only"
                ))
        }
        guard !unserved.isEmpty else { return warnings }
        let message: String =
            "Not served in loopback mode: \(unserved.joined(separator: ", ")). "
            + "This needs the pod network (--runtime containerd)"
        return warnings + [("NeedsPodNetwork", message)]
    }
}
