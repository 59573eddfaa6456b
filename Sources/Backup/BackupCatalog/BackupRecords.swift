package import BackupArchive
internal import HostSystem
package import Messages
package import Primitives
internal import ResourceModel
internal import Storage

/// The records and names of a location, for those who write, keep or choose backups. It blocks.
package struct BackupRecords {
    let store: any BackupStore
    let keys: BackupKeys

    package init(_ store: any BackupStore, keys: BackupKeys = BackupKeys()) {
        (self.store, self.keys) = (store, keys)
    }

    /// Nil if the snapshot has none. The copy stands in for a record that is missing or damaged.
    /// - Throws: `SnapshotError` for damage, and `ArchiveError` for a wrong key.
    package func record(of snapshot: SnapshotName) throws -> BackupRecord? {
        do {
            if let record = try store.read(.record, of: snapshot, keys: keys) { return record }
        } catch let damage as SnapshotError {
            guard let copy = try store.read(.copy, of: snapshot, keys: keys) else { throw damage }
            return copy
        }
        return try store.read(.copy, of: snapshot, keys: keys)
    }

    /// The same for a backup that the catalog has listed.
    package func record(of backup: KeelsonV1.Snapshot) throws -> BackupRecord? {
        try SnapshotName(backup.file).flatMap(record(of:))
    }

    /// The last record of a cluster up to a revision.
    package func newest(of cluster: String?, through revision: Revision) throws -> BackupRecord? {
        try store.recordedSnapshots().filter { $0.cluster == cluster && $0.revision <= revision }
            .max { $0.milliseconds < $1.milliseconds }.flatMap(record(of:))
    }

    /// The clusters that have a backup of this name.
    package func clusters(withName name: String) throws -> [String] {
        try store.namedBackups().filter { $0.name == name }.map(\.snapshot.cluster)
    }

    /// Makes a snapshot a backup.
    /// - Parameter contents: nil for a store without a cluster, whose backups have no records.
    package func add(
        _ snapshot: SnapshotName, _ contents: BackupRecord?, purpose: BackupRecord.Purpose,
        name: (text: String, keepSeconds: Int64)?
    ) throws {
        let named: NamedBackup? = name.map {
            NamedBackup(
                $0.text, of: snapshot, expirySeconds: snapshot.milliseconds / 1_000 + $0.keepSeconds
            )
        }
        if var record = contents {
            record.version = BackupRecord.currentVersion
            record.purpose = purpose.rawValue
            record.time = ArchiveTime.text(snapshot.milliseconds)
            record.revision = snapshot.revision.rawValue
            record.cluster = snapshot.cluster
            (record.name, record.expirySeconds) = (named?.name, named?.expirySeconds)
            try store.save(record, of: snapshot, keys: keys)
        }
        if let named { try store.put([], as: named.path) }
    }

    /// What retention would remove. Named backups stay.
    /// - Parameter entries: newest first.
    package func plan(
        _ entries: [BackupFolder.Entry], segments: [SegmentName],
        _ retention: BackupFolder.Retention
    ) throws -> RetentionPlan {
        RetentionPlan(
            entries, segments: segments, retention, names: try store.namedBackups(),
            nowSeconds: HostClock.unixSeconds)
    }

    /// - Parameter cluster: also loses the records of its snapshots that someone else has deleted.
    package func perform(_ plan: RetentionPlan, tidying cluster: String? = nil) throws {
        try plan.perform(in: store, orphans: try cluster.map(store.orphanedRecords) ?? [])
        if let cluster { try repair(cluster) }
    }

    /// Writes the second file of each record that has only one. That needs no key.
    func repair(_ cluster: String) throws {
        for (snapshot, files) in try store.recordFiles()
        where snapshot.cluster == cluster && files.count == 1 {
            guard try store.size(of: snapshot.text) != nil else { continue }
            let (source, target): (BackupRecord.File, BackupRecord.File) =
                files == [.copy] ? (.copy, .record) : (.record, .copy)
            var content: Bytes = []
            try store.read(source.path(of: snapshot), count: nil) { content += $0 }
            try store.put(content, as: target.path(of: snapshot))
        }
    }

    /// The volume backups that named backups need, and the times of their snapshots.
    package func heldByNames(nowSeconds: Int64) throws -> (backups: [String], seconds: [Int64]) {
        let snapshots: [SnapshotName] = try store.namedBackups()
            .filter { $0.expirySeconds > nowSeconds }.map(\.snapshot)
        // Without a record that can be read, the time stands for it.
        return (
            snapshots.flatMap { (try? record(of: $0))?.claims.compactMap(\.backup) ?? [] },
            snapshots.map { $0.milliseconds / 1_000 }
        )
    }

    /// A scheduled backup whose data of a claim is gone for good is listed as partial from now on. A named one goes on
    /// failing `verify`, until its files are back or a person removes the name.
    /// - Parameter isLost: gets each entry, and the time of its backup in seconds.
    /// - Returns: the lost volume backups of those with a name.
    package func noteLosses(reason: String, isLost: (KeelsonV1.RecordedClaim, Int64) -> Bool) throws
        -> [String]
    {
        let named: [SnapshotName] = try store.namedBackups().map(\.snapshot)
        var awaited: [String] = []
        for snapshot in try store.recordedSnapshots() {
            // One that cannot be read is another cluster's, or is for `verify` to report.
            guard var record = try? record(of: snapshot),
                let index = record.claims.firstIndex(where: {
                    isLost($0, snapshot.milliseconds / 1_000)
                })
            else { continue }
            if named.contains(snapshot) {
                awaited += record.claims[index].backup.map { [$0] } ?? []
                continue
            }
            record.claims[index].backup = nil
            record.claims[index].missing = reason
            // In a bucket that forbids it, `verify` goes on reporting the loss.
            try? store.save(record, of: snapshot, keys: keys)
        }
        return awaited
    }
}
