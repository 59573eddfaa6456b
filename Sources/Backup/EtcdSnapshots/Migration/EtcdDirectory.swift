internal import Environment
internal import FoundationEssentials
internal import Primitives
internal import Storage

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

    func log(from index: LogIndex) throws -> EtcdLog {
        try EtcdLog(directory: logPath, from: index, disk: disk)
    }
}
