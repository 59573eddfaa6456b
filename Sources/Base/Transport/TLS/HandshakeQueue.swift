internal import NIOCore

/// Paces the TLS handshakes of one listener, so that its open connections keep a share of the loop. In a long
/// queue the newest goes first: the oldest are those whose clients give up.
final class HandshakeQueue {
    /// After so much work on handshakes there is a pause of the same length.
    private static let slice: TimeAmount = .milliseconds(10)

    private var waiting: [() -> Void] = []
    private var spent: TimeAmount = .zero
    private var lastEnd: NIODeadline = .distantPast
    private var isPausing: Bool = false

    func add(on loop: any EventLoop, _ handshake: @escaping () -> Void) {
        waiting.append(handshake)
        if !isPausing { work(on: loop) }
    }

    private func work(on loop: any EventLoop) {
        if loop.now - Self.slice >= lastEnd { spent = .zero }
        while spent < Self.slice, !waiting.isEmpty {
            let handshake: () -> Void =
                waiting.count > 256 ? waiting.removeLast() : waiting.removeFirst()
            let start: NIODeadline = loop.now
            handshake()
            lastEnd = loop.now
            spent += lastEnd - start
        }
        isPausing = spent >= Self.slice
        if isPausing { loop.assumeIsolated().scheduleTask(in: Self.slice) { self.work(on: loop) } }
    }

    /// Holds a connection's first bytes until its turn.
    final class Gate: ChannelInboundHandler, RemovableChannelHandler {
        typealias InboundIn = ByteBuffer

        private let queue: HandshakeQueue
        private var held: ByteBuffer?

        init(_ queue: HandshakeQueue) { self.queue = queue }

        func channelRead(context: ChannelHandlerContext, data: NIOAny) {
            let isFirst: Bool = held == nil
            held.setOrWriteImmutableBuffer(unwrapInboundIn(data))
            guard isFirst else {
                return held?.readableBytes ?? 0 > 128 << 10 ? context.close(promise: nil) : ()
            }
            queue.add(on: context.eventLoop) { [weak self, weak context] in
                guard let context, context.channel.isActive, let bytes = self?.held else { return }
                context.fireChannelRead(NIOAny(bytes))
                context.fireChannelReadComplete()
                context.pipeline.syncOperations.removeHandler(context: context, promise: nil)
            }
        }
    }
}
