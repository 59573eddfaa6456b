package import NIOCore
internal import Primitives
internal import Wire

/// A connection to a gRPC server: an nghttp2 client session fed from the channel. Belongs to the
/// channel's event loop.
///
/// SAFETY: pointers that the session hands over are used during the call only.
package final class GRPCClientConnection: ChannelInboundHandler {
    /// Bytes come in …
    package typealias InboundIn = ByteBuffer
    /// … and go out.
    package typealias OutboundOut = ByteBuffer

    /// Seconds between pings, which keep an idle connection from dying unnoticed. Who says
    /// nothing from one to the next is taken for gone.
    private static let pingSeconds: Int64 = 30

    /// What was dialled, for `:authority`.
    private let authority: String
    private let isSecure: Bool
    private var session: HTTP2Session?
    private var context: ChannelHandlerContext?
    private var calls: [Int32: GRPCClientCall] = [:]
    private var isFlushScheduled = false
    private var isDraining = false
    /// Something has come since the last ping.
    private var hasHeard = true
    private var problem = "connection closed"
    /// Called once when no more calls can be made here.
    package var retired: () -> Void = {}
    /// Called once: with nil when the server has said that it is there, else with what is wrong.
    var greeted: (_ problem: String?) -> Void = { _ in }

    /// A connection that is not in a channel yet.
    init(authority: String, isSecure: Bool) {
        self.authority = authority
        self.isSecure = isSecure
    }

    /// Whether new calls can be made.
    package var isUsable: Bool { context != nil && !isDraining }

    /// The channel is there.
    package func handlerAdded(context: ChannelHandlerContext) {
        self.context = context
        // Windows open when the reader has taken what came: that is the back-pressure.
        session = HTTP2Session(HTTP2Options(isServer: false, streamWindowBytes: 4 << 20), delegate: self)
        schedulePing()
        scheduleFlush()
    }

    /// The channel is gone.
    package func handlerRemoved(context: ChannelHandlerContext) {
        vanish()
    }

    /// The server is gone.
    package func channelInactive(context: ChannelHandlerContext) {
        vanish()
        context.fireChannelInactive()
    }

    /// Ends the connection, with the error as the reason.
    package func errorCaught(context: ChannelHandlerContext, error: any Error) {
        problem = "\(error)"
        context.close(promise: nil)
    }

    /// Bytes have arrived.
    package func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        let buffer = unwrapInboundIn(data)
        guard let session else { return }
        hasHeard = true
        if !session.receive(buffer) {
            problem = "the server does not speak HTTP/2"
            context.close(promise: nil)
        }
        scheduleFlush()
    }

    /// There is room to write, perhaps.
    package func channelWritabilityChanged(context: ChannelHandlerContext) {
        if context.channel.isWritable { flush() }
        context.fireChannelWritabilityChanged()
    }

    /// Begins a call. Messages are sent with the call; `receiver` is told what comes back.
    package func start(
        _ path: String, metadata: [(name: String, value: String)], timeout: TimeAmount? = nil,
        _ receiver: any GRPCAnswerReceiver
    ) -> GRPCClientCall {
        let call = GRPCClientCall(self, receiver)
        guard isUsable, let context, let session else {
            call.closed(problem: problem, mayHaveRun: false)
            return call
        }
        var headers: [(name: String, value: String)] = [
            (":method", "POST"), (":scheme", isSecure ? "https" : "http"), (":path", path),
            (":authority", authority), ("te", "trailers"), ("content-type", "application/grpc"),
            ("user-agent", "keelson"),
        ]
        if let timeout {
            headers.append(("grpc-timeout", GRPCTimeout.text(timeout)))
            call.expire(after: timeout, on: context.eventLoop)
        }
        call.id = session.request(.text(headers + metadata), hasBody: true)
        guard call.id > 0 else {
            call.closed(problem: "no stream is left on the connection", mayHaveRun: false)
            retire()
            return call
        }
        calls[call.id] = call
        scheduleFlush()
        return call
    }

    /// Makes no new calls and hangs up when those under way are over.
    package func retire() {
        guard !isDraining else { return }
        isDraining = true
        let retired = retired
        self.retired = {}
        retired()
        closeIfDone()
    }

    /// Hangs up at once. Over TLS that waits for the other end for a while: nobody may take the
    /// connection for a good one meanwhile.
    package func close(_ reason: String = "connection closed") {
        problem = reason
        retire()
        hangUp()
    }

    private func closeIfDone() {
        if isDraining, calls.isEmpty { hangUp() }
    }

    /// Not at once: a session that calls back must not be deleted before it returns.
    private func hangUp() {
        guard let context else { return }
        let connection = UncheckedBox(self)
        context.eventLoop.execute { connection.value.context?.close(promise: nil) }
    }

    private func schedulePing() {
        guard let context else { return }
        context.eventLoop.assumeIsolated().scheduleTask(in: .seconds(Self.pingSeconds)) {
            [weak self] in
            guard let self, let session = self.session else { return }
            // For a process that stands still its system goes on taking what is sent.
            guard self.hasHeard else {
                self.close("the server does not respond")
                return
            }
            self.hasHeard = false
            session.ping()
            self.scheduleFlush()
            self.schedulePing()
        }
    }

    /// Calls that are made in one pass of the loop share a write.
    private func scheduleFlush() {
        guard !isFlushScheduled, let context else { return }
        isFlushScheduled = true
        let connection = UncheckedBox(self)
        context.eventLoop.execute {
            connection.value.isFlushScheduled = false
            connection.value.flush()
        }
    }

    private func flush() {
        guard let context, let session else { return }
        session.flush(to: context)
        // A write that fails closes the channel at once, and with it the session is gone.
        guard self.session != nil else { return }
        // Once the server has broken a rule, the session neither listens nor tells of it.
        let isOver = session.isOver
        if isOver { close(isDraining ? problem : "HTTP/2 protocol error") }
    }

    private func vanish() {
        guard session != nil else { return }
        context = nil
        session = nil
        let open = calls.keys.sorted().compactMap { calls[$0] }
        calls = [:]
        retire()
        let greeted = greeted
        self.greeted = { _ in }
        greeted(problem)
        for call in open { call.closed(problem: problem, mayHaveRun: true) }
    }
}

/// What the session reports.
extension GRPCClientConnection: HTTP2SessionDelegate {
    package func begins(_ id: Int32) {}

    package func received(
        _ id: Int32, name: UnsafeBufferPointer<UInt8>, value: UnsafeBufferPointer<UInt8>
    ) -> Bool {
        unsafe calls[id]?.header(String(decoding: name, as: UTF8.self), String(decoding: value, as: UTF8.self))
        return true
    }

    package func received(_ frame: HTTP2Frame) {
        if frame.kind == .settings { wasGreeted() }
        if frame.kind == .goAway { goAway() }
        if frame.endsStream { answered(frame.id) }
    }

    // SAFETY: the buffer is valid during the call, which copies it.
    package func received(_ id: Int32, _ bytes: UnsafeRawBufferPointer) {
        guard let session else { return }
        if let call = calls[id] {
            unsafe call.received(bytes)
        } else {
            session.consume(bytes.count, on: id)
        }
    }

    package func closed(_ id: Int32, code: HTTP2ErrorCode) {
        guard let call = calls.removeValue(forKey: id) else { return }
        let isReset = code != .noError
        call.closed(
            problem: isReset
                ? "the server reset the call (HTTP/2 error \(code.rawValue))"
                : "the server ended the call without a status",
            mayHaveRun: code != .refusedStream)
        closeIfDone()
    }

    /// The server has said all it will: the call is over, whether or not we have more to say. Only
    /// a stream of which both sides have ended is closed by itself.
    func answered(_ id: Int32) {
        guard let session, calls[id]?.isSent == false else { return }
        session.reset(id, .noError)
        closed(id, code: .noError)
        scheduleFlush()
    }

    /// The server's settings have come: it is there and speaks HTTP/2.
    func wasGreeted() {
        let greeted = greeted
        self.greeted = { _ in }
        greeted(nil)
    }

    /// The server wants no new calls here.
    func goAway() {
        problem = "the server is going away"
        retire()
    }

    // SAFETY: the buffer is nghttp2's, of the size it says, for the time of the call.
    package func fill(_ id: Int32, _ target: UnsafeMutableRawBufferPointer) -> HTTP2Fill {
        guard let call = calls[id] else { return .failed }
        return unsafe call.fill(target)
    }
}

/// What calls ask for.
extension GRPCClientConnection {
    func outgoingChanged(_ call: GRPCClientCall) {
        guard let session else { return }
        if call.isDeferred {
            call.isDeferred = false
            session.resume(call.id)
        }
        scheduleFlush()
    }

    func consume(_ call: GRPCClientCall, _ count: Int) {
        guard let session else { return }
        session.consume(count, on: call.id)
        scheduleFlush()
    }

    func reset(_ call: GRPCClientCall) {
        guard let session, calls.removeValue(forKey: call.id) != nil else {
            return
        }
        session.reset(call.id, .cancel)
        scheduleFlush()
        closeIfDone()
    }
}
