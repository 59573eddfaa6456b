package import NIOCore
package import Primitives
package import Wire

/// One gRPC call on an HTTP/2 stream: message framing, deadline and status. Belongs to the
/// connection's event loop.
package final class GRPCCall: StreamReceiver {
    /// Bytes before each message: a flag and the length.
    package static let prefixBytes = 5

    private static let answerHeaders: [(name: String, value: String)] = [
        ("content-type", "application/grpc")
    ]
    private static let successTrailers: [(name: String, value: String)] = [("grpc-status", "0")]
    private static let expired = GRPCStatus(.deadlineExceeded, "context deadline exceeded")
    /// Requests on one stream that may come while its answers have no room.
    private static let requestsWhileFullMax = 10_000

    /// The stream below. It is nil only while the call waits to be reused, when nothing refers to it.
    package private(set) var stream: HTTPStream!
    private let router: GRPCRouter
    private var route: GRPCRoute
    private var began: NIODeadline
    /// Whether a method that may write has only read. Such calls are timed apart.
    package var isReadOnly: Bool = false
    private var receiver: (any GRPCMessageReceiver)?
    private var buffer: Bytes = []
    private var start = 0
    private var accepts = Compression.identity
    private var hasRequest = false
    private var requestsWhileFull = 0
    private var isFinished = false
    /// When the client stops waiting; nil if it said nothing.
    package private(set) var deadline: NIODeadline?
    /// Where the router keeps the call.
    var position: Int?
    /// What the router's `dropped` is told when the call is cancelled or its time is up before
    /// its answer; 0 for nothing to drop. Cheaper than `onCancel`.
    package var ticket: UInt64 = 0
    /// Called when a unary call is cancelled or its time is up, so that its work can be dropped.
    package var onCancel: (() -> Void)?

    private enum Compression: Equatable {
        case identity
        case gzip
        case other(String)
    }

    init(stream: HTTPStream, router: GRPCRouter, route: GRPCRoute) {
        self.stream = stream
        self.router = router
        self.route = route
        began = .now()
        route.started += 1
    }

    /// Makes a retired call that of the stream's next request.
    func reopened(on stream: HTTPStream, route: GRPCRoute) -> GRPCCall {
        self.stream = stream
        if self.route !== route { self.route = route }
        began = .now()
        route.started += 1
        (hasRequest, isFinished, isReadOnly) = (false, false, false)
        (deadline, ticket) = (nil, 0)
        return self
    }

    func leaveStream() {
        stream = nil
        onCancel = nil
        if !buffer.isEmpty { (buffer, start) = ([], 0) }
    }

    /// How long ago the call began.
    package var elapsedNanoseconds: Int64 { (NIODeadline.now() - began).nanoseconds }

    /// A header or metadata entry of the request, by its name in lower case.
    package func metadata(_ name: String) -> String? { stream.head.header(name) }

    /// Whether more answers should be sent now.
    package var isWritable: Bool { stream.isWritable && !isFinished }

    /// What has arrived of the next message.
    package var unparsedBytes: Int { buffer.count - start }

    /// Whether the call is over.
    package var isOver: Bool { isFinished || stream.isGone }

    /// Takes timeout and compression; answers what is wrong with them.
    func configure(timeout: GRPCTimeout?, encoding: String?) -> GRPCStatus? {
        if let timeout {
            if timeout.amount.nanoseconds == 0 { return Self.expired }
            deadline = began + timeout.amount
        }
        switch encoding {
        case nil, "identity": accepts = .identity
        case "gzip": accepts = .gzip
        case .some(let other):
            return GRPCStatus(
                .unimplemented,
                "grpc: Decompressor is not installed for grpc-encoding \"\(other)\"")
        }
        return nil
    }

    /// Starts the call.
    func begin() {
        stream.receiver = self
        if deadline != nil { router.watch(self) }
        if case .streaming(let open) = route.method { receiver = open(self) }
    }

    // SAFETY: the bytes are copied during the call.
    /// Takes a part of the body in: whole messages go to the method.
    package func received(_ bytes: UnsafeRawBufferPointer) {
        guard !isFinished else { return }
        if buffer.isEmpty { swap(&buffer, &router.spareBuffer) }
        unsafe buffer.append(contentsOf: bytes)
        while !isFinished, let message = nextMessage() { take(message) }
        if start == buffer.count {
            // If a method has kept its reader, this makes a new buffer.
            buffer.removeAll(keepingCapacity: buffer.capacity <= 64 << 10)
            start = 0
            swap(&buffer, &router.spareBuffer)
        } else if start > 64 << 10 {
            buffer.removeFirst(start)
            start = 0
        }
    }

    /// The client will send no more.
    package func requestEnded() {
        guard !isFinished else { return }
        if start < buffer.count {
            refuse(GRPCStatus(.unknown, "unexpected EOF"))
            return
        }
        switch route.method {
        case .streaming: receiver?.requestsEnded()
        default:
            if !hasRequest { refuse(GRPCStatus(.unknown, "EOF")) }
        }
    }

    /// The client gave up, or its connection is gone.
    package func cancelled() {
        end(.cancelled)
    }

    /// There is room for answers again.
    package func becameWritable() {
        receiver?.becameWritable()
    }

    /// The next whole message, if it has arrived.
    private func nextMessage() -> ProtobufReader? {
        let available = buffer.count - start
        guard available >= Self.prefixBytes else { return nil }
        let flag = buffer[start]
        var count = 0
        for position in 1...4 { count = count << 8 | Int(buffer[start + position]) }
        guard count <= router.messageBytesMax else {
            refuse(
                GRPCStatus(
                    .resourceExhausted,
                    "grpc: received message larger than max (\(count) vs. "
                        + "\(router.messageBytesMax))"))
            return nil
        }
        guard flag <= 1 else {
            refuse(
                GRPCStatus(.internal, "grpc: received unexpected payload format \(flag)"))
            return nil
        }
        guard available >= Self.prefixBytes + count else { return nil }
        let from = start + Self.prefixBytes
        start = from + count
        if flag == 1 { return unpack(buffer[from..<start]) }
        return ProtobufReader(buffer, from: from, to: start)
    }

    private func unpack(_ packed: ArraySlice<UInt8>) -> ProtobufReader? {
        guard accepts == .gzip else {
            refuse(
                GRPCStatus(
                    .internal, "grpc: compressed flag set with identity or empty encoding"))
            return nil
        }
        do throws(GZIP.Failure) {
            let bytes = try GZIP.unpack(packed, bytesMax: router.messageBytesMax)
            return ProtobufReader(bytes)
        } catch GZIP.Failure.tooLarge {
            refuse(
                GRPCStatus(
                    .resourceExhausted,
                    "grpc: received message after decompression larger than max "
                        + "\(router.messageBytesMax)"))
        } catch {
            refuse(GRPCStatus(.internal, "grpc: failed to decompress the received message"))
        }
        return nil
    }

    private func take(_ message: ProtobufReader) {
        route.received += 1
        router.receivedBytes += UInt64(message.remaining)
        switch route.method {
        case .unary(let handle):
            // grpc-go looks at no message behind the first.
            guard !hasRequest else { return }
            hasRequest = true
            handle(self, message)
        default:
            hasRequest = true
            guard admitsMore() else { return }
            receiver?.received(message)
        }
    }

    /// Ends the call of a client that asks on and on without reading the answers, which would fill
    /// our memory.
    private func admitsMore() -> Bool {
        guard stream.bufferedBytes >= HTTPStream.bufferedBytesMax else {
            requestsWhileFull = 0
            return true
        }
        requestsWhileFull += 1
        guard requestsWhileFull > Self.requestsWhileFullMax else { return true }
        end(.resourceExhausted)
        stream.reset(.enhanceYourCalm)
        return false
    }

    /// Sends a message; `writer` must have begun with `messageWriter`.
    package func send(_ writer: consuming ProtobufWriter) {
        guard !isFinished else { return }
        send(frame(consume writer))
    }

    private func frame(_ writer: consuming ProtobufWriter) -> Bytes {
        // The writer gives its bytes up, or the next line would copy them.
        var bytes = writer.takeBytes()
        Self.writeLength(into: &bytes)
        route.sent += 1
        router.sentBytes += UInt64(bytes.count - Self.prefixBytes)
        return bytes
    }

    private func send(_ message: Bytes) {
        stream.start(status: 200, headers: Self.answerHeaders)
        stream.send(message)
    }

    /// Begins a message of `count` bytes, which `sendPart` then sends piece by piece.
    package func beginMessage(count: Int) {
        route.sent += 1
        guard !isFinished else { return }
        invariant(count <= Int32.max, "a message of \(count) bytes")
        stream.start(status: 200, headers: Self.answerHeaders)
        stream.send([0] + [24, 16, 8, 0].map { UInt8(truncatingIfNeeded: count >> $0) })
    }

    /// Sends the next bytes of the message that was begun.
    package func sendPart(_ bytes: Bytes) {
        guard !isFinished else { return }
        router.sentBytes += UInt64(bytes.count)
        stream.send(bytes)
    }

    /// Lets a unary call that answers in parts hear of room and of its cancellation.
    package func attach(_ receiver: any GRPCMessageReceiver) {
        if !isFinished { self.receiver = receiver }
    }

    /// A writer for a message to `send`, with the room for its prefix.
    package static func messageWriter(capacity: Int = 64) -> ProtobufWriter {
        var writer = ProtobufWriter(capacity: capacity + prefixBytes)
        writer.bytes.append(contentsOf: repeatElement(0, count: prefixBytes))
        return writer
    }

    /// The same for a unary call's response, in the buffer of an earlier one.
    package func responseWriter(capacity: Int) -> ProtobufWriter {
        guard stream.spareBytes.capacity >= capacity + Self.prefixBytes else {
            return Self.messageWriter(capacity: capacity)
        }
        var writer = ProtobufWriter(reusing: exchange(&stream.spareBytes, with: []))
        writer.bytes.append(contentsOf: repeatElement(0, count: Self.prefixBytes))
        return writer
    }

    /// Fills in the prefix of a message.
    static func writeLength(into bytes: inout Bytes) {
        let count = bytes.count - prefixBytes
        invariant(count >= 0, "a message without the room for its prefix")
        for position in 0..<4 {
            bytes[1 + position] = UInt8(truncatingIfNeeded: count >> (24 - 8 * position))
        }
    }

    /// Answers a unary call.
    package func answer(_ writer: consuming ProtobufWriter) {
        guard !isFinished else { return }
        let message: Bytes = frame(consume writer)
        if stream.respondToCall(with: message) { return close(.ok) }
        send(message)
        finish(.ok)
    }

    private func close(_ code: GRPCStatus.Code) {
        isFinished = true
        if position != nil { router.unwatch(self) }
        receiver = nil
        onCancel = nil
        route.ended(
            code, nanoseconds: elapsedNanoseconds, isReadOnly: isReadOnly,
            measuresLatency: router.measuresLatency)
    }

    /// Ends the call.
    package func finish(_ status: GRPCStatus) {
        guard !isFinished else { return }
        close(status.code)
        var trailers: [(name: String, value: String)] =
            status.code == .ok ? Self.successTrailers : [("grpc-status", "\(status.code.rawValue)")]
        if !status.message.isEmpty { trailers.append(("grpc-message", status.encodedMessage)) }
        if stream.isStarted {
            stream.finish(trailers: trailers)
        } else {
            stream.finishWithoutBody(status: 200, headers: Self.answerHeaders + trailers)
        }
    }

    /// The deadline has passed.
    func expire() {
        refuse(Self.expired)
    }

    /// Ends the call from below its method, which is told: it may keep something for the call.
    private func refuse(_ status: GRPCStatus) {
        let (receiver, onCancel) = (receiver, onCancel)
        finish(status)
        receiver?.cancelled()
        drop(onCancel)
    }

    private func end(_ code: GRPCStatus.Code) {
        guard !isFinished else { return }
        let (receiver, onCancel) = (receiver, onCancel)
        close(code)
        receiver?.cancelled()
        drop(onCancel)
    }

    private func drop(_ onCancel: (() -> Void)?) {
        onCancel?()
        if ticket != 0 { router.dropped(ticket) }
        ticket = 0
    }
}
