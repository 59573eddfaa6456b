import CTLS
import NIOCore
import NIOEmbedded
import Primitives
import Testing

@testable import Transport

/// TLS with whom one should not talk to, and connections that end.
@Suite struct TLSRefusalTests {
    /// Whom a client and a server find, and what each says of it.
    private struct Row: Sendable {
        var server = "server"
        var host = "localhost"
        /// The client's certificate; nil for none.
        var client: String? = "client"
        /// Whom the client trusts.
        var authority = "ca"
        /// What is wrong. The other end is told so, in the words of its TLS.
        var atClient: TLSError?
        var atServer: TLSError?
    }

    private static let rows = [
        Row(), Row(host: "127.0.0.1"), Row(host: "LOCALHOST."),
        Row(server: "server-without-name", host: "127.0.0.1"),
        // Who is trusted need not have signed for itself.
        Row(authority: "server"),
        Row(authority: "other", atClient: .unknownAuthority),
        Row(host: "example.org", atClient: .wrongHost("example.org")),
        Row(host: "127.0.0.2", atClient: .wrongHost("127.0.0.2")),
        Row(host: "::1", atClient: .wrongHost("::1")),
        // What it is called must not count, however it is connected.
        Row(server: "server-without-name", atClient: .wrongHost("localhost")),
        Row(
            server: "server-without-name", host: "server-without-name",
            atClient: .wrongHost("server-without-name")),
        Row(server: "server-expired", atClient: .certificateExpired),
        Row(client: nil, atServer: .noCertificate),
        Row(client: "client-expired", atServer: .certificateExpired),
        Row(client: "client-of-other", atServer: .unknownAuthority),
    ]

    @Test(arguments: [TLS1_2_VERSION, TLS1_3_VERSION])
    func `who shows no good certificate is refused, and told so`(version: Int32) throws {
        let papers = try Papers()
        for row in Self.rows {
            let pair = try TLSPair(
                client: TLSContext(
                    client: row.client.map { papers[$0] }, authorities: papers.path(row.authority)),
                server: TLSContext(
                    server: papers[row.server], clients: .required, authorities: papers.path("ca")),
                host: row.host, version: version)
            pair.client.say([1])
            try pair.carry()
            // A server leaves the client a second to read its alert.
            pair.server.channel.embeddedEventLoop.advanceTime(by: .seconds(1))
            let (atClient, atServer) = (pair.client.listener.errors, pair.server.listener.errors)
            let isRefused = row.atClient != nil || row.atServer != nil
            #expect(pair.server.listener.heard == (isRefused ? [] : [1]), "\(row)")
            #expect(pair.server.listener.isOver == isRefused, "\(row)")
            guard isRefused else {
                #expect(atClient + atServer == [], "\(row)")
                continue
            }
            #expect(Self.isRight(atClient, row.atClient), "\(row): \(atClient)")
            #expect(Self.isRight(atServer, row.atServer), "\(row): \(atServer)")
        }
    }

    /// Whether this one error was met, or any that the other end has announced.
    private static func isRight(_ errors: [TLSError], _ expected: TLSError?) -> Bool {
        guard errors.count == 1 else { return false }
        if let expected { return errors[0] == expected }
        if case .refused = errors[0] { return true }
        return false
    }

    @Test func `a server with another purpose is refused unless nothing is verified`() throws {
        let papers = try Papers()
        for skipsVerification in [false, true] {
            let pair = try TLSPair(
                client: TLSContext(
                    client: nil, authorities: papers.path("ca"),
                    skipsVerification: skipsVerification),
                server: TLSContext(server: papers["client"]))
            try pair.carry()
            #expect(pair.client.listener.protocols.count == (skipsVerification ? 1 : 0))
            #expect(pair.client.listener.isOver == !skipsVerification)
        }
    }

    @Test func `no server is called by an empty name, or by the end of one`() throws {
        let context = try TLSContext(client: nil, skipsVerification: true)
        for host in ["", ".", ".localhost", "a\0b", String(repeating: "a", count: 300)] {
            #expect(throws: TLSError.badHost(host)) { try TLSHandler(client: context, host: host) }
        }
    }

    @Test(arguments: [
        "GET / HTTP/1.1\r\n\r\n", "PRI * HTTP/2.0\r\n\r\n", String(repeating: "\0", count: 100),
    ])
    func `what is no TLS is refused`(text: String) throws {
        let papers = try Papers()
        let pair = try TLSPair(
            client: TLSContext(client: nil), server: TLSContext(server: papers["server"]))
        for end in [pair.client, pair.server] {
            try end.channel.writeInbound(ByteBuffer(string: text))
            #expect(end.listener.errors == [.notTLS])
            #expect(end.listener.isOver)
        }
    }

    @Test func `a record that was changed on its way ends the connection`() throws {
        let pair = try TLSPair(Papers())
        pair.client.say([1, 2, 3])
        var records = try pair.client.takeRecords()
        pair.client.say([4])
        var changed = try pair.client.takeRecords()
        let last = try #require(changed.getInteger(at: changed.writerIndex - 1, as: UInt8.self))
        changed.setInteger(last ^ 1, at: changed.writerIndex - 1)
        records.writeBuffer(&changed)
        try pair.server.channel.writeInbound(records)
        // What came before it is good.
        #expect(pair.server.listener.heard == [1, 2, 3])
        #expect(pair.server.listener.errors.count == 1 && pair.server.listener.isOver)
        try pair.carry()
        #expect(Self.isRight(pair.client.listener.errors, nil))
    }

    @Test func `an end without a farewell is no clean end`() throws {
        let pair = try TLSPair(Papers())
        pair.client.say([1])
        try pair.carry()
        pair.server.channel.pipeline.fireChannelInactive()
        #expect(pair.server.listener.errors == [.cutOff])
        #expect(pair.server.listener.isOver)

        let papers = try Papers()
        let early = try TLSPair(
            client: TLSContext(client: nil), server: TLSContext(server: papers["server"]))
        early.client.channel.pipeline.fireChannelInactive()
        #expect(early.client.listener.errors == [.noHandshake])
    }

    @Test func `a farewell ends both ends without an error`() throws {
        for isClientFirst in [true, false] {
            let pair = try TLSPair(Papers())
            let (first, second) =
                isClientFirst ? (pair.client, pair.server) : (pair.server, pair.client)
            first.say([1, 2])
            first.channel.close(promise: nil)
            #expect(first.listener.isOver)
            try pair.carry()
            #expect(second.listener.heard == [1, 2])
            #expect(second.listener.isOver)
            #expect(first.listener.errors + second.listener.errors == [])
        }
    }

    /// What is below TLS: like a system's, it goes on receiving when nothing more is sent.
    private final class Socket: ChannelOutboundHandler {
        typealias OutboundIn = ByteBuffer

        private(set) var hasEndedSending = false

        func close(
            context: ChannelHandlerContext, mode: CloseMode, promise: EventLoopPromise<Void>?
        ) {
            guard mode == .output else { return context.close(mode: mode, promise: promise) }
            hasEndedSending = true
            promise?.succeed(())
        }
    }

    @Test func `who says farewell gives the other end five seconds to hear all of it`() throws {
        let pair = try TLSPair(Papers())
        let (server, socket) = (pair.server, Socket())
        try server.channel.pipeline.syncOperations.addHandler(socket, position: .first)
        server.say([1])
        server.channel.close(promise: nil)
        server.channel.close(promise: nil)
        #expect(socket.hasEndedSending && !server.listener.isOver)
        // Nobody hears it any more.
        pair.client.say([2])
        try pair.carry()
        #expect(pair.client.listener.heard == [1] && pair.client.listener.isOver)
        #expect(server.listener.heard == [] && !server.listener.isOver)
        server.channel.embeddedEventLoop.advanceTime(by: .seconds(5))
        #expect(server.listener.isOver)
        #expect(pair.client.listener.errors + server.listener.errors == [])
    }

    @Test func `who hears something may answer and hang up at once`() throws {
        let pair = try TLSPair(Papers())
        let server = pair.server
        server.listener.onRead = { context in
            context.writeAndFlush(NIOAny(ByteBuffer(bytes: [7])), promise: nil)
            context.close(promise: nil)
            // All handlers are removed while the first of them is still at work.
            server.channel.embeddedEventLoop.run()
        }
        pair.client.say([1])
        pair.client.say([2])
        try pair.carry()
        server.listener.onRead = { _ in }
        #expect(server.listener.heard == [1, 2])
        #expect(pair.client.listener.heard == [7])
        #expect(pair.client.listener.isOver && pair.client.listener.errors == [])
    }

    @Test func `no more than a megabyte waits for a handshake`() throws {
        let papers = try Papers()
        let pair = try TLSPair(
            client: TLSContext(client: nil), server: TLSContext(server: papers["server"]))
        pair.client.say(Bytes(repeating: 0, count: 1 << 20))
        #expect(!pair.client.listener.isOver)
        pair.client.say([0])
        #expect(pair.client.listener.errors == [.stalled])
        #expect(pair.client.listener.isOver)
    }
}
