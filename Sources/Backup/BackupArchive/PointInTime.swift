package import Environment
internal import MVCC
package import Primitives
internal import Storage
internal import StoreModel

/// Rebuilds the store as it was at a revision: the newest snapshot before it, and segments replayed
/// by the store's own state machine.
///
/// The result depends on those files alone, byte for byte, so that members which restore the same
/// revision on different machines form one cluster.
package struct PointInTime {
    package struct Result {
        package var snapshot: LocalSnapshot
        package var revision: Revision
        package var milliseconds: Int64
        package var base: SnapshotName
        package var segmentCount: Int = 0
        /// Newer snapshots that were damaged.
        package var warnings: [String] = []
    }

    private static let batchBytes: Int = 8 << 20

    private let store: any BackupStore
    private let timeline: Timeline
    private let keys: BackupKeys
    private let onFault: @Sendable (BackendError) -> Never
    /// Told what is being read, and how much of it is done.
    package var onProgress: (_ name: String, _ done: Int, _ all: Int) -> Void = { _, _, _ in }

    package init(
        _ store: any BackupStore, _ timeline: Timeline, keys: BackupKeys,
        onFault: @escaping @Sendable (BackendError) -> Never
    ) {
        self.store = store
        self.timeline = timeline
        self.keys = keys
        self.onFault = onFault
    }

    /// - Throws: what is missing or damaged, with the last revision that can be restored.
    package func rebuild(_ target: RestoreTarget) throws -> Result {
        let revision: Revision = try revision(of: target)
        var damage: [SnapshotError] = []
        for base in timeline.snapshots.reversed() where base.revision <= revision {
            let chain: [SegmentName] = timeline.chain(after: base.revision, through: revision)
            let reached: Revision = chain.last?.last ?? base.revision
            guard reached >= revision else {
                guard let first = damage.first else { throw gap(after: reached) }
                throw failure("\(first)", restorable: reached)
            }
            do {
                var result: Result = try replay(chain, on: base, through: revision)
                result.warnings = damage.map { "used an older snapshot: \($0)" }
                return result
            } catch let error as SnapshotError {
                damage.append(error)
            }
        }
        if let first = damage.first { throw first }
        throw tooEarly("revision \(revision)")
    }

    private func revision(of target: RestoreTarget) throws -> Revision {
        switch target {
        case .newest: return timeline.newestRevision
        case .named(let name): throw ArchiveError.failed("no backup is named \(name)")
        case .revision(let revision):
            guard revision <= timeline.newestRevision else {
                throw failure(
                    "revision \(revision) is not in \(store.path(of: ""))",
                    restorable: timeline.windows.last?.last ?? .zero)
            }
            return revision
        case .time(let time):
            guard let base = timeline.snapshots.last(where: { $0.milliseconds <= time }) else {
                throw tooEarly(ArchiveTime.text(time))
            }
            let chain: [SegmentName] = timeline.chain(after: base.revision, through: Revision(.max))
            guard let segment = chain.first(where: { $0.milliseconds > time }) else {
                let reached: Revision = chain.last?.last ?? base.revision
                guard reached == timeline.newestRevision || timeline.segments.isEmpty else {
                    throw gap(after: reached)
                }
                return reached
            }
            let before: Revision = max(base.revision, segment.first.previous)
            let changes: [RevisionChange] = try read(segment, restorable: before, encrypted: false)
            return max(before, changes.prefix { $0.milliseconds <= time }.last?.revision ?? before)
        }
    }

    /// - Throws: `SnapshotError` only for the snapshot.
    private func replay(
        _ chain: [SegmentName], on base: SnapshotName, through revision: Revision
    ) throws -> Result {
        let size: Int = try store.size(of: base.text) ?? 0
        let local: LocalSnapshot = try store.fetch(base.text, keys: keys) { [onProgress] in
            onProgress(base.text, $0, size)
        }
        let image: SnapshotBackend = try SnapshotBackend(
            path: local.path, disk: local.disk, ending: .sum, onFault: onFault)
        let held: Revision = try StateMachine.revision(in: image)
        guard held == base.revision else {
            throw SnapshotError.damaged(
                path: local.path, offset: 0, reason: "misnamed: it holds revision \(held)")
        }
        var result: Result = Result(
            snapshot: local, revision: revision, milliseconds: base.milliseconds, base: base)
        guard !chain.isEmpty else { return result }

        let backend: OverlayBackend = try OverlayBackend(over: image, onFault: onFault)
        var machine: StateMachine = try StateMachine(limits: StoreLimits(), backend: backend)
        func commit() throws {
            guard let batch = machine.takeBatch() else { return }
            try backend.commit(batch)
            machine.batchCommitted()
        }
        for (index, segment) in chain.enumerated() {
            let start: Revision = machine.revision
            for change in try read(segment, restorable: start, encrypted: local.wasEncrypted)
            where change.revision > start && change.revision <= revision {
                guard machine.replay(change) else {
                    throw failure(
                        "\(store.path(of: segment.text)): revision \(change.revision) does not"
                            + " follow from the one before", restorable: change.revision.previous)
                }
                result.milliseconds = change.milliseconds
                if machine.uncommittedBytes >= Self.batchBytes { try commit() }
            }
            onProgress("segments", index + 1, chain.count)
        }
        try commit()
        let file: ScratchFile = try ScratchFile(calling: "\(store.path(of: ""))@\(revision)")
        try SnapshotFile.stream(view: backend, header: image.summary.header) {
            (bytes: Bytes) throws(DiskError) in try file.append(bytes)
        }
        result.snapshot = LocalSnapshot(file)
        result.snapshot.wasEncrypted = local.wasEncrypted
        result.segmentCount = chain.count
        return result
    }

    private func read(
        _ segment: SegmentName, restorable: Revision, encrypted: Bool
    ) throws -> [RevisionChange] {
        do {
            return try store.changes(in: segment, keys: keys, requiresEncryption: encrypted)
        } catch let error as SnapshotError {
            throw failure("\(error)", restorable: restorable)
        } catch DiskError.notFound(let path) {
            throw failure("\(path) is missing", restorable: restorable)
        } catch {
            throw error
        }
    }

    private func gap(after reached: Revision) -> ArchiveError {
        failure(
            "\(store.path(of: "")): the segments for revisions \(reached.next) to "
                + "\(timeline.endOfGap(after: reached)) are missing", restorable: reached)
    }

    private func tooEarly(_ moment: String) -> ArchiveError {
        let oldest: SnapshotName = timeline.snapshots[0]
        return .failed(
            "\(moment) is before the oldest backup in \(store.path(of: "")), which has revision "
                + "\(oldest.revision) of \(ArchiveTime.text(oldest.milliseconds))")
    }

    private func failure(_ problem: String, restorable: Revision) -> ArchiveError {
        .failed(
            "\(problem); the last revision that can be restored is \(restorable) "
                + "(--to r\(restorable))")
    }
}
