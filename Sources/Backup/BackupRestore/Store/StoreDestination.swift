package import BackupPlan
package import BackupVolumes
package import Messages
package import Primitives
internal import ResourceModel
package import StoreModel

/// Restores straight into a store. Objects keep their UIDs, and no admission runs.
package final class StoreDestination: RestoreDestination {
    private let source: any SavedObjects
    private let selection: RestoreSelection
    private let store: any KeyValueClient
    private let overwritesVolumes: Bool
    /// Those of the last pass.
    package var restores: VolumeRestores?

    package var volumes: [KeelsonV1.RestoredVolume] { restores?.awaited ?? [] }

    package init(
        _ source: any SavedObjects, _ selection: RestoreSelection, store: any KeyValueClient,
        overwritesVolumes: Bool
    ) {
        (self.source, self.selection, self.store) = (source, selection, store)
        self.overwritesVolumes = overwritesVolumes
    }

    package func run(_ pass: RestorePass, report: (RestoreRecord) -> Void) async throws {
        var run: StoreRestoreRun = StoreRestoreRun(
            source, selection, store: store, overwritesVolumes: overwritesVolumes,
            isDryRun: pass != .write)
        try await run.run(report: report)
        restores = run.volumes
    }

    package func backUp(_ claim: ObjectName, isRestorePoint: Bool) async throws -> String? {
        try await VolumeRequest.backUp(
            claimAt: claim.key, isRestorePoint: isRestorePoint, in: store)
    }

    package func read(_ names: [ObjectName]) async throws -> [ObjectName: Bytes?] {
        var found: [ObjectName: Bytes?] = [:]
        for name in names {
            let request: RangeRequest = RangeRequest(KeyRange(key: Bytes(name.key.utf8)))
            found[name] = .some(
                try await store.range(request, isSerializable: false).answer.keyValues.first?.value)
        }
        return found
    }
}
