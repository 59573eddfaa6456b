package import NIOCore
package import NIOHTTP1
internal import NIOPosix

/// Serves HTTP/1.1 requests whose bodies fit in memory, each in a task of its own.
package enum RequestServer {
    package typealias Responder =
        @Sendable (_ method: String, _ target: String, _ body: [UInt8]) async -> (
            status: Int, body: [UInt8]
        )

    /// Listens until the channel is closed.
    /// - Parameter prepare: adds what comes before HTTP, such as TLS.
    package static func start(
        host: String, port: Int, bodyBytesMax: Int = 0,
        prepare: @escaping @Sendable (ChannelPipeline.SynchronousOperations) throws -> Void = { _ in
        },
        respond: @escaping Responder
    ) async throws -> any Channel {
        try await start(
            host: host, port: port, bodyBytesMax: bodyBytesMax, prepare: prepare,
            admits: { _ in true }, handle: { await respond($0.method.rawValue, $0.uri, $1) })
    }

    package typealias Handler =
        @Sendable (HTTPRequestHead, _ body: [UInt8]) async -> (status: Int, body: [UInt8])

    /// - Parameter admits: asked before a body is read. A refusal closes the connection.
    package static func start(
        host: String, port: Int, bodyBytesMax: Int,
        prepare: @escaping @Sendable (ChannelPipeline.SynchronousOperations) throws -> Void,
        admits: @escaping @Sendable (HTTPRequestHead) -> Bool,
        contentType: @escaping @Sendable (HTTPRequestHead) -> String = { _ in "application/json" },
        handle respond: @escaping Handler
    ) async throws -> any Channel {
        try await ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton)
            .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
            .childChannelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    let pipeline: ChannelPipeline.SynchronousOperations = channel.pipeline
                        .syncOperations
                    try prepare(pipeline)
                    try pipeline.configureHTTPServerPipeline()
                    try pipeline.addHandlers(
                        HeadCheck(admits),
                        NIOHTTPServerRequestAggregator(maxContentLength: bodyBytesMax),
                        RequestHandler(respond, contentType))
                }
            }
            .bind(host: host, port: port).get()
    }
}

private final class HeadCheck: ChannelInboundHandler {
    typealias InboundIn = HTTPServerRequestPart

    private let admits: (HTTPRequestHead) -> Bool
    private var isRefused: Bool = false

    init(_ admits: @escaping (HTTPRequestHead) -> Bool) { self.admits = admits }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        if case .head(let head) = unwrapInboundIn(data), !admits(head) {
            isRefused = true
            context.close(promise: nil)
        }
        if !isRefused { context.fireChannelRead(data) }
    }
}

private final class RequestHandler: ChannelInboundHandler {
    typealias InboundIn = NIOHTTPServerRequestFull

    private let respond: RequestServer.Handler
    private let contentType: (HTTPRequestHead) -> String

    init(
        _ respond: @escaping RequestServer.Handler,
        _ contentType: @escaping (HTTPRequestHead) -> String
    ) {
        self.respond = respond
        self.contentType = contentType
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        let request: NIOHTTPServerRequestFull = unwrapInboundIn(data)
        let (head, bytes, channel): (HTTPRequestHead, [UInt8], any Channel) = (
            request.head, Array(buffer: request.body ?? ByteBuffer()), context.channel
        )
        let type: String = contentType(head)
        context.eventLoop.makeFutureWithTask { [respond] in
            await respond(head, bytes)
        }.whenSuccess { status, body in
            let start: HTTPResponseHead = HTTPResponseHead(
                version: .http1_1, status: HTTPResponseStatus(statusCode: status),
                headers: ["content-type": type, "content-length": String(body.count)])
            channel.pipeline.syncOperations.write(
                NIOAny(HTTPServerResponsePart.head(start)), promise: nil)
            Self.send(body[...], on: channel)
        }
    }

    /// A piece at a time, so that a large body is not held again as a buffer and as ciphertext.
    private static func send(_ body: ArraySlice<UInt8>, on channel: any Channel) {
        let piece: ArraySlice<UInt8> = body.prefix(256 << 10)
        let pipeline: ChannelPipeline.SynchronousOperations = channel.pipeline.syncOperations
        let written: EventLoopPromise<Void> = channel.eventLoop.makePromise()
        pipeline.write(
            NIOAny(HTTPServerResponsePart.body(.byteBuffer(ByteBuffer(bytes: piece)))),
            promise: written)
        if piece.count == body.count {
            pipeline.write(NIOAny(HTTPServerResponsePart.end(nil)), promise: nil)
        } else {
            written.futureResult.whenSuccess {
                channel.eventLoop.execute { send(body.dropFirst(piece.count), on: channel) }
            }
        }
        channel.flush()
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        context.close(promise: nil)
    }
}
