/// Decides which replica gets each request of a route, and counts the outcomes.
///
/// Revisions take turns by smooth weighted round robin, so shares are exact over any hundred
/// requests. Within a revision the replica with the fewest requests in flight is chosen.
package struct RouteBalancer: Sendable {
    package struct Choice: Equatable, Sendable {
        package var address: String
        package var port: Int
        package var revision: String
    }

    /// Requests in flight at a candidate that has not answered one successfully yet. Bounds what
    /// a broken revision can fail before its verdict, however many clients there are.
    package static let unprovenInFlightMax: Int = 10

    package private(set) var route: Route = Route()
    package private(set) var revisions: [String: RequestCounts] = [:]
    /// By address; replicas that have left stay here until their requests end.
    package private(set) var inFlight: [String: Int] = [:]
    private var groups: [(revision: String, weight: Int, replicas: [Replica])] = []
    /// For each port, as `groups`: interleaved clients of two ports must not skew each other.
    private var credits: [String: [Int]] = [:]
    /// As `groups`.
    private var turns: [Int] = []
    private var trial: TrialReport?
    /// The candidate's failures since its last success.
    private var streak: Int = 0

    package init() {}

    package mutating func update(_ new: Route) {
        let shares: [String: Int] = new.shares.isEmpty ? ["": 1] : new.shares
        var names: Set<String> = Set(shares.keys)
        if let trial = new.trial { names.formUnion([trial.stable, trial.candidate]) }
        if names.sorted() != groups.map(\.revision) || new.shares != route.shares { credits = [:] }
        groups = names.sorted().map { name in
            let replicas: [Replica] = new.replicas.filter {
                new.shares.isEmpty || $0.revision == name
            }
            return (name, min(max(0, shares[name] ?? 0), 1_000_000), replicas)
        }
        revisions = revisions.filter { names.contains($0.key) }
        if turns.count != groups.count { turns = Array(repeating: 0, count: groups.count) }
        if trial?.id != new.trial?.id {
            (trial, streak) = (new.trial.map { TrialReport(id: $0.id) }, 0)
        }
        route = new
    }

    /// The replica for a request, which counts as in flight until `release`.
    /// - Parameter avoiding: addresses that have just refused a connection.
    package mutating func choose(port: String, avoiding: [String] = []) -> Choice? {
        if groups.count == 1, groups[0].weight > 0, trial == nil {
            return leastLoaded(in: 0, port: port, avoiding: avoiding)
        }
        func isUsable(_ index: Int) -> Bool {
            groups[index].replicas.contains {
                $0.ports[port] != nil && !avoiding.contains($0.address)
            }
        }
        let stable: Int? = groups.firstIndex { $0.revision == route.trial?.stable }
            .flatMap { isUsable($0) ? $0 : nil }
        var credit: [Int] = credits[port] ?? Array(repeating: 0, count: groups.count)
        var total: Int = 0
        var best: Int?
        for index in groups.indices where groups[index].weight > 0 && isUsable(index) {
            if isHeldBack(index, hasFallback: stable != nil) { continue }
            credit[index] += groups[index].weight
            total += groups[index].weight
            if best.map({ credit[index] > credit[$0] }) ?? true { best = index }
        }
        if let best { credit[best] -= total }
        credits[port] = credit
        return (best ?? stable).flatMap { leastLoaded(in: $0, port: port, avoiding: avoiding) }
    }

    /// The candidate's replica for a copy of a request; nil if none is wanted.
    package mutating func chooseShadow(port: String) -> Choice? {
        guard let wanted = route.trial, wanted.shadows, trial?.verdict == nil,
            let index = groups.firstIndex(where: { $0.revision == wanted.candidate }),
            load(of: index) < Self.unprovenInFlightMax
        else { return nil }
        return leastLoaded(in: index, port: port, avoiding: [])
    }

    private func isHeldBack(_ index: Int, hasFallback: Bool) -> Bool {
        guard let trial, groups[index].revision == route.trial?.candidate else { return false }
        if trial.verdict != nil { return true }
        return hasFallback && trial.candidate.requests == trial.candidate.errors
            && load(of: index) >= Self.unprovenInFlightMax
    }

    private func load(of index: Int) -> Int {
        groups[index].replicas.reduce(0) { $0 + inFlight[$1.address, default: 0] }
    }

    private mutating func leastLoaded(in index: Int, port: String, avoiding: [String]) -> Choice? {
        let (revision, _, replicas): (String, Int, [Replica]) = groups[index]
        let turn: Int = turns[index]
        turns[index] = turn + 1
        var best: (choice: Choice, load: Int)?
        for offset in replicas.indices {
            let replica: Replica = replicas[(turn + offset) % replicas.count]
            let load: Int = inFlight[replica.address, default: 0]
            guard let number = replica.ports[port], !avoiding.contains(replica.address),
                load < best?.load ?? .max
            else { continue }
            best = (Choice(address: replica.address, port: number, revision: revision), load)
        }
        guard let best else { return nil }
        inFlight[best.choice.address] = best.load + 1
        return best.choice
    }

    /// - Returns: whether this was the last request at a replica that has left the route.
    package mutating func release(_ choice: Choice) -> Bool {
        let left: Int = inFlight[choice.address, default: 1] - 1
        inFlight[choice.address] = left > 0 ? left : nil
        return left == 0 && !route.replicas.contains { $0.address == choice.address }
    }

    /// - Returns: whether this request has condemned the candidate.
    package mutating func record(
        _ revision: String, isError: Bool, microseconds: Int, isShadow: Bool = false
    ) -> Bool {
        if !isShadow {
            revisions[revision, default: RequestCounts()]
                .record(isError: isError, microseconds: microseconds)
        }
        guard let wanted = route.trial else { return false }
        if revision == wanted.stable {
            trial?.stable.record(isError: isError, microseconds: microseconds)
        }
        guard revision == wanted.candidate else { return false }
        trial?.candidate.record(isError: isError, microseconds: microseconds)
        streak = isError ? streak + 1 : 0
        guard let report = trialReport, report.verdict == nil else { return false }
        trial?.verdict =
            RolloutAnalysis.verdict(on: report, wanted.margins)
            ?? RolloutAnalysis.verdict(onStreak: streak, in: report, wanted.margins)
        return trial?.verdict != nil
    }

    package mutating func recordComparison(agrees: Bool) {
        trial?.compared += 1
        if !agrees { trial?.disagreements += 1 }
    }

    /// While the stable revision has had too few requests during the trial, its whole history is
    /// the baseline: it gets none once the candidate has all the traffic.
    package var trialReport: TrialReport? {
        guard var report = trial, let stable = route.trial?.stable else { return nil }
        if report.stable.requests < RolloutAnalysis.samplesMin, let history = revisions[stable] {
            report.stable = history
        }
        return report
    }
}
