internal import Objects
import ResourceModel

/// Of a ServiceSpec. The server allocates addresses and node ports afterwards.
extension JSON {
    private var service: CoreV1.ServiceSpec {
        get { CoreV1.ServiceSpec(self) }
        set { self = newValue.json }
    }

    var hasNodePorts: Bool { service.type == "NodePort" || service.type == "LoadBalancer" }

    var isExternallyAccessible: Bool {
        hasNodePorts || service.type == "ClusterIP" && !service.externalIPs.isEmpty
    }

    var hasHealthCheckPort: Bool {
        service.type == "LoadBalancer" && service.externalTrafficPolicy == "Local"
    }

    /// Such a Service needs no address of any family.
    var isHeadlessWithoutSelector: Bool {
        service.clusterIP == "None" && (service.selector as StringMap).isAbsent
    }

    mutating func setServiceDefaults() {
        var ports: [CoreV1.ServicePort] = service.ports
        for (index, port) in ports.enumerated() where port.targetPort.isUnset {
            ports[index].targetPort = .integer(Int64(port.port))
        }
        if !ports.isEmpty { service.ports = ports }
        if service.sessionAffinity == "None" { service.sessionAffinityConfig = nil }
        if service.sessionAffinity == "ClientIP" {
            setDefault(10_800, at: "sessionAffinityConfig.clientIP.timeoutSeconds")
        }
        if service.type != "ExternalName" { setDefault("Cluster", at: "internalTrafficPolicy") }
        if isExternallyAccessible { setDefault("Cluster", at: "externalTrafficPolicy") }
        if service.type == "LoadBalancer" { setDefault(true, at: "allocateLoadBalancerNodePorts") }
    }

    mutating func setIPFamilies() {
        guard service.type != "ExternalName" else { return }
        if service.clusterIP == "None" { setDefault(["None"], at: "clusterIPs") }
        setDefault(
            isHeadlessWithoutSelector ? "RequireDualStack" : "SingleStack", at: "ipFamilyPolicy")
        setDefault(["IPv4"], at: "ipFamilies")
        let families: [String] = service.ipFamilies
        if isHeadlessWithoutSelector, service.ipFamilyPolicy != "SingleStack", families.count == 1 {
            service.ipFamilies = [families[0], families[0] == "IPv4" ? "IPv6" : "IPv4"]
        }
    }

    /// Keeps what the server had filled in and the client left out, and drops what the client left
    /// unchanged although the new type has no use for it.
    mutating func carryOver(from old: JSON) {
        let groups: [(fields: [String], applies: (JSON) -> Bool)] = [
            (
                [
                    "clusterIP", "clusterIPs", "ipFamilies", "ipFamilyPolicy",
                    "internalTrafficPolicy",
                ],
                { $0.service.type != "ExternalName" }
            ),
            (["healthCheckNodePort"], { $0.hasHealthCheckPort }),
            (["externalTrafficPolicy"], { $0.isExternallyAccessible }),
            (["allocateLoadBalancerNodePorts"], { $0.service.type == "LoadBalancer" }),
        ]
        for (fields, applies) in groups where applies(old) {
            let stillApplies: Bool = applies(self)
            for field in fields where self[field] == (stillApplies ? nil : old[field]) {
                self[field] = stillApplies ? old[field] : nil
            }
        }
        if service.type != "LoadBalancer",
            service.loadBalancerClass == old.service.loadBalancerClass
        {
            service.loadBalancerClass = nil
        }
        if old.hasNodePorts { carryOverNodePorts(from: old.service.ports) }
    }

    private mutating func carryOverNodePorts(from old: [CoreV1.ServicePort]) {
        var ports: [CoreV1.ServicePort] = service.ports
        let given = Set(ports.map(\.nodePort)).subtracting([0])
        guard !ports.isEmpty, hasNodePorts || given.isSubset(of: old.map(\.nodePort)) else {
            return
        }
        for (index, port) in ports.enumerated() {
            let number: Int = old.first { $0.name == port.name }?.nodePort ?? 0
            if !hasNodePorts {
                ports[index][optional: \.nodePort] = nil
            } else if port.nodePort == 0, number != 0, !given.contains(number) {
                ports[index].nodePort = number
            }
        }
        service.ports = ports
    }
}
