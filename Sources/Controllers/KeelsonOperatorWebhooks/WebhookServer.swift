internal import KeelsonOperator
internal import KeelsonWebhooks
internal import Primitives

/// Serves an operator's webhooks, and registers them with the API server.
package final class WebhookServer: WebhookServing {
    private let webhooks: WebhookSet
    private let listener: WebhookListener
    private let name: String
    private let namespace: String

    package init(
        _ webhooks: WebhookSet, name: String, address: String, target: String,
        secretNamespace: String, watching namespace: String
    ) throws {
        self.webhooks = webhooks
        self.name = namespace.isEmpty ? name : "\(name).\(namespace)"
        self.namespace = namespace
        do {
            listener = try WebhookListener(
                name: name, address: address, target: target, secretNamespace: secretNamespace
            ) {
                await webhooks.respond(to: $0, at: $1)
            }
        } catch {
            throw OperatorError("\(error)")
        }
    }

    package func start(_ client: KubernetesClient) async throws {
        try await listener.start(client.discovery.client)
    }

    package func stop() { listener.stop() }

    package func completed(_ given: JSON) -> JSON {
        guard given["spec"]["versions"][1] != nil else { return given }
        var definition: JSON = given
        definition["spec"]["conversion"] = [
            "strategy": "Webhook",
            "webhook": [
                "conversionReviewVersions": ["v1"],
                "clientConfig": listener.clientConfig("/convert"),
            ],
        ]
        return definition
    }

    package func register(_ client: KubernetesClient) async throws {
        for (isMutating, kind, path) in [
            (true, "Mutating", "/mutate"), (false, "Validating", "/validate"),
        ] {
            var rules: [JSON] = []
            for served in Set(webhooks.admission.filter { $0.isMutating == isMutating }.map(\.kind))
                .sorted(by: { "\($0)" < "\($1)" })
            {
                let resource: String = BytePath(
                    try await client.discovery.path(served, namespace: "")
                ).name
                rules.append([
                    "operations": ["CREATE", "UPDATE"], "apiGroups": [.string(served.group)],
                    "apiVersions": [.string(served.version)], "resources": [.string(resource)],
                ])
            }
            var webhook: JSON = [
                "name": .string("\(name).operator.keelson.dev"),
                "clientConfig": listener.clientConfig(path),
                "rules": .array(rules),
                "sideEffects": "None", "admissionReviewVersions": ["v1"],
            ]
            if !namespace.isEmpty {
                webhook["namespaceSelector"] = [
                    "matchLabels": ["kubernetes.io/metadata.name": .string(namespace)]
                ]
            }
            // Also without rules, which ends those of an earlier version of the operator.
            try await client.apply([
                "apiVersion": "admissionregistration.k8s.io/v1",
                "kind": .string(kind + "WebhookConfiguration"),
                "metadata": ["name": .string(name)], "webhooks": rules.isEmpty ? [] : [webhook],
            ])
        }
    }

}
