internal import Primitives

/// How much time the leases with a checkpoint have left, as any member can tell.
///
/// No renewal is acknowledged until a lease's checkpoint was taken back through the log. So a member
/// may count down from the moment at which it applies one, and go on from there if it is elected.
/// The clock stands while the member has no leader, since clients cannot renew then.
struct LeaseCountdown {
    private static let second: Int64 = 1_000_000_000

    private let tickNanoseconds: Int64
    private var now: Int64 = 0
    private var ends: [LeaseID: Int64] = [:]

    init(
        _ leases: [(id: LeaseID, ttlSeconds: Int64, remainingSeconds: Int64)],
        tickNanoseconds: Int64
    ) {
        self.tickNanoseconds = tickNanoseconds
        for lease in leases { note(lease.id, checkpoint: lease.remainingSeconds) }
    }

    /// The seconds that each lease has left, rounded up.
    var secondsLeft: [LeaseID: Int64] {
        ends.mapValues { $0 > now ? ($0 - now - 1) / Self.second + 1 : 0 }
    }

    /// - Parameter nanoseconds: at most a tick.
    mutating func advance(by nanoseconds: Int64) { now += nanoseconds }

    /// - Parameter seconds: the lease's checkpoint in the store; zero if it has none or is gone.
    mutating func note(_ lease: LeaseID, checkpoint seconds: Int64) {
        guard seconds > 0, seconds < Int64.max / Self.second / 2 else {
            ends[lease] = nil
            return
        }
        // The present tick may be nearly over. An earlier checkpoint still holds, and was rounded less often.
        let end: Int64 = now + tickNanoseconds + seconds * Self.second
        ends[lease] = min(ends[lease] ?? end, end)
    }
}
