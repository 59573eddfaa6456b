package import APIClient
internal import ClusterConnection
internal import ClusterPlanning
package import Diagnosis
internal import DiagnosisClient
internal import HostSystem
internal import Kinds
package import Logging
internal import Objects
internal import Planning
internal import ProblemPlanning
package import Reconciliation
internal import ResourceModel
internal import Synchronization

/// Keeps a Problem for each finding that lasts, and tells the receiver (docs/reference/PROBLEMS.md).
package struct ProblemController: Sendable {
    /// What the loops beside the main one have read.
    private final class Inputs: Sendable {
        let warnings = Mutex(ObjectCache())
        /// Those of the servers and the backups; nil before the first survey.
        let surveyed: Mutex<[Finding]?> = Mutex(nil)
    }

    package static var kinds: Set<String> { CachedDiagnosis.kinds }
    /// The object of the problems that only this controller can find: those of the receiver.
    package static let settings = ObjectID("ClusterSettings", "", "default")
    static let name: String = "problem-controller"
    private static let roundMilliseconds: Int64 = 2_000
    private static let surveyMilliseconds: Int64 = 20_000

    /// False in a rehearsal, whose receiver is that of the real cluster.
    package var notifies: Bool = true
    /// False in the cluster simulator, where no connection leads to a pod.
    package var readsLogs: Bool = true
    private let transport: any APITransport
    private let client: ObjectClient
    private let loop: ControllerLoop
    private let kubeconfig: String
    private let events: EventRecorder
    private let log: Logger
    private let mayWrite: @Sendable () -> Bool
    private let clockwork: Clockwork = .ofMachine
    private let inputs = Inputs()
    private var diagnosis = CachedDiagnosis()
    private var planner = ProblemPlanner()
    private var notifier = Notifier()
    private var records: ProblemRecords

    /// - Parameter kubeconfig: Has the credentials for the other servers.
    package init(
        _ transport: any APITransport, loop: ControllerLoop, kubeconfig: String, instance: String,
        log: Logger, mayWrite: @escaping @Sendable () -> Bool
    ) {
        self.transport = transport
        self.loop = loop
        self.kubeconfig = kubeconfig
        self.log = log
        self.mayWrite = mayWrite
        client = ObjectClient(transport, manager: Self.name).knowing([
            Problem.groupVersionKind: "problems"
        ])
        records = ProblemRecords(client, log: log)
        events = EventRecorder(client: client, instance: instance, clockwork: .ofMachine, log: log)
    }

    /// Runs until the task is cancelled.
    package func run() async {
        await withDiscardingTaskGroup { group in
            group.addTask {
                await Informer(
                    client, CoreV1.Event.groupVersionKind, fieldSelector: "type=Warning",
                    clockwork: clockwork, log: log
                ).run { news in
                    inputs.warnings.withLock { _ = $0.take(news) }
                }
            }
            group.addTask { await surveyRegularly() }
            var controller: ProblemController = self
            while !Task.isCancelled {
                await clockwork.tick(milliseconds: Self.roundMilliseconds)
                do {
                    try await controller.round()
                } catch {
                    // The next round tries again, and no heartbeat is sent meanwhile.
                    log.debug("failed to check for problems", metadata: ["reason": "\(error)"])
                }
            }
        }
    }

    /// A server that hangs delays only this loop.
    private func surveyRegularly() async {
        await clockwork.pause(milliseconds: Self.roundMilliseconds)
        while !Task.isCancelled {
            var found: [Finding] = []
            do {
                let servers = ServerFindings(
                    try await ServerSurvey.read(transport) { try .ofServer(kubeconfig: kubeconfig) }
                )
                found = servers.ofStore + servers.others
                found += try await BackupSurvey(client, namespace: "").findings
            } catch {
                // What could not be checked has not ended.
                found += [
                    Finding(
                        .cluster, ClusterReason.notChecked,
                        line: "the servers and backups cannot be checked: \(error)")
                ]
                let keys = Set(found.map(\.key))
                found += inputs.surveyed.withLock { $0 ?? [] }.filter { !keys.contains($0.key) }
            }
            inputs.surveyed.withLock { [found] in $0 = found }
            await clockwork.tick(milliseconds: Self.surveyMilliseconds)
        }
    }

    private mutating func round() async throws {
        try await diagnosis.refresh(
            from: loop, warnings: inputs.warnings.withLock { $0 }, transport)
        guard let last = diagnosis.last, let surveyed = inputs.surveyed.withLock({ $0 }),
            mayWrite()
        else { return }
        await records.retryIfDue()
        guard let cache = await loop.read({ $0[Problem.groupVersionKind] }),
            let all = records.all(in: cache)
        else { return }
        try await configureNotifier()
        let stored: [Problem] = all.filter { !$0.spec.test }
        let snapshot: ClusterSnapshot = last.reader.snapshot
        let namespaces = Set(
            (snapshot.lists["Namespace"] ?? []).filter { !$0.isTerminating }.map(\.name))
        let findings: [[Finding]] = [
            surveyed, notifier.findings, last.report.findings, last.report.notes,
        ]
        let now: WallTime = clockwork.wall()
        let settings: JSON? = await loop.read {
            $0[ClusterSettings.groupVersionKind].all.first?.json ?? .null
        }
        planner.silences = PlannedSilences(
            ClusterSettings(settings ?? .null).spec.silences, nodes: snapshot.all(Node.self))
        planner.publicNamespaces = Set(snapshot.lists["Ingress", default: []].map(\.namespace))
        planner.observe(
            findings.joined().filter { namespaces.contains($0.problemNamespace) },
            working: snapshot.workingHosts, stored: stored, at: now)
        for test in all where test.spec.test { await answer(test, at: now) }
        // Steps that were planned before a message's own writes would conflict with them.
        if await announce(stored, at: now) { return }
        await perform(planner.steps(stored: stored, at: now), last)
        if !records.isAPIFailing { try await notifier.sendHeartbeatIfDue(client) }
    }

    private mutating func configureNotifier() async throws {
        let read: (JSON, String?)? = await loop.read { observed in
            let settings = ClusterSettings(
                observed[ClusterSettings.groupVersionKind].all.first?.json ?? .null)
            let key = ObjectKey(Problem.systemNamespace, settings.spec.notifications.secretName)
            return (
                settings.spec.notifications.json,
                observed[CoreV1.Secret.groupVersionKind][key]?.resourceVersion
            )
        }
        guard notifies, let (settings, version) = read else { return }
        try await notifier.configure(.init(settings), secretVersion: version, client)
    }

    private mutating func perform(_ steps: [ProblemPlanner.Step], _ last: ClusterDiagnosis) async {
        for step in steps where mayWrite() {
            switch step {
            case .open(let problem, let finding): await open(problem, finding, last)
            case .explain(var problem, let outage, let cause):
                let isNew: Bool = problem.uid.isEmpty
                let detailed: Finding? = await details(of: cause.confined, last)
                problem.record(outage, cause: detailed ?? cause.confined)
                // Without the details, nothing has been masked.
                if detailed == nil { problem.status.log = [] }
                let saved: Problem? = await records.save(problem)
                if isNew { await tell(.warning, "ProblemOpened", about: saved) }
            case .change(let problem): await records.save(problem)
            case .end(let problem):
                let saved: Problem? = await records.save(problem)
                await tell(.normal, "ProblemEnded", about: saved)
            case .delete(let problem): await records.delete(problem)
            }
        }
    }

    /// The finding with its log and its undo line; nil if they cannot be read in time.
    private func details(of finding: Finding, _ last: ClusterDiagnosis) async -> Finding? {
        var visible: Finding = finding
        if !readsLogs { visible.logSource = nil }
        let (reader, wanted): (FindingDetails, Finding) = (FindingDetails(transport), visible)
        return await withTaskGroup(of: Finding?.self) { group in
            defer { group.cancelAll() }
            group.addTask { await reader.adding(to: [wanted], of: last).findings.first }
            group.addTask {
                // A node that hangs never sends the log.
                await Clockwork.ofMachine.pause(milliseconds: 12_000)
                return nil
            }
            return await group.next() ?? nil
        }
    }

    private mutating func open(_ given: Problem, _ finding: Finding, _ last: ClusterDiagnosis) async
    {
        let confined: Finding = finding.confined
        let detailed: Finding? = await details(of: confined, last)
        var problem: Problem = given
        problem.record(detailed ?? confined)
        problem.recordHosts(
            of: confined, among: last.reader.snapshot.all(NetworkingV1.Ingress.self))
        // Without the details, nothing has been masked.
        if detailed == nil { problem.status.log = given.status.log }
        problem.status[optional: \.manifestSet] = object(of: problem, last)?.annotation(
            "keelson.dev/manifest-set")
        let saved: Problem? = await records.save(problem)
        await tell(.warning, "ProblemOpened", about: saved)
    }

    /// A message is sent before it is noted, so a new leader may repeat it and never loses it.
    /// - Returns: Whether a Problem has changed.
    private mutating func announce(_ stored: [Problem], at now: WallTime) async -> Bool {
        guard notifier.maySend else { return false }
        let due: [Problem] = planner.announcements(
            stored: stored, foldsCauses: notifier.foldsCauses, at: now)
        let repeated: [Problem] =
            notifier.needsRepetition
            ? stored.filter { $0.isOpen && $0.notification == .opened && !$0.isSilenced(at: now) }
            : []
        guard !due.isEmpty || !repeated.isEmpty else { return false }
        let failure: String? = await notifier.send(
            due + repeated, isRepetition: !repeated.isEmpty, at: now)
        let changed: [Problem] = due.filter { failure == nil || $0.notification == nil }
        for var problem in changed where mayWrite() {
            problem.notification = failure != nil ? .pending : problem.isOpen ? .opened : .ended
            await records.save(problem)
        }
        return !changed.isEmpty
    }

    /// Sends a test message, and leaves the result for `keelson problem test`.
    private mutating func answer(_ test: Problem, at now: WallTime) async {
        guard test.isOpen else {
            if now.seconds(since: test.creation) > 600 { await records.delete(test) }
            return
        }
        var problem: Problem = test
        problem.status.reason = "Test"
        problem.status.message = "This is a test message from Keelson."
        let failure: String? =
            notifies ? await notifier.send([problem], at: now) : "a rehearsal sends no messages"
        problem.status.evidence = failure.map { [$0] } ?? []
        problem.notification = failure == nil ? .ended : .pending
        problem.status.endTime = now
        await records.save(problem)
    }

    private func object(of problem: Problem, _ last: ClusterDiagnosis) -> Resource? {
        let subject: ObjectID = problem.subject
        return last.reader.snapshot.lists[subject.kind]?.first {
            $0.name == subject.name && $0.namespace == subject.namespace
        }
    }

    /// The Event is about the Problem, since the diagnosis reads the Events of the broken object. It
    /// has no message of the finding, because more users may read Events than Problems.
    private func tell(_ type: EventNote.Kind, _ reason: String, about problem: Problem?) async {
        guard let problem, problem.severity != .note else { return }
        await events.tell(
            EventNote(
                about: Resource(problem.json).reference, uid: problem.uid, type: type,
                reason: reason,
                message: "\(problem.subject): \(problem.status.reason)", component: Self.name))
    }
}
