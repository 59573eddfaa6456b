package import Environment
package import Primitives
internal import Storage

package final class DirectoryStore: BackupStore {
    private let root: String
    private let disk: any Disk
    private let writtenSeconds: (String) -> Int64?

    /// - Parameters:
    ///   - root: empty if names are paths.
    ///   - writtenSeconds: a file's modification time; nil for what is not a regular file.
    package init(_ root: String, disk: any Disk, writtenSeconds: @escaping (String) -> Int64?) {
        self.root = root
        self.disk = disk
        self.writtenSeconds = writtenSeconds
    }

    package convenience init(_ root: String) {
        self.init(root, disk: PosixDisk(), writtenSeconds: PosixDisk.writtenSeconds)
    }

    package var localDisk: (any Disk)? { disk }

    package func path(of name: String) -> String {
        root.isEmpty || name.isEmpty || root.hasSuffix("/") ? root + name : root + "/" + name
    }

    package func list(_ directory: String, after: String?) throws -> [StoredFile] {
        let place: String = path(of: directory)
        guard directory.isEmpty || disk.exists(place) else { return [] }
        return try disk.list(place).compactMap { name in
            guard name > after ?? "", !name.hasSuffix(".part") else { return nil }
            let file: String = path(of: directory.isEmpty ? name : directory + "/" + name)
            return writtenSeconds(file).map { StoredFile(name: name, writtenSeconds: $0) }
        }
    }

    package func size(of name: String) throws -> Int? {
        guard disk.exists(path(of: name)) else { return nil }
        let file: any DiskFile = try disk.open(path(of: name), .reading)
        defer { file.close() }
        return try file.size()
    }

    package func read(
        _ name: String, count: Int?, to output: @escaping (Bytes) throws -> Void
    ) throws {
        let file: any DiskFile = try disk.open(path(of: name), .reading)
        defer { file.close() }
        var offset: Int = 0
        while offset < count ?? .max {
            let piece: Bytes = try file.read(
                at: offset, count: min(256 << 10, (count ?? .max) - offset))
            guard !piece.isEmpty else { return }
            offset += piece.count
            try output(piece)
        }
    }

    package func create(_ name: String, replaces: Bool) throws -> any BackupSink {
        let file: String = path(of: name)
        // Only below the root: a root that has vanished may be a disk that is not mounted.
        if !root.isEmpty, BytePath(name).hasSlash, disk.exists(root) {
            try disk.createDirectory(PosixPath.parent(of: file))
        }
        return try FileSink(path: file, replaces: replaces)
    }

    package func remove(_ names: [String]) throws {
        for name in names {
            do {
                try disk.remove(path(of: name))
            } catch {
                guard error == .notFound(path: path(of: name)) else { throw error }
            }
        }
        for parent in Set(names.map { PosixPath.parent(of: path(of: $0)) }) {
            try disk.syncDirectory(parent)
        }
    }

    /// Removes what killed writers have left of files that `isOurs` accepts.
    package func removeLeftovers(in directory: String, isOurs: (String) -> Bool) throws {
        let place: String = path(of: directory)
        guard disk.exists(place) else { return }
        for name in try disk.list(place)
        where name.hasSuffix(".part") && isOurs(String(name.dropLast(".part".count))) {
            // A writer that is alive holds the lock.
            guard let file = try? PosixDisk().openLocked(place + "/" + name) else { continue }
            defer { file.close() }
            try disk.remove(place + "/" + name)
        }
    }
}

/// Writes `PATH.part` under a lock, and renames it when it is complete.
private final class FileSink: BackupSink {
    /// Syncing everything at the end would hold up the disk for the store's log.
    private static let syncBytes: Int = 512 << 10

    private let path: String
    private let replaces: Bool
    private let disk: PosixDisk = PosixDisk()
    private let file: any DiskFile
    private var writtenBytes: Int = 0
    private var syncedBytes: Int = 0
    /// After the rename, a file named `.part` is another writer's.
    private var ownsPart: Bool = true

    init(path: String, replaces: Bool) throws {
        self.path = path
        self.replaces = replaces
        try Self.checkPlace(path, replaces)
        do {
            file = try PosixDisk().openLocked(path + ".part")
        } catch DiskError.locked {
            throw ArchiveError.failed("\(path) is being written by another process")
        } catch {
            throw error
        }
        do {
            // The previous holder of the lock may just have finished.
            try Self.checkPlace(path, replaces)
            try file.truncate(to: 0)
        } catch {
            abort()
            throw error
        }
    }

    func write(_ bytes: Bytes) throws {
        try file.write(bytes, at: writtenBytes)
        writtenBytes += bytes.count
        if writtenBytes - syncedBytes >= Self.syncBytes {
            try file.sync()
            syncedBytes = writtenBytes
        }
    }

    func finish() throws {
        try file.sync()
        try Self.checkPlace(path, replaces)
        try disk.rename(path + ".part", to: path)
        ownsPart = false
        file.close()
        try disk.syncDirectory(PosixPath.parent(of: path))
    }

    func abort() {
        guard ownsPart else { return }
        ownsPart = false
        // Only disk space would be lost.
        try? disk.remove(path + ".part")
        file.close()
    }

    private static func checkPlace(_ path: String, _ replaces: Bool) throws(ArchiveError) {
        let disk: PosixDisk = PosixDisk()
        let parent: String = PosixPath.parent(of: path)
        guard disk.exists(parent) else { throw .failed("the directory \(parent) does not exist") }
        guard disk.exists(path) else { return }
        guard replaces else { throw .failed("\(path) exists already: --force replaces it") }
        guard PosixDisk.writtenSeconds(of: path) != nil else {
            throw .failed("cannot replace \(path): not a regular file")
        }
    }
}
