package import ClusterConnection
internal import HostSystem
internal import NIOCore
internal import NIOHTTP1
internal import NIOPosix
internal import ResourceModel

package struct DashboardSettings: Sendable {
    package var endpoint: ClusterEndpoint
    /// 0 for any free port.
    package var port: Int = 0
    package var isReadOnly: Bool = false
    /// The backup that the endpoint serves; nil for a cluster.
    package var backup: String?
    /// Whether the page first shows the endpoint's namespace, even to an administrator.
    package var startsInNamespace: Bool = false
    /// The flags with which `keelson` reaches the same cluster as the same user.
    package var connectionFlags: [String] = []

    package init(_ endpoint: ClusterEndpoint) {
        self.endpoint = endpoint
    }
}

/// The local server behind the page (docs/guides/DASHBOARD.md). Each connection carries one
/// request, so that its end cancels the work.
package struct Dashboard: Sendable {
    struct ListenFailure: Error, CustomStringConvertible {
        var description: String
    }

    private typealias Connection = NIOAsyncChannel<HTTPServerRequestPart, HTTPServerResponsePart>

    private static let bodyBytesMax: Int = 1 << 20
    private static let requestSecondsMax: Int64 = 60

    private let settings: DashboardSettings

    package init(_ settings: DashboardSettings) {
        self.settings = settings
    }

    /// Serves until the task is cancelled.
    /// - Parameter onReady: told the URL, with the token.
    package func run(onReady: (String) -> Void) async throws {
        let listener: NIOAsyncChannel<Connection, Never>
        do {
            listener = try await ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton)
                .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
                .bind(host: "127.0.0.1", port: settings.port) { channel in
                    channel.eventLoop.makeCompletedFuture {
                        try channel.pipeline.syncOperations.configureHTTPServerPipeline(
                            withPipeliningAssistance: false)
                        return try Connection(wrappingChannelSynchronously: channel)
                    }
                }
        } catch let error as IOError {
            throw ListenFailure(
                description: "cannot listen on 127.0.0.1:\(settings.port): "
                    + "\(HostCalls.words(error.errnoCode)). Choose another --port")
        }
        let gate: RequestGate = RequestGate(port: listener.channel.localAddress?.port ?? 0)
        let routes: Routes = Routes(settings)
        onReady(gate.url)
        try await listener.executeThenClose { connections in
            try await withThrowingDiscardingTaskGroup { group in
                for try await connection in connections {
                    // A browser that has left needs no error.
                    group.addTask { try? await serve(connection, gate, routes) }
                }
            }
        }
    }

    private func serve(_ connection: Connection, _ gate: RequestGate, _ routes: Routes) async throws
    {
        let channel: any Channel = connection.channel
        let deadline: Scheduled<Void> = channel.eventLoop.scheduleTask(
            in: .seconds(Self.requestSecondsMax)
        ) { channel.close(promise: nil) }
        defer { deadline.cancel() }
        try await connection.executeThenClose { inbound, outbound in
            let response: Response = Response(writer: outbound, channel: channel)
            var parts: NIOAsyncChannelInboundStream<HTTPServerRequestPart>.AsyncIterator =
                inbound.makeAsyncIterator()
            guard case .head(let head)? = try await parts.next() else { return }
            let refusal: APIFailure? = gate.refusal(of: head)
            var (body, byteCount): ([UInt8], Int) = ([], 0)
            while case .body(let piece)? = try await parts.next() {
                byteCount += piece.readableBytes
                if refusal == nil, byteCount <= Self.bodyBytesMax {
                    body += piece.readableBytesView
                }
            }
            if let refusal { return try await response.send(refusal) }
            guard byteCount <= Self.bodyBytesMax else {
                return try await response.send(.tooLarge("a request may have 1 MiB"))
            }
            deadline.cancel()
            try await withThrowingDiscardingTaskGroup { [body] group in
                group.addTask {
                    defer { channel.close(promise: nil) }
                    try await routes.respond(to: head, body, response)
                }
                while try await parts.next() != nil {}
                group.cancelAll()
            }
        }
    }
}
