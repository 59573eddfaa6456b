internal import Kinds
internal import Objects
internal import Planning
internal import ResourceModel

/// Ingresses: their class, backends, certificates and conflicts.
extension Analyzer {
    func checkIngresses() {
        var classes = ObjectCache()
        _ = classes.replace(with: objects("IngressClass", in: "").map(\.json), resourceVersion: 0)
        let ingresses: [Resource] = (snapshot.lists["Ingress"] ?? []).sorted {
            ($0.creation, $0.key) < ($1.creation, $1.key)
        }
        let entry = ObjectID(
            "Service", IngressContract.service.namespace, IngressContract.service.name)
        let hosts = IngressHosts(
            ingresses.filter { IngressContract.isOurs($0, classes: classes) }, entry: object(entry))
        var routes: [[String]: (ingress: ObjectID, backend: JSON)] = [:]
        for resource in ingresses where !resource.isTerminating {
            let ingress = NetworkingV1.Ingress(resource.json)
            let id = ObjectID(ingress)
            let isBuiltIn: Bool = IngressContract.isOurs(resource, classes: classes)
            checkClass(of: ingress)
            checkCertificates(of: ingress)
            checkConflictEvents(of: ingress)
            // A tenant may not read IngressClasses, and knows the built-in one only by its name.
            let hasBuiltInName: Bool =
                !hasRead("IngressClass", in: "")
                && IngressContract.className(of: resource) == IngressContract.builtInClass
            if isBuiltIn || hasBuiltInName { checkRestrictions(of: resource) }
            if let backend = ingress.spec.defaultBackend {
                check(backend, of: id, isBuiltIn: isBuiltIn)
            }
            for rule: NetworkingV1.IngressRule in ingress.spec.rules {
                let rival: String? = isBuiltIn ? hosts.rival(of: id.namespace, for: rule.host) : nil
                if let rival {
                    report(
                        Finding(
                            id, .hostConflict, "host \(rule.host) belongs to namespace \(rival)"))
                }
                for path in rule.http?.paths ?? [] {
                    check(path.backend, of: id, isBuiltIn: isBuiltIn)
                    // Other controllers give a repeated route a meaning, such as a canary.
                    guard isBuiltIn, rival == nil else { continue }
                    let route: [String] = [rule.host, path.path, "\(path.pathType == "Exact")"]
                    let first = routes[route] ?? (ingress: id, backend: path.backend.json)
                    routes[route] = first
                    guard
                        NetworkingV1.IngressBackend(first.backend).service?.name
                            != path.backend.service?.name
                    else { continue }
                    report(
                        Finding(
                            id, .ruleConflict,
                            "an earlier rule of \(first.ingress.shortName) serves \(rule.host)\(path.path)"
                        ))
                }
            }
        }
    }

    private func checkClass(of ingress: NetworkingV1.Ingress) {
        let id = ObjectID(ingress)
        if let name = ingress.spec.ingressClassName {
            require(ObjectID("IngressClass", "", name), for: id, fields: ["ingressClassName"]) {
                $0.mayBeTransient = true
            }
        }
        // Not every controller publishes an address, so this counts only where no class vouches for one.
        let name: String? = IngressContract.className(of: Resource(ingress.json))
        guard ingress.status.loadBalancer.ingress.isEmpty, age(ingress.creation) > Grace.readiness,
            !objects("IngressClass", in: "").contains(where: { $0.name == name ?? $0.name })
        else { return }
        var finding = Finding(
            id, .noAddress,
            "no ingress controller has given it an address; its class is \(name ?? "not set")")
        finding.explainedBy = [ObjectID("IngressClass", "", name ?? "")]
        report(finding)
    }

    private func check(
        _ backend: NetworkingV1.IngressBackend, of ingress: ObjectID, isBuiltIn: Bool
    ) {
        // AWS's controller takes that port name for an action in an annotation.
        guard let wanted = backend.service, wanted.port.name != "use-annotation",
            let found = require(
                ingress.sibling("Service", wanted.name), for: ingress,
                fields: ["rules", "defaultBackend"])
        else { return }
        let service = CoreV1.Service(found.json)
        guard service.spec.type != "ExternalName" else {
            guard isBuiltIn, !service.spec.externalName.contains(".\(ingress.namespace).svc.")
            else { return }
            return report(
                Finding(
                    ObjectID(service), .invalidBackend,
                    "is an ExternalName, which cannot be a backend of \(ingress.shortName)"))
        }
        let name: String = wanted.port.name
        let ports: [CoreV1.ServicePort] = service.spec.ports
        guard
            let port = ports.first(where: {
                $0.transport == "TCP"
                    && (name.isEmpty ? $0.port == wanted.port.number : $0.name == name)
            })
        else {
            let offered: String = ports.map {
                "\($0.port)/\($0.transport)" + ($0.name.isEmpty ? "" : " (\($0.name))")
            }.joined(separator: ", ")
            var finding = Finding(
                ingress, .wrongServicePort,
                "Service `\(service.name)` has no TCP port `\(name.isEmpty ? String(wanted.port.number) : name)`; it has \(offered)"
            )
            finding.suspects = [
                Suspect(ingress, ["rules", "defaultBackend"]),
                Suspect(ObjectID(service), ["ports"]),
            ]
            finding.nextCommand = "keelson edit " + ingress.arguments
            return report(finding)
        }
        ingressPorts[ObjectID(service), default: []].insert(port.port)
        checkPolicies(from: ingress, isBuiltIn: isBuiltIn, to: service, port)
    }

    private func checkCertificates(of ingress: NetworkingV1.Ingress) {
        let id = ObjectID(ingress)
        let isBeingIssued: Bool =
            age(ingress.creation) < Grace.initialization
            && ingress.metadata.annotations.entries.contains {
                $0.key.hasPrefix("cert-manager.io/")
            }
        for entry: NetworkingV1.IngressTLS in ingress.spec.tls
        where !entry.secretName.isEmpty && !isBeingIssued {
            let secret: ObjectID = id.sibling("Secret", entry.secretName)
            guard require(secret, for: id, fields: ["tls"]) != nil,
                var finding = certificateFinding(secret, hosts: entry.hosts)
            else { continue }
            if let certificate = snapshot.certificates[secret] {
                finding.evidence = [
                    "it is valid from \(certificate.notBefore.text) to \(certificate.notAfter.text)"
                ]
            }
            finding.suspects = [Suspect(secret, ["data"]), Suspect(id, ["tls"])]
            finding.nextCommand =
                "keelson create secret tls \(secret.name.shellQuoted)\(id.namespaceFlag) --cert FILE --key FILE --dry-run=client -o yaml | keelson apply -f -"
            report(finding)
        }
        let secured: [String] = ingress.spec.tls.flatMap { $0.hosts }
        let routed: [String] = ingress.spec.rules.map { $0.host }
        guard !secured.isEmpty, !routed.isEmpty, !routed.contains(""),
            ingress.spec.defaultBackend == nil,
            !secured.contains(where: { name in
                routed.contains { Self.covers(name, $0) || Self.covers($0, name) }
            })
        else { return }
        report(
            Finding(
                id, .hostMismatch,
                "it has TLS for `\(secured[0])`, but its rules are for `\(routed[0])`"))
    }

    private func certificateFinding(_ secret: ObjectID, hosts: [String]) -> Finding? {
        guard let certificate = snapshot.certificates[secret] else {
            return Finding(
                secret, .invalidCertificate,
                "has no PEM certificate and key in tls.crt and tls.key")
        }
        if !certificate.matchesKey {
            return Finding(
                secret, .invalidCertificate, "its key does not belong to its certificate")
        }
        if age(certificate.notAfter) > 0 {
            return Finding(
                secret, .certificateExpired,
                "its certificate expired at \(certificate.notAfter.text)")
        }
        if age(certificate.notBefore) < -60 {
            return Finding(
                secret, .invalidCertificate,
                "its certificate is not valid before \(certificate.notBefore.text)")
        }
        return hosts.first { host in !certificate.names.contains { Self.covers($0, host) } }.map {
            Finding(
                secret, .hostMismatch,
                "its certificate is for \(certificate.names.joined(separator: ", ")), not for `\($0)`"
            )
        } ?? lateRenewal(of: secret)
    }

    /// ACME clients renew when a third of the lifetime is left. From a sixth on, and at most three weeks, that is late.
    private func lateRenewal(of secret: ObjectID) -> Finding? {
        guard let certificate = snapshot.certificates[secret] else { return nil }
        let lifetime: Int64 = certificate.notAfter.seconds - certificate.notBefore.seconds
        guard certificate.notAfter.seconds - snapshot.now.seconds < min(lifetime / 6, 21 * 86_400)
        else { return nil }
        var finding = Finding(
            secret, .certificateExpiring,
            "its certificate expires at \(certificate.notAfter.text), and has not been renewed")
        finding.isLatent = true
        return finding
    }

    private static func covers(_ pattern: String, _ host: String) -> Bool {
        [host, "*" + host.drop { $0 != "." }].contains(pattern.lowercased())
    }

    private func checkRestrictions(of ingress: Resource) {
        let restrictions = IngressRestrictions(of: ingress)
        for secret in [restrictions.settings.passwords, restrictions.settings.backendSecret] {
            if let secret { check(secret, of: ObjectID(ingress)) }
        }
        let unreachable: String? = checkAuthenticator(restrictions.settings.delegation, of: ingress)
        guard let refusal = restrictions.refusal ?? restrictions.invalidPath ?? unreachable else {
            guard let notice = restrictions.ignoredNotice else { return }
            var note = Finding(ObjectID(ingress), .annotationIgnored, notice)
            note.isNote = true
            return report(note)
        }
        var finding = Finding(ObjectID(ingress), .notServed, refusal)
        finding.suspects = [Suspect(finding.object, ["annotations", "rules"])]
        report(finding)
    }

    /// - Returns: why the service of forward authentication is out of the gateway's reach.
    private func checkAuthenticator(_ delegation: IngressDelegation, of ingress: Resource)
        -> String?
    {
        switch delegation.server {
        case .service(let namespace, let name, _)?:
            require(
                ObjectID("Service", namespace, name), for: ObjectID(ingress),
                fields: ["annotations"])
        case .ingress(let host?)? where snapshot.namespace.isEmpty:
            let served: [String] = snapshot.all(NetworkingV1.Ingress.self).flatMap(\.spec.rules)
                .map(\.host)
            guard !served.contains(where: { Self.covers($0, host) }) else { break }
            return
                "The rules respond with 500, because auth-url names \(host), which no Ingress serves. Name a Service, or install Traefik"
        default: break
        }
        return nil
    }

    private func check(_ secret: IngressSecret, of ingress: ObjectID) {
        let id: ObjectID = ingress.sibling("Secret", secret.name)
        guard let found = require(id, for: ingress, fields: ["annotations"]) else { return }
        let hasClientCertificate: Bool =
            secret.use == .backend && CoreV1.Secret(found.json).data["tls.key"] != nil
        let flaw: Finding? = snapshot.secretFlaws[id]?[secret.use].map {
            Finding(id, .notServed, $0)
        }
        guard var finding = flaw ?? (hasClientCertificate ? certificateFinding(id, hosts: []) : nil)
        else { return }
        finding.suspects = [Suspect(id, ["data"]), Suspect(ingress, ["annotations"])]
        report(finding)
    }

    /// A user who sees one namespace learns of a host's owner only from the gateway's Event. That
    /// outlasts its cause, so it counts only while the Ingress still has the host.
    private func checkConflictEvents(of ingress: NetworkingV1.Ingress) {
        guard !snapshot.namespace.isEmpty else { return }
        let hosts: [String] = ingress.spec.rules.map { $0.host }
        let event: CoreV1.Event? = lastEvent(of: ingress) { event in
            event.reason == Finding.Reason.hostConflict.rawValue
                && hosts.contains { $0 == event.message.word(after: "Host ") }
        }
        guard let event else { return }
        var finding = Finding(ObjectID(ingress), .hostConflict, event.message)
        finding.suspects = [Suspect(finding.object, ["rules"])]
        report(finding)
    }
}
