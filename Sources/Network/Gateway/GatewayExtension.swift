package import GatewayModel
package import NIOCore

/// What a subject above the gateway adds to the routes that have a policy.
package protocol GatewayExtension {
    func observer(of route: LiveRoute) -> any RouteObserver
    func handler(of route: LiveRoute) -> any RouteHandler
    /// Responds to a request that is for the gateway itself, such as for its metrics.
    /// - Returns: false if the request is to be routed.
    func intercept(_ request: MessageHead, on client: any MessageStream, at route: LiveRoute)
        -> Bool
    /// What the routes that have a policy add to the node's `/metrics`.
    func metrics(of routes: [LiveRoute]) -> String
    /// Serves a namespace's entry.
    /// - Parameter routes: gives those of the namespace that have a policy, sorted by name.
    func serve(
        _ request: MessageHead, on client: any MessageStream, routes: @escaping () -> [LiveRoute])
}

/// Admits the requests of one route, from whichever listener.
package protocol RouteHandler: AnyObject {
    /// Called after the route has changed.
    func update(_ route: Route)
    /// Called every second.
    func tick()
    /// Responds, or begins an `Exchange`.
    func serve(_ request: MessageHead, on client: any MessageStream, port: String)
    var measures: CodableJSON? { get }
    /// The route was removed, and the handler must let go of it.
    func detach()
}

/// Takes part in one exchange.
package protocol ExchangeFilter: AnyObject {
    /// See `RouteBalancer.Steering.ranking`.
    func rank(_ replicas: [Replica]) -> [String]
    /// See `RouteBalancer.Steering.pinned`.
    var pinnedReplica: String? { get }
    /// Called again after a retry.
    func sent(to choice: RouteBalancer.Choice)
    func edit(response: inout MessageHead)
    /// What the client gets for a piece of the response; nil is its end.
    func pass(_ piece: ByteBuffer?) -> ByteBuffer
    /// Responds with an error of the gateway's own.
    func refuse(on client: any MessageStream, status: Int, _ message: String)
    /// Called once, however the exchange has ended.
    func end()
}

/// Sees the requests of one route, and steers its balancer.
package protocol RouteObserver: AnyObject {
    /// - Returns: the revisions that the balancer must know although they may have no share.
    func update(_ route: Route) -> [String]
    /// Called every second, and after the route has changed.
    func tick(isTimed: Bool)
    /// False for a request that neither wakes a revision nor is counted, such as a scrape.
    func isLoad(_ request: MessageHead) -> Bool
    func steering(for request: MessageHead) -> RouteBalancer.Steering
    /// After how long without a response a request is reported as `overdue`.
    func timeout(for request: MessageHead, at revision: String) -> TimeAmount?
    /// Whether `finished` is to get the bodies of responses.
    var wantsResponses: Bool { get }
    /// Called once for a request.
    func finished(_ request: FinishedRequest)
    var findings: CodableJSON? { get }
    /// The route was removed, and the observer must let go of it.
    func detach()
}

/// A request that a replica was chosen for.
package struct FinishedRequest {
    package enum Outcome {
        case success
        /// 4xx, or a gRPC status that blames the caller.
        case clientError
        /// 5xx, a gRPC server error, a timeout or a broken connection.
        case serverError
        /// The client has left before the response began.
        case abandoned
        /// It goes on, but has had no response for too long.
        case overdue
    }

    package var head: MessageHead
    package var port: String
    package var revision: String
    /// Nil unless the whole body came and was small enough to keep.
    package var body: [ByteBuffer]?
    /// What the client got; nil if nothing.
    package var status: Int?
    /// Nil unless it was wanted and is complete.
    package var response: [UInt8]?
    /// Otherwise it was too large, and `response` is its end.
    package var isResponseWhole: Bool = true
    package var outcome: Outcome
    package var microseconds: Int
    /// Its replica is ejected.
    package var isOutlier: Bool = false
    /// It was this request that ejected it.
    package var hasEjected: Bool = false
}

extension FinishedRequest.Outcome {
    /// UNKNOWN, DEADLINE_EXCEEDED, UNIMPLEMENTED, INTERNAL, UNAVAILABLE, DATA_LOSS.
    private static let grpcErrors: Set<String> = ["2", "4", "12", "13", "14", "15"]

    package init(of response: MessageHead) {
        self =
            response.status >= 500 ? .serverError : response.status >= 400 ? .clientError : .success
        take(trailers: response.fields)
    }

    package mutating func take(trailers: [HeaderField]) {
        guard let code = trailers.first(where: { $0.name == "grpc-status" })?.text, code != "0"
        else { return }
        self = Self.grpcErrors.contains(code) ? .serverError : .clientError
    }
}
