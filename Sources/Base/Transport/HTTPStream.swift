package import Primitives

/// What the owner of a request is told, on the connection's event loop.
package protocol StreamReceiver: AnyObject {
    /// Bytes of the body, in order.
    func received(_ bytes: UnsafeRawBufferPointer)
    /// The request is complete.
    func requestEnded()
    /// The stream is over before its answer was complete: reset by the client, or the connection
    /// is gone. Nothing may be sent any more. Called at most once, never after a complete answer.
    func cancelled()
    /// `HTTPStream.isWritable` has become true again.
    func becameWritable()
    /// Bytes of the body that it keeps, and that no bound of its own counts.
    var unparsedBytes: Int { get }
}

extension StreamReceiver {
    package var unparsedBytes: Int { 0 }
}

/// Who decides what becomes of a request.
package protocol StreamRouter: AnyObject {
    /// A request's head has arrived: set `stream.receiver`, or answer at once.
    func accept(_ stream: HTTPStream)
}

/// One request and its answer on a connection of either HTTP version. Belongs to the
/// connection's event loop; not for use from elsewhere.
package final class HTTPStream {
    /// Bytes that may wait to be sent before `isWritable` becomes false.
    package static let bufferedBytesMax = 1 << 20
    private static let spareBytesMax: Int = 1 << 10

    /// What was asked for.
    package private(set) var head: RequestHead
    /// Who is told about the body and the end.
    package var receiver: (any StreamReceiver)?
    /// Set by the router of a listener that only the owner of the process can reach.
    package var isPrivileged: Bool = false
    /// The client's certificate in DER, if it showed a valid one.
    package var peerCertificate: Bytes? { carrier?.peerCertificate }
    /// The client showed a certificate that failed verification.
    package var hasInvalidPeerCertificate: Bool { carrier?.hasInvalidPeerCertificate ?? false }
    /// The client's IP address; nil within the process.
    package var remoteIP: String? {
        (carrier as? HTTP2Connection)?.remoteIP ?? (carrier as? HTTP1Connection)?.remoteIP
    }

    /// Tells the connection under the stream from all others that are open.
    package var connection: ObjectIdentifier {
        guard let carrier else { return ObjectIdentifier(self) }
        return ObjectIdentifier(carrier)
    }

    private(set) var id: Int32
    /// Nil unless the request came over HTTP/2.
    private(set) var sharedHead: SharedHead?
    /// The unary gRPC call on a stream of a connection. The connection reuses the two together.
    var call: GRPCCall?
    /// The buffer of that call's previous response.
    var spareBytes: Bytes = []
    /// The trailers are those of a successful gRPC call.
    private(set) var endsWithOK: Bool = false
    var isMultiplexed: Bool { multiplexed != nil }
    /// Bytes of the body still to come by the client's own word (content-length), over HTTP/2.
    var announcedBytes: Int?
    /// What its connection counts for the stream and its headers, and for a message that has not all arrived.
    var heldBytes: (head: Int, message: Int) = (0, 0)
    /// Held strongly, since one weak reference slows every retain of the connection. It lets go
    /// of its streams when they or it close.
    private let multiplexed: HTTP2Connection?
    private weak var otherCarrier: (any StreamCarrier)?
    var carrier: (any StreamCarrier)? {
        if let multiplexed { return multiplexed }
        return otherCarrier
    }
    /// What is to be sent, the first from `sent` on.
    private var queue: [Bytes] = []
    private var first = 0
    private var sent = 0
    /// Bytes that wait to be sent.
    package private(set) var bufferedBytes = 0
    /// The owner was told that there is no room, and will be told when there is.
    var awaitsRoom = false
    /// The answer's head has been given.
    package private(set) var isStarted = false
    /// The answer is complete as far as its owner is concerned.
    package private(set) var isFinished = false
    /// Sent behind the body; nil until the end is known.
    private(set) var trailers: [(name: String, value: String)]?
    /// The transport waits for more of the body.
    var isDeferred = false
    /// The client has reset the stream, or the connection is gone.
    package private(set) var isGone = false

    init(id: Int32, head: RequestHead, carrier: any StreamCarrier) {
        self.id = id
        self.head = head
        multiplexed = nil
        otherCarrier = carrier
    }

    init(id: Int32, head: RequestHead, connection: HTTP2Connection) {
        self.id = id
        self.head = head
        multiplexed = connection
    }

    /// Makes a new or closed stream that of the connection's next request.
    func open(id: Int32, _ shared: SharedHead) {
        self.id = id
        if sharedHead !== shared { (sharedHead, head) = (shared, shared.head) }
        announcedBytes = shared.announcedBytes
        trailers = nil
        (isStarted, isFinished, isGone, endsWithOK) = (false, false, false, false)
        (isPrivileged, awaitsRoom, isDeferred) = (false, false, false)
    }

    /// Breaks the cycle between a closed stream and its call.
    /// - Returns: whether the call can be reused, since nothing else refers to it.
    func retireCall() -> Bool {
        guard isKnownUniquelyReferenced(&call) else {
            call = nil
            return false
        }
        call?.leaveStream()
        return true
    }

    /// Sends the whole response to a unary gRPC call.
    /// - Returns: false, without doing anything, if the response has begun or has no connection.
    func respondToCall(with message: Bytes) -> Bool {
        guard let multiplexed, !isGone, !isStarted else { return false }
        (isStarted, isFinished, endsWithOK) = (true, true, true)
        queue.append(message)
        bufferedBytes += message.count
        multiplexed.outgoing.add(message.count)
        multiplexed.respondToCall(on: id)
        receiver = nil
        return true
    }

    /// Whether more should be sent now. Who is told no is told by `becameWritable` when there is
    /// room again.
    package var isWritable: Bool {
        guard !isGone, let carrier else { return false }
        if bufferedBytes < Self.bufferedBytesMax, carrier.hasRoom(for: self) { return true }
        if !awaitsRoom {
            awaitsRoom = true
            carrier.remember(waiting: self)
        }
        return false
    }

    /// Begins the answer. Does nothing once the stream is gone.
    package func start(status: Int, headers: [(name: String, value: String)]) {
        guard !isGone, !isStarted else { return }
        isStarted = true
        carrier?.start(self, status: status, headers: headers)
    }

    /// Sends a part of the body.
    package func send(_ bytes: Bytes) {
        guard !isGone, isStarted, !isFinished, !bytes.isEmpty else { return }
        queue.append(bytes)
        bufferedBytes += bytes.count
        multiplexed?.outgoing.add(bytes.count)
        carrier?.outgoingChanged(self)
    }

    /// Ends the answer, with trailers if there are any.
    package func finish(trailers: [(name: String, value: String)] = []) {
        guard !isGone, isStarted, !isFinished else { return }
        isFinished = true
        self.trailers = trailers
        carrier?.outgoingChanged(self)
        receiver = nil
    }

    /// Sends a whole response, head and body in one write.
    package func respond(status: Int, headers: [(name: String, value: String)], body: Bytes) {
        guard !isGone, !isStarted else { return }
        guard !body.isEmpty else { return finishWithoutBody(status: status, headers: headers) }
        isStarted = true
        isFinished = true
        trailers = []
        queue.append(body)
        bufferedBytes += body.count
        multiplexed?.outgoing.add(body.count)
        carrier?.start(self, status: status, headers: headers)
        carrier?.outgoingChanged(self)
        receiver = nil
    }

    /// Begins and ends an answer that has no body.
    package func finishWithoutBody(status: Int, headers: [(name: String, value: String)]) {
        guard !isGone, !isStarted else { return }
        isStarted = true
        isFinished = true
        trailers = nil
        carrier?.startWithoutBody(self, status: status, headers: headers)
        receiver = nil
    }

    /// Stops or resumes reading what the client sends; only where the answer was 101, from which
    /// on `received` and `send` carry the bytes of the new protocol.
    package func setReading(_ isReading: Bool) {
        if !isGone { carrier?.setReading(isReading) }
    }

    /// Gives the stream up (RST_STREAM, or the end of an HTTP/1.1 connection).
    package func reset(_ reason: ResetReason = .cancel) {
        guard !isGone else { return }
        isGone = true
        receiver = nil
        dropQueue()
        carrier?.reset(self, reason)
    }

    private func dropQueue() {
        guard !queue.isEmpty else { return }
        multiplexed?.outgoing.remove(bufferedBytes)
        queue = []
        first = 0
        sent = 0
        bufferedBytes = 0
    }

    /// The transport lost the stream.
    func vanish() {
        guard !isGone else { return }
        isGone = true
        dropQueue()
        let receiver = receiver
        self.receiver = nil
        if !isFinished { receiver?.cancelled() }
    }

    /// Whether nothing waits to be sent.
    var isDrained: Bool { first == queue.count }

    /// Calls `body` with the next bytes to send, which answers how many of them it took.
    func take(_ body: (Bytes, _ from: Int) -> Int) {
        guard first < queue.count else { return }
        let taken = body(queue[first], sent)
        sent += taken
        bufferedBytes -= taken
        multiplexed?.outgoing.remove(taken)
        guard sent == queue[first].count else { return }
        if endsWithOK, queue[first].capacity <= Self.spareBytesMax { swap(&spareBytes, &queue[first]) }
        queue[first] = []
        sent = 0
        first += 1
        if first == queue.count {
            queue.removeAll(keepingCapacity: true)
            first = 0
        }
    }

    /// Whether the owner waits for room and so much was sent that there may be some.
    var mayBeRelieved: Bool { awaitsRoom && bufferedBytes < Self.bufferedBytesMax / 4 }
}

/// What RST_STREAM says (RFC 9113 §7).
package enum ResetReason: UInt32 {
    /// The stream is not needed any more.
    case cancel = 8
    /// The client asks for too much.
    case enhanceYourCalm = 11
}

/// The connection under a stream.
protocol StreamCarrier: AnyObject {
    var peerCertificate: Bytes? { get }
    var hasInvalidPeerCertificate: Bool { get }
    /// Whether the connection takes more for this stream.
    func hasRoom(for stream: HTTPStream) -> Bool
    /// The stream's owner is to be told when there is room.
    func remember(waiting stream: HTTPStream)
    func start(_ stream: HTTPStream, status: Int, headers: [(name: String, value: String)])
    func startWithoutBody(
        _ stream: HTTPStream, status: Int, headers: [(name: String, value: String)])
    func outgoingChanged(_ stream: HTTPStream)
    func reset(_ stream: HTTPStream, _ reason: ResetReason)
    /// Of a connection that was upgraded.
    func setReading(_ isReading: Bool)
}

extension StreamCarrier {
    var hasInvalidPeerCertificate: Bool { false }

    /// Not upgraded, it reads on.
    func setReading(_ isReading: Bool) {}
}
