internal import Diagnosis
internal import Objects
internal import Primitives
internal import ResourceModel

/// Decides all that one generation of a ManifestSet does (docs/internals/ARCHITECTURE.md).
///
/// Events only change what the planner knows. After them it makes a pass through its phases: the source, the
/// objects, the prune, the verdict and the status. A phase that needs something done returns actions, and the pass
/// goes on with their results. Each transition is saved before it is acted on, so a new planner can resume anywhere.
package struct SetPlanner: Sendable {
    /// Where a pass goes on.
    enum Phase: Sendable {
        case idle, suspend
        case source
        case accept(Candidate, CommitPlan)
        case enforceAccepted(Candidate, CommitPlan)
        case recordRepeated(SyncV1alpha1.Revision)
        case enforce, selectObjects, advanceStep, finishWriting, noteReleases
        case write(stages: [[DeclaredObject]], later: Set<MemberID>)
        case hold(stages: [[DeclaredObject]])
        case findPrunable, preparePrune
        case prune(SetPrune)
        case finishPrune(SetPrune)
        case inspect, judge, noteProblems
        case decide(since: Duration)
        case fail(Failure)
        case rollBack(Failure)
        case report
    }

    /// The results of the last actions.
    struct Answers: Sendable {
        var hasPods: Bool = false
        var claims: [NearbyClaim]?
        var findings: [Finding]?
        var prunable: SetPrune?
        var warnings: [String] = []
        var failure: String?
    }

    /// How often a set that is waiting looks again.
    static let tick: Duration = .milliseconds(250)

    /// With the status as it will be saved next.
    var set: ManifestSet
    var source: SourceFollower
    var members: MemberTracker
    var rollout: Rollout
    var trial: Trial
    /// The last Ready commit, while another is enforced.
    var fallback: RenderedCommit
    /// Whether `keelson restore` has taken back the enforced commit, and the status does not say so yet.
    var isRestored: Bool
    var watchPlan: WatchPlan?
    /// How many attempts at steps have been started.
    var attempts: Int = 0
    var answers = Answers()
    var actions: [SetAction] = []
    var needsPass: Bool = true
    private(set) var now: SetTime
    private let isActive: Bool
    private var phase: Phase
    private var timer: Duration?
    private var saved: JSON

    /// - Parameter commits: the saved objects of the current and of the last Ready revision, by number. A revision
    ///   whose objects are lost is forgotten.
    package init(_ given: ManifestSet, commits: [Int: RenderedCommit], at now: SetTime) {
        (set, saved, self.now) = (given, given.status.json, now)
        for number in given.savedRevisions where commits[number] == nil {
            set.status.forget(number)
        }
        let commit: RenderedCommit = commits[set.status.current] ?? RenderedCommit()
        source = SourceFollower(set, enforced: commit)
        members = MemberTracker(commit)
        rollout = Rollout(commit)
        trial = Trial(set.spec, at: now.elapsed)
        fallback = commits[set.status.lastReady] ?? RenderedCommit()
        isRestored =
            set.status.currentRevision.map {
                $0.state != .ready && given.trigger == ManifestSet.restoredPrefix + $0.backup
            } == true
        isActive = given.isActive
        phase = isActive ? .idle : .suspend
    }

    /// The caller performs the actions and calls again, with their results first among the events, until there are none.
    package mutating func plan(_ events: [SetEvent], at time: SetTime) -> [SetAction] {
        now = time
        for event in events { note(event) }
        while actions.isEmpty {
            if case .idle = phase {
                guard exchange(&needsPass, with: false), isActive else { break }
                phase = .source
            }
            phase = run(exchange(&phase, with: .idle))
            answers = Answers()
        }
        return exchange(&actions, with: [])
    }

    private mutating func note(_ event: SetEvent) {
        switch event {
        case .timer: (timer, needsPass) = (nil, true)
        case .triggered(let trigger):
            (source.trigger, source.isDue, needsPass) = (trigger, true, true)
        case .siblingAsked: (source.isDue, needsPass) = (true, true)
        case .sourceRead(let result):
            source.look?.result = result
            needsPass = true
        case .listed(let groupKind, let found): noteList(of: groupKind, found)
        case .observed(let id, let observation): noteChange(of: id, to: observation)
        case .stepEnded(let attempt, let outcome): noteStep(attempt, outcome)
        case .siblingsAnswered(let commit): noteSiblings(at: commit)
        case .reconciled(let outcomes): noteOutcomes(outcomes)
        case .podsListed(let survey): notePods(survey)
        case .claimsListed(let claims): answers.claims = claims
        case .diagnosed(let findings): answers.findings = findings
        case .hooksReviewed(let warnings): rollout.hookWarnings = warnings
        case .prunableFound(let plan): answers.prunable = plan
        case .foundNoStuckPod(let id, let version): trial.checkedStatefulSets[id] = version
        case .warned(let warnings): answers.warnings += warnings
        case .failed(let reason): answers.failure = answers.failure ?? reason
        }
    }

    private mutating func run(_ phase: Phase) -> Phase {
        switch phase {
        case .idle: .idle
        case .suspend: reportSuspended()
        case .source: followSource()
        case .accept(let candidate, let plan): accept(candidate, plan)
        case .enforceAccepted(let candidate, let plan): enforceAccepted(candidate, plan)
        case .recordRepeated(let revision): recordRepeated(revision)
        case .enforce: enforce()
        case .selectObjects: selectObjects()
        case .write(let stages, let later): write(stages, later: later)
        case .hold(let stages): hold(stages)
        case .advanceStep: advanceStep()
        case .finishWriting: finishWriting()
        case .noteReleases: noteReleases()
        case .findPrunable: findPrunable()
        case .preparePrune: preparePrune()
        case .prune(let plan): prune(plan)
        case .finishPrune(let plan): finishPrune(plan)
        case .inspect: inspect()
        case .judge: judge()
        case .noteProblems: noteProblems()
        case .decide(let start): decide(since: start)
        case .fail(let failure): fail(failure)
        case .rollBack(let failure): rollBack(failure)
        case .report: report()
        }
    }

    var state: SyncV1alpha1.Revision.State? { self.set.status.currentRevision?.state }

    /// Switches to another revision, and saves the status that names it.
    mutating func begin(_ commit: RenderedCommit, as status: SyncV1alpha1.ManifestSetStatus) {
        if state == .ready { fallback = members.commit }
        members = members.successor(for: commit, set.status)
        set.status = status
        rollout = Rollout(commit)
        rollout.needsPrune = !Inventory(recordedIn: set.json).kinds.isEmpty
        trial = Trial(set.spec, at: now.elapsed)
        actions.append(.stopStep)
        saveStatus()
        removeUnusedBlobs()
    }

    mutating func removeUnusedBlobs() {
        actions.append(
            .removeBlobs(
                exceptRevisions: [set.status.current, set.status.lastReady],
                restorePoints: set.status.restorePoints.map(\.number)))
    }

    mutating func saveStatus(isPruning: Bool = false) {
        let limit: Int = SyncV1alpha1.ManifestSetStatus.entriesMax
        func ordered<Value>(_ map: [MemberID: Value]) -> ArraySlice<(key: MemberID, value: Value)> {
            map.sorted { $0.key < $1.key }.prefix(limit)
        }
        let drift: [SyncV1alpha1.Difference] = ordered(members.drift).flatMap {
            set.entries($1, of: $0)
        }
        set.status.drift = Array(drift.prefix(limit))
        set.status.warnings = Array(
            (rollout.hookWarnings + members.commit.warnings + rollout.recordWarnings + rollout.kept
                + ordered(members.refusals).map(\.value)).prefix(limit))
        var failures: [SyncFailure] =
            [source.failure, rollout.failure, rollout.running?.backupFailure].compactMap(\.self)
            + ordered(members.contested).map(\.value)
        // While a commit is on trial, a failed write is only something that it waits for.
        if state != .progressing { failures += ordered(members.failures).map(\.value) }
        let isWriting: Bool =
            set.status.current != 0 && (!set.status.applied || rollout.needsPrune || isPruning)
        set.status.summarize(
            failures + trial.problems,
            waitingFor: trial.obstacle ?? (isWriting ? "writing the objects" : source.awaited),
            at: now.wall)
        saveIfChanged()
    }

    private mutating func saveIfChanged() {
        guard set.status.json != saved else { return }
        saved = set.status.json
        actions.append(.saveStatus(set.status))
    }

    private mutating func report() -> Phase {
        saveStatus()
        lookAtSource()
        let isWaiting: Bool =
            state == .progressing || isRestored || trial.isLookDeferred
            || trial.judge.readySince != nil && trial.nextDiagnosis != nil
            || !members.failures.isEmpty || set.status.applied && !members.dirty.isEmpty
            || rollout.failure != nil || rollout.running?.retryAt != nil
        let next: Duration = isWaiting ? now.elapsed + Self.tick : source.nextPoll
        if timer.map({ next < $0 }) != false {
            timer = next
            actions.append(.setTimer(next))
        }
        return .idle
    }

    private mutating func reportSuspended() -> Phase {
        set.status.observedGeneration = Int(set.generation)
        if let error = set.specError {
            set.status.summarize([SyncFailure(.invalidSpec, error)], waitingFor: nil, at: now.wall)
        } else if let notice = set.restoreNotice {
            set.status.drift = []
            set.status.summarize([notice], waitingFor: nil, at: now.wall)
        } else {
            set.status.problems = []
            set.status.drift = []
            set.status.setState(
                "Suspended", "nothing is fetched, compared or written", at: now.wall)
        }
        saveIfChanged()
        return .idle
    }
}

extension ManifestSet {
    /// A set that is suspended or invalid neither reads its source nor writes.
    package var isActive: Bool { !spec.suspend && specError == nil }

    /// The revisions whose objects a new planner needs.
    package var savedRevisions: [Int] {
        isActive ? Set([status.current, status.lastReady]).subtracting([0]).sorted() : []
    }
}
