package import BackupArchive
package import BackupCatalog
internal import Dispatch
internal import Environment
package import EtcdServer
internal import HostSystem
package import Logging
internal import Messages
internal import Primitives
internal import ResourceModel
package import Synchronization
internal import Transport

/// The backups of a running member: scheduled snapshots with retention, the continuous archive, and
/// their status. Each has a thread of its own, so that none waits for another and no write waits
/// for any (docs/guides/BACKUPS.md).
package final class BackupService: Sendable {
    package typealias StoreOpener =
        @Sendable (_ isStopped: @escaping () -> Bool) throws -> any BackupStore

    /// What a backup holds besides the store: volumes, models and images.
    package struct Contents: Sendable {
        /// With `since`, only volume backups from then on count, for these claims or else for all.
        let describe:
            @Sendable (_ seconds: Int64, _ since: Int64?, _ claims: Set<String>?) async throws ->
                BackupRecord
        /// Has the volumes of these claims backed up, or else every volume, without waiting for that.
        let askVolumes: @Sendable (_ claims: Set<String>?) async throws -> Void

        package init(
            describe:
                @escaping @Sendable (Int64, Int64?, Set<String>?) async throws -> BackupRecord,
            askVolumes: @escaping @Sendable (Set<String>?) async throws -> Void
        ) {
            (self.describe, self.askVolumes) = (describe, askVolumes)
        }
    }

    /// What a cluster knows and its store does not.
    package struct Cluster: Sendable {
        /// Nil for a store without a cluster, whose backups have no records.
        package var contents: Contents?
        /// The IDs of the clusters that it was restored from, the parent first.
        var ancestors: [String] = []
        /// False if another server's directory has the volume backups.
        var hasVolumes: Bool = true
        /// The name of a Secret that holds a key for backups; nil if there is none.
        var findKey: (@Sendable () async throws -> String?)?
    }

    package let cluster = Mutex(Cluster())
    /// Whether the archiver has to write the heartbeats that it holds back.
    let needsFlush = Atomic(false)
    /// Whether a bucket gets plain files only because it has some already.
    let continuesPlain = Atomic(false)
    let settings: BackupSettings
    let member: String
    /// A name under which this member's older snapshots may be.
    let formerMember: String?
    let writers: BackupWriters
    package let keys: BackupKeys
    let schedule: BackupSchedule
    let log: Logger
    let openStore: StoreOpener
    let report: Mutex<BackupReport> = Mutex(BackupReport())
    /// Set by the archiver when its segments have no snapshot to build on: the least revision.
    let wantedRevision: Mutex<Revision?> = Mutex(nil)
    /// Held while a snapshot is taken or retention runs.
    let snapshotting = Mutex(())
    private let source = Mutex<(any ChangeSource)?>(nil)
    private let stopping: DispatchGroup = DispatchGroup()
    private let running: DispatchGroup = DispatchGroup()
    private let phase: Atomic<Int> = Atomic(0)
    private let knownIdentity: Mutex<String?> = Mutex(nil)

    /// Nil without `--backup-dir`. Checks everything that needs no network, and creates a local
    /// directory.
    package convenience init?(
        _ store: StoreSettings, log: Logger, openStore: StoreOpener? = nil
    ) throws {
        let settings: BackupSettings = store.backups
        guard !settings.location.isEmpty else {
            // `--backup-interval` and `--backup-keep` have always been accepted alone.
            var others: BackupSettings = settings
            (others.intervalNanoseconds, others.count) = (nil, BackupSettings().count)
            guard others == BackupSettings() else {
                throw ArchiveError.failed("the backup flags need --backup-dir")
            }
            return nil
        }
        let standard: StoreOpener = {
            try openBackupStore(settings.location, isPersistent: true, isStopped: $0)
        }
        let keys: BackupKeys = try BackupKeys(
            file: settings.keyFile.isEmpty ? nil : settings.keyFile)
        try self.init(
            settings, keys: keys, member: store.name, formerMember: nil,
            writers: settings.isContinuous ? .leader : .everyMember, log: log,
            openStore: openStore ?? standard)
    }

    /// For a source that is no member.
    package convenience init(
        recording settings: BackupSettings, keys: BackupKeys, member: String, log: Logger
    ) throws {
        try checkBackupScheme(settings.location)
        try self.init(
            settings, keys: keys, member: member, formerMember: nil, writers: .leader, log: log
        ) {
            try openBackupStore(settings.location, isPersistent: true, isStopped: $0)
        }
    }

    init(
        _ settings: BackupSettings, keys: BackupKeys, member: String, formerMember: String?,
        writers: BackupWriters, log: Logger, openStore: @escaping StoreOpener
    ) throws {
        self.settings = settings
        self.keys = keys
        self.member = member
        self.formerMember = formerMember
        self.writers = writers
        self.log = log
        self.openStore = openStore
        schedule = try BackupSchedule(settings)
        stopping.enter()
        do {
            let disk: (any Disk)? = try self.openStore { false }.localDisk
            try disk?.createDirectory(settings.location)
        } catch {
            throw ArchiveError.failed("--backup-dir: \(Self.text(error))")
        }
    }

    deinit {
        // Dispatch traps on a group that is freed while entered.
        if phase.load(ordering: .relaxed) == 0 { stopping.leave() }
    }

    /// - Parameter publishes: whether the store serves an API server, which can show status and
    ///   Events.
    package func start(_ node: StoreNode, publishes: Bool) throws {
        let source: BackupSource = BackupSource(node)
        try source.setMetrics { [weak self] in self?.metrics ?? "" }
        start(source)
        if publishes { spawn("status") { StatusPublisher(self, source).run() } }
    }

    package func start(_ source: any ChangeSource) {
        self.source.withLock { $0 = source }
        spawn("snapshots") { Snapshotter(self, source).run() }
        if settings.isContinuous { spawn("archive") { Archiver(self, source).run() } }
    }

    /// In place of `start`: takes one snapshot, and applies retention. Blocks.
    package func takeSnapshot(of source: any ChangeSource) throws {
        let revision: Revision = try source.state().revision
        wantedRevision.withLock { $0 = revision }
        // The first step may only find that it has to go on under a new identity.
        for _ in 0..<2 where wantedRevision.withLock({ $0 }) != nil {
            try Snapshotter(self, source).step()
        }
    }

    /// Blocks.
    func respond(to request: JSON?) throws -> JSON {
        guard let source = source.withLock({ $0 }) else {
            throw APIFailure.serviceUnavailable("backups are starting")
        }
        var list: KeelsonV1.SnapshotList = try Snapshotter(self, source).respond(
            to: request.map { .init($0) })
        list.retention = settings.retentionText
        list.now = list.now ?? Self.now
        list.savesVolumes = true
        return list.json
    }

    /// Nil for a store without a cluster. Blocks.
    func describe(at seconds: Int64, since: Int64?, of claims: Set<String>?) throws -> BackupRecord?
    {
        try ask { try await $0.describe(seconds, since, claims) }
    }

    /// Blocks.
    func askVolumes(of claims: Set<String>?) throws { try ask { try await $0.askVolumes(claims) } }

    private func ask<Value: Sendable>(_ work: @escaping @Sendable (Contents) async throws -> Value)
        throws -> Value?
    {
        guard let contents = cluster.withLock({ $0.contents }) else { return nil }
        return try EventLoops.shared().makeFutureWithTask {
            try await withThrowingTaskGroup(of: Value.self) { group in
                group.addTask { try await work(contents) }
                group.addTask {
                    for _ in 0..<1_500 where !self.isStopping {
                        try await Task.sleep(for: .milliseconds(200))
                    }
                    throw ArchiveError.failed("the cluster has not listed its volumes in time")
                }
                defer { group.cancelAll() }
                return try await group.next()
            }
        }.wait()
    }

    package var metrics: String { report.withLock { $0.metrics(now: Self.now) } }

    /// When the last snapshot was taken and the archive last had every change, and what is failing.
    package var progress: (snapshot: Int64?, archived: Int64?, problems: [String]) {
        report.withLock { report in
            (
                report.snapshotMilliseconds, report.archivedMilliseconds,
                report.problems.map { "\($0.key.rawValue) failed: \($0.value)" }.sorted()
                    + report.findings
            )
        }
    }

    /// Archives the last changes and cancels a snapshot under way. Blocks; call it before the node
    /// stops.
    /// - Parameter graceSeconds: how long the last segment may take.
    package func stop(graceSeconds: Int = 3) {
        guard phase.compareExchange(expected: 0, desired: 1, ordering: .relaxed).exchanged else {
            return
        }
        stopping.leave()
        _ = running.wait(timeout: .now() + .seconds(graceSeconds))
        phase.store(2, ordering: .relaxed)
        _ = running.wait(timeout: .now() + .seconds(graceSeconds))
    }

    package static var now: Int64 { HostClock.unixMilliseconds }

    /// Whether this member archives changes now.
    func archives(_ state: BackupSource.State) -> Bool {
        settings.isContinuous && (state.isLeader || (writers == .everyMember && state.hasLeader))
    }

    var isStopping: Bool { phase.load(ordering: .relaxed) >= 1 }

    /// The grace period is over.
    var isStopped: Bool { phase.load(ordering: .relaxed) == 2 }

    /// False, at once, if the service is stopping.
    func sleep(milliseconds: Int64) -> Bool {
        stopping.wait(timeout: .now() + .milliseconds(Int(max(0, milliseconds)))) == .timedOut
    }

    /// The name of this cluster's history, which the first member that needs one chooses.
    func identity(_ source: any ChangeSource) throws -> String {
        try knownIdentity.withLock { known in
            var state: BackupSource.State = try source.state()
            // A follower leaves the choice to a leader that makes backups too.
            for _ in 0..<50 where state.identity == nil && !state.isLeader {
                guard sleep(milliseconds: 100) else { throw BackupSource.Failure.stopped }
                state = try source.state()
            }
            if state.identity == nil {
                try source.catchUp()
                if try source.state().identity == nil {
                    // A leader of the first release forgets the entry; it is set again as it was.
                    try source.setIdentity(known ?? SnapshotName.newCluster())
                }
                state = try source.state()
            }
            guard let identity = state.identity else {
                throw BackupSource.Failure.unavailable("the cluster has no backup identity yet")
            }
            known = identity
            return identity
        }
    }

    /// Whether backups named for this cluster are ahead of its store: its data directory was rolled
    /// back, or it was forced into a new cluster. It then continues under a new identity.
    func forksIfBehind(_ revision: Revision, _ source: any ChangeSource) throws -> Bool {
        guard try source.state().revision < revision else { return false }
        try source.catchUp()
        guard try source.state().revision < revision else { return false }
        log.warning("backups are ahead of the store: continuing under a new cluster identity")
        try source.setIdentity(SnapshotName.newCluster())
        return true
    }

    func succeeded(_ job: BackupReport.Job) {
        report.withLock { $0.problems[job] = nil }
    }

    func failed(_ job: BackupReport.Job, _ error: any Error) {
        guard !isStopping else { return }
        let text: String = Self.text(error)
        let isNew: Bool = report.withLock { report in
            report.failures[job, default: 0] += 1
            report.notice(
                "BackupFailed", "\(job.rawValue): \(text)", isWarning: true, now: Self.now)
            return report.problems.updateValue(text, forKey: job) != text
        }
        // Segments are retried every second.
        guard isNew || job != .segment else { return }
        log.error("backup failed", metadata: ["kind": "\(job.rawValue)", "error": "\(text)"])
    }

    private static func text(_ error: any Error) -> String {
        (error as? DiskError)?.text ?? "\(error)"
    }

    private func spawn(_ name: String, _ body: @escaping @Sendable () -> Void) {
        DispatchQueue(label: "keelson.backup.\(name)").async(group: running, execute: body)
    }
}
