internal import APIClient
internal import ClusterConnection
internal import Gateway
internal import GatewayModel
internal import HealthPages
internal import Logging
internal import ModelGateway
internal import ModelKinds
internal import ModelPlanning
internal import NIOCore
internal import Planning
internal import Reconciliation
internal import ResourceModel
internal import StockServing

/// The agent of a gateway that is a pod. It needs the API server to start, and never the controller.
actor GatewayPod {
    private static let publishTime: Duration = .seconds(2)

    private let container: ModelContainer
    private let service: ObjectKey
    private let client: ObjectClient
    private var caches: [GroupVersionKind: ObjectCache] = [:]

    init(_ container: ModelContainer) throws {
        let transport: ClusterTransport = try ClusterTransport { container.log.warning("\($0)") }
        let roles: String = "\(PodRole.label) in (\(PodRole.replica),\(PodRole.gateway.rawValue))"
        self.container = container
        service = ObjectKey(
            transport.namespace, ServingV1.GatewayPodSettings(container.settings).service)
        client = ObjectClient(
            ScopedTransport(
                base: transport, namespace: transport.namespace,
                selectors: ["pods": ScopedTransport.labels(roles)]), manager: "keelson-gateway")
    }

    func run() async throws {
        let gateway: EmbeddedGateway = try await EmbeddedGateway { ModelRoutes(peers: $0) }
        _ = try await RequestServer.start(
            host: container.anyAddress, port: PodRole.healthPort,
            respond: { _, target, _ in
                // The loop fails only when the process ends.
                let isListening: Bool = (try? await gateway.isListening()) == true
                return (isListening || target == "/livez" ? 200 : 503, [])
            })
        try await withThrowingTaskGroup(of: Void.self) { group in
            for kind in [GroupVersionKind.pod, .service] {
                let informer: Informer = Informer(
                    client, kind, clockwork: .ofMachine, log: container.log)
                group.addTask { await informer.run { await self.learn($0, of: kind, gateway) } }
            }
            group.addTask { await self.publish(gateway.statuses) }
            defer { group.cancelAll() }
            try await container.termination()
            try await gateway.drain()
        }
    }

    private var own: Resource? { caches[.pod]?[ObjectKey(service.namespace, container.podName)] }

    private func learn(_ news: Informer.News, of kind: GroupVersionKind, _ gateway: EmbeddedGateway)
    {
        guard !caches[kind, default: ObjectCache()].take(news).isEmpty, let own,
            let services = caches[.service], let served = services[service]
        else { return }
        let routes: PodRoutes = PodRoutes(
            own: Pod(own.json), service: served, pods: caches[.pod]?.all.map { Pod($0.json) } ?? [],
            services: services)
        if let new = routes.configuration(listeningOn: container.anyAddress) { gateway.apply(new) }
    }

    private func publish(_ statuses: AsyncStream<GatewayStatus>) async {
        let policy: ModelRoutePolicy = ModelRoutePolicy(node: container.podName)
        let lease: ObjectClient.Address = ObjectClient.Address(
            .leaseResource, namespace: service.namespace,
            name: GatewayContract.sharedName(of: service.name))
        var (published, due): (RouteReport, ContinuousClock.Instant) = (RouteReport(), .now)
        var problems: [String: String] = [:]
        for await status in statuses {
            for (place, problem) in status.problems where problems[place] == nil {
                container.log.warning(
                    "the gateway cannot listen",
                    metadata: ["address": "\(place)", "reason": "\(problem)"])
            }
            problems = status.problems
            guard let own, let report = status.routes[service.description], report != published,
                due <= .now || policy.isUrgent(report, after: published)
            else { continue }
            let patch: JSON = Resource.patch {
                $0.metadata.annotations[GatewayContract.reportAnnotation(ofPod: own.uid)] =
                    GatewayContract.text(of: report)
            }
            due = .now + Self.publishTime
            do throws(APIFailure) {
                _ = try await client.patch(lease, patch)
                published = report
            } catch {
                container.log.warning(
                    "failed to report traffic", metadata: ["reason": "\(error.message)"])
            }
        }
    }
}
