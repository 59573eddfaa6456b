internal import BackupPlan
internal import BackupVolumes
internal import Messages
internal import Primitives
internal import ResourceModel
internal import StoreModel

/// Restores straight into a store. Objects keep their UIDs, and no admission runs.
final class StoreWriter: ObjectWriter {
    private let source: any SavedObjects
    private let selection: RestoreSelection
    private let store: any KeyValueClient
    private let overwritesVolumes: Bool
    private(set) var volumes: [KeelsonV1.RestoredVolume] = []

    init(
        _ source: any SavedObjects, _ selection: RestoreSelection, store: any KeyValueClient,
        overwritesVolumes: Bool
    ) {
        (self.source, self.selection, self.store) = (source, selection, store)
        self.overwritesVolumes = overwritesVolumes
    }

    func run(_ pass: RestorePass, report: (RestoreRecord) -> Void) async throws {
        var run: StoreRestoreRun = StoreRestoreRun(
            source, selection, store: store, overwritesVolumes: overwritesVolumes,
            isDryRun: pass != .write)
        try await run.run(report: report)
        volumes = run.volumes.awaited
    }

    func read(_ names: [ObjectName]) async throws -> [ObjectName: Bytes?] {
        var found: [ObjectName: Bytes?] = [:]
        for name in names {
            let request: RangeRequest = RangeRequest(KeyRange(key: Bytes(name.key.utf8)))
            found[name] = .some(
                try await store.range(request, isSerializable: false).answer.keyValues.first?.value)
        }
        return found
    }
}
