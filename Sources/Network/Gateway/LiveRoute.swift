package import GatewayModel
package import NIOCore

/// A route with its requests: those that wait for a replica, and the load of those in flight.
package final class LiveRoute {
    package var balancer: RouteBalancer = RouteBalancer()
    var refused: Int = 0
    var observer: (any RouteObserver)?
    package let pool: ReplicaPool
    package let loop: any EventLoop
    /// Has the gateway report now instead of at its next tick.
    package let reportSoon: () -> Void

    private(set) var active: Int = 0
    private var queue: [Exchange] = []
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
        let waiting: [Exchange] = queue
        queue = []
        for exchange in waiting { exchange.dispatch() }
    }

    /// - Returns: false if the queue is full.
    func enqueue(_ exchange: Exchange) -> Bool {
        guard queue.count < balancer.route.queueLimit else { return false }
        queue.append(exchange)
        if queue.count == 1 { reportSoon() }
        return true
    }

    func dequeue(_ exchange: Exchange) {
        queue.removeAll { $0 === exchange }
    }

    func changeActive(by count: Int, at now: NIODeadline) {
        area += Double(active) * Double((now - lastChange).nanoseconds)
        lastChange = now
        active += count
        if active > 0 { wasActive = true }
    }

    func tick(at now: NIODeadline) {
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
