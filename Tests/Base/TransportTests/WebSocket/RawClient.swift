import NIOCore
import NIOPosix
import Primitives

/// A TCP client without a protocol, for servers on the same event loop group.
final class RawClient: Sendable {
    private let channel: any Channel
    private let arrivals: AsyncThrowingStream<Bytes, any Error>

    private init(_ channel: any Channel, _ arrivals: AsyncThrowingStream<Bytes, any Error>) {
        self.channel = channel
        self.arrivals = arrivals
    }

    /// Connects, and says the first words at once: a server does not wait for them for long. One
    /// that does not read begins when it is told to.
    static func connect(
        _ group: any EventLoopGroup, port: Int, saying words: Bytes, isReading: Bool = true
    ) async throws -> RawClient {
        let (arrivals, arrive) = AsyncThrowingStream<Bytes, any Error>.makeStream()
        let channel = try await ClientBootstrap(group: group)
            .channelOption(.autoRead, value: isReading)
            .channelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    try channel.pipeline.syncOperations.addHandler(Ear(arrive, words))
                }
            }
            .connect(host: "127.0.0.1", port: port).get()
        return RawClient(channel, arrivals)
    }

    /// Sends; returns when the kernel has taken it.
    func send(_ bytes: Bytes) async throws {
        try await channel.writeAndFlush(ByteBuffer(bytes: bytes))
    }

    /// Reads no more, or reads on.
    func setReading(_ isReading: Bool) async throws {
        try await channel.setOption(.autoRead, value: isReading).get()
    }

    /// What comes, until it is enough; everything if the server hangs up before.
    /// - Throws: if the connection is reset.
    func receive(until isEnough: (Bytes) -> Bool = { _ in false }) async throws -> Bytes {
        var received: Bytes = []
        for try await bytes in arrivals {
            received += bytes
            if isEnough(received) { break }
        }
        return received
    }

    func close() {
        channel.close(promise: nil)
    }

    private final class Ear: ChannelInboundHandler {
        typealias InboundIn = ByteBuffer
        typealias OutboundOut = ByteBuffer

        private let arrive: AsyncThrowingStream<Bytes, any Error>.Continuation
        private let words: Bytes

        init(_ arrive: AsyncThrowingStream<Bytes, any Error>.Continuation, _ words: Bytes) {
            self.arrive = arrive
            self.words = words
        }

        func channelActive(context: ChannelHandlerContext) {
            context.writeAndFlush(wrapOutboundOut(ByteBuffer(bytes: words)), promise: nil)
        }

        func channelRead(context: ChannelHandlerContext, data: NIOAny) {
            var buffer = unwrapInboundIn(data)
            arrive.yield(buffer.readBytes(length: buffer.readableBytes) ?? [])
        }

        func channelInactive(context: ChannelHandlerContext) { arrive.finish() }

        func errorCaught(context: ChannelHandlerContext, error: any Error) {
            arrive.finish(throwing: error)
            context.close(promise: nil)
        }
    }
}
