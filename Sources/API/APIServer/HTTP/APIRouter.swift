internal import Authorization
internal import NIOCore
internal import Primitives
internal import ResourceModel
internal import Transport

/// Takes requests from the connections and puts them in line for the tasks that answer them.
/// Belongs to the event loop.
package final class APIRouter: StreamRouter {
    /// Requests that administrators, who never queue, may have in flight, watches not counted; more
    /// are told to come again (429). Each component has as many of its own. `RequestMemory` bounds those of all clients.
    static let inFlightMax = 400
    /// Clients that may talk to processes at a time; more are told the same.
    static let conversationsMax = 400

    /// Bytes of bodies that are kept for one connection, also of those that are still to end; more
    /// are told the same.
    static let bodyBytesMax = 64 << 20

    /// The requests, in order. Bounded by the number in flight.
    package let incoming: AsyncStream<Exchange>
    private let line: AsyncStream<Exchange>.Continuation
    private let loop: any EventLoop
    private let authentication: Authentication
    /// Requests that are to be answered yet.
    private(set) var inFlight = 0
    let memory: RequestMemory
    private var exemptInFlight: [SharedBudget.Client: Int] = [:]
    private var conversations: SharedBudget = SharedBudget(capacity: APIRouter.conversationsMax)
    /// Bytes of bodies that are kept, for each connection that has any.
    private var bodyBytes: [ObjectIdentifier: Int] = [:]
    private var isStopping = false
    var notesSources: Bool = false

    init(loop: any EventLoop, authentication: Authentication) {
        self.loop = loop
        self.authentication = authentication
        memory = RequestMemory(loop: loop)
        (incoming, line) = AsyncStream.makeStream(
            bufferingPolicy: .bufferingOldest(RequestMemory.bytesMax / RequestMemory.requestBytes))
    }

    func accept(_ stream: HTTPStream) {
        do throws(MalformedTarget) {
            var request = try HTTPRequest(stream.head, peerCertificate: stream.peerCertificate)
            if notesSources || request.segments.first == "keelson" {
                request.sourceAddress = stream.remoteIP
            }
            request.hasInvalidCertificate = stream.hasInvalidPeerCertificate
            request.sender = authentication.user(of: request)
            let inlet = RequestInlet(stream: stream, request: request, router: self)
            stream.receiver = inlet
            inlet.countHead()
        } catch {
            refuse(stream, .badRequest("the address is not percent-encoded UTF-8"))
        }
    }

    /// Whether the client has authenticated, or may do so with a key that is still to be fetched.
    func knowsClient(of request: HTTPRequest) -> Bool {
        request.sender?.groups.contains(UserInfo.authenticatedGroup)
            ?? (request.bearerToken.flatMap(authentication.provider(of:)) != nil)
    }

    /// Counts bytes of a body that are to be kept for a connection; answers whether they may be.
    func keepBody(_ bytes: Int, of connection: ObjectIdentifier) -> Bool {
        guard bytes > 0 else { return true }
        let sum = bodyBytes[connection, default: 0] + bytes
        guard sum <= Self.bodyBytesMax else { return false }
        bodyBytes[connection] = sum
        return true
    }

    /// Bytes of a body are no longer kept.
    func dropBody(_ bytes: Int, of connection: ObjectIdentifier) {
        let rest = bodyBytes[connection, default: 0] - bytes
        bodyBytes[connection] = rest > 0 ? rest : nil
    }

    /// Puts a complete request in line; answers whether it did.
    func deliver(_ request: HTTPRequest, from inlet: RequestInlet) -> Bool {
        guard !isStopping else {
            refuse(inlet.stream, .stopping)
            return false
        }
        guard exemptInFlight[inlet.client, default: 0] < Self.inFlightMax else {
            refuse(inlet.stream, .busy)
            return false
        }
        let exchange = Exchange(
            request: request, loop: loop, inlet: NIOLoopBound(inlet, eventLoop: loop))
        // The line ends by itself when the task that takes from it is cancelled.
        guard case .enqueued = line.yield(exchange) else {
            refuse(inlet.stream, .stopping)
            return false
        }
        inFlight += 1
        if inlet.client.isExempt { exemptInFlight[inlet.client, default: 0] += 1 }
        return true
    }

    /// A request in flight is answered, or its client gone.
    func finished(_ client: SharedBudget.Client) {
        if client.isExempt { exemptInFlight[client, default: 0] -= 1 }
        inFlight -= 1
    }

    /// A client is about to talk to a process.
    func beginConversation(of client: SharedBudget.Client) throws(APIFailure) {
        guard conversations.take(1, for: client) else { throw .busy }
    }

    /// One that did talks no more.
    func endConversation(of client: SharedBudget.Client) {
        conversations.release(1, of: client)
    }

    /// Answers without asking anybody.
    func refuse(_ stream: HTTPStream, _ failure: APIFailure) {
        let answer = Answer(failure)
        stream.respond(
            status: answer.status,
            headers: answer.headers + [
                ("content-type", answer.contentType),
                ("content-length", String(answer.body.count)),
            ], body: answer.body)
    }

    /// Lets no more requests in; the line ends behind those that wait.
    func stop() {
        isStopping = true
        line.finish()
    }
}
