internal import CNGHTTP2
package import NIOCore

/// What an `HTTP2Session` reports to the connection that owns it.
///
/// SAFETY: the buffers are nghttp2's, and valid during the call.
package protocol HTTP2SessionDelegate: AnyObject {
    /// The header block of a request begins.
    func begins(_ id: Int32)
    /// - Returns: false to reset the stream.
    func received(_ id: Int32, name: UnsafeBufferPointer<UInt8>, value: UnsafeBufferPointer<UInt8>)
        -> Bool
    func received(_ id: Int32, _ bytes: UnsafeRawBufferPointer)
    /// A frame is complete; its headers or data have come before.
    func received(_ frame: HTTP2Frame)
    func closed(_ id: Int32, code: HTTP2ErrorCode)
    /// Asks for the next bytes of a body.
    func fill(_ id: Int32, _ target: UnsafeMutableRawBufferPointer) -> HTTP2Fill
}

package enum HTTP2Fill {
    case filled(Int)
    case ended(Int, trailers: HTTP2Fields)
    /// The body has ended, and the trailers say that the gRPC call has succeeded.
    case endedCall(Int)
    case deferred
    case failed
}

package struct HTTP2Options {
    var isServer: Bool
    var streamsMax: Int?
    var streamWindowBytes: Int
    var connectionWindowBytes: Int32 = 16 << 20
    /// Whether a stream's window opens only by `consume`.
    var hasBackPressure: Bool = true
    /// Those of a `Listener`.
    var limits: HTTP2Limits?

    package init(isServer: Bool, streamsMax: Int? = nil, streamWindowBytes: Int) {
        (self.isServer, self.streamsMax) = (isServer, streamsMax)
        self.streamWindowBytes = streamWindowBytes
    }

    init(_ limits: HTTP2Limits) {
        self.init(
            isServer: true, streamsMax: limits.streamsMax,
            streamWindowBytes: Int(limits.streamWindowBytes))
        (connectionWindowBytes, hasBackPressure) = (limits.connectionWindowBytes, false)
        self.limits = limits
    }
}

/// RFC 9113 §7.
package struct HTTP2ErrorCode: Equatable, Sendable {
    let rawValue: UInt32

    package static let noError: Self = Self(rawValue: 0)
    package static let protocolError: Self = Self(rawValue: 1)
    package static let internalError: Self = Self(rawValue: 2)
    package static let refusedStream: Self = Self(rawValue: 7)
    package static let cancel: Self = Self(rawValue: 8)
    package static let enhanceYourCalm: Self = Self(rawValue: 11)
}

package struct HTTP2Frame {
    package enum Kind {
        /// `headers` are those of a response, or trailers. A `ping` is no acknowledgement.
        case request, headers, data, settings, ping, goAway, other
    }

    package let id: Int32
    package private(set) var kind: Kind
    package let endsStream: Bool

    init(_ header: nghttp2_frame_hd) {
        // END_STREAM and ACK are the same bit.
        let isFlagged: Bool = header.flags & 1 != 0
        id = header.stream_id
        kind =
            switch UInt32(header.type) {
            case NGHTTP2_DATA.rawValue: .data
            case NGHTTP2_HEADERS.rawValue: .headers
            case NGHTTP2_SETTINGS.rawValue: .settings
            case NGHTTP2_PING.rawValue where !isFlagged: .ping
            case NGHTTP2_GOAWAY.rawValue: .goAway
            default: .other
            }
        endsStream = isFlagged && (kind == .data || kind == .headers)
    }

    init(_ frame: UnsafePointer<nghttp2_frame>) {
        self.init(unsafe frame.pointee.hd)
        if kind == .headers, unsafe frame.pointee.headers.cat == NGHTTP2_HCAT_REQUEST {
            kind = .request
        }
    }
}

/// A header block to send.
package enum HTTP2Fields {
    case text([(name: String, value: String)])
    /// For a proxy, which passes on values that need not be UTF-8.
    case bytes([(name: String, value: ByteBuffer)])

    var isEmpty: Bool {
        switch self {
        case .text(let fields): fields.isEmpty
        case .bytes(let fields): fields.isEmpty
        }
    }

    /// Calls `body` with nghttp2's form of the fields, on the stack unless they are many.
    func withPairs(
        status: String? = nil, _ body: (UnsafePointer<nghttp2_nv>?, Int) -> Int32
    ) -> Int32 {
        switch self {
        case .text(let fields):
            unsafe Self.withPairs(fields, status, size: { $0.utf8.count }, copy: Self.copy, body)
        case .bytes(let fields):
            unsafe Self.withPairs(
                fields, status, size: { $0.readableBytes },
                copy: { value, place in
                    unsafe value.withUnsafeReadableBytes {
                        unsafe UnsafeMutableRawBufferPointer(start: place, count: $0.count)
                            .copyMemory(from: $0)
                    }
                }, body)
        }
    }

    private static func withPairs<Value>(
        _ fields: [(name: String, value: Value)], _ status: String?, size: (Value) -> Int,
        copy copyValue: (Value, UnsafeMutablePointer<UInt8>) -> Void,
        _ body: (UnsafePointer<nghttp2_nv>?, Int) -> Int32
    ) -> Int32 {
        let total: Int = fields.reduce(32) { $0 + $1.name.utf8.count + size($1.value) }
        return unsafe withUnsafeTemporaryAllocation(of: UInt8.self, capacity: total) { texts in
            unsafe withUnsafeTemporaryAllocation(of: nghttp2_nv.self, capacity: fields.count + 1) {
                pairs in
                guard var place = texts.baseAddress else { return -1 }
                var count: Int = 0
                /// - Returns: where the value goes.
                func add(_ name: String, valueCount: Int) -> UnsafeMutablePointer<UInt8> {
                    let value: UnsafeMutablePointer<UInt8> = unsafe place + name.utf8.count
                    unsafe copy(name, to: place)
                    unsafe pairs.initializeElement(
                        at: count,
                        to: nghttp2_nv(
                            name: place, value: value, namelen: name.utf8.count,
                            valuelen: valueCount, flags: 0))
                    unsafe place = value + valueCount
                    count += 1
                    return unsafe value
                }
                if let status {
                    unsafe copy(status, to: add(":status", valueCount: status.utf8.count))
                }
                for field in fields {
                    unsafe copyValue(field.value, add(field.name, valueCount: size(field.value)))
                }
                return unsafe body(pairs.baseAddress, count)
            }
        }
    }

    private static func copy(_ text: String, to place: UnsafeMutablePointer<UInt8>) {
        var text: String = text
        text.withUTF8 { bytes in
            if let start = bytes.baseAddress {
                unsafe place.initialize(from: start, count: bytes.count)
            }
        }
    }
}
