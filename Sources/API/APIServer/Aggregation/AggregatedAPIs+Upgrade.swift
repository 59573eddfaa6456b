internal import ClusterRecords
internal import Objects
internal import Primitives
internal import ResourceModel
internal import Transport

extension AggregatedAPIs {
    /// Relays a request for an upgrade, such as a virtual machine's console.
    /// - Parameter path: with its query.
    func tunnel(
        _ exchange: Exchange, to service: JSON, path: String, as user: UserInfo
    ) async throws(APIFailure) {
        let spec: ApiregistrationV1.APIServiceSpec = ApiregistrationV1.APIService(service).spec
        let endpoint: WebhookClient.Endpoint
        do {
            endpoint = try await webhooks.endpoint(of: spec.json)
        } catch {
            throw .serviceUnavailable("error trying to reach service: \(error)")
        }
        let address: String = String(endpoint.origin.dropFirst("https://".count))
        let credentials: Aggregator.Credentials = try await proxyCredentials()
        var trust: RequestRelay.MutualTLS = RequestRelay.MutualTLS(
            certificate: Bytes(credentials.certificate.utf8), key: Bytes(credentials.key.utf8))
        trust.serverName = endpoint.serverName
        trust.authorities = WebhookClient.identity(spec.json).authorities
        trust.skipsVerification = spec.insecureSkipTLSVerify
        var target: RequestRelay.Target = NodeEndpoint(address: address, authority: "", token: "")
            .target
        (target.path, target.mutualTLS) = (path, trust)
        target.backend = RequestRelay.Backend(usesTLS: true, body: [], location: { $0 })
        // The other server believes whatever X-Remote-* says.
        var headers: [(name: String, value: String)] = Exchange.relayedHeaders(
            of: exchange.request
        ).filter { !$0.name.hasPrefix("x-remote-") }
        headers += [("host", address), ("content-length", "0"), ("x-remote-user", user.name)]
        headers += user.groups.map { ("x-remote-group", $0) }
        try await exchange.relay(
            to: target, headers: headers, failure: "error trying to reach service")
    }
}
