package import GatewayModel
package import NIOCore

/// A route with its requests: those that wait for a replica, and the load of those in flight.
package final class LiveRoute {
    package var balancer: RouteBalancer = RouteBalancer()
    var refused: Int = 0
    /// Finished requests by the first digit of their status. Those without a response come first.
    var responses: [Int] = Array(repeating: 0, count: 6)
    var logsRequests: Bool = false
    package internal(set) var observer: (any RouteObserver)?
    package internal(set) var handler: (any RouteHandler)?
    /// What is added to the responses of each revision.
    package var revisionFields: [String: [HeaderField]] = [:]
    package let pool: ReplicaPool
    package let peers: Peers
    package let loop: any EventLoop
    /// Has the gateway report now instead of at its next tick.
    package let reportSoon: () -> Void

    var permits: IdlePermits = IdlePermits()
    private(set) var active: Int = 0
    private var queue: ArraySlice<Exchange> = []
    private var isResumeDue: Bool = false
    /// Request-nanoseconds since the last tick.
    private var area: Double = 0
    private var lastChange: NIODeadline = .now()
    private var lastTick: NIODeadline = .now()
    private var average: Double = 0
    private var wasActive: Bool = false
    private var lastActive: Int64 = 0

    init(pool: ReplicaPool, peers: Peers, reportSoon: @escaping () -> Void) {
        self.pool = pool
        self.peers = peers
        loop = peers.loop
        self.reportSoon = reportSoon
    }

    func update(_ route: Route) {
        guard route != balancer.route else { return }
        balancer.update(route, others: observer?.update(route) ?? [])
        observer?.tick(isTimed: false)
        handler?.update(route)
        dispatchAll()
    }

    private func dispatchAll() {
        renewPermits()
        noteBacklog()
        let waiting: ArraySlice<Exchange> = queue
        queue = []
        for exchange in waiting { exchange.dispatch() }
        noteBacklog()
    }

    private func noteBacklog() {
        balancer.backlog.note(isWaiting: !queue.isEmpty, ready: balancer.route.replicas.count)
    }

    /// Ends a choice of the balancer.
    package func release(_ choice: RouteBalancer.Choice) {
        if balancer.release(choice) { reportSoon() }
        if !queue.isEmpty { resume() }
    }

    /// Offers replicas to the requests that wait, in their order.
    package func resume() {
        guard !queue.isEmpty || !permits.spare.isEmpty, !isResumeDue else { return }
        isResumeDue = true
        loop.assumeIsolated().execute {
            self.isResumeDue = false
            while self.queue.first?.takeReplica() == true {}
            self.releaseSparePermits()
            self.noteBacklog()
        }
    }

    /// Whether a new request must go behind those that wait for their turn.
    var hasLine: Bool { isResumeDue }

    /// - Returns: false if the queue is full.
    func enqueue(_ exchange: Exchange) -> Bool {
        let isLast: Bool = queue.last.map { $0.arrival <= exchange.arrival } ?? true
        guard queue.count < balancer.route.queueLimit || !isLast else { return false }
        // One that comes back from a busy replica keeps its place.
        let place: Int? = isLast ? nil : queue.firstIndex { $0.arrival > exchange.arrival }
        queue.insert(exchange, at: place ?? queue.endIndex)
        if balancer.route.replicas.isEmpty { noteBacklog() }
        // A line in front of busy replicas comes and goes all the time.
        if queue.count == 1, balancer.inFlight.isEmpty { reportSoon() }
        return true
    }

    func dequeue(_ exchange: Exchange) {
        guard queue.first !== exchange else { return queue.removeFirst(1) }
        queue.removeAll { $0 === exchange }
    }

    func changeActive(by count: Int, at now: NIODeadline) {
        area += Double(active) * Double((now - lastChange).nanoseconds)
        lastChange = now
        active += count
        if active > 0 { wasActive = true }
    }

    func tick(at now: NIODeadline) {
        balancer.tick()
        observer?.tick(isTimed: true)
        handler?.tick()
        dispatchAll()
        changeActive(by: 0, at: now)
        average = (average + area / Double(max(1, (now - lastTick).nanoseconds))) / 2
        (area, lastTick) = (0, now)
    }

    package func report(wallSeconds: Int64) -> RouteReport {
        if wasActive { lastActive = wallSeconds }
        wasActive = active > 0
        var report: RouteReport = RouteReport()
        report.revisions = balancer.revisions
        report.inFlight = (average * 10).rounded() / 10
        report.queued = queue.count
        report.refused = refused
        report.lastActive = lastActive
        report.findings = observer?.findings
        report.measures = handler?.measures
        return report
    }
}
