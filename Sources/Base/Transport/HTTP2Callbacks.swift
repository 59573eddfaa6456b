internal import CNGHTTP2

/// The seam to nghttp2: makes sessions and turns its callbacks into calls of `HTTP2Connection`.
///
/// SAFETY: the user data is an unretained `HTTP2Connection` that owns the session, so it lives
/// whenever a callback runs. Names and values are passed to nghttp2 without its NO_COPY flags,
/// so they need to live only during the call.
enum HTTP2Callbacks {
    /// A server session whose callbacks go to `connection`.
    static func makeSession(
        for connection: HTTP2Connection, _ limits: HTTP2Limits
    ) -> OpaquePointer? {
        var callbacks: OpaquePointer?
        unsafe nghttp2_session_callbacks_new(&callbacks)
        defer { unsafe nghttp2_session_callbacks_del(callbacks) }
        unsafe register(callbacks)
        var option: OpaquePointer?
        unsafe nghttp2_option_new(&option)
        defer { unsafe nghttp2_option_del(option) }
        unsafe nghttp2_option_set_max_outbound_ack(option, limits.waitingAcknowledgementsMax)
        unsafe nghttp2_option_set_stream_reset_rate_limit(
            option, limits.resetBurst, limits.resetsPerSecond)
        unsafe nghttp2_option_set_max_continuations(option, limits.continuationsMax)
        unsafe nghttp2_option_set_max_settings(option, 32)
        unsafe nghttp2_option_set_max_deflate_dynamic_table_size(option, 4_096)
        // `IncomingHead` looks at requests instead.
        unsafe nghttp2_option_set_no_http_messaging(option, 1)
        var session: OpaquePointer?
        let user = unsafe Unmanaged.passUnretained(connection).toOpaque()
        unsafe nghttp2_session_server_new2(&session, callbacks, user, option)
        return unsafe session
    }

    private static func register(_ callbacks: OpaquePointer?) {
        unsafe nghttp2_session_callbacks_set_on_begin_headers_callback(callbacks) {
            _, frame, user in
            unsafe HTTP2Callbacks.beginHeaders(frame, user)
        }
        unsafe nghttp2_session_callbacks_set_on_header_callback(callbacks) {
            _, frame, name, nameLength, value, valueLength, _, user in
            unsafe HTTP2Callbacks.header(frame, name, nameLength, value, valueLength, user)
        }
        unsafe nghttp2_session_callbacks_set_on_frame_recv_callback(callbacks) { _, frame, user in
            unsafe HTTP2Callbacks.frameReceived(frame, user)
        }
        unsafe nghttp2_session_callbacks_set_on_frame_send_callback(callbacks) {
            session, frame, _ in
            unsafe HTTP2Callbacks.frameSent(session, frame)
            return 0
        }
        unsafe nghttp2_session_callbacks_set_on_data_chunk_recv_callback(callbacks) {
            _, _, id, data, length, user in
            if let connection = unsafe HTTP2Callbacks.connection(user) {
                unsafe connection.received(id, UnsafeRawBufferPointer(start: data, count: length))
            }
            return 0
        }
        unsafe nghttp2_session_callbacks_set_on_stream_close_callback(callbacks) {
            _, id, _, user in
            unsafe HTTP2Callbacks.connection(user)?.closed(id)
            return 0
        }
    }

    /// Behind a whole answer, tells a client that still sends that nobody reads on (RFC 9113 §8.1).
    /// Its stream would stay open for as long as the connection, and many clients take the call for
    /// unfinished until then.
    private static func frameSent(
        _ session: OpaquePointer?, _ frame: UnsafePointer<nghttp2_frame>?
    ) {
        // DATA and HEADERS, the first two types: for others the flag means something else.
        guard let header = unsafe frame?.pointee.hd,
            header.type <= UInt8(NGHTTP2_HEADERS.rawValue),
            header.flags & UInt8(NGHTTP2_FLAG_END_STREAM.rawValue) != 0,
            unsafe nghttp2_session_get_stream_remote_close(session, header.stream_id) == 0
        else { return }
        unsafe nghttp2_submit_rst_stream(
            session, UInt8(NGHTTP2_FLAG_NONE.rawValue), header.stream_id,
            NGHTTP2_NO_ERROR.rawValue)
    }

    /// Announces our limits.
    static func submitSettings(_ session: OpaquePointer?, _ limits: HTTP2Limits) {
        let settings: [nghttp2_settings_entry] = [
            nghttp2_settings_entry(
                settings_id: Int32(NGHTTP2_SETTINGS_MAX_CONCURRENT_STREAMS.rawValue),
                value: UInt32(limits.streamsMax)),
            nghttp2_settings_entry(
                settings_id: Int32(NGHTTP2_SETTINGS_INITIAL_WINDOW_SIZE.rawValue),
                value: UInt32(limits.streamWindowBytes)),
            nghttp2_settings_entry(
                settings_id: Int32(NGHTTP2_SETTINGS_MAX_HEADER_LIST_SIZE.rawValue),
                value: UInt32(limits.headerListBytesMax)),
        ]
        unsafe nghttp2_submit_settings(
            session, UInt8(NGHTTP2_FLAG_NONE.rawValue), settings, settings.count)
        unsafe nghttp2_session_set_local_window_size(
            session, UInt8(NGHTTP2_FLAG_NONE.rawValue), 0, limits.connectionWindowBytes)
    }

    /// Begins an answer.
    static func submitResponse(
        _ session: OpaquePointer, _ id: Int32, status: Int,
        headers: [(name: String, value: String)], hasBody: Bool
    ) {
        unsafe withPairs(headers, status: status == 200 ? "200" : String(status)) { pairs in
            guard hasBody else {
                unsafe nghttp2_submit_response(session, id, pairs.baseAddress, pairs.count, nil)
                return
            }
            var provider = unsafe nghttp2_data_provider()
            unsafe provider.read_callback = { session, id, target, length, flags, _, user in
                unsafe HTTP2Callbacks.read(session, id, target, length, flags, user)
            }
            unsafe nghttp2_submit_response(
                session, id, pairs.baseAddress, pairs.count, &provider)
        }
    }

    private static func connection(_ user: UnsafeMutableRawPointer?) -> HTTP2Connection? {
        guard let user = unsafe user else { return nil }
        return unsafe Unmanaged<HTTP2Connection>.fromOpaque(user).takeUnretainedValue()
    }

    private static func beginHeaders(
        _ frame: UnsafePointer<nghttp2_frame>?, _ user: UnsafeMutableRawPointer?
    ) -> Int32 {
        guard let frame = unsafe frame, let connection = unsafe connection(user),
            unsafe frame.pointee.hd.type == UInt8(NGHTTP2_HEADERS.rawValue),
            unsafe frame.pointee.headers.cat == NGHTTP2_HCAT_REQUEST
        else { return 0 }
        connection.opening = IncomingHead(id: unsafe frame.pointee.hd.stream_id)
        return 0
    }

    private static func header(
        _ frame: UnsafePointer<nghttp2_frame>?, _ name: UnsafePointer<UInt8>?, _ nameLength: Int,
        _ value: UnsafePointer<UInt8>?, _ valueLength: Int, _ user: UnsafeMutableRawPointer?
    ) -> Int32 {
        guard let frame = unsafe frame, let connection = unsafe connection(user) else { return 0 }
        unsafe connection.received(
            frame.pointee.hd.stream_id, name: UnsafeBufferPointer(start: name, count: nameLength),
            value: UnsafeBufferPointer(start: value, count: valueLength))
        return 0
    }

    private static func frameReceived(
        _ frame: UnsafePointer<nghttp2_frame>?, _ user: UnsafeMutableRawPointer?
    ) -> Int32 {
        guard let frame = unsafe frame, let connection = unsafe connection(user) else { return 0 }
        let header = unsafe frame.pointee.hd
        let isAcknowledgement = header.flags & UInt8(NGHTTP2_FLAG_ACK.rawValue) != 0
        switch UInt32(header.type) {
        case NGHTTP2_SETTINGS.rawValue: connection.greeted()
        case NGHTTP2_PING.rawValue where !isAcknowledgement: connection.pinged()
        default: break
        }
        let isHeaders = header.type == UInt8(NGHTTP2_HEADERS.rawValue)
        guard isHeaders || header.type == UInt8(NGHTTP2_DATA.rawValue) else { return 0 }
        if isHeaders, unsafe frame.pointee.headers.cat == NGHTTP2_HCAT_REQUEST {
            connection.opened(header.stream_id)
        }
        if header.flags & UInt8(NGHTTP2_FLAG_END_STREAM.rawValue) != 0 {
            connection.requestEnded(header.stream_id)
        }
        return 0
    }

    private static func read(
        _ session: OpaquePointer?, _ id: Int32, _ target: UnsafeMutablePointer<UInt8>?,
        _ length: Int, _ flags: UnsafeMutablePointer<UInt32>?, _ user: UnsafeMutableRawPointer?
    ) -> Int {
        guard let connection = unsafe connection(user), let flags = unsafe flags else {
            return Int(NGHTTP2_ERR_TEMPORAL_CALLBACK_FAILURE.rawValue)
        }
        let buffer = unsafe UnsafeMutableRawBufferPointer(start: target, count: length)
        switch unsafe connection.fill(id, buffer) {
        case .filled(let count): return count
        case .deferred: return Int(NGHTTP2_ERR_DEFERRED.rawValue)
        case .failed: return Int(NGHTTP2_ERR_TEMPORAL_CALLBACK_FAILURE.rawValue)
        case .ended(let count, let trailers):
            unsafe flags.pointee |= UInt32(NGHTTP2_DATA_FLAG_EOF.rawValue)
            if !trailers.isEmpty {
                unsafe flags.pointee |= UInt32(NGHTTP2_DATA_FLAG_NO_END_STREAM.rawValue)
                unsafe withPairs(trailers) { pairs in
                    unsafe nghttp2_submit_trailer(session, id, pairs.baseAddress, pairs.count)
                }
            }
            return count
        }
    }

    /// Calls `body` with nghttp2's form of the headers; they are valid only during the call.
    static func withPairs(
        _ headers: [(name: String, value: String)], status: String? = nil,
        _ body: (UnsafeBufferPointer<nghttp2_nv>) -> Void
    ) {
        let size: Int = headers.reduce(32) { $0 + $1.name.utf8.count + $1.value.utf8.count }
        // On the stack, unless they are many.
        unsafe withUnsafeTemporaryAllocation(of: UInt8.self, capacity: size) { texts in
            unsafe withUnsafeTemporaryAllocation(
                of: nghttp2_nv.self, capacity: headers.count + 1
            ) { pairs in
                guard var place = texts.baseAddress else { return }
                var count: Int = 0
                if let status {
                    unsafe pairs.initializeElement(at: 0, to: pair(":status", status, at: &place))
                    count = 1
                }
                for header in headers {
                    unsafe pairs.initializeElement(
                        at: count, to: pair(header.name, header.value, at: &place))
                    count += 1
                }
                unsafe body(UnsafeBufferPointer(start: pairs.baseAddress, count: count))
            }
        }
    }

    /// Copies a header to `place`, which has room for it, and moves `place` behind it.
    private static func pair(
        _ name: String, _ value: String, at place: inout UnsafeMutablePointer<UInt8>
    ) -> nghttp2_nv {
        let start: UnsafeMutablePointer<UInt8> = unsafe place
        let nameCount: Int = unsafe copy(name, to: start)
        let valueCount: Int = unsafe copy(value, to: start + nameCount)
        unsafe place += nameCount + valueCount
        return unsafe nghttp2_nv(
            name: start, value: start + nameCount, namelen: nameCount, valuelen: valueCount,
            flags: UInt8(NGHTTP2_NV_FLAG_NONE.rawValue))
    }

    private static func copy(_ text: String, to place: UnsafeMutablePointer<UInt8>) -> Int {
        var text: String = text
        return text.withUTF8 { bytes in
            if let start = bytes.baseAddress {
                unsafe place.initialize(from: start, count: bytes.count)
            }
            return bytes.count
        }
    }
}
