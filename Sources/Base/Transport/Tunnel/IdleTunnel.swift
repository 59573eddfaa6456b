internal import Glibc
package import NIOCore
internal import NIOPosix
internal import Primitives

/// The server's end of a `ReverseTunnel`: a connection that waits until the server has something to
/// ask its client. Belongs to the event loop of the stream.
///
/// SAFETY: the kernel fills an array of two; the bytes that the connection shows are copied during the call.
package final class IdleTunnel: StreamReceiver, ChannelInboundHandler {
    package typealias InboundIn = ByteBuffer

    private let stream: HTTPStream
    private var channel: (any Channel)?

    /// Grants the upgrade.
    package init(_ stream: HTTPStream) {
        self.stream = stream
        stream.receiver = self
        stream.start(
            status: 101, headers: [("connection", "Upgrade"), ("upgrade", ReverseTunnel.name)])
    }

    package var isGone: Bool { stream.isGone }

    package func close() { stream.reset() }

    /// - Returns: a socket whose other end is the client's; the caller closes it.
    func socket(on loop: any EventLoop) throws -> Int32 {
        var ends: [Int32] = [-1, -1]
        guard
            unsafe socketpair(
                AF_UNIX, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0, &ends) == 0
        else {
            throw IOError(errnoCode: errno, reason: "socketpair")
        }
        let tunnel = NIOLoopBound(self, eventLoop: loop)
        ClientBootstrap(group: loop).channelInitializer { channel in
            tunnel.value.channel = channel
            return channel.eventLoop.makeCompletedFuture {
                try channel.pipeline.syncOperations.addHandler(tunnel.value)
            }
        }.withConnectedSocket(ends[0]).whenFailure { _ in tunnel.value.close() }
        return ends[1]
    }

    package func received(_ bytes: UnsafeRawBufferPointer) {
        guard let channel else { return close() }
        channel.writeAndFlush(unsafe ByteBuffer(bytes: bytes), promise: nil)
        if !channel.isWritable { stream.setReading(false) }
    }

    package func requestEnded() {}

    package func cancelled() {
        guard let channel else { return }
        channel.writeAndFlush(ByteBuffer()).whenComplete { _ in channel.close(promise: nil) }
    }

    package func becameWritable() { setReading(true) }

    package func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        stream.send(Bytes(unwrapInboundIn(data).readableBytesView))
        if !stream.isGone, !stream.isWritable { setReading(false) }
    }

    package func channelWritabilityChanged(context: ChannelHandlerContext) {
        stream.setReading(context.channel.isWritable)
    }

    package func channelInactive(context: ChannelHandlerContext) {
        channel = nil
        stream.setReading(true)
        stream.finish()
    }

    private func setReading(_ isReading: Bool) {
        // A channel that has gone reads no more in any case.
        try? channel?.syncOptions?.setOption(.autoRead, value: isReading)
    }
}
