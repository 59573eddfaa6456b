package import BackupCatalog
package import EtcdServer
package import Messages
internal import Objects
internal import ResourceModel

extension Catalog {
    /// Applies the request's retention, or else that of the settings.
    package func prune(_ request: KeelsonV1.PruneRequest, otherwise settings: BackupSettings?)
        throws -> KeelsonV1.SnapshotList
    {
        let asked: BackupSettings? = request.retention.map { retention in
            BackupPolicy(
                BackupV1alpha1.BackupPolicy.with { $0.spec.retention = .init(retention) }.json
            ).settings
        }
        return try prune(request, retention: (asked ?? settings)?.retention)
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
