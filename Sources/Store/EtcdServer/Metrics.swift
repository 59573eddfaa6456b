internal import Environment
internal import Primitives
internal import Raft

/// What the server counts. Belongs to the event loop.
struct ServerMetrics {
    var leaderChanges: UInt64 = 0
    var puts: UInt64 = 0
    var deletes: UInt64 = 0
    var transactions: UInt64 = 0
    var ranges: UInt64 = 0
    var backendCommits = Histogram()
    // With etcd's buckets.
    var applies: Histogram = Histogram(firstBound: 0.0001, count: 20)
    var rangeTimes: Histogram = Histogram(firstBound: 0.0001, count: 20)
    var defragmentations: Histogram = Histogram(firstBound: 0.1, count: 13)
    var snapshots: Histogram = Histogram(firstBound: 0.01, count: 17)
    var snapshotInstalls: Histogram = Histogram(firstBound: 0.1, count: 10)
    var hashes: Histogram = Histogram(firstBound: 0.01, count: 15)
    var revisionHashes: Histogram = Histogram(firstBound: 0.01, count: 15)
    /// These two count milliseconds, as in etcd.
    var compactions: Histogram = Histogram(firstBound: 100, count: 14)
    var compactionPauses: Histogram = Histogram(firstBound: 1, count: 13)
    /// The compact revision at the last tick, and since when its records are being removed.
    var compaction: (revision: Revision, began: MonotonicInstant?)?
    var lastCompactionSeconds: Int64 = 0
    var lastTick: MonotonicInstant?
    var runningDefragmentations: Int = 0
    var slowApplies: UInt64 = 0
    var lateHeartbeats: UInt64 = 0
    var events: Int = 0
    var promotions: UInt64 = 0
    var healthSuccesses: UInt64 = 0
    var healthFailures: UInt64 = 0
    var scrapes: UInt64 = 0

    mutating func step(hasApplied: Bool, nanoseconds: Int64) {
        guard hasApplied else { return compactionPauses.observe(nanoseconds: nanoseconds * 1_000) }
        applies.observe(nanoseconds: nanoseconds)
        // etcd's --warning-apply-duration.
        if nanoseconds > 100_000_000 { slowApplies += 1 }
    }

    mutating func count(_ event: RaftEvent) {
        if case .leaderChanged(let leader, _) = event, leader != .zero { leaderChanges += 1 }
    }
}
