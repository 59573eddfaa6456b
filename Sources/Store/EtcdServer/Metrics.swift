internal import Primitives
internal import Raft

/// Counts of times in buckets, as Prometheus has them.
struct Histogram {
    /// Upper bounds in seconds.
    let bounds: [Double]
    private(set) var counts: [UInt64]
    private(set) var sumSeconds = 0.0

    /// Buckets that double; by default etcd's for disk operations.
    init(firstBound: Double = 0.001, count: Int = 14) {
        bounds = (0..<count).map { firstBound * Double(1 << $0) }
        counts = Array(repeating: 0, count: count + 1)
    }

    /// Counts that were taken elsewhere.
    init(bounds: [Double], counts: [UInt64], sumSeconds: Double) {
        self.bounds = bounds
        self.counts = counts
        self.sumSeconds = sumSeconds
    }

    var count: UInt64 { counts.reduce(0, +) }

    mutating func observe(nanoseconds: Int64) {
        let seconds = Double(nanoseconds) / 1e9
        let bucket = bounds.firstIndex { seconds <= $0 } ?? bounds.count
        counts[bucket] += 1
        sumSeconds += seconds
    }
}

/// What the server counts. Belongs to the event loop.
struct ServerMetrics {
    var leaderChanges: UInt64 = 0
    var puts: UInt64 = 0
    var deletes: UInt64 = 0
    var transactions: UInt64 = 0
    var ranges: UInt64 = 0
    var backendCommits = Histogram()

    mutating func count(_ event: RaftEvent) {
        if case .leaderChanged(let leader, _) = event, leader != .zero { leaderChanges += 1 }
    }
}
