import NIOCore
import NIOEmbedded
import Primitives
import Testing

@testable import Transport

/// A server's end of HTTP/2 connections, above a socket that the test plays.
@Suite struct HTTP2ConnectionTests {
    /// Answers every request with three bytes.
    final class Service: StreamRouter {
        func accept(_ stream: HTTPStream) {
            stream.start(status: 200, headers: [])
            stream.send([1, 2, 3])
            stream.finish()
        }
    }

    /// What is below the connection.
    final class Socket: ChannelOutboundHandler {
        typealias OutboundIn = ByteBuffer

        /// The client has reset the connection: the next write fails.
        var isBroken = false
        /// The client does not read: what is written waits.
        var isFull = false
        private var waiting: [EventLoopPromise<Void>] = []
        /// How often the connection has asked for its end.
        private(set) var closings = 0

        func write(
            context: ChannelHandlerContext, data: NIOAny, promise: EventLoopPromise<Void>?
        ) {
            guard isFull else { return context.write(data, promise: promise) }
            if let promise { waiting.append(promise) }
        }

        /// The client has read everything.
        func drain() {
            isFull = false
            for promise in waiting { promise.succeed(()) }
            waiting = []
        }

        func flush(context: ChannelHandlerContext) {
            // As NIO does: at once, before the call returns.
            if isBroken { context.close(promise: nil) } else { context.flush() }
        }

        func close(
            context: ChannelHandlerContext, mode: CloseMode, promise: EventLoopPromise<Void>?
        ) {
            closings += 1
            context.close(mode: mode, promise: promise)
        }
    }

    /// Notes what the client gets.
    final class Listener: ChannelOutboundHandler {
        typealias OutboundIn = ByteBuffer
        typealias OutboundOut = ByteBuffer

        private(set) var heard: Bytes = []

        func write(
            context: ChannelHandlerContext, data: NIOAny, promise: EventLoopPromise<Void>?
        ) {
            heard += unwrapOutboundIn(data).readableBytesView
            context.write(data, promise: promise)
        }
    }

    /// Preface and empty settings, then GET / on stream 1.
    private static func request(isWhole: Bool) -> Bytes {
        Bytes("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".utf8) + [0, 0, 0, 4, 0, 0, 0, 0, 0]
            + [0, 0, 3, 1, isWhole ? 5 : 4, 0, 0, 0, 1, 0x82, 0x86, 0x84]
    }

    /// Runs `body` with a connection on which a request has come; the loop turns when it is told.
    private func run(
        isWhole: Bool = true, listener: Listener = Listener(),
        _ body: (HTTP2Connection, Socket, EmbeddedEventLoop) -> Void
    ) throws {
        let channel = EmbeddedChannel()
        let loop = channel.embeddedEventLoop
        let connection = HTTP2Connection(
            router: Service(), turn: LoopTurn(loop: loop), limits: HTTP2Limits(),
            peerCertificate: nil, onGreeting: {}, onClose: {})
        let socket = Socket()
        try channel.pipeline.syncOperations.addHandlers([socket, listener, connection])
        try channel.writeInbound(ByteBuffer(bytes: Self.request(isWhole: isWhole)))
        body(connection, socket, loop)
        _ = try channel.finish(acceptAlreadyClosed: true)
    }

    @Test func `a server that stops hangs up when its last answer is written`() throws {
        try run { connection, socket, loop in
            socket.isFull = true
            loop.run()
            connection.shutDown()
            loop.run()
            #expect(socket.closings == 0)
            socket.drain()
            #expect(socket.closings == 1)
        }
    }

    /// The session ends with the channel: whoever asks it on reads memory that was freed.
    @Test func `a write that fails is the end, and nothing follows`() throws {
        try run { connection, socket, loop in
            loop.run()
            socket.isBroken = true
            connection.shutDown()
            loop.run()
            #expect(socket.closings == 0)
        }
    }

    // It had two hours, as one that is only silent.
    @Test func `who breaks a rule and reads nothing is hung up on all the same`() throws {
        let channel = EmbeddedChannel()
        let connection = HTTP2Connection(
            router: Service(), turn: LoopTurn(loop: channel.embeddedEventLoop),
            limits: HTTP2Limits(), peerCertificate: nil, onGreeting: {}, onClose: {})
        let socket = Socket()
        try channel.pipeline.syncOperations.addHandlers([socket, connection])
        channel.isWritable = false
        // This is no greeting.
        try channel.writeInbound(ByteBuffer(bytes: Bytes(repeating: 0, count: 24)))
        channel.embeddedEventLoop.run()
        #expect(socket.closings == 0)
        connection.checkLiveliness(NIODeadline.now() + .minutes(1))
        #expect(socket.closings == 1)
        _ = try channel.finish(acceptAlreadyClosed: true)
    }

    /// The stream would stay open, and gRPC clients that wait for its end with it.
    @Test func `a client that still sends is told behind the answer that nobody reads on`() throws {
        // RST_STREAM of stream 1 without an error.
        let reset: Bytes = [0, 0, 4, 3, 0, 0, 0, 0, 1, 0, 0, 0, 0]
        for isWhole in [true, false] {
            let listener = Listener()
            try run(isWhole: isWhole, listener: listener) { connection, _, loop in
                loop.run()
                #expect((listener.heard.suffix(reset.count) == reset[...]) == !isWhole)
                #expect(connection.streams.isEmpty)
            }
        }
    }
}
