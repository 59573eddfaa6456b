package import NIOCore
internal import NIOHTTP1
internal import NIOPosix

/// Serves probes and metrics over HTTP/1.1, one request for each connection.
package enum HealthServer {
    package typealias Pages = @Sendable (_ path: String) -> (status: Int, text: String)

    /// Listens until the channel is closed.
    package static func start(host: String, port: Int, pages: @escaping Pages) async throws
        -> any Channel
    {
        try await ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton)
            .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
            .childChannelInitializer { channel in
                let timeout: Scheduled<Void> = channel.eventLoop.scheduleTask(in: .seconds(60)) {
                    channel.close(promise: nil)
                }
                channel.closeFuture.whenComplete { _ in timeout.cancel() }
                return channel.eventLoop.makeCompletedFuture {
                    try channel.pipeline.syncOperations.configureHTTPServerPipeline()
                    try channel.pipeline.syncOperations.addHandler(PageHandler(pages))
                }
            }
            .bind(host: host, port: port).get()
    }
}

private final class PageHandler: ChannelInboundHandler {
    typealias InboundIn = HTTPServerRequestPart
    typealias OutboundOut = HTTPServerResponsePart

    private let pages: HealthServer.Pages

    init(_ pages: @escaping HealthServer.Pages) {
        self.pages = pages
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        guard case .head(let request) = unwrapInboundIn(data) else { return }
        let (status, text): (Int, String) = pages(String(request.uri.prefix { $0 != "?" }))
        let head: HTTPResponseHead = HTTPResponseHead(
            version: .http1_1, status: HTTPResponseStatus(statusCode: status),
            headers: [
                "content-type": "text/plain; version=0.0.4; charset=utf-8",
                "content-length": String(text.utf8.count), "connection": "close",
            ])
        context.write(wrapOutboundOut(.head(head)), promise: nil)
        if request.method != .HEAD {
            context.write(
                wrapOutboundOut(.body(.byteBuffer(ByteBuffer(string: text)))), promise: nil)
        }
        let channel: any Channel = context.channel
        context.writeAndFlush(wrapOutboundOut(.end(nil))).whenComplete { _ in
            channel.close(promise: nil)
        }
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        context.close(promise: nil)
    }
}
