internal import BackupArchive
internal import BackupCatalog
internal import BackupPlan
internal import Environment
internal import EtcdServer
internal import Logging
internal import Messages
internal import Objects
internal import Primitives
internal import ResourceModel
internal import Synchronization

/// Takes snapshots on schedule and applies retention. Each member takes its own; in a shared
/// location only the leader does, for the whole cluster.
final class Snapshotter {
    private static let pollMilliseconds: Int64 = 200
    /// A file that is stuck must not delay every scheduled backup.
    private static let fileWaitMilliseconds: Int64 = 10_000
    private static let silenceMilliseconds: Int64 = 7 * 86_400_000

    private let service: BackupService
    private let source: any ChangeSource
    private var store: (any BackupStore)?
    /// Nil until the location has been listed.
    private var due: Int64?
    /// The time of day at the last step.
    private var lastLook: Int64 = 0
    private var failures: Int = 0
    /// Another member takes the snapshots.
    private var isIdle: Bool = false
    private var audit: LocationAudit = LocationAudit()
    private var retry: ContinuousClock.Instant = .now
    /// The run that is due, while it waits for its volumes.
    private var scheduled: BackupRun? {
        didSet { service.report.withLock { $0.awaitsVolumes = scheduled != nil } }
    }

    init(_ service: BackupService, _ source: any ChangeSource) {
        self.service = service
        self.source = source
    }

    func run() {
        repeat {
            do {
                try service.snapshotting.withLock { _ in try step() }
            } catch {
                failures += 1
                // Opening it again picks up rotated credentials.
                store = nil
                retry = .now + .milliseconds(service.schedule.retryDelay(failures: failures))
                service.failed(.snapshot, error)
            }
        } while service.sleep(milliseconds: isIdle ? 1_000 : Self.pollMilliseconds)
    }

    func step() throws {
        let state: BackupSource.State = try source.state()
        let isActive: Bool = state.isLeader || service.writers != .leader
        isIdle = !isActive && state.hasLeader
        service.report.withLock { report in
            report.isActive = isActive
            if !isActive { (report.problems, report.findings) = ([:], []) }
        }
        guard isActive else {
            (due, failures, retry, scheduled) = (nil, 0, .now, nil)
            return
        }
        // Without a leader, this member's data may be stale.
        guard state.hasLeader, ContinuousClock.now >= retry else { return }
        // After the clock was set back, the time that is due could be hours away.
        let now: Int64 = BackupService.now
        if exchange(&lastLook, with: now) > now { due = nil }
        let wanted: Revision? = service.wantedRevision.withLock { $0 }
        guard wanted != nil || now >= min(due ?? .min, audit.dueMilliseconds) else {
            return
        }

        let store: any BackupStore =
            try self.store ?? service.openStore { [service] in service.isStopping }
        self.store = store
        let cluster: String = try service.identity(source)
        var own: [SnapshotName] = try store.scheduledSnapshots().filter { isOwn($0, cluster) }
        if try service.forksIfBehind(own.map(\.revision).max() ?? .zero, source) { return }
        // The archiver asks for the first snapshot. An earlier one would be followed by a gap.
        if service.archives(state), own.isEmpty, wanted == nil,
            service.report.withLock({ $0.archivedMilliseconds == nil })
        {
            return
        }
        note(own)
        review(own, cluster, store)
        if try isDue(own, wanted, store) {
            // The archive's base, and the first snapshot under a new key, do not wait for volumes.
            let isRegular: Bool =
                wanted == nil && !own.isEmpty && now >= due ?? .min
                && service.cluster.withLock { $0.hasVolumes }
            let wait: Int64 = service.schedule.volumeWait(at: now)
            // A run goes on after a failure, unless its volumes have become too old meanwhile.
            if failures > 0, now - (scheduled?.sinceMilliseconds ?? now) > wait { scheduled = nil }
            var run: BackupRun =
                scheduled ?? BackupRun(purpose: .scheduled, savesVolumes: isRegular)
            run.volumeWaitMilliseconds = wanted == nil ? wait : 0
            run.fileWaitMilliseconds = min(run.volumeWaitMilliseconds, Self.fileWaitMilliseconds)
            defer { scheduled = run.savesVolumes ? run : nil }
            guard let name = try advance(&run, cluster, store).snapshot else {
                let waited: Int64 = now - (run.sinceMilliseconds ?? now)
                retry = .now + .milliseconds(min(max(waited / 10, 500), 30_000))
                return
            }
            own = own.filter { $0 != name } + [name]
            note(own)
            prune(own, cluster, store)
            review(own, cluster, store)
        }
        scheduled = nil
        service.wantedRevision.withLock { if $0 == wanted { $0 = nil } }
        failures = 0
        service.succeeded(.snapshot)
    }

    /// Takes the steps of a run until it has to wait. Every backup is made here.
    /// - Returns: its snapshot, or else what it waits for.
    private func advance(_ run: inout BackupRun, _ cluster: String, _ store: any BackupStore) throws
        -> (snapshot: SnapshotName?, pending: [String])
    {
        // Nobody waits for a scheduled backup, and its objects are saved whatever else fails.
        func attempt<Value>(_ purpose: BackupRecord.Purpose, _ work: () throws -> Value?) throws
            -> Value?
        {
            do {
                return try work()
            } catch  where purpose == .scheduled {
                service.log.warning(
                    "failed to back up or record the volumes", metadata: ["reason": "\(error)"])
                return nil
            }
        }
        while true {
            let (now, current): (Int64, BackupRun) = (BackupService.now, run)
            let step: BackupRun.Step = try current.next(nowMilliseconds: now) {
                try attempt(current.purpose) {
                    try service.describe(
                        at: now / 1_000, since: current.sinceMilliseconds, of: current.claims)
                }
            }
            switch step {
            case .askVolumes:
                run.sinceMilliseconds = now
                try attempt(current.purpose) { try service.askVolumes(of: current.claims) }
            case .wait(let pending): return (nil, pending)
            case .fail(let reasons): throw BackupError(description: reasons.joined(separator: "; "))
            case .save:
                if current.name != nil { try source.catchUp() }
                let snapshot: SnapshotName = try take(cluster, store)
                // Without its record the snapshot restores all the same, and is listed as unknown.
                try attempt(current.purpose) { try record(snapshot, of: current, in: store) }
                return (snapshot, [])
            }
        }
    }

    /// Answers `keelson backup now`, `list` and `prune`. Any member may, also one that takes no scheduled snapshots.
    func respond(to request: KeelsonV1.SnapshotRequest?) throws -> KeelsonV1.SnapshotList {
        let store: any BackupStore = try service.openStore { [service] in service.isStopping }
        let cluster: String = try service.identity(source)
        func open() throws -> Catalog {
            var catalog = try Catalog(
                store, cluster: cluster, ancestors: service.cluster.withLock { $0.ancestors },
                keys: service.keys)
            // Without it, the catalog warns of all claims of a namespace.
            catalog.present = { [service] in
                try? service.describe(at: BackupService.now / 1_000, since: nil, of: nil)
            }
            return catalog
        }
        guard let request else { return try open().list() }
        if let name = request.show { return try open().named(name) }
        let claims: Set<String>? = request.claims.isEmpty ? nil : Set(request.claims)
        guard !request.dryRun else {
            let record: BackupRecord? = try service.describe(
                at: BackupService.now / 1_000, since: request.since, of: claims)
            return KeelsonV1.SnapshotList(items: [KeelsonV1.Snapshot(record: record)])
        }
        if request.savesVolumes, let since = request.since {
            // While it only waits, it needs neither the lock nor a listing of the location.
            let run = BackupRun(
                purpose: .named, savesVolumes: true, claims: claims, sinceMilliseconds: since)
            let now: Int64 = BackupService.now
            if case .wait(let pending) = try run.next(
                nowMilliseconds: now,
                contents: { try service.describe(at: now / 1_000, since: since, of: claims) })
            {
                return KeelsonV1.SnapshotList(now: since, pending: pending)
            }
        }
        return try service.snapshotting.withLock { _ in
            let catalog: Catalog = try open()
            guard request.prune.isAbsent else {
                return try catalog.prune(request.prune, otherwise: service.settings)
            }
            guard let name = request.name, NamedBackup.isValid(name),
                let seconds = request.keepSeconds, (1...1 << 32).contains(seconds)
            else {
                throw APIFailure.badRequest(
                    "a named backup needs a valid name and a retention time")
            }
            guard !catalog.has(name) else {
                throw BackupError(description: "a backup named \(name) exists already")
            }
            var run = BackupRun(
                purpose: request.purpose.flatMap(BackupRecord.Purpose.init) ?? .named,
                name: (name, seconds), savesVolumes: request.savesVolumes, claims: claims,
                sinceMilliseconds: request.since)
            let (taken, pending): (SnapshotName?, [String]) = try advance(&run, cluster, store)
            guard let snapshot = taken else {
                return KeelsonV1.SnapshotList(now: run.sinceMilliseconds, pending: pending)
            }
            // Another member's retention may have come in between.
            guard try store.size(of: snapshot.text) != nil else {
                throw BackupError(
                    description: "retention removed the snapshot before it had its name: try again")
            }
            return try open().named(name)
        }
    }

    private func record(_ snapshot: SnapshotName, of run: BackupRun, in store: any BackupStore)
        throws
    {
        var contents: BackupRecord? = try service.describe(
            at: snapshot.milliseconds / 1_000, since: run.sinceMilliseconds, of: run.claims)
        contents?.parent = service.cluster.withLock { $0.ancestors.first }
        // The other claims may have backups of an earlier release, which `since` would rule out.
        contents?.since = run.claims == nil ? run.sinceMilliseconds : nil
        try BackupRecords(store, keys: service.keys).add(
            snapshot, contents, purpose: run.purpose, name: run.name)
    }

    private func review(_ own: [SnapshotName], _ cluster: String, _ store: any BackupStore) {
        let found: [String] = audit.findings(
            own, of: cluster, in: store, keys: service.keys, now: BackupService.now)
        let known: [String] = service.report.withLock { report in
            defer { report.findings = found }
            return report.findings
        }
        for finding in found where !known.contains(finding) {
            service.log.warning(
                "earlier backups cannot be restored", metadata: ["reason": "\(finding)"])
        }
    }

    private func isOwn(_ name: SnapshotName, _ cluster: String) -> Bool {
        name.cluster == cluster
            && (service.writers == .leader || name.member == SnapshotName.plain(service.member)
                || name.member == service.formerMember)
    }

    private func isDue(
        _ own: [SnapshotName], _ wanted: Revision?, _ store: any BackupStore
    ) throws -> Bool {
        guard let newest = own.last, BackupService.now < due ?? .min,
            newest.revision >= wanted ?? .zero
        else { return true }
        // A changed key takes effect with a new snapshot; so does an unreadable header.
        let start: Bytes = try store.start(of: newest.text)
        guard PackHeader.isPack(start) else { return !service.keys.isEmpty }
        return (try? PackHeader(start, path: ""))?.isCurrent(service.keys) != true
    }

    private func note(_ own: [SnapshotName]) {
        let now: Int64 = BackupService.now
        due = service.schedule.next(after: own.map(\.milliseconds), now: now)
        let newest: SnapshotName? = own.last { $0.milliseconds <= now }
        service.report.withLock { report in
            report.snapshotMilliseconds = newest?.milliseconds
            report.snapshotRevision = newest?.revision ?? .zero
        }
    }

    /// A recorder that restarts continues from its newest snapshot, so the segments must reach that first, or they
    /// would have a gap. If they fail or are late, the snapshot is saved without them.
    private func awaitArchive(through revision: Revision) {
        let deadline: ContinuousClock.Instant = .now + .seconds(5)
        while service.report.withLock({
            $0.archivedMilliseconds != nil && $0.problems[.segment] == nil
                && $0.archivedRevision < revision
        }), .now < deadline {
            service.needsFlush.store(true, ordering: .relaxed)
            guard service.sleep(milliseconds: 20) else { return }
        }
    }

    private func take(_ cluster: String, _ store: any BackupStore) throws -> SnapshotName {
        let member: String = SnapshotName.plain(service.member)
        if let directory = store as? DirectoryStore {
            try directory.localDisk?.createDirectory(directory.path(of: ""))
            try directory.removeLeftovers(in: "") {
                $0.hasPrefix(member + "-") && $0.hasSuffix(".snapshot")
            }
        }
        var name: SnapshotName = SnapshotName(
            member: member, milliseconds: 0, cluster: cluster, revision: .zero)
        var upload: SnapshotUpload?
        defer { upload?.abort() }
        try service.checkEncryption(for: store, cluster: cluster)
        try source.snapshot { [service] revision in
            (name.revision, name.milliseconds) = (revision, BackupService.now)
            upload = SnapshotUpload(
                try store.create(name.text, replaces: true), keys: service.keys,
                compresses: service.settings.compresses, checksSum: false)
        } write: { [service] bytes in
            guard !service.isStopping else { throw BackupSource.Failure.stopped }
            try upload?.write(bytes)
        }
        if !source.keepsChanges { awaitArchive(through: name.revision) }
        try service.checkEncryption(for: store, cluster: cluster)
        try upload?.finish()
        // Only a snapshot that reads back may displace older ones.
        let bytes: Int
        do {
            guard let size = try store.check(name.text), size == upload?.storedBytes else {
                throw ArchiveError.failed("\(store.path(of: name.text)) reads back differently")
            }
            bytes = size
        } catch {
            // The first error is the one to report.
            if !service.isStopping { try? store.remove([name.text]) }
            throw error
        }
        service.needsFlush.store(true, ordering: .relaxed)
        service.log.info("made backup", metadata: ["name": "\(name.text)", "bytes": "\(bytes)"])
        let (message, time): (String, Int64) =
            ("saved \(store.path(of: name.text))", name.milliseconds)
        service.report.withLock { report in
            report.snapshotBytes = bytes
            report.notice("BackupCompleted", message, isWarning: false, now: time)
        }
        return name
    }

    /// The backups of an ancestor age out with this cluster's, once it has been silent for so long that it no longer runs.
    private func pruneAncestors(after own: [BackupFolder.Entry], _ store: any BackupStore) throws {
        let ancestors: [String] = service.cluster.withLock { $0.ancestors }
        guard !ancestors.isEmpty else { return }
        let now: Int64 = BackupService.now
        for timeline in try Timeline.all(in: store)
        where ancestors.contains(timeline.cluster)
            && now - timeline.newestMilliseconds > Self.silenceMilliseconds
        {
            let records = BackupRecords(store)
            try records.perform(
                records.plan(
                    own + timeline.snapshots.reversed().map(BackupFolder.Entry.init),
                    segments: timeline.segments, service.settings.retention))
        }
    }

    private func prune(_ own: [SnapshotName], _ cluster: String, _ store: any BackupStore) {
        let settings: BackupSettings = service.settings
        // The one just taken comes first, whatever the clock said for the others.
        let entries: [BackupFolder.Entry] = own.reversed().map(BackupFolder.Entry.init)
        do {
            // In a shared directory, the snapshots of other members need their segments too.
            let needed: Revision? =
                service.writers == .leader || !settings.isContinuous
                ? nil
                : try store.scheduledSnapshots().filter {
                    $0.cluster == cluster && !isOwn($0, cluster)
                }.map(\.revision).min()
            let records = BackupRecords(store)
            let segments: [SegmentName] = try store.segments(of: cluster).filter {
                $0.last <= needed ?? $0.last
            }
            try records.perform(
                records.plan(entries, segments: segments, settings.retention), tidying: cluster)
            try pruneAncestors(after: entries, store)
            service.succeeded(.retention)
        } catch ArchiveError.deletionDenied(let path) {
            service.succeeded(.retention)
            service.report.withLock {
                $0.notice(
                    "RetentionDenied",
                    "\(ArchiveError.deletionDenied(path: path)): its lifecycle rules have to remove old backups",
                    isWarning: false, now: BackupService.now)
            }
        } catch {
            service.failed(.retention, error)
        }
    }
}
