package import Environment
internal import FoundationEssentials
package import Primitives
internal import Storage

/// A temporary file without a name, so that decrypted data does not outlive the process. Its space
/// is freed with the last reference, not by `close`.
package final class ScratchFile: DiskFile {
    /// `$TMPDIR`, or else /var/tmp: /tmp is often in memory.
    package static var directory: String {
        let given: String = ProcessInfo.processInfo.environment["TMPDIR"] ?? ""
        guard given.isEmpty else { return given }
        return FileManager.default.isWritableFile(atPath: "/var/tmp") ? "/var/tmp" : "/tmp"
    }

    /// What messages call it.
    package let path: String
    private let file: any DiskFile
    private var end: Int = 0

    package init(calling path: String) throws(DiskError) {
        self.path = path
        let disk: PosixDisk = PosixDisk()
        let real: String = "\(Self.directory)/keelson-\(UUID().uuidString)"
        file = try disk.open(real, .new)
        try disk.remove(real)
    }

    /// Returns the offset of the bytes.
    @discardableResult
    package func append(_ bytes: Bytes) throws(DiskError) -> Int {
        try file.write(bytes, at: end)
        end += bytes.count
        return end - bytes.count
    }

    package func size() throws(DiskError) -> Int { try file.size() }
    package func preallocate(size: Int) throws(DiskError) { try file.preallocate(size: size) }
    package func truncate(to size: Int) throws(DiskError) { try file.truncate(to: size) }
    package func sync() throws(DiskError) { try file.sync() }
    package func lock() throws(DiskError) { try file.lock() }
    package func close() {}

    package func read(at offset: Int, count: Int) throws(DiskError) -> Bytes {
        try file.read(at: offset, count: count)
    }

    package func write(_ bytes: Bytes, at offset: Int) throws(DiskError) {
        try file.write(bytes, at: offset)
    }
}

/// This machine's disk, on which reading the `path` of a scratch file or a pack opens that.
final class ScratchDisk: Disk {
    private let file: any DiskFile
    private let disk: PosixDisk = PosixDisk()

    init(_ file: any DiskFile) {
        self.file = file
    }

    func open(_ path: String, _ mode: OpenMode) throws(DiskError) -> any DiskFile {
        path == file.path && mode == .reading ? file : try disk.open(path, mode)
    }

    func createDirectory(_ path: String) throws(DiskError) { try disk.createDirectory(path) }
    func list(_ path: String) throws(DiskError) -> [String] { try disk.list(path) }
    func exists(_ path: String) -> Bool { path == file.path || disk.exists(path) }
    func remove(_ path: String) throws(DiskError) { try disk.remove(path) }
    func removeDirectory(_ path: String) throws(DiskError) { try disk.removeDirectory(path) }
    func syncDirectory(_ path: String) throws(DiskError) { try disk.syncDirectory(path) }

    func rename(_ path: String, to newPath: String) throws(DiskError) {
        try disk.rename(path, to: newPath)
    }
}
