internal import Authorization
internal import NIOCore
internal import Primitives
package import ResourceModel
package import Transport
internal import VolumeProtocol

/// Collects a request and hands it over once it is complete. Belongs to the connection's event
/// loop.
///
/// SAFETY: the bytes that the connection shows are copied during the call.
package final class RequestInlet: StreamReceiver {
    /// Bytes of a body, as sent and unpacked (as in Kubernetes).
    static let bodyBytesMax = 3 << 20
    /// Bytes of the request line and the headers (as in Kubernetes).
    package static let headBytesMax = 1 << 20
    /// A client that reads nothing of a streamed response for so long loses it.
    private static let stallTimeout = TimeAmount.seconds(60)
    private static let methodsWithBody = ["POST", "PUT", "PATCH", "DELETE"]

    package let stream: HTTPStream
    let client: SharedBudget.Client
    private unowned let router: APIRouter
    private var request: HTTPRequest
    private var body: Bytes = []
    private let connection: ObjectIdentifier
    /// Bytes of the body that are counted for the connection, until the request is answered.
    private var keptBytes = 0
    /// What the request holds of `RequestMemory`.
    private var heldBytes: Int = 0
    /// Counted as a request in flight.
    private var isCounted = false
    /// The task that streams the response, while it waits for the client to read.
    private var stalled: (room: EventLoopPromise<Bool>, timeout: Scheduled<Void>)?
    /// A stranger may do nothing that takes a body. Theirs are not kept: on a thousand streams
    /// that never end they would fill memory. Neither are those of mere questions, which nobody
    /// looks at: they would stay for as long as a log is followed or a command talked to.
    private lazy var keepsBody =
        RequestInlet.methodsWithBody.contains(request.method) && router.knowsClient(of: request)

    init(stream: HTTPStream, request: HTTPRequest, router: APIRouter) {
        self.stream = stream
        self.request = request
        self.router = router
        connection = stream.connection
        client = SharedBudget.Client(request.sender)
    }

    // SAFETY: the bytes are valid for the time of the call, and copied.
    package func received(_ bytes: UnsafeRawBufferPointer) {
        guard !stream.isStarted, keepsBody else { return }
        let limit = request.isVolumeFile ? VolumeKeys.fileBytesMax : Self.bodyBytesMax
        guard body.count + bytes.count <= limit else {
            refuse(.bodyTooLarge)
            return
        }
        guard keep(bytes.count) else { return }
        unsafe body.append(contentsOf: bytes)
    }

    package func requestEnded() {
        guard !stream.isStarted else { return }
        request.body = body
        body = []
        if request.header("content-encoding") == "gzip", !request.body.isEmpty {
            do throws(GZIP.Failure) {
                request.body = try GZIP.unpack(request.body[...], bytesMax: Self.bodyBytesMax)
            } catch {
                refuse(error == .tooLarge ? .bodyTooLarge : .badRequest("the body is not valid gzip"))
                return
            }
            guard keep(max(0, request.body.count - keptBytes)) else { return }
        }
        let decodedBytes: Int = request.decodedBodyBytes * (RequestMemory.bodyFactor - 1)
        guard reserve(RequestMemory.requestBytes + decodedBytes) else { return refuse(.busy) }
        isCounted = router.deliver(request, from: self)
        if !isCounted { dropBody() }
    }

    /// A request in flight stays so until its task is done with it.
    package func cancelled() {
        if !isCounted { dropBody() }
        resume()
    }

    package func becameWritable() {
        resume()
    }

    /// Counts a large head like a body: a connection may have a thousand of them open.
    func countHead() {
        let bytes = request.headers.reduce(stream.head.target.utf8.count) {
            $0 + $1.name.utf8.count + $1.value.utf8.count + 32
        }
        if bytes > 16 << 10 { _ = keep(bytes) }
    }

    /// Takes memory until the request has ended; false if its client may have no more.
    func reserve(_ bytes: Int) -> Bool {
        guard router.memory.take(bytes, for: client) else { return false }
        heldBytes += bytes
        return true
    }

    /// Sends a part of a successful response. The result comes once there is room for the next; it
    /// is false after the last part, and if the client has gone.
    func send(
        _ part: Bytes, headers: [(name: String, value: String)], isLast: Bool,
        on loop: any EventLoop
    ) -> EventLoopFuture<Bool> {
        stream.start(status: 200, headers: headers)
        stream.send(part)
        if isLast || stream.isGone {
            let held: Int = exchange(&heldBytes, with: 0)
            release()
            stream.finish()
            router.memory.release(held, of: client, afterSending: stream)
            return loop.makeSucceededFuture(false)
        }
        if stream.isWritable { return loop.makeSucceededFuture(true) }
        let room = loop.makePromise(of: Bool.self)
        let timeout = loop.assumeIsolated().scheduleTask(in: Self.stallTimeout) { self.abandon() }
        stalled = (room, timeout)
        return room.futureResult
    }

    /// Breaks off a streamed response, so that the client does not take it for complete.
    func abandon() {
        guard !stream.isFinished else { return }
        stream.reset()
        resume()
    }

    /// Ends a streamed response that its task gives up.
    func fail() {
        abandon()
        release()
    }

    private func resume() {
        guard let (room, timeout) = stalled else { return }
        stalled = nil
        timeout.cancel()
        if stream.isGone { release() }
        room.succeed(!stream.isGone)
    }

    /// Sends the whole answer.
    func finish(_ answer: Answer) {
        release()
        guard !stream.isStarted else { return }
        let bytes: Int = answer.body.count > RequestMemory.requestBytes ? answer.body.count : 0
        guard bytes == 0 || router.memory.take(bytes, for: client) else {
            // A write has happened, which a 429 would deny.
            return Self.methodsWithBody.contains(request.method)
                ? stream.reset() : router.refuse(stream, .busy)
        }
        defer { if bytes > 0 { router.memory.release(bytes, of: client, afterSending: stream) } }
        var headers = answer.headers
        headers.append(("content-type", answer.contentType))
        headers.append(("content-length", String(answer.body.count)))
        if request.method == "HEAD" || answer.body.isEmpty {
            stream.finishWithoutBody(status: answer.status, headers: headers)
            return
        }
        stream.respond(status: answer.status, headers: headers, body: answer.body)
    }

    /// Somebody else will write the answer: the request is no longer in flight. Answers whether
    /// there is still a client.
    package func handOver(to receiver: any StreamReceiver) -> Bool {
        release()
        guard !stream.isGone, !stream.isStarted else { return false }
        stream.receiver = receiver
        return true
    }

    /// Has the stream taken over for a conversation, until `conversationEnded`: the request is no
    /// longer in flight. Nil if the client has gone.
    /// - Throws: if there are too many conversations.
    package func converse<Owner>(_ take: (HTTPStream) -> Owner) throws(APIFailure) -> Owner? {
        guard !stream.isGone, !stream.isStarted else {
            release()
            return nil
        }
        try router.beginConversation(of: client)
        release()
        return take(stream)
    }

    /// Makes room for another conversation.
    package func conversationEnded() {
        router.endConversation(of: client)
    }

    /// Has more bytes of the body counted; refuses the request where its connection has too many.
    private func keep(_ bytes: Int) -> Bool {
        guard router.keepBody(bytes, of: connection) else {
            refuse(.busy)
            return false
        }
        keptBytes += bytes
        guard reserve(bytes) else {
            refuse(.busy)
            return false
        }
        return true
    }

    private func refuse(_ failure: APIFailure) {
        dropBody()
        router.refuse(stream, failure)
    }

    private func dropBody() {
        body = []
        if heldBytes > 0 { router.memory.release(exchange(&heldBytes, with: 0), of: client) }
        guard keptBytes > 0 else { return }
        router.dropBody(keptBytes, of: connection)
        keptBytes = 0
    }

    private func release() {
        guard isCounted else { return }
        isCounted = false
        dropBody()
        router.finished(client)
    }
}
