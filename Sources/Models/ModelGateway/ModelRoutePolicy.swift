package import GatewayModel
package import ModelKinds
internal import ModelPlanning
internal import ModelRouting
internal import NetworkAgent
package import Planning
package import ResourceModel

/// Tells a node's gateway agent which Services are models', and how to report on them.
package struct ModelRoutePolicy: RoutePolicy {
    private let node: String
    /// The sink for a Service's payloads, if the node allows it.
    package var sink: @Sendable (Resource) -> ServingV1.PayloadSink? = { _ in nil }

    package init(node: String) { self.node = node }

    package func route(of service: Resource) -> Route? {
        var route: Route? = GatewayContract.route(of: service)
        route?.node = node
        route?.settings.logger = sink(service)
        return route
    }

    package func serves(_ service: Resource) -> Bool {
        service.annotation(GatewayContract.settingsAnnotation) != nil
    }

    package func isNamespaceEntry(_ service: Resource) -> Bool {
        service.annotation(ReleasedNames.endpointAnnotation) == "openai"
    }

    package func callee(of route: Route) -> (service: String, port: Int)? {
        let webhook: ServingV1.Webhook? = route.settings.trial?.webhook
        return webhook?.service.map { ($0, webhook?.port ?? 80) }
    }

    package func service(ofReplica pod: Resource) -> String? {
        pod.labels[GatewayContract.deploymentLabel].stringValue.map(GatewayContract.serviceName)
    }

    package func isUrgent(_ report: RouteReport, after previous: RouteReport) -> Bool {
        (report.queued > 0 && previous.queued == 0 && previous.inFlight < 1)
            || report.trial?.verdict != previous.trial?.verdict
            || report.trial?.checksPassed != previous.trial?.checksPassed
            || report.trial?.webhook != previous.trial?.webhook
            || (report.trial?.needsStable == true && previous.trial?.needsStable != true)
    }

    package func lease(
        _ report: RouteReport, of service: Resource, on node: String, at now: WallTime
    ) -> JSON? {
        GatewayContract.lease(report, of: service, on: node, at: now)
    }
}
