internal import NIOCore
internal import NIOPosix
internal import NameService
internal import Primitives
internal import Synchronization

enum DNSReply {
    /// Nil: the message deserves no response.
    case now(Bytes?)
    /// Never fails.
    case later(EventLoopFuture<Bytes>)
}

/// Passes queries to upstream DNS servers. Each query has a connected socket of its own, so its
/// source port is random and only the server that was asked can respond.
final class DNSForwarder: Sendable {
    /// Further queries get SERVFAIL. This also ends a loop through an upstream that points back.
    private static let pendingMax: Int = 512
    private static let attemptTimeout: TimeAmount = .seconds(2)

    private struct State {
        var upstreams: [SocketAddress]
        var pendingCount: Int = 0
    }

    private let loop: any EventLoop
    private let state: Mutex<State>

    init(loop: any EventLoop, upstreams: [SocketAddress]) {
        self.loop = loop
        state = Mutex(State(upstreams: upstreams))
    }

    var hasUpstreams: Bool { state.withLock { !$0.upstreams.isEmpty } }

    func use(_ upstreams: [SocketAddress]) {
        state.withLock { if Set($0.upstreams) != Set(upstreams) { $0.upstreams = upstreams } }
    }

    /// The first response of the servers, asked in turn; nil if none responds.
    func ask(_ query: Bytes, over carrier: DNSCarrier) -> EventLoopFuture<Bytes?> {
        let upstreams: [SocketAddress] = state.withLock { state in
            state.pendingCount += 1
            return state.pendingCount > Self.pendingMax ? [] : state.upstreams
        }
        return ask(query, over: carrier, of: upstreams[...]).always { _ in
            self.state.withLock { $0.pendingCount -= 1 }
        }
    }

    private func ask(
        _ query: Bytes, over carrier: DNSCarrier, of upstreams: ArraySlice<SocketAddress>
    ) -> EventLoopFuture<Bytes?> {
        guard let upstream = upstreams.first else { return loop.makeSucceededFuture(nil) }
        return exchange(query, over: carrier, with: upstream).flatMap { response in
            if let response { return self.loop.makeSucceededFuture(response) }
            // Later queries need not wait for a server that is down.
            self.state.withLock { state in
                guard state.upstreams.first == upstream else { return }
                state.upstreams.append(state.upstreams.removeFirst())
            }
            return self.ask(query, over: carrier, of: upstreams.dropFirst())
        }
    }

    private func exchange(
        _ query: Bytes, over carrier: DNSCarrier, with upstream: SocketAddress
    ) -> EventLoopFuture<Bytes?> {
        let connected: EventLoopFuture<any Channel> =
            switch carrier {
            case .datagram:
                DatagramBootstrap(group: loop)
                    .channelOption(
                        .recvAllocator, value: FixedSizeRecvByteBufferAllocator(capacity: 8 << 10)
                    )
                    .connect(to: upstream)
            case .stream:
                ClientBootstrap(group: loop).connectTimeout(Self.attemptTimeout)
                    .connect(to: upstream)
            }
        return connected.flatMap { channel -> EventLoopFuture<Bytes?> in
            let response: EventLoopPromise<Bytes?> = channel.eventLoop.makePromise()
            let timeout: Scheduled<Void> = channel.eventLoop.scheduleTask(in: Self.attemptTimeout) {
                channel.close(promise: nil)
            }
            channel.closeFuture.whenComplete { _ in
                timeout.cancel()
                response.succeed(nil)
            }
            do {
                try channel.pipeline.syncOperations.addHandler(
                    UpstreamExchange(query: query, carrier: carrier, response: response))
            } catch {
                channel.close(promise: nil)
            }
            return response.futureResult
        }.recover { _ in nil }
    }
}

/// Sends one query on an active channel and closes it after the response.
private final class UpstreamExchange: ChannelInboundHandler {
    typealias InboundIn = AddressedEnvelope<ByteBuffer>
    typealias OutboundOut = ByteBuffer

    private let query: Bytes
    private let carrier: DNSCarrier
    private let response: EventLoopPromise<Bytes?>
    private var received: ByteBuffer = ByteBuffer()

    init(query: Bytes, carrier: DNSCarrier, response: EventLoopPromise<Bytes?>) {
        self.query = query
        self.carrier = carrier
        self.response = response
    }

    func handlerAdded(context: ChannelHandlerContext) {
        var message: ByteBuffer = ByteBuffer()
        if carrier == .stream { message.writeInteger(UInt16(clamping: query.count)) }
        message.writeBytes(query)
        context.writeAndFlush(wrapOutboundOut(message), promise: nil)
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        let message: ByteBuffer?
        if carrier == .datagram {
            message = unwrapInboundIn(data).data
        } else {
            received.writeImmutableBuffer(StreamData().unwrapInboundIn(data))
            message = received.readLengthPrefixedSlice(as: UInt16.self)
        }
        guard let message, message.readableBytes >= 12,
            message.readableBytesView.starts(with: query.prefix(2))
        else { return }
        response.succeed(Bytes(message.readableBytesView))
        context.close(promise: nil)
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        context.close(promise: nil)
    }

    /// NIO unwraps data only through a handler of its type.
    private final class StreamData: ChannelInboundHandler {
        typealias InboundIn = ByteBuffer
    }
}
