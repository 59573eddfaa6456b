internal import BackupArchive
package import BackupPlan
package import Messages
internal import ResourceModel
internal import VolumeProtocol

extension RestorePoint {
    /// Whether a name may be that of a restore point, which the location does not list.
    package static func mayBeNamed(_ name: String) -> Bool {
        name.hasPrefix("before-restore-") || name.contains(pruneInfix)
    }

    /// The name of what a ManifestSet has saved before it pruned.
    package static func name(ofPrune number: Int, by set: String) -> String {
        "\(set)\(pruneInfix)\(number)"
    }

    private static let pruneInfix: String = "-before-prune-"

    /// What it holds. A point stores only the times of its volume backups, so the rest comes from the location.
    /// - Parameter backups: lists those of a claim.
    package func record(
        _ purpose: BackupRecord.Purpose, describe: (any Error) -> String,
        backups: (ObjectName) throws -> KeelsonV1.BackupList
    ) -> BackupRecord {
        var record = BackupRecord(purpose: purpose.rawValue)
        record.time = ArchiveTime.text(milliseconds)
        record.claims = volumes.sorted { $0.key.key < $1.key.key }.map { name, time in
            var claim = KeelsonV1.RecordedClaim(namespace: name.namespace ?? "", name: name.name)
            do {
                let list: KeelsonV1.BackupList = try backups(name)
                let seconds: Int64? = list.undoGoal(ofPointAt: time).seconds
                claim.backup = list.items.last { VolumeBackup(name: $0)?.seconds == seconds }
                if claim.backup == nil { claim.missing = "its backup is no longer in the location" }
            } catch {
                claim.missing = describe(error)
            }
            return claim
        }
        return record
    }
}

extension KeelsonV1.BackupList {
    /// The data that undoes a restore: the final backup of its restore point, or else that of the point itself.
    package func undoGoal(ofPointAt time: String) -> DataGoal {
        var goal = DataGoal(
            seconds: SafetyMark.undoSeconds(
                ofPoint: Timestamp.seconds(time) ?? 0,
                safetyMarks.compactMap(SafetyMark.init(name:))))
        goal.isExact = true
        return goal
    }
}
