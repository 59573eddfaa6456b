internal import APIClient
internal import ClusterConnection
internal import HealthPages
internal import KeelsonWebhooks
internal import Logging
internal import ModelControllers
internal import ModelKinds
internal import ModelPlanning
internal import ModelRouting
internal import NIOCore
internal import Planning
internal import Reconciliation
internal import ResourceModel
internal import StockServing

/// Each replica serves the webhooks, and the leader runs the planners.
extension ModelContainer {
    func runController() async throws {
        let name: String = Installation.name
        let transport: ClusterTransport = try ClusterTransport { log.warning("\($0)") }
        let client: ObjectClient = ObjectClient(transport, manager: name)
        let admission: ModelAdmission = ModelAdmission()
        let installation = Installation(settings)
        let webhooks = try WebhookListener(
            name: name, address: "\(anyAddress):\(Installation.webhookPort)",
            target: "\(name)/\(name)", secretNamespace: name
        ) { request, path in
            if let refusal = installation.refusal(
                ofNamespace: request["namespace"].stringValue ?? "")
            {
                return ModelAdmission.refusal(APIFailure(403, .forbidden, refusal))
            }
            if path == "/validate", let refusal = await Self.refusal(ofAuthor: request, client) {
                return ModelAdmission.refusal(refusal)
            }
            return admission.respond(to: request, mutates: path == "/mutate")
        }
        try await webhooks.start(client)
        try await publishAuthority(of: webhooks, client)
        _ = try await HealthServer.start(host: anyAddress, port: PodRole.healthPort) { _ in
            (200, "ok")
        }
        let (stopping, stop): (AsyncStream<Void>, AsyncStream<Void>.Continuation) =
            AsyncStream.makeStream()
        try await first {
            var lease: LeaderElection.Settings = LeaderElection.Settings(
                name: name, identity: podName)
            lease.namespace = name
            await LeaderElection(lease, client: client, clockwork: .ofMachine, log: log)
                .run(until: stopping) { leadership in
                    await withDiscardingTaskGroup { group in
                        for namespace in installation.namespaces.isEmpty
                            ? [""] : installation.namespaces
                        {
                            group.addTask {
                                await lead(in: namespace, through: transport, leadership)
                            }
                        }
                    }
                }
            // The API server may not know yet that this replica is leaving.
            try await Task.sleep(for: .seconds(3))
        } _: {
            try await first(of: termination) {
                while true {
                    try await Task.sleep(for: .seconds(10))
                    do { try await publishAuthority(of: webhooks, client) } catch {
                        log.warning(
                            "failed to publish the webhooks' CA", metadata: ["reason": "\(error)"])
                    }
                }
            }
            stop.finish()
            try await Task.sleep(for: .seconds(20))
        }
    }

    private static func refusal(ofAuthor request: JSON?, _ client: ObjectClient) async
        -> APIFailure?
    {
        guard let review = ModelAdmission.accessReview(of: request) else { return nil }
        do throws(APIFailure) {
            let verdict: JSON = try await client.call(
                APIRequest(
                    "POST", "/apis/authorization.k8s.io/v1/subjectaccessreviews",
                    contentType: "application/json", body: review.encoded))
            guard !AuthorizationV1.SubjectAccessReview(verdict).status.allowed else { return nil }
            return APIFailure(
                403, .forbidden,
                "changing its spec needs permission to create pods in this namespace")
        } catch {
            return error
        }
    }

    /// A tool that replaces the configurations takes the CA out again.
    private func publishAuthority(of webhooks: WebhookListener, _ client: ObjectClient) async throws
    {
        for (kind, path) in Installation.webhooks {
            let address: ObjectClient.Address = ObjectClient.Address(kind, name: Installation.name)
            let bundle: JSON = webhooks.clientConfig(path)["caBundle"] ?? ""
            let present = try await AdmissionregistrationV1.ValidatingWebhookConfiguration(
                client.get(address))
            guard present.webhooks.first?.clientConfig.caBundle != bundle.stringValue else {
                continue
            }
            let patch: JSON = [
                ["op": "add", "path": "/webhooks/0/clientConfig/caBundle", "value": bundle]
            ]
            _ = try await client.call(
                APIRequest(
                    "PATCH", "/apis/\(kind.group)/v1/\(kind.kind.lowercased())s/\(address.name)",
                    contentType: "application/json-patch+json", body: patch.encoded))
        }
    }

    /// - Parameter namespace: empty for all.
    private func lead(
        in namespace: String, through transport: ClusterTransport, _ leadership: Leadership
    ) async {
        let installation: Installation = Installation(settings)
        var gateways = GatewayPlanner(
            image: installation.image, replicas: installation.gatewayReplicas)
        var serving: ServingSettings = ServingSettings()
        gateways.pullSecret = installation.pullSecret
        serving.pythonModules = PythonServer.modules
        serving.delivery = InitContainerDelivery(
            image: installation.image, pullSecret: installation.pullSecret)
        serving.gateways = gateways
        var scoped: ScopedTransport = ScopedTransport(base: transport, namespace: namespace)
        for resource in [
            "pods", "deployments", "leases", "serviceaccounts", "roles", "rolebindings",
            "poddisruptionbudgets", "persistentvolumeclaims",
        ] {
            scoped.selectors[resource] = ScopedTransport.labels(PodRole.label)
        }
        for resource in ["controllerrevisions", "configmaps"] {
            scoped.selectors[resource] = ScopedTransport.labels(GatewayContract.deploymentLabel)
        }
        scoped.selectors["secrets"] =
            "fieldSelector=" + ObjectClient.escaped("type=" + APIKey.secretType)
        let client: ObjectClient = ObjectClient(scoped, manager: Installation.name).knowing(
            Dictionary(
                uniqueKeysWithValues: ModelAPI.kinds.map { ($0.groupVersionKind, $0.resource) }))
        let loop: ControllerLoop = ControllerLoop(
            [
                ModelDeploymentPlanner(serving), NodelessPlanner(base: ModelPlanner(serving)),
                gateways,
                UploadPlanner(image: installation.image, pullSecret: installation.pullSecret),
            ], watching: [.coreNamespace], client: client, instance: podName, clockwork: .ofMachine,
            log: log, mayWrite: { leadership.isHeld })
        await loop.filterCaches()
        let inspector = ReplicaInspector(scoped, clockwork: .ofMachine, log: log)
        async let inspection: Void = inspector.run { leadership.isHeld }
        await loop.run()
        await inspection
    }
}

/// Only a prefetch needs the nodes, and that is refused.
private struct NodelessPlanner<Base: Planner>: Planner {
    static var name: String { Base.name }
    static var reads: [GroupVersionKind] { Base.reads.filter { $0 != .node } }

    let base: Base

    func keys(affectedBy object: Resource, in observed: Observed) -> [ObjectReference] {
        base.keys(affectedBy: object, in: observed)
    }

    func plan(_ reference: ObjectReference, in observed: Observed, at now: WallTime) -> Plan {
        base.plan(reference, in: observed, at: now)
    }
}
