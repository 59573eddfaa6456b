package import GatewayModel
package import NIOCore

/// A route with its requests: those that wait for a replica, and the load of those in flight.
package final class LiveRoute {
    package var balancer: RouteBalancer = RouteBalancer()
    var refused: Int = 0
    package internal(set) var observer: (any RouteObserver)?
    /// What is added to the responses of each revision.
    package var revisionFields: [String: HeaderField] = [:]
    package let pool: ReplicaPool
    package let loop: any EventLoop
    /// Has the gateway report now instead of at its next tick.
    package let reportSoon: () -> Void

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

    init(pool: ReplicaPool, loop: any EventLoop, reportSoon: @escaping () -> Void) {
        self.pool = pool
        self.loop = loop
        self.reportSoon = reportSoon
    }

    func update(_ route: Route) {
        guard route != balancer.route else { return }
        balancer.update(route, others: observer?.update(route) ?? [])
        observer?.tick(isTimed: false)
        dispatchAll()
    }

    private func dispatchAll() {
        let waiting: ArraySlice<Exchange> = queue
        queue = []
        for exchange in waiting { exchange.dispatch() }
    }

    /// Ends a choice of the balancer.
    package func release(_ choice: RouteBalancer.Choice) {
        if balancer.release(choice) { reportSoon() }
        if balancer.route.concurrencyLimit != nil { resume() }
    }

    /// Offers replicas to the requests that wait, in their order.
    package func resume() {
        guard !queue.isEmpty, !isResumeDue else { return }
        isResumeDue = true
        loop.assumeIsolated().execute {
            self.isResumeDue = false
            while self.queue.first?.takeReplica() == true {}
        }
    }

    /// Whether a new request must go behind those that wait for their turn.
    var hasLine: Bool { isResumeDue }

    /// - Returns: false if the queue is full.
    func enqueue(_ exchange: Exchange) -> Bool {
        guard queue.count < balancer.route.queueLimit else { return false }
        queue.append(exchange)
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
        return report
    }
}
