package import Environment
internal import FoundationEssentials
internal import Glibc
package import Primitives
package import Raft
internal import ReplicatedStore
internal import Storage
package import StoreModel

/// What a member that moves in from etcd remembers of the move (docs/internals/formats/member-folder.md).
package struct MigrationRecord: Codable, Sendable, Equatable {
    package var clusterID: UInt64
    package var memberID: UInt64
    /// The copy of etcd's database includes all changes of members, users and alarms up to this entry.
    package var copiedIndex: UInt64
    /// The keys were compared with etcd's as of this revision.
    package var comparedRevision: Int64
    /// See `StateMachine.compactsLastDeletions`.
    package var compactsLastDeletions: Bool
    /// etcd's database and its fingerprint when etcd had stopped; nil until then.
    package var database: String?
    package var fingerprint: UInt32?

    package init(
        clusterID: UInt64, memberID: UInt64, copiedIndex: UInt64, comparedRevision: Int64,
        compactsLastDeletions: Bool
    ) {
        self.clusterID = clusterID
        self.memberID = memberID
        self.copiedIndex = copiedIndex
        self.comparedRevision = comparedRevision
        self.compactsLastDeletions = compactsLastDeletions
    }

    /// A checksum of the meta pages of a bbolt file, which change with each start of etcd.
    package static func fingerprint(of database: String, disk: any Disk) throws(DiskError) -> UInt32
    {
        let file: any DiskFile = try disk.open(database, .reading)
        defer { file.close() }
        return CRC32C.checksum(of: try file.read(at: 0, count: 128 << 10))
    }
}

/// The data directory of a member while `keelson migrate` fills it.
///
/// The member is built in `.migrating/member`, and gets its name by one rename. `.migrating` stays
/// until the store's first start, so a repeated command knows that it may take the member back.
package final class MigrationDirectory {
    static let name: String = ".migrating"
    private static let asidePrefix: String = "rolled-back-"
    /// How many times, 10 ms apart, a store looks for the answer to its request.
    private static let checkPollsMax: Int = 1_000

    private let disk: any Disk
    private let root: String
    private var lock: (any DiskFile)?

    package init(_ root: String, disk: any Disk) {
        self.root = root
        self.disk = disk
    }

    deinit { lock?.close() }

    /// Where the member is built, and where the migration may keep other files.
    package var workPath: String { root + "/" + Self.name }
    /// A store that cannot read etcd's database creates this file. The migration removes it if etcd has not run since the copy.
    private var requestPath: String { workPath + "/check" }
    private var draft: DataDirectory { DataDirectory(disk: disk, root: workPath) }
    private var published: DataDirectory { DataDirectory(disk: disk, root: root) }

    /// Whether the directory has a member that a migration may not touch any more.
    package var isInUse: Bool { disk.exists(published.memberPath) && !disk.exists(workPath) }
    package var hasDiverged: Bool { disk.exists(published.divergedPath) }
    /// Whether the member may have acknowledged writes that etcd lacks.
    package var hasKnownLeader: Bool {
        disk.exists(published.electedPath) || isInUse && published.origin != .etcd
    }
    /// Whether a store has the member open.
    package var isServed: Bool {
        guard let file = try? disk.open(published.memberPath + "/lock", .reading) else {
            return false
        }
        defer { file.close() }
        return (try? file.lock()) == nil
    }

    /// Nil until a copy has been compared with etcd.
    package func record() throws -> MigrationRecord? {
        let paths: [String] = [published, draft].map { $0.memberPath + "/migration.json" }
        guard let path = paths.first(where: disk.exists) else { return nil }
        let file: any DiskFile = try disk.open(path, .reading)
        defer { file.close() }
        do {
            return try JSONDecoder().decode(
                MigrationRecord.self, from: Data(file.read(at: 0, count: 1 << 20)))
        } catch let error as Swift.DecodingError {
            throw FolderError.damaged("\(path) is damaged: \(error)")
        }
    }

    package func write(_ record: MigrationRecord) throws {
        try draft.replace(
            draft.memberPath + "/migration.json",
            with: String(decoding: JSONEncoder().encode(record), as: UTF8.self))
    }

    /// - Returns: false if another process holds the directory.
    private func takeLock() throws -> Bool {
        let file: any DiskFile = try disk.open(workPath + "/lock", .createIfMissing)
        do throws(DiskError) {
            try file.lock()
        } catch {
            file.close()
            guard case .locked = error else { throw error }
            return false
        }
        lock = file
        return true
    }

    private func releaseLock() {
        lock?.close()
        lock = nil
    }

    // MARK: The migration's side

    /// Takes the directory, and takes back a member that no store has started on.
    package func open() throws {
        let others: [String] = try disk.exists(root) ? disk.list(root) : []
        guard
            others.contains(Self.name)
                || others.allSatisfy({ $0 == "lost+found" || $0.hasPrefix(Self.asidePrefix) })
        else {
            throw FolderError.damaged(
                "\(root) is not empty: the member needs a new or empty data directory")
        }
        if !others.contains(Self.name) { try disk.createDirectory(workPath) }
        guard try takeLock() else {
            throw FolderError.damaged("another migration to \(root) is in progress")
        }
        if disk.exists(published.memberPath) {
            guard try record()?.fingerprint != nil, !disk.exists(draft.memberPath) else {
                throw FolderError.damaged("\(root) already has a member that no migration has made")
            }
            try disk.rename(published.memberPath, to: draft.memberPath)
            try disk.syncDirectory(root)
        }
        try disk.createDirectory(draft.memberPath)
    }

    /// Throws the draft away.
    package func discard() throws {
        // Without its record, what a crash leaves of the rest is not resumed.
        let record: String = draft.memberPath + "/migration.json"
        if disk.exists(record) {
            try disk.remove(record)
            try disk.syncDirectory(draft.memberPath)
        }
        try disk.removeDirectory(draft.memberPath)
        try disk.createDirectory(draft.memberPath)
    }

    package func backends(onFault: @escaping @Sendable (BackendError) -> Never)
        -> any BackendProvider
    {
        LMDBBackendProvider(directory: draft.backendPath, disk: disk, onFault: onFault)
    }

    /// The backend of a member that a store has run on, and that has stopped.
    package func servedBackend(onFault: @escaping @Sendable (BackendError) -> Never) throws
        -> any Backend
    {
        try LMDBBackendProvider(directory: published.backendPath, disk: disk, onFault: onFault)
            .open()
    }

    /// Empties the directory for another migration. A member that may have taken writes is kept.
    /// - Returns: where it is kept.
    package func setAside() throws -> String? {
        guard disk.exists(root) else { return nil }
        guard !disk.exists(workPath) || lock != nil || (try? takeLock()) == true else {
            throw FolderError.damaged("another migration to \(root) is in progress")
        }
        defer { releaseLock() }
        var number: Int = 1
        while disk.exists("\(root)/\(Self.asidePrefix)\(number)") { number += 1 }
        let aside: String = "\(root)/\(Self.asidePrefix)\(number)"
        let isKept: Bool = hasKnownLeader
        if disk.exists(published.memberPath) { try disk.rename(published.memberPath, to: aside) }
        for path in (isKept ? [] : [aside]) + [workPath, root + "/fixtures"] where disk.exists(path)
        {
            try disk.removeDirectory(path)
        }
        try disk.syncDirectory(root)
        return isKept ? aside : nil
    }

    /// Gives the draft, whose backend is complete, its log and identity, and lets a store start on it.
    /// - Parameter prepare: is called with `workPath` while all files are still in there.
    package func publish(
        _ record: MigrationRecord, members: [(PeerID, MemberAttributes)], base: EntryID,
        entries: [Entry],
        hardState: HardState, prepare: (String) throws -> Void
    ) throws {
        let id = PeerID(record.memberID)
        let configuration = MemberConfiguration(
            id: id, clusterID: record.clusterID, directory: draft.memberPath, seed: 0)
        try disk.removeDirectory(configuration.logDirectory)
        try Member.beginLog(
            behind: base, entries: entries, hardState: hardState, configuration, disk)
        try draft.write(
            MemberRecord(
                clusterID: record.clusterID, memberID: id,
                name: members.first { $0.0 == id }?.1.name ?? "",
                token: StoreSettings().clusterToken, hasJoined: false, members: members))
        try write(record)
        try prepare(workPath)
        try disk.rename(draft.memberPath, to: published.memberPath)
        try disk.syncDirectory(root)
        releaseLock()
    }

    /// Runs a check of etcd's database, and passes a good result on to a store that has asked for it.
    package func answerStore(_ isCurrent: () throws -> Bool) throws -> Bool {
        // The check must be later than the request.
        let isAsked: Bool = disk.exists(requestPath)
        guard try isCurrent() else { return false }
        // If this fails, the store refuses to start.
        if isAsked { try? disk.remove(requestPath) }
        return true
    }

    // MARK: The store's side

    /// Blocks while a migration holds the directory. `onWait` is called once if it does.
    package func waitUntilFree(onWait: () -> Void) {
        var hasWaited: Bool = false
        // The start reports a lock that cannot be opened.
        while disk.exists(workPath), (try? takeLock()) == false {
            if !hasWaited { onWait() }
            hasWaited = true
            usleep(20_000)
        }
        releaseLock()
    }

    /// Ends the migration at the store's first start. At every start it refuses a member whose etcd
    /// has run again, since that may have acknowledged writes.
    /// - Returns: etcd's database, if a later start may not read it.
    func claim(walDirectory: String) throws -> String? {
        let waiver: String = "delete \(published.memberPath)/migration.json"
        guard disk.exists(workPath) else {
            let unread: (path: String, error: DiskError)? = try refuseStaleCopy(
                remedy: "to keep etcd's data, move \(root) away and run `keelson migrate` again; "
                    + "to keep the store's, \(waiver)")
            // etcd's directory is deleted some time after a move.
            if case .notFound? = unread?.error { return nil }
            return unread?.path
        }
        guard disk.exists(published.memberPath) else {
            throw FolderError.unfinishedMigration(path: root)
        }
        if let unread = try refuseStaleCopy(remedy: "run `keelson migrate` again"),
            try !askMigration()
        {
            throw FolderError.damaged(
                "cannot check that etcd has not run since \(root) was copied, because the store cannot read \(unread.path): "
                    + "run `keelson migrate` again, and start the store while that command waits. "
                    + "If etcd's directory is gone for good, \(waiver)")
        }
        defer { releaseLock() }
        guard try takeLock(), disk.exists(published.memberPath) else {
            throw FolderError.unfinishedMigration(path: root)
        }
        try published.refuseEtcdLog(
            in: walDirectory,
            remedy: ", which stays for the way back: name another --wal-dir, or none")
        try disk.removeDirectory(workPath)
        try disk.syncDirectory(root)
        return nil
    }

    /// - Returns: whether a running migration has confirmed that the copy is current.
    private func askMigration() throws -> Bool {
        try disk.open(requestPath, .createIfMissing).close()
        for _ in 0..<Self.checkPollsMax where disk.exists(requestPath) { usleep(10_000) }
        return !disk.exists(requestPath)
    }

    /// - Returns: etcd's database if it cannot be read, as by a store in a container or of another user.
    private func refuseStaleCopy(remedy: String) throws -> (path: String, error: DiskError)? {
        guard let record = try record(), let database = record.database else { return nil }
        do throws(DiskError) {
            let fingerprint: UInt32 = try MigrationRecord.fingerprint(of: database, disk: disk)
            if fingerprint == record.fingerprint { return nil }
        } catch {
            return (database, error)
        }
        throw FolderError.damaged(
            "etcd has run on \(database) since \(root) was copied from it: \(remedy)")
    }
}
