package import BackupPlan
package import ObjectHistory
package import VolumeProtocol

/// The command's side of a restore: it shows the plan, asks, and prints progress.
package struct RestoreConsole {
    package struct Preview {
        package let records: [RestoreRecord]
        /// Nil for a source without a moment.
        package let state: DatedRevision?
        /// The backups that claims get on their own, without their objects.
        package let backups: [ObjectName: VolumeBackup]
        /// What the plan ends with.
        package let remarks: [String]
        package let changesAnything: Bool
    }

    package enum Event {
        case savedPoint(path: String)
        case wrote(RestoreRecord)
        case wroteAll([RestoreRecord])
        /// A volume that is backed up before or after the restore.
        case saving(ObjectName, activity: String), saved(ObjectName, message: String)
        /// What the restore waits for.
        case waiting(String)
        case volumeRestored(ObjectName, message: String), volumeFailed(ObjectName, reason: String)
        /// No pod uses the claim yet.
        case volumeDeferred(ObjectName)
        case workloadReady(ObjectName)
        /// They have not become ready. An error has said so.
        case unready([ObjectName])
        case note(String), warning(String)
        /// The restore goes on, and the command has to fail.
        case error(String)
    }

    /// Throws to refuse the plan.
    package var review: (Preview) throws -> Void
    package var confirm: () -> Bool = { false }
    /// Runs once the plan is accepted.
    package var prepare: () async throws -> Void = {}
    package var show: (Event) -> Void

    package init(review: @escaping (Preview) throws -> Void, show: @escaping (Event) -> Void) {
        (self.review, self.show) = (review, show)
    }
}
