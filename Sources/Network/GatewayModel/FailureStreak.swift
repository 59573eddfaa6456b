/// The failures of a host or a route since it last worked, in samples of one second.
struct FailureStreak: Sendable {
    private struct Sample: Sendable {
        var successes: Int = 0
        var errors: Int = 0
        var refusals: Int = 0

        var failures: Int { errors + refusals }
    }

    private static let failuresMin: Int = 5
    private static let samplesMax: Int = 10
    /// A burst that is shorter than this is one client's.
    private static let errorSecondsMin: Int64 = 5
    private static let refusalSecondsMin: Int64 = 10

    var failure: FailingHost
    /// Whether it has been long enough to be reported. Then only a success ends it.
    private(set) var isOpen: Bool = false
    private var samples: [Sample] = []
    private var current = Sample()

    init(_ first: FailingHost) { failure = first }

    /// False after its pods were replaced, until the new ones fail too.
    var isFailing: Bool { isOpen && !samples.isEmpty }

    mutating func noteSuccess() { current.successes += 1 }

    /// - Parameter status: 0 if there was no response.
    mutating func noteFailure(status: Int, atSeconds now: Int64) {
        if status >= 500 { current.errors += 1 } else { current.refusals += 1 }
        (failure.status, failure.lastSeconds) = (status, now)
    }

    mutating func forgetSamples() { (samples, current) = ([], Sample()) }

    /// Ends the present sample.
    /// - Parameter gapSeconds: Failures that are further apart than this do not add up.
    /// - Returns: False if the streak is over.
    mutating func tick(atSeconds now: Int64, gapSeconds: Int64) -> Bool {
        let sample: Sample = exchange(&current, with: Sample())
        guard sample.successes + sample.failures > 0 else {
            return isOpen || now - failure.lastSeconds <= gapSeconds
        }
        // A total outage ends with the first clean second, and a partial one when under a quarter fails.
        if sample.failures == 0, samples.suffix(3).allSatisfy({ $0.successes == 0 }) {
            return false
        }
        samples = samples.suffix(Self.samplesMax - 1) + [sample]
        let successes: Int = samples.reduce(0) { $0 + $1.successes }
        let errors: Int = samples.reduce(0) { $0 + $1.errors }
        // Some clients are always refused, or give up on a long poll. That counts only while nothing succeeds.
        let failures: Int = successes > 0 ? errors : samples.reduce(0) { $0 + $1.failures }
        guard failures * 3 >= successes else { return false }
        let secondsMin: Int64 = errors > 0 ? Self.errorSecondsMin : Self.refusalSecondsMin
        if failures >= Self.failuresMin, failure.lastSeconds - failure.sinceSeconds >= secondsMin {
            isOpen = true
        }
        return true
    }
}
