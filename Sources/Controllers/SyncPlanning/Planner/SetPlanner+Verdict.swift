internal import Diagnosis
internal import Objects
internal import ResourceModel

/// The evidence about the enforced revision. A new planner starts the trial again, so that time without a
/// controller fails no commit.
struct Trial: Sendable {
    var judge: CommitJudge
    /// Nil waits for the next look at the source.
    var nextDiagnosis: Duration? = .zero
    /// When the health of all objects may be added up again.
    var nextLook: Duration = .zero
    var isLookDeferred: Bool = false
    var obstacle: String?
    var risk: RollbackRisk?
    var pods = PodReport()
    var podSearchStart: Duration = .zero
    var nextPodSearch: Duration
    /// What has broken since the revision became Ready.
    var problems: [SyncFailure] = []
    var checkedStatefulSets: [MemberID: Int64] = [:]

    init(_ spec: SyncV1alpha1.ManifestSetSpec, at now: Duration) {
        judge = CommitJudge(timeout: spec.readyTimeout, settlingTime: spec.settlingTime, now: now)
        nextPodSearch = now + .seconds(3)
    }
}

/// Decides whether the enforced revision is Ready.
extension SetPlanner {
    /// A set with more objects pauses between two looks at all of them, however many events ask for one.
    private static let smallSetMax: Int = 200
    private static let pausePerObject: Duration = .microseconds(50)

    mutating func inspect() -> Phase {
        trial.isLookDeferred = now.elapsed < trial.nextLook
        guard !trial.isLookDeferred else { return .report }
        if case let count = members.commit.objects.count, count > Self.smallSetMax {
            trial.nextLook = now.elapsed + Self.pausePerObject * count
        }
        // A search that fails is repeated, at the latest before a verdict.
        if state != .ready, now.elapsed >= trial.nextPodSearch { listPods() }
        return .judge
    }

    private var facts: CommitJudge.Facts {
        let (objects, milestones): (MemberHealth, [String]) = members.health(
            upTo: waves.allowed, in: set)
        var facts = CommitJudge.Facts(
            now: now.elapsed,
            health: MemberHealth(combining: [objects] + [stepHealth].compactMap(\.self)))
        facts.milestones = milestones + ["step \(set.status.currentRevision?.steps ?? 0)"]
        facts.pods = trial.pods
        return facts
    }

    mutating func judge() -> Phase {
        let facts: CommitJudge.Facts = facts
        let isHealthy: Bool = facts.health.obstacle == nil
        if !isHealthy { replaceStuckPods() }
        guard state != .ready else { return monitor(isHealthy: isHealthy) }
        let verdict: CommitJudge.Verdict = trial.judge.verdict(facts)
        guard verdict == .inspect else { return follow(verdict, facts) }
        // A commit that has failed is looked at again only when it may have become Ready.
        guard state == .progressing || isHealthy, let due = trial.nextDiagnosis, now.elapsed >= due
        else { return .report }
        listPods()
        if case let changed = changedForDiagnosis, !changed.isEmpty,
            isHealthy || set.status.applied || currentStep != nil
        {
            actions.append(.diagnose(members.commit, .onPaths(changed.sorted().map(\.objectID))))
        }
        return .decide(since: now.elapsed)
    }

    private var changedForDiagnosis: [MemberID] {
        let wave: Int? = waves.allowed
        let changed: [MemberID] = members.commit.objects.values.filter { object in
            members.commit.isUnproven(object.id) && wave.map { object.wave <= $0 } == true
                && !set.spec.ignoresHealth(of: object.id)
        }.map(\.id)
        guard case .run(let hooks, _)? = currentStep else { return changed }
        return changed + hooks.map(\.id)
    }

    mutating func decide(since start: Duration) -> Phase {
        var facts: CommitJudge.Facts = facts
        let next: Duration = now.elapsed + max(.seconds(2), (now.elapsed - start) * 5)
        // Without a diagnosis, the symptom has to do for a failure, but nothing becomes Ready.
        if let reason = answers.failure, !answers.hasPods || facts.health.obstacle == nil {
            (trial.obstacle, trial.nextDiagnosis) = ("cannot check the commit: " + reason, next)
            return .report
        }
        let own = ObjectID(set)
        let worse: [Finding] = HealthBaseline(entries: members.commit.baseline.findings)
            .worse(among: (answers.findings ?? []).filter { $0.object != own })
            .map(readyCommit.sparingUnusedService)
        facts.worse = worse
        trial.nextDiagnosis = state == .progressing || worse.isEmpty ? next : nil
        return follow(trial.judge.verdict(facts), facts)
    }

    private mutating func follow(_ verdict: CommitJudge.Verdict, _ facts: CommitJudge.Facts)
        -> Phase
    {
        switch verdict {
        case .wait(let text):
            trial.obstacle = text
            if facts.health.obstacle != nil { trial.nextDiagnosis = .zero }
        case .fail(let cause) where state == .progressing:
            return beginFailure(Failure(cause: cause, policy: set.spec.rollback))
        case .hold(let cause) where state == .progressing:
            set.status.fail(
                because: cause, rollback: set.spec.rollback,
                danger: "a rollback would not cure that")
        case .awaitRestart(let text) where state == .progressing:
            set.status.updateCurrent {
                $0.state = .failed
                $0.message = text
            }
        case .ready:
            keepWarnings(
                CommitJudge.warnings(among: facts.worse ?? [])
                    + facts.pods.configuration.compactMap(\.advice).prefix(10))
            set.status.markReady()
            (trial, fallback) = (Trial(set.spec, at: now.elapsed), RenderedCommit())
            rollout.reconsiderKept()
            needsPass = true
        case .fail, .hold, .awaitRestart, .inspect: break
        }
        return .report
    }

    /// Trouble that begins after a commit was Ready is reported, and rolls nothing back.
    private mutating func monitor(isHealthy: Bool) -> Phase {
        let children: [String] =
            isHealthy
            ? []
            : members.commit.objects.values.filter {
                $0.id.groupKind == MemberID.setKind && !set.spec.ignoresHealth(of: $0.id)
            }.compactMap { members.health(of: $0, in: set).obstacle }.sorted()
        if isHealthy || !children.isEmpty {
            trial.problems = children.map { SyncFailure(.unhealthy, $0) }
        } else if exchange(&trial.nextDiagnosis, with: nil) != nil {
            actions.append(
                .diagnose(members.commit, .about(members.commit.objects.keys.map(\.objectID))))
        }
        return .noteProblems
    }

    /// A diagnosis that fails is repeated at the next interval.
    mutating func noteProblems() -> Phase {
        if let found = answers.findings {
            trial.problems = found.filter { !$0.mayBeTransient }.map {
                SyncFailure(.unhealthy, $0.headline)
            }
        }
        return .report
    }

    /// Once for each state of a StatefulSet that is not healthy.
    private mutating func replaceStuckPods() {
        let sets: [DeclaredObject] = members.commit.objects.values.filter {
            $0.id.groupKind == "StatefulSet.apps" && members.compared[$0.id] != nil
                && members.health(of: $0, in: set).obstacle != nil
        }
        for object in sets.sorted(by: { $0.id < $1.id }) {
            guard let version = members.observed[object.id]?.version,
                trial.checkedStatefulSets[object.id] != version
            else { continue }
            actions.append(.replaceStuckPods(object, version: version))
        }
    }
}
