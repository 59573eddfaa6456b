internal import Primitives

/// What restic has printed. It reports each file whose metadata the storage refuses, and there may
/// be millions, so those lines are counted and not kept.
struct ResticOutput: Sendable {
    private static let bytesMax: Int = 16 << 10
    private static let metadataCalls: [String] = [
        ": lchown ", ": chmod ", ": xattr.", ": UtimesNano: ",
    ]
    private static let refusals: [String] = [
        "operation not permitted", "permission denied", "operation not supported",
        "invalid argument",
    ]

    private var kept: Bytes = []
    private var line: Bytes = []
    private(set) var metadataErrors: Int = 0

    /// The start of the other lines.
    var text: String { String(decoding: kept + line, as: UTF8.self) }

    /// Whether a failed restore has written all the data: restic's own count of errors is ours.
    var hasOnlyMetadataErrors: Bool {
        text.split(separator: "\n") == ["Fatal: There were \(metadataErrors) errors"]
    }

    /// For the user; nil if all metadata was restored.
    var warning: String? {
        guard metadataErrors > 0 else { return nil }
        return "the storage refused the owner, mode or attributes of \(metadataErrors) "
            + (metadataErrors == 1 ? "file" : "files")
    }

    mutating func append(_ bytes: Bytes) {
        for byte in bytes {
            guard byte == UInt8(ascii: "\n") else {
                if line.count < Self.bytesMax { line.append(byte) }
                continue
            }
            if Self.isMetadataError(String(decoding: line, as: UTF8.self)) {
                metadataErrors += 1
            } else if kept.count < Self.bytesMax {
                kept += line + [byte]
            }
            line = []
        }
    }

    private static func isMetadataError(_ line: String) -> Bool {
        line.hasPrefix("ignoring error for ") && refusals.contains(where: line.hasSuffix)
            && metadataCalls.contains { line.firstRange(of: $0) != nil }
    }
}
