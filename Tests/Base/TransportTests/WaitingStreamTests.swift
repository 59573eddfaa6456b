import NIOCore
import NIOEmbedded
import Primitives
import Testing

@testable import Transport

/// Streams of an HTTP/2 connection that wait because of what it keeps for others.
@Suite struct WaitingStreamTests {
    /// Answers the first request with many bytes, and has all others wait for room.
    private final class Service: StreamRouter, StreamReceiver {
        private let bytes: Int
        private var streams: [HTTPStream] = []
        private(set) var refusals = 0
        private(set) var calls = 0

        init(bytes: Int) {
            self.bytes = bytes
        }

        func accept(_ stream: HTTPStream) {
            stream.start(status: 200, headers: [])
            if streams.isEmpty {
                stream.send(Bytes(repeating: 0, count: bytes))
            } else {
                stream.receiver = self
                if !stream.isWritable { refusals += 1 }
            }
            streams.append(stream)
        }

        func received(_ bytes: UnsafeRawBufferPointer) {}
        func requestEnded() {}
        func cancelled() {}
        func becameWritable() { calls += 1 }
    }

    /// Preface and empty settings.
    private static let greeting: Bytes =
        Bytes("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".utf8) + [0, 0, 0, 4, 0, 0, 0, 0, 0]

    /// GET / on a stream.
    private static func request(_ stream: UInt8) -> Bytes {
        [0, 0, 3, 1, 5, 0, 0, 0, stream, 0x82, 0x86, 0x84]
    }

    /// The client takes 4 MiB more, on a stream or, for 0, on all together.
    private static func window(_ stream: UInt8) -> Bytes {
        [0, 0, 4, 8, 0, 0, 0, 0, stream, 0, 0x40, 0, 0]
    }

    /// A connection on which the first stream keeps what the client does not read, and the second
    /// waits.
    private func connect(
        _ service: Service, _ turn: LoopTurn, _ channel: EmbeddedChannel
    ) throws -> HTTP2Connection {
        let connection = HTTP2Connection(
            router: service, turn: turn, limits: HTTP2Limits(), peerCertificate: nil,
            onGreeting: {}, onClose: {})
        try channel.pipeline.syncOperations.addHandler(connection)
        try channel.writeInbound(ByteBuffer(bytes: Self.greeting + Self.request(1)))
        channel.embeddedEventLoop.run()
        try channel.writeInbound(ByteBuffer(bytes: Self.request(3)))
        channel.embeddedEventLoop.run()
        #expect(service.refusals == 1)
        #expect(service.calls == 0)
        return connection
    }

    @Test func `a stream that has sent all goes on as soon as its connection has room`() throws {
        let channel = EmbeddedChannel()
        let service = Service(bytes: OutgoingBytes.connectionHardMax + 1 << 20)
        _ = try connect(service, LoopTurn(loop: channel.embeddedEventLoop), channel)
        try channel.writeInbound(ByteBuffer(bytes: Self.window(0) + Self.window(1)))
        channel.embeddedEventLoop.run()
        #expect(service.calls == 1)
        _ = try channel.finish(acceptAlreadyClosed: true)
    }

    @Test func `a stream goes on when other connections have made room`() throws {
        let channel = EmbeddedChannel()
        let turn = LoopTurn(loop: channel.embeddedEventLoop)
        turn.outgoing.add(OutgoingBytes.totalMax)
        let service = Service(bytes: 2 << 20)
        let connection = try connect(service, turn, channel)
        turn.outgoing.remove(OutgoingBytes.totalMax)
        connection.checkLiveliness(.now())
        #expect(service.calls == 1)
        _ = try channel.finish(acceptAlreadyClosed: true)
    }
}
