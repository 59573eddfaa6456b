internal import Glibc
internal import HostSystem
internal import Primitives
internal import Runtimes

/// Compares the regular files of a layer's archive with those of its unpacked directory.
enum LayerComparison {
    /// An archive that cannot be read to its end differs too. Without libarchive nothing is known,
    /// and nothing differs.
    static func differs(archive path: String, from directory: String) -> Bool {
        guard ArchiveEntries.isAvailable else { return false }
        // An archive may hold a name twice, and the last entry counts.
        var differing: Set<Bytes> = []
        do {
            let root: Descriptor = try HostFiles.open(directory, O_RDONLY | O_DIRECTORY)
            let archive: ArchiveEntries = try ArchiveEntries(path)
            while let entry = try archive.next() {
                let parts: [String] = BytePath(entry.name).components.filter { $0 != "." }
                let name: Bytes = Bytes(parts.joined(separator: "/").utf8)
                differing.remove(name)
                // A whiteout is unpacked as a device or an attribute.
                guard entry.isRegularFile,
                    !parts.contains(where: { $0.utf8.starts(with: ".wh.".utf8) })
                else { continue }
                if try differs(String(decoding: name, as: UTF8.self), in: root, from: archive) {
                    differing.insert(name)
                }
            }
        } catch {
            // Lack of descriptors or memory says nothing of the layer.
            return (error as? HostFailure).map { $0.code == ENOENT } ?? true
        }
        return !differing.isEmpty
    }

    private static func differs(
        _ name: String, in root: Descriptor, from archive: ArchiveEntries
    ) throws -> Bool {
        // A file that was unpacked through a symlink, or under a name that is not UTF-8, lies
        // elsewhere. A power cut leaves the names of files, and loses their bytes.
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
