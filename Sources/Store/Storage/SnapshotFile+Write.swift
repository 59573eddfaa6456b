package import Environment
package import Primitives

/// Writing an image.
extension SnapshotFile {
    /// Writes the image of a view, under another name first: a file at `path` is complete and
    /// durable, after a crash at any point too. Commits may go on meanwhile; the view does not
    /// show them.
    /// - Parameters:
    ///   - header: the writer's own bytes, at most `headerBytesMax`.
    ///   - withSum: write a backup: the image with a sum at its end.
    ///   - chunkBytes: a chunk ends with the entry that reaches as many bytes; readers take any.
    ///   - onChunk: told the size of each chunk once it is durable; may take its time. Without it
    ///     all of the image is made durable at once.
    /// - Throws: the disk's error; no part of the image is left behind then, where the disk
    ///   allows that.
    package static func write(
        view: any BackendView, header: Bytes, to path: String, disk: any Disk,
        withSum: Bool = false, chunkBytes: Int = SnapshotFile.chunkBytes,
        onChunk: ((Int) -> Void)? = nil
    ) throws(DiskError) {
        let partPath = path + ".part"
        do {
            let file = try disk.open(partPath, .createIfMissing)
            defer { file.close() }
            try file.truncate(to: 0)
            var offset = 0
            var writer = SnapshotWriter(chunkBytes: chunkBytes, writesSum: withSum) {
                (bytes) throws(DiskError) in
                try file.write(bytes, at: offset)
                offset += bytes.count
                if let onChunk {
                    try file.sync()
                    onChunk(bytes.count)
                }
            }
            try writer.writeAll(view, header: header)
            try file.sync()
        } catch {
            // The first error is the one to tell; the member's start removes parts.
            try? disk.remove(partPath)
            throw error
        }
        try disk.rename(partPath, to: path)
        try disk.syncDirectory(PosixPath.parent(of: path))
    }

    /// Hands out the bytes of a backup in order, each once, without a file: what `write` with a sum
    /// would write. Commits may go on meanwhile; the view does not show them.
    /// - Parameter output: takes the next bytes, of a megabyte where entries are not larger; may
    ///   take its time. What it throws ends the work.
    package static func stream<Failure: Error>(
        view: any BackendView, header: Bytes,
        to output: @escaping (Bytes) throws(Failure) -> Void
    ) throws(Failure) {
        var writer = SnapshotWriter(chunkBytes: chunkBytes, writesSum: true, output: output)
        try writer.writeAll(view, header: header)
    }

    /// How many bytes `stream` will hand out, without reading the values where the backend knows
    /// their sizes.
    package static func streamedBytes(of view: any BackendView, header: Bytes) -> Int {
        var size = SnapshotSize(headerBytes: header.count)
        for table in BackendTable.allCases {
            view.scanSizes(table) { size.add(keyBytes: $0, valueBytes: $1) }
        }
        return size.finished()
    }
}

/// Adds up what `SnapshotWriter` will write.
private struct SnapshotSize {
    private var total: Int
    private var chunk = 0

    init(headerBytes: Int) {
        total = SnapshotLayout.fileHeadBytes + headerBytes + SnapshotLayout.hashBytes
    }

    mutating func add(keyBytes: Int, valueBytes: Int) {
        let size = SnapshotLayout.entryHeadBytes + keyBytes + valueBytes
        let reached = chunk + size
        if reached > SnapshotFile.chunkBytesMax { endChunk() }
        chunk += size
        if reached >= SnapshotFile.chunkBytes { endChunk() }
    }

    private mutating func endChunk() {
        guard chunk > 0 else { return }
        total += SnapshotLayout.chunkHeadBytes + chunk
        chunk = 0
    }

    mutating func finished() -> Int {
        endChunk()
        total += SnapshotLayout.trailerBytes
        let block = SnapshotLayout.blockBytes
        return total + (block - total % block) % block + SnapshotLayout.hashBytes
    }
}
