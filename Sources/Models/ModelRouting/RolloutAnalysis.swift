internal import GatewayModel

/// How much worse than the stable revision a candidate may be.
package struct RolloutMargins: Equatable, Sendable {
    /// Percentage points of failed requests.
    package var errorPercent: Int = 5
    /// Percent of the stable revision's 95th percentile; nil leaves latency unjudged.
    package var latencyPercent: Int?
    /// Percent of shadowed requests; nil only reports them.
    package var disagreementPercent: Int?
    /// As `latencyPercent`, for streams of tokens. Only the controller judges these.
    package var firstTokenPercent: Int?
    package var perTokenPercent: Int?

    package init() {}
}

/// Judges a trial. Each gateway asks after every failure, so that it can stop at once; the
/// controller asks about the sum of all gateways. docs/internals/decisions/0020-the-judge.md has
/// the reasons.
package enum RolloutAnalysis {
    /// Fewer failures never roll back. It is more than eject a replica.
    package static let errorsMin: Int = OutlierDetector.consecutiveErrors + 1
    /// Fewer requests say nothing about a percentile, or as a baseline.
    package static let samplesMin: Int = 20
    /// So many failures in a row may roll back, however many requests succeeded before.
    package static let streakMax: Int = 10
    /// Smaller differences are noise.
    private static let slackMilliseconds: Double = 5
    /// Standard deviations. A trial is looked at after every request, so chance gets many tries.
    private static let deviations: Double = 3
    /// A candidate is cleared once it cannot be this much worse than its margin allows.
    private static let clearedExcess: Double = 0.15

    /// Why the candidate must be rolled back; nil if nothing speaks against it.
    package static func verdict(on trial: CanaryReport, _ margins: RolloutMargins) -> String? {
        let all: [(key: String, value: OutcomeCounts)] =
            trial.evidence.map { ("", $0) } + trial.parts.sorted { $0.key < $1.key }
        if let (part, evidence) = all.first(where: { condemns($0.value, margins) }) {
            let which: String =
                part.isEmpty
                ? "requests"
                : part == CanaryReport.recent ? "recent requests" : "requests to \(part)"
            return
                "\(evidence.blamed) of \(evidence.telling) \(which) failed (\(baseline(evidence)))"
                + example(trial)
        }
        if let margin = margins.disagreementPercent, trial.disagreements >= errorsMin,
            bound(trial.disagreements, of: trial.compared, -deviations) > Double(margin) / 100
        {
            return "\(trial.disagreements) of \(trial.compared) shadowed responses differ from "
                + "the stable revision's"
        }
        return slowness(
            "latency", trial.candidate, trial.stable, margin: margins.latencyPercent,
            slack: slackMilliseconds)
    }

    static func example(_ trial: CanaryReport) -> String {
        trial.sample.map { "; for example \($0)" } ?? ""
    }

    /// The same by the speed of a revision's streams.
    package static func verdict(
        on candidate: ModelUsage.Revision, against stable: ModelUsage.Revision,
        _ margins: RolloutMargins
    ) -> String? {
        slowness(
            "time to first token", candidate.firstToken, stable.firstToken,
            margin: margins.firstTokenPercent, slack: slackMilliseconds)
            ?? slowness(
                "time per token", candidate.perToken, stable.perToken,
                margin: margins.perTokenPercent, slack: slackMilliseconds / 5)
    }

    private static func slowness(
        _ what: String, _ candidate: RequestCounts, _ stable: RequestCounts, margin: Int?,
        slack: Double
    ) -> String? {
        guard let margin, min(candidate.requests, stable.requests) >= samplesMin,
            let usual = stable.milliseconds(atQuantile: 0.95),
            let seen = candidate.milliseconds(atQuantile: 0.95)
        else { return nil }
        // By definition a twentieth may be slower. Judging that fraction, not the percentile
        // itself, keeps a few slow requests during warm-up from deciding.
        let limit: Double = usual * (1 + Double(margin) / 100) + slack
        let slow: Int = zip(RequestCounts.boundsMicroseconds, candidate.buckets.dropFirst())
            .reduce(0) { Double($1.0) >= limit * 1_000 ? $0 &+ $1.1 : $0 }
        guard slow >= errorsMin, bound(slow, of: candidate.requests, -deviations) > 0.05 else {
            return nil
        }
        return "p95 \(what) is \(Int(seen)) ms (stable revision: \(Int(usual)) ms)"
    }

    /// The rate over a whole trial would take long to notice a revision that breaks late.
    static func verdict(onStreak streak: Int, _ evidence: OutcomeCounts, _ margins: RolloutMargins)
        -> String?
    {
        let rate: Double = stableRate(evidence).rate + Double(margins.errorPercent) / 100
        guard streak >= streakMax, rate < 1,
            Double(streak) * logarithm(max(rate, 0.01)) < logarithm(1e-9)
        else { return nil }
        return "the last \(streak) requests failed (\(baseline(evidence)))"
    }

    /// Whether replays that are due could condemn the candidate.
    package static func needsReplays(_ trial: CanaryReport, _ margins: RolloutMargins) -> Bool {
        trial.needsStable
            || trial.evidence.contains {
                $0.pending > 0
                    && (condemns($0.atWorst, margins)
                        || $0.pending >= errorsMin && !clears($0, margins))
            }
            || trial.parts.values.contains {
                $0.pending > 0 && (condemns($0.atWorst, margins) || isDoubtful($0, margins))
            }
    }

    /// Whether enough has been seen to rule out that the candidate is much worse.
    package static func isCleared(_ trial: CanaryReport, _ margins: RolloutMargins) -> Bool {
        clears(trial.main, margins) && allowsNextStep(trial, margins)
    }

    /// Whether the stable revision's own record in a trial clears it.
    package static func clearsStable(_ trial: CanaryReport, _ margins: RolloutMargins) -> Bool {
        var own: OutcomeCounts = OutcomeCounts()
        (own.requests, own.failures) = (trial.main.stableRequests, trial.main.stableFailures)
        return clears(own, margins)
    }

    /// Why a stable revision that was never cleared is no baseline; nil if nothing speaks against it.
    package static func doubtOfStable(_ trial: CanaryReport, _ margins: RolloutMargins) -> String? {
        let failures: Int = trial.evidence.reduce(0) { $0 &+ $1.stableFailures &+ $1.excused }
        // Its failures may be its clients' bad input. They matter only if they could excuse the candidate's.
        guard failures >= errorsMin, trial.candidate.errors >= errorsMin,
            !clearsStable(trial, margins)
        else { return nil }
        return "\(failures) requests failed before it was cleared"
    }

    /// Whether no failure stands against the candidate that its successes do not outweigh.
    package static func allowsNextStep(_ trial: CanaryReport, _ margins: RolloutMargins) -> Bool {
        trial.evidence.allSatisfy { $0.atWorst.blamed == 0 || clears($0, margins) }
            && !trial.parts.values.contains { isDoubtful($0, margins) }
    }

    /// Whether most requests of a route fail. A rare route may never have enough to be cleared.
    private static func isDoubtful(_ route: OutcomeCounts, _ margins: RolloutMargins) -> Bool {
        let worst: OutcomeCounts = route.atWorst
        return worst.blamed >= 2 && 2 * worst.blamed > worst.telling && !clears(route, margins)
    }

    package static func baseline(_ evidence: OutcomeCounts) -> String {
        "stable revision: \(evidence.stableFailures) of \(evidence.stableRequests)"
            + (evidence.replays == 0
                ? "" : ", and \(evidence.excused) of \(evidence.replays) that were replayed on it")
    }

    static func condemns(_ evidence: OutcomeCounts, _ margins: RolloutMargins) -> Bool {
        guard evidence.blamed >= errorsMin else { return false }
        let (stable, samples): (Double, Int) = stableRate(evidence)
        func exceeds(_ failures: Int, of total: Int, _ baseline: Double, _ samples: Int) -> Bool {
            // Without a record or replays, the stable revision is taken to be sound.
            let isUnknown: Bool = samples < samplesMin && evidence.replays == 0
            let (count, other): (Double, Double) = (
                Double(total), Double(max(5, isUnknown ? total : samples))
            )
            let margin: Double = Double(margins.errorPercent) / 100
            let pooled: Double = (Double(failures) + baseline * other) / (count + other)
            let allowed: Double = min(pooled + margin, max(pooled, 0.5))
            let variance: Double = allowed * (1 - allowed) / count + pooled * (1 - pooled) / other
            return Double(failures) / count - baseline - margin > deviations * variance.squareRoot()
        }
        if exceeds(evidence.blamed, of: evidence.telling, stable, samples) { return true }
        // Only failures that were replayed are known to have had good input.
        if evidence.controls >= errorsMin,
            exceeds(
                min(evidence.blamed, evidence.confirmed), of: evidence.telling,
                Double(evidence.controlFailures) / Double(evidence.controls), evidence.controls)
        {
            return true
        }
        // Bad input that the stable revision has always had is part of its rate. What goes beyond
        // that is new, and raises the baseline.
        let total: Int = evidence.telling + evidence.excused
        let shared: Double = Double(evidence.excused) / Double(total)
        let raised: Double = min(2 * shared - stable, shared + stable * (1 - shared))
        return exceeds(evidence.blamed + evidence.excused, of: total, max(stable, raised), samples)
    }

    private static func stableRate(_ evidence: OutcomeCounts) -> (rate: Double, samples: Int) {
        guard evidence.stableRequests >= samplesMin else {
            let samples: Int = evidence.stableRequests + evidence.replays
            return (
                Double(evidence.stableFailures + evidence.excused) / Double(max(1, samples)),
                samples
            )
        }
        // It cannot fail all requests more often than those that the candidate fails.
        let rate: Double = Double(evidence.stableFailures) / Double(evidence.stableRequests)
        let most: Double = bound(evidence.excused, of: evidence.replays, deviations)
        return (min(rate, most), evidence.stableRequests)
    }

    /// Chernoff's bound: a candidate that is much worse looks this good once in 400 times.
    static func clears(_ given: OutcomeCounts, _ margins: RolloutMargins) -> Bool {
        let evidence: OutcomeCounts = given.atWorst
        var bad: Double = Double(margins.errorPercent) / 100 + clearedExcess
        // Without replays, its failures can only be set against the stable revision's own.
        if evidence.failures > 2 * evidence.replays {
            bad += bound(evidence.stableFailures, of: evidence.stableRequests, -deviations)
        }
        guard evidence.telling > 0 else { return false }
        guard bad < 1 else { return true }
        let rate: Double = Double(evidence.blamed) / Double(evidence.telling)
        guard rate < bad else { return false }
        let divergence: Double =
            (rate > 0 ? rate * logarithm(rate / bad) : 0) + (1 - rate)
            * logarithm((1 - rate) / (1 - bad))
        return Double(evidence.telling) * divergence > logarithm(400)
    }

    /// An end of Wilson's score interval: the lower for negative `deviations`.
    private static func bound(_ hits: Int, of total: Int, _ deviations: Double) -> Double {
        guard total > 0 else { return deviations < 0 ? 0 : 1 }
        let (count, square): (Double, Double) = (Double(total), deviations * deviations)
        let rate: Double = min(1, Double(hits) / count)
        let spread: Double = (rate * (1 - rate) / count + square / (4 * count * count)).squareRoot()
        return max(0, rate + square / (2 * count) + deviations * spread) / (1 + square / count)
    }

    /// The natural one, of a positive number; a pure module has no C library.
    private static func logarithm(_ value: Double) -> Double {
        let ratio: Double = (value.significand - 1) / (value.significand + 1)
        var (sum, power): (Double, Double) = (0, ratio)
        for odd in stride(from: 1.0, through: 15, by: 2) {
            (sum, power) = (sum + power / odd, power * ratio * ratio)
        }
        return 2 * sum + Double(value.exponent) * 0.693_147_180_559_945_3
    }
}
