package import ResourceModel

extension KindDefinition {
    /// Names and addresses for pods that offer something.
    package static let service = KindDefinition(
        "core.v1.Service",
        columns: [
            .text("Type", at: "spec.type", "The type of the Service."),
            .text("Cluster-IP", at: "spec.clusterIP", absent: "<none>", "Its address."),
            .shown("External-IP", "Its addresses outside the cluster.") { $0.externalAddresses },
            .shown("Port(s)", "The ports that it offers.") { $0.servicePorts },
            .age,
            .shown("Selector", priority: 1, "The pod selector.") {
                $0.value(at: "spec.selector").labelText
            },
        ],
        strategy: Strategy(
            setDefaults: { $0["spec"]?.setServiceDefaults() },
            prepareForCreate: { object in
                object["status"] = ["loadBalancer": [:]]
                object["spec"]?.setIPFamilies()
            },
            prepareForUpdate: { object, old in
                object["spec"]?.carryOver(from: old["spec"] ?? [:])
                BuiltInService.handOver(&object, from: old)
                object["spec"]?.setIPFamilies()
                if object["spec"]["type"] != "LoadBalancer", old["spec"]["type"] == "LoadBalancer" {
                    object["status"]["loadBalancer"] = [:]
                }
            },
            validate: { object, old in
                Findings.collect { findings in
                    if old == nil {
                        findings.form(
                            "metadata.name", object.value(at: "metadata.name"), .dns1123Label)
                    }
                    findings.serviceSpec(object["spec"])
                    if let old { findings.serviceUpdate(object, old) }
                }
            },
            selectableFields: { object in
                ["spec.clusterIP", "spec.type"].map {
                    ($0, object.value(at: $0).stringValue ?? "")
                }
            },
            allowsCreateOnUpdate: true
        ).warningOfSCTP)
}

extension Strategy {
    fileprivate var warningOfSCTP: Strategy {
        var strategy: Strategy = self
        strategy.warnings = { object, old in
            let ports: [JSON] = object["spec"]["ports"].list
            guard ports != old["spec"]["ports"].list else { return [] }
            return ports.indices.filter { ports[$0]["protocol"] == "SCTP" }.map {
                "spec.ports[\($0)].protocol: Keelson forwards SCTP only on the pod network, on "
                    + "nodes whose kernel tracks SCTP connections, and is not tested with it"
            }
        }
        return strategy
    }
}

extension JSON {
    fileprivate var servicePorts: String {
        let ports = value(at: "spec.ports").arrayValue ?? []
        let texts = ports.map { port in
            let node = port["nodePort"].integerValue ?? 0
            return "\(port["port"].integerValue ?? 0)\(node > 0 ? ":\(node)" : "")"
                + "/\(port["protocol"].stringValue ?? "TCP")"
        }
        return texts.isEmpty ? "<none>" : texts.joined(separator: ",")
    }

    fileprivate var externalAddresses: String {
        let fixed = (value(at: "spec.externalIPs").arrayValue ?? []).compactMap(\.stringValue)
        switch value(at: "spec.type").stringValue {
        case "ExternalName": return value(at: "spec.externalName").stringValue ?? "<none>"
        case "LoadBalancer":
            let ingress = value(at: "status.loadBalancer.ingress").arrayValue ?? []
            let given = ingress.compactMap { $0["ip"].stringValue ?? $0["hostname"].stringValue }
            let all = given + fixed
            return all.isEmpty ? "<pending>" : all.joined(separator: ",")
        default: return fixed.isEmpty ? "<none>" : fixed.joined(separator: ",")
        }
    }
}
