internal import APIClient
internal import Diagnosis
internal import DiagnosisClient
internal import HostSystem
internal import Objects
internal import Planning
internal import ProblemPlanning
internal import Reconciliation
internal import ResourceModel

/// Diagnoses the controllers' caches when they have changed, in a bounded share of the time.
struct CachedDiagnosis: Sendable {
    static let rules: DiagnosisRules = .all()
    /// The kinds whose whole objects it reads.
    static let kinds: Set<String> = Set(ClusterSnapshot.listedKinds + rules.kinds.map(\.kind))
    /// The pause after a diagnosis is this many times its duration, up to a minute. It is shorter
    /// after the findings have changed, to see whether the change lasts.
    private static let pauseFactors: (changing: Int, steady: Int) = (30, 300)

    private(set) var last: ClusterDiagnosis?
    private var version: Int64 = 0
    private var earliest: ContinuousClock.Instant = .now
    /// Grace periods run out without any change.
    private var latest: ContinuousClock.Instant = .now
    private var steadyFrom: ContinuousClock.Instant = .now

    mutating func refresh(
        from loop: ControllerLoop, warnings: ObjectCache, _ transport: any APITransport
    ) async throws {
        let start: ContinuousClock.Instant = .now
        guard start >= earliest,
            let newest = await loop.read(Self.version).map({ max($0, warnings.resourceVersion) }),
            newest != version || start >= latest,
            var snapshot = await loop.read({ [earlier = last?.reader.snapshot] in
                Self.snapshot(of: $0, after: earlier)
            })
        else { return }
        snapshot.pods = PodGroup.read(pods: snapshot.lists.removeValue(forKey: "Pod") ?? [])
        snapshot.events = warnings.all.map { CoreV1.Event($0.json) }
        snapshot.reported = Self.contained { Self.rules.findings(snapshot) } ?? []
        snapshot.recordedOutages = Self.rules.recordedOutages(snapshot)
        var diagnosis = try await ClusterDiagnosis(
            snapshot, transport, rules: Self.rules, diagnose: Self.diagnose)
        // These Events are many, and matter only for pods in trouble.
        let troubled = Set(diagnosis.report.findings.flatMap(\.pods).map(\.namespace))
        if let namespace = troubled.first {
            snapshot = diagnosis.reader.snapshot
            let scope: String = troubled.count == 1 ? "/namespaces/" + namespace : ""
            for reason in ["Pulling", "Killing"] {
                snapshot.events += try await ObjectClient(transport, manager: "keelson").list(
                    target: "/api/v1\(scope)/events?limit=2000&fieldSelector=reason%3D" + reason
                ).objects.map { CoreV1.Event($0) }
            }
            diagnosis = try await ClusterDiagnosis(
                snapshot, transport, rules: Self.rules, diagnose: Self.diagnose)
        }
        let isSettled: Bool =
            diagnosis.report.findings.isEmpty
            && snapshot.pods.allSatisfy { $0.pod.isReady || $0.pod.isFinished }
        // On a small cluster most of a long diagnosis is waiting, which needs no pause.
        let objects: Int = snapshot.lists.values.reduce(
            snapshot.pods.reduce(0) { $0 + $1.nodes.count }
        ) { $0 + $1.count }
        if diagnosis.report.findings.map(\.key) != last?.report.findings.map(\.key) ?? [] {
            steadyFrom = .now + .seconds(60)
        }
        let factor: Int = .now < steadyFrom ? Self.pauseFactors.changing : Self.pauseFactors.steady
        earliest =
            .now
            + min(
                start.duration(to: .now) * factor, .milliseconds(objects * 10),
                .seconds(60))
        latest = .now + .seconds(isSettled ? 60 : 5)
        version = newest
        last = diagnosis
    }

    /// If the diagnosis keeps crashing the controllers' process, it is set aside, which is a problem of that server.
    private static func contained<Value>(_ body: () -> Value) -> Value? {
        let work = Quarantine.Work(
            ProblemController.name, kind: "Cluster", namespace: "", name: "default")
        guard case .proceed(let subject) = Quarantine.judge(work, .emptyObject) else { return nil }
        return Quarantine.noting(subject, body)
    }

    private static func diagnose(_ snapshot: ClusterSnapshot) -> DiagnosisReport {
        contained { DiagnosisReport(snapshot) }
            ?? DiagnosisReport(ClusterSnapshot(now: snapshot.now))
    }

    private static func backendReports(in observed: Observed) -> [Resource] {
        observed[.leaseResource].all { $0.labels[BackendFailure.label] != nil }
    }

    private static func version(of observed: Observed) -> Int64 {
        let read: [GroupVersionKind] = observed.kinds.filter {
            kinds.contains($0.kind) || ["ConfigMap", "Secret"].contains($0.kind)
        }
        return
            (read.map { observed[$0].resourceVersion } + backendReports(in: observed).map(\.version))
            .max() ?? 0
    }

    /// Keeps the earlier answers that the caches show to be current.
    private static func snapshot(of observed: Observed, after earlier: ClusterSnapshot?)
        -> ClusterSnapshot
    {
        var snapshot = ClusterSnapshot(now: WallTime(seconds: HostClock.unixSeconds))
        snapshot.triesEveryBackend = false
        snapshot.backendReports = backendReports(in: observed)
        let builtIn = Dictionary(
            observed.kinds.filter { observed.custom[$0.groupKind] == nil }.map { ($0.kind, $0) }
        ) { first, _ in first }
        for name in kinds { snapshot.lists[name] = builtIn[name].map { observed[$0].all } }
        func cached(_ id: ObjectID) -> Resource? {
            builtIn[id.kind].flatMap { observed[$0][ObjectKey(id.namespace, id.name)] }
        }
        for (query, answer) in earlier?.answers ?? [:] {
            switch (query, answer) {
            case (.object(let id), .object(let object))
            where cached(id)?.resourceVersion == object.resourceVersion:
                snapshot.answers[query] = answer
                snapshot.certificates[id] = earlier?.certificates[id]
                snapshot.secretFlaws[id] = earlier?.secretFlaws[id]
            case (.connection(let pod, _), .connection(isAccepted: true)) where cached(pod) != nil:
                snapshot.answers[query] = answer
            default: break
            }
        }
        return snapshot
    }
}
