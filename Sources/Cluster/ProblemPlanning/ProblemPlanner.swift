package import ClusterPlanning
package import Diagnosis
package import Objects
internal import ResourceModel

/// Decides when a finding becomes a Problem, and when that ends, is announced and is deleted.
package struct ProblemPlanner: Sendable {
    package enum Step: Sendable {
        /// Record the finding in the Problem, which is new, has returned or has become more severe.
        case open(Problem, Finding)
        /// Record a host's outage and its cause.
        case explain(Problem, Outage, cause: Finding)
        case change(Problem)
        case end(Problem)
        case delete(Problem)
    }

    package static let countMax: Int = 1_000
    package static let countMaxInNamespace: Int = 100
    package static let stepsMax: Int = 10
    private static let retentionSeconds: Int64 = 7 * 86_400
    /// A problem that returns within this time is the same problem.
    private static let recurrenceSeconds: Int64 = 600
    private static let quietSeconds: Int64 = 20
    /// A message waits this long, for the problem to pass or for related ones to open.
    private static let announcementSeconds: Int64 = 20
    /// A gateway reports within this time that the requests to a host fail.
    private static let reportSeconds: Int64 = 30
    /// The message about a pod that may only be slow to start waits this long.
    private static let startSeconds: Int64 = 150

    /// When the findings were first and last seen, by key. A new controller starts without them.
    private var sightings: [String: (first: WallTime, last: WallTime)] = [:]
    /// The keys of the sightings that were last seen as notes.
    private var notes: Set<String> = []
    private var present: [Finding] = []
    private var outages = OutagePlanner()
    package var silences = PlannedSilences()
    /// The namespaces that have an Ingress.
    package var publicNamespaces: Set<String> = []

    package init() {}

    /// - Parameter working: When each host began to work again.
    package mutating func observe(
        _ given: [Finding], working: [String: WallTime] = [:], stored all: [Problem],
        at now: WallTime
    ) {
        let findings: [Finding] = OutagePlanner.attributingHiddenCauses(given, stored: all) {
            finding in
            all.first { $0.isOpen && $0.identity == finding.key }?.start
                ?? sightings[finding.key]?.first ?? now
        }
        outages.observe(findings, working: working, stored: all, at: now)
        let stored: [Problem] = all.filter { !$0.isOfHost }
        var indices: [String: Int] = [:]
        // A problem begins when its finding stops being a note.
        for finding in findings where finding.severity != .note && notes.contains(finding.key) {
            sightings[finding.key] = nil
        }
        present = []
        // No object can have a longer name, and a Problem's size is bounded.
        for finding in findings
        where finding.key.utf8.count <= 1_000 && finding.object.kind != "Host" {
            if let index = indices[finding.key] {
                present[index].evidence.append(finding.message)
            } else {
                indices[finding.key] = present.count
                present.append(finding)
            }
        }
        let seen = Set(indices.keys)
        let open = Set(stored.filter(\.isOpen).map(\.identity))
        sightings = sightings.filter {
            open.contains($0.key) || seen.contains($0.key)
                || now.seconds(since: $0.value.last) <= Self.quietSeconds
        }
        notes = notes.filter { sightings[$0] != nil }.union(present.filter(\.isNote).map(\.key))
            .subtracting(findings.filter { !$0.isNote }.map(\.key))
        for key in seen { sightings[key] = (min(sightings[key]?.first ?? now, now), now) }
        for key in open where sightings[key] == nil { sightings[key] = (now, now) }
        // An outage that has a new cause goes on.
        let failing = Set(present.filter { $0.severity == .outage }.flatMap(\.failingObjects))
        for problem in stored
        where problem.isOpen && problem.severity == .outage && !seen.contains(problem.identity)
            && !failing.isDisjoint(with: problem.failingObjects)
        {
            sightings[problem.identity]?.last = now
        }
    }

    package func steps(stored: [Problem], at now: WallTime) -> [Step] {
        let latest = Dictionary(stored.map { ($0.identity, $0) }) { $0.start < $1.start ? $1 : $0 }
        var counts = Dictionary(stored.map { ($0.namespace, 1) }, uniquingKeysWith: +)
        var total: Int = stored.count
        // The latest Problem of each identity carries its silence.
        var removable: [Problem] = stored.filter {
            !$0.isOpen && !($0.isSilenced(at: now) && latest[$0.identity]?.name == $0.name)
        }.sorted { $0.status.endTime ?? now < $1.status.endTime ?? now }
        var steps: [Step] =
            outages.steps(stored: stored, silences: silences, at: now) + endings(stored, at: now)
        for finding in present where steps.count < Self.stepsMax {
            guard let first = sightings[finding.key]?.first,
                now.seconds(since: first) >= Self.delay(of: finding)
            else { continue }
            if var last = latest[finding.key],
                now.seconds(since: last.status.endTime ?? now) <= Self.recurrenceSeconds
            {
                let isWorse: Bool =
                    finding.severity != last.severity && finding.severity != .note
                    && last.severity != .outage
                guard isWorse || !last.isOpen else { continue }
                if isWorse, last.severity == .note { last.status.startTime = first }
                if !last.isOpen { last.status.recurrences += 1 }
                if isWorse || last.notification == .ended {
                    last.notification = last.notification == .opened ? .pending : nil
                }
                last.status.endTime = nil
                removable.removeAll { $0.name == last.name }
                steps.append(opening(last, finding, at: now))
                continue
            }
            var problem = Problem(opening: finding, at: first)
            if let last = latest[finding.key], last.isSilenced(at: now) { problem.spec = last.spec }
            let count: Int = counts[problem.namespace, default: 0]
            // Notes leave half of the room to what matters.
            let share: Int = finding.severity == .note ? 2 : 1
            let isNamespaceFull: Bool = count * share >= Self.countMaxInNamespace
            // Tenants cannot crowd out the cluster's own problems.
            if isNamespaceFull
                || total * share >= Self.countMax && problem.namespace != Problem.systemNamespace
            {
                guard share == 1,
                    let index = removable.firstIndex(where: {
                        !isNamespaceFull || $0.namespace == problem.namespace
                    })
                else { continue }
                steps.append(.delete(removable.remove(at: index)))
            }
            counts[problem.namespace] = count + 1
            total += 1
            steps.append(opening(problem, finding, at: now))
        }
        steps += removable.filter {
            now.seconds(since: $0.status.endTime ?? now) > Self.retentionSeconds
        }.map(Step.delete)
        return Array(steps.prefix(Self.stepsMax))
    }

    private func opening(_ given: Problem, _ finding: Finding, at now: WallTime) -> Step {
        var problem: Problem = given
        if let end = silences.end(for: finding, at: now), !problem.isSilenced(at: end) {
            problem.spec.silencedUntil = end
        }
        return .open(problem, finding)
    }

    /// Each recurrence doubles the time that a problem must stay away, so one that flaps stays open.
    private func endings(_ stored: [Problem], at now: WallTime) -> [Step] {
        stored.filter(\.isOpen).compactMap { problem in
            let quiet: Int64 = Self.quietSeconds << min(max(0, problem.status.recurrences), 5)
            guard let last = sightings[problem.identity]?.last, now.seconds(since: last) > quiet
            else { return nil }
            var ended: Problem = problem
            ended.status.endTime = last
            return .end(ended)
        }
    }

    /// How long a finding must last. A crash is recorded early, while its pod still has a log.
    private static func delay(of finding: Finding) -> Int64 {
        // A server restarts within this time, as it does in an upgrade.
        if finding.severity == .note || !finding.needsSubject { return 60 }
        return finding.mayBeTransient ? 30 : finding.logSource == nil ? 10 : 4
    }

    /// The problems of the next message, or none if no message is due.
    /// - Parameter foldsCauses: Whether the message about a host's outage stands for those about its causes.
    package func announcements(stored: [Problem], foldsCauses: Bool = true, at now: WallTime)
        -> [Problem]
    {
        let seen = Set(present.map(\.key))
        let hosts: [Problem] = foldsCauses ? stored.filter(\.isOfHost) : []
        let silenced = Set(stored.filter { $0.isSilenced(at: now) }.map(\.identity))
        let untold: [Problem] = stored.filter { problem in
            if hosts.contains(where: { $0.stands(for: problem, at: now) }) { return false }
            if let end = problem.status.endTime, problem.notification == .opened {
                return !problem.isSilenced(at: end)
            }
            guard problem.severity != .note, !problem.isSilenced(at: now),
                !silenced.contains(problem.status.causeKey)
            else { return false }
            return problem.notification == .pending
                || problem.notification == nil && problem.isOpen
                    && (problem.isOfHost || seen.contains(problem.identity))
        }
        // A cause waits for the outage that is about to open.
        let awaited = Set(present.filter { foldsCauses && !$0.outages.isEmpty }.map(\.key))
        // The gateways may not have reported that outage yet.
        let exposed = Set(
            present.filter {
                foldsCauses && $0.severity == .outage
                    && publicNamespaces.contains($0.object.namespace)
            }.map(\.key))
        let starting = Set(present.filter(\.mayBeStarting).map(\.key))
        let ready: [Problem] = untold.filter {
            !starting.contains($0.identity) || now.seconds(since: $0.start) >= Self.startSeconds
        }.filter {
            !awaited.contains($0.identity)
                || now.seconds(since: $0.start) >= 2 * Self.announcementSeconds
        }.filter {
            !exposed.contains($0.identity) || now.seconds(since: $0.start) >= Self.reportSeconds
        }
        let due: [Problem] = ready.filter {
            !$0.isOpen || now.seconds(since: $0.start) >= Self.announcementSeconds
        }
        return due.contains(where: \.isOpen) ? ready : due
    }
}
