internal import Primitives

/// What goes to a bucket is encrypted. Plain files need an explicit setting, except that a location which has them
/// already goes on getting them: stopping its backups, or giving it a key that nobody holds, would lose more.
package enum PlainFiles {
    private static let contents: String = "all Secrets, the cluster's CA key and all volumes"

    package static func needKey(in location: String, keys: BackupKeys, areAllowed: Bool) -> Bool {
        isBucketLocation(location) && keys.isEmpty && !areAllowed
    }

    /// For a command's flags.
    /// - Parameter flag: the one that allows plain files.
    package static func refusal(of location: String, flag: String = "--backup-encryption")
        -> ArchiveError
    {
        .failed(
            "backups in \(location) need an encryption key, since they hold \(contents). "
                + "Make one with: (umask 077; openssl rand -base64 32 > backup.key), keep a copy outside the cluster, "
                + "and give --encryption-key-file backup.key. For plain files, give \(flag) none")
    }

    /// For a location that has plain files without the setting.
    package static func exposure(of location: String) -> String {
        "the backups in \(location) are not encrypted: whoever can read them has \(contents), "
            + "and any credentials of the bucket that the cluster holds"
    }
}

extension BackupStore {
    /// Whether the newest snapshot of these clusters is there, and not encrypted.
    /// - Parameter clusters: nil for any.
    package func hasPlainBackups(of clusters: [String]? = nil) throws -> Bool {
        let snapshots: [SnapshotName] = try scheduledSnapshots()
        guard let newest = snapshots.last(where: { clusters?.contains($0.cluster) ?? true }) else {
            return false
        }
        let head: Bytes = try start(of: newest.text)
        return try !PackHeader.isPack(head) || !PackHeader(head, path: newest.text).isEncrypted
    }
}
