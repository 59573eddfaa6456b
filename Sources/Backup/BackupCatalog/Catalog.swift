package import BackupArchive
internal import BackupPlan
internal import HostSystem
package import Messages
internal import Primitives
internal import ResourceModel
internal import Storage

/// The backups of a location, as `keelson backup` lists and prunes them. It blocks.
package struct Catalog {
    private let store: any BackupStore
    private let timelines: [Timeline]
    private let names: [NamedBackup]

    private let ancestors: [String]
    private let keys: BackupKeys
    /// Describes the running cluster, whose pods stand in for those that an old record does not name.
    package var present: () -> BackupRecord? = { nil }

    /// - Parameters:
    ///   - cluster: nil for the backups of all clusters.
    ///   - ancestors: the clusters that it was restored from, whose backups are listed too.
    ///   - keys: without them, the state of an encrypted backup is unknown.
    package init(
        _ store: any BackupStore, cluster: String?, ancestors: [String] = [],
        keys: BackupKeys = BackupKeys()
    ) throws {
        self.store = store
        self.ancestors = ancestors
        self.keys = keys
        timelines = try Timeline.all(in: store).filter {
            $0.cluster == cluster ?? $0.cluster || ancestors.contains($0.cluster)
        }
        let snapshots: [SnapshotName] = timelines.flatMap(\.snapshots)
        names = try store.namedBackups().filter { snapshots.contains($0.snapshot) }
    }

    package func has(_ name: String) -> Bool { names.contains { $0.name == name } }

    /// The backups of a name, with their records. Only several clusters have several.
    package func named(_ name: String) throws -> KeelsonV1.SnapshotList {
        let snapshots: [SnapshotName] = names.filter { $0.name == name }.map(\.snapshot)
        return try described(
            snapshots.sorted { $0.milliseconds > $1.milliseconds }, withRecords: true)
    }

    /// With its record, if that can be read.
    package func newest() throws -> KeelsonV1.Snapshot? {
        let last: SnapshotName? = timelines.flatMap(\.snapshots).max {
            $0.milliseconds < $1.milliseconds
        }
        return try described(last.map { [$0] } ?? [], withRecords: true).items.first
    }

    private func described(_ snapshots: [SnapshotName], withRecords: Bool) throws
        -> KeelsonV1.SnapshotList
    {
        var list: KeelsonV1.SnapshotList = list(of: snapshots)
        let recorded: [SnapshotName] = try store.recordedSnapshots()
        var used: [KeelsonV1.RecordedClaim]?
        list.items = try list.items.map { given in
            var item: KeelsonV1.Snapshot = given
            var record: BackupRecord? = try SnapshotName(item.file).flatMap {
                recorded.contains($0) ? try readableRecord(of: $0) : nil
            }
            if record?.lacksGroups == true {
                used = used ?? present()?.claims.filter { $0.group != "" } ?? []
                record = record?.assumingGroups { namespace, name in
                    used?.first { $0.namespace == namespace && $0.name == name }?.group
                }
            }
            if let warnings = record?.warnings(), !warnings.isEmpty { item.warnings = warnings }
            item.state = (record?.state ?? .unknown).rawValue
            item.purpose = record?.purpose
            if let gaps = record?.gaps, !gaps.isEmpty { item.gaps = gaps }
            if withRecords { item.record = record }
            return item
        }
        return list
    }

    /// Damage is for `verify` to report.
    private func readableRecord(of snapshot: SnapshotName) throws -> BackupRecord? {
        do {
            return try BackupRecords(store, keys: keys).record(of: snapshot)
        } catch ArchiveError.wrongKey, ArchiveError.missingKey, is SnapshotError {
            return nil
        }
    }

    package func list() throws -> KeelsonV1.SnapshotList {
        var list: KeelsonV1.SnapshotList = try described(
            timelines.flatMap(\.snapshots), withRecords: false)
        list.ranges = timelines.filter { !ancestors.contains($0.cluster) }.flatMap { timeline in
            timeline.windows.filter { $0.first < $0.last }.map {
                KeelsonV1.TimeRange(
                    cluster: timeline.cluster, first: ArchiveTime.text($0.firstMilliseconds),
                    last: ArchiveTime.text($0.lastMilliseconds))
            }
        }
        return list
    }

    private func list(of snapshots: [SnapshotName]) -> KeelsonV1.SnapshotList {
        let items: [KeelsonV1.Snapshot] = snapshots.sorted { $0.milliseconds > $1.milliseconds }.map
        { snapshot in
            let named: NamedBackup? = names.first { $0.snapshot == snapshot }
            return KeelsonV1.Snapshot(
                time: ArchiveTime.text(snapshot.milliseconds), revision: snapshot.revision.rawValue,
                cluster: snapshot.cluster, file: snapshot.text, name: named?.name,
                expires: named.map { Timestamp.text(seconds: $0.expirySeconds) })
        }
        return KeelsonV1.SnapshotList(location: store.path(of: ""), items: items)
    }

    /// The request's names expire first, and then the retention is applied.
    /// - Returns: the snapshots that were removed.
    package func prune(_ request: KeelsonV1.PruneRequest, retention: BackupFolder.Retention?)
        throws -> KeelsonV1.SnapshotList
    {
        let own: [Timeline] = timelines.filter { !ancestors.contains($0.cluster) }
        guard own.count == 1, let timeline = own.first else {
            throw BackupError(
                description: own.isEmpty
                    ? "\(store.path(of: "")) has no backups of that cluster"
                    : "\(store.path(of: "")) has backups of several clusters: choose one with --from-cluster"
            )
        }
        if let unknown = request.names.first(where: { !names.map(\.name).contains($0) }) {
            throw BackupError(
                description: "no backup is named \(GoText.quoted(unknown)): see keelson backup list"
            )
        }
        let plan = RetentionPlan(
            timeline.snapshots.reversed().map(BackupFolder.Entry.init), segments: timeline.segments,
            retention ?? .init(count: nil, ageSecondsMax: nil),
            names: names.filter { !request.names.contains($0.name) },
            nowSeconds: HostClock.unixSeconds)
        if let newest = timeline.snapshots.last, !plan.snapshots.isEmpty {
            // Older snapshots go only if the newest reads back whole.
            guard try store.check(newest.text) != nil else {
                throw BackupError(
                    description: "nothing was removed: \(store.path(of: newest.text)) is damaged")
            }
        }
        if !request.dryRun {
            for name in names where request.names.contains(name.name) {
                try store.put([], as: NamedBackup.tombstone(of: name.snapshot))
                try store.remove([name.path])
            }
            try BackupRecords(store, keys: keys).repair(timeline.cluster)
            try plan.perform(in: store, orphans: try store.orphanedRecords(of: timeline.cluster))
        }
        return list(of: plan.snapshots.compactMap { SnapshotName($0.name) })
    }
}

extension BackupStore {
    /// The snapshots that someone else has deleted. The record of a named one stays with its name, for `verify` to report.
    func orphanedRecords(of cluster: String) throws -> [SnapshotName] {
        // A record is written after its snapshot, so it has to be listed before.
        let recorded: [SnapshotName] = try recordedSnapshots().filter { $0.cluster == cluster }
        guard !recorded.isEmpty else { return [] }
        let present: [SnapshotName] = try scheduledSnapshots()
        let lost: [SnapshotName] = recorded.filter { !present.contains($0) }
        guard !lost.isEmpty else { return [] }
        let named: [SnapshotName] = try namedBackups().filter {
            $0.expirySeconds > HostClock.unixSeconds
        }.map(\.snapshot)
        return lost.filter { !named.contains($0) }
    }
}

extension KeelsonV1.SnapshotList {
    /// The backup that `--to` names.
    package func only(_ name: String) throws -> KeelsonV1.Snapshot {
        let found: [KeelsonV1.Snapshot] = items.filter { $0.name == name }
        guard let first = found.first, Set(found.map(\.cluster)).count == 1 else {
            throw BackupError(
                description: found.isEmpty
                    ? "invalid --to \(GoText.quoted(name)): expected an RFC 3339 time, an age such as 10m, a revision such as r4711, or a name from keelson backup list"
                    : "several clusters have a backup named \(name): choose one with --from-cluster"
            )
        }
        return first
    }
}

extension BackupFolder.Entry {
    package init(_ snapshot: SnapshotName) {
        self.init(
            name: snapshot.text, state: .success(0), writtenSeconds: snapshot.milliseconds / 1_000)
    }
}
