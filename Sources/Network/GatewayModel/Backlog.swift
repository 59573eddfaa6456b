/// Shares the requests that have waited for a first replica with the replicas that follow it.
/// Without it, the first one to be ready would get them all.
package struct Backlog: Sendable {
    package struct Settings: Codable, Equatable, Sendable {
        /// The most replicas that the route can get.
        package var replicas: Int
        /// What one is meant to have in flight.
        package var requests: Int

        package init(replicas: Int, requests: Int) {
            (self.replicas, self.requests) = (replicas, requests)
        }
    }

    /// The other replicas may never come, so the limit doubles this often.
    private static let doublingSeconds: Int = 5

    /// Since the last replica became ready; nil without a backlog.
    private var seconds: Int?
    private var ready: Int = 0

    package init() {}

    /// Called whenever the queue or the replicas may have changed.
    package mutating func note(isWaiting: Bool, ready count: Int) {
        if !isWaiting {
            seconds = nil
        } else if count == 0 || (seconds != nil && count > ready) {
            seconds = 0
        }
        ready = count
    }

    /// Called every second.
    package mutating func tick() { seconds = seconds.map { $0 + 1 } }

    /// The most requests that one replica gets for now.
    package func limit(of route: Route) -> Int? {
        guard let seconds, let settings = route.backlog, route.replicas.count < settings.replicas
        else { return nil }
        return max(1, settings.requests) << min(20, seconds / Self.doublingSeconds)
    }
}
