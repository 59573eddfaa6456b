package import BackupPlan
package import Environment
internal import MVCC
package import Primitives
package import Storage
package import StoreModel

/// What a backup holds: a verified file, read with the store's own code. Takes memory for keys,
/// not for values, which are read from the file as they are asked for.
package struct BackupImage: SavedObjects {
    /// The file's facts.
    package let summary: SnapshotSummary
    private let store: StateMachine
    /// The revision that `page` reads; zero for the newest.
    private var shown: Revision = .zero

    /// Reads and verifies a backup.
    /// - Parameter onFault: told of a read that fails later, and must end the process.
    /// - Throws: `SnapshotError`, `DiskError`, `BackupError`.
    package init(
        path: String, disk: any Disk, ending: SnapshotEnding = .sum,
        onFault: @escaping @Sendable (BackendError) -> Never
    ) throws {
        let backend = try SnapshotBackend(
            path: path, disk: disk, ending: ending, onFault: onFault)
        summary = backend.summary
        do {
            store = try StateMachine(limits: StoreLimits(), backend: backend)
        } catch {
            throw BackupError(description: "\(path): \(error)")
        }
    }

    /// The newest revision.
    package var revision: Revision { store.revision }

    /// Reads below it are refused.
    package var compactRevision: Revision { store.compactRevision }

    /// Has `page` read an earlier revision of the file's own history.
    package mutating func show(_ wanted: Revision) throws(BackupError) {
        guard (compactRevision...revision).contains(wanted) else {
            throw BackupError(description: "the snapshot has r\(max(Revision(1), compactRevision)) to r\(revision), not r\(wanted)")
        }
        shown = wanted
    }

    /// Keys that exist at the newest revision.
    package var keyCount: Int { store.keyCount }

    /// The hash of history, as `endpoint hashkv --rev` answers at the same revision and compact
    /// revision.
    package func historyHash() -> UInt32 {
        do {
            return try store.hashKV(through: .zero).hash
        } catch {
            invariant(false, "the newest revision cannot be read: \(error)")
            return 0
        }
    }

    /// For how long a lease was granted, in seconds; nil for none.
    package func ttlSeconds(of lease: LeaseID) -> Int64? {
        store.lease(lease, wantsKeys: false)?.grantedTTLSeconds
    }

    /// Reads a few keys in order.
    package func page(_ range: KeyRange, limit: Int, keysOnly: Bool) -> [KeyValue] {
        do {
            let request = RangeRequest(range, limit: Int64(limit), revision: shown, isKeysOnly: keysOnly)
            return Array(try store.range(request).keyValues)
        } catch {
            invariant(false, "the newest revision cannot be read: \(error)")
            return []
        }
    }
}
