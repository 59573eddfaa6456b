internal import Environment
internal import Primitives
internal import ReplicatedStore
internal import Storage
internal import Transport

/// A snapshot in etcd's format. A bbolt file begins with what is known only at its end, so it is
/// made in a temporary directory, from a snapshot of our own.
struct EtcdExport: Sendable {
    private static let sumBytes: Int = 32

    let directory: String
    let convert: @Sendable (_ from: String, _ to: String) throws -> Void

    /// As `BackendCaretaker.streamBackup`: the sum at the end comes by itself. Blocks.
    func stream(
        _ caretaker: BackendCaretaker, start: (Int) -> Void, to output: (Bytes) throws -> Void
    ) throws {
        let disk: PosixDisk = PosixDisk()
        try disk.createDirectory(directory)
        // The next start removes what is left.
        defer { try? disk.removeDirectory(directory) }
        _ = try caretaker.writeBackup(to: directory + "/own")
        try convert(directory + "/own", directory + "/etcd")
        try disk.remove(directory + "/own")
        let file: any DiskFile = try disk.open(directory + "/etcd", .reading)
        defer { file.close() }
        let end: Int = try file.size() - Self.sumBytes
        start(end + Self.sumBytes)
        for offset in stride(from: 0, to: end, by: SnapshotParts.partBytes) {
            try output(file.read(at: offset, count: min(SnapshotParts.partBytes, end - offset)))
        }
        try output(file.read(at: end, count: Self.sumBytes))
    }
}

extension StoreNode {
    var exportDirectory: String { folder.memberPath + "/export" }

    /// Nil if the call gets Keelson's format, which Keelson's own commands ask for.
    func export(for call: GRPCCall) -> EtcdExport? {
        guard settings.sendsEtcdSnapshots, call.metadata("keelson-snapshot-format") != "keelson",
            let exportSnapshot
        else { return nil }
        return EtcdExport(
            directory: exportDirectory + "/\(UInt64.random(in: 0...UInt64.max))",
            convert: exportSnapshot)
    }
}
