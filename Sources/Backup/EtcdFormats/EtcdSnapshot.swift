package import Environment
internal import MVCC
package import Primitives
internal import Storage
package import StoreModel

/// etcd's snapshots and data directories, as a source of backups.
package enum EtcdSnapshot {
    static let hashBytes: Int = 32

    /// What is demanded of the SHA-256 at the end of a snapshot.
    package enum HashCheck: Sendable {
        case required
        case ifPresent
        case skipped
    }

    /// Whether a path is a bbolt file or a data directory of etcd, whole or not.
    package static func isEtcd(_ path: String, disk: any Disk) -> Bool {
        if disk.exists(path + "/member/snap/db") { return true }
        // What cannot be read is reported by whoever tries next.
        guard let file = try? disk.open(path, .reading) else { return false }
        defer { file.close() }
        guard (try? file.read(at: 0, count: 8)) != Bytes("keelsnap".utf8) else { return false }
        return [0, 4_096].contains { page in
            let magic: Bytes = (try? file.read(at: page + Bolt.headerBytes, count: 4)) ?? []
            return magic.count == 4 && magic.littleEndian(at: 0, 4) == Bolt.magic
        }
    }

    /// Writes what a snapshot or a stopped member's directory holds as a backup of Keelson. Equal
    /// content gives equal files. The source is only read.
    /// - Throws: `EtcdFileError`, `DiskError`; what `output` got is of no use then.
    package static func convert(
        _ source: String, disk: any Disk, hash check: HashCheck,
        start: (Revision) throws -> Void = { _ in }, to output: @escaping (Bytes) throws -> Void
    ) throws {
        let isDirectory: Bool = disk.exists(source + "/member/snap/db")
        let path: String = isDirectory ? source + "/member/snap/db" : source
        let file: any DiskFile = try disk.open(path, .reading)
        defer { file.close() }
        // etcd holds this lock while it runs. Snapshots are not locked: several may read one.
        if try !hasHash(file) {
            do throws(DiskError) { try file.lock() } catch {
                guard case .locked = error else { throw error }
                throw EtcdFileError("\(path) is in use: stop etcd, or use `etcdctl snapshot save`")
            }
        }
        if !isDirectory, try check == .required || (check == .ifPresent && hasHash(file)) {
            try checkHash(file, path)
        }
        let database: EtcdDatabase = try EtcdDatabase(BoltFile(file, path: path))
        if isDirectory { try checkLog(of: source, database.consistentIndex, disk) }
        try start(database.revision)
        let tables: BackendBatch = StateImport.batch(
            revision: database.revision, compactRevision: database.compactRevision,
            leases: database.leases, auth: database.auth)
        try ImportView(tables) { try database.visitHistory($0) }.stream(to: output)
    }

    /// Writes a backup of a store without history or leases.
    /// - Parameter keyValues: visits its keys, each of a revision of its own and in that order.
    package static func stream(
        revision: Revision, keyValues: @escaping ((KeyValue) throws -> Void) throws -> Void,
        to output: @escaping (Bytes) throws -> Void
    ) throws {
        let tables: BackendBatch = StateImport.batch(
            revision: revision, compactRevision: revision, leases: [], auth: AuthState())
        try ImportView(tables) { visit in try keyValues { try visit($0, 0) } }.stream(to: output)
    }

    private static func hasHash(_ file: any DiskFile) throws -> Bool {
        try file.size() % 512 == hashBytes
    }

    static func checkHash(_ file: any DiskFile, _ path: String) throws {
        let size: Int = try file.size()
        guard try hasHash(file) else {
            throw EtcdFileError(
                path, offset: size,
                "it does not end with a hash. It is cut off, or was copied from a data directory: "
                    + "name that directory, or use --skip-hash-check")
        }
        let end: Int = size - hashBytes
        guard try hash(of: file, count: end) == file.read(at: end, count: hashBytes) else {
            throw EtcdFileError(path, offset: end, "the bytes before it do not match this SHA-256")
        }
    }

    static func hash(of file: any DiskFile, count: Int) throws -> Bytes {
        var digest: Digest = Digest()
        for offset in stride(from: 0, to: count, by: 1 << 20) {
            digest.update(try file.read(at: offset, count: min(1 << 20, count - offset)))
        }
        return digest.finalized()
    }

    /// The last entries of the databases that a leader sent, and that etcd has not put in place yet.
    static func receivedIndexes(in directory: String, _ disk: any Disk) throws -> [UInt64] {
        try disk.list(directory + "/member/snap").filter { $0.hasSuffix(".snap.db") }
            .compactMap { UInt64($0.prefix(16), radix: 16) }
    }

    private static func checkLog(of directory: String, _ index: UInt64, _ disk: any Disk) throws {
        let advice: String = "Start etcd on it, run `etcdctl snapshot save FILE`, and use that file"
        guard disk.exists(directory + "/member/wal") else {
            throw EtcdFileError(
                "\(directory) has no member/wal, so its database may lack the last changes. \(advice)"
            )
        }
        let received: [UInt64] = try receivedIndexes(in: directory, disk)
        let logged: UInt64? = try EtcdLog.lastChange(
            after: index, in: directory + "/member/wal", disk: disk)
        guard let last = (received + [logged ?? 0]).max(), last > index else { return }
        throw EtcdFileError(
            "the log of \(directory) is ahead of its database (entry \(last), database at "
                + "\(index)), so writes would be lost. \(advice)")
    }
}

/// Another store's content as the tables of a backend, for `SnapshotFile.stream`, which scans each once.
///
/// SAFETY: the buffers that are handed out belong to arrays that outlive the call.
private final class ImportView: BackendView {
    typealias History = ((KeyValue, _ sub: Int32) throws -> Void) throws -> Void

    private let history: History
    private var tables: [BackendTable: [Bytes: Bytes]] = [:]
    /// Why a scan ended early.
    private var failure: (any Error)?

    private struct Stopped: Error {}

    init(_ batch: BackendBatch, history: @escaping History) {
        self.history = history
        for case .put(let table, let key, let value) in batch.operations {
            tables[table, default: [:]][key] = value
        }
    }

    func stream(to output: @escaping (Bytes) throws -> Void) throws {
        try SnapshotFile.stream(view: self, header: [], to: output)
        if let failure { throw failure }
    }

    func scan(
        _ table: BackendTable, from: Bytes, to: Bytes?,
        _ body: (_ key: UnsafeRawBufferPointer, _ value: UnsafeRawBufferPointer) -> Bool
    ) {
        invariant(from.isEmpty && to == nil, "an import is scanned whole")
        func emit(_ entry: (key: Bytes, value: Bytes)?) throws {
            guard let entry else { return }
            let goesOn: Bool = unsafe entry.key.withUnsafeBytes { key in
                unsafe entry.value.withUnsafeBytes { unsafe body(key, $0) }
            }
            guard goesOn else { throw Stopped() }
        }
        do {
            let entries: [Bytes: Bytes] = tables[table] ?? [:]
            try entries.sorted { $0.key.lexicographicallyPrecedes($1.key) }.forEach(emit)
            guard table == .records else { return }
            var blocks: StateImport = StateImport()
            try history { try emit(blocks.add($0, sub: $1)) }
            try emit(blocks.takeBlock())
        } catch {
            failure = failure ?? error
        }
    }

    func read<Result>(
        _ table: BackendTable, key: Bytes, _ body: (UnsafeRawBufferPointer) -> Result
    ) -> Result? {
        invariantBroken("an import is only scanned")
    }

    func count(_ table: BackendTable) -> Int {
        invariantBroken("an import is only scanned")
    }
}
