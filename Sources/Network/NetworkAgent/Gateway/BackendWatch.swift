internal import GatewayModel
internal import Planning

/// Decides from a gateway's counters whether the requests to one Ingress backend fail.
struct BackendWatch {
    private struct Counts {
        var successes: Int = 0
        var errors: Int = 0
        var abandoned: Int = 0
    }

    private static let failuresMin: Int = 5
    private static let samplesMax: Int = 10
    /// Failures that are further apart than this do not add up.
    private static let gapSeconds: Int64 = 600
    private static let renewalSeconds: Int64 = 20

    /// What the Lease says.
    var published: BackendFailure?
    private var totals: Counts?
    private var replicas: [String] = []
    /// The readings with requests since the failures began.
    private var samples: [Counts] = []
    private var streak: BackendFailure?
    private var successTimes: [WallTime] = []

    var failure: BackendFailure? { failures >= Self.failuresMin ? streak : nil }

    /// Whether requests have succeeded in several of the last minutes' readings.
    func hasTraffic(at now: WallTime) -> Bool {
        successTimes.count { now.seconds(since: $0) <= Self.gapSeconds } >= Self.failuresMin
    }

    var needsPublishing: Bool {
        guard let failure, let published else { return failure != published }
        return failure.lastFailure.seconds(since: published.lastFailure) >= Self.renewalSeconds
    }

    private var successes: Int { samples.reduce(0) { $0 + $1.successes } }

    /// Clients also give up on a long poll, so that counts only while nothing is answered.
    private var failures: Int {
        let isSilent: Bool = successes == 0
        return samples.reduce(0) { $0 + $1.errors + (isSilent ? $1.abandoned : 0) }
    }

    mutating func observe(_ report: RouteReport, replicas present: [String], at now: WallTime) {
        var next = Counts(errors: report.refused, abandoned: report.abandoned ?? 0)
        for counts in report.revisions.values {
            next.successes += counts.requests - counts.errors
            next.errors += counts.errors
        }
        let last: Counts = exchange(&totals, with: next) ?? next
        // A gateway that has restarted counts from zero.
        let sample = Counts(
            successes: max(0, next.successes - last.successes),
            errors: max(0, next.errors - last.errors),
            abandoned: max(0, next.abandoned - last.abandoned))
        let earlier: [String] = exchange(&replicas, with: present)
        // Earlier failures do not count against new pods. If those fail too, the outage has gone on
        // since its start, which keeps the undo from taking a state in between for a good one.
        if earlier != present, Set(earlier).isDisjoint(with: present) {
            samples = []
            return
        }
        if let streak, now.seconds(since: streak.lastFailure) > Self.gapSeconds { reset() }
        guard sample.successes + sample.errors + sample.abandoned > 0 else { return }
        // A total outage ends with the first clean reading, and a partial one when under a quarter fails.
        let endsOutage: Bool =
            sample.errors == 0 && sample.successes > 0
            && samples.suffix(3).allSatisfy { $0.successes == 0 }
        samples = samples.suffix(Self.samplesMax - 1) + [sample]
        guard !endsOutage, failures * 3 >= successes else {
            successTimes = successTimes.suffix(Self.samplesMax) + [now]
            return reset()
        }
        guard sample.errors + sample.abandoned > 0 else { return }
        streak = BackendFailure(
            status: sample.errors > 0 ? report.lastErrorStatus ?? 500 : 0,
            since: streak?.since ?? now,
            lastFailure: now, lastSuccess: successTimes.last)
    }

    private mutating func reset() {
        samples = []
        streak = nil
    }
}
