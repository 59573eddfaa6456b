internal import FoundationEssentials
package import Gateway
internal import GatewayModel
internal import ModelRouting

/// What models add to the gateway: trials, metrics and the OpenAI-style endpoint.
package struct ModelRoutes: GatewayExtension, Sendable {
    package init() {}

    package func observer(of route: LiveRoute) -> any RouteObserver { TrialObserver(route) }

    package func intercept(
        _ request: MessageHead, on client: any MessageStream, at route: LiveRoute
    ) -> Bool {
        guard Self.wantsMetrics(request) else { return false }
        Self.sendMetrics(of: [route], to: client)
        return true
    }

    package func serve(
        _ request: MessageHead, on client: any MessageStream, routes: @escaping () -> [LiveRoute]
    ) {
        guard !Self.wantsMetrics(request) else { return Self.sendMetrics(of: routes(), to: client) }
        OpenAIEndpoint(models: routes).serve(request, on: client)
    }

    private static func wantsMetrics(_ request: MessageHead) -> Bool {
        request.method == "GET" && request.path == "/-/metrics"
    }

    private static func sendMetrics(of models: [LiveRoute], to client: any MessageStream) {
        let seconds: Int64 = Int64(Date().timeIntervalSince1970)
        client.respond(
            status: 200, type: "text/plain; version=0.0.4",
            GatewayMetrics.text(models.map { ($0.balancer.route, $0.report(wallSeconds: seconds)) })
        )
    }
}

/// Feeds a route's requests to the judge of its trial.
final class TrialObserver: RouteObserver {
    private weak var route: LiveRoute?
    var judge: TrialJudge?

    init(_ route: LiveRoute) { self.route = route }

    func update(_ new: Route) -> [String] {
        guard let trial = new.trial else {
            judge = nil
            return []
        }
        if judge?.trial.id == trial.id { judge?.trial = trial } else { judge = TrialJudge(trial) }
        return [trial.stable, trial.candidate]
    }

    var steering: RouteBalancer.Steering {
        guard let judge, let route else { return RouteBalancer.Steering() }
        return judge.steering(route.balancer)
    }

    var wantsResponses: Bool { judge?.trial.shadows == true }

    var findings: CodableJSON? {
        guard let judge, let route else { return nil }
        return CodableJSON(judge.report(route.balancer).json)
    }

    func finished(_ request: FinishedRequest) {
        guard let trial = judge?.trial, let route else { return }
        record(request.revision, isError: request.isError, microseconds: request.microseconds)
        guard let response = request.response, let body = request.body,
            let status = request.status, status != 101, !request.head.isOpaque,
            request.revision == trial.stable, judge?.wantsShadow(route.balancer) == true,
            let choice = route.balancer.choose(port: request.port, of: trial.candidate)
        else { return }
        ShadowRequest(route, for: self, expecting: status, response)
            .send(request.head, body: body, port: request.port, to: choice)
    }

    func record(_ revision: String, isError: Bool, microseconds: Int) {
        guard let route,
            judge?.record(revision, isError: isError, microseconds: microseconds, route.balancer)
                == true
        else { return }
        route.reportSoon()
    }
}
