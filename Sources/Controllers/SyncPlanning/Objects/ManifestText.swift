package import Primitives

/// Looks at the bytes of a file without parsing them.
package enum ManifestText {
    private static let encryptedValue = Bytes("ENC[AES256_GCM,".utf8)

    /// Cuts YAML between documents. Parsed values take many times the memory of their text, so a
    /// large file is parsed one part at a time.
    package static func parts(of text: Bytes, leastBytes: Int) -> [(
        range: Range<Int>, linesBefore: Int
    )] {
        var parts: [(range: Range<Int>, linesBefore: Int)] = []
        var start: (index: Int, line: Int) = (0, 0)
        var line: Int = 0
        for index in text.indices where text[index] == UInt8(ascii: "\n") {
            line += 1
            let rest: ArraySlice<UInt8> = text[(index + 1)...]
            guard index - start.index >= leastBytes, rest.starts(with: "---".utf8),
                rest.dropFirst(3).first ?? 0 <= 0x20
            else { continue }
            parts.append((start.index..<index + 1, start.line))
            start = (index + 1, line)
        }
        return parts + [(start.index..<text.count, start.line)]
    }

    /// Every format of SOPS has an encrypted value named `mac`.
    package static func isEncrypted(_ text: Bytes) -> Bool {
        text.indices.contains { index in
            text[index] == UInt8(ascii: "E") && text[index...].starts(with: encryptedValue)
                && text[..<index].reversed().drop(while: " \"':=".utf8.contains).starts(
                    with: "mac".utf8.reversed())
        }
    }
}
