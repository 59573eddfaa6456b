internal import GatewayModel

/// How much worse than the stable revision a candidate may be.
package struct RolloutMargins: Equatable, Sendable {
    /// Percentage points of failed requests.
    package var errorPercent: Int = 5
    /// Percent of the stable revision's 95th percentile; nil leaves latency unjudged.
    package var latencyPercent: Int?
    /// Percent of shadowed requests; nil only reports them.
    package var disagreementPercent: Int?

    package init() {}
}

/// Judges a trial. Each gateway asks after every request, so that it can stop at once; the
/// controller asks about the sum of all gateways.
package enum RolloutAnalysis {
    /// Fewer failures never roll back.
    package static let errorsMin: Int = 5
    /// Fewer requests say nothing about a percentile.
    package static let samplesMin: Int = 20
    /// So many failures in a row roll back, however many requests succeeded before.
    package static let streakMax: Int = 15
    /// Smaller differences are noise.
    private static let slackMilliseconds: Double = 5

    /// Why the candidate must be rolled back; nil if nothing speaks against it.
    package static func verdict(on trial: TrialReport, _ margins: RolloutMargins) -> String? {
        let (candidate, stable): (RequestCounts, RequestCounts) = (trial.candidate, trial.stable)
        let allowed: Double = stable.errorRate + Double(margins.errorPercent) / 100
        if candidate.errors >= errorsMin,
            lowerBound(candidate.errors, of: candidate.requests) > allowed
        {
            return "\(candidate.errors) of \(candidate.requests) requests failed "
                + "(stable revision: \(stable.errors) of \(stable.requests))"
        }
        if let margin = margins.disagreementPercent, trial.disagreements >= errorsMin,
            lowerBound(trial.disagreements, of: trial.compared) > Double(margin) / 100
        {
            return "\(trial.disagreements) of \(trial.compared) shadowed responses differ from "
                + "the stable revision's"
        }
        guard let margin = margins.latencyPercent,
            min(candidate.requests, stable.requests) >= samplesMin,
            let usual = stable.milliseconds(atQuantile: 0.95),
            let seen = candidate.milliseconds(atQuantile: 0.95)
        else { return nil }
        // By definition a twentieth may be slower. Judging that fraction, not the percentile
        // itself, keeps a few slow requests during warm-up from deciding.
        let limit: Double = usual * (1 + Double(margin) / 100) + slackMilliseconds
        let slow: Int = zip(RequestCounts.boundsMicroseconds, candidate.buckets.dropFirst())
            .reduce(0) { Double($1.0) >= limit * 1_000 ? $0 &+ $1.1 : $0 }
        guard slow >= errorsMin, lowerBound(slow, of: candidate.requests) > 0.05 else { return nil }
        return "p95 latency is \(Int(seen)) ms (stable revision: \(Int(usual)) ms)"
    }

    /// The rate over a whole trial would take long to notice a revision that breaks late.
    package static func verdict(
        onStreak streak: Int, in trial: TrialReport, _ margins: RolloutMargins
    )
        -> String?
    {
        // Up to this rate, chance gives such a streak once in a billion requests.
        guard streak >= streakMax,
            trial.stable.errorRate + Double(margins.errorPercent) / 100 <= 0.25
        else { return nil }
        return "the last \(streak) requests failed "
            + "(stable revision: \(trial.stable.errors) of \(trial.stable.requests))"
    }

    /// The lower end of Wilson's score interval at three standard deviations: a trial is looked
    /// at after every request, so chance gets many tries.
    private static func lowerBound(_ hits: Int, of total: Int) -> Double {
        guard total > 0 else { return 0 }
        let count: Double = Double(total)
        let rate: Double = Double(hits) / count
        let spread: Double = 3 * (rate * (1 - rate) / count + 2.25 / (count * count)).squareRoot()
        return (rate + 4.5 / count - spread) / (1 + 9 / count)
    }
}
