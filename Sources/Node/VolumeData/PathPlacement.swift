internal import Glibc
internal import HostSystem
internal import Primitives
internal import VolumeProtocol

/// Moves one restored file or directory into a volume. Pods may be running, so no symlink in the volume is followed:
/// each directory is opened from its parent's descriptor. Every call blocks.
struct PathPlacement: Sendable {
    private let parts: [String]
    private let root: String

    init(_ path: String, in root: String) { (parts, self.root) = (BytePath(path).components, root) }

    private var path: String { parts.joined(separator: "/") }

    func exists(in directory: String) -> Bool {
        (try? walk(from: directory))?.isPresent == true
    }

    func requireAbsence() throws {
        if try walk(from: root).isPresent { throw refusal }
    }

    private var refusal: VolumeError {
        VolumeError(
            "\(path) exists in the volume, and was not changed. To replace it, add --overwrite-volumes"
        )
    }

    /// - Parameters:
    ///   - restored: the root of the download, on the volume's file system.
    ///   - replacedTo: where the present file goes; nil if there may be none.
    func move(from restored: String, replacedTo: String?) throws {
        let (parent, depth, isPresent): (Descriptor, Int, Bool) = try walk(from: root)
        defer { withExtendedLifetime(parent) {} }
        // The first directory that the volume lacks moves in with all below it.
        let source: String = ([restored] + parts[...depth]).joined(separator: "/")
        let target: String = Self.entry(parts[depth], in: parent)
        if isPresent {
            guard let replacedTo else { throw refusal }
            try HostFiles.rename(target, to: replacedTo)
        }
        if HostFiles.link(source) == nil, HostFiles.isFolder(source) {
            try HostFiles.rename(source, to: target)
        } else {
            // Unlike a rename, it fails if a pod has just created the file.
            try VolumeFiles.hardLink(source, as: target)
        }
        try HostFiles.syncFileSystem(of: root)
    }

    /// The last directory on the way that exists, and the index of the part below it.
    private func walk(from top: String) throws -> (parent: Descriptor, depth: Int, isPresent: Bool)
    {
        var parent: Descriptor = try HostFiles.open(top, O_RDONLY | O_DIRECTORY)
        for (depth, part) in parts.enumerated() {
            let entry: String = Self.entry(part, in: parent)
            let isPresent: Bool = HostFiles.link(entry) != nil || HostFiles.status(entry) != nil
            guard isPresent, depth < parts.count - 1 else { return (parent, depth, isPresent) }
            do {
                parent = try withExtendedLifetime(parent) {
                    try HostFiles.open(entry, O_RDONLY | O_DIRECTORY | O_NOFOLLOW)
                }
            } catch {
                let directory: String = parts[...depth].joined(separator: "/")
                throw VolumeError(
                    "\(directory) is not a directory in the volume, so nothing was changed")
            }
        }
        throw VolumeError("the path is empty")
    }

    private static func entry(_ name: String, in directory: Descriptor) -> String {
        "/proc/self/fd/\(directory.number)/\(name)"
    }
}
