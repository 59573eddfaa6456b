internal import Authorization
internal import Synchronization

/// Bounds the open watches, and shares them among clients.
final class WatchPermits: Sendable {
    /// One open watch; it is given back when its holder lets go of it.
    final class Permit: Sendable {
        private let permits: WatchPermits
        private let client: SharedBudget.Client

        fileprivate init(_ permits: WatchPermits, _ client: SharedBudget.Client) {
            self.permits = permits
            self.client = client
        }

        deinit { permits.budget.withLock { $0.release(1, of: client) } }
    }

    /// 5,000 nodes have a dozen each.
    private let budget: Mutex<SharedBudget> = Mutex(SharedBudget(capacity: 100_000))

    /// Nil if the client has its share.
    func permit(for client: SharedBudget.Client) -> Permit? {
        budget.withLock { $0.take(1, for: client) } ? Permit(self, client) : nil
    }
}
