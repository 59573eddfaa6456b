package import Primitives
internal import ResourceModel

/// Looks at the bytes of a file without parsing them.
package enum ManifestText {
    private static let lfsHeader: String = "version https://git-lfs.github.com/spec/v1"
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

    /// Takes the files of the `crds` directories out of the output of `helm template`.
    package static func separatingDefinitions(inHelmOutput text: Bytes) -> (
        definitions: Bytes, rest: Bytes
    ) {
        var (definitions, rest): (Bytes, Bytes) = ([], [])
        var isDefinition: Bool = false
        for line in text.split(separator: 0x0A, omittingEmptySubsequences: false) {
            if line.starts(with: "# Source: ".utf8) {
                let parts: [String] = BytePath(String(decoding: line, as: UTF8.self)).components
                // The path is the chart's name, then `charts/NAME` for each subchart, and then a directory.
                isDefinition =
                    stride(from: 1, to: parts.count, by: 2).map { parts[$0] }.first {
                        $0 != "charts"
                    } == "crds"
                // The separator before this line has gone to the part before.
                if isDefinition { definitions += "---\n".utf8 } else { rest += "---\n".utf8 }
            }
            if isDefinition { definitions += line + [0x0A] } else { rest += line + [0x0A] }
        }
        return (definitions, rest)
    }

    /// Whether a packaged chart has a `crds` directory, or another package that may have one.
    package static func mayHaveDefinitions(inTar archive: Bytes) -> Bool {
        // A long name is in a block of its own, or is split between two fields of the header.
        stride(from: 0, to: archive.count, by: 512).contains { start in
            let block: ArraySlice<UInt8> = archive[start..<min(start + 512, archive.count)]
            return block.last == 0 && ["/crds", ".tgz"].contains { contains($0, in: block) }
        }
    }

    /// The regular files of a ustar archive, up to the first entry that is damaged.
    package static func files(inTar archive: Bytes) -> [(path: String, content: ArraySlice<UInt8>)]
    {
        var files: [(path: String, content: ArraySlice<UInt8>)] = []
        var start: Int = 0
        func field(_ offset: Int, _ length: Int) -> String {
            String(
                decoding: archive[(start + offset)...].prefix(length).prefix { $0 != 0 },
                as: UTF8.self)
        }
        while start + 512 <= archive.count,
            let size = Int(field(124, 12).filter { $0 != " " }, radix: 8),
            (0...archive.count - start - 512).contains(size)
        {
            if ["", "0"].contains(field(156, 1)) {
                let path: String = [field(345, 155), field(0, 100)].filter { !$0.isEmpty }.joined(
                    separator: "/")
                files.append((path, archive[(start + 512)...].prefix(size)))
            }
            start += 512 + (size + 511) / 512 * 512
        }
        return files
    }

    /// Whether rendered text has the first line of a Git LFS pointer, as it is or in base64.
    package static func mentionsLFS(_ text: Bytes) -> Bool {
        [lfsHeader, Base64.encode(lfsHeader.utf8)].contains { contains($0, in: text[...]) }
    }

    package static func isLFSPointer(_ file: Bytes) -> Bool { file.starts(with: lfsHeader.utf8) }

    /// Whether rendered text has the content of this pointer. Renderers wrap long lines.
    package static func embeds(pointer: Bytes, in text: Bytes) -> Bool {
        let unwrapped: ArraySlice<UInt8> = text.filter { $0 > 0x20 }[...]
        let digests: [String] = pointer.split { $0 <= 0x20 }.filter {
            $0.starts(with: "sha256:".utf8)
        }.map { String(decoding: $0, as: UTF8.self) }
        return (digests + [Base64.encode(pointer.prefix(90))]).contains {
            contains($0, in: unwrapped)
        }
    }

    package static func contains(_ word: String, in text: ArraySlice<UInt8>) -> Bool {
        let wanted = Bytes(word.utf8)
        return text.indices.contains {
            text[$0] == wanted.first && text[$0...].starts(with: wanted)
        }
    }

    /// The format of an encrypted file, for one whose name does not tell sops. Nil for a binary file.
    package static func sopsFormat(of text: Bytes) -> String? {
        if let members = (try? JSON(parsing: text)).objectValue?.members {
            return members.map(\.name).sorted() == ["data", "sops"] ? nil : "json"
        }
        return [("\nsops_mac=", "dotenv"), ("\n[sops]", "ini"), ("\nsops:", "yaml")].first {
            contains($0.0, in: text[...])
        }?.1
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
