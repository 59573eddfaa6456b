internal import APIClient
internal import HostSystem
internal import Logging
internal import Objects
internal import Primitives
internal import ResourceModel
internal import SyncPlanning

/// Keeps the cluster equal to one generation of a ManifestSet.
///
/// One task reads the source, so that a source that hangs stops nothing else, one runs hooks and backups, and
/// others watch the objects. They only leave notes for `step`, which writes the objects and the status.
actor SetWorker {
    /// What is known about the objects of the enforced revision.
    struct Enforcement {
        var commit: RenderedCommit
        /// Whether the commit has taken values that its saved form lacks.
        var hasRotatedValues: Bool = false
        let schedule: SyncSchedule
        /// The step that another task is working on.
        var running: RunningStep?
        var dirty: Set<MemberID> = []
        /// The state of each object at its last comparison, which need not be compared again.
        var compared: [MemberID: Observation] = [:]
        /// Validation has just found these to be missing.
        var absent: Set<MemberID> = []
        /// The revision before has applied the same manifests.
        var unchanged: Set<MemberID> = []
        /// Compared at each interval, since no watch tells that an autoscaler or another tool's mark is gone.
        var polled: Set<MemberID> = []
        /// Compared again once the commit is written, to report their drift.
        var spared: Set<MemberID> = []
        /// The digest at which each object was last compared with the Ready commit, while the backup fails.
        var held: [MemberID: Bytes] = [:]
        var drift: [MemberID: [Difference]] = [:]
        var refusals: [MemberID: String] = [:]
        var failures: [MemberID: SyncFailure] = [:]
        var contested: [MemberID: SyncFailure] = [:]
        var limiter = CorrectionLimiter()
        /// How many authors this step has looked up.
        var lookups: Int = 0
        var needsPrune: Bool = true
        var pruneFailure: SyncFailure?
        /// When the other sets of the source were asked whether they take over what this one prunes.
        var askedSiblingsAt: ContinuousClock.Instant?
        var needsReleaseRecords: Bool = true
        /// Warnings from writing the commit.
        var remarks: [String] = []
        var kept: [String] = []
        var retries: Int = 0
        var nextRetry: ContinuousClock.Instant = .now
        var trial: Trial

        init(_ commit: RenderedCommit, _ spec: SyncV1alpha1.ManifestSetSpec) {
            self.commit = commit
            schedule = SyncSchedule(commit)
            dirty = Set(commit.objects.keys)
            trial = Trial(spec)
        }
    }

    let controller: SyncController
    let checker: ObjectChecker
    let blobs: BlobStore
    let wakeups = Wakeups()
    let watchPlans = AsyncStream<WatchPlan>.makeStream(bufferingPolicy: .bufferingNewest(1))
    let stepTasks = AsyncStream<StepTask?>.makeStream(bufferingPolicy: .bufferingNewest(1))
    /// Each makes the worker look at the source.
    let triggers: Wakeups
    /// With the status as it will be saved next.
    var set: ManifestSet
    var enforced: Enforcement
    /// The objects that keep the newest commit from being valid. If one is deleted, it is not created in its old form.
    var immutable: Set<MemberID> = []
    var retriesInvalid: Bool = false
    var hasSoughtInputs: Bool = false
    /// The objects of the newest commit that was rendered; nil if it did not render.
    var wanted: Set<MemberID>?
    var watchPlan: WatchPlan?
    var observed: [MemberID: Observation] = [:]
    var pendingPoll: Poll?
    var sourceFailure: SyncFailure?
    private var stored: ManifestSet
    /// Differs from the stored status in the zero values that the server drops.
    private var sent: JSON
    let alarms = Wakeups()

    var now: WallTime { WallTime(seconds: HostClock.unixSeconds) }

    init(_ set: ManifestSet, _ controller: SyncController, triggers: Wakeups) {
        self.set = set
        self.controller = controller
        stored = set
        sent = set.status.json
        self.triggers = triggers
        enforced = Enforcement(RenderedCommit(), set.spec)
        checker = ObjectChecker(set, controller.transport, registry: controller.registry)
        blobs = BlobStore(client: controller.client, owner: Resource(set.json))
        sourceFailure = set.status.problems.compactMap { problem in
            SyncFailure.Reason(rawValue: problem.reason).map { SyncFailure($0, problem.message) }
        }.first(where: \.reason.concernsSource)
    }

    /// - Parameter trigger: gives the latest value of the trigger annotation.
    func run(trigger: @escaping @Sendable () -> String) async throws {
        guard !set.spec.suspend, set.specError == nil else { return try await standStill() }
        enforced = Enforcement(try await load(set.status.current) ?? RenderedCommit(), set.spec)
        wanted = Set(enforced.commit.objects.keys)
        if let revision = set.status.currentRevision, revision.state != .ready,
            set.trigger == ManifestSet.restoredPrefix + revision.backup
        {
            try await fail(
                because: "it was taken back with its data by keelson restore", policy: "Always")
        }
        let interval: Duration = set.spec.pollInterval
        try await withThrowingTaskGroup(of: Void.self) { group in
            defer { group.cancelAll() }
            group.addTask {
                repeat { self.triggers.send() } while (try? await Task.sleep(for: interval)) != nil
            }
            group.addTask { await self.followSource(trigger) }
            group.addTask {
                await self.stepTasks.stream.restarting {
                    if let task = $0 { await self.perform(task) }
                }
            }
            group.addTask { await self.watchPlans.stream.restarting { await self.watch($0) } }
            group.addTask {
                for await _ in self.alarms.stream {
                    try await Task.sleep(for: .milliseconds(250))
                    self.wakeups.send()
                }
            }
            wakeups.send()
            for await _ in wakeups.stream { try await step() }
        }
    }

    private func standStill() async throws {
        set.status.observedGeneration = Int(set.generation)
        if let error = set.specError {
            set.status.summarize([SyncFailure(.invalidSpec, error)], waitingFor: nil, at: now)
        } else if let notice = set.restoreNotice {
            set.status.drift = []
            set.status.summarize([notice], waitingFor: nil, at: now)
        } else {
            set.status.problems = []
            set.status.drift = []
            set.status.setState("Suspended", "nothing is fetched, compared or written", at: now)
        }
        try await writeStatus()
    }

    private func step() async throws {
        var isRepeated: Bool = false
        if let poll = exchange(&pendingPoll, with: nil) {
            defer { poll.adopted.send() }
            try await adopt(poll)
            if case .repeated = poll.outcome { isRepeated = true }
        }
        if set.status.current != 0 {
            try await enforce()
            try await judge()
        }
        try await save()
        if isRepeated { try await removeUnusedBlobs() }
        let isWaiting: Bool =
            set.status.currentRevision?.state == .progressing
            || enforced.trial.judge.readySince != nil && enforced.trial.nextDiagnosis != nil
        if isWaiting || !enforced.failures.isEmpty || set.status.applied && !enforced.dirty.isEmpty
            || enforced.pruneFailure != nil || enforced.askedSiblingsAt != nil
        {
            alarms.send()
        }
    }

    /// Nil if the saved objects are lost. The revision is then forgotten.
    func load(_ number: Int) async throws -> RenderedCommit? {
        guard number != 0 else { return nil }
        if let bytes = try await blobs.load(BlobStore.revision(number)),
            let commit = try? RenderedCommit(decoding: bytes)
        {
            return commit
        }
        set.status.forget(number)
        return nil
    }

    /// Switches to the revision that the status names, and saves the status.
    func begin(_ commit: RenderedCommit) async throws {
        var next = Enforcement(commit, set.spec)
        next.unchanged = unchanged(in: commit)
        let settled: Set<MemberID> = next.unchanged.filter {
            enforced.drift[$0] == nil && enforced.refusals[$0] == nil
                && !enforced.polled.contains($0) && !$0.holdsData
        }
        next.compared = enforced.compared.filter { settled.contains($0.key) }
        stepTasks.continuation.yield(nil)
        next.needsPrune = !Inventory(recordedIn: set.json).kinds.isEmpty
        enforced = next
        try await save()
        try await removeUnusedBlobs()
    }

    func unchanged(in commit: RenderedCommit) -> Set<MemberID> {
        // An object whose Namespace or CRD is not there yet counts on their being changed too. A Job that has
        // run for a Ready commit does not run again.
        let isReady: Bool = stored.status.currentRevision?.state == .ready
        return Set(
            commit.objects.values.filter {
                (stored.status.applied
                    || $0.expires && (isReady || !enforced.commit.isUnproven($0.id)))
                    && enforced.commit.objects[$0.id]?.document.bytes == $0.document.bytes
                    && enforced.failures[$0.id] == nil
                    && $0.id.description != stored.status.currentRevision?.failedJob
            }.map(\.id))
    }

    func removeUnusedBlobs() async throws {
        try await blobs.removeAll(
            except: [set.status.current, set.status.lastReady].map(BlobStore.revision)
                + set.status.restorePoints.map { BlobStore.restorePoint($0.number) })
    }

    func record(_ inventory: Inventory) async throws {
        guard inventory != Inventory(recordedIn: set.json) else { return }
        var patch = Resource([
            "metadata": inventory.metadata(of: MemberID(set.json), tooling: "keelson/v1")
        ])
        patch.metadata.uid = set.uid
        let written = try await controller.client.asManager("keelson-sync-inventory").patch(
            .init(ManifestSet.groupVersionKind, name: set.name), patch.json)
        set.metadata.annotations = Resource(written).metadata.annotations
    }

    func save(isPruning: Bool = false) async throws {
        let limit: Int = SyncV1alpha1.ManifestSetStatus.entriesMax
        func ordered<Value>(_ map: [MemberID: Value]) -> ArraySlice<(key: MemberID, value: Value)> {
            map.sorted { $0.key < $1.key }.prefix(limit)
        }
        set.status.drift = Array(
            ordered(enforced.drift).flatMap { entries($1, of: $0) }.prefix(limit))
        set.status.warnings = Array(
            (enforced.commit.warnings + enforced.remarks + enforced.kept
                + ordered(enforced.refusals).map(\.value))
                .prefix(limit))
        var failures: [SyncFailure] =
            [sourceFailure, enforced.pruneFailure, enforced.running?.backupFailure].compactMap(
                \.self)
            + ordered(enforced.contested).map(\.value)
        // While a commit is on trial, a failed write is only something that it waits for.
        if set.status.currentRevision?.state != .progressing {
            failures += ordered(enforced.failures).map(\.value)
        }
        let isWriting: Bool =
            set.status.current != 0 && (!set.status.applied || enforced.needsPrune || isPruning)
        set.status.summarize(
            failures + enforced.trial.problems,
            waitingFor: enforced.trial.obstacle ?? (isWriting ? "writing the objects" : nil),
            at: now)
        try await writeStatus()
    }

    func entries(_ differences: [Difference], of id: MemberID) -> [SyncV1alpha1.Difference] {
        differences.map {
            SyncV1alpha1.Difference($0, of: id, hidesValues: !set.spec.sopsSecretName.isEmpty)
        }
    }

    /// Fails if anybody else has written the status, such as an earlier leader or a restore.
    private func writeStatus() async throws {
        let status: JSON = set.status.json
        guard status != sent else { return }
        var operations: [JSON] = [
            ["op": "test", "path": "/metadata/uid", "value": .string(set.uid)]
        ]
        if !stored.status.json.isNull {
            operations.append(["op": "test", "path": "/status", "value": stored.status.json])
        }
        operations.append(["op": "add", "path": "/status", "value": status])
        let before: String = stored.state
        stored = ManifestSet(
            try await controller.client.patch(
                operations: .array(operations), at: "\(SyncController.sets)/\(set.name)/status"))
        sent = status
        guard before != set.state else { return }
        controller.log.info(
            "ManifestSet changed its state",
            metadata: [
                "set": "\(set.name)", "state": "\(set.state)", "commit": "\(set.status.commit)",
            ])
    }
}
