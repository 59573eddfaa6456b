package import Environment
package import Primitives
package import ReplicatedStore
internal import Storage
internal import StoreModel

/// Makes the data folder of a member of a new cluster from a backup (etcd's `snapshot restore`).
///
/// The store's part of it is built in a folder of its own and gets its name by one rename, so
/// that there is nothing or the whole, whenever the restore is interrupted. What an interrupted
/// one leaves, the next one removes. What a server keeps beside its store may be there already.
package struct StoreRestore {
    /// What a restore has made.
    package struct Report: Sendable, Equatable {
        /// The data folder.
        package var folder: String
        /// The new member.
        package var memberID: PeerID
        /// The new cluster.
        package var clusterID: UInt64
        /// What it begins with.
        package var content: RestoredContent
    }

    private let settings: StoreSettings
    private let restoration: Restoration
    private let disk: any Disk
    private let onFault: @Sendable (BackendError) -> Never
    private let target: String

    /// Prepares a restore.
    /// - Parameters:
    ///   - settings: name, data folder, token and initial cluster of the new member.
    ///   - onFault: told of a disk that may no longer be trusted, and must end the process.
    package init(
        _ restoration: Restoration, settings: StoreSettings, disk: any Disk,
        onFault: @escaping @Sendable (BackendError) -> Never
    ) {
        self.onFault = onFault
        self.restoration = restoration
        self.settings = settings
        self.disk = disk
        var path = settings.effectiveDataDirectory
        while path.count > 1, path.hasSuffix("/") { path.removeLast() }
        target = path
    }

    /// Does it, reading the backup once. The store gets its name only after all is verified.
    /// - Throws: `RestoreError`; the data folder's place is as it was.
    package func run() throws(RestoreError) -> Report {
        do {
            var record = try MemberRecord(forming: settings)
            let isNew = try !checkTarget()
            try disk.open(restoration.path, .reading).close()
            do {
                let content = try restore(&record)
                return Report(
                    folder: target, memberID: record.memberID, clusterID: record.clusterID,
                    content: content)
            } catch let error as RestoreError {
                throw error
            } catch {
                cleanUp(isNew: isNew)
                // If the backup is the cause, this throws it with file and offset.
                _ = try SnapshotFile.verify(
                    path: restoration.path, disk: disk, ending: restoration.ending)
                throw error
            }
        } catch {
            throw RestoreError(error)
        }
    }

    /// Where the store's folder is built.
    private var side: String { target + "/" + DataDirectory.restoringName }

    /// What a server keeps beside its store, what an interrupted restore has left, and what a disk
    /// of its own brings along.
    private static let harmlessNames: Set = [
        "pki", "kubeconfig", "node", DataDirectory.restoringName, "lost+found",
        "server.lock", "server.log", "server.log.1", "store.sock",
    ]

    /// What shows that a directory is a server's. Whatever else is in there is its operator's, such
    /// as an audit log or the old store under another name, and stays.
    private static let serverNames: Set = ["pki", "node", "cluster.json"]

    /// Whether the data folder is there, and empty as far as the store is concerned.
    private func checkTarget() throws -> Bool {
        guard disk.exists(target) else { return false }
        let names: [String]
        do throws(DiskError) {
            names = try disk.list(target)
        } catch {
            throw RestoreError.noFolder(path: target)
        }
        let isServers = !Self.serverNames.isDisjoint(with: names)
        if isServers, names.contains("member") { throw RestoreError.hasStore(path: target) }
        guard isServers || Self.harmlessNames.isSuperset(of: names) else {
            throw RestoreError.notEmpty(path: target)
        }
        return true
    }

    private func restore(_ record: inout MemberRecord) throws -> RestoredContent {
        let lock = try takeFreePlace()
        defer { lock.close() }
        let content = try build(&record)
        try disk.syncDirectory(side)
        try disk.rename(side + "/member", to: target + "/member")
        do throws(DiskError) {
            try disk.syncDirectory(target)
        } catch {
            // The first error is the one to tell; what goes back is removed with the folder.
            try? disk.rename(target + "/member", to: side + "/member")
            throw error
        }
        // The store is whole: only an empty folder would be left.
        try? disk.removeDirectory(side)
        return content
    }

    /// Other than etcd's: the backup counts too. So members that are restored from different
    /// backups, and old ones that come back, are of other clusters and refuse each other.
    private func clusterID(_ record: MemberRecord, _ summary: SnapshotSummary) -> UInt64 {
        var writer = ByteWriter()
        writer.write(record.clusterID)
        writer.write(restoration.revisionStep)
        writer.write(UInt8(restoration.compacts ? 1 : 0))
        writer.bytes += summary.sha256
        return Digest.sha256(writer.bytes).prefix(8).reduce(0) { $0 << 8 | UInt64($1) }
    }

    /// The same as `takePlace`, unless another restore has just finished: the store that it made is
    /// not ours to remove.
    private func takeFreePlace() throws -> any DiskFile {
        let place = Result<any DiskFile, any Error> { try takePlace() }
        guard disk.exists(target + "/member") else { return try place.get() }
        if case .success(let lock) = place {
            // Only an empty folder would be left.
            try? disk.removeDirectory(side)
            lock.close()
        }
        throw RestoreError.notEmpty(path: target)
    }

    /// Makes the side folder empty and holds it.
    private func takePlace() throws -> any DiskFile {
        try disk.createDirectory(side)
        let lock = try disk.open(side + "/lock", .createIfMissing)
        do throws(DiskError) {
            try lock.lock()
        } catch {
            lock.close()
            if case .locked = error { throw RestoreError.underWay(path: target) }
            throw error
        }
        try disk.removeDirectory(side + "/member")
        return lock
    }

    /// Removes what a restore that failed has made. Others may have the place by now, or a store in
    /// it: that is not ours to remove.
    private func cleanUp(isNew: Bool) {
        // The first error is the one to tell; the next restore removes what is left.
        guard let lock = try? takePlace() else { return }
        defer { lock.close() }
        // A folder that cannot be read stays.
        let isOurs = isNew && (try? disk.list(target)) == [DataDirectory.restoringName]
        // Only an empty folder would be left.
        try? disk.removeDirectory(isOurs ? target : side)
    }

    private func build(_ record: inout MemberRecord) throws -> RestoredContent {
        let folder = DataDirectory(disk: disk, root: side)
        try folder.prepare()
        var configuration = MemberConfiguration(
            id: record.memberID, clusterID: record.clusterID, directory: folder.memberPath,
            seed: 0)
        configuration.initialMembers = record.members
        configuration.segmentBytes = settings.segmentBytes
        let content = try Member.restore(
            restoration, configuration: configuration, disk: disk,
            backends: LMDBBackendProvider(
                directory: folder.backendPath, disk: disk, onFault: onFault)
        ) { summary in
            record.clusterID = clusterID(record, summary)
            return record.clusterID
        }
        try folder.write(record)
        return content
    }
}
