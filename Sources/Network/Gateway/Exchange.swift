internal import GatewayModel
package import NIOCore

/// One request on its way to a replica, and the response on its way back.
///
/// Each side is read only while the other can be written. A request goes to another replica only
/// if the first certainly did not process it: the connection failed, or HTTP/2 refused the stream.
package final class Exchange {
    /// A body up to this size is kept for a retry or a shadow request.
    package static let keptBytesMax: Int = 1 << 20
    /// What a request reads ahead while it has no replica.
    private static let waitingBytesMax: Int = 64 << 10
    private static let attemptsMax: Int = 4
    /// UNKNOWN, DEADLINE_EXCEEDED, UNIMPLEMENTED, INTERNAL, UNAVAILABLE, DATA_LOSS.
    private static let grpcErrors: Set<String> = ["2", "4", "12", "13", "14", "15"]

    private let route: LiveRoute
    private let port: String
    private var request: MessageHead
    private var client: (any MessageStream)?
    private var upstream: (any MessageStream)?
    private var choice: RouteBalancer.Choice?
    private var avoided: [String] = []
    private var attempts: Int = 0
    /// The request's body so far; nil once it has been sent and is too large to keep.
    private var kept: [ByteBuffer]? = []
    private var keptBytes: Int = 0
    /// Nil until the request has ended.
    private var requestTrailers: [HeaderField]?
    private var status: Int?
    private var isError: Bool = false
    private var isQueued: Bool = false
    private var start: NIODeadline = .now()
    private var queueDeadline: NIODeadline?
    private var timer: Scheduled<Void>?
    /// The response's body, while it is wanted for a comparison.
    private var response: [UInt8]?

    /// Scraping a replica's metrics is not load on it.
    private let counts: Bool

    /// - Parameter body: the whole body, if it was read already.
    package init(
        _ request: MessageHead, from client: any MessageStream, to route: LiveRoute, port: String,
        body: ByteBuffer? = nil
    ) {
        self.request = request
        self.client = client
        self.route = route
        self.port = port
        counts = port != "metrics"
        if let body { (kept, keptBytes, requestTrailers) = ([body], body.readableBytes, []) }
    }

    package func begin() {
        if counts { route.changeActive(by: 1, at: start) }
        if route.observer?.wantsResponses == true, counts { response = [] }
        client?.onEvent = { self.fromClient($0) }
        dispatch()
    }

    // MARK: Finding a replica

    func dispatch() {
        isQueued = false
        guard client != nil else { return }
        let steering: RouteBalancer.Steering = route.observer?.steering ?? RouteBalancer.Steering()
        let denied: [String] =
            request.origin?.forbiddenReplicas(of: route.balancer.route, port: port) ?? []
        guard let next = route.balancer.choose(port: port, avoiding: avoided + denied, steering)
        else {
            return denied.isEmpty || !avoided.isEmpty ? wait() : fail(403, RequestOrigin.refusal)
        }
        choice = next
        attempts += 1
        if attempts == 1 { startClock() }
        let usesHTTP2: Bool =
            request.isGRPC || (!request.isOpaque && route.balancer.route.http2Ports.contains(port))
        route.pool.open(next, usesHTTP2: usesHTTP2) { result in
            switch result {
            case .success(let stream): self.attach(stream)
            case .failure: self.retry(avoiding: true, or: "cannot connect to the model server")
            }
        }
    }

    private func wait() {
        let settings: Route = route.balancer.route
        guard avoided.isEmpty, counts, route.enqueue(self) else {
            route.refused += 1
            let isFull: Bool = avoided.isEmpty && counts && settings.queueLimit > 0
            return fail(
                503, isFull ? "too many requests wait for a replica" : "no replica is ready")
        }
        isQueued = true
        guard queueDeadline == nil || attempts > 0 else { return }
        attempts = 0
        let deadline: NIODeadline = queueDeadline ?? .now() + .seconds(Int64(settings.queueSeconds))
        queueDeadline = deadline
        timer?.cancel()
        timer = route.loop.assumeIsolated().scheduleTask(deadline: deadline) {
            self.route.refused += 1
            self.fail(503, "no replica became ready within \(settings.queueSeconds) seconds")
        }
    }

    /// Time in the queue counts neither for the timeout nor as the revision's latency.
    private func startClock() {
        timer?.cancel()
        if queueDeadline != nil { start = .now() }
        guard let seconds = route.balancer.route.timeoutSeconds, seconds > 0, !request.isOpaque,
            request.upgrade == nil
        else { return }
        timer = route.loop.assumeIsolated().scheduleTask(in: .seconds(Int64(seconds))) {
            self.fail(504, "the request exceeded timeoutSeconds (\(seconds))")
        }
    }

    private func attach(_ stream: any MessageStream) {
        guard let client else { return stream.abort() }
        upstream = stream
        stream.onEvent = { self.fromReplica($0) }
        stream.onInterim = { [weak self] in self?.client?.send(interim: $0) }
        // Many small servers cannot read a chunked body.
        if requestTrailers?.isEmpty == true, request.hasBody, !request.isGRPC,
            !request.hasLength
        {
            request.fields.append(HeaderField("content-length", String(keptBytes)))
        }
        stream.send(head: request)
        for piece in kept ?? [] { stream.send(body: piece) }
        trimKept()
        if let requestTrailers { stream.finish(trailers: requestTrailers) }
        client.setReading(requestTrailers != nil || stream.isWritable)
    }

    private func trimKept() {
        guard let count = kept?.count else { return }
        // However small a piece is, it holds a read buffer.
        let bytes: Int = keptBytes + max(0, count - 1) * 2_048
        if keptBytes > Self.keptBytesMax || request.origin?.body.keep(bytes) == false { kept = nil }
    }

    private func retry(avoiding avoids: Bool, or message: String) {
        guard client != nil else { return }
        guard kept != nil, status == nil, attempts < Self.attemptsMax, let failed = choice else {
            return fail(502, message)
        }
        if avoids { avoided.append(failed.address) }
        releaseReplica()
        dispatch()
    }

    private func releaseReplica() {
        upstream?.onEvent = nil
        upstream = nil
        if let choice, route.balancer.release(choice) { route.reportSoon() }
        choice = nil
    }

    // MARK: Relaying

    private func fromClient(_ event: StreamEvent) {
        switch event {
        case .head: break
        case .body(let piece):
            keptBytes += piece.readableBytes
            kept?.append(piece)
            guard let upstream else {
                if keptBytes > Self.waitingBytesMax { client?.setReading(false) }
                return
            }
            trimKept()
            upstream.send(body: piece)
            if !upstream.isWritable { client?.setReading(false) }
        case .end(let trailers):
            requestTrailers = trailers
            upstream?.finish(trailers: trailers)
        case .writable: upstream?.setReading(true)
        case .broken:
            upstream?.abort()
            response = nil
            end(records: isError)
        }
    }

    private func fromReplica(_ event: StreamEvent) {
        guard let client else { return }
        switch event {
        case .head(let head):
            guard head.status != 101 || request.upgrade != nil else {
                return fail(502, "the model server switched protocols unasked")
            }
            status = head.status
            if kept == nil { request.origin?.body.release() }
            isError = head.status >= 500 || Self.isGRPCError(head.fields)
            client.send(head: head)
        case .body(let piece):
            if request.isOpaque { status = 200 }
            response?.append(contentsOf: piece.readableBytesView)
            if response?.count ?? 0 > Self.keptBytesMax { response = nil }
            client.send(body: piece)
            if !client.isWritable { upstream?.setReading(false) }
        case .end(let trailers):
            if Self.isGRPCError(trailers) { isError = true }
            if requestTrailers == nil { upstream?.abort() }
            client.finish(trailers: trailers)
            end(records: true)
        case .writable: client.setReading(true)
        case .broken(let wasRefused):
            // A safe method may be repeated when a kept-alive connection turns out to be closed.
            let isStale: Bool =
                (upstream as? HTTP1Link)?.isReused == true
                && ["GET", "HEAD", "OPTIONS"].contains(request.method)
            let message: String = "the model server closed the connection"
            if wasRefused || isStale {
                retry(avoiding: false, or: message)
            } else {
                fail(502, message)
            }
        }
    }

    package static func isGRPCError(_ fields: [HeaderField]) -> Bool {
        fields.contains { $0.name == "grpc-status" && Self.grpcErrors.contains($0.text) }
    }

    private func fail(_ code: Int, _ message: String) {
        guard let client else { return }
        upstream?.abort()
        let text: String = "\(route.balancer.route.name): \(message)"
        if status == nil {
            client.refuse(request, status: code, text)
        } else if request.isGRPC {
            client.finish(trailers: grpcStatus(code, text))
        } else {
            client.abort()
        }
        (isError, response) = (true, nil)
        end(records: true)
    }

    private func end(records: Bool) {
        guard let client else { return }
        self.client = nil
        client.onEvent = nil
        client.setReading(true)
        timer?.cancel()
        timer = nil
        if isQueued { route.dequeue(self) }
        let now: NIODeadline = .now()
        if counts { route.changeActive(by: -1, at: now) }
        if records, counts, let choice {
            let elapsed: Int = Int((now - start).nanoseconds / 1_000)
            route.balancer.record(choice.revision, isError: isError, microseconds: elapsed)
            route.observer?.finished(
                FinishedRequest(
                    head: request, port: port, revision: choice.revision,
                    body: requestTrailers == nil ? nil : kept, status: status, response: response,
                    isError: isError, microseconds: elapsed))
        }
        releaseReplica()
    }
}
