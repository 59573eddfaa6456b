internal import BackupArchive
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
        /// It has all data, but the claims of a pod as of different moments.
        case maybeInconsistent = "maybe-inconsistent"
        /// There is no record, as for the backups of earlier releases, or no key to read it.
        case unknown
    }

    package static let currentVersion: Int = 1
    fileprivate static let directory: String = "records"

    /// A record is stored twice, so that the loss of either file is noticed, and loses nothing.
    enum File: String, CaseIterable {
        // In the order of writing.
        case copy, record

        func path(of snapshot: SnapshotName) -> String {
            "\(BackupRecord.directory)/\(snapshot.text.dropLast("snapshot".count))\(rawValue)"
        }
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

    package var state: State {
        !gaps.isEmpty ? .partial : splitGroups.isEmpty ? .complete : .maybeInconsistent
    }

}

extension BackupStore {
    /// The snapshots that have a record, whether they still exist or not, each with the files of that record.
    func recordFiles() throws -> [(snapshot: SnapshotName, files: Set<BackupRecord.File>)] {
        let names: [String]
        do {
            names = try list(BackupRecord.directory, after: nil).map(\.name)
        } catch DiskError.notFound {
            return []
        }
        var found: [String: Set<BackupRecord.File>] = [:]
        for name in names {
            for file in BackupRecord.File.allCases where name.hasSuffix("." + file.rawValue) {
                found[name.dropLast(file.rawValue.count) + "snapshot", default: []].insert(file)
            }
        }
        return found.sorted { $0.key < $1.key }.compactMap { name, files in
            SnapshotName(name).map { ($0, files) }
        }
    }

    func recordedSnapshots() throws -> [SnapshotName] { try recordFiles().map(\.snapshot) }

    /// Nil if there is no such file.
    /// - Throws: `SnapshotError` for damage, and `ArchiveError` for a wrong key.
    func read(_ file: BackupRecord.File, of snapshot: SnapshotName, keys: BackupKeys) throws
        -> BackupRecord?
    {
        let name: String = file.path(of: snapshot)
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

    func save(_ given: BackupRecord, of snapshot: SnapshotName, keys: BackupKeys) throws {
        var record: BackupRecord = given
        record.hasCopy = true
        var stored: Bytes = []
        var writer = PackWriter(keys: keys, compresses: true) { stored += $0 }
        try writer.write(record.json.encoded)
        try writer.finish()
        for file in BackupRecord.File.allCases { try put(stored, as: file.path(of: snapshot)) }
    }

    func put(_ content: Bytes, as name: String) throws {
        let sink: any BackupSink = try create(name, replaces: true)
        defer { sink.abort() }
        if !content.isEmpty { try sink.write(content) }
        try sink.finish()
    }
}
