internal import Glibc
internal import HostSystem
internal import Primitives
internal import Runtimes

/// Compares a layer's archive with its unpacked directory. A power cut loses names as well as bytes.
enum LayerComparison {
    private static let differingMax: Int = 1_000

    /// An archive that cannot be read to its end differs too. Without libarchive nothing is known,
    /// and nothing differs.
    /// - Parameter lower: the directories of the layers below it.
    static func differs(archive path: String, from directory: String, lower: [String]) -> Bool {
        guard ArchiveEntries.isAvailable else { return false }
        var differing: Set<[String]> = []
        do {
            let root: Descriptor = try HostFiles.open(directory, O_RDONLY | O_DIRECTORY)
            let archive: ArchiveEntries = try ArchiveEntries(path)
            while let entry = try archive.next() {
                let parts: [String] = BytePath(entry.name).components.filter { $0 != "." }
                // A later entry replaces an earlier one, and a whiteout removes it.
                let name: [String] = parts.map { String($0.trimmingPrefix(".wh.")) }
                differing = differing.filter {
                    entry.isDirectory ? $0 != name : !$0.starts(with: name)
                }
                // A whiteout is unpacked as a device or an attribute, and devices may be left out.
                guard name == parts, entry.isRegularFile || entry.isDirectory || entry.link != nil
                else { continue }
                if try isMissing(parts, in: directory, lower: lower)
                    || entry.isRegularFile
                        && differs(parts.joined(separator: "/"), in: root, from: archive)
                {
                    differing.insert(parts)
                    // The rest cannot replace so many.
                    if differing.count > differingMax { return true }
                }
            }
        } catch {
            // Lack of descriptors or memory says nothing of the layer.
            return (error as? HostFailure).map { $0.code == ENOENT } ?? true
        }
        return !differing.isEmpty
    }

    /// False where the entry may have been unpacked elsewhere: through a symlink, or under another
    /// spelling than the one that libarchive gives.
    private static func isMissing(_ parts: [String], in directory: String, lower: [String]) -> Bool
    {
        var path: String = ""
        for (index, part) in parts.enumerated() {
            path += "/" + part
            guard part != "..", part.utf8.allSatisfy({ $0 < 0x80 }),
                directory.utf8.count + path.utf8.count < PATH_MAX,
                HostFiles.link(directory + path) == nil
            else { return false }
            if HostFiles.status(directory + path) == nil {
                return index == parts.count - 1
                    || lower.allSatisfy { HostFiles.link($0 + path) == nil }
            }
        }
        return false
    }

    private static func differs(
        _ name: String, in root: Descriptor, from archive: ArchiveEntries
    ) throws -> Bool {
        guard let file = HostFiles.openRegularFile(name, beneath: root) else { return false }
        while true {
            let expected: Bytes = try archive.read()
            let found: Bytes = try HostFiles.read(
                from: file.number, path: name, bytesMax: max(1, expected.count))
            if found != expected { return true }
            if expected.isEmpty { return false }
        }
    }
}
