internal import Glibc
package import NIOCore
internal import NIOPosix

/// The certificate files of a client; nil where not given.
package struct ClientTLSFiles: Sendable, Equatable {
    /// PEM file with the authorities that sign for servers; nil to trust the system's.
    package var trustedAuthorities: String?
    /// PEM file with the client's own certificate chain.
    package var certificate: String?
    /// PEM file with its key.
    package var key: String?
    /// Takes any server's certificate.
    package var skipsVerification = false

    /// No files.
    package init() {}

    /// Read anew for each connection, so that renewed certificates are used.
    func makeContext(protocols: [String] = ["h2"]) throws(TLSFileError) -> TLSContext {
        var identity: TLSContext.Identity?
        if let certificate, let key {
            identity = TLSContext.Identity(certificate: certificate, key: key)
        }
        return try TLSContext(
            client: identity, protocols: protocols, authorities: trustedAuthorities,
            skipsVerification: skipsVerification)
    }
}

/// Makes connections to gRPC servers.
package enum GRPCConnector {
    /// Milliseconds after which unacknowledged bytes end a connection.
    private static let unacknowledgedMilliseconds = 10_000

    /// Connects; `tls` nil for plain text. `done` is called once, on the loop.
    package static func connect(
        host: String, port: Int, tls: ClientTLSFiles?, timeout: TimeAmount, loop: any EventLoop,
        _ done: @escaping (Result<GRPCClientConnection, GRPCConnectFailure>) -> Void
    ) {
        connect(
            host: host, port: port, tls: tls, timeout: timeout, loop: loop, resolver: nil, done)
    }

    /// The same; `resolver` knows the addresses of names, nil for the system's.
    static func connect(
        host: String, port: Int, tls: ClientTLSFiles?, timeout: TimeAmount, loop: any EventLoop,
        resolver: (any Resolver & Sendable)?,
        _ done: @escaping (Result<GRPCClientConnection, GRPCConnectFailure>) -> Void
    ) {
        if loop is any VirtualEventLoop { return done(.failure(.init("no simulated store has a client port"))) }
        let name = host.contains(":") ? "[\(host)]:\(port)" : "\(host):\(port)"
        // What is no address is a name, which is looked up.
        let address = try? SocketAddress(ipAddress: host, port: port)
        let bootstrap = ClientBootstrap(group: loop)
            .resolver(resolver)
            .connectTimeout(timeout)
            .channelOption(.tcpOption(.tcp_nodelay), value: 1)
            .channelOption(
                .tcpOption(.init(rawValue: TCP_USER_TIMEOUT)), value: unacknowledgedMilliseconds)
            .channelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    let pipeline = channel.pipeline.syncOperations
                    if let tls {
                        try pipeline.addHandler(
                            TLSHandler(client: try tls.makeContext(), host: host))
                    }
                    // Each address of a name is tried over a channel of its own, and those that
                    // came to nothing end after the next one has begun.
                    try pipeline.addHandler(
                        GRPCClientConnection(authority: name, isSecure: tls != nil))
                }
            }
        let connected = address.map { bootstrap.connect(to: $0) }
            ?? bootstrap.connect(host: host, port: port)
        connected.assumeIsolated()
            .whenComplete { result in
                do {
                    let pipeline = try result.get().pipeline.syncOperations
                    let connection = try pipeline.handler(type: GRPCClientConnection.self)
                    greet(connection, timeout: timeout, loop: loop, done)
                } catch {
                    done(.failure(.init(text(error))))
                }
            }
    }

    /// Connects to a Unix domain socket; with `tls`, the server must be valid for `localhost`.
    package static func connect(
        unixPath: String, tls: ClientTLSFiles?, timeout: TimeAmount, loop: any EventLoop,
        _ done: @escaping (Result<GRPCClientConnection, GRPCConnectFailure>) -> Void
    ) {
        let initialize: VirtualEventLoop.Initializer = { channel in
            if let tls {
                try channel.pipeline.syncOperations.addHandler(
                    TLSHandler(client: try tls.makeContext(), host: "localhost"))
            }
            try channel.pipeline.syncOperations.addHandler(
                GRPCClientConnection(authority: "localhost", isSecure: tls != nil))
        }
        let connected: EventLoopFuture<any Channel> =
            (loop as? any VirtualEventLoop)?.connect(to: unixPath, timeout: timeout, initialize)
            ?? UnixSocket.connect(
                ClientBootstrap(group: loop).connectTimeout(timeout).channelInitializer { channel in
                    channel.eventLoop.makeCompletedFuture { try initialize(channel) }
                }, path: unixPath, loop: loop)
        connected.assumeIsolated()
            .whenComplete { result in
                do {
                    let connection: GRPCClientConnection = try result.get().pipeline
                        .syncOperations.handler(type: GRPCClientConnection.self)
                    greet(connection, timeout: timeout, loop: loop, done)
                } catch {
                    done(.failure(.init(text(error))))
                }
            }
    }

    /// The usual reasons in plain words.
    static func text(_ error: any Error) -> String {
        switch error {
        case ChannelError.connectTimeout: "connection timed out"
        case let error as IOError where error.errnoCode == ECONNREFUSED: "connection refused"
        case let error as IOError where error.errnoCode == ENOENT: "no such socket"
        case let error as IOError where error.errnoCode == EHOSTUNREACH: "no route to host"
        case let error as IOError where error.errnoCode == ENETUNREACH: "network is unreachable"
        case let error as NIOConnectionError where error.connectionErrors.isEmpty:
            "the name \(error.host) cannot be resolved"
        case let error as NIOConnectionError where error.connectionErrors.count == 1:
            text(error.connectionErrors[0].error)
        default: "\(error)"
        }
    }

    /// Waits for the server's first frame: only then is the TLS handshake done and somebody there.
    private static func greet(
        _ connection: GRPCClientConnection, timeout: TimeAmount, loop: any EventLoop,
        _ done: @escaping (Result<GRPCClientConnection, GRPCConnectFailure>) -> Void
    ) {
        let patience = loop.assumeIsolated().scheduleTask(in: timeout) {
            connection.close("the server does not respond")
        }
        connection.greeted = { problem in
            patience.cancel()
            done(problem.map { .failure(.init($0)) } ?? .success(connection))
        }
    }
}

/// Why there is no connection, for people.
package struct GRPCConnectFailure: Error, Sendable {
    /// What went wrong.
    package let problem: String

    init(_ problem: String) {
        self.problem = problem
    }
}
