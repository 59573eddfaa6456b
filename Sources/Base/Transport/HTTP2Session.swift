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
    private var session: OpaquePointer?
    private unowned(unsafe) let delegate: any HTTP2SessionDelegate

    /// Submits the first SETTINGS frame.
    package init(_ options: HTTP2Options, delegate: any HTTP2SessionDelegate) {
        unsafe self.delegate = delegate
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
            unsafe nghttp2_session_server_new2(&made, callbacks, user, option)
        } else {
            unsafe nghttp2_session_client_new2(&made, callbacks, user, option)
        }
        unsafe session = made
        let entries: [nghttp2_settings_entry] = settings.compactMap { id, value in
            value.map { nghttp2_settings_entry(settings_id: Int32(id.rawValue), value: UInt32($0)) }
        }
        unsafe nghttp2_submit_settings(made, 0, entries, entries.count)
        unsafe nghttp2_session_set_local_window_size(made, 0, 0, options.connectionWindowBytes)
    }

    deinit { unsafe nghttp2_session_del(session) }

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
        while context.channel.isWritable {
            var buffer: ByteBuffer = context.channel.allocator.buffer(capacity: 4_096)
            while buffer.readableBytes < 256 << 10 {
                var data: UnsafePointer<UInt8>?
                let count: Int = unsafe nghttp2_session_mem_send(session, &data)
                guard count > 0 else { break }
                unsafe buffer.writeBytes(UnsafeRawBufferPointer(start: data, count: count))
            }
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

    private static func delegate(_ user: UnsafeMutableRawPointer?) -> any HTTP2SessionDelegate {
        unsafe Unmanaged<HTTP2Session>.fromOpaque(user!).takeUnretainedValue().delegate
    }

    private static func register(_ callbacks: OpaquePointer?) {
        unsafe nghttp2_session_callbacks_set_on_begin_headers_callback(callbacks) {
            _, frame, user in
            let begun: HTTP2Frame = unsafe HTTP2Frame(frame!)
            if begun.kind == .request { unsafe HTTP2Session.delegate(user).begins(begun.id) }
            return 0
        }
        unsafe nghttp2_session_callbacks_set_on_header_callback(callbacks) {
            _, frame, name, nameLength, value, valueLength, _, user in
            let fits: Bool = unsafe HTTP2Session.delegate(user).received(
                frame!.pointee.hd.stream_id,
                name: UnsafeBufferPointer(start: name, count: nameLength),
                value: UnsafeBufferPointer(start: value, count: valueLength))
            return fits ? 0 : NGHTTP2_ERR_TEMPORAL_CALLBACK_FAILURE.rawValue
        }
        unsafe nghttp2_session_callbacks_set_on_frame_recv_callback(callbacks) { _, frame, user in
            unsafe HTTP2Session.delegate(user).received(HTTP2Frame(frame!))
            return 0
        }
        unsafe nghttp2_session_callbacks_set_on_data_chunk_recv_callback(callbacks) {
            session, _, id, data, length, user in
            // One slow stream must not hold up the others. Without back-pressure it does nothing.
            unsafe nghttp2_session_consume_connection(session, length)
            unsafe HTTP2Session.delegate(user).received(
                id, UnsafeRawBufferPointer(start: data, count: length))
            return 0
        }
        unsafe nghttp2_session_callbacks_set_on_stream_close_callback(callbacks) {
            _, id, code, user in
            unsafe HTTP2Session.delegate(user).closed(id, code: HTTP2ErrorCode(rawValue: code))
            return 0
        }
    }

    private static var provider: nghttp2_data_provider {
        var provider: nghttp2_data_provider = unsafe nghttp2_data_provider()
        unsafe provider.read_callback = { session, id, target, length, flags, _, user in
            switch unsafe HTTP2Session.delegate(user).fill(
                id, UnsafeMutableRawBufferPointer(start: target, count: length))
            {
            case .filled(let count): return count
            case .deferred: return Int(NGHTTP2_ERR_DEFERRED.rawValue)
            case .failed: return Int(NGHTTP2_ERR_TEMPORAL_CALLBACK_FAILURE.rawValue)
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
