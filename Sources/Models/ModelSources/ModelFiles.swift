internal import Primitives
package import ResourceModel

/// Rules for the files of a model that is a directory.
package enum ModelFiles {
    package static let countMax: Int = 100_000

    /// A name from an archive, a bucket or a hub as a path that stays inside the model's
    /// directory; empty for the directory itself.
    package static func relativePath(_ name: String) throws(ModelFailure) -> String {
        let parts: [String] = BytePath(name).components.filter { $0 != "." }
        guard BytePath(name).isLocal
        else { throw .invalid("\(GoText.quoted(name)) leads outside the model's directory") }
        return parts.joined(separator: "/")
    }

    /// The files that one of the patterns matches; all without patterns.
    /// - Throws: if there are none or too many, or a pattern matches nothing.
    package static func select<File>(
        _ files: [File], by patterns: [String], name: (File) -> String
    ) throws(ModelFailure) -> [File] {
        for pattern in patterns where !files.contains(where: { matches(name($0), pattern) }) {
            let some: String = files.prefix(10).map(name).joined(separator: ", ")
            throw .unavailable("no file matches \(GoText.quoted(pattern)); there are: \(some)")
        }
        let chosen: [File] = files.filter { file in
            patterns.isEmpty || patterns.contains { matches(name(file), $0) }
        }
        guard !chosen.isEmpty else { throw .unavailable("it has no files") }
        guard chosen.count <= countMax else { throw .invalid("it has more than \(countMax) files") }
        return chosen
    }

    /// `*` stands for any text, slashes included, and `?` for one byte. A pattern that ends in `/`
    /// selects a directory.
    package static func matches(_ name: String, _ pattern: String) -> Bool {
        let text: Bytes = Bytes(name.utf8)
        let glob: Bytes = Bytes((BytePath(pattern).hasTrailingSlash ? pattern + "*" : pattern).utf8)
        var (read, matched): (Int, Int) = (0, 0)
        var star: (read: Int, matched: Int)?
        while read < text.count {
            let next: UInt8? = matched < glob.count ? glob[matched] : nil
            if next == UInt8(ascii: "*") {
                matched += 1
                star = (read, matched)
            } else if next == text[read] || next == UInt8(ascii: "?") {
                (read, matched) = (read + 1, matched + 1)
            } else if let last = star {
                (read, matched) = (last.read + 1, last.matched)
                star = (read, matched)
            } else {
                return false
            }
        }
        return glob[matched...].allSatisfy { $0 == UInt8(ascii: "*") }
    }

    /// The SHA-256 of what `sha256sum` prints for the files, as `./PATH` in byte order.
    package static func digest(of files: [(path: String, sha256: String)]) -> String {
        var digest: Digest = Digest()
        for file in files.sorted(by: { $0.path.utf8.lexicographicallyPrecedes($1.path.utf8) }) {
            // sha256sum's escapes, without which a name could pass for two lines.
            let bytes: Bytes = file.path.utf8.flatMap { (byte: UInt8) -> Bytes in
                byte == 0x0A ? [0x5C, 0x6E] : byte == 0x5C ? [0x5C, 0x5C] : [byte]
            }
            let mark: String = bytes.count == file.path.utf8.count ? "" : "\\"
            digest.update(Bytes("\(mark)\(file.sha256)  ./".utf8) + bytes + [0x0A])
        }
        return digest.text
    }
}

/// A file of a Hugging Face repository.
package struct HubFile: Sendable, Equatable {
    package var path: String
    package var sizeBytes: Int64
    /// The SHA-256 of a large file, or git's SHA-1 of a small one's blob.
    package var digest: String
    package var isLarge: Bool

    /// Reads one page of the hub's tree listing.
    package static func all(in listing: JSON) throws(ModelFailure) -> [HubFile] {
        guard let entries = listing.arrayValue else {
            throw .unavailable("the hub's file list is not a JSON array")
        }
        var files: [HubFile] = []
        for entry in entries where entry["type"] == "file" {
            let facts: JSON = entry["lfs"].objectValue == nil ? entry : entry["lfs"] ?? entry
            guard let path = entry["path"].stringValue, let digest = facts["oid"].stringValue,
                let size = facts["size"].integerValue, (0..<1 << 44).contains(size)
            else { throw .unavailable("the hub lists a file without its path, size or hash") }
            files.append(
                HubFile(
                    path: try ModelFiles.relativePath(path), sizeBytes: size, digest: digest,
                    isLarge: entry["lfs"].objectValue != nil))
        }
        return files
    }
}
