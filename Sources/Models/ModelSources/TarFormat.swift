package import Primitives

/// Writes a directory as a tar archive that depends only on its files' names and contents, so that the
/// same directory has the same digest.
package enum TarFormat {
    private static let blockBytes: Int = 512

    package static let end: Bytes = Bytes(repeating: 0, count: 2 * blockBytes)

    /// What precedes a file's content. It is in GNU's format, for long names and sizes above 8 GiB.
    package static func header(_ name: String, sizeBytes: Int64) -> Bytes {
        let bytes: Bytes = Bytes(name.utf8)
        let own: Bytes = block(Bytes(bytes.prefix(100)), sizeBytes, type: "0")
        guard bytes.count > 100 else { return own }
        let count: Int64 = Int64(bytes.count + 1)
        return block(Bytes("././@LongLink".utf8), count, type: "L") + bytes + [0]
            + padding(after: count) + own
    }

    package static func padding(after sizeBytes: Int64) -> Bytes {
        Bytes(repeating: 0, count: Int(-sizeBytes & Int64(blockBytes - 1)))
    }

    private static func block(_ name: Bytes, _ sizeBytes: Int64, type: Unicode.Scalar) -> Bytes {
        var block: Bytes = Bytes(repeating: 0, count: blockBytes)
        func put(_ bytes: Bytes, at offset: Int) {
            block.replaceSubrange(offset..<offset + bytes.count, with: bytes)
        }
        func octal(_ number: Int64, digits: Int) -> Bytes {
            let text: Bytes = Bytes(String(number, radix: 8).utf8)
            return Bytes(repeating: 0x30, count: digits - text.count) + text
        }
        put(name, at: 0)
        put(octal(0o644, digits: 7), at: 100)
        for offset in [108, 116] { put(octal(0, digits: 7), at: offset) }
        let binary: Bytes = (0..<8).map { UInt8(truncatingIfNeeded: sizeBytes >> (56 - 8 * $0)) }
        put(sizeBytes < 1 << 33 ? octal(sizeBytes, digits: 11) : [0x80, 0, 0, 0] + binary, at: 124)
        put(octal(0, digits: 11), at: 136)
        put(Bytes(repeating: 0x20, count: 8) + [UInt8(ascii: type)], at: 148)
        put(Bytes("ustar  ".utf8), at: 257)
        put(octal(block.reduce(0) { $0 + Int64($1) }, digits: 6) + [0], at: 148)
        return block
    }
}
