package import GatewayModel

/// The recent outcomes of one revision at one gateway, by `RequestKind`. `errors` are failures.
package struct RevisionOutcomes: Sendable {
    private static let requestsMax: Int = 4_000

    private var counts: [RequestCounts] = RequestKind.allCases.map { _ in RequestCounts() }

    package init() {}

    package subscript(kind: RequestKind) -> RequestCounts { counts[kind.rawValue] }

    package mutating func record(_ kind: RequestKind, isFailure: Bool, microseconds: Int) {
        if counts[kind.rawValue].requests >= Self.requestsMax { counts[kind.rawValue].halve() }
        counts[kind.rawValue].record(isError: isFailure, microseconds: microseconds)
    }

    /// The time in which it answers all but one request in a hundred; nil if that is not known.
    package func usualMicroseconds(_ kind: RequestKind) -> Int? {
        guard self[kind].requests >= RolloutAnalysis.samplesMin else { return nil }
        return self[kind].milliseconds(atQuantile: 0.99).map { Int($0 * 1_000) }
    }
}

/// One gateway's part in a trial: it counts outcomes, says which failed requests to replay on the
/// stable revision, and stops the candidate's traffic at once when they condemn it.
package struct CanaryAnalyzer<Request> {
    /// A failure of the candidate that waits for the stable revision's answer.
    package struct Replay {
        package var request: Request
        fileprivate var kind: RequestKind
        fileprivate var route: String?
        fileprivate var sample: String?
        fileprivate var streak: Int
        /// The requests of its kind before it.
        fileprivate var position: Int
        /// The stable revision has answered it once.
        fileprivate var isControl: Bool = false
    }

    /// The candidate's failures since its last success, without those that were excused.
    private struct Streak {
        var id: Int = 0
        var pending: Int = 0
        var blamed: Int = 0
    }

    /// Requests in flight at a candidate that has not answered one successfully yet. Bounds what
    /// a broken revision can fail before its verdict, however many clients there are.
    package static var unprovenInFlightMax: Int { 10 }
    private static var waitingMax: Int { 20 }
    private static var routesMax: Int { 32 }
    /// The recent evidence is halved when it has so many requests.
    private static var recentMax: Int { 400 }
    private static var replaysInFlightMax: Int { 4 }
    private static var replaysPerSecond: Int { 20 }
    /// How long requests wait for a stable revision that must be started to clear a doubt.
    private static var holdSecondsMax: Int { 60 }

    package var trial: Trial
    private var counts: CanaryReport
    private let before: RevisionOutcomes
    private var stable: RevisionOutcomes = RevisionOutcomes()
    private var evidence: [OutcomeCounts] = RequestKind.allCases.map { _ in OutcomeCounts() }
    private var routes: [String: OutcomeCounts] = [:]
    private var recent: OutcomeCounts = OutcomeCounts()
    private var streaks: [Streak] = RequestKind.allCases.map { _ in Streak() }
    private var waiting: [Replay] = []
    private var replaysInFlight: Int = 0
    private var budget: Int = Self.waitingMax
    private var isProven: Bool = false
    /// Over the whole trial, so that bad input cannot stall a model again and again.
    private var heldSeconds: Int = 0
    private var hasStable: Bool = true
    /// No more failures can wait, and they are too many to be ignored.
    private var isBackedUp: Bool = false

    /// - Parameter before: the stable revision's outcomes before the trial.
    package init(_ trial: Trial, before: RevisionOutcomes) {
        (self.trial, self.before) = (trial, before)
        counts = CanaryReport(id: trial.id)
    }

    package var verdict: String? { counts.verdict }

    private var hasDoubtfulStreak: Bool {
        trial.margins.errorPercent < 100
            && streaks.contains {
                $0.pending > 0 && $0.pending + $0.blamed >= RolloutAnalysis.streakMax
            }
    }

    /// Whether the candidate is withheld from traffic.
    package var holdsBack: Bool {
        verdict != nil || hasDoubtfulStreak && (hasStable || heldSeconds < Self.holdSecondsMax)
    }

    package func steering(_ balancer: RouteBalancer) -> RouteBalancer.Steering {
        let isUnproven: Bool =
            !isProven && balancer.load(of: trial.stable) != nil && isFull(balancer)
        return RouteBalancer.Steering(
            heldBack: holdsBack || isUnproven ? trial.candidate : nil, fallback: trial.stable)
    }

    package func wantsShadow(_ balancer: RouteBalancer) -> Bool {
        trial.shadows && verdict == nil && !isFull(balancer)
    }

    private func isFull(_ balancer: RouteBalancer) -> Bool {
        balancer.load(of: trial.candidate) ?? 0 >= Self.unprovenInFlightMax
    }

    /// - Parameter isTimed: a second has passed.
    package mutating func tick(hasStable: Bool, isTimed: Bool) {
        self.hasStable = hasStable
        guard isTimed else { return }
        budget = min(Self.waitingMax, budget + Self.replaysPerSecond)
        if !hasStable, hasDoubtfulStreak { heldSeconds += 1 }
    }

    /// Changes the evidence of a kind, and the parts of it that a request belongs to.
    private mutating func note(
        _ kind: RequestKind, _ route: String?, _ change: (inout OutcomeCounts) -> Void
    ) {
        change(&evidence[kind.rawValue])
        if kind == .write { change(&recent) }
        if recent.requests - recent.pending >= Self.recentMax { recent.halve() }
        if let route { change(&routes[route, default: OutcomeCounts()]) }
    }

    /// The route if there is room for it. One that nothing speaks against makes room.
    private mutating func admitted(_ route: String?) -> String? {
        guard let route, routes[route] == nil, routes.count >= Self.routesMax else { return route }
        let harmless: [String: OutcomeCounts] = routes.filter {
            $0.value.failures == $0.value.excused
        }
        guard
            let least = harmless.min(by: { ($0.value.telling, $0.key) < ($1.value.telling, $1.key) }
            )
        else { return nil }
        routes[least.key] = nil
        return route
    }

    package mutating func recordStable(
        _ kind: RequestKind, route: String? = nil, isFailure: Bool, microseconds: Int
    ) {
        stable.record(kind, isFailure: isFailure, microseconds: microseconds)
        guard let route = admitted(route) else { return }
        routes[route, default: OutcomeCounts()].stableRequests += 1
        if isFailure { routes[route]?.stableFailures += 1 }
    }

    /// - Parameter request: for a replay of a failure; nil if there can be none.
    package mutating func recordCandidate(
        _ kind: RequestKind, route given: String? = nil, isFailure: Bool, microseconds: Int,
        request: Request? = nil, sample: String? = nil
    ) {
        let index: Int = kind.rawValue
        if !isFailure { (isProven, streaks[index]) = (true, Streak(id: streaks[index].id + 1)) }
        if waiting.count >= Self.waitingMax {
            // Leaving out successes and failures alike keeps the sample fair.
            guard !hasStable, !isBackedUp else { return }
            if isFailure { discard(waiting.removeFirst()) }
        }
        counts.candidate.record(isError: isFailure, microseconds: microseconds)
        let route: String? = admitted(given)
        note(kind, route) { $0.count(isFailure: isFailure) }
        if isFailure {
            streaks[index].pending += 1
            guard let request, trial.replays else {
                return settle(kind, route, sample, streaks[index].id, stableFailed: nil)
            }
            waiting.append(
                Replay(
                    request: request, kind: kind, route: route, sample: sample,
                    streak: streaks[index].id,
                    position: evidence[index].requests - 1))
            if !hasStable, waiting.count >= Self.waitingMax { isBackedUp = hasUnusualBacklog }
        } else if trial.margins.latencyPercent != nil, counts.candidate.requests % 4 == 0 {
            counts.verdict = verdict ?? RolloutAnalysis.verdict(on: report, trial.margins)
        }
    }

    /// A trickle of bad input is no reason to start the stable revision.
    private var hasUnusualBacklog: Bool {
        zip(RequestKind.allCases, report.evidence).contains { kind, all in
            guard let oldest = waiting.first(where: { $0.kind == kind }) else { return false }
            var recent: OutcomeCounts = OutcomeCounts()
            (recent.requests, recent.failures) = (
                max(all.pending, all.requests - oldest.position), all.pending
            )
            (recent.stableRequests, recent.stableFailures) = (
                all.stableRequests, all.stableFailures
            )
            return RolloutAnalysis.condemns(recent, trial.margins)
                || !RolloutAnalysis.clears(all, trial.margins)
        }
    }

    private mutating func discard(_ replay: Replay) {
        let index: Int = replay.kind.rawValue
        note(replay.kind, replay.route) { $0.count(isFailure: true, times: -1) }
        if replay.streak == streaks[index].id { streaks[index].pending -= 1 }
    }

    /// The candidate's outcome for a copy of a request that the stable revision has answered.
    package mutating func recordShadow(
        _ kind: RequestKind, route: String? = nil, isFailure: Bool, stableFailed: Bool,
        agrees: Bool?,
        microseconds: Int, sample: String? = nil
    ) {
        if let agrees {
            counts.compared += 1
            counts.disagreements += agrees ? 0 : 1
        }
        guard isFailure else {
            recordCandidate(kind, route: route, isFailure: false, microseconds: microseconds)
            counts.verdict = verdict ?? RolloutAnalysis.verdict(on: report, trial.margins)
            return
        }
        counts.candidate.record(isError: true, microseconds: microseconds)
        let route: String? = admitted(route)
        note(kind, route) { $0.count(isFailure: true) }
        settle(kind, route, sample, nil, stableFailed: stableFailed)
    }

    /// A replica of the candidate was ejected, which is the end of its failures.
    package mutating func forgive(_ kind: RequestKind, route: String? = nil) {
        note(kind, admitted(route)) { $0.forgiven += OutlierDetector.consecutiveErrors - 1 }
    }

    /// - Parameter failure: nil if all have passed.
    package mutating func finishChecks(failure: String?) {
        (counts.checksPassed, counts.verdict) = (failure == nil, verdict ?? failure)
    }

    /// - Parameter answer: nil once this gateway does not ask.
    package mutating func note(_ answer: RolloutWebhookResponse?) {
        counts.webhook = answer
        guard let answer, answer.verdict == .fail else { return }
        counts.verdict = verdict ?? answer.describing("failed step \(answer.step)")
    }

    /// Gives up the next replay, whose client may not reach the stable revision.
    package mutating func skipReplay() {
        guard !waiting.isEmpty else { return }
        let replay: Replay = waiting.removeFirst()
        settle(
            replay.kind, replay.route, replay.sample, replay.streak,
            stableFailed: replay.isControl ? false : nil)
    }

    /// Whether `nextReplay` has one.
    package var isReplayDue: Bool {
        !waiting.isEmpty && verdict == nil && budget > 0
            && replaysInFlight < Self.replaysInFlightMax
    }

    package var nextRequest: Request? { waiting.first?.request }

    /// It must be given back to `finish`.
    package mutating func nextReplay() -> Replay? {
        guard isReplayDue else { return nil }
        (budget, replaysInFlight) = (budget - 1, replaysInFlight + 1)
        return waiting.removeFirst()
    }

    /// - Parameter stableFailed: nil if it could not be reached; the replay is due again.
    package mutating func finish(_ replay: Replay, stableFailed: Bool?) {
        replaysInFlight -= 1
        guard let stableFailed else { return waiting.insert(replay, at: 0) }
        isBackedUp = false
        let index: Int = replay.kind.rawValue
        if replay.isControl {
            note(replay.kind, replay.route) {
                ($0.controls, $0.controlFailures) = (
                    $0.controls + 1, $0.controlFailures + (stableFailed ? 1 : 0)
                )
            }
        } else if !stableFailed,
            evidence[index].excused + before[replay.kind].errors + stable[replay.kind].errors > 0
                || evidence[index].confirmed >= RolloutAnalysis.streakMax
        {
            // Its record is too short, or its failures may be its clients'. A second try gives its
            // rate on good input.
            var control: Replay = replay
            control.isControl = true
            return waiting.insert(control, at: 0)
        }
        settle(
            replay.kind, replay.route, replay.sample, replay.streak,
            stableFailed: stableFailed && !replay.isControl)
    }

    private mutating func settle(
        _ kind: RequestKind, _ route: String?, _ sample: String?, _ streak: Int?,
        stableFailed: Bool?
    ) {
        let index: Int = kind.rawValue
        note(kind, route) {
            $0.pending -= 1
            if stableFailed == true { $0.excused += 1 }
            if stableFailed == false { $0.confirmed += 1 }
        }
        if stableFailed != true { counts.sample = sample ?? counts.sample }
        if streak == streaks[index].id {
            streaks[index].pending -= 1
            if stableFailed != true { streaks[index].blamed += 1 }
        }
        guard verdict == nil, stableFailed != true else { return }
        let seen: CanaryReport = report
        counts.verdict =
            RolloutAnalysis.verdict(on: seen, trial.margins)
            ?? RolloutAnalysis.verdict(
                onStreak: streaks[index].blamed, seen.evidence[index], trial.margins
            ).map { $0 + RolloutAnalysis.example(seen) }
    }

    /// While the stable revision has had few requests during the trial, those before it are part
    /// of the baseline: it gets none once the candidate has all the traffic.
    package var report: CanaryReport {
        var report: CanaryReport = counts
        var all: [OutcomeCounts] = evidence
        for kind in RequestKind.allCases {
            var baseline: RequestCounts = stable[kind]
            if baseline.requests < 10 * RolloutAnalysis.samplesMin,
                baseline.requests < max(RolloutAnalysis.samplesMin, all[kind.rawValue].requests)
            {
                baseline.add(before[kind])
            }
            all[kind.rawValue].stableRequests = baseline.requests
            all[kind.rawValue].stableFailures = baseline.errors
            report.stable.add(baseline)
        }
        report.evidence = all
        report.parts = routes
        let writes: OutcomeCounts = all[RequestKind.write.rawValue]
        var latest: OutcomeCounts = recent
        (latest.stableRequests, latest.stableFailures) = (
            writes.stableRequests, writes.stableFailures
        )
        if latest.requests > 0 { report.parts[CanaryReport.recent] = latest }
        report.needsStable = hasDoubtfulStreak || isBackedUp
        return report
    }
}
