internal import NIOCore

/// Adds TLS to a connection whose first byte begins a handshake record, on a port that serves
/// plain text as well. No HTTP request begins with that byte.
final class TLSDetector: ChannelInboundHandler, RemovableChannelHandler {
    typealias InboundIn = ByteBuffer

    /// RFC 8446 §5.1.
    private static let handshake: UInt8 = 22

    private var makeHandler: (() -> TLSHandler)?

    init(_ makeHandler: @escaping () -> TLSHandler) {
        self.makeHandler = makeHandler
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        guard let make = makeHandler else { return context.fireChannelRead(data) }
        guard let first = unwrapInboundIn(data).readableBytesView.first else { return }
        makeHandler = nil
        let pipeline: ChannelPipeline.SynchronousOperations = context.pipeline.syncOperations
        do {
            if first == Self.handshake { try pipeline.addHandler(make(), position: .after(self)) }
        } catch {
            return context.close(promise: nil)
        }
        context.fireChannelRead(data)
        pipeline.removeHandler(context: context, promise: nil)
    }
}
