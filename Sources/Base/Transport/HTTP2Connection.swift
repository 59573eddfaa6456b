internal import NIOCore
internal import Primitives

/// One HTTP/2 connection: an nghttp2 session fed from the channel. What it has to send is drained
/// once for each turn of the loop.
///
/// SAFETY: pointers that the session hands over are used during the call only.
final class HTTP2Connection: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer
    typealias OutboundOut = ByteBuffer

    private static let spareStreamsMax: Int = 64
    /// About what an open stream costs here and in nghttp2, without its headers.
    private static let streamBytes: Int = 2 << 10

    private let router: any StreamRouter
    private let turn: LoopTurn
    private let limits: HTTP2Limits
    let peerCertificate: Bytes?
    var hasInvalidPeerCertificate = false
    private var session: HTTP2Session?
    private var context: ChannelHandlerContext?
    var remoteIP: String? { context?.channel.remoteAddress?.ipAddress }
    var streams: [CounterKey: HTTPStream] = [:]
    /// Closed streams of unary calls, which nothing else refers to and later requests reuse.
    private var spareStreams: [HTTPStream] = []
    /// The sum of the streams' `heldBytes`.
    private var heldBytes: Int = 0
    /// The stream whose header block is being read.
    private var opening: Int32?
    private var headers: HeaderCache = HeaderCache()
    let outgoing: OutgoingBytes
    /// Streams whose owners wait for room.
    private var waiting: [Int32: HTTPStream] = [:]
    /// Those of them of which much was sent.
    private var relieved: [HTTPStream] = []
    /// Some of `waiting` have nothing to send: what is sent of other streams has to wake them.
    private var areDrainedWaiting = false
    /// The client has broken a rule: it is hung up on whether it reads or not.
    private var isClosing = false {
        didSet { liveliness.wasAsked(.now()) }
    }
    /// Closes as soon as everything is written.
    private var isEnding = false
    private var pings = PingPolicy()
    /// How often the client has said its settings.
    private var greetings = 0
    private var liveliness = Liveliness(.now())
    private let onGreeting: () -> Void
    private let onClose: () -> Void
    /// Waits in the turn's list for its flush.
    var isDirty = false

    init(
        router: any StreamRouter, turn: LoopTurn, limits: HTTP2Limits, peerCertificate: Bytes?,
        onGreeting: @escaping () -> Void, onClose: @escaping () -> Void
    ) {
        self.router = router
        self.turn = turn
        self.limits = limits
        self.peerCertificate = peerCertificate
        self.onGreeting = onGreeting
        self.onClose = onClose
        outgoing = OutgoingBytes(total: turn.outgoing)
    }

    func handlerAdded(context: ChannelHandlerContext) {
        self.context = context
        session = HTTP2Session(HTTP2Options(limits), delegate: self)
        turn.markDirty(self)
    }

    func handlerRemoved(context: ChannelHandlerContext) {
        self.context = nil
        vanish()
    }

    func channelInactive(context: ChannelHandlerContext) {
        vanish()
        context.fireChannelInactive()
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        context.close(promise: nil)
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        let buffer = unwrapInboundIn(data)
        guard !isClosing, let session else { return }
        liveliness.heard = .now()
        if !session.receive(buffer) {
            // Bad magic or a flood: tell the client, and hang up once that is written.
            session.terminate(.protocolError)
            isClosing = true
        }
        turn.markDirty(self)
    }

    func channelWritabilityChanged(context: ChannelHandlerContext) {
        if context.channel.isWritable { flush() }
        context.fireChannelWritabilityChanged()
    }

    /// Writes what the session has to send, as far as the channel has room.
    func flush() {
        guard let context, let session else { return }
        session.flush(to: context)
        // A write that fails closes the channel at once, and with it the session is gone.
        guard self.session != nil else { return }
        tellRelieved()
        let isOver = session.isOver
        if isClosing, isOver || context.channel.isWritable {
            context.close(promise: nil)
        } else if isOver {
            closeOnceWritten()
        }
    }

    /// Asks the client to open no more streams; those that are open may finish.
    func shutDown() {
        guard let session else { return }
        session.goAway()
        turn.markDirty(self)
    }

    /// Hangs up at once.
    func close() {
        context?.close(promise: nil)
    }

    /// Hangs up behind the last answer: what NIO has not written yet when it closes is lost.
    func closeOnceWritten() {
        guard let context, !isEnding else { return }
        isEnding = true
        let written = context.eventLoop.makePromise(of: Void.self)
        written.futureResult.assumeIsolated().whenComplete { _ in context.close(promise: nil) }
        context.writeAndFlush(wrapOutboundOut(ByteBuffer()), promise: written)
    }

    /// Asks a client that has been silent whether it is there, and hangs up on one that does not
    /// answer; to be called now and then.
    func checkLiveliness(_ now: NIODeadline) {
        guard let session else { return }
        switch liveliness.step(now, limits) {
        case .nothing: break
        case .ask:
            session.ping()
            turn.markDirty(self)
        case .hangUp: close()
        }
        // Other connections may have made the room that streams of this one wait for.
        tellRelieved()
    }

    private func tellRelieved() {
        guard !relieved.isEmpty || !waiting.isEmpty else { return }
        let mayAllHaveRoom =
            outgoing.isRelieved || (areDrainedWaiting && outgoing.hasRoom(streamBytes: 0))
        guard mayAllHaveRoom || !relieved.isEmpty else { return }
        let streams =
            mayAllHaveRoom ? waiting.keys.sorted().compactMap { waiting[$0] } : relieved
        relieved = []
        if mayAllHaveRoom { areDrainedWaiting = false }
        for stream in streams where stream.mayBeRelieved {
            guard hasRoom(for: stream) else {
                if stream.bufferedBytes == 0 { areDrainedWaiting = true }
                continue
            }
            stream.awaitsRoom = false
            waiting[stream.id] = nil
            stream.receiver?.becameWritable()
        }
    }

    private func vanish() {
        guard session != nil else { return }
        session = nil
        let open = streams.values.sorted { $0.id < $1.id }
        streams = [:]
        waiting = [:]
        relieved = []
        spareStreams = []
        for stream in open {
            stream.vanish()
            stream.call = nil
        }
        if !open.isEmpty { turn.schedule() }
        onClose()
    }
}

/// What the session reports.
extension HTTP2Connection: HTTP2SessionDelegate {
    func begins(_ id: Int32) {
        opening = id
        headers.begin()
    }

    func received(_ frame: HTTP2Frame) {
        switch frame.kind {
        case .settings: greeted()
        case .ping: pinged()
        case .request: opened(frame.id)
        default: break
        }
        if frame.endsStream { requestEnded(frame.id) }
    }

    /// A request's header block is complete.
    func opened(_ id: Int32) {
        guard opening == id else { return }
        opening = nil
        let isTooLarge = headers.bytes > limits.headerListBytesMax
        let headBytes: Int = Self.streamBytes + min(headers.bytes, limits.headerListBytesMax)
        let incoming: SharedHead = headers.finish()
        guard isTooLarge || incoming.isValid else {
            reset(id, .protocolError)
            return
        }
        guard heldBytes + headBytes <= limits.heldBytesMax else { return reset(id, .refusedStream) }
        let stream: HTTPStream =
            spareStreams.popLast() ?? HTTPStream(id: id, head: incoming.head, connection: self)
        stream.open(id: id, incoming)
        stream.heldBytes = (headBytes, 0)
        heldBytes += headBytes
        streams[CounterKey(id)] = stream
        if isTooLarge {
            stream.finishWithoutBody(status: 431, headers: [])
        } else {
            router.accept(stream)
        }
    }

    /// One header of the block that is being read.
    // SAFETY: the buffers are valid during the call, and the cache copies what it keeps.
    func received(_ id: Int32, name: UnsafeBufferPointer<UInt8>, value: UnsafeBufferPointer<UInt8>) -> Bool {
        if opening == id { unsafe headers.add(name: name, value: value, bytesMax: limits.headerListBytesMax) }
        return true
    }

    /// The client has said its settings.
    func greeted() {
        onGreeting()
        greetings += 1
        if greetings > limits.settingsMax { calmDown("too_many_settings") }
    }

    /// The client asks whether this server is there. nghttp2 answers.
    func pinged() {
        let isTooMany = pings.isTooMany(
            at: .now(), hasCalls: !streams.isEmpty, nanosecondsMin: limits.pingNanosecondsMin)
        if isTooMany { calmDown("too_many_pings") }
    }

    /// Tells a client that it asks too much, and hangs up.
    private func calmDown(_ text: String) {
        guard !isClosing, let session else { return }
        session.goAway(.enhanceYourCalm, reason: text)
        isClosing = true
        turn.markDirty(self)
    }

    /// Bytes of a request's body.
    // SAFETY: the buffer is valid during the call, and receivers copy what they keep.
    func received(_ id: Int32, _ bytes: UnsafeRawBufferPointer) {
        guard let stream = stream(id) else { return }
        if let left = stream.announcedBytes {
            guard bytes.count <= left else {
                reset(id, .protocolError)
                return
            }
            stream.announcedBytes = left - bytes.count
        }
        guard let receiver = stream.receiver else { return }
        unsafe receiver.received(bytes)
        let unparsed: Int = receiver.unparsedBytes
        heldBytes += unparsed - exchange(&stream.heldBytes.message, with: unparsed)
        if unparsed > 0, heldBytes > limits.heldBytesMax { reset(id, .enhanceYourCalm) }
    }

    /// The client has sent its part.
    func requestEnded(_ id: Int32) {
        guard let stream = stream(id) else { return }
        guard stream.announcedBytes ?? 0 == 0 else {
            reset(id, .protocolError)
            return
        }
        stream.receiver?.requestEnded()
    }

    /// The stream is over.
    func closed(_ id: Int32, code: HTTP2ErrorCode) {
        if !waiting.isEmpty { waiting[id] = nil }
        guard var stream = streams.removeValue(forKey: CounterKey(id)) else { return }
        heldBytes -= stream.heldBytes.head + stream.heldBytes.message
        if !stream.isFinished { turn.schedule() }
        stream.vanish()
        if stream.retireCall(), isKnownUniquelyReferenced(&stream), session != nil,
            spareStreams.count < Self.spareStreamsMax
        {
            spareStreams.append(stream)
        }
    }

    /// Gives the session the next bytes of an answer.
    // SAFETY: the buffer is nghttp2's, of the size it says, for the time of the call.
    func fill(_ id: Int32, _ target: UnsafeMutableRawBufferPointer) -> HTTP2Fill {
        guard let stream = stream(id) else { return .failed }
        pings.hasSent = true
        var filled = 0
        while filled < target.count, !stream.isDrained {
            stream.take { bytes, from in
                let count = min(bytes.count - from, target.count - filled)
                unsafe bytes.withUnsafeBytes { source in
                    let part = unsafe UnsafeRawBufferPointer(rebasing: source[from..<from + count])
                    let place = unsafe UnsafeMutableRawBufferPointer(
                        rebasing: target[filled..<filled + count])
                    unsafe place.copyMemory(from: part)
                }
                filled += count
                return count
            }
        }
        if stream.mayBeRelieved { relieved.append(stream) }
        if stream.isDrained, stream.isFinished {
            if stream.endsWithOK { return .endedCall(filled) }
            return .ended(filled, trailers: .text(stream.trailers ?? []))
        }
        if filled == 0 {
            stream.isDeferred = true
            return .deferred
        }
        return .filled(filled)
    }

    private func stream(_ id: Int32) -> HTTPStream? { streams[CounterKey(id)] }

    /// Sends the response to a unary call, whose message is in the stream's queue.
    func respondToCall(on id: Int32) {
        pings.hasSent = true
        session?.respondToCall(on: id)
        turn.markDirty(self)
    }
}

extension HTTP2Connection: StreamCarrier {
    func hasRoom(for stream: HTTPStream) -> Bool {
        outgoing.hasRoom(streamBytes: stream.bufferedBytes)
    }

    func remember(waiting stream: HTTPStream) {
        waiting[stream.id] = stream
        if stream.bufferedBytes == 0 { areDrainedWaiting = true }
    }

    func start(_ stream: HTTPStream, status: Int, headers: [(name: String, value: String)]) {
        guard let session else { return }
        pings.hasSent = true
        session.respond(on: stream.id, status: status, .text(headers), hasBody: true)
        turn.markDirty(self)
    }

    func startWithoutBody(
        _ stream: HTTPStream, status: Int, headers: [(name: String, value: String)]
    ) {
        guard let session else { return }
        pings.hasSent = true
        session.respond(on: stream.id, status: status, .text(headers), hasBody: false)
        turn.markDirty(self)
    }

    func outgoingChanged(_ stream: HTTPStream) {
        guard let session else { return }
        if stream.isDeferred {
            stream.isDeferred = false
            session.resume(stream.id)
        }
        turn.markDirty(self)
    }

    func reset(_ stream: HTTPStream, _ reason: ResetReason) {
        reset(stream.id, HTTP2ErrorCode(rawValue: reason.rawValue))
    }

    private func reset(_ id: Int32, _ reason: HTTP2ErrorCode) {
        guard let session else { return }
        session.reset(id, reason)
        turn.markDirty(self)
    }
}
