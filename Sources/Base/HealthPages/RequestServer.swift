package import NIOCore
internal import NIOHTTP1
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
        try await ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton)
            .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
            .childChannelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    let pipeline: ChannelPipeline.SynchronousOperations = channel.pipeline
                        .syncOperations
                    try prepare(pipeline)
                    try pipeline.configureHTTPServerPipeline()
                    try pipeline.addHandlers(
                        NIOHTTPServerRequestAggregator(maxContentLength: bodyBytesMax),
                        RequestHandler(respond))
                }
            }
            .bind(host: host, port: port).get()
    }
}

private final class RequestHandler: ChannelInboundHandler {
    typealias InboundIn = NIOHTTPServerRequestFull

    private let respond: RequestServer.Responder

    init(_ respond: @escaping RequestServer.Responder) { self.respond = respond }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        let request: NIOHTTPServerRequestFull = unwrapInboundIn(data)
        let (head, bytes, channel): (HTTPRequestHead, [UInt8], any Channel) = (
            request.head, Array(buffer: request.body ?? ByteBuffer()), context.channel
        )
        context.eventLoop.makeFutureWithTask { [respond] in
            await respond(head.method.rawValue, head.uri, bytes)
        }.whenSuccess { status, body in
            let start: HTTPResponseHead = HTTPResponseHead(
                version: .http1_1, status: HTTPResponseStatus(statusCode: status),
                headers: ["content-type": "application/json", "content-length": String(body.count)])
            let parts: [HTTPServerResponsePart] = [
                .head(start), .body(.byteBuffer(ByteBuffer(bytes: body))), .end(nil),
            ]
            for part in parts { channel.pipeline.syncOperations.write(NIOAny(part), promise: nil) }
            channel.flush()
        }
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        context.close(promise: nil)
    }
}
