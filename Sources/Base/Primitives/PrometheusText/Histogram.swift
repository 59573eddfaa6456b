/// Counts of times in buckets, as Prometheus has them.
package struct Histogram: Sendable {
    /// Upper bounds in seconds.
    package let bounds: [Double]
    /// Not cumulative; the last is +Inf.
    package private(set) var counts: [UInt64]
    package private(set) var sumSeconds: Double = 0

    /// Buckets that double; by default etcd's for disk operations.
    package init(firstBound: Double = 0.001, count: Int = 14) {
        self.init(bounds: (0..<count).map { firstBound * Double(1 << $0) })
    }

    package init(bounds: [Double]) {
        self.init(
            bounds: bounds, counts: Array(repeating: 0, count: bounds.count + 1), sumSeconds: 0)
    }

    /// Counts that were taken elsewhere.
    package init(bounds: [Double], counts: [UInt64], sumSeconds: Double) {
        self.bounds = bounds
        self.counts = counts
        self.sumSeconds = sumSeconds
    }

    package var count: UInt64 { counts.reduce(0, +) }

    package mutating func observe(nanoseconds: Int64) {
        let seconds: Double = Double(nanoseconds) / 1e9
        counts[bounds.firstIndex { seconds <= $0 } ?? bounds.count] += 1
        sumSeconds += seconds
    }
}
