internal import ObjectStorage
package import Primitives
internal import Storage

/// The header of a pack: the compressed, optionally encrypted container of snapshots and segments
/// (docs/internals/formats/backup-archive.md).
///
/// Checksums cover the stored bytes and the header names its key, so that damage, a missing key and
/// a wrong key are three different errors, and damage is found without the key.
package struct PackHeader {
    package static let size: Int = 68
    static let magic: Bytes = Bytes("keelpack".utf8)
    static let version: UInt32 = 1
    static let frameBytes: Int = 1 << 20
    static let frameHeadBytes: Int = 13
    static let lastFrame: UInt8 = 1
    static let compressedFrame: UInt8 = 2

    let bytes: Bytes

    init(key: Bytes?) {
        let salt: Bytes = (0..<32).map { _ in UInt8.random(in: .min ... .max) }
        var writer: ByteWriter = ByteWriter()
        writer.bytes += Self.magic
        writer.write(Self.version)
        writer.write(UInt32(key == nil ? 0 : 1))
        writer.bytes += salt
        writer.bytes += key.map { Self.keyID($0, salt) } ?? Bytes(repeating: 0, count: 16)
        writer.write(CRC32C.checksum(of: writer.bytes))
        bytes = writer.bytes
    }

    package init(_ start: Bytes, path: String) throws {
        guard start.count >= Self.size else {
            throw SnapshotError.damaged(
                path: path, offset: start.count, reason: "the file is cut off in its header")
        }
        bytes = Bytes(start[..<Self.size])
        var (version, checksum): (ByteReader, ByteReader) =
            (ByteReader(bytes, from: 8), ByteReader(bytes, from: Self.size - 4))
        guard try checksum.read(UInt32.self) == CRC32C.checksum(of: bytes, in: 0..<Self.size - 4)
        else {
            throw SnapshotError.damaged(
                path: path, offset: 0, reason: "damaged: the header fails its checksum")
        }
        let number: UInt32 = try version.read()
        guard number == Self.version else {
            throw SnapshotError.unknownVersion(path: path, offset: 8, version: number)
        }
    }

    /// Whether a file starts as a pack. One byte may differ, so that it is reported as damage.
    package static func isPack(_ start: Bytes) -> Bool {
        zip(start, magic).count { $0 == $1 } >= magic.count - 1
    }

    /// Whether a file starts as a pack or as a plain snapshot.
    package static func isSnapshot(_ start: Bytes) -> Bool {
        isPack(start) || start.starts(with: "keelsnap".utf8)
    }

    package var isEncrypted: Bool { bytes[12] != 0 }

    /// Whether a writer with these keys would use the same key, or none either.
    package func isCurrent(_ keys: BackupKeys) -> Bool {
        keys.all.first.map(matches) ?? !isEncrypted
    }

    /// Nil for a pack that is not encrypted.
    func cipher(_ keys: BackupKeys, path: String) throws(ArchiveError) -> FrameCipher? {
        guard isEncrypted else { return nil }
        guard !keys.isEmpty else { throw .missingKey(path: path) }
        guard let key = keys.all.first(where: matches) else { throw .wrongKey(path: path) }
        return cipher(key)
    }

    func cipher(_ key: Bytes) -> FrameCipher {
        FrameCipher(key: HMAC.sha256(key: key, Bytes("keelson file key".utf8) + salt))
    }

    /// Ties a frame to its file and position.
    func checksum(frame number: UInt64, _ part: Bytes, in range: Range<Int>) -> UInt32 {
        var checksum: CRC32C = CRC32C()
        checksum.update(salt)
        checksum.update(number)
        checksum.update(part, in: range)
        return checksum.value
    }

    private var salt: Bytes { Bytes(bytes[16..<48]) }

    private func matches(_ key: Bytes) -> Bool { Self.keyID(key, salt) == Bytes(bytes[48..<64]) }

    private static func keyID(_ key: Bytes, _ salt: Bytes) -> Bytes {
        Bytes(HMAC.sha256(key: key, Bytes("keelson key id".utf8) + salt).prefix(16))
    }
}

/// Packs a stream, holding one frame in memory.
package struct PackWriter {
    private let header: PackHeader
    private let cipher: FrameCipher?
    private let compresses: Bool
    private let output: (Bytes) throws -> Void
    private var pending: Bytes = []
    private var number: UInt64 = 0

    package init(keys: BackupKeys, compresses: Bool, output: @escaping (Bytes) throws -> Void) {
        let header: PackHeader = PackHeader(key: keys.all.first)
        self.header = header
        cipher = keys.all.first.map { header.cipher($0) }
        self.compresses = compresses
        self.output = output
    }

    package mutating func write(_ bytes: Bytes) throws {
        var rest: ArraySlice<UInt8> = bytes[...]
        while !rest.isEmpty {
            if pending.count == PackHeader.frameBytes { try flush(isLast: false) }
            let count: Int = min(rest.count, PackHeader.frameBytes - pending.count)
            pending += rest.prefix(count)
            rest = rest.dropFirst(count)
        }
    }

    package mutating func finish() throws {
        try flush(isLast: true)
    }

    private mutating func flush(isLast: Bool) throws {
        let packed: Bytes? = compresses ? Zstd.compress(pending) : nil
        let payload: Bytes = packed ?? pending
        var frame: ByteWriter = ByteWriter(capacity: payload.count + 64)
        frame.write(UInt32(payload.count + (cipher == nil ? 0 : FrameCipher.tagBytes)))
        frame.write(UInt32(pending.count))
        frame.write(
            (isLast ? PackHeader.lastFrame : 0) | (packed == nil ? 0 : PackHeader.compressedFrame))
        frame.write(header.checksum(frame: number, frame.bytes, in: 0..<frame.bytes.count))
        let context: Bytes = header.bytes + frame.bytes
        frame.bytes += cipher?.seal(payload, number: number, context: context) ?? payload
        frame.write(header.checksum(frame: number, frame.bytes, in: 0..<frame.bytes.count))
        try output(number == 0 ? header.bytes + frame.bytes : frame.bytes)
        number += 1
        pending.removeAll(keepingCapacity: true)
    }
}

/// Unpacks a stream. Each frame is verified before it is passed on; only `finish` proves that none
/// is missing at the end.
package struct PackReader {
    private let path: String
    private let keys: BackupKeys
    private let output: ((Bytes) throws -> Void)?
    package private(set) var header: PackHeader?
    private var cipher: FrameCipher?
    private var buffer: Bytes = []
    /// Of the start of `buffer` in the file.
    private var offset: Int = 0
    private var number: UInt64 = 0
    private var isComplete: Bool = false
    /// Of the frames read so far: where they end in the file, and the size of their content.
    private(set) var frameEnds: [Int] = []
    private(set) var contentBytes: Int = 0

    /// - Parameter output: nil verifies checksums only, which needs no key.
    package init(path: String, keys: BackupKeys, output: ((Bytes) throws -> Void)?) {
        self.path = path
        self.keys = keys
        self.output = output
    }

    package mutating func write(_ bytes: Bytes) throws {
        buffer += bytes
        if header == nil, buffer.count >= PackHeader.size {
            header = try PackHeader(buffer, path: path)
            if output != nil { cipher = try header?.cipher(keys, path: path) }
            consume(PackHeader.size)
        }
        while let header, !isComplete, try readFrame(header) {}
        if isComplete, !buffer.isEmpty { throw damaged("unexpected bytes after the last frame") }
    }

    package mutating func finish() throws {
        guard !isComplete else { return }
        offset += buffer.count
        throw damaged("the file is cut off, in frame \(number)")
    }

    /// False if the frame has not arrived completely.
    private mutating func readFrame(_ header: PackHeader) throws -> Bool {
        let headBytes: Int = PackHeader.frameHeadBytes
        guard buffer.count >= headBytes else { return false }
        var head: ByteReader = ByteReader(Bytes(buffer[..<headBytes]))
        let storedCount: Int = Int(try head.read(UInt32.self))
        let plainCount: Int = Int(try head.read(UInt32.self))
        let flags: UInt8 = try head.read()
        guard try head.read(UInt32.self) == header.checksum(frame: number, buffer, in: 0..<9),
            plainCount <= PackHeader.frameBytes, storedCount <= plainCount + FrameCipher.tagBytes
        else { throw damaged("frame \(number) fails its checksum") }
        let end: Int = headBytes + storedCount
        guard buffer.count >= end + 4 else { return false }
        var tail: ByteReader = ByteReader(Bytes(buffer[end..<end + 4]))
        guard try tail.read(UInt32.self) == header.checksum(frame: number, buffer, in: 0..<end)
        else { throw damaged("frame \(number) fails its checksum") }
        if let output {
            var payload: Bytes? = Bytes(buffer[headBytes..<end])
            if let cipher, let sealed = payload {
                let context: Bytes = header.bytes + buffer[..<headBytes]
                payload = cipher.open(sealed, number: number, context: context)
            }
            guard let payload else { throw damaged("frame \(number) was altered") }
            let isCompressed: Bool = flags & PackHeader.compressedFrame != 0
            guard let plain = isCompressed ? Zstd.decompress(payload, count: plainCount) : payload,
                plain.count == plainCount
            else { throw damaged("frame \(number) cannot be decompressed") }
            try output(plain)
        }
        isComplete = flags & PackHeader.lastFrame != 0
        number += 1
        consume(end + 4)
        frameEnds.append(offset)
        contentBytes += plainCount
        return true
    }

    private mutating func consume(_ count: Int) {
        buffer.removeFirst(count)
        offset += count
    }

    private func damaged(_ reason: String) -> SnapshotError {
        .damaged(path: path, offset: offset, reason: reason)
    }
}
