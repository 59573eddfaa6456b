package import NIOCore
internal import NIOTLS
package import Primitives

/// TLS between a channel and the handlers behind this one. Belongs to the channel's event loop.
///
/// What is written is collected into records of 16 KiB, and the last, shorter one leaves with a
/// flush. Handlers behind may write, flush, close and be removed whenever they are called.
package final class TLSHandler: ChannelDuplexHandler {
    /// Plain text from behind …
    package typealias OutboundIn = ByteBuffer
    /// … and records to the channel.
    package typealias OutboundOut = ByteBuffer
    /// Records from the channel …
    package typealias InboundIn = ByteBuffer
    /// … and plain text to those behind.
    package typealias InboundOut = ByteBuffer

    private enum Phase {
        /// The channel is not connected.
        case idle
        case greeting
        case open
        /// Nothing is said any more, and nothing heard.
        case over
    }

    /// Bytes that may wait until hands are shaken. Beyond it is hung up on.
    private static let greetingBytesMax = 1 << 20
    /// The same while the other end leaves a message of its TLS unfinished, without which nothing
    /// can be encrypted: no more than waits for one that does not read.
    private static let stuckBytesMax = 128 << 10
    /// Bytes handed to the channel in one write.
    private static let writeBytesMax = 256 << 10
    private static let spareBytesMax = 1 << 10
    /// Seconds that the other end has to take what was said, and to hang up as well.
    private static let farewellSeconds: Int64 = 5

    private var session: TLSSession?
    private var phase = Phase.idle
    /// Written, and not encrypted yet.
    private var plain = ByteBuffer()
    /// Of writes that no flush has sent off yet.
    private var promises: [EventLoopPromise<Void>] = []
    /// There was a flush that could not send everything.
    private var owesFlush = false
    /// The other end has to finish a message before anything can be encrypted.
    private var isStuck = false
    /// Why nothing can be encrypted any more; told with the next flush, since those who write do
    /// not expect that the connection ends meanwhile.
    private var problem: TLSError?
    /// Encrypted, on its way to the channel.
    private var leaving: [(bytes: ByteBuffer, promise: EventLoopPromise<Void>?)] = []
    /// Small buffers of the last read and the last write, and the last list, for the next ones.
    private var sparePlain: ByteBuffer?
    private var spareRecords: ByteBuffer?
    private var spareList: [(bytes: ByteBuffer, promise: EventLoopPromise<Void>?)] = []
    private var isHandingOver = false
    private var mustFlush = false
    /// Something was passed on since the channel last paused.
    private var hasDelivered = false
    /// Farewell is said: what ends the wait for the other end, and whom to tell when it is over.
    private var leave: (patience: Scheduled<Void>, promise: EventLoopPromise<Void>?)?

    /// Is told the client's IP address and why its handshake failed.
    package typealias Refusal = (_ address: String, TLSError) -> Void
    private var refused: Refusal?

    /// A server's end.
    package init(server context: TLSContext, refused: Refusal? = nil) {
        self.refused = refused
        session = TLSSession(server: context)
    }

    /// A client's end; `host` is the name or the address that is called, for which the server must
    /// have a certificate.
    /// - Throws: `.badHost`.
    package init(client context: TLSContext, host: String) throws(TLSError) {
        session = try TLSSession(client: context, host: host)
    }

    /// The other end's certificate in DER, once hands are shaken; nil if it showed no good one.
    package var peerCertificate: Bytes? { session?.peerCertificate }

    var isResumed: Bool { session?.isResumed ?? false }
    /// Whether the other end showed a certificate, valid or not.
    var hasPeerCertificate: Bool { session?.hasPeerCertificate ?? false }

    func hasOutdatedVerdict(under current: TLSContext) -> Bool {
        session?.hasOutdatedVerdict(under: current) ?? false
    }

    /// Begins if the channel is connected already.
    package func handlerAdded(context: ChannelHandlerContext) {
        if context.channel.isActive { begin(context) }
    }

    /// Lets go of everything.
    package func handlerRemoved(context: ChannelHandlerContext) {
        phase = .over
        session = nil
        forgetWrites()
    }

    /// Begins.
    package func channelActive(context: ChannelHandlerContext) {
        context.fireChannelActive()
        begin(context)
    }

    /// The channel is closed. Who did not hear a farewell is told so: an answer that ends with the
    /// connection may lack its end.
    package func channelInactive(context: ChannelHandlerContext) {
        let last = phase
        phase = .over
        switch last {
        case .greeting: context.fireErrorCaught(TLSError.noHandshake)
        case .open: context.fireErrorCaught(TLSError.cutOff)
        case .idle, .over: break
        }
        forgetWrites()
        let leave = leave
        self.leave = nil
        leave?.patience.cancel()
        leave?.promise?.succeed(())
        context.fireChannelInactive()
    }

    private func begin(_ context: ChannelHandlerContext) {
        guard phase == .idle else { return }
        phase = .greeting
        // A server only answers, and until then OpenSSL needs no buffers.
        if session?.isServer == false { shakeHands(context) }
    }

    private func shakeHands(_ context: ChannelHandlerContext) {
        guard let session else { return }
        do throws(TLSError) {
            let isDone = try session.shakeHands()
            if isDone { phase = .open }
        } catch {
            refused?(context.channel.remoteAddress?.ipAddress ?? "local", error)
            return session.isServer && error.isOfCertificate
                ? refuse(context, error) : fail(context, error)
        }
        answer(context)
        guard phase == .open else { return }
        context.fireUserInboundEventTriggered(
            TLSUserEvent.handshakeCompleted(negotiatedProtocol: session.negotiatedProtocol))
        if phase == .open, owesFlush { send(context) }
    }

    /// Hangs up because of an error, after both ends were told of it.
    private func fail(_ context: ChannelHandlerContext, _ error: TLSError) {
        guard phase != .over else { return }
        phase = .over
        answer(context)
        context.fireErrorCaught(error)
        forgetWrites()
        context.close(promise: nil)
    }

    /// The same for a client that takes the handshake for done, as in TLS 1.3, and is sending its
    /// request. Closed at once, the connection would be reset before the client reads the alert.
    private func refuse(_ context: ChannelHandlerContext, _ error: TLSError) {
        phase = .over
        let patience = context.eventLoop.assumeIsolated().scheduleTask(in: .seconds(1)) {
            context.close(promise: nil)
        }
        leave = (patience, nil)
        answer(context)
        context.fireErrorCaught(error)
        forgetWrites()
    }

    /// Says farewell (`close_notify`) behind all that was sent, and closes when the other end has
    /// hung up as well. Closed at once, NIO would drop what it has not written yet, and the system
    /// what the other end has not taken when that says anything more. `isAnswer` if the other end
    /// has said farewell first.
    private func hangUp(
        _ context: ChannelHandlerContext, _ promise: EventLoopPromise<Void>?, isAnswer: Bool = false
    ) {
        // Whoever closes twice is in no greater hurry: some do with each flush.
        guard leave == nil else { return context.channel.closeFuture.cascade(to: promise) }
        let wasOpen = phase == .open
        phase = .over
        if wasOpen { session?.sayFarewell() }
        guard wasOpen, !isAnswer else {
            answer(context)
            forgetWrites()
            return context.close(promise: promise)
        }
        let patience = context.eventLoop.assumeIsolated().scheduleTask(
            in: .seconds(Self.farewellSeconds)
        ) { context.close(promise: nil) }
        leave = (patience, promise)
        answer(context)
        forgetWrites()
        // A write that fails has closed the channel.
        guard leave != nil else { return }
        context.read()
        context.close(mode: .output, promise: nil)
    }

    /// An empty buffer, in the memory of the spare one if nothing else refers to that any more.
    private static func buffer(_ spare: inout ByteBuffer?, capacity: Int) -> ByteBuffer {
        guard var buffer = spare.take(), buffer.capacity >= capacity else {
            return ByteBufferAllocator().buffer(capacity: capacity)
        }
        buffer.clear()
        return buffer
    }

    private func forgetWrites() {
        plain = ByteBuffer()
        let promises = promises
        self.promises = []
        for promise in promises { promise.fail(ChannelError.ioOnClosedChannel) }
    }
}

/// What comes.
extension TLSHandler {
    /// Decrypts, and passes on in one piece what came in one.
    package func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        var records = unwrapInboundIn(data)
        let count = records.readableBytes
        var plain = ByteBuffer()
        var hasMore = true
        var problem: TLSError?
        while hasMore, records.readableBytes > 0, phase != .over, let session {
            session.feed(&records)
            if phase == .greeting { shakeHands(context) }
            guard phase == .open else { continue }
            if plain.capacity == 0 { plain = Self.buffer(&sparePlain, capacity: count) }
            do throws(TLSError) {
                hasMore = try session.read(into: &plain)
            } catch {
                problem = error
                hasMore = false
            }
        }
        if plain.readableBytes > 0 {
            hasDelivered = true
            context.fireChannelRead(wrapInboundOut(plain))
            if plain.capacity <= Self.spareBytesMax { sparePlain = plain }
        }
        guard phase == .open else { return }
        if let problem {
            fail(context, problem)
        } else if !hasMore {
            hangUp(context, nil, isAnswer: true)
        } else {
            goOn(context)
        }
    }

    /// Sends what TLS itself has answered (who changes its keys may want ours changed as well), and
    /// what waited for the other end.
    private func goOn(_ context: ChannelHandlerContext) {
        answer(context)
        guard isStuck, phase == .open else { return }
        isStuck = false
        if owesFlush { send(context) }
    }

    /// Who reads only when asked to, and got nothing, still waits for something to read.
    package func channelReadComplete(context: ChannelHandlerContext) {
        session?.rest()
        let wasIdle = !hasDelivered
        hasDelivered = false
        if phase != .greeting { context.fireChannelReadComplete() }
        // Who leaves reads on, whatever those behind want, or would not see that the other end has
        // hung up.
        guard leave == nil else { return context.read() }
        guard wasIdle, phase != .over else { return }
        // Without an answer the channel reads by itself, as most do.
        let readsByItself = try? context.channel.syncOptions?.getOption(.autoRead)
        if readsByItself == false { context.read() }
    }
}

/// What goes.
extension TLSHandler {
    /// Encrypts whole records; what is less waits for more, or for a flush.
    package func write(
        context: ChannelHandlerContext, data: NIOAny, promise: EventLoopPromise<Void>?
    ) {
        guard phase != .over else {
            promise?.fail(ChannelError.ioOnClosedChannel)
            return
        }
        if let promise { promises.append(promise) }
        var data = unwrapOutboundIn(data)
        while true {
            encrypt(context, all: false)
            guard data.readableBytes > 0 else { break }
            if plain.readableBytes == 0 {
                plain = data
                data = ByteBuffer()
            } else {
                // Of a large write no more is copied than makes the record whole.
                let room = canEncrypt ? TLSSession.recordBytesMax - plain.readableBytes : .max
                var part = data.readSlice(length: min(room, data.readableBytes)) ?? ByteBuffer()
                plain.writeBuffer(&part)
            }
        }
        // The channel counts it, and says when it is enough.
        handOver(context, andFlush: false)
    }

    /// Sends everything, at once or when hands are shaken.
    package func flush(context: ChannelHandlerContext) {
        if phase != .over { send(context) }
    }

    /// Says farewell and closes.
    package func close(
        context: ChannelHandlerContext, mode: CloseMode, promise: EventLoopPromise<Void>?
    ) {
        guard mode == .all else {
            promise?.fail(ChannelError.operationUnsupported)
            return
        }
        hangUp(context, promise)
    }

    private var canEncrypt: Bool { phase == .open && !isStuck && problem == nil }

    private func send(_ context: ChannelHandlerContext) {
        encrypt(context, all: true)
        if let problem { return fail(context, problem) }
        owesFlush = phase != .open || plain.readableBytes > 0
        if !owesFlush { promiseWritten(context.eventLoop) }
        guard plain.readableBytes <= (isStuck ? Self.stuckBytesMax : Self.greetingBytesMax) else {
            return fail(context, .stalled)
        }
        handOver(context, andFlush: true)
        session?.rest()
    }

    /// Encrypts what was written: whole records, or all of it.
    private func encrypt(_ context: ChannelHandlerContext, all: Bool) {
        let bytesMin = all ? 1 : TLSSession.recordBytesMax
        while canEncrypt, plain.readableBytes >= bytesMin, let session {
            let count = min(plain.readableBytes, TLSSession.recordBytesMax)
            do throws(TLSError) {
                isStuck = try !session.write(plain, count: count)
            } catch {
                problem = error
            }
            if canEncrypt { plain.moveReaderIndex(forwardBy: count) }
            collect(context)
        }
        // What is encrypted takes no more memory.
        if plain.readableBytes == 0 { plain = ByteBuffer() }
    }

    /// Puts what TLS has to send behind what is on its way.
    private func collect(_ context: ChannelHandlerContext) {
        guard let session, session.leavingBytes > 0 else { return }
        let count = session.leavingBytes
        if let last = leaving.indices.last, leaving[last].promise == nil,
            leaving[last].bytes.writableBytes >= count
        {
            return session.takeLeaving(into: &leaving[last].bytes)
        }
        // With room for what is still to be encrypted, and for what each record adds to it.
        let rest = plain.readableBytes
        let expected = rest == 0 ? count : count + rest + rest / 128 + 128
        var bytes = Self.buffer(
            &spareRecords, capacity: max(count, min(expected, Self.writeBytesMax)))
        session.takeLeaving(into: &bytes)
        leaving.append((bytes, nil))
    }

    /// Sends what TLS says by itself.
    private func answer(_ context: ChannelHandlerContext) {
        collect(context)
        if !leaving.isEmpty { handOver(context, andFlush: true) }
    }

    /// Those who wait for their writes are told when the last byte so far is written.
    private func promiseWritten(_ loop: any EventLoop) {
        guard var written = promises.first else { return }
        if promises.count > 1 {
            let all = promises
            written = loop.makePromise()
            written.futureResult.whenComplete { result in
                for promise in all { promise.completeWith(result) }
            }
        }
        promises = []
        if let last = leaving.indices.last, leaving[last].promise == nil {
            leaving[last].promise = written
        } else {
            leaving.append((ByteBuffer(), written))
        }
    }

    /// Gives the channel what is encrypted. The channel may call back, and lead to more: that must
    /// not overtake, so the call that came first goes on with it.
    private func handOver(_ context: ChannelHandlerContext, andFlush: Bool) {
        mustFlush = mustFlush || andFlush
        guard !isHandingOver else { return }
        isHandingOver = true
        while !leaving.isEmpty {
            swap(&leaving, &spareList)
            for part in spareList {
                context.write(wrapOutboundOut(part.bytes), promise: part.promise)
                if part.bytes.capacity <= Self.spareBytesMax { spareRecords = part.bytes }
            }
            spareList.removeAll(keepingCapacity: true)
        }
        isHandingOver = false
        guard mustFlush else { return }
        mustFlush = false
        context.flush()
    }
}
