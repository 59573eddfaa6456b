package import GatewayModel
package import NIOCore

/// What a subject above the gateway adds to the routes that have a policy.
package protocol GatewayExtension {
    func observer(of route: LiveRoute) -> any RouteObserver
    /// Responds to a request that is for the gateway itself, such as for its metrics.
    /// - Returns: false if the request is to be routed.
    func intercept(_ request: MessageHead, on client: any MessageStream, at route: LiveRoute)
        -> Bool
    /// Serves a namespace's entry.
    /// - Parameter routes: gives those of the namespace that have a policy, sorted by name.
    func serve(
        _ request: MessageHead, on client: any MessageStream, routes: @escaping () -> [LiveRoute])
}

/// Sees the requests of one route, and steers its balancer.
package protocol RouteObserver: AnyObject {
    /// - Returns: the revisions that the balancer must know although they may have no share.
    func update(_ route: Route) -> [String]
    var steering: RouteBalancer.Steering { get }
    /// Whether `finished` is to get the bodies of responses.
    var wantsResponses: Bool { get }
    func finished(_ request: FinishedRequest)
    var findings: CodableJSON? { get }
}

/// A request that a replica was chosen for.
package struct FinishedRequest {
    package var head: MessageHead
    package var port: String
    package var revision: String
    /// Nil unless the whole body came and was small enough to keep.
    package var body: [ByteBuffer]?
    /// Nil without a response.
    package var status: Int?
    /// Nil unless it was wanted, is complete and was small enough to keep.
    package var response: [UInt8]?
    package var isError: Bool
    package var microseconds: Int
}
