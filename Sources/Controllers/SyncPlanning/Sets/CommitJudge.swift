package import Diagnosis
package import Objects
internal import ResourceModel

/// What was wrong before a commit. Going back cannot cure that, so it does not count against the commit.
package struct CommitBaseline: Sendable {
    /// The entries of a `HealthBaseline`.
    package var findings: [String] = []
    package var unhealthy: Set<MemberID> = []

    package init() {}
}

extension RenderedCommit {
    /// A Service that was added after this Ready commit, and that nothing uses, has never served anyone.
    package func sparingUnusedService(_ given: Finding) -> Finding {
        var finding: Finding = given
        if given.object.kind == "Service", given.affects.isEmpty, !objects.isEmpty,
            !declares(MemberID("Service", given.object.namespace, given.object.name))
        {
            finding.sparesUsers = true
        }
        return finding
    }

    /// How the health of one object bears on this commit.
    package func weigh(_ health: MemberHealth, of object: DeclaredObject) -> MemberHealth {
        let wasUnhealthy: Bool = baseline.unhealthy.contains(object.id)
        guard !isUnproven(object.id) else {
            if wasUnhealthy, case .waiting(let text) = health { return .held(text) }
            return health
        }
        guard object.kind.isCustom, !wasUnhealthy else {
            // The diagnosis tells whether the commit has broken it, which may take its pods a moment to show.
            let used: Set<MemberID> = object.podSpec?.references(in: object.id.namespace) ?? []
            return .ready(hasPods: used.contains(where: { unproven?.contains($0) == true }))
        }
        // A controller may act on one object because another has changed, as for a new Model.
        switch health {
        case .held: return .ready(hasPods: false)
        case .waiting(let text): return .held(text)
        default: return health
        }
    }
}

/// Decides whether a commit is Ready, needs more time, or has failed. Times count from any one moment.
package struct CommitJudge: Sendable {
    package enum Verdict: Equatable, Sendable {
        case wait(String)
        /// The verdict needs `Facts.worse`, and a fresh look at the pods.
        case inspect
        case ready
        case fail(String)
        /// It is not Ready, and a rollback would not change that.
        case hold(String)
        /// What fails has not read the commit. The text offers a restart.
        case awaitRestart(String)
    }

    package struct Facts: Sendable {
        package var now: Duration
        /// The worst of the objects that have been written, and of the step that is under way.
        package var health: MemberHealth
        /// What has been reached, in words from a finite set. A new one is progress.
        package var milestones: [String] = []
        package var pods = PodReport()
        /// What has become worse on the paths of the changed objects; nil if nobody has looked.
        package var worse: [Finding]?

        package init(now: Duration, health: MemberHealth) {
            self.now = now
            self.health = health
        }
    }

    /// Only an outage counts against a commit whose objects are ready. Other findings are warnings.
    package static func warnings(among worse: [Finding]) -> [String] {
        worse.filter { $0.severity != .outage }.prefix(10).map(\.summary)
    }

    /// From so many restarts on, a container is not given more time than the commit has.
    private static let restartsMax: Int = 3

    private let timeout: Duration
    private let settlingTime: Duration
    private var deadline: Duration
    private var reached: Set<String> = []
    package private(set) var readySince: Duration?

    package init(timeout: Duration, settlingTime: Duration, now: Duration = .zero) {
        self.timeout = timeout
        self.settlingTime = settlingTime
        deadline = now + timeout
    }

    /// An object was unhealthy for a moment between two verdicts.
    package mutating func noteSetback() { readySince = nil }

    package mutating func verdict(_ facts: Facts) -> Verdict {
        let known: Int = reached.count
        reached.formUnion(facts.milestones)
        if reached.count > known || facts.pods.starting != nil { deadline = facts.now + timeout }
        let isLate: Bool = facts.now >= deadline
        if facts.health.obstacle != nil { readySince = nil }
        switch facts.health {
        case .supervised(let text):
            deadline = facts.now + timeout
            return .wait(text)
        case .failed(let text):
            return facts.worse.map { .fail($0.first?.summary ?? text) } ?? .inspect
        case .waiting(let text), .held(let text):
            guard isLate else {
                return .wait(facts.pods.restarted?.text ?? facts.pods.starting ?? text)
            }
            guard let worse = facts.worse else { return .inspect }
            return Self.blame(worse, facts.pods)
                ?? (facts.health == .held(text) ? .hold(text) : .fail(text))
        case .ready(let hasPods):
            let since: Duration = readySince ?? facts.now
            readySince = since
            guard !hasPods || facts.now >= since + settlingTime else {
                return .wait("checking that the pods stay ready")
            }
            guard let worse = facts.worse?.filter({ $0.severity == .outage }) else {
                return .inspect
            }
            if let finding = worse.first {
                let advice: String = facts.pods.excuse(for: finding).map { ". " + $0 } ?? ""
                return (isLate ? Self.blame(worse, facts.pods) : nil)
                    ?? .wait(finding.headline + advice)
            }
            guard let (text, count) = facts.pods.restarted else { return .ready }
            return isLate && count >= Self.restartsMax ? .fail(text) : .wait(text)
        }
    }

    /// No commit takes a node down, or breaks a pod that has not read it.
    private static func blame(_ worse: [Finding], _ pods: PodReport) -> Verdict? {
        if let finding = worse.first(where: {
            $0.object.kind != "Node" && pods.excuse(for: $0) == nil
        }) {
            return .fail(finding.summary)
        }
        for finding in worse {
            guard let advice = pods.excuse(for: finding) else { continue }
            return .awaitRestart(
                "\(finding.summary.prefix(600)). It stays applied, since \(advice)")
        }
        return worse.first.map { .hold($0.summary) }
    }
}

/// What the pods that a commit has started say beyond their readiness.
package struct PodReport: Sendable {
    /// A container whose probes still give it time.
    package private(set) var starting: String?
    /// A container that has exited, and has not yet run again for ten seconds and for twice as long as before.
    package private(set) var restarted: (text: String, count: Int)?
    /// One for each ConfigMap and Secret whose data the commit has changed.
    var configuration: [ConfigurationReaders] = []
    /// The other objects that it has changed.
    var otherChanges: Set<ObjectID> = []
    /// Where it has changed the spec of a Service. That reaches old pods too.
    var reroutedNamespaces: Set<String> = []

    package init() {}

    /// Names the pods that have not read the commit, if a finding may be due to that.
    func excuse(for finding: Finding) -> String? {
        guard !reroutedNamespaces.contains(finding.object.namespace) else { return nil }
        if let own = configuration.first(where: { $0.areStale(podsOf: finding) }) {
            return own.advice
        }
        // The pods may be behind a proxy.
        let path: [ObjectID] = [finding.object] + finding.affects + finding.suspects.map(\.object)
        guard finding.hasReason(.requestsFail), otherChanges.isDisjoint(with: path),
            configuration.allSatisfy(\.isUnread)
        else { return nil }
        return configuration.first?.advice
    }

    package var isEmpty: Bool { starting == nil && restarted == nil }

    package init(_ pod: Pod, at now: WallTime) {
        guard !pod.isTerminating else { return }
        let containers: [Container] = pod.spec.initContainers + pod.spec.containers
        for status in pod.status.initContainerStatuses + pod.status.containerStatuses {
            let name: String = "container \(status.name) of pod/\(pod.name)"
            // Its workload's status may not show that yet.
            if status.state.running == nil, pod.spec.restartPolicy == "Always",
                pod.spec.containers.contains(where: { $0.name == status.name }),
                let last = status.state.terminated ?? status.lastState.terminated
            {
                restarted = ("\(name) has exited with \(last.exitCode)", status.restartCount)
            }
            guard let start = status.state.running?.startedAt,
                let container = containers.first(where: { $0.name == status.name })
            else { continue }
            let age = Int(now.seconds - start.seconds)
            if status.restartCount == 0 {
                if !status.ready,
                    age < Self.allowedSeconds(container, hasStarted: status.started == true)
                {
                    starting = name + " is starting, and its probe still has time"
                }
            } else if let last = status.lastState.terminated, pod.spec.restartPolicy != "OnFailure"
            {
                let lasted = Int(
                    (last.finishedAt ?? start).seconds - (last.startedAt ?? start).seconds)
                if age <= max(2 * lasted, 10) {
                    restarted = (
                        "\(name) has restarted: it exited with \(last.exitCode) after \(lasted)s",
                        status.restartCount
                    )
                }
            }
        }
    }

    package mutating func add(_ other: PodReport) {
        starting = starting ?? other.starting
        if other.restarted?.count ?? 0 > restarted?.count ?? 0 { restarted = other.restarted }
    }

    private static func allowedSeconds(_ container: Container, hasStarted: Bool) -> Int {
        let delay: Int = container.readinessProbe?.initialDelaySeconds.count ?? 0
        guard !hasStarted, let probe = container.startupProbe else { return delay }
        return max(
            delay,
            probe.initialDelaySeconds.count + probe.periodSeconds.count * probe.failureThreshold)
    }
}
