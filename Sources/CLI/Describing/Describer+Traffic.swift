internal import Objects
internal import ResourceModel

/// Endpoints, Ingresses and NetworkPolicies.
extension Describer {
    mutating func writeEndpoints() {
        writeName()
        writeLabelsAndAnnotations()
        line(0, "Subsets:")
        for subset in CoreV1.Endpoints(object).subsets {
            for (title, addresses) in [
                ("Addresses", subset.addresses), ("NotReadyAddresses", subset.notReadyAddresses),
            ] {
                pair(1, title, addresses.map(\.ip).joined(separator: ",").or("<none>"))
            }
            if !subset.ports.isEmpty {
                line(1, "Ports:")
                table(
                    2, ["Name", "Port", "Protocol"],
                    subset.ports.map { [$0.name.or("<unset>"), "\($0.port)", $0.protocol] })
            }
            put("\n")
        }
    }

    mutating func writeIngress() {
        let ingress = NetworkingV1.Ingress(object)
        let fallback: String = ingress.spec.defaultBackend.map(text) ?? "<default>"
        let addresses: [String] = ingress.status.loadBalancer.ingress.map { $0.ip.or($0.hostname) }
        pair(0, "Name", ingress.name)
        labels("Labels", ingress.labels)
        pair(0, "Namespace", ingress.namespace)
        pair(0, "Address", Set(addresses).sorted().joined(separator: ","))
        pair(0, "Ingress Class", ingress.spec.ingressClassName ?? "<none>")
        pair(0, "Default backend", fallback)
        let certificates: [NetworkingV1.IngressTLS] = ingress.spec.tls
        if !certificates.isEmpty { line(0, "TLS:") }
        for entry in certificates {
            let hosts: String = entry.hosts.joined(separator: ",")
            line(
                1,
                entry.secretName.isEmpty
                    ? "SNI routes " + hosts : "\(entry.secretName) terminates \(hosts)")
        }
        line(0, "Rules:")
        table(1, ["Host", "Path", "Backends"], [])
        let rules: [NetworkingV1.IngressRule] = ingress.spec.rules.filter { $0.http != nil }
        for rule in rules {
            cells(1, [rule.host.or("*"), ""])
            for path in rule.http?.paths ?? [] {
                cells(2, ["", path.path + " ", text(of: path.backend)])
            }
        }
        if rules.isEmpty { cells(1, ["*", "*", fallback]) }
        annotations("Annotations", ingress.metadata.annotations.json)
    }

    private func text(of backend: NetworkingV1.IngressBackend) -> String {
        guard let wanted = backend.service else {
            return backend.resource.map {
                "APIGroup: \($0.apiGroup ?? "<none>"), Kind: \($0.kind), Name: \($0.name)"
            } ?? ""
        }
        let name: String = "\(wanted.name):\(wanted.port.name.or("\(wanted.port.number)"))"
        let failure: String? =
            subject.failures[.namespaceEndpointSlices] ?? subject.failures[.namespaceServices]
        guard failure == nil,
            let service = subject.related[.namespaceServices]?.map(CoreV1.Service.init).first(
                where: { $0.name == wanted.name })
        else {
            return
                "\(name) (<error: \(failure ?? "services \(GoText.quoted(wanted.name)) not found")>)"
        }
        let port: CoreV1.ServicePort? = service.spec.ports.first {
            wanted.port.name.isEmpty ? $0.port == wanted.port.number : $0.name == wanted.port.name
        }
        let slices: [JSON] = (subject.related[.namespaceEndpointSlices] ?? []).filter {
            Resource($0).labels["kubernetes.io/service-name"].stringValue == wanted.name
        }
        return "\(name) (\(endpoints(ofPort: port?.name ?? "", in: slices)))"
    }

    mutating func writeNetworkPolicy() {
        let policy = NetworkingV1.NetworkPolicy(object)
        writeName()
        let created: String = Timestamp.text(seconds: policy.creation.seconds)
        pair(0, "Created on", "\(created.prefix(10)) \(created.dropLast().suffix(8)) +0000 UTC")
        writeLabelsAndAnnotations()
        line(0, "Spec:")
        let pods: String =
            policy.spec.podSelector.isAbsent ? "" : policy.spec.podSelector.json.selectorText
        line(
            1,
            "PodSelector:     "
                + pods.or("<none> (Allowing the specific traffic to all pods in this namespace)"))
        write(policy.spec.ingress.map { ($0.ports, $0.from) }, type: "Ingress", of: policy)
        write(policy.spec.egress.map { ($0.ports, $0.to) }, type: "Egress", of: policy)
        line(1, "Policy Types: " + policy.spec.policyTypes.joined(separator: ", ").or("<none>"))
    }

    private mutating func write(
        _ rules: [(
            ports: [NetworkingV1.NetworkPolicyPort], peers: [NetworkingV1.NetworkPolicyPeer]
        )],
        type: String, of policy: NetworkingV1.NetworkPolicy
    ) {
        let direction: String = type.lowercased()
        let (title, side): (String, String) =
            type == "Ingress" ? ("From:", "source") : ("To:", "destination")
        guard policy.spec.policyTypes.contains(type) else {
            return line(1, "Not affecting \(direction) traffic")
        }
        line(1, "Allowing \(direction) traffic:")
        if rules.isEmpty {
            line(2, "<none> (Selected pods are isolated for \(direction) connectivity)")
        }
        for (index, rule) in rules.enumerated() {
            if index > 0 { line(2, "----------") }
            if rule.ports.isEmpty { line(2, "To Port: <any> (traffic allowed to all ports)") }
            for port in rule.ports {
                let first: String = port.port?.plain ?? "<nil>"
                let range: String = port.endPort.map { " Range: \(first)-\($0)" } ?? ": \(first)"
                line(2, "To Port\(range)/\(port.protocol ?? "TCP")")
            }
            if rule.peers.isEmpty { line(2, "\(title) <any> (traffic not restricted by \(side))") }
            for peer in rule.peers {
                line(2, title)
                for case (let name, let selector?) in [
                    ("Namespace", peer.namespaceSelector), ("Pod", peer.podSelector),
                ] {
                    line(3, "\(name)Selector: " + selector.json.selectorText.or("<none>"))
                }
                guard let block = peer.ipBlock else { continue }
                line(3, "IPBlock:")
                line(4, "CIDR: " + block.cidr)
                line(4, "Except: " + block.except.joined(separator: ", "))
            }
        }
    }
}
