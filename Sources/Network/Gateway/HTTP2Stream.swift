internal import NIOCore

/// One stream of an `HTTP2Link`, with the body that waits for the peer's window.
final class HTTP2Stream: MessageStream {
    /// Flow control does not bound them.
    private static let interimsMax: Int = 16
    private static let outputBytesMax: Int = 256 << 10

    /// 0 until a request is submitted.
    var id: Int32
    var onEvent: ((StreamEvent) -> Void)?
    var onInterim: ((MessageHead) -> Void)?

    private weak var link: HTTP2Link?
    private var incoming: MessageHead = MessageHead(isHTTP2: true)
    private var incomingBytes: Int = 0
    private var hasHead: Bool = false
    private var interims: Int = 0
    private var isHeadRequest: Bool = false
    private var output: CircularBuffer<ByteBuffer> = CircularBuffer(initialCapacity: 2)
    private var outputBytes: Int = 0
    private var trailers: [HeaderField]?
    private var wasBlocked: Bool = false
    private var isReading: Bool = true
    /// Bytes delivered during a pause, which the peer may not replace yet.
    private var withheldBytes: Int = 0

    init(on link: HTTP2Link, id: Int32 = 0) {
        self.link = link
        self.id = id
    }

    var isWritable: Bool {
        if outputBytes >= Self.outputBytesMax { wasBlocked = true }
        return outputBytes < Self.outputBytesMax
    }

    func send(interim head: MessageHead) {
        interims += 1
        if interims <= Self.interimsMax { link?.submit(head, on: self) }
    }

    func send(head: MessageHead) {
        var head: MessageHead = head
        if isHeadRequest { head.hasBody = false }
        link?.submit(head, on: self)
    }

    func send(body: ByteBuffer) {
        guard body.readableBytes > 0 else { return }
        output.append(body)
        outputBytes += body.readableBytes
        link?.resume(id)
    }

    func finish(trailers: [HeaderField]) {
        self.trailers = trailers
        link?.resume(id)
    }

    func abort() {
        onEvent = nil
        link?.reset(id)
    }

    func setReading(_ isReading: Bool) {
        self.isReading = isReading
        guard isReading, withheldBytes > 0 else { return }
        link?.consume(withheldBytes, on: id)
        withheldBytes = 0
    }

    // MARK: For the link

    func deliver(_ event: StreamEvent) {
        if case .head(let head) = event, head.isInterim {
            if onEvent != nil { onInterim?(head) }
            return
        }
        onEvent?(event)
        guard case .body(let bytes) = event else { return }
        withheldBytes += bytes.readableBytes
        if isReading || onEvent == nil { setReading(true) }
    }

    /// - Returns: false if the header block is too large.
    func take(pseudo name: String, _ text: String) -> Bool {
        incomingBytes += name.utf8.count + text.utf8.count + 32
        switch name {
        case ":method": incoming.method = text
        case ":path": incoming.target = text
        case ":status": incoming.status = Int(text) ?? 502
        default: break
        }
        return incomingBytes <= HTTP1Parser.headBytesMax
    }

    /// The same for `:authority` and ordinary headers.
    func take(_ field: HeaderField) -> Bool {
        incomingBytes += field.name.utf8.count + field.value.readableBytes + 32
        if incoming.fields.isEmpty { incoming.fields.reserveCapacity(8) }
        switch field.name {
        case ":authority": incoming.fields.append(HeaderField(name: "host", value: field.value))
        case "host" where incoming.hasHost: break
        case "content-type":
            let type: ByteBufferView = field.value.readableBytesView
            if !incoming.fields.contains(where: { $0.name == "content-type" }) {
                incoming.isGRPC =
                    type.starts(with: "application/grpc".utf8)
                    && !type.starts(with: "application/grpc-web".utf8)
            }
            incoming.fields.append(field)
        case "te", "expect": break
        case "cookie":
            // RFC 9113 §8.2.3: an HTTP/1.1 server expects them in one header.
            guard let first = incoming.fields.firstIndex(where: { $0.name == "cookie" }) else {
                fallthrough
            }
            incoming.fields[first].value.writeStaticString("; ")
            incoming.fields[first].value.writeImmutableBuffer(field.value)
        default: incoming.fields.append(field)
        }
        return incomingBytes <= HTTP1Parser.headBytesMax
    }

    /// Nil for trailers.
    func takeHead(isLast: Bool) -> MessageHead? {
        guard !hasHead else { return nil }
        var head: MessageHead = incoming
        (incoming, incomingBytes) = (MessageHead(isHTTP2: true), 0)
        guard !head.isInterim else { return head }
        hasHead = true
        isHeadRequest = head.method == "HEAD"
        head.hasBody = !isLast
        return head
    }

    func takeTrailers() -> [HeaderField] { incoming.fields.filter(\.mayBeTrailer) }

    func nextOutput(atMost count: Int) -> ByteBuffer? {
        guard var piece = output.popFirst() else { return nil }
        if piece.readableBytes > count, let part = piece.readSlice(length: count) {
            output.prepend(piece)
            piece = part
        }
        outputBytes -= piece.readableBytes
        return piece
    }

    /// True once, when a sender that was told to pause may go on.
    func takeUnblocking() -> Bool {
        guard wasBlocked, outputBytes < Self.outputBytesMax / 2 else { return false }
        wasBlocked = false
        return true
    }

    var trailersOnceDrained: [HeaderField]? { output.isEmpty ? trailers : nil }
}
