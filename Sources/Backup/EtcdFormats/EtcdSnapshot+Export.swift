package import Environment
internal import EtcdAPI
internal import MVCC
package import Primitives
internal import StoreModel
internal import Wire

extension EtcdSnapshot {
    /// Writes a store's keys, history, leases, users and roles as a snapshot that `etcdutl snapshot
    /// restore` takes. A file at `path` is complete and durable.
    /// - Parameter revisionStep: if above 0, it is added to the revision, and all earlier history is marked compacted.
    /// - Throws: `LoadError`, `DiskError`.
    package static func export(
        _ backend: any Backend, to path: String, disk: any Disk, revisionStep: Int64 = 0
    ) throws -> (revision: Revision, keyCount: Int) {
        let store: StateMachine = try StateMachine(limits: StoreLimits(), backend: backend)
        let revision = Revision(store.revision.rawValue + revisionStep)
        // etcd starts at its compaction revision if that is above its last record.
        let compacted: Revision = revisionStep > 0 ? revision : store.compactRevision
        let part: String = path + ".part"
        if disk.exists(part) { try disk.remove(part) }
        let file: any DiskFile = try disk.open(part, .new)
        defer { file.close() }
        do {
            var writer: BoltWriter = BoltWriter(file)
            try writeHistory(of: store, &writer)
            try writeLeasesAndMeta(of: store, compacted: compacted, &writer)
            try write(store.auth, &writer)
            for name in ["alarm", "cluster", "members", "members_removed"] {
                try writer.endBucket(name)
            }
            try writer.finish()
            let size: Int = try file.size()
            try file.write(hash(of: file, count: size), at: size)
            try file.sync()
            try disk.rename(part, to: path)
        } catch {
            // The first error is the one to report.
            try? disk.remove(part)
            throw error
        }
        try disk.syncDirectory(BytePath(path).directory)
        return (revision, store.keyCount)
    }

    private static func bigEndian(_ number: some BinaryInteger) -> Bytes {
        var writer: ByteWriter = ByteWriter(capacity: 8)
        writer.writeBigEndian(UInt64(truncatingIfNeeded: number))
        return writer.bytes
    }

    private static func key(_ revision: Revision, sub: Int32 = 0) -> Bytes {
        bigEndian(revision.rawValue) + [UInt8(ascii: "_")] + bigEndian(sub)
    }

    private static func message(_ fill: (inout ProtobufWriter) -> Void) -> Bytes {
        var writer: ProtobufWriter = ProtobufWriter()
        fill(&writer)
        return writer.takeBytes()
    }

    private static func writeHistory(of store: StateMachine, _ writer: inout BoltWriter) throws {
        var failure: (any Error)?
        var newest: Revision = Revision(1)
        store.visitHistory { record, sub in
            let isDeletion: Bool = record.version == 0
            let value: Bytes = message { writer in
                writer.write(1, record.key)
                guard !isDeletion else { return }
                writer.write(2, record.createRevision.rawValue)
                writer.write(3, record.modRevision.rawValue)
                writer.write(4, record.version)
                writer.write(5, record.value)
                writer.write(6, record.lease.rawValue)
            }
            newest = record.modRevision
            let name: Bytes = key(newest, sub: sub) + (isDeletion ? [UInt8(ascii: "t")] : [])
            do { try writer.add(key: name, value: value) } catch { failure = error }
            return failure == nil
        }
        if let failure { throw failure }
        // etcd takes its revision from the last record; etcdutl moves it with an empty one too.
        if max(newest, store.compactRevision) < store.revision {
            try writer.add(key: key(store.revision), value: [])
        }
        try writer.endBucket("key")
    }

    private static func writeLeasesAndMeta(
        of store: StateMachine, compacted: Revision, _ writer: inout BoltWriter
    )
        throws
    {
        let leases: [(id: LeaseID, ttlSeconds: Int64, remainingSeconds: Int64)] = store.leaseTerms
        for lease in leases.filter({ $0.id > .zero }) + leases.filter({ $0.id < .zero }) {
            let value: Bytes = message { writer in
                writer.write(1, lease.id.rawValue)
                writer.write(2, lease.ttlSeconds)
                writer.write(3, lease.remainingSeconds)
            }
            try writer.add(key: bigEndian(lease.id.rawValue), value: value)
        }
        try writer.endBucket("lease")
        try writer.add(key: Bytes("consistent_index".utf8), value: bigEndian(1))
        for name in ["finishedCompactRev", "scheduledCompactRev"] where compacted > .zero {
            try writer.add(key: Bytes(name.utf8), value: key(compacted))
        }
        try writer.endBucket("meta")
    }

    private static func write(_ auth: AuthState, _ writer: inout BoltWriter) throws {
        try writer.add(key: Bytes("authEnabled".utf8), value: [auth.isEnabled ? 1 : 0])
        try writer.add(key: Bytes("authRevision".utf8), value: bigEndian(auth.revision))
        try writer.endBucket("auth")
        for name in auth.userNames {
            let value: Bytes = message { writer in
                writer.write(1, name)
                writer.write(2, auth.users[name]?.hash ?? [])
                for role in auth.users[name]?.roles ?? [] { writer.writeEvenIfEmpty(3, role) }
                writer.message(4) { $0.write(1, auth.users[name]?.hash == nil) }
            }
            try writer.add(key: name, value: value)
        }
        try writer.endBucket("authUsers")
        for name in auth.roleNames {
            let value: Bytes = message { writer in
                writer.write(1, name)
                for permission in auth.roles[name] ?? [] { permission.encode(2, into: &writer) }
            }
            try writer.add(key: name, value: value)
        }
        try writer.endBucket("authRoles")
    }
}
