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
        let start: ContinuousClock.Instant = .now
        var judge: CommitJudge
        /// Nil waits for the next look at the source.
        var nextDiagnosis: ContinuousClock.Instant? = .now
        /// A look at all objects may take a tenth of the time, however many events ask for one.
        var nextLook: ContinuousClock.Instant = .now
        var obstacle: String?
        var risk: RollbackRisk?
        var pods = PodReport()
        var nextPodSearch: ContinuousClock.Instant = .now + .seconds(3)
        /// What has broken since the revision became Ready.
        var problems: [SyncFailure] = []
        var checkedStatefulSets: [MemberID: Int64] = [:]

        init(_ spec: SyncV1alpha1.ManifestSetSpec) {
            judge = CommitJudge(timeout: spec.readyTimeout, settlingTime: spec.settlingTime)
        }
    }

    func judge() async throws {
        let start: ContinuousClock.Instant = .now
        guard start >= enforced.trial.nextLook else { return alarms.send() }
        let state: SyncV1alpha1.Revision.State? = set.status.currentRevision?.state
        var facts: CommitJudge.Facts = currentFacts
        if case let cost = start.duration(to: .now), cost > .milliseconds(1) {
            enforced.trial.nextLook = start + cost * 10
        }
        if facts.health.obstacle != nil { await replaceStuckPods() }
        guard state != .ready else { return await monitor(facts.health) }
        if .now >= enforced.trial.nextPodSearch {
            // A search that fails is repeated, at the latest before a verdict.
            try? await inspectPods()
            facts.pods = enforced.trial.pods
        }
        var verdict: CommitJudge.Verdict = enforced.trial.judge.verdict(facts)
        if verdict == .inspect {
            // A commit that has failed is looked at again only when it may have become Ready.
            guard state == .progressing || facts.health.obstacle == nil,
                let due = enforced.trial.nextDiagnosis, .now >= due
            else { return }
            try await inspectPods()
            // Without a diagnosis, the symptom has to do for a failure.
            let worse: [Finding] =
                facts.health.obstacle == nil
                ? try await worseFindings()
                : set.status.applied || currentStep != nil ? (try? await worseFindings()) ?? [] : []
            facts = currentFacts
            facts.worse = worse
            verdict = enforced.trial.judge.verdict(facts)
            enforced.trial.nextDiagnosis =
                state == .progressing || worse.isEmpty
                ? .now + max(.seconds(2), start.duration(to: .now) * 5) : nil
        }
        switch verdict {
        case .wait(let text):
            enforced.trial.obstacle = text
            if facts.health.obstacle != nil { enforced.trial.nextDiagnosis = .now }
        case .fail(let cause) where state == .progressing:
            try await fail(because: cause, policy: set.spec.rollback)
        case .hold(let cause) where state == .progressing:
            set.status.fail(
                because: cause, rollback: set.spec.rollback,
                danger: "a rollback would not cure that")
        case .ready:
            enforced.remarks += CommitJudge.warnings(among: facts.worse ?? [])
            set.status.markReady()
            enforced.trial = Trial(set.spec)
            enforced.needsPrune = enforced.needsPrune || !enforced.kept.isEmpty
            wakeups.send()
        default: break
        }
    }

    private var currentFacts: CommitJudge.Facts {
        let (objects, milestones): (MemberHealth, [String]) = objectHealth()
        var facts = CommitJudge.Facts(
            now: enforced.trial.start.duration(to: .now),
            health: MemberHealth(combining: [objects] + [stepHealth].compactMap(\.self)))
        facts.milestones = milestones + ["step \(set.status.currentRevision?.steps ?? 0)"]
        facts.pods = enforced.trial.pods
        return facts
    }

    /// Of the objects that have been written. While a commit is on trial, each counts as it bears on that commit.
    func objectHealth() -> (health: MemberHealth, milestones: [String]) {
        let commit: RenderedCommit = enforced.commit
        if let failure = enforced.failures.min(by: { $0.key < $1.key }) {
            let text: String = failure.value.description
            return (
                enforced.failures.keys.contains(where: commit.isUnproven)
                    ? .waiting(text) : .held(text), []
            )
        }
        guard let wave = waves.allowed else { return (.ready(hasPods: false), []) }
        let (isOnTrial, hasRules): (Bool, Bool) = (
            set.status.currentRevision?.state != .ready, !set.spec.ignore.isEmpty
        )
        var (all, milestones): ([MemberHealth], [String]) = ([], [])
        for object in commit.objects.values
        where object.wave <= wave && !(hasRules && set.spec.ignoresHealth(of: object.id)) {
            let own: MemberHealth =
                isOnTrial ? commit.weigh(health(of: object), of: object) : health(of: object)
            if own != .ready(hasPods: false) { all.append(own) }
            // The messages of other controllers may count their retries.
            if isOnTrial,
                object.kind.podSpecPath != nil || object.kind.isCustom && own.obstacle == nil
            {
                milestones.append(
                    "\(object.id.namespace) \(object.id.name) \(object.id.groupKind) \(own.obstacle ?? "")"
                )
            }
        }
        return (MemberHealth(combining: all), milestones)
    }

    /// A watch may still show the state before the last write.
    private func health(of object: DeclaredObject) -> MemberHealth {
        // A set may declare itself.
        if object.id.groupKind == MemberID.setKind, object.id.name == set.name {
            return .ready(hasPods: false)
        }
        let compared: Observation? = enforced.compared[object.id]
        if let seen = observed[object.id], seen.version >= compared?.version ?? 0 {
            // A change by hand that is about to be taken back proves nothing about the commit.
            let isUnchecked: Bool =
                seen.digest != compared?.digest && enforced.dirty.contains(object.id)
            if !isUnchecked { return seen.health }
        }
        if object.id.isJob, set.status.currentRevision?.failedJob == object.id.description,
            compared == nil
        {
            return .failed("\(object.id) has failed")
        }
        return compared?.health
            ?? (object.expires && !enforced.dirty.contains(object.id)
                ? .ready(hasPods: false) : .waiting("\(object.id) does not exist"))
    }

    /// Trouble that begins after a commit was Ready is reported, and rolls nothing back.
    private func monitor(_ health: MemberHealth) async {
        guard health.obstacle != nil else {
            enforced.trial.problems = []
            return
        }
        let children: [String] = enforced.commit.objects.values.filter {
            $0.id.groupKind == MemberID.setKind && !set.spec.ignoresHealth(of: $0.id)
        }.compactMap { self.health(of: $0).obstacle }.sorted()
        guard children.isEmpty else {
            enforced.trial.problems = children.map { SyncFailure(.unhealthy, $0) }
            return
        }
        // A diagnosis that fails is repeated at the next interval.
        guard exchange(&enforced.trial.nextDiagnosis, with: nil) != nil,
            let found = try? await diagnose(enforced.commit).findings(
                about: enforced.commit.objects.keys.map(\.objectID))
        else { return }
        enforced.trial.problems = found.filter { !$0.mayBeTransient }.map {
            SyncFailure(.unhealthy, $0.headline)
        }
    }

    /// What is wrong now, in the namespaces of a commit that is about to be written.
    func baseline(for commit: RenderedCommit) async -> CommitBaseline {
        // What a rollback has not yet repaired is no excuse for the next commit.
        let recovering = Set(
            enforced.commit.objects.keys.filter {
                set.status.isRolledBack
                    && (observed[$0] ?? enforced.compared[$0])?.isRollingOut == true
            })
        var baseline = CommitBaseline()
        baseline.unhealthy = Set(
            enforced.commit.objects.values.filter { health(of: $0).obstacle != nil }.map(\.id)
        ).subtracting(recovering)
        // Without a diagnosis, every finding counts.
        guard let report = try? await diagnose(commit) else { return baseline }
        let excluded = Set(recovering.map(\.objectID))
        baseline.findings =
            HealthBaseline(
                (report.findings + report.notes).filter { !excluded.contains($0.object) }
            ).entries
        return baseline
    }

    private func worseFindings() async throws -> [Finding] {
        let commit: RenderedCommit = enforced.commit
        let wave: Int? = waves.allowed
        var changed: [MemberID] = commit.objects.values.filter { object in
            commit.isUnproven(object.id) && wave.map { object.wave <= $0 } == true
                && !set.spec.ignoresHealth(of: object.id)
        }.map(\.id)
        if case .run(let hooks, _)? = currentStep { changed += hooks.map(\.id) }
        guard !changed.isEmpty else { return [] }
        let own = ObjectID(set)
        let worse: [Finding] = HealthBaseline(entries: commit.baseline.findings).worse(
            among: try await diagnose(commit).findings(onPathsOf: changed.sorted().map(\.objectID))
                .filter { $0.object != own })
        let ready: RenderedCommit = try await rollbackRisk().target
        return worse.map(ready.sparingUnusedService)
    }

    private func diagnose(_ commit: RenderedCommit) async throws -> DiagnosisReport {
        let namespaces: Set<String> = Inventory(of: commit.objects.keys + commit.hooks.map(\.id))
            .namespaces
        let diagnosis = try await ClusterDiagnosis(
            once: controller.transport,
            namespace: namespaces.count == 1 ? namespaces.first ?? "" : "",
            home: set.spec.defaultNamespace, about: nil, rules: controller.rules)
        if let (resource, reason) = diagnosis.reader.failures.first {
            throw APIFailure.serviceUnavailable("cannot read \(resource): \(reason)")
        }
        return diagnosis.report
    }

    private func replaceStuckPods() async {
        for object in enforced.commit.objects.values
        where object.id.groupKind == "StatefulSet.apps" && enforced.compared[object.id] != nil
            && health(of: object).obstacle != nil
        {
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
