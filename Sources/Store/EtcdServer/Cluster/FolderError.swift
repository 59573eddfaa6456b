/// Why a member's folder cannot be used.
package enum FolderError: Error, Equatable, Sendable, CustomStringConvertible {
    /// The identity file is not as it must be.
    case damaged(String)
    /// A later version of this program made it.
    case newer(Int)
    /// etcd itself made it.
    case foreign(path: String)
    /// A restore into it has begun and not ended.
    case unfinishedRestore(path: String)
    /// A move from etcd into it has begun and not ended.
    case unfinishedMigration(path: String)
    /// Files are there without an identity file.
    case incomplete(path: String)

    /// For the operator.
    package var description: String {
        switch self {
        case .damaged(let problem): problem
        case .newer(let version):
            "the data directory has layout version \(version), made by a later version of keelson; this "
                + "one reads up to \(MemberRecord.layoutVersion)"
        case .unfinishedRestore(let path):
            "a restore into \(path) has not finished: run `keelson snapshot restore` again, or"
                + " remove \(path)/\(DataDirectory.restoringName) to begin with an empty store"
        case .unfinishedMigration(let path):
            "the move from etcd into \(path) has not finished: run `keelson migrate` again, and follow what it says"
        case .foreign(let path):
            "\(path) was made by etcd, which keeps its data in another format: convert it with "
                + "`keelson migrate \(path) --data-dir NEW` or `keelson snapshot restore \(path) --data-dir NEW`, "
                + "and start with --data-dir NEW"
        case .incomplete(let path):
            "\(path) has store files but no identity file, so their member is unknown"
        }
    }
}
