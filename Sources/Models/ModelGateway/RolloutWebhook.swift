internal import Gateway
internal import GatewayModel
internal import JSONModel
internal import ModelKinds
internal import ModelRouting
internal import NIOCore

/// Asks `spec.rollout.webhook` about a step, again and again. Only the gateway of the webhook's own
/// node has its address, in `Route.callee`.
final class RolloutWebhook {
    private static let intervalSeconds: Int = 5
    private static let timeoutSeconds: Int = 30

    private var isAsking: Bool = false
    private var asked: ServingV1.Webhook?
    private var secondsLeft: Int = 0

    func tick(
        _ route: LiveRoute, _ webhook: ServingV1.Webhook?, isTimed: Bool,
        done: @escaping (RolloutWebhookResponse) -> Void
    ) {
        if isTimed { secondsLeft -= 1 }
        guard let webhook, let callee = route.balancer.route.callee, let port = callee.ports[""],
            !isAsking, secondsLeft <= 0 || webhook != asked
        else { return }
        (isAsking, asked) = (true, webhook)
        let body: [UInt8] = (webhook.body.isAbsent ? .emptyObject : webhook.body.json).encoded
        var head: MessageHead = .request("POST", webhook.path ?? "/")
        head.remove(["host"])
        head.add(
            "host", "\(webhook.service ?? "").\(route.balancer.route.namespace).svc")
        head.add("content-type", "application/json")
        head.add("content-length", String(body.count))
        let place: RouteBalancer.Choice = RouteBalancer.Choice(
            address: callee.address, port: port, revision: "")
        Subrequest(route, to: place) { result in
            (self.isAsking, self.secondsLeft) = (false, Self.intervalSeconds)
            done(
                RolloutWebhookResponse(
                    step: max(0, webhook.body.step ?? 0),
                    status: result.isComplete ? result.status : nil, body: result.body))
        }.call(head, body: [ByteBuffer(bytes: body)], timeoutSeconds: Self.timeoutSeconds)
    }
}
