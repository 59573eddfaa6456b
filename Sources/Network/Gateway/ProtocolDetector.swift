internal import NIOCore

/// Holds a new connection's first bytes until they show which handlers it needs.
final class ProtocolDetector: ChannelInboundHandler, RemovableChannelHandler {
    typealias InboundIn = ByteBuffer
    typealias InboundOut = ByteBuffer

    enum Wire {
        case http1
        case http2
        case other
    }

    private static let timeout: TimeAmount = .minutes(10)

    /// Adds the handlers, or returns false to wait for more bytes.
    private let decide: (ByteBuffer, ChannelPipeline.SynchronousOperations) throws -> Bool
    private var received: ByteBuffer? = ByteBuffer()
    private var timer: Scheduled<Void>?

    init(decide: @escaping (ByteBuffer, ChannelPipeline.SynchronousOperations) throws -> Bool) {
        self.decide = decide
    }

    func handlerAdded(context: ChannelHandlerContext) {
        timer = context.eventLoop.assumeIsolated().scheduleTask(in: Self.timeout) {
            context.close(promise: nil)
        }
    }

    func handlerRemoved(context: ChannelHandlerContext) {
        timer?.cancel()
        timer = nil
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        context.close(promise: nil)
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        received?.writeImmutableBuffer(unwrapInboundIn(data))
        guard let bytes = received else { return context.fireChannelRead(data) }
        do {
            guard try decide(bytes, context.pipeline.syncOperations) else { return }
        } catch {
            return context.close(promise: nil)
        }
        received = nil
        context.fireChannelRead(wrapInboundOut(bytes))
        context.pipeline.syncOperations.removeHandler(context: context, promise: nil)
    }

    /// Nil while it is too early to tell. HTTP begins with a method in capitals and a space.
    static func wire(of bytes: ByteBuffer) -> Wire? {
        let start: ByteBufferView = bytes.readableBytesView.prefix(24)
        guard let end = start.firstIndex(where: { !(0x41...0x5A).contains($0) }) else {
            return start.count < 24 ? nil : .other
        }
        guard end > start.startIndex, start[end] == 0x20 else { return .other }
        return start.starts(with: "PRI ".utf8) ? .http2 : .http1
    }

    /// The server name in a TLS ClientHello (RFC 6066 §3): empty if it has none, nil while its
    /// first record is incomplete.
    static func serverName(in bytes: ByteBuffer) -> String? {
        var input: ByteBuffer = bytes
        guard input.readInteger(as: UInt8.self) == 22 else { return "" }
        guard input.readSlice(length: 2) != nil,
            var hello = input.readLengthPrefixedSlice(as: UInt16.self)
        else { return nil }
        // Type, length, version and random; session ID; cipher suites; compression methods.
        guard hello.readSlice(length: 38) != nil,
            hello.readLengthPrefixedSlice(as: UInt8.self) != nil,
            hello.readLengthPrefixedSlice(as: UInt16.self) != nil,
            hello.readLengthPrefixedSlice(as: UInt8.self) != nil,
            var extensions = hello.readLengthPrefixedSlice(as: UInt16.self)
        else { return "" }
        while let type = extensions.readInteger(as: UInt16.self),
            var content = extensions.readLengthPrefixedSlice(as: UInt16.self)
        {
            guard type == 0, content.readSlice(length: 3) != nil else { continue }
            return content.readLengthPrefixedSlice(as: UInt16.self).map { String(buffer: $0) } ?? ""
        }
        return ""
    }
}
