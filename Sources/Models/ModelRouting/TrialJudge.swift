package import GatewayModel

/// One gateway's part in a trial: it counts outcomes, and stops the candidate's traffic at once
/// when they condemn it.
package struct TrialJudge: Sendable {
    /// Requests in flight at a candidate that has not answered one successfully yet. Bounds what
    /// a broken revision can fail before its verdict, however many clients there are.
    package static let unprovenInFlightMax: Int = 10

    package var trial: Trial
    private var counts: TrialReport
    /// The candidate's failures since its last success.
    private var streak: Int = 0

    package init(_ trial: Trial) {
        self.trial = trial
        counts = TrialReport(id: trial.id)
    }

    package func steering(_ balancer: RouteBalancer) -> RouteBalancer.Steering {
        let isUnproven: Bool =
            counts.candidate.requests == counts.candidate.errors
            && balancer.load(of: trial.stable) != nil && isFull(balancer)
        return RouteBalancer.Steering(
            heldBack: counts.verdict != nil || isUnproven ? trial.candidate : nil,
            fallback: trial.stable)
    }

    package func wantsShadow(_ balancer: RouteBalancer) -> Bool {
        trial.shadows && counts.verdict == nil && !isFull(balancer)
    }

    private func isFull(_ balancer: RouteBalancer) -> Bool {
        balancer.load(of: trial.candidate) ?? 0 >= Self.unprovenInFlightMax
    }

    /// - Returns: whether this request has condemned the candidate.
    package mutating func record(
        _ revision: String, isError: Bool, microseconds: Int, _ balancer: RouteBalancer
    ) -> Bool {
        if revision == trial.stable {
            counts.stable.record(isError: isError, microseconds: microseconds)
        }
        guard revision == trial.candidate else { return false }
        counts.candidate.record(isError: isError, microseconds: microseconds)
        streak = isError ? streak + 1 : 0
        guard counts.verdict == nil else { return false }
        let seen: TrialReport = report(balancer)
        counts.verdict =
            RolloutAnalysis.verdict(on: seen, trial.margins)
            ?? RolloutAnalysis.verdict(onStreak: streak, in: seen, trial.margins)
        return counts.verdict != nil
    }

    package mutating func recordComparison(agrees: Bool) {
        counts.compared += 1
        if !agrees { counts.disagreements += 1 }
    }

    /// While the stable revision has had too few requests during the trial, its whole history is
    /// the baseline: it gets none once the candidate has all the traffic.
    package func report(_ balancer: RouteBalancer) -> TrialReport {
        var report: TrialReport = counts
        if report.stable.requests < RolloutAnalysis.samplesMin,
            let history = balancer.revisions[trial.stable]
        {
            report.stable = history
        }
        return report
    }
}
