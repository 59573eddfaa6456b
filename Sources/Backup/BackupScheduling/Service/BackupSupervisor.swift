internal import BackupArchive
internal import BackupPlan
internal import ClusterRecords
package import EtcdServer
internal import HostSystem
package import Logging
internal import Messages
internal import ObjectStorage
internal import Objects
internal import Primitives
internal import ResourceModel
package import StoreModel
internal import Synchronization

/// Runs a server's `BackupService` as the cluster's policy says, and starts it anew when that
/// changes. The store's leader writes the policy's status. It also runs the drills, unless there is a `VolumeServer`.
package actor BackupSupervisor {
    /// Restores the newest backup of a cluster; returns a summary.
    package typealias Drill =
        @Sendable (ResolvedBackupPolicy, _ location: String, _ cluster: String) async throws ->
        String

    private struct Running {
        let service: BackupService
        var resolved: ResolvedBackupPolicy
    }

    /// The first drill leaves a new cluster time to get some content.
    private static let firstDrillMilliseconds: Int64 = 60_000
    private static let drillRetryMilliseconds: Int64 = 600_000

    private let node: StoreNode
    private let store: any KeyValueClient
    private let storeID: @Sendable () throws -> String
    private let member: String
    private let own: OwnServer
    private let keyFinder: KeyFinder
    private let formerMember: String?
    private let atRestKey: String?
    private let drill: Drill
    private let log: Logger
    /// This server's flags, as a recovery file has them.
    private let flags: RecoveryFile
    private var contents: BackupService.Contents?
    private var seed: PolicySeed
    private var isPlanted: Bool = false
    private var isStopped: Bool = false
    private var running: Running?
    /// Why the policy cannot be followed. What ran before goes on meanwhile.
    private var problem: (text: String, logged: ContinuousClock.Instant)?
    /// Nil for a bucket, for a single server, and without volume backups.
    private var volumeServer: VolumeServer?
    /// Until it is in the status.
    private var drillResult: BackupV1alpha1.DrillResult?

    /// - Parameters:
    ///   - store: must decrypt what is encrypted at rest.
    ///   - storeID: the cluster ID of the store, once it runs.
    ///   - formerMember: a name under which this member's older snapshots may be.
    ///   - atRestKey: the ID of the key that encrypts at rest.
    package init(
        _ node: StoreNode, store: any KeyValueClient,
        storeID: @escaping @Sendable () throws -> String, seed: PolicySeed, member: String,
        formerMember: String?, atRestKey: String?, flags: RecoveryFile = RecoveryFile(),
        log: Logger, drill: @escaping Drill
    ) {
        self.node = node
        self.store = store
        self.storeID = storeID
        self.seed = seed
        self.member = member
        keyFinder = KeyFinder(store)
        own = OwnServer(member: member, node: nil, seed: seed)
        self.formerMember = formerMember
        self.atRestKey = atRestKey
        self.flags = flags
        self.log = log
        self.drill = drill
    }

    /// Archives the last changes. Call it before the member stops, and do not wait for `run` before
    /// that: without a quorum, its request ends only with the member or a timeout.
    package func stop() async {
        isStopped = true
        await stopService()
    }

    /// Runs until the task is cancelled.
    package func run(contents: BackupService.Contents? = nil) async {
        self.contents = contents
        await withDiscardingTaskGroup { group in
            group.addTask { await self.runDrills() }
            repeat {
                await follow()
                // Without a quorum or free space there is another problem, which is reported.
                try? await publish()
            } while await Ticks.next(every: .seconds(1))
        }
        await stopService()
    }

    var service: BackupService? { running?.service }

    /// Nil without a backup.
    func archiveAccess() async -> ArchiveAccess? {
        guard let running, let state = try? await state(), let cluster = state.identity else {
            return nil
        }
        return ArchiveAccess(
            location: running.service.settings.location, cluster: cluster,
            resolved: running.resolved,
            mayLackSegments: running.service.writers == .leaderArchives && !state.isLeader,
            ancestors: running.service.cluster.withLock { $0.ancestors })
    }

    private var hasVolumes: Bool { volumeServer.map(own.isSame) ?? true }

    private func findVolumeServer(_ policy: BackupPolicy?) async throws -> VolumeServer? {
        guard let policy, policy.backsUpVolumes else { return nil }
        return try await VolumeServer.read(under: policy, from: store)
    }

    /// Nil if no other server is the volume server.
    func relay(
        _ method: String, _ target: String, headers: [(name: String, value: String)], body: Bytes
    ) async throws -> Bytes? {
        guard let server = volumeServer, !hasVolumes else { return nil }
        return try await server.send(
            method, target, headers: headers, body: body, over: own.connections, in: store)
    }

    /// Has the volume server answer `keelson backup`, since only its backups are complete.
    /// - Returns: nil if this server is to answer.
    func relay(_ request: KeelsonV1.SnapshotRequest?) async throws -> KeelsonV1.SnapshotList? {
        guard let server = volumeServer else { return nil }
        do {
            guard
                let response = try await relay(
                    request == nil ? "GET" : "POST", "/keelson/v1/history/backups", headers: [],
                    body: request?.json.encoded ?? [])
            else { return nil }
            let list = KeelsonV1.SnapshotList(try JSON(parsing: response))
            // This server may have taken a backup of that name while the other was away.
            return request?.show != nil && list.items.isEmpty ? nil : list
        } catch is VolumeServer.Silence {
            // A run that it has begun waits for it, and a recovery file must lead to the volumes.
            guard request?.since == nil, request?.recoveryFile != true else {
                throw APIFailure.serviceUnavailable(server.absence)
            }
            return nil
        }
    }

    /// Nil unless each of several servers has a directory, and volumes are backed up.
    var nameAmongServers: String? { volumeServer.map { hasVolumes ? $0.name : member } }

    private var recoveryFile: RecoveryFile? {
        running.map { flags.opening($0.service.settings.location, with: $0.resolved) }
    }

    /// Remembers what the file holds, so that a later change is reported.
    func issueRecoveryFile() async throws -> RecoveryFile {
        await follow()
        guard var file = recoveryFile, let service, problem == nil else {
            throw BackupError(
                description: "backuppolicy/default is not in effect: see keelson backup status")
        }
        file.cluster = try await runBlocking { [node] in try service.identity(BackupSource(node)) }
        file.clusterUID = try await store.clusterUID()
        let hasAtRestKey: Bool = file.files.contains { $0.flag == "encryption-provider-config" }
        while true {
            var stamp: StoredDocument = try await store.document(RecordKey.recoveryFile)
            var policy: StoredDocument = try await store.document(BackupPolicy.key)
            stamp.value = file.stamp(member: member).json
            if let atRestKey, hasAtRestKey {
                policy.value?[as: Resource.self].metadata.annotations[
                    BackupPolicy.savedKeyAnnotation] = BackupPolicy.mark(atRestKey)
            }
            if try await store.save([stamp, policy]) { return file }
        }
    }

    func recoveryNote() async throws -> String {
        guard let stamp = try await lastStamp() else {
            return "There is no recovery file. To get one, run: keelson backup recovery-file FILE"
        }
        return "The last recovery file was written at \(stamp.time)."
    }

    private func lastStamp() async throws -> StoredV1.RecoveryStamp? {
        try await store.document(RecordKey.recoveryFile, isLocal: true).value.map(
            StoredV1.RecoveryStamp.init)
    }

    private func follow() async {
        do {
            // A file that is being replaced is read again in the next round.
            if (try? seed.refreshCredentials()) == true { isPlanted = false }
            // A store that takes no writes is still backed up, by the policy that it has.
            if !isPlanted { isPlanted = (try? await plant()) != nil }
            let resolved: ResolvedBackupPolicy? = try await ResolvedBackupPolicy.read(from: store)
            volumeServer = try await findVolumeServer(resolved?.policy)
            try await adopt(resolved)
            running?.service.cluster.withLock { [hasVolumes] in $0.hasVolumes = hasVolumes }
            problem = nil
        } catch {
            guard !Task.isCancelled, !isStopped else { return }
            let text: String = "\(error)"
            if let problem, problem.text == text, .now - problem.logged < .seconds(60) { return }
            problem = (text, .now)
            log.error("cannot follow the backup policy", metadata: ["error": "\(text)"])
        }
    }

    private func plant() async throws {
        try await ClusterLineage.begin(storeID: try storeID(), in: store)
        let overridden: [String] = try await seed.plant(
            in: store, nowSeconds: BackupService.now / 1_000)
        guard !overridden.isEmpty else { return }
        log.warning(
            "backuppolicy/default overrides backup flags of this server",
            metadata: ["fields": "\(overridden.joined(separator: ","))"])
    }

    private func adopt(_ resolved: ResolvedBackupPolicy?) async throws {
        guard let resolved else {
            if running != nil { log.warning("backups stop: backuppolicy/default was deleted") }
            return await stopService()
        }
        var settings: BackupSettings = resolved.policy.settings
        let record: JSON? = try await store.document(PolicySeed.recordKey, isLocal: true).value
        settings.location = seed.location(under: resolved.policy, record: record)
        let writers: BackupWriters = seed.writers(under: resolved.policy, record: record)
        if let old = running, old.service.settings == settings, old.resolved.keys == resolved.keys,
            old.resolved.secret == resolved.secret, old.service.writers == writers
        {
            running?.resolved = resolved
            return
        }
        let (location, member, former, log): (String, String, String?, Logger) =
            (settings.location, member, formerMember, log)
        let service: BackupService = try await runBlocking { [settings] in
            try BackupService(
                settings, keys: resolved.keys, member: member, formerMember: former,
                writers: writers, log: log
            ) { isStopped in
                try openBackupStore(
                    location, isPersistent: true, isStopped: isStopped, secret: resolved.secret
                ) {
                    try resolved.s3Configuration()
                }
            }
        }
        let lineage = ClusterLineage(
            try await store.document(ClusterLineage.key, isLocal: true).value)
        service.cluster.withLock { [contents, keyFinder, hasVolumes] in
            $0.hasVolumes = hasVolumes
            $0.contents = contents
            $0.findKey = { try await keyFinder.find() }
            $0.ancestors = lineage.ancestors.compactMap(\.cluster)
        }
        await stopService()
        guard !isStopped else { return }
        try await runBlocking { [node] in try service.start(node, publishes: true) }
        running = Running(service: service, resolved: resolved)
    }

    private func stopService() async {
        guard let service = running?.service else { return }
        running = nil
        // Fails only if the member has stopped.
        try? await runBlocking { [node] in
            service.stop()
            try BackupSource(node).unfollow()
        }
    }

    private func publish() async throws {
        guard running != nil || problem != nil else { return }
        guard try await state().isLeader else { return try await publishDrill() }
        var policy: StoredDocument = try await store.document(BackupPolicy.key, isLocal: true)
        guard var object = policy.value.map(BackupV1alpha1.BackupPolicy.init) else { return }
        let report: BackupReport? = running?.service.report.withLock { $0 }
        var status: BackupV1alpha1.BackupPolicyStatus = object.status
        status.member = member
        if let report, report.isActive, let time = report.snapshotMilliseconds {
            status.lastSnapshotTime = Timestamp.text(seconds: time / 1_000)
            status.lastSnapshotRevision = Int(report.snapshotRevision.rawValue)
        }
        var errors: [String] = BackupReport.Job.allCases.compactMap { job in
            report?.problems[job].map { "backup of member \(member): \(job) failed: \($0)" }
        }
        errors += report?.findings ?? []
        if let running, running.service.continuesPlain.load(ordering: .relaxed) {
            errors.append(running.resolved.exposure)
        }
        errors +=
            policy.value.flatMap { BackupPolicy($0).unsavedKeyProblem(atRestKey) }.map { [$0] }
            ?? []
        if let stamp = try await lastStamp(), var present = recoveryFile?.stamp(member: member) {
            // Each server may have a directory of its own.
            if stamp.member != member, running?.resolved.policy.isRemote == false {
                present.access = stamp.access
            }
            errors += [stamp.problem(comparedTo: present)].compactMap(\.self)
        }
        if let shortage = try await store.document(RecordKey.backupSpace, isLocal: true).value
            .map(StoredV1.SpaceShortage.init), shortage.applies(to: BackupPolicy(object.json)),
            running?.resolved.policy.backsUpVolumes == true
        {
            errors.append(shortage.problem)
        }
        if let problem { errors.append("backuppolicy/default is not in effect: \(problem.text)") }
        status[optional: \.errors] = errors.isEmpty ? nil : errors
        let result: BackupV1alpha1.DrillResult? = drillResult
        if let result { status.lastDrill = result }
        // A drill proves nothing of another location. One of an earlier release does not name its own.
        if let location = running?.resolved.policy.location, !status.lastDrill.time.isEmpty {
            if status.lastDrill.location.isEmpty { status.lastDrill.location = location }
            if status.lastDrill.location != location { status.json["lastDrill"] = nil }
        }
        status[optional: \.awaitsVolumes] = report?.awaitsVolumes == true ? true : nil
        object.status = status
        if let volumeServer {
            object.metadata.annotations[BackupPolicy.volumeServerAnnotation] = volumeServer.name
        }
        policy.value = object.json
        if try await store.save([policy]), drillResult?.json == result?.json { drillResult = nil }
    }

    private func publishDrill() async throws {
        guard let result = drillResult else { return }
        var policy: StoredDocument = try await store.document(BackupPolicy.key)
        policy.value?[as: BackupV1alpha1.BackupPolicy.self].status.lastDrill = result
        if try await store.save([policy]), drillResult?.json == result.json { drillResult = nil }
    }

    private func runDrills() async {
        var began: Int64 = BackupService.now
        var ended: Int64 = 0
        while await Ticks.next(every: .seconds(1)) {
            // The clock may have been set back.
            began = min(began, BackupService.now)
            ended = min(ended, BackupService.now)
            guard drillResult == nil, let running,
                let due = Self.drillDue(running.resolved.policy, began: began, ended: ended),
                BackupService.now >= due,
                running.service.report.withLock({ $0.snapshotMilliseconds != nil }),
                let state = try? await state(), let cluster = state.identity,
                volumeServer == nil ? state.isLeader : hasVolumes
            else { continue }
            let location: String = running.service.settings.location
            var result = BackupV1alpha1.DrillResult(.emptyObject)
            result.location = running.resolved.policy.location
            // Retention may remove a snapshot while it is being read.
            for _ in 0..<2 where !result.passed {
                do {
                    let summary: String = try await drill(running.resolved, location, cluster)
                    result.passed = true
                    result.message = summary
                } catch {
                    guard !Task.isCancelled else { return }
                    result.passed = false
                    result.message = String("\(error)".prefix(1_000))
                }
            }
            ended = BackupService.now
            result.time = Timestamp.text(seconds: ended / 1_000)
            log.log(
                level: result.passed ? .info : .warning, "backup drill ended",
                metadata: ["result": "\(result.message)"])
            drillResult = result
        }
    }

    /// Nil if drills are off.
    private static func drillDue(_ policy: BackupPolicy, began: Int64, ended: Int64) -> Int64? {
        guard let interval = policy.drillMilliseconds else { return nil }
        let last: BackupV1alpha1.DrillResult = policy.object.status.lastDrill
        let time: Int64? = ArchiveTime.milliseconds(last.time).flatMap {
            $0 > BackupService.now + 60_000 ? nil : $0
        }
        let pause: Int64 = last.passed ? interval : min(interval, drillRetryMilliseconds)
        let earliest: Int64 = max(began, ended) + min(interval, firstDrillMilliseconds)
        return max(earliest, time.map { $0 + pause } ?? 0)
    }

    private func state() async throws -> BackupSource.State {
        try await runBlocking { [node] in try BackupSource(node).state() }
    }
}
