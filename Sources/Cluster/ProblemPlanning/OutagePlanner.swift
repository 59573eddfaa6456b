internal import ClusterPlanning
internal import Diagnosis
internal import Objects
internal import ResourceModel

/// Decides when the outage of a host opens, gets a new cause and ends. It is a Problem of the kind `Host`.
struct OutagePlanner: Sendable {
    /// A host must fail for so long. A pod's restart takes less.
    private static let openingSeconds: Int64 = 15
    /// A new cause must last so long. A repair passes through several.
    private static let causeSeconds: Int64 = 20
    /// An outage that returns within this time of a success has not ended.
    private static let quietSeconds: Int64 = 10
    private static let recurrenceSeconds: Int64 = 600
    /// After so long without a request, `keelson status` says that none has succeeded yet.
    private static let unvisitedSeconds: Int64 = 30

    private struct Sighting: Sendable {
        let outage: Outage
        let cause: Finding
        let causeSince: WallTime
    }

    private var present: [ObjectID: Sighting] = [:]
    /// When each host was last seen to fail. A new controller counts from its own start.
    private var lastSeen: [ObjectID: WallTime] = [:]
    private var working: [String: WallTime] = [:]

    /// - Parameter working: When each host began to work again.
    mutating func observe(
        _ findings: [Finding], working: [String: WallTime], stored: [Problem], at now: WallTime
    ) {
        var seen: [ObjectID: Sighting] = [:]
        for finding in findings {
            for outage in finding.outages where seen[outage.id] == nil {
                let since: WallTime? = present[outage.id].flatMap {
                    $0.cause.key == finding.key ? $0.causeSince : nil
                }
                seen[outage.id] = Sighting(outage: outage, cause: finding, causeSince: since ?? now)
            }
        }
        (present, self.working) = (seen, working)
        let open: [ObjectID] = stored.filter { $0.isOpen && $0.isOfHost }.map(\.subject)
        lastSeen = Dictionary(
            (open + seen.keys).map { ($0, seen[$0] == nil ? lastSeen[$0] ?? now : now) }
        ) { first, _ in first }
    }

    func steps(stored: [Problem], silences: PlannedSilences, at now: WallTime) -> [ProblemPlanner
        .Step]
    {
        let records: [Problem] = stored.filter(\.isOfHost)
        var steps: [ProblemPlanner.Step] = records.filter(\.isOpen).compactMap {
            step(for: $0, at: now)
        }
        for (id, sighting) in present.sorted(by: { $0.key < $1.key }) {
            let outage: Outage = sighting.outage
            let last: Problem? = records.filter { $0.subject == id }.max { $0.start < $1.start }
            guard last?.isOpen != true, now.seconds(since: outage.since) >= Self.openingSeconds,
                last?.spec.dismissedAt.map({ $0 < outage.lastSuccess }) != false,
                records.count(where: { $0.isOpen && $0.subject.namespace == id.namespace })
                    < ProblemPlanner.countMaxInNamespace
            else { continue }
            var problem = Problem(opening: Finding(id, .requestsFail, ""), at: outage.since)
            if let last, last.name == problem.name {
                problem = last
                (problem.status.endTime, problem.notification) = (
                    nil, last.notification == .opened ? .opened : nil
                )
            }
            if let last,
                outage.since.seconds(since: last.status.endTime ?? now) <= Self.recurrenceSeconds
            {
                problem.status.recurrences = last.status.recurrences + 1
            }
            if let last, last.isSilenced(at: now) {
                (problem.spec.silenced, problem.spec.silencedUntil) = (
                    last.spec.silenced, last.spec.silencedUntil
                )
            }
            let ends: [WallTime] = [Finding(id, .requestsFail, ""), sighting.cause].compactMap {
                silences.end(for: $0, at: now)
            }
            if let end = ends.max(), !problem.isSilenced(at: end) {
                problem.spec.silencedUntil = end
            }
            // Where visitors are few, the cause has been told already.
            if stored.contains(where: {
                $0.identity == sighting.cause.key && $0.isOpen && $0.notification == .opened
                    && $0.severity == .outage
            }) {
                problem.status.notification = Problem.Notification.opened.rawValue
            }
            steps.append(.explain(problem, outage, cause: sighting.cause))
        }
        return steps
    }

    private func step(for given: Problem, at now: WallTime) -> ProblemPlanner.Step? {
        var problem: Problem = given
        if let dismissal = problem.spec.dismissedAt {
            problem.status.endTime = max(dismissal, problem.start)
            return .end(problem)
        }
        if let sighting = present[problem.subject] {
            let isNew: Bool =
                sighting.cause.key != problem.status.causeKey
                && now.seconds(since: sighting.causeSince) >= Self.causeSeconds
            if isNew, problem.notification == .opened {
                (problem.status.updates, problem.notification) = (
                    problem.status.updates + 1, .pending
                )
            }
            return isNew || problem.status.awaitsSuccess
                ? .explain(problem, sighting.outage, cause: sighting.cause) : nil
        }
        let quiet: Int64 = now.seconds(since: lastSeen[problem.subject] ?? now)
        guard let success = working[problem.subject.name], success > problem.start else {
            guard quiet >= Self.unvisitedSeconds, !problem.status.awaitsSuccess else { return nil }
            problem.status.awaitsSuccess = true
            return .change(problem)
        }
        // Each recurrence doubles the time that an outage must stay away, so one that flaps stays open.
        guard quiet >= Self.quietSeconds << min(max(0, problem.status.recurrences), 5) else {
            return nil
        }
        (problem.status.endTime, problem.status.awaitsSuccess) = (min(success, now), false)
        return .end(problem)
    }

    static func recordedOutages(among stored: [Problem]) -> [RecordedOutage] {
        stored.filter(\.isOfHost).map {
            RecordedOutage(
                host: $0.subject, start: $0.start, end: $0.status.endTime,
                dismissal: $0.spec.dismissedAt)
        }
    }

    /// A proxy hides what it depends on. So if only the failing requests explain a host's outage, its causes are the
    /// outages in its namespace that reach no host and are not older than it. They come first in the result.
    /// - Parameter start: When a finding began.
    static func attributingHiddenCauses(
        _ given: [Finding], stored: [Problem], start: (Finding) -> WallTime
    ) -> [Finding] {
        let explained = Set(
            given.filter { !$0.hasReason(.requestsFail) }.flatMap(\.outages).map(\.id))
        let unexplained: [Outage] = given.flatMap(\.outages).filter { !explained.contains($0.id) }
        guard !unexplained.isEmpty else { return given }
        // A finding that was sent by itself had an undo for itself alone, so the host still needs a message of its own.
        let open: [Problem] = stored.filter(\.isOpen)
        let sent: Set<String> = Set(open.filter { $0.notification != nil }.map(\.identity))
            .subtracting(open.map(\.status.causeKey))
        var (causes, others): ([Finding], [Finding]) = ([], [])
        for var finding in given {
            let isHostless: Bool =
                finding.severity == .outage && finding.outages.isEmpty
                && !finding.object.namespace.isEmpty && !sent.contains(finding.key)
                && !([finding.object] + finding.affects).contains {
                    ["Ingress", "Host"].contains($0.kind)
                }
            let hidden: [Outage] = unexplained.filter {
                isHostless && $0.id.namespace == finding.object.namespace
                    && $0.since.seconds(since: start(finding)) <= openingSeconds
            }
            finding.outages += hidden
            if hidden.isEmpty { others.append(finding) } else { causes.append(finding) }
        }
        return causes + others
    }

    /// The open outages that no gateway reports, because their visitors have stopped, and those whose reports a tenant may not read.
    static func findings(unreportedIn snapshot: ClusterSnapshot) -> [Finding] {
        snapshot.all(Problem.self).filter {
            $0.isOpen && $0.spec.dismissedAt == nil
                && ($0.status.awaitsSuccess || $0.isOfHost && snapshot.knowsNothing(of: $0.subject))
        }.map { problem in
            let host: ObjectID = problem.subject
            var finding = Finding(
                host, ClusterReason.awaitsSuccess,
                line:
                    "\(host.name): no request has succeeded since its outage began at \(problem.start.text)",
                isLatent: false)
            finding.evidence = [
                "a request that succeeds ends the outage; if the host is meant to be gone, dismiss it"
            ]
            if !problem.status.cause.isEmpty {
                finding.evidence.append("its cause was: " + problem.status.cause)
            }
            if !problem.status.undo.isEmpty {
                finding.evidence.append("its undo was: " + problem.status.undo)
                finding.evidence += problem.undoNotes
            }
            finding.nextCommand =
                "keelson problem dismiss " + host.name.shellQuoted + host.namespaceFlag
            return finding
        }
    }
}
