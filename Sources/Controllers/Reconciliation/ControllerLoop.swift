public import APIClient
internal import Environment
internal import HostSystem
public import Logging
public import Planning
public import ResourceModel

/// Runs planners: keeps the caches that they read, plans what may have something to do, performs
/// the plans, and comes back to what failed or has to wait.
///
/// A key is never planned twice at a time, and not before the caches show what its last plan
/// wrote. Nothing is written once `mayWrite` says no.
public actor ControllerLoop {
    /// Plans that are performed at a time.
    private static let performedMax = 8

    /// A key of one planner.
    struct Work: Hashable, Comparable, Sendable {
        var planner: Int
        var key: ObjectReference

        static func < (left: Work, right: Work) -> Bool {
            (left.planner, left.key) < (right.planner, right.key)
        }
    }

    private let planners: [any Planner]
    /// The indices of the planners that read each kind, for the kinds seen so far.
    var readers: [GroupVersionKind: [Int]] = [:]
    /// The kinds of which the garbage collector alone reads something; nil while objects are cached whole.
    private(set) var unreadKinds: Set<GroupVersionKind>?
    let kinds: [GroupVersionKind]
    /// Knows no custom resources.
    let givenClient: ObjectClient
    var client: ObjectClient
    let clockwork: Clockwork
    let log: Logger
    let mayWrite: @Sendable () -> Bool

    var observed = Observed()
    var custom = CustomWatches()
    /// Kinds that no list has come of yet: nothing is planned before.
    var unlisted: Set<GroupVersionKind>
    let queue: ControllerQueue<Work>
    private var expectations: [Expectations]
    /// What waits for its own writes to be seen.
    var blocked: Set<Work> = []
    let events: EventRecorder
    /// Events about quarantined objects, which the next round tells.
    var untold: [EventNote] = []
    private let wakes: AsyncStream<Void>
    let wake: AsyncStream<Void>.Continuation
    /// Why the last attempt at a plan failed.
    private(set) var failures: [Work: APIFailure] = [:]
    /// Nil unless refused writes are shown on their owners.
    var refusalKinds: Set<GroupVersionKind>?
    var shownRefusals: Set<Work> = []
    /// What could not be written lately, since a plan last went through.
    private var refused: [Work: Set<ObjectReference>] = [:]
    /// The time of day, less that of the clock that never goes back, when last looked at.
    private var clockGapSeconds: Int64?
    /// Clocks that are read one after the other, and in whole seconds, may differ by so much.
    private static let clockGapChangeMax: Int64 = 2

    /// - Parameters:
    ///   - kinds: what is watched beside what the planners read. Where CustomResourceDefinitions
    ///     are, so are the custom resources: what they are and their metadata, no more.
    ///   - instance: where this runs, for events.
    ///   - mayWrite: asked before every write; once it has said no it stays with that.
    public init(
        _ planners: [any Planner], watching kinds: [GroupVersionKind] = [],
        client: ObjectClient, instance: String, clockwork: Clockwork, log: Logger,
        mayWrite: @escaping @Sendable () -> Bool = { true }
    ) {
        self.planners = planners
        let read = Set(planners.flatMap { type(of: $0).reads } + kinds)
        self.kinds = read.sorted { $0.description < $1.description }
        (givenClient, self.client) = (client, client)
        self.clockwork = clockwork
        self.log = log
        self.mayWrite = mayWrite
        unlisted = read
        queue = ControllerQueue(workers: Self.performedMax, clockwork: clockwork)
        expectations = planners.map { _ in Expectations() }
        events = EventRecorder(
            client: client, instance: instance, clockwork: clockwork, log: log)
        // One wake-up stands for any number of them.
        (wakes, wake) = AsyncStream.makeStream(bufferingPolicy: .bufferingNewest(1))
    }

    /// Caches no more than `CacheFilter` keeps. Call it before `run`.
    package func filterCaches(unread: Set<GroupVersionKind> = []) { unreadKinds = unread }

    /// Reads the caches; nil until every kind has been listed.
    package func read<Value: Sendable>(_ body: @Sendable (Observed) -> Value) -> Value? {
        unlisted.isEmpty ? body(observed) : nil
    }

    /// Runs until the task is cancelled.
    public func run() async {
        await withDiscardingTaskGroup { group in
            for kind in kinds {
                var informer = Informer(client, kind, clockwork: clockwork, log: log)
                if let unreadKinds { informer.filter = .builtIn(kind, for: planners, isRead: !unreadKinds.contains(kind)) }
                group.addTask { [informer] in await informer.run { await self.learn($0, kind) } }
            }
            group.addTask { await self.queue.run { await self.perform($0) } }
            for await _ in wakes {
                for watch in custom.takeNew() { group.addTask { await self.follow(watch) } }
                while let note = untold.popLast() { group.addTask { await self.events.tell(note) } }
            }
        }
    }
}

/// What the informers bring.
extension ControllerLoop {
    func learn(_ news: Informer.News, _ kind: GroupVersionKind) {
        let changes = observed[kind].take(news)
        heedClock()
        let wallNow = clockwork.wall()
        for change in changes {
            observed.heartbeats.note(change, at: wallNow)
            if kind == .cronJob { observed.scheduleEdits.note(change, at: wallNow) }
            enqueue(change)
        }
        if kind == .customResourceDefinition {
            heedDefinitions(haveChanged: !changes.isEmpty)
            wake.yield()
        }
        if case .list = news, unlisted.remove(kind) != nil, unlisted.isEmpty {
            enqueueEverything()
        }
        let now = clockwork.monotonic()
        for work in blocked
        where expectations[work.planner].areMet(for: work.key, in: observed, now: now) {
            blocked.remove(work)
            queue.add([work])
        }
    }

    /// Notices that the time of day was set, or went on while the machine slept. What waits for a
    /// time of day then has to wait for longer, or for less: all is planned anew.
    private func heedClock() {
        let monotonic = clockwork.monotonic().nanoseconds / 1_000_000_000
        let gap = clockwork.wall().seconds - monotonic
        let before = clockGapSeconds ?? gap
        if abs(gap - before) > Self.clockGapChangeMax {
            observed.heartbeats.clockWasSet(bySeconds: gap - before)
            clockGapSeconds = gap
            if unlisted.isEmpty { enqueueEverything() }
        } else {
            clockGapSeconds = before
        }
    }

    private func enqueue(_ change: ObjectCache.Change) {
        guard unlisted.isEmpty else { return }
        switch change {
        case .added(let object): enqueue(object)
        case .removed(let object):
            enqueue(object)
            Quarantine.release(Quarantine.Work(Self.watchComponent, object.reference))
        case .changed(let old, let new):
            enqueue(old)
            enqueue(new)
        case .stale: break
        }
    }

    func enqueue(_ object: Resource) {
        // Nothing can be done about what cannot be read.
        guard !object.name.isEmpty else { return }
        let kind: GroupVersionKind = object.kind
        let indices: [Int] =
            readers[kind]
            ?? planners.indices.filter {
                let reads = type(of: planners[$0]).reads
                return reads.isEmpty || reads.contains(kind)
            }
        readers[kind] = indices
        // What was forbidden may be allowed now, so it need not wait out its back-off.
        if kind.group.isEmpty, ["ResourceQuota", "LimitRange", "ServiceAccount", "Namespace"].contains(kind.kind) {
            let namespace: String = object.namespace.isEmpty ? object.name : object.namespace
            queue.add(failures.filter { $0.value.code == 403 && $0.key.key.namespace == namespace }.keys.sorted())
        }
        contained(Self.watchComponent, object.reference, object) {
            queue.add(
                indices.flatMap { index in
                    planners[index].keys(affectedBy: object, in: observed).map {
                        Work(planner: index, key: $0)
                    }
                })
        }
    }

    private func enqueueEverything() {
        for kind in kinds + observed.custom.values.map(\.kind) {
            for object in observed[kind].all { enqueue(object) }
        }
    }
}

/// Planning and performing.
extension ControllerLoop {
    private func perform(_ work: Work) async -> WorkOutcome {
        guard !isBlocked(work) else { return .postponed }
        let planner = planners[work.planner]
        // What failed is the business of the planner that failed, not of others with this key.
        observed.failures = failures[work].map { [work.key: $0] } ?? [:]
        observed.refused = refused[work] ?? []
        heedClock()
        let planned: Plan? = contained(type(of: planner).name, work.key, observed.object(work.key)) {
            planner.plan(work.key, in: observed, at: clockwork.wall())
        }
        guard let plan = planned else { return .postponed }
        var performer = PlanPerformer(client.asManager(type(of: planner).name))
        performer.usesBindings = planner is SchedulerPlanner
        do throws(APIFailure) {
            for stage in plan.stages {
                guard try await perform(stage, for: work, performer) else { return .postponed }
            }
        } catch {
            if !Task.isCancelled { failed(work, error) }
            await show(error, for: work, by: type(of: planner).name)
            return .failed
        }
        failures[work] = nil
        refused[work] = nil
        let isCleared: Bool = await clearRefusal(for: work, by: type(of: planner).name)
        if let seconds = plan.requeueAfterSeconds {
            queue.add(work, at: clockwork.monotonic().adding(seconds: seconds))
        }
        // It is planned again when its writes are seen, whatever else happens: until there is
        // nothing to do.
        _ = isBlocked(work)
        return isCleared ? .done : .failed
    }

    /// Takes the steps of a stage at the same time.
    /// - Returns: whether all of them were allowed.
    /// - Throws: what was said of one that was refused, once all have ended.
    private func perform(
        _ stage: [Plan.Step], for work: Work, _ performer: PlanPerformer
    ) async throws(APIFailure) -> Bool {
        var isAllowed = true
        var failure: APIFailure?
        await withTaskGroup(of: APIFailure?.self) { group in
            for step in stage {
                isAllowed = mayWrite()
                guard isAllowed else { break }
                group.addTask { await self.take(step, for: work, performer) }
            }
            for await problem in group { failure = failure ?? problem }
        }
        if let failure { throw failure }
        return isAllowed
    }

    /// - Returns: why the write was refused.
    private func take(
        _ step: Plan.Step, for work: Work, _ performer: PlanPerformer
    ) async -> APIFailure? {
        if let write = step.write {
            do throws(APIFailure) {
                let sign = try await performer.perform(write, on: known(write))
                if let sign, canBeSeen(sign) {
                    expectations[work.planner].expect(
                        sign, for: work.key, now: clockwork.monotonic())
                }
            } catch {
                if !Self.isRace(error), let object = write.object {
                    noteRefusal(of: object, for: work)
                }
                return error
            }
        }
        for note in step.notes where mayWrite() { await events.tell(note) }
        return nil
    }

    /// What is refused again came behind all others: now it is their turn, also of those that were
    /// refused once, as while the store was away.
    private func noteRefusal(of object: ObjectReference, for work: Work) {
        let isNew = refused[work, default: []].insert(object).inserted
        if !isNew { refused[work] = [object] }
    }

    /// Whether a key has to wait for its own writes; then it comes back by itself.
    private func isBlocked(_ work: Work) -> Bool {
        let now = clockwork.monotonic()
        guard !expectations[work.planner].areMet(for: work.key, in: observed, now: now) else {
            return false
        }
        blocked.insert(work)
        if let deadline = expectations[work.planner].deadline(for: work.key) {
            queue.add(work, at: deadline)
        }
        return true
    }

    /// The object whose status an action replaces, if it still is as it was planned on.
    private func known(_ action: Action) -> JSON? {
        guard case .updateStatus(let reference, _, let version) = action,
            // Of custom resources there is not all that a replacement needs.
            kinds.contains(reference.kind), let object = observed.object(reference),
            object.resourceVersion == version
        else { return nil }
        return object.json
    }

    /// What is not watched is never seen.
    private func canBeSeen(_ sign: Expectations.Sign) -> Bool {
        switch sign {
        case .version(let kind, _), .gone(let kind, _): observed.watchedKind(for: kind) == kind
        case .assigned: kinds.contains(.pod)
        }
    }

    /// Whether somebody else was faster: the caches will show it.
    private static func isRace(_ failure: APIFailure) -> Bool {
        [.conflict, .notFound, .alreadyExists].contains(failure.reason)
    }

    private func failed(_ work: Work, _ failure: APIFailure) {
        if !Self.isRace(failure) {
            failures[work] = failure
            log.warning(
                "reconcile failed",
                metadata: ["key": "\(work.key)", "reason": "\(failure.message)"])
        }
    }
}
