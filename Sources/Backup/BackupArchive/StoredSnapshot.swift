package import Environment
package import Primitives
internal import Storage

/// An unpacked snapshot, which the store's own code can read at `path` on `disk`.
package struct LocalSnapshot {
    package let path: String
    package let disk: any Disk
    package var wasEncrypted: Bool = false
    /// When the store was in this state, since 1970, if a revision or one snapshot was asked for.
    package var milliseconds: Int64?
    /// How many later revisions its location has, also of clusters that were restored from it.
    package var revisionsAhead: Int64 = 0
    /// The ID in the names of its cluster's backups, if it comes from a location.
    package var cluster: String?
    /// Set if it is unpacked while it is read.
    package var pack: PackFile?

    package init(path: String, disk: any Disk) {
        self.path = path
        self.disk = disk
    }

    package init(_ file: ScratchFile) {
        self.init(path: file.path, disk: ScratchDisk(file))
    }
}

extension BackupStore {
    /// Downloads and unpacks a snapshot, as far as that is needed.
    /// - Parameter onProgress: told how many stored bytes were read.
    package func fetch(
        _ name: String, keys: BackupKeys, onProgress: @escaping (Int) -> Void = { _ in }
    ) throws -> LocalSnapshot {
        let path: String = path(of: name)
        let isPack: Bool = PackHeader.isPack(try start(of: name))
        if let localDisk, !isPack { return LocalSnapshot(path: path, disk: localDisk) }
        let file: ScratchFile = try ScratchFile(calling: path)
        var reader: PackReader = PackReader(path: path, keys: keys) { try file.append($0) }
        var count: Int = 0
        try read(name, count: nil) { piece in
            if isPack { try reader.write(piece) } else { try file.append(piece) }
            count += piece.count
            onProgress(count)
        }
        if isPack { try reader.finish() }
        var snapshot: LocalSnapshot = LocalSnapshot(file)
        snapshot.wasEncrypted = reader.header?.isEncrypted == true
        return snapshot
    }

    /// As `fetch`, for a caller that reads from start to end: a pack is not unpacked in advance.
    package func fetchForOnePass(
        _ name: String, keys: BackupKeys, onProgress: @escaping (Int) -> Void = { _ in }
    ) throws -> LocalSnapshot {
        let (path, start): (String, Bytes) = (path(of: name), try start(of: name))
        guard PackHeader.isPack(start) else {
            return try fetch(name, keys: keys, onProgress: onProgress)
        }
        // Before a long download.
        _ = try PackHeader(start, path: path).cipher(keys, path: path)
        let stored: any DiskFile
        if let localDisk {
            stored = try localDisk.open(path, .reading)
        } else {
            let copy: ScratchFile = try ScratchFile(calling: path)
            try read(name, count: nil) { onProgress(try copy.append($0) + $0.count) }
            stored = copy
        }
        let pack: PackFile = try PackFile(stored, path: path, keys: keys)
        var snapshot: LocalSnapshot = LocalSnapshot(path: path, disk: ScratchDisk(pack))
        (snapshot.wasEncrypted, snapshot.pack) = (pack.isEncrypted, pack)
        return snapshot
    }

    /// Throws if the file is encrypted with none of the keys.
    package func checkKeys(_ keys: BackupKeys, for name: String) throws {
        let (path, start): (String, Bytes) = (path(of: name), try start(of: name))
        if PackHeader.isPack(start) {
            _ = try PackHeader(start, path: path).cipher(keys, path: path)
        }
    }

    /// Verifies every checksum of a stored snapshot, which needs no key.
    /// - Returns: its stored size; nil if the file does not start as a snapshot does.
    package func check(_ name: String) throws -> Int? {
        let start: Bytes = try start(of: name)
        guard PackHeader.isSnapshot(start) else { return nil }
        guard PackHeader.isPack(start) else {
            let local: LocalSnapshot = try fetch(name, keys: BackupKeys())
            return try SnapshotFile.verify(path: local.path, disk: local.disk, ending: .any)
                .sizeBytes
        }
        var reader: PackReader = PackReader(path: path(of: name), keys: BackupKeys(), output: nil)
        var count: Int = 0
        try read(name, count: nil) {
            try reader.write($0)
            count += $0.count
        }
        try reader.finish()
        return count
    }
}

/// Writes a snapshot that arrives in parts. Without compression and keys, the file is what
/// `etcdctl snapshot save` writes.
package final class SnapshotUpload {
    private static let sumBytes: Int = 32

    private let sink: any BackupSink
    private var pack: PackWriter?
    /// Nil where the parts come from this process.
    private var digest: Digest?
    /// The last bytes, which may be the sum.
    private var tail: Bytes = []
    package private(set) var storedBytes: Int = 0

    /// - Parameter checksSum: refuse a stream that does not end with its SHA-256.
    package init(_ sink: any BackupSink, keys: BackupKeys, compresses: Bool, checksSum: Bool) {
        self.sink = sink
        digest = checksSum ? Digest() : nil
        guard compresses || !keys.isEmpty else { return }
        pack = PackWriter(keys: keys, compresses: compresses) { [unowned self] in try store($0) }
    }

    package func write(_ bytes: Bytes) throws {
        if digest != nil {
            tail += bytes
            let count: Int = max(0, tail.count - Self.sumBytes)
            digest?.update(tail, in: 0..<count)
            tail.removeFirst(count)
        }
        if pack == nil { try store(bytes) } else { try pack?.write(bytes) }
    }

    package func finish() throws {
        guard digest.map({ $0.finalized() == tail }) ?? true else {
            throw ArchiveError.failed("the snapshot that the store sent fails its SHA-256")
        }
        try pack?.finish()
        try sink.finish()
    }

    package func abort() {
        sink.abort()
    }

    private func store(_ bytes: Bytes) throws {
        try sink.write(bytes)
        storedBytes += bytes.count
    }
}
