package import JSONModel

/// Requests are compared with their like: a version that fails every POST must not pass on GETs.
package enum RequestKind: Int, CaseIterable, Sendable {
    case write, read

    /// Nil for health checks and scrapes, which say nothing about a model.
    package init?(method: String, path: Substring) {
        let isRead: Bool = method == "GET" || method == "HEAD" || method == "OPTIONS"
        if isRead {
            let last: Substring = Substring(path.utf8.split(separator: 0x2F).last ?? path.utf8)
            if Self.healthPages.contains(last) { return nil }
        } else if path.utf8.dropFirst().first.map({ $0 == 0x67 || $0 == 0x69 }) == true {
            // Only a path that begins with /g or /i is worth a hash.
            if Self.healthCalls.contains(path) { return nil }
        }
        self = isRead ? .read : .write
    }

    /// The route of a request, whose outcomes are also judged apart: method and path, without IDs.
    package static func route(method: String, path: Substring) -> String {
        let segments: [Substring] = path.utf8.prefix(120).split(separator: 0x2F).map { segment in
            segment.count(where: { (0x30...0x39).contains($0) }) > 3
                ? "*" : Substring(decoding: segment, as: UTF8.self)
        }
        return method.prefix(16) + " /" + segments.joined(separator: "/")
    }

    private static let healthPages: Set<Substring> = [
        "health", "healthz", "live", "livez", "ready", "readyz", "ping", "metrics",
    ]
    private static let healthCalls: Set<Substring> = Set(
        ["ServerLive", "ServerReady", "ModelReady"].map { "/inference.GRPCInferenceService/\($0)" }
            + ["Check", "Watch"].map { "/grpc.health.v1.Health/\($0)" })
}

/// The outcomes of one kind of requests in a trial. A failure is any outcome but a success.
package struct OutcomeCounts: Equatable, Sendable {
    package var requests: Int = 0
    /// Includes the next three; the rest could not be replayed.
    package var failures: Int = 0
    /// The stable revision has failed the same request.
    package var excused: Int = 0
    /// The stable revision has answered it.
    package var confirmed: Int = 0
    /// Waiting for its replay.
    package var pending: Int = 0
    /// Failures of single replicas that were ejected for them.
    package var forgiven: Int = 0
    /// Confirmed requests that were replayed once more, and those that then failed: how often the
    /// stable revision fails input that is known to be good.
    package var controls: Int = 0
    package var controlFailures: Int = 0
    package var stableRequests: Int = 0
    package var stableFailures: Int = 0

    package init() {}

    private var dropped: Int { max(0, min(forgiven, failures - excused - pending)) }
    /// Requests whose outcome is known.
    var settled: Int { max(0, requests - pending - dropped) }
    /// The failures that count against the candidate.
    package var blamed: Int { max(0, failures - excused - pending - dropped) }
    /// The requests that say something about it.
    package var telling: Int { max(blamed, settled - excused) }
    var replays: Int { excused + confirmed }

    /// As if every replay that is due went against the candidate.
    var atWorst: OutcomeCounts {
        var worst: OutcomeCounts = self
        (worst.confirmed, worst.pending) = (confirmed + pending, 0)
        return worst
    }

    private static var fields: [(String, WritableKeyPath<OutcomeCounts, Int>)] {
        [
            ("requests", \.requests), ("failures", \.failures), ("excused", \.excused),
            ("confirmed", \.confirmed), ("pending", \.pending), ("forgiven", \.forgiven),
            ("controls", \.controls), ("controlFailures", \.controlFailures),
            ("stableRequests", \.stableRequests), ("stableFailures", \.stableFailures),
        ]
    }

    package init(_ json: JSON?) {
        for (name, field) in Self.fields { self[keyPath: field] = json[name].count }
    }

    package var json: JSON {
        Self.fields.reduce(into: .emptyObject) { json, field in
            if self[keyPath: field.1] > 0 { json[field.0] = JSON(count: self[keyPath: field.1]) }
        }
    }

    /// A failure is pending until it is settled.
    mutating func count(isFailure: Bool, times: Int = 1) {
        requests += times
        if isFailure { (failures, pending) = (failures + times, pending + times) }
    }

    /// Makes the settled outcomes weigh half. Rounding never adds blame.
    mutating func halve() {
        let (blame, successes): (Int, Int) = (
            max(0, failures - excused - pending) / 2, (requests - failures + 1) / 2
        )
        (excused, confirmed, forgiven) = (excused / 2, confirmed / 2, (forgiven + 1) / 2)
        failures = blame + excused + pending
        requests = failures + successes
    }

    static func + (left: OutcomeCounts, right: OutcomeCounts) -> OutcomeCounts {
        // Clamped as the counts of one report are: the judge adds and subtracts them.
        fields.reduce(into: left) { sum, field in
            sum[keyPath: field.1] = min(sum[keyPath: field.1] + right[keyPath: field.1], 1 << 52)
        }
    }
}
