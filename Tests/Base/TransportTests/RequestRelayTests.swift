import NIOCore
import NIOEmbedded
import NIOHTTP1
import Primitives
import Testing

@testable import Transport

/// A request that is passed on to another server, whose name stands for two addresses.
@Suite struct RequestRelayTests {
    /// The client's connection; nothing is said on it.
    private final class Client: StreamCarrier {
        var peerCertificate: Bytes? { nil }

        func hasRoom(for stream: HTTPStream) -> Bool { true }
        func remember(waiting stream: HTTPStream) {}
        func start(_ stream: HTTPStream, status: Int, headers: [(name: String, value: String)]) {}
        func startWithoutBody(
            _ stream: HTTPStream, status: Int, headers: [(name: String, value: String)]
        ) {}
        func outgoingChanged(_ stream: HTTPStream) {}
        func reset(_ stream: HTTPStream, _ reason: ResetReason) {}
    }

    /// Runs `body` with a relay and its two attempts, neither of which has got through.
    private func run(
        _ body: (RequestRelay, HTTPStream, _ first: EmbeddedChannel) throws -> Void
    ) throws {
        let papers = try Papers()
        let context = try TLSContext(client: nil, authorities: papers.path("ca"))
        let loop = EmbeddedEventLoop()
        let client = Client()
        let request = RequestHead(method: "POST", target: "/", version: 1)
        let stream = HTTPStream(id: 1, head: request, carrier: client)
        let relay = RequestRelay(stream, loop: loop)
        let head = HTTPRequestHead(version: .http1_1, method: .POST, uri: "/")
        let attempts = [EmbeddedChannel(loop: loop), EmbeddedChannel(loop: loop)]
        for attempt in attempts { try relay.setUp(attempt, context, "localhost", head) }
        try body(relay, stream, attempts[0])
        relay.cancelled()
        for attempt in attempts { _ = try attempt.finish(acceptAlreadyClosed: true) }
        withExtendedLifetime(client) {}
    }

    // What the client said, and its end, went to the address that was tried last.
    @Test func `the address that answers is spoken to, though another was tried after it`() throws {
        try run { relay, _, first in
            first.connect(to: try SocketAddress(ipAddress: "127.0.0.1", port: 0), promise: nil)
            #expect(first.isActive)
            relay.cancelled()
            #expect(!first.isActive)
        }
    }

    @Test func `an address that answers when the client has gone gets no request`() throws {
        try run { _, stream, first in
            stream.vanish()
            first.connect(to: try SocketAddress(ipAddress: "127.0.0.1", port: 0), promise: nil)
            #expect(!first.isActive)
        }
    }
}
