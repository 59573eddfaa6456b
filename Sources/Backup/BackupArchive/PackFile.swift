package import Environment
package import Primitives

/// A pack that reads as its content, for one pass from start to end: a restore then needs no
/// unpacked copy. Reading backwards starts over.
package final class PackFile: DiskFile {
    /// EBADMSG and EROFS.
    private static let codes: (damaged: Int32, readOnly: Int32) = (74, 30)

    package let path: String
    package let isEncrypted: Bool
    /// The cause of a failed read, which a `DiskError` cannot express.
    package private(set) var failure: (any Error)?

    private let stored: any DiskFile
    private let keys: BackupKeys
    private let frameEnds: [Int]
    private let contentBytes: Int
    private var reader: PackReader?
    private var nextFrame: Int = 0
    /// The content that was unpacked last, and its offset.
    private var window: Bytes = []
    private var windowStart: Int = 0

    /// Verifies the key and all checksums.
    package init(_ stored: any DiskFile, path: String, keys: BackupKeys) throws {
        var check: PackReader = PackReader(path: path, keys: keys, output: nil)
        var offset: Int = 0
        while case let piece = try stored.read(at: offset, count: 256 << 10), !piece.isEmpty {
            try check.write(piece)
            if offset == 0 { _ = try check.header?.cipher(keys, path: path) }
            offset += piece.count
        }
        try check.finish()
        self.path = path
        self.stored = stored
        self.keys = keys
        isEncrypted = check.header?.isEncrypted == true
        frameEnds = check.frameEnds
        contentBytes = check.contentBytes
    }

    package func size() -> Int { contentBytes }

    package func read(at offset: Int, count: Int) throws(DiskError) -> Bytes {
        if reader == nil || offset < windowStart {
            reader = PackReader(path: path, keys: keys) { [unowned self] in window += $0 }
            (nextFrame, window, windowStart) = (0, [], 0)
        }
        while windowStart + window.count < offset + count, nextFrame < frameEnds.count {
            let passed: Int = min(window.count, offset - windowStart)
            window.removeFirst(passed)
            windowStart += passed
            let start: Int = nextFrame == 0 ? 0 : frameEnds[nextFrame - 1]
            let frame: Bytes = try stored.read(at: start, count: frameEnds[nextFrame] - start)
            do {
                try reader?.write(frame)
            } catch {
                (failure, reader) = (error, nil)
                throw .failed(operation: "unpack", path: path, code: Self.codes.damaged)
            }
            nextFrame += 1
        }
        return Bytes(window.dropFirst(offset - windowStart).prefix(count))
    }

    package func write(_ bytes: Bytes, at offset: Int) throws(DiskError) { throw readOnly }
    package func preallocate(size: Int) throws(DiskError) { throw readOnly }
    package func truncate(to size: Int) throws(DiskError) { throw readOnly }
    package func sync() throws(DiskError) { throw readOnly }
    package func lock() throws(DiskError) { throw readOnly }
    package func close() {}

    private var readOnly: DiskError {
        .failed(operation: "write", path: path, code: Self.codes.readOnly)
    }
}
