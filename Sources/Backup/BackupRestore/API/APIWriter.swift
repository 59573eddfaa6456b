internal import BackupPlan
internal import BackupVolumes
internal import Messages
internal import Primitives
internal import ResourceModel

/// Restores through an API, with the user's permissions. Admission applies, and new objects get new UIDs.
final class APIWriter: ObjectWriter {
    let api: any RestoreAPI
    let source: any SavedObjects
    let selection: RestoreSelection
    /// Objects that are back already, and only lack their owners.
    var restored: Set<ObjectName> = []
    /// Set for the objects of a backup, which may be another cluster's.
    var portability: Portability?
    /// How long to wait for a webhook that the restore itself may have to start; nil for ever.
    var webhookTimeout: Duration? = .zero
    var allowsDataLoss: Bool = false
    var filler: (any VolumeFiller)?
    /// Only what the plan has announced is replaced.
    var replaced: Set<ObjectName> = []
    /// The workloads whose pod template the last plan changes.
    var changedTemplates: Set<ObjectName> = []
    /// The server's responses to the writes.
    var written: [ObjectName: JSON] = [:]
    /// It is the same in each pass, so that a dependency is read back too.
    var outline: (outline: RestoreOutline, items: [APIRestoreRun.Item], others: [RestoreRecord])?

    init(_ source: any SavedObjects, _ selection: RestoreSelection, api: any RestoreAPI) {
        (self.source, self.selection, self.api) = (source, selection.resolved(in: source), api)
    }

    func run(_ pass: RestorePass, report: (RestoreRecord) -> Void) async throws {
        if case .plan = pass { (outline, replaced, changedTemplates) = (nil, [], []) }
        try await APIRestoreRun(self, pass).run(report: report)
    }

    var volumes: [KeelsonV1.RestoredVolume] { filler?.volumes ?? [] }

    func read(_ names: [ObjectName]) async throws -> [ObjectName: Bytes?] {
        try await APIObjects(api).read(names).mapValues { $0?.encoded }
    }
}
