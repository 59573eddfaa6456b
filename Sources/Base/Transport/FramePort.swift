internal import Glibc
package import NIOCore
internal import NIOPosix

/// Accepts and opens frame connections, with or without TLS, on one event loop.
///
/// SAFETY: `@unchecked Sendable` because everything but `bind`, `connect` and the results of
/// futures runs on the one event loop that is given to it.
package final class FramePort: @unchecked Sendable {
    private let loop: any EventLoop
    private let serverContexts: TLSContexts?
    private let clientContexts: TLSContexts?
    private let accepted: (FrameConnection) -> Void
    private let connectionsMax: Int
    /// Hears of failed TLS handshakes of incoming connections. To be set before `bind`.
    package var refused: TLSHandler.Refusal?
    private var channels: [any Channel] = []
    private var open: [ObjectIdentifier: any Channel] = [:]

    /// Milliseconds after which unacknowledged bytes end a connection.
    private static let unacknowledgedMilliseconds = 10_000

    /// Prepares the port; `accepted` is called with each new incoming connection.
    /// - Throws: if a certificate file cannot be read or does not fit.
    package init(
        loop: any EventLoop, tls: TLSFiles?, connectionsMax: Int = 1_000,
        accepted: @escaping (FrameConnection) -> Void
    ) throws {
        self.loop = loop
        self.accepted = accepted
        self.connectionsMax = connectionsMax
        serverContexts = try tls.map { try TLSContexts(files: $0, role: .peerServer) }
        clientContexts = try tls.map { try TLSContexts(files: $0, role: .peerClient) }
    }

    /// Binds and begins to accept; the future has the port that was bound.
    package func bind(host: String, port: Int, usesTLS: Bool) -> EventLoopFuture<Int> {
        if let virtual = loop as? any VirtualEventLoop {
            virtual.listen(at: "\(host):\(port)") { try self.accept($0, usesTLS) }
            return loop.makeSucceededFuture(port)
        }
        return ServerBootstrap(group: loop)
            .serverChannelOption(.backlog, value: 128)
            .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
            .childChannelOption(.tcpOption(.tcp_nodelay), value: 1)
            // A member that cannot dial its peer sends its messages over an accepted connection.
            .childChannelOption(.tcpOption(.init(rawValue: TCP_USER_TIMEOUT)), value: Self.unacknowledgedMilliseconds)
            .childChannelOption(
                .writeBufferWaterMark,
                value: .init(low: FrameConnection.bufferedBytesMax / 2, high: FrameConnection.bufferedBytesMax))
            .childChannelOption(
                .recvAllocator,
                value: AdaptiveRecvByteBufferAllocator(
                    minimum: 4_096, initial: 16_384, maximum: 1 << 20))
            .childChannelInitializer { channel in
                channel.eventLoop.makeCompletedFuture { try self.accept(channel, usesTLS) }
            }
            .bind(host: host, port: port)
            .map { channel in
                self.channels.append(channel)
                return channel.localAddress?.port ?? port
            }
    }

    /// The same for a Unix domain socket.
    package func bind(unixPath: String, usesTLS: Bool) -> EventLoopFuture<Void> {
        let bootstrap: ServerBootstrap = ServerBootstrap(group: loop)
            .childChannelInitializer { channel in
                channel.eventLoop.makeCompletedFuture { try self.accept(channel, usesTLS) }
            }
        return UnixSocket.bind(bootstrap, path: unixPath, isPrivate: false, loop: loop)
            .map { channel in
                self.channels.append(channel)
                channel.closeFuture.whenComplete { _ in UnixSocket.remove(unixPath) }
            }
    }

    /// Connects to another member. The future has a connection whose closures are set by `setUp`
    /// before anything can arrive.
    package func connect(
        host: String, port: Int, usesTLS: Bool, timeoutSeconds: Int64, unixPath: String? = nil,
        setUp: @escaping (FrameConnection) -> Void
    ) -> EventLoopFuture<FrameConnection> {
        connect(
            host: host, port: port, usesTLS: usesTLS, timeoutSeconds: timeoutSeconds,
            resolver: nil, unixPath: unixPath, setUp: setUp)
    }

    /// The same; `resolver` knows the addresses of names, nil for the system's.
    func connect(
        host: String, port: Int, usesTLS: Bool, timeoutSeconds: Int64,
        resolver: (any Resolver & Sendable)?, unixPath: String? = nil,
        setUp: @escaping (FrameConnection) -> Void
    ) -> EventLoopFuture<FrameConnection> {
        let setUp = UncheckedBox(setUp)
        let initialize: VirtualEventLoop.Initializer = { channel in
            let pipeline = channel.pipeline.syncOperations
            if usesTLS {
                guard let contexts = self.clientContexts else { throw FramePortError.noCertificates }
                try pipeline.addHandler(TLSHandler(client: contexts.current(), host: host))
            }
            self.remember(channel)
            // Each address of a name is tried over a channel of its own, and those that
            // came to nothing end after the next one has begun.
            try pipeline.addHandler(FrameConnection())
        }
        let finish: @Sendable (any Channel) throws -> FrameConnection = { channel in
            let connection = try channel.pipeline.syncOperations.handler(type: FrameConnection.self)
            setUp.value(connection)
            return connection
        }
        if let virtual = loop as? any VirtualEventLoop {
            return virtual.connect(to: "\(host):\(port)", timeout: .seconds(timeoutSeconds), initialize)
                .flatMapThrowing(finish)
        }
        var bootstrap: ClientBootstrap = ClientBootstrap(group: loop)
        if unixPath == nil {
            bootstrap = bootstrap.channelOption(.tcpOption(.tcp_nodelay), value: 1)
                .channelOption(
                    .tcpOption(.init(rawValue: TCP_USER_TIMEOUT)),
                    value: Self.unacknowledgedMilliseconds)
        }
        bootstrap = bootstrap.resolver(resolver)
            .connectTimeout(.seconds(timeoutSeconds))
            .channelOption(
                .writeBufferWaterMark,
                value: .init(
                    low: FrameConnection.bufferedBytesMax / 2,
                    high: FrameConnection.bufferedBytesMax)
            )
            .channelInitializer { channel in
                channel.eventLoop.makeCompletedFuture { try initialize(channel) }
            }
        let connected: EventLoopFuture<any Channel> =
            unixPath.map { UnixSocket.connect(bootstrap, path: $0, loop: loop) }
            ?? bootstrap.connect(host: host, port: port)
        return connected.flatMapThrowing(finish)
    }

    /// Whether `connect` failed because no process listens at any address of the host.
    package static func isRefusal(_ error: any Error) -> Bool {
        if let error = error as? IOError { return error.errnoCode == ECONNREFUSED }
        guard let attempts = (error as? NIOConnectionError)?.connectionErrors else { return false }
        return !attempts.isEmpty && attempts.allSatisfy { isRefusal($0.error) }
    }

    /// Stops accepting and hangs up.
    package func close() {
        for channel in channels { channel.close(promise: nil) }
        channels = []
        for channel in open.values { channel.close(promise: nil) }
    }

    private func accept(_ channel: any Channel, _ usesTLS: Bool) throws {
        guard open.count < connectionsMax else {
            channel.close(promise: nil)
            return
        }
        remember(channel)
        let pipeline = channel.pipeline.syncOperations
        if usesTLS {
            guard let serverContexts else { throw FramePortError.noCertificates }
            try pipeline.addHandler(TLSHandler(server: serverContexts.current(), refused: refused))
        }
        let connection = FrameConnection()
        accepted(connection)
        try pipeline.addHandler(connection)
    }

    private func remember(_ channel: any Channel) {
        let key = ObjectIdentifier(channel)
        open[key] = channel
        channel.closeFuture.assumeIsolated().whenComplete { _ in self.open[key] = nil }
    }
}

/// What a port cannot do.
enum FramePortError: Error, CustomStringConvertible {
    case noCertificates

    var description: String { "an https URL of a peer needs --peer-cert-file and --peer-key-file" }
}
