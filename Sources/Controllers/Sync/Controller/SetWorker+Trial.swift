internal import APIClient
internal import Diagnosis
internal import DiagnosisClient
internal import HostSystem
internal import Objects
internal import ResourceModel
internal import SyncPlanning

/// Decides whether the enforced revision is Ready, or goes back.
extension SetWorker {
    /// A new worker starts the trial again, so that time without a controller fails no commit.
    struct Trial {
        var start: ContinuousClock.Instant = .now
        var readySince: ContinuousClock.Instant?
        /// Nil waits for the next look at the source.
        var nextDiagnosis: ContinuousClock.Instant? = .now
        /// A look at all objects may take a tenth of the time, however many events ask for one.
        var nextLook: ContinuousClock.Instant = .now
        var obstacle: String?
        var risk: RollbackRisk?
        var nextWriterSearch: ContinuousClock.Instant = .now + .seconds(3)
        /// What has broken since the revision became Ready.
        var problems: [SyncFailure] = []
        var checkedStatefulSets: [MemberID: Int64] = [:]
    }

    func judge() async throws {
        let start: ContinuousClock.Instant = .now
        guard start >= enforced.trial.nextLook else { return alarms.send() }
        let health: MemberHealth = currentHealth
        if case let cost = start.duration(to: .now), cost > .milliseconds(1) {
            enforced.trial.nextLook = start + cost * 10
        }
        let state: SyncV1alpha1.Revision.State? = set.status.currentRevision?.state
        if health.obstacle != nil { await replaceStuckPods() }
        guard state != .ready else { return await monitor(health) }
        if .now >= enforced.trial.nextWriterSearch {
            // A search that fails is repeated, at the latest before a rollback.
            try? await noteWriter()
            enforced.trial.nextWriterSearch = .now + max(.seconds(3), start.duration(to: .now) * 20)
        }
        let isLate: Bool = .now >= enforced.trial.start + set.spec.readyTimeout
        guard case .ready(let hasPods) = health else {
            enforced.trial.readySince = nil
            enforced.trial.obstacle = health.obstacle
            switch health {
            case .supervised: enforced.trial.start = .now
            case .failed(let cause) where state == .progressing,
                .waiting(let cause) where state == .progressing && isLate:
                // Without a diagnosis, the symptom has to do.
                let finding: Finding? = set.status.applied ? try? await findings().first : nil
                try await fail(because: finding?.summary ?? cause)
            default: break
            }
            return
        }
        if enforced.trial.readySince == nil {
            enforced.trial.readySince = .now
            enforced.trial.nextDiagnosis = .now
            enforced.trial.obstacle = "checking that the pods stay ready"
        }
        guard let since = enforced.trial.readySince,
            !hasPods || .now >= since + set.spec.settlingTime,
            let due = enforced.trial.nextDiagnosis, .now >= due
        else { return }
        if let finding = HealthBaseline(entries: knownProblems).worse(among: try await findings())
            .first
        {
            enforced.trial.obstacle = finding.headline
            enforced.trial.nextDiagnosis = state == .progressing ? .now + .seconds(2) : nil
            if isLate, state == .progressing { try await fail(because: finding.summary) }
        } else if currentHealth == health {
            set.status.markReady()
            enforced.trial = Trial()
            enforced.needsPrune = enforced.needsPrune || !enforced.kept.isEmpty
            wakeups.send()
        }
    }

    private var currentHealth: MemberHealth {
        if let failure = enforced.failures.min(by: { $0.key < $1.key }) {
            return .waiting(failure.value.description)
        }
        return MemberHealth(combining: enforced.commit.objects.values.lazy.map(health))
    }

    /// A watch may still show the state before the last write.
    private func health(of object: DeclaredObject) -> MemberHealth {
        let compared: Observation? = enforced.compared[object.id]
        if let seen = observed[object.id], seen.version >= compared?.version ?? 0 {
            // A change by hand that is about to be taken back proves nothing about the commit.
            let isUnchecked: Bool =
                seen.digest != compared?.digest && enforced.dirty.contains(object.id)
            if !isUnchecked { return seen.health }
        }
        return compared?.health
            ?? (object.expires ? .ready(hasPods: false) : .waiting("\(object.id) does not exist"))
    }

    /// Trouble that begins after a commit was Ready is reported, and rolls nothing back.
    private func monitor(_ health: MemberHealth) async {
        guard health.obstacle != nil else {
            enforced.trial.problems = []
            return
        }
        // A diagnosis that fails is repeated at the next interval.
        guard exchange(&enforced.trial.nextDiagnosis, with: nil) != nil,
            let found = try? await findings()
        else { return }
        enforced.trial.problems = found.filter { !$0.mayBeTransient }.map {
            SyncFailure(.unhealthy, $0.headline)
        }
    }

    /// Going back cannot cure what was wrong before a commit, so that does not count against it.
    func noteKnownProblems() async {
        guard set.status.currentRevision?.state == .ready else { return }
        // Without a diagnosis, every finding counts.
        knownProblems = HealthBaseline((try? await findings()) ?? []).entries
    }

    private func findings() async throws -> [Finding] {
        let ids = Array(enforced.commit.objects.keys)
        let namespaces: Set<String> = Inventory(of: ids).namespaces
        let diagnosis = try await ClusterDiagnosis(
            once: controller.transport,
            namespace: namespaces.count == 1 ? namespaces.first ?? "" : "",
            home: set.spec.defaultNamespace,
            about: ids.map(\.objectID), rules: controller.rules)
        if let (resource, reason) = diagnosis.reader.failures.first {
            throw APIFailure.serviceUnavailable("cannot read \(resource): \(reason)")
        }
        return diagnosis.report.findings
    }

    private func replaceStuckPods() async {
        for object in enforced.commit.objects.values
        where object.id.groupKind == "StatefulSet.apps" && health(of: object).obstacle != nil {
            // Once for each state of the StatefulSet. After a failure, the next step tries again.
            guard let version = observed[object.id]?.version,
                enforced.trial.checkedStatefulSets[object.id] != version,
                let owner = try? await checker.account.find(object.kind.path(of: object.id)),
                let selector = try? LabelSelector(
                    object: StatefulSet(owner).spec.selector?.json ?? [:]),
                let pods = try? await checker.account.list(
                    target: "/api/v1/namespaces/\(object.id.namespace)/pods?labelSelector="
                        + ObjectClient.escaped(selector.description))
            else { continue }
            let stuck: [Pod] = pods.objects.filter { MemberHealth.isStuck($0, of: owner) }.map {
                Pod($0)
            }
            if stuck.isEmpty { enforced.trial.checkedStatefulSets[object.id] = version }
            for pod in stuck {
                try? await checker.account.delete(
                    .init(Pod.groupVersionKind, namespace: pod.namespace, name: pod.name),
                    uid: pod.uid)
            }
        }
    }
}
