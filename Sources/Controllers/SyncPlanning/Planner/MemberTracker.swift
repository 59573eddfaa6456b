internal import Objects
internal import Primitives
internal import ResourceModel

/// What is known about the objects of the enforced commit, and which of them have to be compared.
struct MemberTracker: Sendable {
    var commit: RenderedCommit
    /// What the watches have last shown.
    var observed: [MemberID: Observation] = [:]
    var dirty: Set<MemberID>
    /// The state of each object at its last comparison, which need not be compared again.
    private(set) var compared: [MemberID: Observation] = [:]
    /// Validation has just found these to be missing.
    var absent: Set<MemberID> = []
    /// The revision before has applied the same manifests.
    private var unchanged: Set<MemberID> = []
    /// The objects that keep the newest commit from being valid. If one is deleted, it is not created in its old form.
    private(set) var immutable: Set<MemberID> = []
    /// Compared at each interval, since no watch tells that an autoscaler or another tool's mark is gone.
    private(set) var polled: Set<MemberID> = []
    /// Compared again once the commit is written, to report their drift.
    var spared: Set<MemberID> = []
    /// The digest at which each object was last compared with the Ready commit, while the backup fails.
    var held: [MemberID: Bytes] = [:]
    private(set) var drift: [MemberID: [Difference]] = [:]
    private(set) var refusals: [MemberID: String] = [:]
    private(set) var failures: [MemberID: SyncFailure] = [:]
    private(set) var contested: [MemberID: SyncFailure] = [:]
    var limiter = CorrectionLimiter()

    init(_ commit: RenderedCommit) {
        self.commit = commit
        dirty = Set(commit.objects.keys)
    }

    /// - Parameter status: from before the change of revision.
    func successor(for next: RenderedCommit, _ status: SyncV1alpha1.ManifestSetStatus)
        -> MemberTracker
    {
        var tracker = MemberTracker(next)
        (tracker.observed, tracker.immutable) = (observed, immutable)
        let same: Set<MemberID> = unchanged(in: next, status)
        tracker.unchanged = same
        tracker.compared = compared.filter { id, _ in
            same.contains(id) && drift[id] == nil && refusals[id] == nil && !polled.contains(id)
                && !id.holdsData
        }
        return tracker
    }

    /// The objects of another commit that are already written as it has them.
    func unchanged(in next: RenderedCommit, _ status: SyncV1alpha1.ManifestSetStatus)
        -> Set<MemberID>
    {
        // An object whose Namespace or CRD is not there yet counts on their being changed too. A Job that has
        // run for a Ready commit does not run again.
        let (isApplied, revision): (Bool, SyncV1alpha1.Revision?) = (
            status.applied, status.currentRevision
        )
        return Set(
            next.objects.values.filter {
                (isApplied
                    || $0.expires && (revision?.state == .ready || !commit.isUnproven($0.id)))
                    && commit.objects[$0.id]?.document.bytes == $0.document.bytes
                    && failures[$0.id] == nil
                    && !($0.id.isJob && $0.id.description == revision?.failedJob)
            }.map(\.id))
    }

    mutating func compareAgain(_ ids: some Sequence<MemberID>) {
        for id in ids {
            compared[id] = nil
            dirty.insert(id)
        }
    }

    mutating func setImmutable(_ ids: Set<MemberID>) {
        compareAgain(exchange(&immutable, with: ids).subtracting(ids))
    }

    /// The dirty objects that have changed since their last comparison.
    /// - Parameter later: those that stay dirty.
    mutating func takeDue(except later: Set<MemberID>) -> Set<MemberID> {
        exchange(&dirty, with: later).subtracting(later).filter {
            observed[$0] == nil || observed[$0]?.digest != compared[$0]?.digest
        }
    }

    /// - Parameter isDrift: whether a difference of an object is somebody's change.
    func tasks(
        for objects: [DeclaredObject], of set: ManifestSet, at now: WallTime,
        isDrift: (DeclaredObject) -> Bool
    ) -> [ObjectTask] {
        let (isRolledBack, corrects): (Bool, Bool) = (
            set.status.isRolledBack, set.spec.correctsDrift
        )
        // A server allocates the addresses of Services one at a time. Mixed with other kinds, they share
        // their flushes to disk.
        return objects.sorted { $0.id.name < $1.id.name }.map { object in
            let id: MemberID = object.id
            var task = ObjectTask(object: object, isDrift: isDrift(object))
            task.mode = isRolledBack ? .keepsData : []
            if !task.isDrift {
                task.mode.formUnion(unchanged.contains(id) ? .commit : [.commit, .takesOver])
            }
            task.isAbsent = absent.contains(id)
            task.reported = drift[id]
            task.isInTheWay = task.isDrift && immutable.contains(id)
            task.mayBeGone =
                object.expires
                && (task.isDrift || !commit.isUnproven(id) || unchanged.contains(id)
                    || isRolledBack)
            task.mayWrite = !task.isDrift || corrects && limiter.permits(id, at: now)
            return task
        }
    }

    /// - Returns: the drift that was corrected.
    mutating func note(_ outcome: ObjectOutcome, of set: ManifestSet, at now: WallTime)
        -> [Difference]
    {
        let id: MemberID = outcome.task.object.id
        compared[id] = nil
        let decision: ObjectTask.Decision
        do {
            decision = try outcome.decision.get()
        } catch {
            failures[id] = error
            return []
        }
        failures[id] = nil
        guard decision != .makeWay else {
            drift[id] = outcome.differences
            return []
        }
        if outcome.hasSparedAdditions { spared.insert(id) }
        if outcome.isPolled { polled.insert(id) } else { polled.remove(id) }
        (refusals[id], contested[id], drift[id]) = (outcome.refusal, nil, nil)
        if outcome.wasRaced {
            dirty.insert(id)
        } else if !outcome.task.isHeld {
            compared[id] = outcome.observation
        }
        guard outcome.task.isDrift, decision != .leave else { return [] }
        let differences: [Difference] = outcome.differences.map {
            var difference: Difference = $0
            difference.time = difference.time ?? now.text
            return difference
        }
        guard decision == .report else {
            limiter.record(id, differences, at: now)
            return differences
        }
        drift[id] = differences
        if set.spec.correctsDrift, !limiter.allows(id, at: now) {
            contested[id] = SyncFailure(
                .contested,
                set.entries(differences, of: id)[0].summary
                    + ". It keeps being changed back, so the set leaves it alone. Add the field to spec.ignore, or stop the other writer and run: keelson sync trigger \(set.name)"
            )
        }
        return []
    }

    /// A watch may still show the state before the last write.
    func health(of object: DeclaredObject, in set: ManifestSet) -> MemberHealth {
        // A set may declare itself.
        if object.id.groupKind == MemberID.setKind, object.id.name == set.name {
            return .ready(hasPods: false)
        }
        let last: Observation? = compared[object.id]
        if let seen = observed[object.id], seen.version >= last?.version ?? 0 {
            // A change by hand that is about to be taken back proves nothing about the commit.
            let isUnchecked: Bool = seen.digest != last?.digest && dirty.contains(object.id)
            if !isUnchecked { return seen.health }
        }
        if object.id.isJob, set.status.currentRevision?.failedJob == object.id.description,
            last == nil
        {
            return .failed("\(object.id) has failed")
        }
        return last?.health
            ?? (object.expires && !dirty.contains(object.id)
                ? .ready(hasPods: false) : .waiting("\(object.id) does not exist"))
    }

    /// Of the objects up to a wave. While a commit is on trial, each counts as it bears on that commit.
    func health(upTo wave: Int?, in set: ManifestSet) -> (
        health: MemberHealth, milestones: [String]
    ) {
        if let failure = failures.min(by: { $0.key < $1.key }) {
            let text: String = failure.value.description
            return (
                failures.keys.contains(where: commit.isUnproven) ? .waiting(text) : .held(text), []
            )
        }
        guard let wave else { return (.ready(hasPods: false), []) }
        let (isOnTrial, hasRules): (Bool, Bool) = (
            set.status.currentRevision?.state != .ready, !set.spec.ignore.isEmpty
        )
        var (all, milestones): ([MemberHealth], [String]) = ([], [])
        for object in commit.objects.values
        where object.wave <= wave && !(hasRules && set.spec.ignoresHealth(of: object.id)) {
            let seen: MemberHealth = health(of: object, in: set)
            let own: MemberHealth = isOnTrial ? commit.weigh(seen, of: object) : seen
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
}

extension ManifestSet {
    /// Differences as the status lists them.
    func entries(_ differences: [Difference], of id: MemberID) -> [SyncV1alpha1.Difference] {
        differences.map {
            SyncV1alpha1.Difference($0, of: id, hidesValues: !spec.sopsSecretName.isEmpty)
        }
    }
}
