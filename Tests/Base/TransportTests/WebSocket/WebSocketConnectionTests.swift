import NIOCore
import NIOEmbedded
import Primitives
import Testing

@testable import Transport

/// The server's end of a WebSocket, on a connection that the test plays.
@Suite struct WebSocketConnectionTests {
    /// A connection that breaks with the first thing that is sent on it.
    private final class BrokenCarrier: StreamCarrier {
        let peerCertificate: Bytes? = nil

        func start(_ stream: HTTPStream, status: Int, headers: [(name: String, value: String)]) {}

        func startWithoutBody(
            _ stream: HTTPStream, status: Int, headers: [(name: String, value: String)]
        ) {}

        func hasRoom(for stream: HTTPStream) -> Bool { true }
        func remember(waiting stream: HTTPStream) {}
        func outgoingChanged(_ stream: HTTPStream) { stream.vanish() }
        func reset(_ stream: HTTPStream, _ reason: ResetReason) {}
    }

    @Test func `who sends just when the connection breaks is told so`() throws {
        let carrier = BrokenCarrier()
        let head = RequestHead(method: "GET", target: "/", version: 1)
        let connection = WebSocketConnection(
            HTTPStream(id: 1, head: head, carrier: carrier),
            try WebSocketHandshakeTests.handshake(), loop: EmbeddedEventLoop(),
            heartbeat: WebSocket.heartbeat)
        var failure: (any Error)?
        withExtendedLifetime(carrier) {
            connection.send([1]).assumeIsolated().whenFailure { failure = $0 }
        }
        #expect(failure is WebSocketGone)
    }
}
