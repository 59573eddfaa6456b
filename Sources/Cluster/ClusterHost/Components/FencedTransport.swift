internal import APIClient
internal import APIServer
internal import ResourceModel

/// Asks the API server to refuse each write unless `holder` has the controllers' Lease.
struct FencedTransport: APITransport {
    let base: any APITransport
    let holder: String
    /// The only server of a store leads without the Lease.
    let isAlone: @Sendable () -> Bool

    func send(_ given: APIRequest) async throws(APIFailure) -> any APIAnswer {
        var request: APIRequest = given
        if request.method != "GET", !isAlone() { request.headers[LeaseFence.header] = holder }
        return try await base.send(request)
    }
}
