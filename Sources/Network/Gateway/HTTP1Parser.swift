internal import NIOCore

/// Reads HTTP/1.1 messages (RFC 9112), one at a time. Ambiguous framing is refused, and the
/// gateway frames again what it forwards, so a replica never sees another boundary than it did.
struct HTTP1Parser {
    enum State: Equatable {
        case head
        case body(left: Int)
        case chunkSize
        case chunk(left: Int)
        case chunkEnd
        case trailers
        case untilClose
        /// The message is complete; the owner sets `.head` when it wants the next.
        case done
    }

    static let headBytesMax: Int = 64 << 10

    let readsRequests: Bool
    var state: State = .head
    /// The response being read answers a HEAD request.
    var expectsNoBody: Bool = false
    private(set) var keepsAlive: Bool = true
    private(set) var isVersion10: Bool = false
    private(set) var expectsContinue: Bool = false
    private var head: MessageHead?
    private var fields: [HeaderField] = []
    private var headBytes: Int = 0
    /// Bytes of the input known to hold no line feed.
    private var scanned: Int = 0

    init(readsRequests: Bool) {
        self.readsRequests = readsRequests
    }

    /// Whether no byte of a message has been consumed.
    var isBetweenMessages: Bool { state == .head && head == nil }

    /// The next event; nil if more input is needed.
    mutating func next(_ input: inout ByteBuffer) throws(Refusal) -> StreamEvent? {
        while true {
            switch state {
            case .done: return nil
            case .body(left: 0):
                state = .done
                return .end(trailers: [])
            case .body(let left):
                guard let piece = Self.take(left, from: &input) else { return nil }
                state = .body(left: left - piece.readableBytes)
                return .body(piece)
            case .chunk(let left):
                guard let piece = Self.take(left, from: &input) else { return nil }
                state =
                    left == piece.readableBytes
                    ? .chunkEnd : .chunk(left: left - piece.readableBytes)
                return .body(piece)
            case .untilClose: return Self.take(.max, from: &input).map(StreamEvent.body)
            case .head, .chunkSize, .chunkEnd, .trailers:
                guard input.readableBytes > 0 else { return nil }
                if isBetweenMessages, scanned == 0, headBytes == 0,
                    let (plain, length) = PlainHead.read(from: &input, isRequest: readsRequests)
                {
                    (keepsAlive, isVersion10, expectsContinue) = (true, false, false)
                    return .head(framed(plain, length: length, isChunked: false))
                }
                guard let line = try line(&input) else { return nil }
                if let event = try consume(line) { return event }
            }
        }
    }

    private static func take(_ most: Int, from input: inout ByteBuffer) -> ByteBuffer? {
        input.readableBytes > 0 ? input.readSlice(length: min(most, input.readableBytes)) : nil
    }

    private mutating func line(_ input: inout ByteBuffer) throws(Refusal) -> ByteBuffer? {
        let view: ByteBufferView = input.readableBytesView
        let end: Int? = view.dropFirst(scanned).firstIndex(of: 0x0A)
        let length: Int = (end ?? view.endIndex) - view.startIndex
        guard headBytes + length <= Self.headBytesMax else {
            throw Refusal(status: 431, message: "headers exceed \(Self.headBytesMax) bytes")
        }
        scanned = end == nil ? length : 0
        guard let end else { return nil }
        headBytes += length + 1
        let hasReturn: Bool = length > 0 && view[end - 1] == 0x0D
        // RFC 9112 §2.2 allows a bare LF only in a head.
        guard hasReturn || (state != .chunkSize && state != .chunkEnd) else {
            throw Refusal(message: "a chunk's lines must end with CRLF")
        }
        let line: ByteBuffer? = input.readSlice(length: hasReturn ? length - 1 : length)
        input.moveReaderIndex(forwardBy: hasReturn ? 2 : 1)
        guard let line, !line.readableBytesView.contains(where: { $0 == 0x0D || $0 == 0 }) else {
            throw Refusal(message: "control character in a header")
        }
        return line
    }

    private mutating func consume(_ line: ByteBuffer) throws(Refusal) -> StreamEvent? {
        let isEmpty: Bool = line.readableBytes == 0
        switch state {
        case .chunkSize:
            let digits: ByteBufferView = line.readableBytesView.prefix { $0 != 0x3B && $0 > 0x20 }
            let next: UInt8? = line.readableBytesView.dropFirst(digits.count)
                .first { $0 != 0x20 && $0 != 0x09 }
            guard next ?? 0x3B == 0x3B, let size = Self.number(digits, radix: 16) else {
                throw Refusal(message: "invalid chunk size")
            }
            state = size == 0 ? .trailers : .chunk(left: size)
            headBytes = 0
        case .chunkEnd:
            guard isEmpty else { throw Refusal(message: "chunk longer than its size") }
            state = .chunkSize
        case .head where head == nil:
            if !isEmpty { head = try startLine(line) }
        case _ where !isEmpty: fields.append(try Self.field(line))
        default:
            defer { (head, fields, headBytes) = (nil, [], 0) }
            guard let head else {
                state = .done
                return .end(
                    trailers: fields.filter { $0.mayBeTrailer && !Self.isHopByHop($0.name) })
            }
            return .head(try complete(head))
        }
        return nil
    }

    private mutating func startLine(_ line: ByteBuffer) throws(Refusal) -> MessageHead {
        let words: [String] = line.readableBytesView.split(separator: 0x20, maxSplits: 2)
            .map { String(decoding: $0, as: UTF8.self) }
        let version: String? = readsRequests ? words.dropFirst(2).first : words.first
        guard words.count >= 2, version == "HTTP/1.1" || version == "HTTP/1.0" else {
            let isOther: Bool = version?.hasPrefix("HTTP/") == true && version?.utf8.count == 8
            throw Refusal(status: isOther ? 505 : 400, message: "not HTTP/1.1")
        }
        isVersion10 = version == "HTTP/1.0"
        guard readsRequests else {
            guard let status = Self.number(words[1].utf8, radix: 10), (100...999).contains(status)
            else { throw Refusal(message: "invalid status") }
            return MessageHead(status: status)
        }
        guard words[0].utf8.allSatisfy(Self.isToken), words[1].utf8.allSatisfy({ $0 > 0x20 }) else {
            throw Refusal(message: "invalid request line")
        }
        guard words[0] != "CONNECT" else {
            throw Refusal(status: 405, message: "CONNECT is not supported")
        }
        return MessageHead(method: words[0], target: words[1], isVersion10: isVersion10)
    }

    static func field(_ line: ByteBuffer) throws(Refusal) -> HeaderField {
        let view: ByteBufferView = line.readableBytesView
        guard let colon = view.firstIndex(of: 0x3A), colon > view.startIndex,
            view[..<colon].allSatisfy(isToken)
        else { throw Refusal(message: "invalid header name") }
        var value: ByteBufferView = view[(colon + 1)...].drop { $0 == 0x20 || $0 == 0x09 }
        while value.last == 0x20 || value.last == 0x09 { value = value.dropLast() }
        return HeaderField(
            name: String(decoding: view[..<colon], as: UTF8.self).lowercased(),
            value: ByteBuffer(value), spelling: ByteBuffer(view[..<colon]))
    }

    /// Decides the framing. After an interim response comes another head.
    private mutating func complete(_ start: MessageHead) throws(Refusal) -> MessageHead {
        var head: MessageHead = start
        var length: Int?
        var codings: [String] = []
        var options: [String] = []
        expectsContinue = false
        for field in fields {
            switch field.name {
            case "content-length":
                guard length == nil,
                    let number = Self.number(field.value.readableBytesView, radix: 10)
                else { throw Refusal(message: "invalid Content-Length") }
                length = number
            case "transfer-encoding": codings += field.tokens.isEmpty ? [""] : field.tokens
            case "connection": options += field.tokens
            case "expect" where readsRequests && !isVersion10:
                guard field.tokens == ["100-continue"] else {
                    throw Refusal(status: 417, message: "only 100-continue can be expected")
                }
                expectsContinue = true
            case "upgrade" where field.tokens != ["h2c"] && !isVersion10: head.upgrade = field.text
            default: break
            }
        }
        // RFC 9112 §6.1 and §6.3.
        guard codings.isEmpty || (codings.last == "chunked" && length == nil && !isVersion10) else {
            throw Refusal(message: "unsupported Transfer-Encoding, or one with Content-Length")
        }
        guard codings.count <= 1 else {
            let isRepeated: Bool = codings.dropLast().contains("chunked")
            throw Refusal(status: isRepeated ? 400 : 501, message: "unsupported Transfer-Encoding")
        }
        keepsAlive = isVersion10 ? options.contains("keep-alive") : !options.contains("close")
        if !options.contains("upgrade") { head.upgrade = nil }
        head.fields = fields.filter {
            !Self.isHopByHop($0.name)
                && ($0.name == "content-length" || $0.name == "host" || !options.contains($0.name))
        }
        if readsRequests { try head.checkTarget(needsHost: !isVersion10) }
        guard !head.isInterim else {
            head.fields.removeAll { $0.name == "content-length" }
            return head
        }
        return framed(head, length: length, isChunked: !codings.isEmpty)
    }

    private mutating func framed(_ start: consuming MessageHead, length: Int?, isChunked: Bool)
        -> MessageHead
    {
        var head: MessageHead = start
        if head.status == 101 {
            state = .untilClose
        } else if expectsNoBody || head.status == 204 || head.status == 304 {
            state = .body(left: 0)
        } else if isChunked {
            state = .chunkSize
        } else {
            state = length.map { .body(left: $0) } ?? (readsRequests ? .body(left: 0) : .untilClose)
        }
        head.hasBody = state != .body(left: 0)
        return head
    }

    private static func isHopByHop(_ name: String) -> Bool {
        switch name {
        case "connection", "keep-alive", "proxy-connection", "transfer-encoding", "te", "upgrade",
            "expect", "http2-settings":
            true
        default: false
        }
    }

    private static func isToken(_ byte: UInt8) -> Bool {
        switch byte {
        case 0x61...0x7A, 0x41...0x5A, 0x30...0x39, 0x2D: true
        default: "!#$%&'*+.^_`|~".utf8.contains(byte)
        }
    }

    /// Digits only: `Int` would also take a sign.
    private static func number(_ digits: some Collection<UInt8>, radix: Int) -> Int? {
        guard let first = digits.first, first >= 0x30 else { return nil }
        return Int(String(decoding: digits, as: UTF8.self), radix: radix)
    }
}
