internal import NIOCore
internal import NIOPosix

/// A Unix socket in the gateway's directory, at which the node agent reads the gateway's metrics:
/// each connection gets the text, then a NUL, and is closed.
package enum GatewayMetricsSocket {
    private static let name: String = "metrics.sock"

    /// Listens in the working directory. Without the socket the node's page lacks these series.
    static func serve(on loop: any EventLoop, _ text: @escaping @Sendable () -> String)
        -> EventLoopFuture<any Channel>
    {
        ServerBootstrap(group: loop)
            .childChannelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    try channel.pipeline.syncOperations.addHandler(Writer(text: text))
                }
            }
            .bind(unixDomainSocketPath: name, cleanupExistingSocketFile: true)
    }

    /// Empty if no gateway runs there, or it does not respond in two seconds.
    package static func read(directory: String) async -> String {
        let loop: any EventLoop = MultiThreadedEventLoopGroup.singleton.any()
        let text: EventLoopPromise<String> = loop.makePromise()
        let channel: (any Channel)? = try? await GatewayControl.connect(to: name, in: directory) {
            ClientBootstrap(group: loop).connectTimeout(.seconds(2)).channelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    try channel.pipeline.syncOperations.addHandler(Reader(text: text))
                }
            }
        }
        let timeout: Scheduled<Void> = loop.scheduleTask(in: .seconds(channel == nil ? 0 : 2)) {
            text.succeed("")
        }
        defer {
            timeout.cancel()
            channel?.close(promise: nil)
        }
        // The promise never fails.
        return (try? await text.futureResult.get()) ?? ""
    }

    private final class Writer: ChannelInboundHandler {
        typealias InboundIn = ByteBuffer

        private let text: () -> String

        init(text: @escaping () -> String) { self.text = text }

        func channelActive(context: ChannelHandlerContext) {
            let channel: any Channel = context.channel
            channel.writeAndFlush(ByteBuffer(string: text() + "\0")).whenComplete { _ in
                channel.close(promise: nil)
            }
        }
    }

    private final class Reader: ChannelInboundHandler {
        typealias InboundIn = ByteBuffer

        private let text: EventLoopPromise<String>
        private var bytes: [UInt8] = []

        init(text: EventLoopPromise<String>) { self.text = text }

        func channelRead(context: ChannelHandlerContext, data: NIOAny) {
            bytes += unwrapInboundIn(data).readableBytesView
            if bytes.last == 0 { text.succeed(String(decoding: bytes.dropLast(), as: UTF8.self)) }
        }
    }
}
