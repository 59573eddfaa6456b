internal import Glibc
package import NIOCore
internal import NIOHTTP1
internal import NIOPosix
internal import NIOTLS
package import Primitives

/// Passes a request on to another server and its answer back, as both come; a request for an
/// upgrade that is granted becomes a tunnel. Neither side is read faster than the other one takes
/// what it says. Belongs to the event loop of the stream.
///
/// SAFETY: the bytes that the connection shows are copied during the call.
package final class RequestRelay: StreamReceiver {
    /// Where a request is passed on to.
    package struct Target: Sendable {
        /// The address or name of the server, for which it must show a certificate.
        package var host: String
        /// Its port.
        package var port: Int
        /// Who signs for it, in PEM.
        package var authorities: Bytes

        /// Replaces the request's path and query.
        package var path: String?
        /// Is shown to a server that is not verified, instead of trusting `authorities`.
        package var identity: TLSContext.Identity?
        /// Set where the other server is not one of the cluster's own.
        package var backend: Backend?
        /// Replaces `authorities` and `identity`.
        package var mutualTLS: MutualTLS?
        /// The name under which it keeps a `ReverseTunnel` waiting.
        package var tunnel: String?

        /// Names a server.
        package init(host: String, port: Int, authorities: Bytes) {
            self.host = host
            self.port = port
            self.authorities = authorities
        }
    }

    /// How a server is verified that wants a client certificate. All but the name is PEM.
    package struct MutualTLS: Sendable {
        package var serverName: String?
        /// Nil for the system's.
        package var authorities: Bytes?
        package var skipsVerification: Bool = false
        let certificate: Bytes
        let key: Bytes

        package init(certificate: Bytes, key: Bytes) {
            (self.certificate, self.key) = (certificate, key)
        }

        func context() throws(TLSFileError) -> TLSContext {
            let context: TLSContext
            if let authorities, !skipsVerification {
                context = try TLSContext(trusting: authorities)
            } else {
                context = try TLSContext(client: nil, skipsVerification: skipsVerification)
            }
            try context.present(certificate: certificate, key: key)
            return context
        }
    }

    /// Any HTTP server. Its certificate is verified only if there are `authorities`, and all its responses are passed on.
    package struct Backend: Sendable {
        let usesTLS: Bool
        let body: Bytes
        let location: @Sendable (String) -> String
        /// Rewrites an uncompressed HTML page of at most `pageBytesMax`.
        package var page: (@Sendable (Bytes) -> Bytes)?

        /// - Parameter location: rewrites the `Location` header of the response.
        package init(usesTLS: Bool, body: Bytes, location: @escaping @Sendable (String) -> String) {
            self.usesTLS = usesTLS
            self.body = body
            self.location = location
        }
    }

    private static let pageBytesMax: Int = 2 << 20
    /// Seconds that the other server has for a connection and its TLS handshake.
    private static let connectSeconds: Int64 = 10
    /// Seconds of silence after which the other machine is asked whether it is there, and again as
    /// many until it is taken for gone: nothing may be said for days.
    private static let keepAliveSeconds = 60

    private let stream: HTTPStream
    private let loop: any EventLoop
    private var channel: (any Channel)?
    private var isTunnel = false
    /// An HTML page that is held back until it is complete.
    private var page: Bytes?
    fileprivate var backend: Backend?
    private let over: EventLoopPromise<Void>

    /// Takes a stream over, of which nothing has been answered.
    package init(_ stream: HTTPStream, loop: any EventLoop) {
        self.stream = stream
        self.loop = loop
        over = loop.makePromise()
        stream.receiver = self
    }

    /// Connects and passes the request on: its method, its target and these headers.
    /// - Returns: done when everything is said or either side has gone. Fails if the server has
    ///   not answered; then the client has been told nothing either.
    package func run(
        to target: Target, through tunnel: IdleTunnel? = nil, headers: [(name: String, value: String)]
    ) -> EventLoopFuture<Void> {
        let head = HTTPRequestHead(
            version: .http1_1, method: HTTPMethod(rawValue: stream.head.method),
            uri: target.path ?? stream.head.target,
            headers: HTTPHeaders(headers.map { ($0.name, $0.value) }))
        let relay = NIOLoopBound(self, eventLoop: loop)
        backend = target.backend
        let context: TLSContext?
        let socket: Int32?
        do {
            if let mutual = target.mutualTLS {
                context = try mutual.context()
            } else if backend?.usesTLS == false {
                context = nil
            } else if target.identity == nil, backend == nil || !target.authorities.isEmpty {
                context = try TLSContext(trusting: target.authorities)
            } else {
                context = try TLSContext(client: target.identity, skipsVerification: true)
            }
            socket = try tunnel?.socket(on: loop)
        } catch {
            tunnel?.close()
            over.fail(error)
            return over.futureResult
        }
        let bootstrap = ClientBootstrap(group: loop)
            .channelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    try relay.value.setUp(channel, context, target.mutualTLS?.serverName ?? target.host, head)
                }
            }
        if let socket {
            bootstrap.withConnectedSocket(socket).cascadeFailure(to: over)
            return over.futureResult
        }
        bootstrap
            .connectTimeout(.seconds(Self.connectSeconds))
            .channelOption(.tcpOption(.tcp_nodelay), value: 1)
            .channelOption(.socketOption(.so_keepalive), value: 1)
            .channelOption(
                .tcpOption(.init(rawValue: TCP_KEEPIDLE)), value: Self.keepAliveSeconds)
            .channelOption(
                .tcpOption(.init(rawValue: TCP_KEEPINTVL)), value: Self.keepAliveSeconds / 3)
            .channelOption(.tcpOption(.init(rawValue: TCP_KEEPCNT)), value: 3)
            .connect(host: target.host, port: target.port)
            .assumeIsolated().whenFailure { self.over.fail(RelayFailure(GRPCConnector.text($0))) }
        return over.futureResult
    }

    /// Prepares a connection that is tried: each address of a name has its own.
    func setUp(
        _ channel: any Channel, _ context: TLSContext?, _ host: String, _ head: HTTPRequestHead
    ) throws {
        // The client may have gone meanwhile.
        guard !stream.isGone else { throw ChannelError.alreadyClosed }
        let pipeline = channel.pipeline.syncOperations
        var patience: Patience?
        if let context {
            patience = Patience(.seconds(Self.connectSeconds), on: loop) {
                channel.close(promise: nil)
            }
            try pipeline.addHandler(TLSHandler(client: context, host: host))
        }
        try pipeline.addHandlers([
            HTTPRequestEncoder(),
            ByteToMessageHandler(HTTPResponseDecoder(leftOverBytesStrategy: .forwardBytes)),
            RelayReader(self, head) { [patience] in patience?.end() },
        ])
        self.channel = channel
    }

    /// What the client says in a tunnel.
    package func received(_ bytes: UnsafeRawBufferPointer) {
        guard isTunnel, let channel else { return }
        var buffer = channel.allocator.buffer(capacity: bytes.count)
        unsafe buffer.writeBytes(bytes)
        channel.writeAndFlush(buffer, promise: nil)
        if !channel.isWritable { stream.setReading(false) }
    }

    /// It was complete before it was passed on.
    package func requestEnded() {}

    /// The client has gone.
    package func cancelled() {
        channel?.close(promise: nil)
        over.succeed(())
    }

    /// The client takes more.
    package func becameWritable() { setReading(true) }

    /// Hangs up on both sides.
    package func giveUp() {
        stream.reset()
        cancelled()
    }
}

/// What the other server says.
extension RequestRelay {
    /// The connection is there: of those that were tried it is the one that counts, which need not
    /// be the last. Answers whether the client still waits.
    func connected(over channel: any Channel) -> Bool {
        self.channel = channel
        return !stream.isGone
    }

    /// The other server takes more, or does not.
    func roomChanged(_ hasRoom: Bool) {
        if isTunnel { stream.setReading(hasRoom) }
    }

    func begin(_ status: Int, _ headers: HTTPHeaders) {
        // Of this server's token, and nothing that the client could mend.
        guard status != 401 || backend != nil else { return fail("it rejected this server's credentials") }
        guard status != 101 || stream.head.headers.contains(where: { $0.name == "upgrade" }) else {
            return fail("it switched protocols unasked")
        }
        isTunnel = status == 101
        let hopByHop: Set = ["connection", "keep-alive", "transfer-encoding", "content-length"]
        var passed: [(name: String, value: String)] = []
        for header in headers {
            let name: String = header.name.lowercased()
            guard isTunnel || !(hopByHop.contains(name) || name == "upgrade") else { continue }
            let location: String? = name == "location" ? backend?.location(header.value) : nil
            passed.append((name, location ?? header.value))
        }
        if stream.head.method == "HEAD" || status == 204 || status == 304 {
            stream.finishWithoutBody(status: status, headers: passed)
        } else {
            stream.start(status: status, headers: passed)
            let isPage: Bool = headers.first(name: "content-type")?.lowercased().hasPrefix("text/html") == true
            if isPage, !isTunnel, backend?.page != nil, !headers.contains(name: "content-encoding") { page = [] }
        }
    }

    func pass(_ buffer: ByteBuffer) {
        if page != nil {
            page?.append(contentsOf: buffer.readableBytesView)
            guard page?.count ?? 0 > Self.pageBytesMax else { return }
            stream.send(exchange(&page, with: nil) ?? [])
        } else {
            stream.send(Bytes(buffer.readableBytesView))
        }
        if !stream.isWritable { setReading(false) }
    }

    /// The answer is complete.
    func finish() {
        if let held = exchange(&page, with: nil), let rewrite = backend?.page { stream.send(rewrite(held)) }
        stream.finish()
        channel?.close(promise: nil)
        over.succeed(())
    }

    /// The connection has ended, as it does behind a complete answer too.
    func lost() {
        if isTunnel || stream.isFinished { return finish() }
        guard stream.isStarted else { return fail("no response") }
        // A part of an answer must not pass for all of it.
        giveUp()
    }

    /// There will be no answer; the first reason is the one that counts.
    func fail(_ reason: String) {
        if !stream.isStarted { over.fail(RelayFailure(reason)) }
        channel?.close(promise: nil)
    }

    private func setReading(_ isReading: Bool) {
        // A channel that has gone reads no more in any case.
        try? channel?.syncOptions?.setOption(.autoRead, value: isReading)
    }
}

/// The other server has not answered.
package struct RelayFailure: Error, CustomStringConvertible {
    /// Why, in words.
    package let description: String

    init(_ description: String) {
        self.description = description
    }
}

/// Sends the head of a request, and hands on what comes back.
private final class RelayReader: ChannelInboundHandler {
    typealias InboundIn = HTTPClientResponsePart
    typealias OutboundOut = HTTPClientRequestPart

    private let relay: RequestRelay
    private let head: HTTPRequestHead
    private let onGreeting: () -> Void
    /// The headers of an answer that grants one.
    private var upgrade: HTTPHeaders?

    init(_ relay: RequestRelay, _ head: HTTPRequestHead, onGreeting: @escaping () -> Void) {
        self.relay = relay
        self.head = head
        self.onGreeting = onGreeting
    }

    func channelActive(context: ChannelHandlerContext) {
        guard relay.connected(over: context.channel) else { return context.close(promise: nil) }
        context.write(wrapOutboundOut(.head(head)), promise: nil)
        if let body = relay.backend?.body, !body.isEmpty {
            context.write(wrapOutboundOut(.body(.byteBuffer(ByteBuffer(bytes: body)))), promise: nil)
        }
        context.writeAndFlush(wrapOutboundOut(.end(nil)), promise: nil)
        context.fireChannelActive()
    }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        if event is TLSUserEvent { onGreeting() }
        context.fireUserInboundEventTriggered(event)
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        switch unwrapInboundIn(data) {
        case .head(let head) where head.status == .switchingProtocols: upgrade = head.headers
        case .head(let head): relay.begin(Int(head.status.code), head.headers)
        case .body(let buffer): relay.pass(buffer)
        case .end:
            guard let upgrade else { return relay.finish() }
            let tunnel = ByteTunnel { [relay] buffer in relay.pass(buffer) }
            do {
                // Before the client is told: what it has said already must find no HTTP here.
                try tunnel.replaceClientHTTP(in: context.pipeline.syncOperations)
                relay.begin(101, upgrade)
            } catch {
                context.close(promise: nil)
            }
        }
    }

    func channelWritabilityChanged(context: ChannelHandlerContext) {
        relay.roomChanged(context.channel.isWritable)
        context.fireChannelWritabilityChanged()
    }

    func channelInactive(context: ChannelHandlerContext) {
        relay.lost()
        context.fireChannelInactive()
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        relay.fail("\(error)")
    }
}
