internal import BackupArchive
internal import BackupPlan
internal import BackupScheduling
internal import Environment
internal import EtcdAPI
internal import EtcdClient
internal import EtcdFormats
internal import EtcdServer
internal import NIOCore
internal import NIOPosix
internal import Primitives
internal import StoreModel
internal import Synchronization

/// A stock etcd, with its own keys and revisions: its snapshots, and one watch of all keys.
final class EtcdSource: ChangeSource {
    private struct State {
        var identity: String
        var known: (revision: Revision, at: ContinuousClock.Instant)?
        var watch: (any KeyValueWatch)?
        var next: Revision = .zero
        /// The last write that was recorded. An etcd without it has another history.
        var witness: KeyValue?
        var heard: Int64 = BackupService.now
    }

    private final class Download: Sendable {
        let file: Mutex<ScratchFile?> = Mutex(nil)
    }

    private static let batchBytes: Int = 8 << 20

    private let client: RemoteClient
    private let content: Mutex<State>

    private let onRollback: @Sendable (_ since: Int64) -> Void

    init(
        _ client: RemoteClient, identity: String, witness: KeyValue?,
        onRollback: @escaping @Sendable (_ since: Int64) -> Void
    ) {
        (self.client, self.onRollback) = (client, onRollback)
        content = Mutex(State(identity: identity, witness: witness))
    }

    static func lastWrite(in image: BackupImage) -> KeyValue? {
        var reader: BackupReader = BackupReader(image, range: .everything, keysOnly: true)
        var last: KeyValue?
        while let next = reader.next() {
            if next.modRevision > last?.modRevision ?? .zero { last = next }
        }
        return last.flatMap { image.page(KeyRange(key: $0.key), limit: 1, keysOnly: false).first }
    }

    func state() throws -> BackupSource.State {
        if content.withLock({ $0.known.map { .now - $0.at > .seconds(1) } ?? true }) {
            try catchUp()
        }
        return content.withLock {
            BackupSource.State(
                isLeader: true, hasLeader: true, revision: $0.known?.revision ?? .zero,
                identity: $0.identity)
        }
    }

    /// Starts a new timeline if etcd was restored, even if it has passed its old revision since.
    func catchUp() throws {
        let before: State = content.withLock { $0 }
        let (revision, isContinued): (Revision, Bool) = try wait { [self] in
            let revision: Revision = try await client.range(
                RangeRequest(KeyRange(key: [0])), isSerializable: false
            ).revision
            guard
                revision
                    >= max(before.known?.revision ?? .zero, before.witness?.modRevision ?? .zero)
            else { return (revision, false) }
            return (revision, try await has(before.witness))
        }
        content.withLock { state in
            guard state.identity == before.identity else { return }
            (state.known, state.heard) = ((revision, .now), BackupService.now)
            guard !isContinued else { return }
            Self.fork(&state, SnapshotName.newCluster())
            onRollback(before.heard)
        }
    }

    private func has(_ write: KeyValue?) async throws -> Bool {
        guard let write else { return true }
        do throws(KeyValueFailure) {
            let found: KeyValue? = try await client.range(
                RangeRequest(KeyRange(key: write.key), revision: write.modRevision),
                isSerializable: false
            ).answer.keyValues.first
            return found?.modRevision == write.modRevision && found?.value == write.value
        } catch {
            // If changes were compacted unseen, the watch fails and a new snapshot follows.
            guard case .store(.compacted) = error else { throw error }
            return true
        }
    }

    private static func fork(_ state: inout State, _ suffix: String) {
        state.identity = SnapshotName.origin(of: state.identity) + suffix.prefix(6)
        state.watch?.close()
        (state.watch, state.witness) = (nil, nil)
    }

    func setIdentity(_ identity: String) { content.withLock { Self.fork(&$0, identity) } }

    func follow(from first: Revision?) throws -> Revision {
        if first == nil { try catchUp() }
        let next: Revision = try first ?? state().revision.next
        unfollow()
        let watch: any KeyValueWatch = client.watch(
            WatchRequest(KeyRange(key: [0], end: [0]), startRevision: next))
        content.withLock { ($0.watch, $0.next) = (watch, next) }
        return next
    }

    func unfollow() { content.withLock { exchange(&$0.watch, with: nil) }?.close() }

    func takeChanges() throws -> [RevisionChange] {
        try catchUp()
        let last: Revision = try state().revision
        guard case (let watch?, let next) = content.withLock({ ($0.watch, $0.next) }) else {
            return []
        }
        let changes: [RevisionChange] = try wait {
            try await self.read(watch, from: next, through: last)
        }
        guard let end = changes.last?.revision else { return [] }
        // The watch reconnects by itself, and may have read another history.
        try catchUp()
        return content.withLock { state in
            guard state.watch != nil else { return [] }
            state.next = end.next
            state.witness =
                changes.flatMap(\.events).last { $0.kind == .put }?.keyValue ?? state.witness
            return changes
        }
    }

    /// Every revision has an event, since all keys are watched.
    private func read(_ watch: any KeyValueWatch, from first: Revision, through last: Revision)
        async throws
        -> [RevisionChange]
    {
        var (changes, bytes, leases): ([RevisionChange], Int, Set<LeaseID>) = ([], 0, [])
        while changes.last?.revision ?? first.previous < last, bytes < Self.batchBytes {
            let batch: WatchBatch?
            do throws(KeyValueFailure) {
                batch = try await watch.next()
            } catch {
                guard case .watchCompacted(let floor) = error else { throw error }
                guard changes.isEmpty else { break }
                throw BackupSource.Failure.compacted(floor: floor)
            }
            guard let batch else { throw BackupSource.Failure.stopped }
            for event in batch.events {
                let stored: KeyValue = event.keyValue
                if changes.last?.revision != stored.modRevision {
                    changes.append(
                        RevisionChange(
                            revision: stored.modRevision, milliseconds: BackupService.now,
                            leases: [], events: []))
                }
                changes[changes.count - 1].events.append(event)
                bytes += stored.value.count
                guard stored.lease != .zero, leases.insert(stored.lease).inserted,
                    case let ttl = try await client.grantedTTLSeconds(of: stored.lease), ttl > 0
                else { continue }
                changes[changes.count - 1].leases.append(
                    LeaseChange(revision: stored.modRevision, id: stored.lease, ttlSeconds: ttl))
            }
        }
        return changes
    }

    func snapshot(
        start: @escaping (Revision) throws -> Void, write: @escaping (Bytes) throws -> Void
    ) throws {
        let download: Download = Download()
        try download.file.withLock { $0 = try ScratchFile(calling: "etcd's snapshot") }
        try wait { [client] in
            try await client.snapshot { part in
                try download.file.withLock { _ = try $0?.append(part.blob) }
            }
        }
        guard let file = download.file.withLock({ $0.take() }) else { return }
        let local: LocalSnapshot = LocalSnapshot(file)
        guard EtcdSnapshot.isEtcd(local.path, disk: local.disk) else {
            throw ArchiveError.failed(
                "the endpoint is a Keelson store, which backs itself up with --backup-dir")
        }
        try EtcdSnapshot.convert(
            local.path, disk: local.disk, hash: .required, start: start, to: write)
    }

    private func wait<Value: Sendable>(_ work: @escaping @Sendable () async throws -> Value) throws
        -> Value
    {
        try MultiThreadedEventLoopGroup.singleton.any().makeFutureWithTask(work).wait()
    }
}
