import NIOCore
import NIOEmbedded
import Primitives
import Testing
import Wire

@testable import Transport

/// What a connection keeps from one request must not reach the next.
struct ReuseTests {
    private static let head = [
        (":method", "POST"), (":scheme", "http"), (":path", "/s/m"),
        ("content-type", "application/grpc"),
    ]

    // SAFETY: the buffers are used within their closures.
    @Test func `the header cache reads each block as a reader without a cache does`() {
        let extras = [
            ("token", "one"), ("token", "two"), ("toke", "none"), ("x", ""), ("Upper", "x"),
            ("token", String(repeating: "t", count: 1_300)), ("content-length", "7"),
            ("y", String(repeating: "y", count: 900)), (":path", "/again"),
        ]
        var cache = HeaderCache()
        var block = Self.head
        var state: UInt64 = 1
        func next(below limit: Int) -> Int {
            state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
            return Int(state >> 33) % limit
        }
        for _ in 0..<5_000 {
            switch next(below: 6) {
            case 0: block = Self.head + (0..<next(below: 20)).map { _ in extras[next(below: 8)] }
            case 1: block.append(extras[next(below: extras.count)])
            case 2: block = block.dropLast()
            case 3 where !block.isEmpty: block[next(below: block.count)] = extras[next(below: 9)]
            default: break
            }
            var plain = IncomingHead()
            cache.begin()
            for (name, value) in block {
                plain.take(IncomingHeader(name: name, value: value))
                unsafe Array(name.utf8).withUnsafeBufferPointer { name in
                    unsafe Array(value.utf8).withUnsafeBufferPointer {
                        unsafe cache.add(name: name, value: $0, bytesMax: .max)
                    }
                }
            }
            let cached = cache.finish()
            #expect(
                cached.isValid == plain.isValid && cached.announcedBytes == plain.announcedBytes)
            #expect("\(cached.head)" == "\(plain.head)")
        }
    }

    private final class NoPages: HTTPResponder {
        func accept(_ stream: HTTPStream) { stream.finishWithoutBody(status: 404, headers: []) }
    }

    private func frame(_ type: UInt8, flags: UInt8, stream: UInt8, _ payload: Bytes) -> Bytes {
        [0, 0, UInt8(payload.count), type, flags, 0, 0, 0, stream] + payload
    }

    private func request(on stream: UInt8) -> Bytes {
        let block = Self.head.flatMap { name, value in
            [0, UInt8(name.utf8.count)] + Bytes(name.utf8) + [UInt8(value.utf8.count)] + value.utf8
        }
        return frame(1, flags: 4, stream: stream, block)
            + frame(0, flags: 1, stream: stream, [0, 0, 0, 0, 0])
    }

    @Test func `a call is reused only when nothing can answer on it any more`() throws {
        let channel = EmbeddedChannel()
        let router = GRPCRouter(http: NoPages(), messageBytesMax: 100)
        var calls: [GRPCCall] = []
        router.register("s", "m", .unary { call, _ in calls.append(call) })
        let listener = HTTP2ConnectionTests.Listener()
        let connection = HTTP2Connection(
            router: router, turn: LoopTurn(loop: channel.embeddedEventLoop), limits: HTTP2Limits(),
            peerCertificate: nil, onGreeting: {}, onClose: {})
        try channel.pipeline.syncOperations.addHandlers([listener, connection])
        func send(_ bytes: Bytes) throws {
            try channel.writeInbound(ByteBuffer(bytes: bytes))
            channel.embeddedEventLoop.run()
        }
        func answer(_ call: GRPCCall, _ text: String) {
            var writer = call.responseWriter(capacity: 16)
            writer.bytes += text.utf8
            call.answer(writer)
        }
        func stream(with text: String) -> UInt8? {
            // A message follows the last byte of the frame's stream and a prefix of five bytes.
            listener.heard.firstRange(of: Bytes(text.utf8)).map {
                listener.heard[$0.lowerBound - 6]
            }
        }
        let preface = Bytes("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".utf8)
        try send(preface + frame(4, flags: 0, stream: 0, []) + request(on: 1))
        try send(frame(3, flags: 0, stream: 1, [0, 0, 0, 8]) + request(on: 3))
        try #require(calls.count == 2)
        #expect(calls[0] !== calls[1])
        answer(calls.removeFirst(), "cancelled")
        let second = ObjectIdentifier(calls[0])
        answer(calls.removeFirst(), "second")
        channel.embeddedEventLoop.run()
        try send(request(on: 5))
        #expect(calls.map(ObjectIdentifier.init) == [second])
        answer(calls.removeFirst(), "third")
        channel.embeddedEventLoop.run()
        #expect(["cancelled", "second", "third"].map(stream) == [nil, 3, 5])
        _ = try channel.finish(acceptAlreadyClosed: true)
    }
}
