internal import Glibc
internal import HostSystem
internal import Primitives
internal import VolumeProtocol

/// Compares restored files with the tar archive that `restic dump` writes of their backup. restic has one exit code
/// for a refused owner and for lost data, and allocates a file before it fills it, so only the content tells them apart.
struct DumpComparison: Sendable {
    private struct Entry {
        /// Bytes, since a name need not be UTF-8.
        var path: Bytes
        var type: UInt8
        var sizeBytes: Int
    }

    private static let blockBytes: Int = 512
    private static let pieceBytes: Int = 1 << 16
    private static let extensionBytesMax: Int = 16 << 20
    private static let damaged = VolumeError("restic has not written a whole tar archive")

    /// The directory that the archive's paths are relative to.
    let root: String
    /// Only this path and what is below it are compared.
    let scope: String

    /// Reads the archive to its end. Blocks.
    /// - Throws: `VolumeError` at the first file that is missing or has other content.
    func run(reading archive: Descriptor) throws {
        let own = Bytes(scope.utf8)
        while let entry = try Self.next(in: archive) {
            if entry.path == own || entry.path.starts(with: own + "/".utf8) {
                try compare(entry, in: archive)
            } else {
                try Self.forEachPiece(of: entry.sizeBytes, in: archive) { _ in }
            }
            _ = try Self.read(-entry.sizeBytes & (Self.blockBytes - 1), from: archive)
        }
        while try !Self.read(Self.pieceBytes, from: archive).isEmpty {}
    }

    private func compare(_ entry: Entry, in archive: Descriptor) throws {
        let path: Bytes = Bytes((root + "/").utf8) + entry.path
        let difference = VolumeError(
            "\(String(decoding: entry.path, as: UTF8.self)) was not restored")
        let kinds: [UInt8: mode_t] = [UInt8(ascii: "2"): S_IFLNK, UInt8(ascii: "5"): S_IFDIR]
        guard let status = VolumeFiles.status(ofEntry: path),
            status.st_mode.kind == kinds[entry.type] ?? S_IFREG
        else { throw difference }
        guard status.st_mode.kind == S_IFREG else { return }
        guard status.st_size == entry.sizeBytes else { throw difference }
        let file: Descriptor = try VolumeFiles.open(entry: path)
        try Self.forEachPiece(of: entry.sizeBytes, in: archive) { piece in
            guard try Self.read(piece.count, from: file) == piece else { throw difference }
        }
    }

    /// Nil at the block of zeros that ends an archive.
    private static func next(in archive: Descriptor) throws -> Entry? {
        var extended: [String: Bytes] = [:]
        while true {
            let block: Bytes = try read(blockBytes, from: archive)
            guard block.count == blockBytes else { throw damaged }
            guard block.contains(where: { $0 != 0 }) else { return nil }
            func text(_ range: Range<Int>) -> Bytes { Bytes(block[range].prefix { $0 != 0 }) }
            let type: UInt8 = block[156]
            let size: Int = try number(extended["size"], or: Bytes(block[124..<136]))
            guard "xLK".utf8.contains(type) else {
                // GNU's format has other fields where ustar has the start of the path.
                let prefix: Bytes = block[262] == 0 ? text(345..<500) : []
                var path: Bytes =
                    extended["path"] ?? (prefix.isEmpty ? [] : prefix + "/".utf8) + text(0..<100)
                if path.last == UInt8(ascii: "/") { path.removeLast() }
                return Entry(path: path, type: type, sizeBytes: size)
            }
            guard size <= extensionBytesMax else { throw damaged }
            let content = Bytes(
                try read(size + (-size & (blockBytes - 1)), from: archive).prefix(size))
            if type == UInt8(ascii: "x") { extended.merge(try records(in: content)) { $1 } }
            if type == UInt8(ascii: "L") { extended["path"] = Bytes(content.prefix { $0 != 0 }) }
        }
    }

    /// A size is decimal in a pax record. In a header it is octal, or binary after a set top bit.
    private static func number(_ decimal: Bytes?, or field: Bytes) throws -> Int {
        let digits: Bytes = decimal ?? field.filter { $0 > UInt8(ascii: " ") }
        let value: Int? =
            decimal == nil && field[0] >= 0x80
            ? field.suffix(7).reduce(0) { $0 << 8 | Int($1) }
            : Int(String(decoding: digits, as: UTF8.self), radix: decimal == nil ? 8 : 10)
        guard let value, value >= 0 else { throw damaged }
        return value
    }

    /// Each pax record is `LENGTH KEY=VALUE` and a newline.
    private static func records(in content: Bytes) throws -> [String: Bytes] {
        var found: [String: Bytes] = [:]
        var rest: ArraySlice<UInt8> = content[...]
        while !rest.isEmpty {
            let digits: ArraySlice<UInt8> = rest.prefix { $0 != UInt8(ascii: " ") }
            guard let length = Int(String(decoding: digits, as: UTF8.self)),
                length > digits.count, length <= rest.count
            else { throw damaged }
            let record: ArraySlice<UInt8> = rest.prefix(length - 1).dropFirst(digits.count + 1)
            let key: ArraySlice<UInt8> = record.prefix { $0 != UInt8(ascii: "=") }
            found[String(decoding: key, as: UTF8.self)] = Bytes(record.dropFirst(key.count + 1))
            rest = rest.dropFirst(length)
        }
        return found
    }

    private static func forEachPiece(
        of count: Int, in archive: Descriptor, _ body: (Bytes) throws -> Void
    ) throws {
        for offset in stride(from: 0, to: count, by: pieceBytes) {
            let wanted: Int = min(pieceBytes, count - offset)
            let piece: Bytes = try read(wanted, from: archive)
            guard piece.count == wanted else { throw damaged }
            try body(piece)
        }
    }

    /// Fewer bytes only at the end of the file.
    private static func read(_ count: Int, from file: Descriptor) throws -> Bytes {
        var bytes: Bytes = []
        while bytes.count < count {
            let more: Bytes = try HostFiles.read(
                from: file.number, path: "a restored file", bytesMax: count - bytes.count)
            if more.isEmpty { break }
            bytes += more
        }
        return bytes
    }
}
