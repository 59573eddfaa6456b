/// Finished requests of one revision, with a latency histogram.
package struct RequestCounts: Codable, Equatable, Sendable {
    /// Upper bounds of the buckets; one more bucket holds the rest.
    package static let boundsMicroseconds: [Int] =
        [1_000, 10_000, 100_000, 1_000_000, 10_000_000].flatMap { (decade: Int) -> [Int] in
            [10, 15, 20, 30, 50, 70].map { $0 * decade / 10 }
        } + [100_000_000, 300_000_000]

    package var requests: Int = 0
    package var errors: Int = 0
    package var microseconds: Int = 0
    package var buckets: [Int] = Array(repeating: 0, count: boundsMicroseconds.count + 1)

    package init() {}

    package mutating func record(isError: Bool, microseconds elapsed: Int) {
        requests += 1
        if isError { errors += 1 }
        microseconds += elapsed
        buckets[Self.boundsMicroseconds.firstIndex { elapsed <= $0 } ?? buckets.count - 1] += 1
    }

    /// Adds another's counts, or with a factor of -1 takes an earlier reading away.
    package mutating func add(_ other: RequestCounts, times factor: Int = 1) {
        requests &+= factor &* other.requests
        errors &+= factor &* other.errors
        microseconds &+= factor &* other.microseconds
        for (index, count) in zip(buckets.indices, other.buckets) {
            buckets[index] &+= factor &* count
        }
    }

    /// Makes all that was counted so far weigh half.
    package mutating func halve() {
        buckets = buckets.map { $0 / 2 }
        (requests, errors, microseconds) = (buckets.reduce(0, +), errors / 2, microseconds / 2)
        errors = min(errors, requests)
    }

    package var errorRate: Double { requests > 0 ? Double(errors) / Double(requests) : 0 }

    /// Interpolated within its bucket, as Prometheus does; nil without requests.
    package func milliseconds(atQuantile quantile: Double) -> Double? {
        guard requests > 0 else { return nil }
        var rank: Double = quantile * Double(requests)
        var lower: Double = 0
        for (bound, count) in zip(Self.boundsMicroseconds, buckets) {
            if count > 0, rank <= Double(count) {
                return (lower + (Double(bound) - lower) * rank / Double(count)) / 1_000
            }
            rank -= Double(count)
            lower = Double(bound)
        }
        return lower / 1_000
    }
}

/// What one gateway has seen of one route.
package struct RouteReport: Codable, Equatable, Sendable {
    package var revisions: [String: RequestCounts] = [:]
    /// Requests in flight, averaged over the last seconds.
    package var inFlight: Double = 0
    package var queued: Int = 0
    /// Requests that the gateway answered with 503 because no replica could take them.
    package var refused: Int = 0
    /// When a request was last in flight, in seconds since 1970.
    package var lastActive: Int64 = 0
    /// What the route's observer has found.
    package var findings: CodableJSON?
    /// What the route's handler has counted.
    package var measures: CodableJSON?

    private enum CodingKeys: String, CodingKey {
        case revisions, inFlight, queued, refused, lastActive, measures
        case findings = "trial"
    }

    package init() {}

    /// Adds the counts of another gateway.
    package mutating func add(_ other: RouteReport) {
        for (name, counts) in other.revisions {
            revisions[name, default: RequestCounts()].add(counts)
        }
        inFlight += other.inFlight
        queued &+= other.queued
        refused &+= other.refused
        lastActive = max(lastActive, other.lastActive)
    }
}
