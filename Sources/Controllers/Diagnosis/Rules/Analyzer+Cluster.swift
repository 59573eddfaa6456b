internal import Objects
internal import ResourceModel

/// Cluster-scoped objects: nodes, webhooks, aggregated APIs and namespaces.
extension Analyzer {
    func checkNodes() {
        for node in snapshot.all(Node.self) {
            let id = ObjectID(node)
            let ready = MetaV1.Condition(Conditions(node)["Ready"] ?? .null)
            if !node.isReady {
                lostNodes.insert(node.name)
                var finding = Finding(
                    id, .nodeNotReady,
                    "not ready".detailed(ready.message.isEmpty ? ready.reason : ready.message))
                if ready.status == "Unknown", !snapshot.isStockKubernetes {
                    finding.message +=
                        " Check its machine and Keelson's log there, or run: keelson node remove \(node.name)"
                }
                finding.since = ready.lastTransitionTime
                finding.suspects = []
                report(finding)
            }
            // What a silent node reported last may be out of date.
            let pressures: [(Finding.Reason, String)] = [
                (.diskPressure, "disk space"), (.memoryPressure, "memory"),
                (.pidPressure, "process IDs"),
            ]
            for (type, resource) in pressures
            where ready.status != "Unknown" && Conditions(node).isTrue(type.rawValue) {
                var finding = Finding(
                    id, type,
                    "low on \(resource), so it evicts pods and takes no new ones. Free \(resource) there"
                )
                finding.suspects = []
                report(finding)
            }
            if let network = node.condition("NetworkUnavailable", is: "True"), node.isReady {
                report(
                    Finding(id, .networkUnavailable, "has no pod network".detailed(network.message))
                )
            }
        }
    }

    func checkAPIExtensions() {
        for configuration in snapshot.webhookConfigurations {
            let id = ObjectID(configuration)
            for webhook in configuration.webhooks where webhook.failurePolicy != "Ignore" {
                guard let target = webhook.clientConfig.service else { continue }
                let service = ObjectID("Service", target.namespace, target.name)
                guard let found = require(service, for: id, fields: ["webhooks"]),
                    lacksEndpoints(service),
                    backends(of: CoreV1.Service(found.json)).allSatisfy(\.workload.isIdle)
                else { continue }
                var finding = Finding(
                    id, .webhookUnavailable,
                    "webhook \(webhook.name) refuses every request, because \(service) has no ready endpoints"
                )
                finding.explainedBy = [service]
                finding.suspects =
                    [Suspect(id, ["webhooks"])]
                    + graph.needs(of: service).map { Suspect($0, ["replicas"]) }
                report(finding)
            }
        }
        if let (namespace, message) = snapshot.admissionFailure {
            let home = ObjectID("Namespace", "", namespace)
            let id: ObjectID = snapshot.webhookConfiguration(namedIn: message) ?? home
            graph.link(home, needs: id)
            var finding = Finding(
                id, .webhookFailing,
                "no pod can be created in namespace \(namespace): \(message). Start that webhook, or delete its configuration"
            )
            finding.explainedBy = [id]
            finding.suspects = [Suspect(id, ["webhooks"])]
            report(finding)
        }
        for api in snapshot.lists["APIService"] ?? [] {
            guard let failure = api.condition("Available", is: "False"),
                age(failure.lastTransitionTime) > Grace.readiness
            else { continue }
            var finding = Finding(
                ObjectID(api), .apiUnavailable, "is not available".detailed(failure.message))
            if let service = ApiregistrationV1.APIService(api.json).spec.service {
                graph.link(
                    finding.object, needs: ObjectID("Service", service.namespace, service.name))
            }
            finding.explainedBy = [finding.object]
            report(finding)
        }
    }

    func checkNamespaces() {
        for namespace in objects("Namespace", in: "")
        where age(namespace.metadata.deletionTimestamp) > Grace.initialization {
            var finding = Finding(
                ObjectID(namespace), .stuckTerminating, "its deletion does not finish")
            finding.evidence = Conditions(namespace).list.map { MetaV1.Condition($0) }.filter {
                $0.status == "True"
            }.map(\.message)
            finding.suspects = []
            report(finding)
        }
    }
}

extension ClusterSnapshot {
    /// The mutating ones too, which have the same fields for calling a webhook.
    var webhookConfigurations: [AdmissionregistrationV1.ValidatingWebhookConfiguration] {
        ["MutatingWebhookConfiguration", "ValidatingWebhookConfiguration"].flatMap {
            lists[$0] ?? []
        }.map { .init($0.json) }
    }

    func webhookConfiguration(namedIn message: String) -> ObjectID? {
        let name: String? = message.word(after: "webhook \"")
        return webhookConfigurations.first { $0.webhooks.contains { $0.name == name } }.map {
            ObjectID($0)
        }
    }
}
