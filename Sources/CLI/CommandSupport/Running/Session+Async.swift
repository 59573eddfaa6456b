package import APIClient
internal import ClusterAccess
internal import HostSystem
internal import NIOCore
internal import Primitives
internal import ResourceModel
internal import Transport

extension Session {
    /// Runs asynchronous requests, and blocks until they end.
    package func withTransport<Value: Sendable>(
        _ work: @escaping @Sendable (any APITransport) async throws -> Value
    ) throws -> Value {
        let transport = CommandTransport(
            base: ClusterTransport(client.endpoint, timeout: client.requestTimeout),
            isVerbose: client.onResponse != nil)
        return try EventLoops.shared().makeFutureWithTask { try await work(transport) }.wait()
    }

    package func withClient<Value: Sendable>(
        _ work: @escaping @Sendable (ObjectClient) async throws -> Value
    ) throws -> Value {
        try withTransport { try await work(ObjectClient($0, manager: "keelson")) }
    }
}

/// Logs each response for `-v`.
private struct CommandTransport: APITransport {
    let base: ClusterTransport
    let isVerbose: Bool

    func send(_ request: APIRequest) async throws(APIFailure) -> any APIAnswer {
        let start: ContinuousClock.Instant = .now
        let answer: any APIAnswer = try await base.send(request)
        if isVerbose {
            Standard.complain(
                "\(request.method) \(RedactedURL(base.server))\(request.target) \(answer.status) in \(Int((.now - start) / .milliseconds(1))) ms"
            )
        }
        return answer
    }
}
