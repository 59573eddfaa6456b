internal import APIServer
internal import ClusterRecords
internal import Objects
internal import Primitives
internal import ResourceModel
internal import StoreModel
internal import Transport

/// A server without a node has no gateway, so it sends `services/proxy` through a node's port, as
/// `/gateway/ADDRESS:PORT/PATH`.
extension PodConnections {
    static let gatewayRoute: String = "gateway"

    /// The way to a ready node; the same one while it stays so, since a gateway remembers responses.
    func anyNode() async throws(APIFailure) -> NodeEndpoint {
        let keys: RegistryKeys = RegistryKeys(group: "", resource: "nodes", isNamespaced: false)
        var start: Bytes?
        while true {
            let page: RangeResponse = try await store.range(
                RangeRequest(keys.range(namespace: nil, from: start), limit: 16)
            ).answer
            for stored in page.keyValues {
                // What is damaged is not ready.
                guard let node = try? JSON(parsing: stored.value),
                    Conditions(of: node).isTrue("Ready"),
                    let way = try await NodeEndpoint.find(keys.place(of: stored.key), store)
                else { continue }
                return way
            }
            guard page.hasMore, let last = page.keyValues.last else {
                throw .serviceUnavailable("no node is ready whose gateway could take the request")
            }
            start = last.key + [0]
        }
    }

    /// On the node. Only a server may ask.
    func relayToGateway(_ exchange: Exchange) async throws(APIFailure) {
        let request: HTTPRequest = exchange.request
        let authority: String = request.segments.dropFirst().first ?? ""
        let parts: [Substring] = authority.split(separator: ":")
        guard parts.count == 2, let port = UInt16(parts[1]) else { throw .pageNotFound }
        var target: RequestRelay.Target = RequestRelay.Target(
            host: String(parts[0]), port: Int(port), authorities: [])
        target.path = String(
            decoding: request.target.utf8.dropFirst(
                "/\(Self.gatewayRoute)/\(authority)".utf8.count),
            as: UTF8.self)
        target.backend = RequestRelay.Backend(usesTLS: false, body: request.body) { $0 }
        try await relay(
            exchange, to: target,
            headers: Exchange.relayedHeaders(of: request)
                + [("host", authority), ("content-length", String(request.body.count))],
            failure: "error trying to reach service")
    }
}
