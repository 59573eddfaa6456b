package import BackupArchive
package import BackupPlan
package import Messages
package import ObjectHistory

/// What a command asks of a restore.
package struct RestoreSpec {
    package enum Source {
        /// The cluster's own history, or else that of its recorder.
        case history(Moment)
        /// What `--from` has named. A nil moment is its newest state.
        case backup(SavedState, Moment?)
        case restorePoint(SavedState, path: String)
        /// Objects that the command has read itself.
        case objects(any SavedObjects)
        /// The data of one claim, or one path of it. A nil moment is its last backup.
        case claim(ObjectName, Moment?, path: String?)
    }

    package let source: Source
    package var selection = RestoreSelection()
    package var options = RestoreMachine.Options()
    /// The backup that the user has named, with its record.
    package var named: KeelsonV1.Snapshot?
    package var toNamespace: String?
    package var prunes: Bool = false
    package var overwritesVolumes: Bool = false
    /// The kinds of the workloads that are waited for, together with pods; empty to wait for neither.
    package var workloadKinds: Set<String> = []
    /// False ends the wait for a volume as soon as its node is not ready.
    package var awaitsNodes: Bool = true
    /// For volumes, workloads and webhooks; nil for no limit.
    package var timeout: Duration?
    /// On a stock Kubernetes, that of the pods which fill claims.
    package var image: String?
    /// Whether those pods' progress is left out.
    package var isQuiet: Bool = false
    /// They encrypt the restore point.
    package var keys = BackupKeys()

    package init(_ source: Source) { self.source = source }

    var awaitsWorkloads: Bool { !workloadKinds.isEmpty }
}

/// The objects of a backup at one moment.
package struct SavedState {
    let objects: any SavedObjects
    let state: DatedRevision
    let keys: BackupKeys
    /// Where its volume backups are; nil for a single snapshot.
    let location: String?
    /// An object that it lacks is known to be newer only if it was created in this second or later.
    let newSinceSeconds: Int64?

    package init(
        _ objects: any SavedObjects, at state: DatedRevision, keys: BackupKeys, location: String?,
        newSinceSeconds: Int64?
    ) {
        (self.objects, self.state, self.keys) = (objects, state, keys)
        (self.location, self.newSinceSeconds) = (location, newSinceSeconds)
    }
}
