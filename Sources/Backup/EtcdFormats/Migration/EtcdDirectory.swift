internal import Environment
internal import EtcdAPI
internal import FoundationEssentials
internal import JSONModel
internal import Primitives
internal import Raft
internal import Storage
internal import Wire

/// The data directory of an etcd member, which may be running. It is only read.
final class EtcdDirectory {
    let path: String
    let logPath: String
    private let disk: any Disk
    /// etcd's database, once etcd has stopped. Its lock keeps etcd from starting again meanwhile.
    private var held: (any DiskFile)?

    var databasePath: String { path + "/member/snap/db" }

    init(_ path: String, logPath: String?, disk: any Disk) throws {
        self.path = path
        self.logPath = logPath ?? path + "/member/wal"
        self.disk = disk
        _ = try disk.list(path)
        // An interrupted rollback may be between the old member directory and the new one.
        guard !disk.exists(path + "/.keelson-roll-back/revision") else { return }
        guard disk.exists(databasePath) else {
            throw EtcdFileError("\(path) is not a data directory of etcd: it has no member/snap/db")
        }
        guard disk.exists(self.logPath) else {
            throw EtcdFileError(
                "\(self.logPath) does not exist: name etcd's --wal-dir with --etcd-wal-dir")
        }
    }

    /// Throws if a path, which need not exist, lies in etcd's directories.
    func refuseInside(_ other: String) throws {
        func resolved(_ path: String) -> String {
            var url = URL(filePath: path).absoluteURL.standardized
            while !disk.exists(url.path) { url.deleteLastPathComponent() }
            return url.resolvingSymlinksInPath().path + "/"
        }
        for own in [path, logPath] where resolved(other).hasPrefix(resolved(own)) {
            throw EtcdFileError("\(other) is within etcd's \(own): choose a directory beside it")
        }
    }

    deinit { held?.close() }

    /// Whether etcd has stopped. From then on it cannot start until `release`.
    func holdIfStopped() throws -> Bool {
        guard held == nil else { return true }
        // A defragmentation releases the database's lock for a moment, but not the log's.
        for name in try EtcdLog.names(in: logPath, disk).reversed() {
            // etcd may just have removed an old file.
            guard let file = try? disk.open(logPath + "/" + name, .reading) else { continue }
            defer { file.close() }
            if (file as? PosixFile)?.isWriteLocked == true { return false }
        }
        let file: any DiskFile = try disk.open(databasePath, .reading)
        do throws(DiskError) {
            try file.lock()
        } catch {
            file.close()
            guard case .locked = error else { throw error }
            return false
        }
        held = file
        return true
    }

    /// Lets etcd start again.
    func release() {
        held?.close()
        held = nil
    }

    /// The database of the stopped etcd; see `EtcdDatabase.init`.
    func database(after known: Revision? = nil) throws -> EtcdDatabase {
        guard let held else { invariantBroken("etcd's database is read while etcd may write it") }
        let database = try EtcdDatabase(BoltFile(held, path: databasePath), after: known)
        guard
            try EtcdSnapshot.receivedIndexes(in: path, disk).allSatisfy({
                $0 <= database.consistentIndex
            })
        else {
            throw EtcdFileError(
                "etcd stopped while it installed a snapshot in \(path): start it again first")
        }
        return database
    }

    /// The members of the stopped etcd, as of the last entry in its database.
    func members(of database: EtcdDatabase) throws -> [WireMember] {
        let listed: [WireMember] = try database.members()
        guard try !database.decidesMembers() else { return listed }
        do {
            return try replayMembers(
                through: LogIndex(max(1, database.consistentIndex)), listed: listed)
        } catch {
            throw EtcdFileError(
                "cannot tell the cluster's members from \(path): \(error). Start etcd on it, and run this command while it serves"
            )
        }
    }

    private func replayMembers(through last: LogIndex, listed: [WireMember]) throws -> [WireMember]
    {
        let snapshot: (index: LogIndex, store: JSON)? = try raftSnapshot(through: last)
        var membership = try EtcdMembership(store: snapshot?.store, listed: listed)
        var applied: LogIndex = snapshot?.index ?? .zero
        var log: EtcdLog = try self.log(from: applied)
        var hasMore: Bool = true
        while hasMore, applied < last {
            hasMore = try log.read(isStopped: true)
            // Before the end of the log, an entry that is not committed may still be replaced.
            let settled: LogIndex = hasMore ? min(last, log.hardState.commitIndex) : last
            replay: while applied < settled, let entry = log[applied.next] {
                switch entry.content {
                case .membershipChange(let bytes): try membership.apply(confChange: bytes)
                case .snapshot: break replay
                case .request: break
                }
                applied = entry.id.index
            }
            let done: Int = log.entries.dropLast().prefix { $0.id.index < applied }.count
            log.entries = ArraySlice(Array(log.entries.dropFirst(done)))
        }
        guard applied == last else {
            throw EtcdFileError("neither a snapshot nor the log has entry \(applied.next)")
        }
        return membership.members
    }

    /// Whether keys of the v2 API are in the newest snapshot, or were written since.
    var hasVersion2Data: Bool {
        // The copy reports files that cannot be read.
        let snapshot: (index: LogIndex, store: JSON)? = try? raftSnapshot(through: LogIndex(.max))
        let root: JSON? = snapshot?.store["Root"]
        if root["Children"]["1"]["Children"].objectValue?.members.isEmpty == false { return true }
        guard var log = try? log(from: snapshot?.index ?? .zero) else { return false }
        while let hasMore = try? log.read(isStopped: false) {
            if log.entries.contains(where: \.writesVersion2Key) { return true }
            guard hasMore else { break }
            log.entries = ArraySlice(Array(log.entries.suffix(1_000)))
        }
        return false
    }

    /// The newest of the files `TERM-INDEX.snap` that has no later entry than this one.
    private func raftSnapshot(through last: LogIndex) throws -> (index: LogIndex, store: JSON)? {
        for name in try disk.list(path + "/member/snap").reversed() where name.hasSuffix(".snap") {
            guard let index = UInt64(name.dropFirst(17).prefix(16), radix: 16),
                index <= last.rawValue
            else { continue }
            let file: any DiskFile = try disk.open(path + "/member/snap/" + name, .reading)
            defer { file.close() }
            let record = try WireFields(
                decoding: ProtobufReader(file.read(at: 0, count: file.size())))
            guard UInt64(CRC32C.checksum(of: record[2])) == record.number(1),
                let snapshot = try record.message(2)
            else { throw EtcdFileError("the snapshot \(name) is damaged") }
            return (LogIndex(index), try JSON(parsing: snapshot[1]))
        }
        return nil
    }

    func log(from index: LogIndex) throws -> EtcdLog {
        try EtcdLog(directory: logPath, from: index, disk: disk)
    }
}
