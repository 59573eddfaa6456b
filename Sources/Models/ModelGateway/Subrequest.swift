internal import Gateway
internal import GatewayModel
internal import NIOCore

/// A request of the gateway's own: a shadow, a replay, a check, a scrape or a webhook's. No client
/// sees its response.
final class Subrequest {
    struct Result {
        var outcome: FinishedRequest.Outcome = .serverError
        var status: Int = 0
        var response = ResponseCopy()
        var isConnected: Bool = false
        var isComplete: Bool = false
        var microseconds: Int = 0

        var body: [UInt8] { response.bytes ?? [] }
    }

    private static let defaultTimeoutSeconds: Int = 60

    private let route: LiveRoute
    private let choice: RouteBalancer.Choice
    private var start: NIODeadline = .now()
    private var isChosen: Bool = false
    private var permit: Permit?
    private var done: ((Result) -> Void)?
    private var stream: (any MessageStream)?
    private var timer: Scheduled<Void>?
    private var result: Result = Result()

    init(_ route: LiveRoute, to choice: RouteBalancer.Choice, done: @escaping (Result) -> Void) {
        (self.route, self.choice, self.done) = (route, choice, done)
    }

    /// Sends it to a choice of the balancer, within that replica's concurrency limit.
    /// - Parameter headWithin: if given, only the response's head is waited for, and for so long.
    func send(
        _ request: MessageHead, body: [ByteBuffer], port: String, headWithin: TimeAmount? = nil
    ) {
        let settings: Route = route.balancer.route
        let seconds: Int =
            settings.timeoutSeconds.flatMap { $0 > 0 ? $0 : nil } ?? Self.defaultTimeoutSeconds
        var copy: MessageHead = request
        copy.fields.append(HeaderField("x-keelson-shadow", "true"))
        func go() {
            transmit(
                copy, body: body, usesHTTP2: request.isGRPC || settings.http2Ports.contains(port),
                within: headWithin ?? .seconds(Int64(seconds)), endsWithHead: headWithin != nil)
        }
        isChosen = true
        permit = route.permit(for: choice) { isGranted in
            if isGranted { go() } else { self.end() }
        }
        if permit == nil { go() }
    }

    /// Sends it to an address that the balancer has not chosen.
    func call(_ request: MessageHead, body: [ByteBuffer], timeoutSeconds: Int) {
        transmit(
            request, body: body, usesHTTP2: false, within: .seconds(Int64(timeoutSeconds)),
            endsWithHead: false)
    }

    private func transmit(
        _ request: MessageHead, body: [ByteBuffer], usesHTTP2: Bool, within time: TimeAmount,
        endsWithHead: Bool
    ) {
        start = .now()
        timer = route.loop.assumeIsolated().scheduleTask(in: time) { self.end() }
        route.pool.open(choice, usesHTTP2: usesHTTP2) {
            guard case .success(let stream) = $0 else { return self.end() }
            guard self.done != nil else { return stream.abort() }
            (self.stream, self.result.isConnected) = (stream, true)
            stream.onEvent = { self.take($0, endsWithHead: endsWithHead) }
            stream.send(head: request)
            for piece in body { stream.send(body: piece) }
            stream.finish(trailers: [])
        }
    }

    private func take(_ event: StreamEvent, endsWithHead: Bool) {
        switch event {
        case .head(let head):
            (result.status, result.outcome) = (head.status, FinishedRequest.Outcome(of: head))
            result.response.begin(with: head)
            if endsWithHead { end(keepsOutcome: true) }
        case .body(let piece): result.response.append(piece)
        case .end(let trailers):
            result.outcome.take(trailers: trailers)
            result.isComplete = true
            end(keepsOutcome: true)
        case .broken: end()
        case .writable: break
        }
    }

    private func end(keepsOutcome: Bool = false) {
        guard let done else { return }
        timer?.cancel()
        stream?.onEvent = nil
        if !result.isComplete { stream?.abort() }
        (self.done, timer, stream) = (nil, nil, nil)
        if !keepsOutcome { result.outcome = .serverError }
        result.microseconds = Int((NIODeadline.now() - start).nanoseconds / 1_000)
        permit?.release()
        if isChosen { route.release(choice) }
        done(result)
    }
}
