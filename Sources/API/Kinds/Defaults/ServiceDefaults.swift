import ResourceModel

/// Of a ServiceSpec. The server allocates addresses and node ports afterwards.
extension JSON {
    var hasNodePorts: Bool { self["type"] == "NodePort" || self["type"] == "LoadBalancer" }

    var isExternallyAccessible: Bool {
        hasNodePorts || self["type"] == "ClusterIP" && self["externalIPs"] != nil
    }

    var hasHealthCheckPort: Bool {
        self["type"] == "LoadBalancer" && self["externalTrafficPolicy"] == "Local"
    }

    /// Such a Service needs no address of any family.
    var isHeadlessWithoutSelector: Bool { self["clusterIP"] == "None" && self["selector"] == nil }

    mutating func setServiceDefaults() {
        self["ports"]?.withItems { ports in
            for index in ports.indices where ports[index]["targetPort"].isUnset {
                ports[index]["targetPort"] = ports[index]["port"]
            }
        }
        if self["sessionAffinity"] == "None" { self["sessionAffinityConfig"] = nil }
        if self["sessionAffinity"] == "ClientIP" {
            setDefault(10_800, at: "sessionAffinityConfig.clientIP.timeoutSeconds")
        }
        if self["type"] != "ExternalName" { setDefault("Cluster", at: "internalTrafficPolicy") }
        if isExternallyAccessible { setDefault("Cluster", at: "externalTrafficPolicy") }
        if self["type"] == "LoadBalancer" { setDefault(true, at: "allocateLoadBalancerNodePorts") }
    }

    mutating func setIPFamilies() {
        guard self["type"] != "ExternalName" else { return }
        if self["clusterIP"] == "None" { setDefault(["None"], at: "clusterIPs") }
        setDefault(
            isHeadlessWithoutSelector ? "RequireDualStack" : "SingleStack", at: "ipFamilyPolicy")
        setDefault(["IPv4"], at: "ipFamilies")
        let families: [JSON] = self["ipFamilies"].list
        if isHeadlessWithoutSelector, self["ipFamilyPolicy"] != "SingleStack", families.count == 1 {
            self["ipFamilies"] = [families[0], families[0] == "IPv4" ? "IPv6" : "IPv4"]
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
                { $0["type"] != "ExternalName" }
            ),
            (["healthCheckNodePort"], { $0.hasHealthCheckPort }),
            (["externalTrafficPolicy"], { $0.isExternallyAccessible }),
            (["allocateLoadBalancerNodePorts"], { $0["type"] == "LoadBalancer" }),
        ]
        for (fields, applies) in groups where applies(old) {
            let stillApplies: Bool = applies(self)
            for field in fields where self[field] == (stillApplies ? nil : old[field]) {
                self[field] = stillApplies ? old[field] : nil
            }
        }
        if self["type"] != "LoadBalancer", self["loadBalancerClass"] == old["loadBalancerClass"] {
            self["loadBalancerClass"] = nil
        }
        if old.hasNodePorts { carryOverNodePorts(from: old["ports"].list) }
    }

    private mutating func carryOverNodePorts(from old: [JSON]) {
        let keeps: Bool = hasNodePorts
        let given: [JSON] = self["ports"].list.compactMap { $0["nodePort"] }
        guard keeps || given.allSatisfy({ number in old.contains { $0["nodePort"] == number } })
        else {
            return
        }
        self["ports"]?.withItems { ports in
            for index in ports.indices {
                let number: JSON? = old.first { $0["name"] == ports[index]["name"] }?["nodePort"]
                if !keeps {
                    ports[index]["nodePort"] = nil
                } else if ports[index]["nodePort"] == nil, let number, !given.contains(number) {
                    ports[index]["nodePort"] = number
                }
            }
        }
    }
}
