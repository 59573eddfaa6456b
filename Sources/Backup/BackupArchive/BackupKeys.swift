internal import Glibc
internal import ObjectStorage
package import Primitives

/// The keys of an `--encryption-key-file`. The first encrypts; any of them decrypts.
///
/// SAFETY: the C library gets a string, and an array with its size, that outlive the calls.
package struct BackupKeys: Sendable, Equatable, CustomStringConvertible {
    private static let keyBytes: Int = 32
    /// A device that never ends is no key file.
    private static let fileBytesMax: Int = 1 << 20

    let all: [Bytes]

    /// No encryption.
    package init() {
        all = []
    }

    /// Takes 32 raw bytes, or one key a line in base64 or hexadecimal.
    package init(parsing bytes: Bytes, path: String) throws(ArchiveError) {
        guard bytes.count != Self.keyBytes else {
            all = [bytes]
            return
        }
        let text: String = SettingsText.decode(bytes)
        let lines: [String] = text.split(whereSeparator: \.isNewline)
            .map { String($0.filter { !$0.isWhitespace }) }
            .filter { !$0.isEmpty && !$0.hasPrefix("#") }
        let keys: [Bytes] = lines.compactMap(Self.decode).filter { $0.count == Self.keyBytes }
        guard !keys.isEmpty, keys.count == lines.count else {
            throw .failed(
                "\(path) is not an encryption key: expected 32 bytes, raw or one key a line in"
                    + " base64 or hex, as `openssl rand -base64 32` prints")
        }
        all = keys
    }

    /// Reads a key file, which may be a pipe; no keys for nil.
    package init(file path: String?) throws(ArchiveError) {
        guard let path else {
            self.init()
            return
        }
        func failure() -> ArchiveError {
            let reason: String = unsafe String(cString: strerror(errno))
            return .failed("cannot read the encryption key file \(path): \(reason)")
        }
        guard let file = unsafe fopen(path, "re") else { throw failure() }
        defer { unsafe fclose(file) }
        var bytes: Bytes = Bytes(repeating: 0, count: Self.fileBytesMax)
        let count: Int = Int(unsafe fread(&bytes, 1, Self.fileBytesMax, file))
        guard unsafe ferror(file) == 0 else { throw failure() }
        try self.init(parsing: count < bytes.count ? Bytes(bytes[..<count]) : [], path: path)
    }

    private init(all: [Bytes]) { self.all = all }

    /// These keys, and before them the others if one of those is new.
    package func adding(_ others: BackupKeys) -> BackupKeys {
        others.all.allSatisfy(all.contains)
            ? self : BackupKeys(all: others.all + all.filter { !others.all.contains($0) })
    }

    package var isEmpty: Bool { all.isEmpty }

    /// As a key file has them: one a line, in base64.
    package var text: String { all.map { Base64.encode($0) + "\n" }.joined() }

    /// Keeps the keys out of logs.
    package var description: String { "(\(all.count) keys)" }

    private static func decode(_ line: String) -> Bytes? {
        let digits: [Int] = line.compactMap(\.hexDigitValue)
        guard line.utf8.count == 2 * keyBytes, digits.count == 2 * keyBytes else {
            return Base64.decode(line)
        }
        return (0..<keyBytes).map { UInt8(digits[2 * $0] << 4 | digits[2 * $0 + 1]) }
    }
}
