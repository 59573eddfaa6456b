internal import GatewayModel
package import NIOCore
internal import Transport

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
    /// How often a request goes back to the queue because every replica refused its connection.
    private static let roundsMax: Int = 10

    let arrival: NIODeadline
    private let route: LiveRoute
    private let filter: (any ExchangeFilter)?
    private var permit: Permit?
    private let port: String
    /// A constant, since a variable would be copied for each call that reads it.
    private let request: MessageHead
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
    private var outcome: FinishedRequest.Outcome = .abandoned
    private var isReported: Bool = false
    private var rounds: Int = 0
    private var overdue: Scheduled<Void>?
    private var isQueued: Bool = false
    private var start: NIODeadline
    private var queueDeadline: NIODeadline?
    private var timer: Scheduled<Void>?
    private var watchdog: BackendWatchdog?
    /// The response's body, while it is wanted for a comparison.
    private var response: ResponseCopy?

    /// Scraping a replica's metrics is not load on it.
    private let counts: Bool

    /// - Parameter body: the whole body, if it was read already.
    package init(
        _ request: MessageHead, from client: any MessageStream, to route: LiveRoute, port: String,
        body: ByteBuffer? = nil, filter: (any ExchangeFilter)? = nil
    ) {
        arrival = .now()
        start = arrival
        self.filter = filter
        self.client = client
        self.route = route
        self.port = port
        counts = port != "metrics" && route.observer?.isLoad(request) != false
        if counts, route.observer?.wantsResponses == true {
            var narrowed: MessageHead = request
            ResponseCopy.narrowEncodings(of: &narrowed)
            self.request = narrowed
            response = ResponseCopy()
        } else {
            self.request = request
        }
        if let body { (kept, keptBytes, requestTrailers) = ([body], body.readableBytes, []) }
    }

    package func begin() {
        if counts { route.changeActive(by: 1, at: start) }
        client?.onEvent = { self.fromClient($0) }
        if route.hasLine, counts { wait() } else { dispatch() }
    }

    // MARK: Finding a replica

    func dispatch() {
        isQueued = false
        if client != nil, !takeReplica() { wait() }
    }

    /// - Returns: false if there is none.
    func takeReplica() -> Bool {
        var steering: RouteBalancer.Steering =
            route.observer?.steering(for: request) ?? RouteBalancer.Steering()
        if let filter {
            (steering.ranking, steering.pinned) = (
                filter.rank(route.balancer.route.replicas), filter.pinnedReplica
            )
        }
        if let affinity = request.origin?.backend?.affinity, steering.pinned == nil {
            steering.pinned = affinity.replica(among: route.balancer.route.replicas)
        }
        let denied: [String] =
            request.origin?.hasPolicy != true
            ? [] : request.origin?.forbiddenReplicas(of: route.balancer.route, port: port) ?? []
        let excluded: [String] = denied.isEmpty ? avoided : avoided + denied
        guard let next = route.balancer.choose(port: port, avoiding: excluded, steering) else {
            // A replica that it may reach can be busy.
            let settings: Route = route.balancer.route
            let mayWait: Bool =
                (settings.concurrencyLimit ?? route.balancer.backlog.limit(of: settings)) != nil
                && denied.count < settings.replicas.count
            guard !denied.isEmpty, avoided.isEmpty, !mayWait else { return false }
            fail(403, RequestOrigin.refusal)
            return true
        }
        if isQueued { route.dequeue(self) }
        (choice, isQueued) = (next, false)
        guard counts, let limit = route.balancer.route.concurrencyLimit else {
            connect(to: next)
            return true
        }
        route.acquire(next.address, limit: limit) { permit in
            guard self.client != nil else { return permit?.release() ?? () }
            self.permit = permit
            guard permit == nil else { return self.connect(to: next) }
            self.releaseReplica()
            self.dispatch()
        }
        return true
    }

    private func connect(to next: RouteBalancer.Choice) {
        attempts += 1
        if attempts == 1 { startClock() }
        let backend: IngressBackend? = request.origin?.backend
        let usesHTTP2: Bool =
            request.isGRPC || (!request.isOpaque && route.balancer.route.http2Ports.contains(port))
            || (backend?.options.usesHTTP2 == true && request.upgrade == nil)
        let hasOthers: Bool = route.balancer.route.replicas.count > avoided.count + 1
        route.pool.open(next, usesHTTP2: usesHTTP2, isHurried: hasOthers, backend: backend) {
            result in
            switch result {
            case .success(let stream): self.attach(stream)
            case .failure(let error as TLSError):
                self.fail(502, "TLS to the backend failed: \(error)")
            case .failure(let error):
                self.route.balancer.noteUnreachable(next.address)
                // Waiting again makes sense only after a quick refusal.
                if case ChannelError.connectTimeout = error {
                    self.rounds = Self.roundsMax
                    if !hasOthers, let seconds = backend?.options.connectSeconds {
                        return self.fail(
                            504, "the backend exceeded proxy-connect-timeout (\(seconds) s)")
                    }
                }
                self.retry(avoiding: true, or: "cannot connect to the backend")
            }
        }
    }

    private func wait() {
        let settings: Route = route.balancer.route
        // The route may be about to lose the replicas that have refused.
        if !avoided.isEmpty, rounds < Self.roundsMax { (avoided, rounds) = ([], rounds + 1) }
        guard avoided.isEmpty, counts, route.enqueue(self) else {
            route.refused += 1
            let isFull: Bool = avoided.isEmpty && counts && settings.queueLimit > 0
            let unavailable: String =
                settings.replicas.isEmpty && attempts == 0
                ? "no replica is ready" : "no replica accepts connections on the target port"
            return fail(503, isFull ? "too many requests wait for a replica" : unavailable)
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
        if let choice { filter?.sent(to: choice) }
        stream.onEvent = { self.fromReplica($0) }
        if overdue == nil, counts, let choice,
            let timeout = route.observer?.timeout(for: request, at: choice.revision)
        {
            overdue = route.loop.assumeIsolated().scheduleTask(in: timeout) {
                guard self.status == nil, self.requestTrailers != nil else { return }
                self.report(.overdue, at: .now())
            }
        }
        // A weak reference would send every later retain of the exchange through a side table.
        stream.onInterim = { self.client?.send(interim: $0) }
        // Many small servers cannot read a chunked body.
        if requestTrailers?.isEmpty == true, request.hasBody, !request.isGRPC,
            !request.hasLength
        {
            var measured: MessageHead = request
            measured.fields.append(HeaderField("content-length", String(keptBytes)))
            stream.send(head: measured)
        } else {
            stream.send(head: request)
        }
        for piece in kept ?? [] { stream.send(body: piece) }
        trimKept()
        if let requestTrailers { stream.finish(trailers: requestTrailers) }
        client.setReading(requestTrailers != nil || stream.isWritable)
        if let backend = request.origin?.backend {
            watchdog = BackendWatchdog(backend.options, on: route.loop)
            watchdog?.watch({ self.awaited }, expire: { self.fail(504, $0) })
        }
    }

    private var awaited: BackendWatchdog.Wait {
        if client?.isWritable == false { return .client }
        if upstream?.isWritable == false { return .backendToRead }
        return requestTrailers == nil && status == nil ? .client : .backendToRespond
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
        watchdog?.cancel()
        upstream?.onEvent = nil
        upstream?.onInterim = nil
        upstream = nil
        permit?.release()
        permit = nil
        guard let released = choice else { return }
        choice = nil
        route.release(released)
    }

    // MARK: Relaying

    private func fromClient(_ event: StreamEvent) {
        watchdog?.noteProgress()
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
            // A client that did not finish its request says nothing about the replica.
            end(records: status != nil || (upstream != nil && requestTrailers != nil))
        }
    }

    private func fromReplica(_ event: StreamEvent) {
        watchdog?.noteProgress()
        guard let client else { return }
        switch event {
        case .head(var head):
            guard head.status != 101 || request.upgrade != nil else {
                return fail(502, "the backend switched protocols unasked")
            }
            status = head.status
            response?.begin(with: head)
            if kept == nil { request.origin?.body.release() }
            outcome = FinishedRequest.Outcome(of: head)
            if let choice, let fields = route.revisionFields[choice.revision] {
                head.fields = head.fields.isEmpty ? fields : head.fields + fields
            }
            if let choice,
                let cookie = request.origin?.backend?.affinity?.cookie(for: choice.address)
            {
                head.fields.append(cookie)
            }
            filter?.edit(response: &head)
            client.send(head: head)
        case .body(let piece):
            if request.isOpaque { (status, outcome) = (200, .success) }
            response?.append(piece)
            client.send(body: filter?.pass(piece) ?? piece)
            if !client.isWritable { upstream?.setReading(false) }
        case .end(let trailers):
            outcome.take(trailers: trailers)
            if requestTrailers == nil { upstream?.abort() }
            if let filter { client.send(body: filter.pass(nil)) }
            client.finish(trailers: trailers)
            end(records: true)
        case .writable: client.setReading(true)
        case .broken(let wasRefused):
            // A safe method may be repeated when a kept-alive connection turns out to be closed.
            let isStale: Bool =
                (upstream as? HTTP1Link)?.isReused == true
                && ["GET", "HEAD", "OPTIONS"].contains(request.method)
            let message: String = "the backend closed the connection"
            if wasRefused || isStale {
                retry(avoiding: false, or: message)
            } else {
                fail(502, message)
            }
        }
    }

    private func fail(_ code: Int, _ message: String) {
        guard let client else { return }
        upstream?.abort()
        let text: String = "\(route.balancer.route.name): \(message)"
        if status == nil, let filter {
            filter.refuse(on: client, status: code, text)
        } else if status == nil {
            client.refuse(request, status: code, text)
        } else if request.isGRPC {
            client.finish(trailers: grpcStatus(code, text))
        } else {
            client.abort()
        }
        (outcome, response, status) = (.serverError, nil, status ?? code)
        end(records: true)
    }

    private func end(records: Bool) {
        guard let client else { return }
        self.client = nil
        client.onEvent = nil
        client.setReading(true)
        timer?.cancel()
        overdue?.cancel()
        (timer, overdue) = (nil, nil)
        if isQueued { route.dequeue(self) }
        let now: NIODeadline = .now()
        if counts { route.changeActive(by: -1, at: now) }
        filter?.end()
        route.responses[min(max(0, (status ?? 0) / 100), 5)] += 1
        if let host = request.origin?.host, status != nil || records && now - start > .seconds(1) {
            // A response that broke off, or ended with an error of gRPC, has failed whatever its status.
            let isBroken: Bool = outcome == .serverError && status ?? 0 < 500
            host.note(
                isBroken ? 502 : status ?? 0, for: request, from: route,
                microseconds: (now - arrival).nanoseconds / 1_000)
        }
        if route.logsRequests, request.origin?.ingressPort != nil {
            IngressTraffic.log(
                request, to: route.balancer.route, status: status,
                microseconds: (now - arrival).nanoseconds / 1_000)
        }
        // A request that still waits for its permit says nothing about the replica.
        if records, counts, attempts > 0 { report(outcome, at: now) }
        releaseReplica()
    }

    private func report(_ outcome: FinishedRequest.Outcome, at now: NIODeadline) {
        guard let choice else { return }
        let elapsed: Int = Int((now - start).nanoseconds / 1_000)
        let wasOutlier: Bool = route.balancer.outliers.isEjected(choice.address)
        if outcome != .overdue, outcome != .abandoned {
            route.balancer.record(choice, isError: outcome == .serverError, microseconds: elapsed)
        } else if outcome == .abandoned {
            route.balancer.noteUnanswered(choice, microseconds: elapsed)
        }
        guard !isReported, let observer = route.observer else { return }
        isReported = true
        var finished: FinishedRequest = FinishedRequest(
            head: request, port: port, revision: choice.revision,
            body: requestTrailers == nil ? nil : kept, status: status,
            response: outcome == .overdue ? nil : response?.bytes, outcome: outcome,
            microseconds: elapsed)
        finished.isResponseWhole = response?.isWhole != false
        if outcome == .serverError || outcome == .abandoned {
            finished.isOutlier = route.balancer.outliers.isEjected(choice.address)
            finished.hasEjected = finished.isOutlier && !wasOutlier
        }
        observer.finished(finished)
    }
}
