package import ResourceModel

/// Routes that another subject adds to the API server, such as those of history or of a pod's
/// streams. Their requests have been authenticated and admitted by the limiter.
package protocol APIRoutes: Sendable {
    /// Serves a path that names no resource, and authorizes the request itself. Nil for another path.
    func serve(_ exchange: Exchange, for user: UserInfo) async throws(APIFailure) -> Outcome?
    /// Serves an authorized request for a subresource. Nil for another subresource.
    func serve(subresource call: ResourceCall, _ verb: String, _ exchange: Exchange)
        async throws(APIFailure) -> Outcome?
    /// Runs before the first request, and is repeated until it succeeds.
    func prepare() async throws(APIFailure)
    /// Does background work until the task is cancelled.
    func run() async
    /// Further series for `/metrics`.
    func metrics() async -> String
}

extension APIRoutes {
    package func serve(subresource call: ResourceCall, _ verb: String, _ exchange: Exchange)
        async throws(APIFailure) -> Outcome?
    { nil }
    package func prepare() async throws(APIFailure) {}
    package func run() async {}
    package func metrics() async -> String { "" }
}
