package import GatewayModel
internal import ModelPlanning
internal import ModelRouting
internal import NetworkAgent
package import Planning
package import ResourceModel

/// Tells a node's gateway agent which Services are models', and how to report on them.
package struct ModelRoutePolicy: RoutePolicy {
    package init() {}

    package func route(of service: Resource) -> Route? { GatewayContract.route(of: service) }

    package func serves(_ service: Resource) -> Bool {
        service.annotation(GatewayContract.settingsAnnotation) != nil
    }

    package func isNamespaceEntry(_ service: Resource) -> Bool {
        service.annotation(ReleasedNames.endpointAnnotation) == "openai"
    }

    package func isUrgent(_ report: RouteReport, after previous: RouteReport) -> Bool {
        (report.queued > 0 && previous.queued == 0)
            || report.trial?.verdict != previous.trial?.verdict
    }

    package func lease(
        _ report: RouteReport, of service: Resource, on node: String, at now: WallTime
    ) -> JSON? {
        GatewayContract.lease(report, of: service, on: node, at: now)
    }
}
