internal import BackupArchive
internal import ClusterRecords
internal import EtcdServer
internal import HostSystem
internal import Logging
internal import Primitives
internal import StoreModel
internal import Synchronization

/// Stores every change in segments: on the leader, or on each member that has a directory of its own.
///
/// The location is the only record of progress: a new leader lists it and continues behind the last
/// segment. Only committed changes are archived, so if a deposed leader completes an upload late,
/// the revisions that it repeats are identical, and readers skip them.
final class Archiver {
    /// After a segment of this size the next follows without a pause.
    private static let backlogBytes: Int = 8 << 20

    /// Heartbeats alone are archived this often. It is less than the five minutes that compaction leaves, so
    /// that a new leader still finds them.
    private static let heartbeatMilliseconds: Int64 = 270_000
    private static let heartbeatPrefixes: [Bytes] = [
        "/registry/coordination.k8s.io/leases/", RecordKey.usage,
    ].map { Bytes($0.utf8) }
    private static let heldMax: Int = 10_000
    /// A bucket charges for each request, so the archive's end is noted no more often than this.
    private static let noteInterval: Duration = .seconds(10)

    private struct Position {
        let cluster: String
        /// The first revision that has not been taken from the source.
        var next: Revision
        var milliseconds: Int64
        /// Changes before `next` that only renew Leases or report usage, and wait for another to share a segment with.
        var held: [RevisionChange] = []
        /// Sent again unchanged until it is known to be stored.
        var pending: Segment?
        /// How much may be written before the archive is measured again.
        var allowanceBytes: Int = 0
        /// The end of the last segment, until the location has a note of it.
        var unnotedEnd: Revision?
        var nextNote: ContinuousClock.Instant = .now
    }

    private let service: BackupService
    private let source: any ChangeSource
    private var store: (any BackupStore)?
    /// Nil unless this member archives and knows where the archive ends.
    private var position: Position?
    private var isFollower: Bool = false
    /// Whether it has dropped changes that may hold a key.
    private var isPaused: Bool = false

    init(_ service: BackupService, _ source: any ChangeSource) {
        self.service = service
        self.source = source
    }

    func run() {
        let interval: Duration = .nanoseconds(service.settings.segmentNanoseconds)
        var isLast: Bool = false
        while true {
            let start: ContinuousClock.Instant = .now
            var pause: Duration = interval
            do {
                let hasBacklog: Bool = try step()
                if hasBacklog { pause = .zero }
                if position == nil {
                    pause = min(interval, .milliseconds(isFollower ? 1_000 : 200))
                }
                service.succeeded(.segment)
            } catch {
                pause = .seconds(1)
                // Opening it again picks up rotated credentials.
                store = nil
                if error is KeyInTheClear {
                    position = nil
                    isPaused = true
                    // Fails only if the member has stopped.
                    try? source.unfollow()
                }
                if isActive { service.failed(.segment, error) }
            }
            if isLast { return }
            let rest: Duration = pause - (ContinuousClock.now - start)
            isLast = !service.sleep(milliseconds: Int64(rest / .milliseconds(1)))
        }
    }

    // A member that cannot be asked is stopping.
    private var isActive: Bool { (try? service.archives(source.state())) == true }

    /// Returns whether more changes are waiting.
    private func step() throws -> Bool {
        let state: BackupSource.State = try source.state()
        isFollower = state.hasLeader && !service.archives(state)
        if let position,
            !service.archives(state) || state.identity ?? position.cluster != position.cluster
        {
            self.position = nil
            // A former leader goes on reporting its snapshots, and must not report a growing lag.
            if service.writers == .leaderArchives {
                service.report.withLock { $0.archivedMilliseconds = nil }
            }
            try source.unfollow()
        }
        guard service.archives(state) else { return false }
        let store: any BackupStore =
            try self.store
            ?? service.openStore { [unowned self] in service.isStopped || !isActive }
        self.store = store
        if isPaused {
            try service.checkEncryption(for: store, cluster: state.identity ?? "")
            isPaused = false
        }
        guard var position = try self.position ?? resume(store) else { return false }
        defer { self.position = position }
        let now: Int64 = BackupService.now
        var hasBacklog: Bool = position.pending != nil
        if position.pending == nil {
            do {
                hasBacklog = try collect(&position) >= Self.backlogBytes
            } catch BackupSource.Failure.compacted {
                try skipGap(&position)
                return true
            } catch {
                try source.follow(from: position.next)
                throw error
            }
        }
        if let segment = position.pending {
            try service.checkEncryption(for: store, cluster: position.cluster)
            try makeRoom(for: segment, in: store, &position)
            try store.put(segment)
            position.unnotedEnd = segment.name.last
        }
        position.pending = nil
        if service.isStopping || .now >= position.nextNote, let end = position.unnotedEnd.take() {
            position.nextNote = .now + Self.noteInterval
            // A bucket that forbids overwriting keeps an earlier note, which is still a lower bound.
            try? store.noteArchiveEnd(end, of: position.cluster)
        }
        let archived: Revision = (position.held.first?.revision ?? position.next).previous
        let taken: Revision = position.next.previous
        service.report.withLock { report in
            report.archivedRevision = archived
            if taken >= state.revision || report.archivedMilliseconds == nil {
                report.archivedMilliseconds = now
            }
        }
        return hasBacklog
    }

    private func makeRoom(
        for segment: Segment, in store: any BackupStore, _ position: inout Position
    ) throws {
        guard let bytesMax = service.settings.archiveBytesMax, store.localDisk != nil else {
            return
        }
        position.allowanceBytes -= ArchiveTrim.diskBytes(segment.bytes.count)
        guard position.allowanceBytes < 0 else { return }
        let cluster: String = position.cluster
        let trim = ArchiveTrim(
            // Retention may remove a segment meanwhile.
            segments: try store.segments(of: cluster).map {
                ($0, (try? store.size(of: $0.text)) ?? 0)
            },
            snapshots: try store.scheduledSnapshots().filter { $0.cluster == cluster }.map(
                \.revision),
            addedBytes: segment.bytes.count, bytesMax: bytesMax)
        try store.remove(trim.removed.map(\.text))
        if trim.needsSnapshot { want(segment.name.last) }
        position.allowanceBytes = trim.allowanceBytes
        guard trim.allowanceBytes >= 0 else {
            throw ArchiveError.failed(
                "the changes since the last snapshot fill spec.retention.maxLocalArchiveSize: archiving resumes after the next snapshot"
            )
        }
    }

    /// Makes the collected changes the pending segment; returns their size.
    private func collect(_ position: inout Position) throws -> Int {
        let mustFlush: Bool =
            service.needsFlush.exchange(false, ordering: .relaxed) || service.isStopping
        let taken: [RevisionChange] = try source.takeChanges()
        if let first = taken.first?.revision, first != position.next {
            throw ArchiveError.failed("expected revision \(position.next), got \(first)")
        }
        var changes: [RevisionChange] = position.held + taken
        guard let oldest = changes.first, let newest = changes.last else { return 0 }
        let isQuiet: Bool = taken.allSatisfy { change in
            change.events.map(\.keyValue).allSatisfy {
                $0.version > 1 && Self.heartbeatPrefixes.contains(where: $0.key.starts(with:))
            }
        }
        if isQuiet, !mustFlush, changes.count < Self.heldMax,
            abs(BackupService.now - oldest.milliseconds) < Self.heartbeatMilliseconds
        {
            (position.held, position.next) = (changes, newest.revision.next)
            return 0
        }
        var (bytes, time): (Int, Int64) = (0, position.milliseconds)
        for index in changes.indices {
            // Clocks differ between leaders, and may be set back.
            time = max(time, changes[index].milliseconds)
            changes[index].milliseconds = time
            if PlantedBug.archivesStaleValues.isActive {
                changes[index].events.removeAll { $0.keyValue.version > 1 }
            }
            for event in changes[index].events { bytes += event.keyValue.value.count + 192 }
        }
        let segment: Segment = try Segment(changes, cluster: position.cluster, keys: service.keys)
        (position.pending, position.next) = (segment, segment.name.last.next)
        position.held = []
        // One change dated by a clock that was far ahead must not date all later ones.
        position.milliseconds = min(time, BackupService.now + 60_000)
        return bytes
    }

    /// Finds where the archive ends; nil if it has to be asked again.
    private func resume(_ store: any BackupStore) throws -> Position? {
        try source.catchUp()
        let cluster: String = try service.identity(source)
        // Before the listing, so that a snapshot finishing meanwhile is not followed by a hole.
        let current: Revision = try source.state().revision
        let snapshots: [SnapshotName] = try store.scheduledSnapshots()
            .filter { $0.cluster == cluster }.sorted { $0.revision < $1.revision }
        try (store as? DirectoryStore)?.removeLeftovers(in: SegmentName.directory(cluster)) { _ in
            true
        }
        guard let newest = snapshots.last else {
            try source.follow(from: current.next)
            want(current)
            return Position(cluster: cluster, next: current.next, milliseconds: 0)
        }
        // The archive may end a little before the newest snapshot; older segments are not needed.
        let segments: [SegmentName] = try store.segments(
            of: cluster, from: snapshots.dropLast().last?.revision ?? .zero)
        let head: Revision = segments.last?.last ?? newest.revision
        if try service.forksIfBehind(max(head, newest.revision), source) { return nil }
        let restorable: Revision? = Timeline(snapshots: [newest], segments: segments).windows.last?
            .last
        if restorable ?? .zero < head { want(head) }
        try source.follow(from: head.next)
        service.log.info("continuing the archive", metadata: ["revision": "\(head.next)"])
        return Position(
            cluster: cluster, next: head.next,
            milliseconds: min(segments.last?.milliseconds ?? 0, BackupService.now + 60_000))
    }

    /// Compaction removed changes that were not archived: go on behind them, on a new snapshot.
    private func skipGap(_ position: inout Position) throws {
        let lost: Revision = position.held.first?.revision ?? position.next
        position.held = []
        position.next = try source.follow(from: nil)
        want(position.next.previous)
        let message: String =
            "revisions \(lost) to \(position.next.previous) were compacted before they were"
            + " archived; taking a new snapshot"
        service.log.warning(
            "gap in the archive",
            metadata: ["first": "\(lost)", "last": "\(position.next.previous)"])
        service.report.withLock { report in
            report.gaps += 1
            report.notice("BackupGap", message, isWarning: true, now: BackupService.now)
        }
    }

    private func want(_ revision: Revision) {
        service.wantedRevision.withLock { $0 = revision }
    }
}
