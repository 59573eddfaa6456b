internal import NIOCore
internal import Transport

/// An HTTP/2 connection from a client or to a replica, on an nghttp2 session.
///
/// Callbacks only collect events, which are delivered after nghttp2 has returned: it must not be
/// re-entered. Stream windows are replenished by hand, which is what carries back-pressure.
///
/// SAFETY: pointers that the session hands over are used during the call only.
final class HTTP2Link: ChannelInboundHandler, GatewayConnection, HTTP2SessionDelegate {
    typealias InboundIn = ByteBuffer
    typealias OutboundOut = ByteBuffer

    private static let replicaIdleTime: TimeAmount = .seconds(60)

    /// That of the requests to a replica.
    var scheme: String = "http"
    /// Nil on a connection to a replica.
    private let accept: ((any MessageStream, MessageHead) -> Void)?
    private let connections: ConnectionSet
    private lazy var session: HTTP2Session = HTTP2Session(
        HTTP2Options(isServer: accept != nil, streamsMax: 1_024, streamWindowBytes: 256 << 10),
        delegate: self)
    private var context: ChannelHandlerContext?
    private var streams: [Int32: HTTP2Stream] = [:]
    private var events: [(stream: HTTP2Stream, event: StreamEvent)] = []
    private var isDirty: Bool = false
    private var isClosing: Bool = false
    private var lastUse: NIODeadline = .now()

    init(in connections: ConnectionSet, accept: ((any MessageStream, MessageHead) -> Void)?) {
        self.accept = accept
        self.connections = connections
    }

    var takesRequests: Bool {
        guard context != nil, !isClosing else { return false }
        return session.takesRequests
    }

    // MARK: The channel

    func handlerAdded(context: ChannelHandlerContext) {
        self.context = context
        connections.add(self)
        markDirty()
    }

    func channelInactive(context: ChannelHandlerContext) {
        self.context = nil
        connections.remove(self)
        for id in streams.keys.sorted() { closed(id, code: .cancel) }
        deliver()
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        context.close(promise: nil)
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        let isValid: Bool = session.receive(unwrapInboundIn(data))
        deliver()
        if isValid { markDirty() } else { context.close(promise: nil) }
    }

    func channelWritabilityChanged(context: ChannelHandlerContext) {
        if context.channel.isWritable { markDirty() }
    }

    private func deliver() {
        let batch: [(stream: HTTP2Stream, event: StreamEvent)] = events
        guard !batch.isEmpty else { return }
        events = []
        events.reserveCapacity(min(batch.count, 64))
        for (stream, event) in batch {
            if case .head(let head) = event, let accept {
                accept(stream, head)
            } else {
                stream.deliver(event)
            }
        }
    }

    private func markDirty() {
        guard !isDirty else { return }
        isDirty = true
        connections.scheduleFlush(of: self)
    }

    func flush() {
        isDirty = false
        if let context { session.flush(to: context) }
        deliver()
        guard session.isOver, !isClosing else { return }
        isClosing = true
        context?.closeOnceWritten()
    }

    func sweep(at now: NIODeadline) {
        if !streams.isEmpty { lastUse = now }
        if accept == nil, now > lastUse + Self.replicaIdleTime { context?.close(promise: nil) }
    }

    func drain() {
        guard accept != nil else { return }
        session.goAway()
        markDirty()
    }

    // MARK: What streams ask for

    func submit(_ head: MessageHead, on stream: HTTP2Stream) {
        if head.isInterim {
            session.inform(on: stream.id, status: head.status, Self.block(head.allFields))
            return markDirty()
        }
        if accept != nil {
            let date: [HeaderField] = head.hasDate ? [] : [connections.date]
            let isSent: Bool = session.respond(
                on: stream.id, status: head.status, Self.block(head.allFields + date),
                hasBody: head.hasBody)
            if !isSent { events.append((stream, .broken(wasRefused: true))) }
            return markDirty()
        }
        let fields: [HeaderField] =
            [
                HeaderField(":method", head.method), HeaderField(":scheme", scheme),
                HeaderField(":path", head.target), HeaderField(":authority", head["host"] ?? ""),
                HeaderField("te", "trailers"),
            ] + head.allFields.filter { $0.name != "host" }
        let id: Int32 = session.request(Self.block(fields), hasBody: head.hasBody)
        if id < 0 {
            events.append((stream, .broken(wasRefused: true)))
        } else {
            (stream.id, streams[id], lastUse) = (id, stream, .now())
        }
        markDirty()
    }

    func resume(_ id: Int32) {
        session.resume(id)
        markDirty()
    }

    func reset(_ id: Int32) {
        if streams[id] != nil { session.reset(id, accept == nil ? .cancel : .internalError) }
        markDirty()
    }

    /// Lets the peer send so many more bytes on a stream.
    func consume(_ count: Int, on id: Int32) {
        session.consume(count, on: id)
        markDirty()
    }

    // MARK: Callbacks

    func begins(_ id: Int32) {
        if accept != nil { streams[id] = HTTP2Stream(on: self, id: id) }
    }

    func received(_ id: Int32, name: UnsafeBufferPointer<UInt8>, value: UnsafeBufferPointer<UInt8>)
        -> Bool
    {
        guard let stream = streams[id] else { return true }
        let text: String = unsafe String(decoding: name, as: UTF8.self)
        // Short strings need no allocation, and buffers need two.
        guard text.utf8.first != UInt8(ascii: ":") || text == ":authority" else {
            return unsafe stream.take(pseudo: text, String(decoding: value, as: UTF8.self))
        }
        return unsafe stream.take(HeaderField(name: text, value: ByteBuffer(bytes: value)))
    }

    func received(_ id: Int32, _ bytes: UnsafeRawBufferPointer) {
        guard let stream = streams[id] else { return }
        events.append((stream, .body(unsafe ByteBuffer(bytes: bytes))))
    }

    func received(_ frame: HTTP2Frame) {
        guard let stream = streams[frame.id] else { return }
        if frame.kind == .request || frame.kind == .headers,
            let head = stream.takeHead(isLast: frame.endsStream)
        {
            events.append((stream, .head(head)))
        }
        if frame.endsStream { events.append((stream, .end(trailers: stream.takeTrailers()))) }
    }

    func closed(_ id: Int32, code: HTTP2ErrorCode) {
        guard let stream = streams.removeValue(forKey: id) else { return }
        // Whoever has seen the stream through to its end no longer listens.
        events.append((stream, .broken(wasRefused: code == .refusedStream)))
    }

    func fill(_ id: Int32, _ target: UnsafeMutableRawBufferPointer) -> HTTP2Fill {
        guard let stream = streams[id] else { return .failed }
        var filled: Int = 0
        while filled < target.count, let piece = stream.nextOutput(atMost: target.count - filled) {
            unsafe piece.withUnsafeReadableBytes {
                unsafe UnsafeMutableRawBufferPointer(rebasing: target[filled...]).copyMemory(
                    from: $0)
            }
            filled += piece.readableBytes
        }
        if stream.takeUnblocking() { events.append((stream, .writable)) }
        guard let trailers = stream.trailersOnceDrained else {
            return filled > 0 ? .filled(filled) : .deferred
        }
        return .ended(filled, trailers: Self.block(trailers))
    }

    private static func block(_ fields: [HeaderField]) -> HTTP2Fields {
        .bytes(fields.map { ($0.name, $0.value) })
    }
}
