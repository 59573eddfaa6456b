package import BackupArchive
internal import BackupPolicies
package import Backups
package import EtcdServer
package import Messages
internal import Objects
internal import Primitives
internal import ResourceModel

/// The backups of a location, as `keelson backup` lists and prunes them. It blocks.
package struct BackupCatalog {
    private let store: any BackupStore
    private let timelines: [Timeline]
    private let names: [NamedBackup]

    /// - Parameter cluster: nil for the backups of all clusters.
    package init(_ store: any BackupStore, cluster: String?) throws {
        self.store = store
        timelines = try Timeline.all(in: store).filter { $0.cluster == cluster ?? $0.cluster }
        let snapshots: [SnapshotName] = timelines.flatMap(\.snapshots)
        names = try store.namedBackups().filter { snapshots.contains($0.snapshot) }
    }

    package var list: KeelsonV1.SnapshotList {
        var list: KeelsonV1.SnapshotList = list(of: timelines.flatMap(\.snapshots))
        list.ranges = timelines.flatMap { timeline in
            timeline.windows.filter { $0.first < $0.last }.map {
                KeelsonV1.TimeRange(
                    cluster: timeline.cluster, first: ArchiveTime.text($0.firstMilliseconds),
                    last: ArchiveTime.text($0.lastMilliseconds))
            }
        }
        return list
    }

    func list(of snapshots: [SnapshotName]) -> KeelsonV1.SnapshotList {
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

    /// The request's names expire first, and then its retention, or else the given one, is applied.
    /// - Returns: the snapshots that were removed.
    package func prune(_ request: KeelsonV1.PruneRequest, otherwise settings: BackupSettings?)
        throws -> KeelsonV1.SnapshotList
    {
        guard timelines.count == 1, let timeline = timelines.first else {
            throw BackupError(
                description: timelines.isEmpty
                    ? "\(store.path(of: "")) has no backups of that cluster"
                    : "\(store.path(of: "")) has backups of several clusters: choose one with --from-cluster"
            )
        }
        if let unknown = request.names.first(where: { !names.map(\.name).contains($0) }) {
            throw BackupError(
                description: "no backup is named \(GoText.quoted(unknown)): see keelson backup list"
            )
        }
        let asked: BackupSettings? = request.retention.map { retention in
            BackupPolicy(
                BackupV1alpha1.BackupPolicy.with { $0.spec.retention = .init(retention) }.json
            ).settings
        }
        let plan = RetentionPlan(
            timeline.snapshots.reversed().map(BackupFolder.Entry.init), segments: timeline.segments,
            (asked ?? settings)?.retention ?? .init(count: nil, ageSecondsMax: nil),
            names: names.filter { !request.names.contains($0.name) },
            nowSeconds: BackupService.now / 1_000)
        if let newest = timeline.snapshots.last, !plan.snapshots.isEmpty {
            // Older snapshots go only if the newest reads back whole.
            guard try store.check(newest.text) != nil else {
                throw BackupError(
                    description: "nothing was removed: \(store.path(of: newest.text)) is damaged")
            }
        }
        if !request.dryRun {
            try store.remove(names.filter { request.names.contains($0.name) }.map(\.path))
            try plan.perform(in: store)
        }
        return list(of: plan.snapshots.compactMap { SnapshotName($0.name) })
    }
}

extension BackupFolder.Entry {
    init(_ snapshot: SnapshotName) {
        self.init(
            name: snapshot.text, state: .success(0), writtenSeconds: snapshot.milliseconds / 1_000)
    }
}

extension BackupSettings {
    package var retention: BackupFolder.Retention {
        var retention = BackupFolder.Retention(
            count: count, ageSecondsMax: ageNanosecondsMax.map { $0 / 1_000_000_000 })
        retention.daily = daily
        retention.weekly = weekly
        retention.monthly = monthly
        return retention
    }
}
