package import APIClient
internal import ClusterAccess
internal import NIOCore
internal import Transport

extension Session {
    /// Runs asynchronous requests, and blocks until they end.
    package func withTransport<Value: Sendable>(
        _ work: @escaping @Sendable (any APITransport) async throws -> Value
    ) throws -> Value {
        let transport = ClusterTransport(client.endpoint, timeout: client.requestTimeout)
        return try EventLoops.shared().makeFutureWithTask { try await work(transport) }.wait()
    }

    package func withClient<Value: Sendable>(
        _ work: @escaping @Sendable (ObjectClient) async throws -> Value
    ) throws -> Value {
        try withTransport { try await work(ObjectClient($0, manager: "keelson")) }
    }
}
