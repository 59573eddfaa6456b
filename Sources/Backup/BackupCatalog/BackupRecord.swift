package import BackupArchive
internal import Environment
package import Messages
internal import Primitives
internal import ResourceModel
internal import Storage

/// Exactly what a backup holds (docs/internals/formats/backup-archive.md).
package typealias BackupRecord = KeelsonV1.BackupRecord

extension BackupRecord {
    package enum Purpose: String, Sendable {
        case scheduled, named, beforeUpgrade, beforeRestore, beforePrune, beforeCommit
    }

    package enum State: String, Sendable {
        case complete, partial
        /// There is no record, as for the backups of earlier releases, or no key to read it.
        case unknown
    }

    package static let currentVersion: Int = 1
    fileprivate static let directory: String = "records"

    package static func path(of snapshot: SnapshotName) -> String {
        "\(directory)/\(snapshot.text.dropLast(".snapshot".count)).record"
    }

    /// What it should hold and does not, each with the reason.
    package var gaps: [String] {
        claims.filter { !$0.isExempt }.compactMap { claim in
            claim.missing.map { "claim \(claim.namespace)/\(claim.name): \($0)" }
        }
            + files.filter { !$0.isExempt }.compactMap { file in
                file.missing.map { "\(file.name): \($0)" }
            }
    }

    package var state: State { gaps.isEmpty ? .complete : .partial }

}

extension BackupStore {
    /// The snapshots that have a record, whether they still exist or not.
    package func recordedSnapshots() throws -> [SnapshotName] {
        do {
            return try list(BackupRecord.directory, after: nil).compactMap {
                $0.name.hasSuffix(".record")
                    ? SnapshotName($0.name.dropLast("record".count) + "snapshot") : nil
            }
        } catch DiskError.notFound {
            return []
        }
    }

    /// Nil if the snapshot has none.
    /// - Throws: `SnapshotError` for damage, and `ArchiveError` for a wrong key.
    package func record(of snapshot: SnapshotName, keys: BackupKeys) throws -> BackupRecord? {
        let name: String = BackupRecord.path(of: snapshot)
        var content: Bytes = []
        var reader = PackReader(path: path(of: name), keys: keys) { content += $0 }
        do {
            try read(name, count: nil) { try reader.write($0) }
        } catch DiskError.notFound {
            return nil
        }
        try reader.finish()
        let record = BackupRecord((try? JSON(parsing: content)) ?? .null)
        guard record.cluster == snapshot.cluster, record.revision == snapshot.revision.rawValue
        else {
            throw SnapshotError.damaged(
                path: path(of: name), offset: 0, reason: "not the record of its snapshot")
        }
        guard record.version == BackupRecord.currentVersion else {
            throw ArchiveError.failed("\(path(of: name)) needs a newer Keelson")
        }
        return record
    }

    package func save(_ record: BackupRecord, of snapshot: SnapshotName, keys: BackupKeys) throws {
        let sink: any BackupSink = try create(BackupRecord.path(of: snapshot), replaces: true)
        defer { sink.abort() }
        var writer = PackWriter(keys: keys, compresses: true, output: sink.write)
        try writer.write(record.json.encoded)
        try writer.finish()
        try sink.finish()
    }
}
