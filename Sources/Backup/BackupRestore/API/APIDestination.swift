package import BackupPlan
package import BackupVolumes
package import Messages
package import Primitives
internal import ResourceModel

/// Restores through an API, with the user's permissions. Admission applies, and new objects get new UIDs.
package final class APIDestination: RestoreDestination {
    let api: any RestoreAPI
    let source: any SavedObjects
    let selection: RestoreSelection
    /// Objects that are back already, and only lack their owners.
    package var restored: Set<ObjectName> = []
    /// Set for the objects of a backup, which may be another cluster's.
    package var portability: Portability?
    /// How long to wait for a webhook that the restore itself may have to start; nil for ever.
    package var webhookTimeout: Duration? = .zero
    package var allowsDataLoss: Bool = false
    package var filler: (any VolumeFiller)?
    /// Only what the plan has announced is replaced.
    var replaced: Set<ObjectName> = []
    /// The workloads whose pod template the last plan changes.
    package internal(set) var changedTemplates: Set<ObjectName> = []
    /// The server's responses to the writes.
    var written: [ObjectName: JSON] = [:]
    /// It is the same in each pass, so that a dependency is read back too.
    var outline: (outline: RestoreOutline, items: [APIRestoreRun.Item], others: [RestoreRecord])?

    package init(_ source: any SavedObjects, _ selection: RestoreSelection, api: any RestoreAPI) {
        (self.source, self.selection, self.api) = (source, selection.resolved(in: source), api)
    }

    package func run(_ pass: RestorePass, report: (RestoreRecord) -> Void) async throws {
        if case .plan = pass { (outline, replaced, changedTemplates) = (nil, [], []) }
        try await APIRestoreRun(self, pass).run(report: report)
    }

    package var volumes: [KeelsonV1.RestoredVolume] { filler?.volumes ?? [] }

    package func backUp(_ claim: ObjectName, isRestorePoint: Bool) throws -> String? {
        throw BackupError(description: "the Kubernetes API has no volume backups")
    }

    package func read(_ names: [ObjectName]) async throws -> [ObjectName: Bytes?] {
        try await APIObjects(api).read(names).mapValues { $0?.encoded }
    }
}
