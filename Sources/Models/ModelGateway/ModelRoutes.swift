package import Gateway
internal import GatewayModel
internal import HostSystem
internal import JSONModel
internal import ModelRouting

/// What models add to the gateway: trials, metrics and the OpenAI-style endpoint.
package struct ModelRoutes: GatewayExtension {
    private let ledger: APIKeyUsageTracker

    package init(peers: Peers) { ledger = APIKeyUsageTracker(peers: peers) }

    package func handler(of route: LiveRoute) -> any RouteHandler {
        ModelHandler(route, ledger: ledger)
    }

    package func observer(of route: LiveRoute) -> any RouteObserver { CanaryObserver(route) }

    package func intercept(
        _ request: MessageHead, on client: any MessageStream, at route: LiveRoute
    ) -> Bool {
        Self.servePage(request, on: client) { [route] }
    }

    package func serve(
        _ request: MessageHead, on client: any MessageStream, routes: @escaping () -> [LiveRoute]
    ) {
        guard !Self.servePage(request, on: client, routes) else { return }
        OpenAIEndpoint(routes: routes).serve(request, on: client)
    }

    package func metrics(of routes: [LiveRoute]) -> String { Self.text(of: routes) }

    private static func text(of routes: [LiveRoute]) -> String {
        let seconds: Int64 = HostClock.unixSeconds
        return GatewayMetrics.text(
            routes.map {
                let codes: GatewayMetrics.Codes = ($0.observer as? CanaryObserver)?.codes ?? [:]
                return ($0.balancer.route, $0.report(wallSeconds: seconds), codes)
            }) + PayloadLog.metrics(of: routes)
    }

    private static func servePage(
        _ request: MessageHead, on client: any MessageStream, _ routes: () -> [LiveRoute]
    ) -> Bool {
        guard request.method == "GET" else { return false }
        switch request.path {
        case "/-/metrics":
            client.respond(status: 200, type: "text/plain; version=0.0.4", text(of: routes()))
        case "/-/replicas":
            let targets: JSON = GatewayMetrics.targets(routes().map(\.balancer.route))
            client.respond(status: 200, type: "application/json", targets.encodedText + "\n")
        default: return false
        }
        return true
    }
}
