internal import Glibc
internal import NIOCore
internal import NIOHTTP1
internal import Primitives

/// An HTTP/1.1 connection from a client or to a replica. It carries one message at a time, so it
/// is its own stream; pipelined requests wait in its input.
final class HTTP1Link: ChannelDuplexHandler, MessageStream, GatewayConnection {
    typealias InboundIn = ByteBuffer
    typealias OutboundIn = ByteBuffer
    typealias OutboundOut = ByteBuffer

    enum Role {
        case server(accept: (any MessageStream, MessageHead) -> Void)
        /// `release` takes the connection back when it can carry another request.
        case client(release: (HTTP1Link) -> Void)
    }

    private enum Framing {
        case none
        case plain
        case chunked
    }

    /// Less than any common server's keep-alive timeout (gunicorn: 2 s). A POST that meets a
    /// closing connection cannot be retried safely, so that race must not arise.
    private static let replicaIdleTime: TimeAmount = .seconds(1)
    private static let clientIdleTime: TimeAmount = .minutes(10)
    /// For a whole head, and for each pause in a body.
    private static let requestTime: TimeAmount = .seconds(60)
    private static let outputBytesMax: Int = 256 << 10

    var onEvent: ((StreamEvent) -> Void)?
    var onInterim: ((MessageHead) -> Void)?
    /// Whether it has carried a request before the present one.
    private(set) var isReused: Bool = false

    private let role: Role
    private let connections: ConnectionSet
    private var context: ChannelHandlerContext?
    private let usesTLS: Bool
    /// The channel's socket, where bytes go to it unchanged.
    private var descriptor: Int32?
    /// Writes that the channel has yet to finish.
    private var queuedWrites: Int = 0
    private var parser: HTTP1Parser
    private var input: ByteBuffer = ByteBuffer()
    private var output: ByteBuffer = ByteBuffer()
    private var framing: Framing = .none
    private var isHeadRequest: Bool = false
    private var hasFinishedSending: Bool = false
    private var hasSentHead: Bool = false
    private var isTunnel: Bool = false
    /// The client has closed its side of the connection, and may still be reading.
    private var isHalfClosed: Bool = false
    private var hasProbed: Bool = false
    /// The first byte of the next output was sent as a probe.
    private var isByteAhead: Bool = false
    private var closesAfterMessage: Bool = false
    private var isOutputClosed: Bool = false
    private var isDraining: Bool = false
    private var isClosing: Bool = false
    private var isDirty: Bool = false
    private var isReading: Bool = true
    private var hasDeferredRead: Bool = false
    private var wasBlocked: Bool = false
    /// Since when the client has owed the rest of a head or more of a body, as of the last sweep.
    private var owedSince: NIODeadline?
    /// Nil while a message is under way.
    private var idleSince: NIODeadline? = .now()

    init(_ role: Role, in connections: ConnectionSet, usesTLS: Bool = false) {
        self.role = role
        self.usesTLS = usesTLS
        self.connections = connections
        if case .server = role {
            parser = HTTP1Parser(readsRequests: true)
        } else {
            parser = HTTP1Parser(readsRequests: false)
        }
    }

    var canBeReused: Bool {
        context != nil && !isClosing && idleSince.map { .now() < $0 + Self.replicaIdleTime } == true
    }

    /// Passes all bytes through from now on.
    func becomeTunnel() {
        parser.state = .untilClose
        isTunnel = true
        framing = .plain
        closesAfterMessage = true
        idleSince = nil
    }

    // MARK: The channel

    func handlerAdded(context: ChannelHandlerContext) {
        self.context = context
        connections.add(self)
        guard !usesTLS else { return }
        descriptor = try? context.pipeline.syncOperations.withUnsafeTransportIfAvailable(
            of: Int32.self
        ) { $0 }
        // It fails only on a closed connection.
        try? context.channel.syncOptions?.setOption(
            .allowRemoteHalfClosure, value: parser.readsRequests)
    }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        guard event as? ChannelEvent == .inputClosed else { return }
        isHalfClosed = true
        flush()
    }

    /// A client that has left looks like one that has only finished sending, until it answers data
    /// with a reset. So it gets one byte early: the H of the status line, or a leading zero of the
    /// next chunk's size.
    private func followHalfClose() {
        guard isTunnel || parser.state == .done else {
            // Pipelined requests wait until there is room for their responses.
            guard mayBeginMessage else { return }
            tellLast(.broken(wasRefused: false))
            return closeOnceFlushed()
        }
        if isTunnel { onEvent?(.end(trailers: [])) }
        guard !hasProbed, !hasFinishedSending, let context else { return }
        hasProbed = true
        ReplicaPool.probeOften(context.channel)
        guard !isTunnel, !hasSentHead || framing == .chunked else { return }
        output.writeString(hasSentHead ? "0" : "H")
        flushOutput()
        isByteAhead = !hasSentHead
    }

    func channelInactive(context: ChannelHandlerContext) {
        (self.context, onInterim) = (nil, nil)
        connections.remove(self)
        let endsMessage: Bool = parser.state == .untilClose && !parser.readsRequests && !isClosing
        tellLast(endsMessage ? .end(trailers: []) : .broken(wasRefused: false))
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        isClosing = true
        context.close(promise: nil)
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        guard !isClosing else { return }
        if idleSince == nil { owedSince = nil }
        var bytes: ByteBuffer = unwrapInboundIn(data)
        if input.readableBytes == 0 { input = bytes } else { input.writeBuffer(&bytes) }
        // A replica that speaks unasked cannot be trusted with another request.
        if !parser.readsRequests, idleSince != nil { return abort() }
        parse()
    }

    /// No handler follows this one.
    func channelReadComplete(context: ChannelHandlerContext) {}

    func read(context: ChannelHandlerContext) {
        hasDeferredRead = !wantsInput
        if wantsInput { context.read() }
    }

    func channelWritabilityChanged(context: ChannelHandlerContext) {
        if context.channel.isWritable { markDirty() }
    }

    /// A client that waits for its response is still read, to notice when it hangs up.
    private var wantsInput: Bool { isReading && input.readableBytes <= HTTP1Parser.headBytesMax }

    private func parse() {
        do {
            while !isClosing, mayBeginMessage, let event = try parser.next(&input) { handle(event) }
            if input.readableBytes == 0 { input = ByteBuffer() }
        } catch {
            giveUp(error)
        }
    }

    private func giveUp(_ reason: Refusal) {
        let canRespond: Bool = parser.readsRequests && framing == .none && !hasFinishedSending
        tellLast(.broken(wasRefused: false))
        closesAfterMessage = true
        if canRespond { refuse(MessageHead(), status: reason.status, reason.message) }
        closeOnceFlushed()
    }

    /// A client that pipelines without reading its responses must not fill memory.
    private var mayBeginMessage: Bool {
        !parser.readsRequests || parser.state != .head || channelHasRoom
    }

    private var channelHasRoom: Bool {
        descriptor != nil && queuedWrites == 0
            ? context != nil : context?.channel.isWritable == true
    }

    private func handle(_ event: StreamEvent) {
        switch (event, role) {
        case (.head(let head), .server(let accept)):
            (idleSince, owedSince) = (nil, nil)
            isHeadRequest = head.method == "HEAD"
            if parser.expectsContinue {
                output.writeStaticString("HTTP/1.1 100 Continue\r\n\r\n")
                markDirty()
            }
            accept(self, head)
        case (.head(let head), .client) where head.isInterim: onInterim?(head)
        case (.head(let head), .client):
            onInterim = nil
            if head.status == 101 { becomeTunnel() }
            // llama.cpp hangs up after an event stream without saying so, and a POST that meets
            // the closing connection cannot be retried.
            if !head.hasLength, head["content-type"]?.hasPrefix("text/event-stream") == true {
                closesAfterMessage = true
            }
            // So does uvicorn after an exception, and other servers refuse a body without reading it.
            if head.status >= 500 || head.status >= 400 && framing != .none { resetAfterMessage() }
            onEvent?(event)
        case (.end, .client(let release)):
            let observer: ((StreamEvent) -> Void)? = onEvent
            onEvent = nil
            if hasFinishedSending, parser.keepsAlive, !closesAfterMessage, input.readableBytes == 0
            {
                reset()
                release(self)
            } else {
                abort()
            }
            observer?(event)
        case (.end, .server):
            onEvent?(event)
            if hasFinishedSending { markDirty() }
        default: onEvent?(event)
        }
    }

    /// Closes without TIME_WAIT, in which a flood of bad requests would use up the local ports.
    private func resetAfterMessage() {
        closesAfterMessage = true
        _ = (context?.channel as? any SocketOptionProvider)?.setSoLinger(
            linger(l_onoff: 1, l_linger: 0))
    }

    private func tellLast(_ event: StreamEvent) {
        let observer: ((StreamEvent) -> Void)? = onEvent
        onEvent = nil
        observer?(event)
    }

    private func reset() {
        parser.state = .head
        (framing, hasFinishedSending, isHeadRequest, isReused) = (.none, false, false, true)
        hasSentHead = false
        idleSince = .now()
        setReading(true)
    }

    // MARK: The stream

    var isWritable: Bool {
        let hasRoom: Bool =
            output.readableBytes < Self.outputBytesMax && channelHasRoom
        if !hasRoom { wasBlocked = true }
        return hasRoom
    }

    func send(interim head: MessageHead) {
        guard !parser.isVersion10, isWritable else { return }
        let reason: String = HTTPResponseStatus(statusCode: head.status).reasonPhrase
        output.writeString("HTTP/1.1 \(head.status) \(reason)\r\n")
        write(head.fields)
    }

    func send(head: MessageHead) {
        idleSince = nil
        hasSentHead = true
        guard !head.isOpaque else { return becomeTunnel() }
        let hasLength: Bool = head.hasLength
        framing = !head.hasBody || isHeadRequest ? .none : hasLength ? .plain : .chunked
        output.reserveCapacity(minimumWritableBytes: 1_024)
        let needsLength: Bool
        if parser.readsRequests {
            if head.status == 200 {
                output.writeStaticString("HTTP/1.1 200 OK\r\n")
            } else {
                let reason: String = HTTPResponseStatus(statusCode: head.status).reasonPhrase
                output.writeString("HTTP/1.1 \(head.status) \(reason)\r\n")
            }
            needsLength = !isHeadRequest && head.status != 204 && head.status != 304
            if framing == .chunked, parser.isVersion10 {
                (framing, closesAfterMessage) = (.plain, true)
            }
            if !parser.keepsAlive || isDraining { closesAfterMessage = true }
            if head.status == 101 {
                becomeTunnel()
            } else if closesAfterMessage {
                output.writeStaticString("Connection: close\r\n")
            } else if parser.isVersion10 {
                output.writeStaticString("Connection: keep-alive\r\n")
            }
        } else {
            output.writeString(head.method)
            output.writeInteger(UInt8(ascii: " "))
            output.writeString(head.target)
            output.writeStaticString(" HTTP/1.1\r\n")
            needsLength = head.method == "POST" || head.method == "PUT" || head.method == "PATCH"
            parser.expectsNoBody = head.method == "HEAD"
        }
        if let upgrade = head.upgrade, !parser.readsRequests || head.status == 101 {
            output.writeString("Connection: Upgrade\r\nUpgrade: \(upgrade)\r\n")
        }
        if framing == .chunked { output.writeStaticString("Transfer-Encoding: chunked\r\n") }
        if !head.hasBody, !hasLength, needsLength {
            output.writeStaticString("Content-Length: 0\r\n")
        }
        head.lines?.write(to: &output)
        write(
            parser.readsRequests && !head.hasDate ? [connections.date] + head.fields : head.fields)
    }

    /// Writes header lines and the empty line behind them.
    // SAFETY: the room is that of all parts, and each copy is checked against what is left of it.
    private func write(_ fields: [HeaderField]) {
        var total: Int = 2
        for index in fields.indices {
            total +=
                (fields[index].spelling?.readableBytes ?? fields[index].name.utf8.count)
                + fields[index].value.readableBytes + 4
        }
        unsafe output.writeWithUnsafeMutableBytes(minimumWritableBytes: total) { room in
            var count: Int = 0
            func copy(_ bytes: UnsafeRawBufferPointer) {
                invariant(count + bytes.count <= room.count, "header lines exceed their room")
                unsafe UnsafeMutableRawBufferPointer(rebasing: room[count..<count + bytes.count])
                    .copyMemory(from: bytes)
                count += bytes.count
            }
            func copy(_ first: UInt8, _ second: UInt8) {
                invariant(count + 2 <= room.count, "header lines exceed their room")
                unsafe room[count] = first
                unsafe room[count + 1] = second
                count += 2
            }
            for index in fields.indices {
                if let spelling = fields[index].spelling {
                    unsafe spelling.withUnsafeReadableBytes(copy)
                } else {
                    var name: String = fields[index].name
                    name.withUTF8 { unsafe copy(UnsafeRawBufferPointer($0)) }
                }
                copy(UInt8(ascii: ":"), UInt8(ascii: " "))
                unsafe fields[index].value.withUnsafeReadableBytes(copy)
                copy(0x0D, 0x0A)
            }
            copy(0x0D, 0x0A)
            return count
        }
        markDirty()
    }

    func send(body: ByteBuffer) {
        guard framing != .none, body.readableBytes > 0, context != nil else { return }
        if framing == .chunked {
            output.writeString(String(body.readableBytes, radix: 16) + "\r\n")
        }
        output.writeImmutableBuffer(body)
        if framing == .chunked { output.writeStaticString("\r\n") }
        markDirty()
    }

    func finish(trailers: [HeaderField]) {
        if framing == .chunked {
            output.writeStaticString("0\r\n")
            write(trailers)
        }
        hasFinishedSending = true
        guard parser.readsRequests else {
            if isTunnel { closeOutput() }
            return
        }
        // The rest of a request that was answered early is read and dropped: closing now could
        // reset the connection before the client has read the response.
        onEvent = nil
        setReading(true)
        markDirty()
    }

    /// Passes a client's half-close on to the replica.
    private func closeOutput() {
        flushOutput()
        guard let context, !isOutputClosed else { return }
        isOutputClosed = true
        context.writeAndFlush(wrapOutboundOut(ByteBuffer())).assumeIsolated().whenComplete { _ in
            context.close(mode: self.usesTLS ? .all : .output, promise: nil)
        }
    }

    func abort() {
        (onEvent, onInterim) = (nil, nil)
        isClosing = true
        flushOutput()
        context?.close(promise: nil)
    }

    func setReading(_ isReading: Bool) {
        self.isReading = isReading
        if isReading, hasDeferredRead { markDirty() }
    }

    // MARK: The connection

    private func markDirty() {
        guard !isDirty else { return }
        isDirty = true
        connections.scheduleFlush(of: self)
    }

    private func flushOutput() {
        guard output.readableBytes > 0 else { return }
        if isByteAhead {
            output.moveReaderIndex(forwardBy: 1)
            isByteAhead = false
        }
        // The socket nearly always takes all at once, which is much cheaper than the channel's
        // queue. The channel gets what is left, and so also meets any error.
        // SAFETY: the descriptor is open while there is a context and no close was asked for.
        if let descriptor, queuedWrites == 0, context != nil, !isClosing {
            let count: Int = unsafe output.withUnsafeReadableBytes {
                unsafe Glibc.write(descriptor, $0.baseAddress, $0.count)
            }
            output.moveReaderIndex(forwardBy: max(0, count))
            if output.readableBytes == 0 {
                if output.capacity > 4_096 { output = ByteBuffer() } else { output.clear() }
                return
            }
        }
        var bytes: ByteBuffer = exchange(&output, with: ByteBuffer())
        guard let context else { return }
        guard descriptor != nil else {
            context.writeAndFlush(wrapOutboundOut(bytes), promise: nil)
            guard output.capacity == 0, bytes.capacity <= 4_096 else { return }
            bytes.clear()
            output = bytes
            return
        }
        queuedWrites += 1
        context.writeAndFlush(wrapOutboundOut(bytes)).assumeIsolated().whenComplete { _ in
            self.queuedWrites -= 1
        }
    }

    private func closeOnceFlushed() {
        guard !isClosing else { return }
        isClosing = true
        flushOutput()
        context?.closeOnceWritten()
    }

    func flush() {
        isDirty = false
        flushOutput()
        guard context != nil, !isClosing else { return }
        if parser.readsRequests {
            if hasFinishedSending, parser.state == .done || parser.state == .untilClose {
                guard !closesAfterMessage else { return closeOnceFlushed() }
                reset()
            }
            if input.readableBytes > 0 { parse() }
            if isHalfClosed, !isClosing { followHalfClose() }
        }
        if wasBlocked, isWritable {
            wasBlocked = false
            onEvent?(.writable)
        }
        if hasDeferredRead, let context { read(context: context) }
    }

    func sweep(at now: NIODeadline) {
        let idleTime: TimeAmount = parser.readsRequests ? Self.clientIdleTime : Self.replicaIdleTime
        let isSilent: Bool = parser.isBetweenMessages && input.readableBytes == 0
        if let idleSince, now > idleSince + idleTime + (isSilent ? .zero : Self.requestTime) {
            return abort()
        }
        guard parser.readsRequests, !isSilent, isReading, !isClosing, channelHasRoom,
            parser.state != .done, parser.state != .untilClose
        else {
            owedSince = nil
            return
        }
        owedSince = owedSince ?? now
        guard let owedSince, now > owedSince + Self.requestTime else { return }
        giveUp(Refusal(status: 408, message: "the request did not arrive in time"))
    }

    /// A client's connection ends only after `Connection: close`, or that could race with a request.
    func drain() {
        if parser.readsRequests { isDraining = true } else { closesAfterMessage = true }
    }
}
