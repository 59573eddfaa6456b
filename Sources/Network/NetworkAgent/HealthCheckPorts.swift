internal import NIOCore
internal import NIOPosix
internal import ServiceModel
internal import Synchronization

/// Serves `healthCheckNodePort`, by which an external load balancer finds the nodes that have
/// endpoints of a Service with `externalTrafficPolicy: Local`. The responses are kube-proxy's.
actor HealthCheckPorts {
    struct Status: Sendable {
        var service: ServiceKey
        var localEndpoints: Int

        /// Names of Services and namespaces are DNS labels, which need no escaping.
        fileprivate var response: String {
            let body: String = """
                {"service":{"namespace":"\(service.namespace)","name":"\(service.name)"},\
                "localEndpoints":\(localEndpoints),"serviceProxyHealthy":true}
                """
            return [
                "HTTP/1.1 " + (localEndpoints > 0 ? "200 OK" : "503 Service Unavailable"),
                "Content-Type: application/json", "Content-Length: \(body.utf8.count)",
                "X-Load-Balancing-Endpoint-Weight: \(localEndpoints)", "Connection: close", "",
                body,
            ].joined(separator: "\r\n")
        }
    }

    private nonisolated let statuses: Mutex<[UInt16: Status]> = Mutex([:])
    private var listeners: [UInt16: any Channel] = [:]

    /// - Returns: a message for each port that is taken. The next call tries it again.
    func serve(_ wanted: [UInt16: Status]) async -> [String] {
        statuses.withLock { $0 = wanted }
        for port in listeners.keys where wanted[port] == nil {
            listeners.removeValue(forKey: port)?.close(promise: nil)
        }
        var problems: [String] = []
        for (port, status) in wanted where listeners[port] == nil {
            do {
                listeners[port] = try await listen(on: port).get()
            } catch {
                problems.append(
                    "cannot serve healthCheckNodePort \(port) of \(status.service): \(error)")
            }
        }
        return problems
    }

    private nonisolated func listen(on port: UInt16) -> EventLoopFuture<any Channel> {
        ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton)
            .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
            .childChannelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    try channel.pipeline.syncOperations.addHandler(
                        FixedResponse(self.statuses.withLock { $0[port]?.response ?? "" }))
                }
            }
            .bind(host: "0.0.0.0", port: Int(port))
    }
}

/// Responds once, whatever the request.
private final class FixedResponse: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer

    private var response: String?
    private var timeout: Scheduled<Void>?

    init(_ response: String) {
        self.response = response
    }

    func channelActive(context: ChannelHandlerContext) {
        let channel: any Channel = context.channel
        timeout = context.eventLoop.scheduleTask(in: .seconds(5)) { channel.close(promise: nil) }
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        guard let response = response.take() else { return }
        // Closing both ways with part of the request unread would reset the connection.
        let channel: any Channel = context.channel
        channel.writeAndFlush(ByteBuffer(string: response)).whenComplete { _ in
            channel.close(mode: .output, promise: nil)
        }
    }

    func channelInactive(context: ChannelHandlerContext) { timeout?.cancel() }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        context.close(promise: nil)
    }
}
