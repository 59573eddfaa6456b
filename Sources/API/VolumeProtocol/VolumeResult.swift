/// How a node's work on a volume has ended. Programs decide by it, and the message beside it is only printed.
package enum VolumeResult: String, Sendable {
    /// A restore has used a backup, or a directory that the node had kept.
    case fromBackup, fromKept
    /// There was nothing to back up.
    case noDirectory
    /// A restore has found no backup.
    case noBackup
    case backupFailed, restoreFailed

    package var isFailedRestore: Bool { self == .noBackup || self == .restoreFailed }
}
