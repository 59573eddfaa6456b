internal import CNGHTTP2
internal import NIOCore

/// An HTTP/2 connection from a client or to a replica, on an nghttp2 session.
///
/// Callbacks only collect events, which are delivered after nghttp2 has returned: it must not be
/// re-entered. Stream windows are replenished by hand, which is what carries back-pressure.
///
/// SAFETY: the session lives on the channel's event loop, its user data is this object, and it is
/// deleted with this object. Pointers given to callbacks are read during the callback only, and
/// nghttp2 copies the headers that are submitted.
@safe
final class HTTP2Link: ChannelInboundHandler, GatewayConnection {
    typealias InboundIn = ByteBuffer
    typealias OutboundOut = ByteBuffer

    private static let streamsMax: UInt32 = 1_024
    private static let streamWindowBytes: UInt32 = 256 << 10
    private static let connectionWindowBytes: Int32 = 16 << 20
    private static let replicaIdleTime: TimeAmount = .seconds(60)

    /// Nil on a connection to a replica.
    private let accept: ((any MessageStream, MessageHead) -> Void)?
    private let connections: ConnectionSet
    private var session: OpaquePointer?
    private var context: ChannelHandlerContext?
    private var streams: [Int32: HTTP2Stream] = [:]
    private var events: [(stream: HTTP2Stream, event: StreamEvent)] = []
    private var isDirty: Bool = false
    private var isClosing: Bool = false
    private var lastUse: NIODeadline = .now()

    init(in connections: ConnectionSet, accept: ((any MessageStream, MessageHead) -> Void)?) {
        self.accept = accept
        self.connections = connections
        var callbacks: OpaquePointer?
        var option: OpaquePointer?
        unsafe nghttp2_session_callbacks_new(&callbacks)
        unsafe nghttp2_option_new(&option)
        defer {
            unsafe nghttp2_session_callbacks_del(callbacks)
            unsafe nghttp2_option_del(option)
        }
        unsafe Self.register(callbacks)
        unsafe nghttp2_option_set_no_auto_window_update(option, 1)
        var made: OpaquePointer?
        let user: UnsafeMutableRawPointer = unsafe Unmanaged.passUnretained(self).toOpaque()
        if accept == nil {
            unsafe nghttp2_session_client_new2(&made, callbacks, user, option)
        } else {
            unsafe nghttp2_session_server_new2(&made, callbacks, user, option)
        }
        unsafe session = made
        let settings: [nghttp2_settings_entry] = [
            (NGHTTP2_SETTINGS_MAX_CONCURRENT_STREAMS, Self.streamsMax),
            (NGHTTP2_SETTINGS_INITIAL_WINDOW_SIZE, Self.streamWindowBytes),
            (NGHTTP2_SETTINGS_ENABLE_PUSH, 0),
        ].map { nghttp2_settings_entry(settings_id: Int32($0.0.rawValue), value: $0.1) }
        unsafe nghttp2_submit_settings(made, 0, settings, accept == nil ? 3 : 2)
        unsafe nghttp2_session_set_local_window_size(made, 0, 0, Self.connectionWindowBytes)
    }

    deinit {
        unsafe nghttp2_session_del(session)
    }

    var takesRequests: Bool {
        guard context != nil, !isClosing else { return false }
        return unsafe nghttp2_session_check_request_allowed(session) != 0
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
        for id in streams.keys.sorted() { closed(id, wasRefused: false) }
        deliver()
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        context.close(promise: nil)
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        let taken: Int = unsafe unwrapInboundIn(data).withUnsafeReadableBytes { bytes in
            unsafe nghttp2_session_mem_recv(
                session, bytes.baseAddress?.assumingMemoryBound(to: UInt8.self), bytes.count)
        }
        deliver()
        if taken < 0 { context.close(promise: nil) } else { markDirty() }
    }

    func channelWritabilityChanged(context: ChannelHandlerContext) {
        if context.channel.isWritable { markDirty() }
    }

    private func deliver() {
        let batch: [(stream: HTTP2Stream, event: StreamEvent)] = events
        events = []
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
        while let context, context.channel.isWritable {
            var buffer: ByteBuffer = ByteBuffer()
            while buffer.readableBytes < 128 << 10 {
                var data: UnsafePointer<UInt8>?
                let count: Int = unsafe nghttp2_session_mem_send(session, &data)
                guard count > 0 else { break }
                unsafe buffer.writeBytes(UnsafeRawBufferPointer(start: data, count: count))
            }
            guard buffer.readableBytes > 0 else { break }
            context.writeAndFlush(wrapOutboundOut(buffer), promise: nil)
        }
        deliver()
        let wishes: Int32 =
            unsafe nghttp2_session_want_read(session) + nghttp2_session_want_write(session)
        guard wishes == 0, !isClosing else { return }
        isClosing = true
        context?.closeOnceWritten()
    }

    func sweep(at now: NIODeadline) {
        if !streams.isEmpty { lastUse = now }
        if accept == nil, now > lastUse + Self.replicaIdleTime { context?.close(promise: nil) }
    }

    func drain() {
        guard accept != nil else { return }
        let last: Int32 = unsafe nghttp2_session_get_last_proc_stream_id(session)
        unsafe nghttp2_submit_goaway(session, 0, last, NGHTTP2_NO_ERROR.rawValue, nil, 0)
        markDirty()
    }

    // MARK: What streams ask for

    func submit(_ head: MessageHead, on stream: HTTP2Stream) {
        var provider: nghttp2_data_provider = unsafe nghttp2_data_provider()
        unsafe provider.read_callback = { _, id, target, length, flags, _, user in
            unsafe HTTP2Link.link(user).fill(
                id, UnsafeMutableRawBufferPointer(start: target, count: length), flags)
        }
        let fields: [HeaderField] =
            accept != nil
            ? [HeaderField(":status", String(head.status))] + head.allFields
            : [
                HeaderField(":method", head.method), HeaderField(":scheme", "http"),
                HeaderField(":path", head.target), HeaderField(":authority", head["host"] ?? ""),
                HeaderField("te", "trailers"),
            ] + head.allFields.filter { $0.name != "host" }
        let result: Int32 = unsafe withUnsafePointer(to: provider) { pointer in
            unsafe Self.withPairs(fields) { pairs, count in
                let body: UnsafePointer<nghttp2_data_provider>? =
                    unsafe head.hasBody ? pointer : nil
                guard accept == nil else {
                    return unsafe nghttp2_submit_response(session, stream.id, pairs, count, body)
                }
                return unsafe nghttp2_submit_request(session, nil, pairs, count, body, nil)
            }
        }
        if result < 0 {
            events.append((stream, .broken(wasRefused: true)))
        } else if accept == nil {
            stream.id = result
            streams[result] = stream
            lastUse = .now()
        }
        markDirty()
    }

    func resume(_ id: Int32) {
        unsafe nghttp2_session_resume_data(session, id)
        markDirty()
    }

    func reset(_ id: Int32) {
        let code: nghttp2_error_code = accept == nil ? NGHTTP2_CANCEL : NGHTTP2_INTERNAL_ERROR
        if streams[id] != nil { unsafe nghttp2_submit_rst_stream(session, 0, id, code.rawValue) }
        markDirty()
    }

    /// Lets the peer send so many more bytes on a stream.
    func consume(_ count: Int, on id: Int32) {
        unsafe nghttp2_session_consume_stream(session, id, count)
        markDirty()
    }

    private static func withPairs(
        _ fields: [HeaderField], _ body: (UnsafePointer<nghttp2_nv>?, Int) -> Int32
    ) -> Int32 {
        var bytes: [UInt8] = []
        for field in fields {
            bytes += field.name.utf8
            bytes += field.value.readableBytesView
        }
        return unsafe bytes.withUnsafeMutableBufferPointer { buffer in
            guard var next = buffer.baseAddress else { return -1 }
            var pairs: [nghttp2_nv] = unsafe []
            for field in fields {
                let (name, value): (Int, Int) = (field.name.utf8.count, field.value.readableBytes)
                unsafe pairs.append(
                    nghttp2_nv(
                        name: next, value: next + name, namelen: name, valuelen: value, flags: 0))
                unsafe next += name + value
            }
            return unsafe body(pairs, fields.count)
        }
    }

    // MARK: Callbacks

    private static func link(_ user: UnsafeMutableRawPointer?) -> HTTP2Link {
        unsafe Unmanaged<HTTP2Link>.fromOpaque(user!).takeUnretainedValue()
    }

    private static func register(_ callbacks: OpaquePointer?) {
        unsafe nghttp2_session_callbacks_set_on_header_callback(callbacks) {
            _, frame, name, nameLength, value, valueLength, _, user in
            let field: HeaderField = unsafe HeaderField(
                name: String(
                    decoding: UnsafeBufferPointer(start: name, count: nameLength), as: UTF8.self),
                value: ByteBuffer(bytes: UnsafeRawBufferPointer(start: value, count: valueLength)))
            let fits: Bool = unsafe HTTP2Link.link(user).header(
                field, on: frame!.pointee.hd.stream_id)
            return fits ? 0 : NGHTTP2_ERR_TEMPORAL_CALLBACK_FAILURE.rawValue
        }
        unsafe nghttp2_session_callbacks_set_on_frame_recv_callback(callbacks) { _, frame, user in
            unsafe HTTP2Link.link(user).received(frame!.pointee.hd)
            return 0
        }
        unsafe nghttp2_session_callbacks_set_on_data_chunk_recv_callback(callbacks) {
            session, _, id, data, length, user in
            unsafe nghttp2_session_consume_connection(session, length)
            let link: HTTP2Link = unsafe HTTP2Link.link(user)
            let bytes: ByteBuffer = unsafe ByteBuffer(
                bytes: UnsafeRawBufferPointer(start: data, count: length))
            if let stream = link.streams[id] { link.events.append((stream, .body(bytes))) }
            return 0
        }
        unsafe nghttp2_session_callbacks_set_on_stream_close_callback(callbacks) {
            _, id, code, user in
            unsafe HTTP2Link.link(user).closed(
                id, wasRefused: code == NGHTTP2_REFUSED_STREAM.rawValue)
            return 0
        }
    }

    private func header(_ field: HeaderField, on id: Int32) -> Bool {
        if streams[id] == nil, accept != nil { streams[id] = HTTP2Stream(on: self, id: id) }
        return streams[id]?.take(field) ?? true
    }

    private func received(_ frame: nghttp2_frame_hd) {
        guard frame.type <= UInt8(NGHTTP2_HEADERS.rawValue), let stream = streams[frame.stream_id]
        else { return }
        let isLast: Bool = frame.flags & UInt8(NGHTTP2_FLAG_END_STREAM.rawValue) != 0
        if frame.type == UInt8(NGHTTP2_HEADERS.rawValue), let head = stream.takeHead(isLast: isLast)
        {
            events.append((stream, .head(head)))
        }
        if isLast { events.append((stream, .end(trailers: stream.takeTrailers()))) }
    }

    private func closed(_ id: Int32, wasRefused: Bool) {
        guard let stream = streams.removeValue(forKey: id) else { return }
        // Whoever has seen the stream through to its end no longer listens.
        events.append((stream, .broken(wasRefused: wasRefused)))
    }

    private func fill(
        _ id: Int32, _ target: UnsafeMutableRawBufferPointer, _ flags: UnsafeMutablePointer<UInt32>?
    ) -> Int {
        guard let stream = streams[id] else {
            return Int(NGHTTP2_ERR_TEMPORAL_CALLBACK_FAILURE.rawValue)
        }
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
            return filled > 0 ? filled : Int(NGHTTP2_ERR_DEFERRED.rawValue)
        }
        unsafe flags?.pointee |= NGHTTP2_DATA_FLAG_EOF.rawValue
        if !trailers.isEmpty {
            unsafe flags?.pointee |= NGHTTP2_DATA_FLAG_NO_END_STREAM.rawValue
            _ = unsafe Self.withPairs(trailers) {
                unsafe nghttp2_submit_trailer(session, id, $0, $1)
            }
        }
        return filled
    }
}
