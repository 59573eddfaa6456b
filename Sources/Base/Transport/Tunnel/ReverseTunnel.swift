internal import Glibc
internal import NIOCore
internal import NIOPosix
internal import Primitives

/// Lets a server that cannot connect to this machine use one of its ports. The machine makes a connection
/// and leaves it waiting; with the server's first byte it becomes a connection to that port.
package enum ReverseTunnel {
    private typealias Connection = NIOAsyncChannel<ByteBuffer, ByteBuffer>

    /// In the header `Upgrade`.
    package static let name: String = "keelson-tunnel"
    /// Shorter than any NAT keeps an idle connection.
    private static let keepAliveSeconds: Int = 15

    /// Serves one connection to its end.
    /// - Parameter opened: is called once the connection waits, or with the reason why it does not.
    /// - Parameter taken: is called when the server begins to use it, and gives the port's address.
    package static func serve(
        _ server: RequestRelay.Target, as trust: RequestRelay.MutualTLS,
        opened: @Sendable (_ failure: String?) async -> Void,
        taken: @Sendable () async -> RequestRelay.Target
    ) async {
        var isOpen: Bool = false
        do {
            try await run(server, trust, taken) {
                if !exchange(&isOpen, with: true) { await opened(nil) }
            }
        } catch {
            // The server tells its own client of a later failure.
            if !isOpen { await opened(GRPCConnector.text(error)) }
        }
    }

    private static func run(
        _ server: RequestRelay.Target, _ trust: RequestRelay.MutualTLS,
        _ taken: () async -> RequestRelay.Target, granted: () async -> Void
    ) async throws {
        let outer: Connection = try await connect(to: server, trust.context())
        let timeout: Scheduled<Void> = outer.channel.eventLoop.scheduleTask(in: .seconds(20)) {
            outer.channel.close(promise: nil)
        }
        defer { timeout.cancel() }
        try await outer.executeThenClose { fromServer, toServer in
            let head: [String] = [
                "GET \(server.path ?? "/") HTTP/1.1", "Host: \(server.host):\(server.port)",
                "Connection: Upgrade", "Upgrade: \(name)",
            ]
            try await toServer.write(
                ByteBuffer(string: head.joined(separator: "\r\n") + "\r\n\r\n"))
            var pieces: NIOAsyncChannelInboundStream<ByteBuffer>.AsyncIterator =
                fromServer.makeAsyncIterator()
            var (heard, first): (Bytes, Bytes) = ([], [])
            while first.isEmpty {
                guard heard.count < 16 << 10, let piece = try await pieces.next() else {
                    throw RelayFailure("the connection has ended")
                }
                heard += piece.readableBytesView
                guard let end = heard.firstRange(of: [13, 10, 13, 10]) else { continue }
                guard heard.starts(with: "HTTP/1.1 101".utf8) else {
                    throw RelayFailure(String(decoding: heard.prefix { $0 != 13 }, as: UTF8.self))
                }
                timeout.cancel()
                await granted()
                first = Bytes(heard[end.upperBound...])
            }
            try await connect(to: taken(), nil).executeThenClose { fromPort, toPort in
                async let _: Void = {
                    // However the port's connection ends, the server gets all that came before.
                    try? await toServer.write(contentsOf: fromPort)
                    try? await outer.channel.writeAndFlush(ByteBuffer())
                    outer.channel.close(promise: nil)
                }()
                try await toPort.write(ByteBuffer(bytes: first))
                // A port that reads no more may still have something to say.
                while let piece = try await pieces.next() { try? await toPort.write(piece) }
            }
        }
    }

    private static func connect(to target: RequestRelay.Target, _ tls: TLSContext?) async throws
        -> Connection
    {
        try await ClientBootstrap(group: MultiThreadedEventLoopGroup.singleton).connectTimeout(
            .seconds(5)
        )
        .channelOption(.socketOption(.so_keepalive), value: 1)
        .channelOption(.tcpOption(.init(rawValue: TCP_KEEPIDLE)), value: keepAliveSeconds)
        .channelOption(.tcpOption(.init(rawValue: TCP_KEEPINTVL)), value: keepAliveSeconds / 3)
        .channelOption(.tcpOption(.init(rawValue: TCP_KEEPCNT)), value: 3)
        .connect(host: target.host, port: target.port) { channel in
            channel.eventLoop.makeCompletedFuture {
                if let tls {
                    try channel.pipeline.syncOperations.addHandler(
                        TLSHandler(client: tls, host: target.host))
                }
                return try Connection(wrappingChannelSynchronously: channel)
            }
        }
    }
}

extension RequestRelay.Target {
    /// From `HOST:PORT`, with or without a scheme and a path.
    package init(url: String) {
        let parts: [Substring] = (url.split(separator: "://").last ?? "").prefix { $0 != "/" }
            .split(separator: ":")
        self.init(
            host: String(parts.first ?? ""),
            port: parts.dropFirst().first.flatMap { Int($0) } ?? 443, authorities: [])
    }

    /// Whether it takes a TCP connection within two seconds. A simulated network has no firewalls.
    package var isReachable: Bool {
        get async {
            guard let bootstrap = ClientBootstrap(validatingGroup: EventLoops.shared()) else {
                return true
            }
            let channel: (any Channel)? = try? await bootstrap.connectTimeout(.seconds(2)).connect(
                host: host, port: port
            ).get()
            channel?.close(promise: nil)
            return channel != nil
        }
    }
}
