/// What a server with the embedded store does with its data directory when it starts.
package enum Startup: Equatable, Sendable {
    /// Forms a new cluster with an empty store.
    case found
    /// Opens the store that is there.
    case resume(FinishedRestore)
    /// Becomes a member of the cluster of `--join`.
    case join
    /// The same, after moving aside a store whose cluster was restored elsewhere.
    case rejoin
    /// Replaces the store by that of `--restore-from`.
    case restore
    /// Goes on with a restore that a crash has cut short.
    case finishRestore
    case refuse(Refusal)

    /// What becomes of the record of a restore that has ended.
    package enum FinishedRestore: Equatable, Sendable {
        case absent
        /// A service manager repeats the flag at every start, which must not restore again.
        case ignoreFlag
        case forget
    }

    package enum Refusal: Equatable, Sendable {
        case agentDirectory
        case otherCluster
        /// Under its old identity the member could vote twice, and alone it would be an empty cluster.
        case missingStore
        /// Rejoining would remove the record that keeps the flag from restoring again.
        case supersededRestore
        /// A rehearsal must neither replace a store nor share a CA.
        case usedDirectory
    }

    /// What is in the data directory.
    package struct Directory: Sendable {
        package var hasStore: Bool
        /// It has joined a cluster, was joined, or was restored.
        package var hasMembership: Bool
        package var isOfAgent: Bool
        package var hasCA: Bool
        /// The flags of the restore that made the store.
        package var restore: (request: String, isFinished: Bool)?

        package init(
            hasStore: Bool = false, hasMembership: Bool = false, isOfAgent: Bool = false,
            hasCA: Bool = false,
            restore: (request: String, isFinished: Bool)? = nil
        ) {
            (self.hasStore, self.hasMembership) = (hasStore, hasMembership)
            (self.isOfAgent, self.hasCA, self.restore) = (isOfAgent, hasCA, restore)
        }
    }

    /// What `--join` leads to.
    package enum JoinTarget: Sendable {
        /// Any server but the next kind, also one that does not answer.
        case server
        /// One of this cluster that was restored later, without this member.
        case successor

        /// - Parameters:
        ///   - restoreTime: that server's; 0 if it was never restored.
        ///   - known: the last restore that this data directory has followed.
        ///   - hasThisMember: whether that server's cluster lists this one.
        package init(restoreTime: Int64, known: Int64, hasThisMember: Bool) {
            self = restoreTime > known && !hasThisMember ? .successor : .server
        }
    }

    /// - Parameter restore: the flags of `--restore-from`.
    package init(
        _ directory: Directory, join: JoinTarget?, restore: String?, isRehearsal: Bool = false
    ) {
        if let restore, restore != directory.restore?.request {
            let isUsed: Bool = isRehearsal && (directory.hasStore || directory.hasCA)
            self =
                directory.isOfAgent
                ? .refuse(.agentDirectory) : isUsed ? .refuse(.usedDirectory) : .restore
        } else if directory.restore?.isFinished == false {
            self = .finishRestore
        } else if !directory.hasStore {
            self = join != nil ? .join : directory.hasMembership ? .refuse(.missingStore) : .found
        } else if join == .successor {
            self = restore == nil ? .rejoin : .refuse(.supersededRestore)
        } else if join != nil, !directory.hasMembership {
            self = .refuse(.otherCluster)
        } else {
            self = .resume(
                directory.restore == nil ? .absent : restore == nil ? .forget : .ignoreFlag)
        }
    }
}

extension Startup.Refusal {
    /// With the remedy.
    package func message(about directory: String) -> String {
        switch self {
        case .agentDirectory: "\(directory) is an agent's: restore with another --data-dir"
        case .otherCluster:
            "\(directory) already holds another cluster: join with an empty --data-dir"
        case .missingStore:
            "the store in \(directory) is missing: restore a backup with --restore-from, or run "
                + "keelson node remove at another server and start this one with --join"
        case .usedDirectory:
            "\(directory) already holds a cluster: rehearse with an empty --data-dir"
        case .supersededRestore:
            "the cluster was restored again at another server: remove --restore-from to join it"
        }
    }
}
