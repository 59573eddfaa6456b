internal import CNGHTTP2
package import NIOCore

/// The binding of nghttp2, for servers, clients and the gateway. It belongs to one event loop, and
/// nghttp2 must not be asked to read or write from within a callback.
///
/// SAFETY: the user data is this object, which deletes the session when it goes, and the delegate
/// owns this object. Pointers that callbacks receive are used during the callback only, and
/// nghttp2 copies the headers that are submitted.
@safe
package final class HTTP2Session {
    private static let keptBytesMax: Int = 8 << 10

    private var session: OpaquePointer?
    private let pool: UnsafeMutablePointer<nghttp2_mem>? = unsafe keelson_h2_pool_new()
    private unowned(unsafe) let delegate: any HTTP2SessionDelegate
    /// The delegate, if it is a listener's connection. Callbacks reach that without a retain.
    private let connection: Unmanaged<HTTP2Connection>?
    /// Is written to again once the channel has let go of it.
    private var output: ByteBuffer?

    /// Submits the first SETTINGS frame.
    package init(_ options: HTTP2Options, delegate: any HTTP2SessionDelegate) {
        unsafe self.delegate = delegate
        unsafe connection = (delegate as? HTTP2Connection).map { unsafe .passUnretained($0) }
        var callbacks: OpaquePointer?
        var option: OpaquePointer?
        unsafe nghttp2_session_callbacks_new(&callbacks)
        unsafe nghttp2_option_new(&option)
        defer {
            unsafe nghttp2_session_callbacks_del(callbacks)
            unsafe nghttp2_option_del(option)
        }
        unsafe Self.register(callbacks)
        unsafe nghttp2_option_set_no_auto_window_update(option, options.hasBackPressure ? 1 : 0)
        unsafe nghttp2_option_set_no_closed_streams(option, 1)
        var settings: [(nghttp2_settings_id, Int?)] = [
            (NGHTTP2_SETTINGS_ENABLE_PUSH, options.isServer ? nil : 0),
            (NGHTTP2_SETTINGS_MAX_CONCURRENT_STREAMS, options.streamsMax),
            (NGHTTP2_SETTINGS_INITIAL_WINDOW_SIZE, options.streamWindowBytes),
        ]
        if let limits = options.limits {
            unsafe Self.apply(limits, to: option)
            unsafe nghttp2_session_callbacks_set_on_frame_send_callback(callbacks) {
                session, frame, _ in
                unsafe HTTP2Session.endRequest(session, after: frame!.pointee.hd)
            }
            settings.append((NGHTTP2_SETTINGS_MAX_HEADER_LIST_SIZE, limits.headerListBytesMax))
        }
        var made: OpaquePointer?
        let user: UnsafeMutableRawPointer = unsafe Unmanaged.passUnretained(self).toOpaque()
        if options.isServer {
            unsafe nghttp2_session_server_new3(&made, callbacks, user, option, pool)
        } else {
            unsafe nghttp2_session_client_new3(&made, callbacks, user, option, pool)
        }
        unsafe session = made
        let entries: [nghttp2_settings_entry] = settings.compactMap { id, value in
            value.map { nghttp2_settings_entry(settings_id: Int32(id.rawValue), value: UInt32($0)) }
        }
        unsafe nghttp2_submit_settings(made, 0, entries, entries.count)
        unsafe nghttp2_session_set_local_window_size(made, 0, 0, options.connectionWindowBytes)
    }

    deinit {
        unsafe nghttp2_session_del(session)
        unsafe keelson_h2_pool_delete(pool)
    }

    private static func apply(_ limits: HTTP2Limits, to option: OpaquePointer?) {
        unsafe nghttp2_option_set_max_outbound_ack(option, limits.waitingAcknowledgementsMax)
        unsafe nghttp2_option_set_stream_reset_rate_limit(
            option, limits.resetBurst, limits.resetsPerSecond)
        unsafe nghttp2_option_set_max_continuations(option, limits.continuationsMax)
        unsafe nghttp2_option_set_max_settings(option, 32)
        unsafe nghttp2_option_set_max_deflate_dynamic_table_size(option, 4_096)
        // `IncomingHead` checks requests instead.
        unsafe nghttp2_option_set_no_http_messaging(option, 1)
    }

    /// After a whole response, tells a client that still sends that nothing more is read (RFC 9113
    /// §8.1). Many clients take the call for unfinished until then.
    private static func endRequest(_ session: OpaquePointer?, after header: nghttp2_frame_hd)
        -> Int32
    {
        guard HTTP2Frame(header).endsStream,
            unsafe nghttp2_session_get_stream_remote_close(session, header.stream_id) == 0
        else { return 0 }
        unsafe nghttp2_submit_rst_stream(session, 0, header.stream_id, NGHTTP2_NO_ERROR.rawValue)
        return 0
    }

    // MARK: Bytes

    /// - Returns: false if the peer does not speak HTTP/2, or floods.
    package func receive(_ buffer: ByteBuffer) -> Bool {
        unsafe buffer.withUnsafeReadableBytes { bytes in
            unsafe nghttp2_session_mem_recv(
                session, bytes.baseAddress?.assumingMemoryBound(to: UInt8.self), bytes.count) >= 0
        }
    }

    /// Writes what there is to send, as far as the channel has room. A write that fails closes the
    /// channel before this returns.
    package func flush(to context: ChannelHandlerContext) {
        var wrote: Bool = false
        var isDrained: Bool = false
        while !isDrained, context.channel.isWritable {
            var buffer: ByteBuffer = output.take() ?? ByteBuffer()
            if buffer.readableBytes > 0 { buffer.clear() }
            while !isDrained, buffer.readableBytes < 256 << 10 {
                var data: UnsafePointer<UInt8>?
                let count: Int = unsafe nghttp2_session_mem_send(session, &data)
                isDrained = count <= 0
                guard !isDrained else { break }
                if buffer.capacity == 0 { buffer.reserveCapacity(Self.keptBytesMax / 2) }
                unsafe buffer.writeBytes(UnsafeRawBufferPointer(start: data, count: count))
            }
            if buffer.capacity <= Self.keptBytesMax { output = buffer }
            guard buffer.readableBytes > 0 else { break }
            context.write(NIOAny(buffer), promise: nil)
            wrote = true
        }
        if wrote { context.flush() }
    }

    /// Whether it will neither read nor write any more.
    package var isOver: Bool {
        unsafe nghttp2_session_want_read(session) == 0 && nghttp2_session_want_write(session) == 0
    }

    package var takesRequests: Bool { unsafe nghttp2_session_check_request_allowed(session) != 0 }

    // MARK: Frames to send

    /// - Returns: the stream's ID, or a negative error.
    package func request(_ fields: HTTP2Fields, hasBody: Bool) -> Int32 {
        unsafe withUnsafePointer(to: Self.provider) { body in
            unsafe fields.withPairs {
                unsafe nghttp2_submit_request(session, nil, $0, $1, hasBody ? body : nil, nil)
            }
        }
    }

    /// - Returns: false if the stream takes no response.
    @discardableResult
    package func respond(on id: Int32, status: Int, _ fields: HTTP2Fields, hasBody: Bool) -> Bool {
        unsafe withUnsafePointer(to: Self.provider) { body in
            unsafe fields.withPairs(status: status == 200 ? "200" : String(status)) {
                unsafe nghttp2_submit_response(session, id, $0, $1, hasBody ? body : nil)
            } >= 0
        }
    }

    /// Begins the response to a gRPC call.
    func respondToCall(on id: Int32) {
        _ = unsafe keelson_h2_submit_grpc_response(session, id, Self.provider)
    }

    /// Sends an interim response, if the stream is still open.
    package func inform(on id: Int32, status: Int, _ fields: HTTP2Fields) {
        _ = unsafe fields.withPairs(status: String(status)) {
            unsafe nghttp2_submit_headers(session, 0, id, nil, $0, $1, nil)
        }
    }

    /// There is more body after `fill` deferred.
    package func resume(_ id: Int32) { unsafe nghttp2_session_resume_data(session, id) }

    package func reset(_ id: Int32, _ code: HTTP2ErrorCode) {
        unsafe nghttp2_submit_rst_stream(session, 0, id, code.rawValue)
    }

    /// Lets the peer send so many more bytes on a stream.
    package func consume(_ count: Int, on id: Int32) {
        unsafe nghttp2_session_consume_stream(session, id, count)
    }

    package func ping() { unsafe nghttp2_submit_ping(session, 0, nil) }

    /// The streams that are open may finish.
    package func goAway(_ code: HTTP2ErrorCode = .noError, reason: String = "") {
        let last: Int32 = unsafe nghttp2_session_get_last_proc_stream_id(session)
        unsafe nghttp2_submit_goaway(
            session, 0, last, code.rawValue, Array(reason.utf8), reason.utf8.count)
    }

    func terminate(_ code: HTTP2ErrorCode) {
        unsafe nghttp2_session_terminate_session(session, code.rawValue)
    }

    // MARK: Callbacks

    /// Calls one of the closures with the delegate. The caller of nghttp2 keeps that and this object alive.
    @inline(__always)
    private static func withDelegate<Value>(
        _ user: UnsafeMutableRawPointer?, _ direct: (HTTP2Connection) -> Value,
        else body: (any HTTP2SessionDelegate) -> Value
    ) -> Value {
        unsafe Unmanaged<HTTP2Session>.fromOpaque(user!)._withUnsafeGuaranteedRef { session in
            guard let connection = unsafe session.connection else {
                return unsafe body(session.delegate)
            }
            return unsafe connection._withUnsafeGuaranteedRef(direct)
        }
    }

    private static func register(_ callbacks: OpaquePointer?) {
        unsafe nghttp2_session_callbacks_set_on_begin_headers_callback(callbacks) {
            _, frame, user in
            let begun: HTTP2Frame = unsafe HTTP2Frame(frame!)
            guard begun.kind == .request else { return 0 }
            unsafe HTTP2Session.withDelegate(
                user, { $0.begins(begun.id) }, else: { $0.begins(begun.id) })
            return 0
        }
        unsafe nghttp2_session_callbacks_set_on_header_callback(callbacks) {
            _, frame, name, nameLength, value, valueLength, _, user in
            let id: Int32 = unsafe frame!.pointee.hd.stream_id
            let key = unsafe UnsafeBufferPointer(start: name, count: nameLength)
            let text = unsafe UnsafeBufferPointer(start: value, count: valueLength)
            let fits: Bool = unsafe HTTP2Session.withDelegate(
                user, { unsafe $0.received(id, name: key, value: text) },
                else: { unsafe $0.received(id, name: key, value: text) })
            return fits ? 0 : NGHTTP2_ERR_TEMPORAL_CALLBACK_FAILURE.rawValue
        }
        unsafe nghttp2_session_callbacks_set_on_frame_recv_callback(callbacks) { _, frame, user in
            let whole = unsafe HTTP2Frame(frame!)
            unsafe HTTP2Session.withDelegate(
                user, { $0.received(whole) }, else: { $0.received(whole) })
            return 0
        }
        unsafe nghttp2_session_callbacks_set_on_data_chunk_recv_callback(callbacks) {
            session, _, id, data, length, user in
            // One slow stream must not hold up the others. Without back-pressure it does nothing.
            unsafe nghttp2_session_consume_connection(session, length)
            let bytes = unsafe UnsafeRawBufferPointer(start: data, count: length)
            unsafe HTTP2Session.withDelegate(
                user, { unsafe $0.received(id, bytes) }, else: { unsafe $0.received(id, bytes) })
            return 0
        }
        unsafe nghttp2_session_callbacks_set_on_stream_close_callback(callbacks) {
            _, id, number, user in
            let code = HTTP2ErrorCode(rawValue: number)
            unsafe HTTP2Session.withDelegate(
                user, { $0.closed(id, code: code) }, else: { $0.closed(id, code: code) })
            return 0
        }
    }

    private static var provider: nghttp2_data_provider {
        var provider: nghttp2_data_provider = unsafe nghttp2_data_provider()
        unsafe provider.read_callback = { session, id, target, length, flags, _, user in
            let room = unsafe UnsafeMutableRawBufferPointer(start: target, count: length)
            switch unsafe HTTP2Session.withDelegate(
                user, { unsafe $0.fill(id, room) }, else: { unsafe $0.fill(id, room) })
            {
            case .filled(let count): return count
            case .deferred: return Int(NGHTTP2_ERR_DEFERRED.rawValue)
            case .failed: return Int(NGHTTP2_ERR_TEMPORAL_CALLBACK_FAILURE.rawValue)
            case .endedCall(let count):
                unsafe flags?.pointee |=
                    NGHTTP2_DATA_FLAG_EOF.rawValue | NGHTTP2_DATA_FLAG_NO_END_STREAM.rawValue
                _ = unsafe keelson_h2_submit_grpc_ok(session, id)
                return count
            case .ended(let count, let trailers):
                unsafe flags?.pointee |= NGHTTP2_DATA_FLAG_EOF.rawValue
                guard !trailers.isEmpty else { return count }
                unsafe flags?.pointee |= NGHTTP2_DATA_FLAG_NO_END_STREAM.rawValue
                _ = unsafe trailers.withPairs { unsafe nghttp2_submit_trailer(session, id, $0, $1) }
                return count
            }
        }
        return unsafe provider
    }
}
