package import Primitives
internal import Storage
package import StoreModel

/// The changes of consecutive revisions, ready to be stored
/// (docs/internals/formats/backup-archive.md).
package struct Segment: Sendable {
    private static let version: UInt8 = 1
    private static let revoked: Int64 = -1

    package let name: SegmentName
    package let bytes: Bytes

    /// - Parameter changes: not empty, and without a gap.
    package init(_ changes: [RevisionChange], cluster: String, keys: BackupKeys) throws {
        let last: RevisionChange = changes[changes.count - 1]
        name = SegmentName(
            cluster: cluster, first: changes[0].revision, last: last.revision,
            milliseconds: last.milliseconds)
        guard last.revision.rawValue - name.first.rawValue + 1 == changes.count else {
            throw ArchiveError.failed("revisions \(name.first) to \(name.last) have a gap")
        }
        var packed: Bytes = []
        var pack: PackWriter = PackWriter(keys: keys, compresses: true) { packed += $0 }
        var writer: ByteWriter = ByteWriter(capacity: 128 << 10)
        writer.write(Self.version)
        writer.writeCounted(cluster)
        writer.write(name.first.rawValue)
        writer.write(name.last.rawValue)
        for change in changes {
            Self.encode(change, into: &writer)
            guard writer.bytes.count >= 64 << 10 else { continue }
            try pack.write(writer.bytes)
            writer.bytes.removeAll(keepingCapacity: true)
        }
        try pack.write(writer.bytes)
        try pack.finish()
        bytes = packed
    }

    private static func encode(_ change: RevisionChange, into writer: inout ByteWriter) {
        writer.write(change.milliseconds)
        writer.write(UInt32(change.leases.count))
        for lease in change.leases {
            writer.write(lease.id.rawValue)
            writer.write(lease.ttlSeconds ?? revoked)
        }
        writer.write(UInt32(change.events.count))
        for event in change.events {
            writer.write(event.kind == .delete)
            writer.writeCounted(event.keyValue.key)
            guard event.kind == .put else { continue }
            writer.write(event.keyValue.createRevision.rawValue)
            writer.write(event.keyValue.version)
            writer.write(event.keyValue.lease.rawValue)
            writer.writeCounted(event.keyValue.value)
        }
    }

    fileprivate static func decode(
        _ bytes: Bytes, as name: SegmentName, path: String
    ) throws -> [RevisionChange] {
        var reader: ByteReader = ByteReader(bytes)
        let number: UInt8 = try reader.read()
        guard number == version else {
            throw SnapshotError.unknownVersion(path: path, offset: 0, version: UInt32(number))
        }
        let cluster: String = try reader.readText("cluster")
        let (first, last): (Int64, Int64) = (try reader.read(), try reader.read())
        guard cluster == name.cluster, first == name.first.rawValue, last == name.last.rawValue
        else {
            throw SnapshotError.damaged(
                path: path, offset: 0,
                reason: "repeats another segment: it holds revisions \(first) to \(last)"
                    + (cluster == name.cluster ? "" : " of another cluster"))
        }
        let changes: [RevisionChange] = try (first...last).lazy.map(Revision.init)
            .reduce(into: []) { $0.append(try decode($1, &reader)) }
        try reader.finish()
        return changes
    }

    private static func decode(
        _ revision: Revision, _ reader: inout ByteReader
    ) throws -> RevisionChange {
        var change: RevisionChange = RevisionChange(
            revision: revision, milliseconds: try reader.read(), leases: [], events: [])
        guard (0..<1 << 47).contains(change.milliseconds) else {
            throw DecodingError.invalid(field: "time", offset: reader.offset)
        }
        for _ in 0..<(try reader.readCount(minimumSize: 16)) {
            let (id, ttl): (Int64, Int64) = (try reader.read(), try reader.read())
            change.leases.append(
                LeaseChange(revision: revision, id: LeaseID(id), ttlSeconds: ttl < 0 ? nil : ttl))
        }
        for _ in 0..<(try reader.readCount(minimumSize: 5)) {
            let isDeletion: Bool = try reader.readFlag("kind")
            var saved: KeyValue = KeyValue(
                key: try reader.readCounted(), value: [], createRevision: .zero,
                modRevision: revision, version: 0, lease: .zero)
            if !isDeletion {
                saved.createRevision = Revision(try reader.read())
                saved.version = try reader.read()
                saved.lease = LeaseID(try reader.read())
                saved.value = try reader.readCounted()
            }
            change.events.append(Event(kind: isDeletion ? .delete : .put, keyValue: saved))
        }
        return change
    }
}

extension BackupStore {
    /// Safe to repeat after a failure whose outcome is unknown.
    package func put(_ segment: Segment) throws {
        let sink: any BackupSink = try create(segment.name.text, replaces: true)
        defer { sink.abort() }
        do {
            try sink.write(segment.bytes)
            try sink.finish()
        } catch {
            // The response to an earlier upload may have been lost, and a locked bucket refuses a second.
            guard localDisk == nil, (try? size(of: segment.name.text)) == segment.bytes.count else {
                throw error
            }
        }
    }

    /// Reads and verifies a segment as a whole.
    package func changes(
        in name: SegmentName, keys: BackupKeys, requiresEncryption: Bool = false
    ) throws -> [RevisionChange] {
        let path: String = path(of: name.text)
        var plain: Bytes = []
        var reader: PackReader = PackReader(path: path, keys: keys) { plain += $0 }
        try read(name.text, count: nil) { try reader.write($0) }
        try reader.finish()
        guard !requiresEncryption || reader.header?.isEncrypted == true else {
            throw SnapshotError.damaged(
                path: path, offset: 0, reason: "not encrypted, though its snapshot is")
        }
        do {
            return try Segment.decode(plain, as: name, path: path)
        } catch let error as DecodingError {
            throw SnapshotError.damaged(path: path, offset: 0, reason: "not a segment: \(error)")
        }
    }

    /// A cluster's segments that end at or after a revision, ordered by their last revision.
    package func segments(of cluster: String, from first: Revision = .zero) throws -> [SegmentName]
    {
        try list(SegmentName.directory(cluster), after: SegmentName.padded(first))
            .compactMap { SegmentName($0.name, cluster: cluster) }
            .sorted { ($0.last, $1.first) < ($1.last, $0.first) }
    }

    /// The scheduled snapshots of all clusters, the oldest first.
    package func scheduledSnapshots() throws -> [SnapshotName] {
        try list("", after: nil).compactMap { SnapshotName($0.name) }
            .sorted { ($0.milliseconds, $0.revision) < ($1.milliseconds, $1.revision) }
    }
}
