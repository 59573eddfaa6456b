package import BackupArchive
internal import HostSystem
internal import Messages
internal import Storage

/// Checks that the snapshots, records and names of a location agree. Each of these files is vouched for by another,
/// so the loss of any one shows. It writes nothing, and blocks.
package struct CatalogCheck {
    /// The cluster writes and removes the files of a backup one after the other.
    private static let settlingTime: Duration = .seconds(2)

    private let store: any BackupStore
    private let keys: BackupKeys
    private let names: [NamedBackup]

    package init(_ store: any BackupStore, keys: BackupKeys) throws {
        (self.store, self.keys) = (store, keys)
        names = try store.namedBackups().filter { $0.expirySeconds > HostClock.unixSeconds }
    }

    /// Nil for a scheduled backup.
    package func name(of snapshot: SnapshotName) -> String? {
        names.first { $0.snapshot == snapshot }?.name
    }

    /// What is missing or damaged, each with its remedy.
    package func problems(where isWanted: (SnapshotName) -> Bool) throws -> [String] {
        let first: [String] = try look(isWanted)
        guard !first.isEmpty else { return [] }
        Standard.pause(Self.settlingTime)
        return try CatalogCheck(store, keys: keys).look(isWanted).filter(first.contains)
    }

    private func look(_ isWanted: (SnapshotName) -> Bool) throws -> [String] {
        let recorded: [(snapshot: SnapshotName, files: Set<BackupRecord.File>)] =
            try store.recordFiles().filter { isWanted($0.snapshot) }
        let present: [SnapshotName] = try store.scheduledSnapshots()
        var problems: [String] = names.filter {
            isWanted($0.snapshot) && !present.contains($0.snapshot)
        }
        .map { "the backup \($0.name) is lost: \(store.path(of: $0.snapshot.text)) is missing" }
        for (snapshot, files) in recorded {
            if present.contains(snapshot) {
                problems += try faults(of: snapshot, files)
            } else if name(of: snapshot) == nil {
                problems.append(
                    "\(store.path(of: snapshot.text)) is missing. Put it back, or run: keelson backup prune"
                )
            }
        }
        return problems
    }

    private func faults(of snapshot: SnapshotName, _ files: Set<BackupRecord.File>) throws
        -> [String]
    {
        var problems: [String] = []
        var record: BackupRecord?
        for file in BackupRecord.File.allCases where files.contains(file) {
            do {
                record = try store.read(file, of: snapshot, keys: keys) ?? record
            } catch let damage as SnapshotError {
                problems.append(
                    "\(damage)"
                        + (files.count > 1 ? ". Delete it, and run: keelson backup prune" : ""))
            } catch ArchiveError.wrongKey, ArchiveError.missingKey {
                // The check of the snapshot reports that.
            }
        }
        for file in BackupRecord.File.allCases
        where !files.contains(file) && (file == .record || record?.hasCopy == true) {
            problems.append(
                "\(store.path(of: file.path(of: snapshot))) is missing. To write it again from its twin, run: keelson backup prune"
            )
        }
        if let text = record?.name, let expiry = record?.expirySeconds,
            expiry > HostClock.unixSeconds, name(of: snapshot) == nil,
            try store.size(of: NamedBackup.tombstone(of: snapshot)) == nil
        {
            let index: String = NamedBackup(text, of: snapshot, expirySeconds: expiry).path
            problems.append(
                "the backup \(text) has lost its name, so retention may remove it: \(store.path(of: index)) is missing. Create it again as an empty file"
            )
        }
        return problems
    }
}
