/// Which members of a store write backups.
package enum BackupWriters: Sendable {
    /// Each member takes its own snapshots and, under continuous backup, archives every change.
    case everyMember
    /// Each member takes its own snapshots, but only the leader archives changes, since the directory may be shared.
    case leaderArchives
    /// The leader does both, for the whole cluster.
    case leader
}
