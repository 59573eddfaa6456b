internal import Gateway
internal import GatewayModel
internal import ModelRouting
internal import NIOCore

/// A copy of a finished request for the candidate. Its response is compared and dropped.
final class ShadowRequest {
    private static let defaultTimeoutSeconds: Int = 60

    private let route: LiveRoute
    private let observer: TrialObserver
    private let expected: (status: Int, body: [UInt8])
    private let start: NIODeadline = .now()
    private var choice: RouteBalancer.Choice?
    private var stream: (any MessageStream)?
    private var timer: Scheduled<Void>?
    private var status: Int = 0
    private var isError: Bool = false
    private var body: [UInt8] = []

    init(_ route: LiveRoute, for observer: TrialObserver, expecting status: Int, _ body: [UInt8]) {
        (self.route, self.observer) = (route, observer)
        expected = (status, body)
    }

    func send(_ request: MessageHead, body: [ByteBuffer], port: String, to choice: RouteBalancer.Choice) {
        self.choice = choice
        let settings: Route = route.balancer.route
        let seconds: Int = settings.timeoutSeconds ?? Self.defaultTimeoutSeconds
        timer = route.loop.assumeIsolated().scheduleTask(in: .seconds(Int64(seconds))) {
            self.stream?.abort()
            self.end(isComplete: false)
        }
        var copy: MessageHead = request
        copy.fields.append(HeaderField("x-keelson-shadow", "true"))
        route.pool.open(choice, usesHTTP2: request.isGRPC || settings.http2Ports.contains(port)) {
            guard case .success(let stream) = $0 else { return self.end(isComplete: false) }
            guard self.choice != nil else { return stream.abort() }
            self.stream = stream
            stream.onEvent = { event in self.take(event) }
            stream.send(head: copy)
            for piece in body { stream.send(body: piece) }
            stream.finish(trailers: [])
        }
    }

    private func take(_ event: StreamEvent) {
        switch event {
        case .head(let head):
            status = head.status
            isError = status >= 500 || Exchange.isGRPCError(head.fields)
        case .body(let piece):
            if body.count <= Exchange.keptBytesMax { body += piece.readableBytesView }
        case .end(let trailers):
            if Exchange.isGRPCError(trailers) { isError = true }
            end(isComplete: true)
        case .broken: end(isComplete: false)
        case .writable: break
        }
    }

    private func end(isComplete: Bool) {
        guard let choice else { return }
        self.choice = nil
        timer?.cancel()
        stream?.onEvent = nil
        (timer, stream) = (nil, nil)
        if isComplete {
            observer.judge?.recordComparison(
                agrees: status == expected.status
                    && JSONMembers.prediction(in: body) == JSONMembers.prediction(in: expected.body)
            )
        }
        observer.record(
            choice.revision, isError: isError || !isComplete,
            microseconds: Int((NIODeadline.now() - start).nanoseconds / 1_000))
        if route.balancer.release(choice) { route.reportSoon() }
    }
}
