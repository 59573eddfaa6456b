internal import Glibc
package import NIOCore
internal import NIOHTTP1
internal import NIOPosix
internal import Primitives

/// A listening port that serves HTTP/2 and HTTP/1.1, with or without TLS, on one event loop.
///
/// SAFETY: `@unchecked Sendable` because everything but `bind` and the results of futures runs on
/// the one event loop that is given to it.
package final class Listener: @unchecked Sendable {
    private let loop: any EventLoop
    private let router: any StreamRouter
    private let turn: LoopTurn
    private let limits: HTTP2Limits
    private let contexts: TLSContexts?
    private let connectionsMax: Int
    /// With TLS, serves the clients that come without it. To be set before `bind`.
    package var plainRouter: (any StreamRouter)?
    /// Hears of failed TLS handshakes. To be set before `bind`.
    package var refused: TLSHandler.Refusal?
    /// Hears of each client that has got through TLS. To be set before `bind`.
    package var connected: (_ isResumed: Bool) -> Void = { _ in }
    private let handshakes = HandshakeQueue()
    private var channel: (any Channel)?
    private var socketPath: String?
    private var http2: [ObjectIdentifier: HTTP2Connection] = [:]
    private var http1: [ObjectIdentifier: HTTP1Connection] = [:]
    private var accepted: [ObjectIdentifier: any Channel] = [:]
    /// By channel, the connections whose client has shown an optional certificate.
    private var certified: [ObjectIdentifier: (tls: TLSHandler, connection: ObjectIdentifier)] = [:]

    /// Seconds that a client has for its TLS handshake and its first bytes
    /// (GHSA-6vch-q96h-7gc3: etcd once had no limit).
    package var handshakeSeconds: Int64 = 5

    /// Seconds of silence after which the client's machine is asked whether it is there, and
    /// again as many until it is taken for gone.
    private static let keepAliveSeconds = 60

    /// Descriptors that clients leave to the rest of the process (etcd): without one for the next
    /// file of its log a store ends.
    private static let descriptorsKept: UInt = 150

    /// Prepares a listener.
    /// - Throws: if a certificate file cannot be read or does not fit.
    package init(
        loop: any EventLoop, router: any StreamRouter, turn: LoopTurn, tls: TLSFiles?,
        limits: HTTP2Limits = HTTP2Limits(), connectionsMax: Int = 10_000
    ) throws {
        self.loop = loop
        self.router = router
        self.turn = turn
        self.limits = limits
        self.connectionsMax = connectionsMax
        contexts = try tls.map { try TLSContexts(files: $0) }
    }

    /// Bytes that a channel takes beyond what the kernel does. No stream counts them any more, so
    /// that there must be few of them.
    private static let waterMark = ChannelOptions.Types.WriteBufferWaterMark(
        low: 32 << 10, high: 128 << 10)

    /// How many connections are open.
    package var connectionCount: Int { accepted.count }

    /// Binds and begins to accept; the future has the port that was bound.
    package func bind(host: String, port: Int) -> EventLoopFuture<Int> {
        if let virtual = loop as? any VirtualEventLoop {
            return loop.submit { [self] in
                let connection = LocalConnection(loop: loop, router: NIOLoopBound(router, eventLoop: loop))
                virtual.serve(at: "\(host):\(port)", connection, tls: contexts?.files)
                return port
            }
        }
        let bootstrap = makeBootstrap()
            .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
            .childChannelOption(.tcpOption(.tcp_nodelay), value: 1)
            .childChannelOption(.socketOption(.so_keepalive), value: 1)
            .childChannelOption(
                .tcpOption(.init(rawValue: TCP_KEEPIDLE)), value: Self.keepAliveSeconds)
            .childChannelOption(
                .tcpOption(.init(rawValue: TCP_KEEPINTVL)), value: Self.keepAliveSeconds / 3)
            .childChannelOption(.tcpOption(.init(rawValue: TCP_KEEPCNT)), value: 3)
        return bootstrap.bind(host: host, port: port).map { channel in
            self.channel = channel
            self.watchLiveliness()
            return channel.localAddress?.port ?? port
        }
    }

    /// Binds a Unix domain socket, with mode 0600 if `isPrivate`, and begins to accept.
    package func bind(unixPath: String, isPrivate: Bool = true) -> EventLoopFuture<Void> {
        if let virtual = loop as? any VirtualEventLoop {
            return loop.submit { virtual.listen(at: unixPath) { try self.set(up: $0) } }
        }
        return UnixSocket.bind(makeBootstrap(), path: unixPath, isPrivate: isPrivate, loop: loop)
            .map { channel in
                self.channel = channel
                self.socketPath = unixPath
                self.watchLiveliness()
            }
    }

    private func makeBootstrap() -> ServerBootstrap {
        ServerBootstrap(group: loop)
            .serverChannelOption(.backlog, value: 4_096)
            .childChannelOption(.writeBufferWaterMark, value: Self.waterMark)
            .childChannelOption(.maxMessagesPerRead, value: 4)
            .childChannelOption(
                .recvAllocator,
                value: AdaptiveRecvByteBufferAllocator(
                    minimum: 2_048, initial: 16_384, maximum: 262_144))
            .childChannelInitializer { channel in
                channel.eventLoop.makeCompletedFuture { try self.set(up: channel) }
            }
    }

    /// Looks at all connections often enough for what the limits say.
    private func watchLiveliness() {
        let shortest = min(limits.silenceNanosecondsMax, limits.answerNanosecondsMax)
        let interval = TimeAmount.nanoseconds(max(10_000_000, shortest / 4))
        loop.assumeIsolated().scheduleTask(in: interval) { [weak self] in
            guard let self, self.channel != nil else { return }
            let now = NIODeadline.now()
            for connection in self.http2.values { connection.checkLiveliness(now) }
            self.drainOutdatedConnections()
            self.watchLiveliness()
        }
    }

    /// A client must connect again once the CA of its certificate has gained or lost trust.
    private func drainOutdatedConnections() {
        guard !certified.isEmpty, let current = contexts?.current() else { return }
        for (tls, connection) in certified.values where tls.hasOutdatedVerdict(under: current) {
            http2[connection]?.shutDown()
            http1[connection]?.shutDown()
        }
    }

    /// Stops accepting, lets the requests under way finish, then hangs up; hangs up at once what
    /// is still open after `graceSeconds`.
    package func close(graceSeconds: Int64) -> EventLoopFuture<Void> {
        channel?.close(promise: nil)
        channel = nil
        socketPath.map(UnixSocket.remove)
        socketPath = nil
        for connection in http2.values { connection.shutDown() }
        for connection in http1.values { connection.shutDown() }
        let done = loop.makePromise(of: Void.self)
        waitUntilClosed(NIODeadline.now() + .seconds(graceSeconds), done)
        return done.futureResult
    }

    private func waitUntilClosed(_ deadline: NIODeadline, _ done: EventLoopPromise<Void>) {
        for (key, connection) in http2 where connection.streams.isEmpty {
            http2[key] = nil
            connection.closeOnceWritten()
        }
        if accepted.isEmpty {
            done.succeed(())
        } else if NIODeadline.now() >= deadline {
            for channel in accepted.values { channel.close(promise: nil) }
            done.succeed(())
        } else {
            loop.scheduleTask(in: .milliseconds(10)) { self.waitUntilClosed(deadline, done) }
        }
    }

    private func set(up channel: any Channel) throws {
        guard accepted.count < connectionsMax, !Self.hasLastDescriptor(channel) else {
            channel.close(promise: nil)
            return
        }
        let key = ObjectIdentifier(channel)
        accepted[key] = channel
        channel.closeFuture.assumeIsolated().whenComplete { _ in
            self.accepted[key] = nil
            self.certified[key] = nil
        }
        let pipeline = channel.pipeline.syncOperations
        if let contexts {
            if plainRouter == nil { try pipeline.addHandler(HandshakeQueue.Gate(handshakes)) }
            let make = { [refused] in TLSHandler(server: contexts.current(), refused: refused) }
            try pipeline.addHandler(plainRouter == nil ? make() : TLSDetector(make) as any ChannelHandler)
        }
        let patience = Patience(.seconds(handshakeSeconds), on: loop) {
            channel.close(promise: nil)
        }
        try pipeline.addHandler(
            ProtocolDetector { context, isHTTP2 in
                try self.serve(context, isHTTP2: isHTTP2) { patience.end() }
            })
    }

    /// Whether a new connection has one of the descriptors that are kept. The system gives out the
    /// lowest number that is free.
    // SAFETY: the structure lives as long as the call that fills it.
    private static func hasLastDescriptor(_ channel: any Channel) -> Bool {
        var limit = rlimit()
        let kind = __rlimit_resource_t(RLIMIT_NOFILE.rawValue)
        guard unsafe getrlimit(kind, &limit) == 0 else { return false }
        // Where there are few, clients have half of them.
        let bound = limit.rlim_cur - min(descriptorsKept, limit.rlim_cur / 2)
        // A channel that is closed already has none.
        let number = try? channel.pipeline.syncOperations.withUnsafeTransportIfAvailable(
            of: NIOBSDSocket.Handle.self) { $0 }
        return UInt(max(0, number ?? 0)) >= bound
    }

    /// `hasBegun` is called when the client has said something whole.
    private func serve(
        _ context: ChannelHandlerContext, isHTTP2: Bool, hasBegun: @escaping () -> Void
    ) throws {
        let pipeline = context.pipeline.syncOperations
        let certificate = Self.peerCertificate(pipeline)
        // Without TLS there is no handler.
        let tls: TLSHandler? = try? pipeline.handler(type: TLSHandler.self)
        if let tls { connected(tls.isResumed) }
        let isPresented = tls?.hasPeerCertificate ?? false
        let router: any StreamRouter = tls == nil ? plainRouter ?? router : router
        var key: ObjectIdentifier?
        if isHTTP2 {
            let connection = HTTP2Connection(
                router: router, turn: turn, limits: limits, peerCertificate: certificate,
                onGreeting: hasBegun,
                onClose: { [weak self] in key.map { _ = self?.http2.removeValue(forKey: $0) } })
            connection.hasInvalidPeerCertificate = isPresented && certificate == nil
            key = ObjectIdentifier(connection)
            http2[ObjectIdentifier(connection)] = connection
            try pipeline.addHandler(connection)
        } else {
            var sizes = NIOHTTPDecoderLimitConfiguration()
            sizes.maxHeaderFieldSize = max(sizes.maxHeaderFieldSize, limits.headerListBytesMax)
            let decoder = HTTPRequestDecoder(
                leftOverBytesStrategy: .forwardBytes, limitConfiguration: sizes)
            try pipeline.addHandlers([
                HTTPResponseEncoder(), ByteToMessageHandler(decoder),
                HTTPServerPipelineHandler(), NIOHTTPResponseHeadersValidator(),
            ])
            let connection = HTTP1Connection(
                router: router, turn: turn, peerCertificate: certificate,
                onRequest: hasBegun,
                onClose: { [weak self] in key.map { _ = self?.http1.removeValue(forKey: $0) } })
            connection.hasInvalidPeerCertificate = isPresented && certificate == nil
            key = ObjectIdentifier(connection)
            http1[ObjectIdentifier(connection)] = connection
            try pipeline.addHandler(connection)
        }
        if let tls, let key, isPresented, contexts?.files.acceptsClientCertificate == true, context.channel.isActive {
            certified[ObjectIdentifier(context.channel)] = (tls, key)
        }
    }

    /// The client's certificate in DER; nil without one.
    private static func peerCertificate(
        _ pipeline: ChannelPipeline.SynchronousOperations
    ) -> Bytes? {
        // Without TLS there is no handler.
        try? pipeline.handler(type: TLSHandler.self).peerCertificate
    }
}
