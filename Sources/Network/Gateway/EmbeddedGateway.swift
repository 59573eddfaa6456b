package import GatewayModel
internal import NIOCore
internal import NIOPosix

/// A gateway in the process of its agent, as in a pod. It has no successor and stores nothing.
package struct EmbeddedGateway: Sendable {
    /// Seconds without a request before it may exit: proxies learn late that a pod is leaving.
    private static let quietSeconds: Int = 5

    /// Every second, and when a report is urgent. A slow reader gets only the newest.
    package let statuses: AsyncStream<GatewayStatus>
    private let loop: any EventLoop
    private let server: GatewayServer

    package init(extend: @escaping @Sendable (Peers) -> any GatewayExtension) async throws {
        GatewayMain.prepareForConnections()
        let (stream, sink): (AsyncStream<GatewayStatus>, AsyncStream<GatewayStatus>.Continuation) =
            AsyncStream.makeStream(bufferingPolicy: .bufferingNewest(1))
        let loop: any EventLoop = MultiThreadedEventLoopGroup.singleton.next()
        (statuses, self.loop) = (stream, loop)
        server = try await loop.submit {
            let server: GatewayServer = GatewayServer(loop: loop, extend: extend)
            server.onUrgentReport = { loop.execute { sink.yield(server.status()) } }
            loop.scheduleRepeatedTask(initialDelay: .zero, delay: .seconds(1)) { _ in
                server.tick()
                sink.yield(server.status())
            }
            return server
        }.get()
    }

    package func apply(_ configuration: GatewayConfiguration) {
        loop.execute { if configuration != server.configuration { server.apply(configuration) } }
    }

    /// Whether it has listeners, and all are bound.
    package func isListening() async throws -> Bool {
        try await loop.submit {
            !server.configuration.listeners.isEmpty
                && server.listeningSockets.count >= server.configuration.listeners.count
                && server.status().problems.isEmpty
        }.get()
    }

    /// Returns when requests have stopped coming, and those under way have ended.
    package func drain() async throws {
        var (quiet, last): (Int, Int64?) = (0, nil)
        while quiet < Self.quietSeconds {
            let (isIdle, active): (Bool, Int64?) = try await loop.submit {
                server.sendClientsAway()
                return (server.isIdle, server.status().routes.values.map(\.lastActive).max())
            }.get()
            (quiet, last) = (isIdle && active == last ? quiet + 1 : 0, active)
            if quiet < Self.quietSeconds { try await Task.sleep(for: .seconds(1)) }
        }
    }
}
