internal import Environment
internal import Glibc
internal import Primitives

/// The folder of one member: `DATA_DIR/member` with the identity file, and beside it what the
/// engine keeps (docs/internals/formats/member-folder.md).
struct DataDirectory {
    /// The folder in which a restore builds `member`.
    static let restoringName = ".restoring"

    let disk: any Disk
    /// What the operator named.
    let root: String

    /// The engine's folder.
    var memberPath: String { root + "/member" }
    /// The backend's folder.
    var backendPath: String { memberPath + "/backend" }
    private var identityPath: String { memberPath + "/identity" }

    /// Makes the folder where it is missing and refuses one that is not ours.
    func prepare() throws {
        if hasEtcdFiles, !disk.exists(identityPath) { throw FolderError.foreign(path: root) }
        // An empty store in the place of the one that was to come would end all that runs.
        if disk.exists(root + "/" + Self.restoringName), !disk.exists(memberPath) {
            throw FolderError.unfinishedRestore(path: root)
        }
        try disk.createDirectory(memberPath)
    }

    private var hasEtcdFiles: Bool {
        disk.exists(memberPath + "/snap/.") || disk.exists(memberPath + "/wal")
    }

    /// Whether any user of the machine may write into the directory.
    var isWorldWritable: Bool {
        [root, memberPath].contains { (mode(of: $0) ?? 0) & 0o002 != 0 }
    }

    /// Puts a plain file where etcd needs its `snap` directory, so that etcd stops instead of
    /// serving an empty store. What an etcd has left here before is moved aside, not deleted.
    /// - Returns: where that is now; nil if there was nothing.
    @discardableResult
    func lockOutEtcd() throws -> String? {
        var aside: String?
        if hasEtcdFiles { aside = try moveEtcdFilesAside() }
        guard !disk.exists(memberPath + "/snap") else { return aside }
        try disk.open(memberPath + "/snap", .createIfMissing).close()
        try disk.syncDirectory(memberPath)
        return aside
    }

    private func moveEtcdFilesAside() throws -> String {
        // A running etcd holds this lock.
        let database: String = memberPath + "/snap/db"
        let file: (any DiskFile)? = disk.exists(database) ? try disk.open(database, .existing) : nil
        defer { file?.close() }
        try file?.lock()
        var number: Int = 1
        while disk.exists("\(root)/etcd-leftover-\(number)") { number += 1 }
        let aside: String = "\(root)/etcd-leftover-\(number)"
        try disk.createDirectory(aside + "/member")
        for name in ["/wal", "/snap"] where disk.exists(memberPath + name + "/.") {
            try disk.rename(memberPath + name, to: aside + "/member" + name)
        }
        try disk.syncDirectory(aside + "/member")
        return aside
    }

    // SAFETY: `stat` fills the structure that is passed to it.
    private func mode(of path: String) -> UInt32? {
        var facts = stat()
        guard unsafe stat(path, &facts) == 0 else { return nil }
        return facts.st_mode
    }

    /// Who the member is; nil at its first start.
    func readRecord() throws -> MemberRecord? {
        guard disk.exists(identityPath) else {
            for name in ["log", "backend"] where disk.exists(memberPath + "/" + name) {
                throw FolderError.incomplete(path: memberPath)
            }
            return nil
        }
        let file = try disk.open(identityPath, .existing)
        defer { file.close() }
        let bytes = try file.read(at: 0, count: try file.size())
        guard let text = String(validating: bytes, as: UTF8.self) else {
            throw FolderError.damaged("\(identityPath) is not valid UTF-8")
        }
        do throws(FolderError) {
            return try MemberRecord(decoding: text)
        } catch .damaged(let problem) {
            throw FolderError.damaged("\(identityPath) \(problem)")
        } catch {
            throw error
        }
    }

    /// This file exists once the member has found that its history differs from the majority's.
    var divergedPath: String { memberPath + "/diverged" }

    /// This file exists if the member has founded a cluster of several members without any data.
    var foundedPath: String { memberPath + "/founded" }
    /// This file exists once a migrated member has known a leader.
    var electedPath: String { memberPath + "/elected" }

    var origin: MemberOrigin? {
        disk.exists(memberPath + "/migration.json")
            ? .etcd : disk.exists(foundedPath) ? .empty : nil
    }

    /// Throws if the member has stopped for good.
    func refuseDiverged() throws {
        guard disk.exists(divergedPath) else { return }
        let file: any DiskFile = try disk.open(divergedPath, .reading)
        defer { file.close() }
        let reason = String(decoding: try file.read(at: 0, count: 4_096), as: UTF8.self)
        throw reason.isEmpty ? StartError.diverged(memberPath) : .other(reason)
    }

    /// Whether the member was removed from its cluster.
    var isRemoved: Bool { disk.exists(memberPath + "/removed") }

    /// Remembers that the member was removed: its identifier is never used again.
    func markRemoved() throws {
        try disk.open(memberPath + "/removed", .createIfMissing).close()
        try disk.syncDirectory(memberPath)
    }

    /// Remembers who the member is, in one durable step.
    func write(_ record: MemberRecord) throws {
        try lockOutEtcd()
        try replace(identityPath, with: record.encoded)
    }

    /// Writes a file of the member's directory in one durable step.
    func replace(_ path: String, with text: String) throws {
        let partPath = path + ".part"
        if disk.exists(partPath) { try disk.remove(partPath) }
        let file = try disk.open(partPath, .new)
        do {
            defer { file.close() }
            try file.write(Bytes(text.utf8), at: 0)
            try file.sync()
        }
        try disk.rename(partPath, to: path)
        try disk.syncDirectory(memberPath)
        try disk.syncDirectory(root)
    }
}
