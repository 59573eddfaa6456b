package import GatewayModel

/// The permits of a route that no request has.
struct IdlePermits {
    /// In the line of a replica that is at its limit.
    var waiting: [Permit] = []
    /// Granted after waiting, until the queue has been offered them.
    var spare: [Permit] = []
    /// Replicas whose gateway could not be asked, until the next tick.
    var unreachable: Set<String> = []
}

/// A request never waits for one replica. If that is at its limit, the permit stays in its line and
/// the request goes back to the queue, so it takes whichever replica is free first.
extension LiveRoute {
    /// - Parameter done: gets nil if the replica is busy; the balancer avoids it then.
    func acquire(_ replica: String, limit: Int, done: @escaping (Permit?) -> Void) {
        if let index = permits.spare.firstIndex(where: { $0.replica == replica }) {
            let permit: Permit = permits.spare.remove(at: index)
            noteBusyReplicas()
            return done(permit)
        }
        let permit: Permit = Permit(for: replica, limit: limit, from: peers)
        permit.onEvent = { event in
            switch event {
            case .granted: return done(permit)
            case .inLine:
                permit.onEvent = { self.endWaiting(of: permit, isGranted: $0 == .granted) }
                self.permits.waiting.append(permit)
            case .failed:
                self.permits.unreachable.insert(replica)
                self.balancer.noteUnreachable(replica)
            }
            self.noteBusyReplicas()
            done(nil)
        }
        permit.ask()
    }

    /// For a request of the gateway's own, which waits for its replica.
    /// - Parameter done: gets false if there will be no permit.
    /// - Returns: nil if none is needed.
    package func permit(for choice: RouteBalancer.Choice, done: @escaping (Bool) -> Void) -> Permit?
    {
        guard let limit = balancer.route.concurrencyLimit else { return nil }
        let permit: Permit = Permit(for: choice.address, limit: limit, from: peers)
        permit.onEvent = { event in
            guard event != .inLine else { return }
            self.loop.assumeIsolated().execute { done(event == .granted) }
        }
        permit.ask()
        return permit
    }

    private func endWaiting(of permit: Permit, isGranted: Bool) {
        permits.waiting.removeAll { $0 === permit }
        if isGranted { permits.spare.append(permit) }
        noteBusyReplicas()
        resume()
    }

    func releaseSparePermits() {
        guard !permits.spare.isEmpty else { return }
        let unused: [Permit] = permits.spare
        permits.spare = []
        for permit in unused { permit.release() }
        noteBusyReplicas()
    }

    /// Called every second, and after the route has changed.
    func renewPermits() {
        let route: Route = balancer.route
        let needless: [Permit] = permits.waiting.filter { permit in
            route.concurrencyLimit == nil
                || !route.replicas.contains { $0.address == permit.replica }
        }
        permits.waiting.removeAll { permit in needless.contains { $0 === permit } }
        permits.unreachable = []
        for permit in needless { permit.onEvent = nil }
        for permit in needless { permit.release() }
        noteBusyReplicas()
    }

    private func noteBusyReplicas() {
        balancer.busy = permits.unreachable.union(permits.waiting.map(\.replica))
            .subtracting(permits.spare.map(\.replica))
    }
}
