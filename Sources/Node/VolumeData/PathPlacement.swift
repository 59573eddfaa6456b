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

    /// Downloads the path into a new directory. Unlike the other calls, it does not block.
    /// - Returns: a warning, if the storage has refused some metadata.
    func fetch(from backup: VolumeBackup, with restic: Restic, into staging: String) async throws
        -> String?
    {
        let warning: String? = try await restic.restore(path, of: backup, into: staging)
        guard (try? walk(from: RestoreJob.directory(in: staging)))?.isPresent == true else {
            throw VolumeError(
                "\(backup.summary) has no file \(path). To see its files, give --list-files",
                cause: .invalidPath)
        }
        return warning
    }

    func requireAbsence() throws {
        if try walk(from: root).isPresent { throw refusal }
    }

    private var refusal: VolumeError {
        VolumeError(
            "\(path) exists in the volume, and was not changed. To replace it, add --overwrite-volumes",
            cause: .invalidPath)
    }

    /// - Parameters:
    ///   - staging: the directory of `fetch`, on the volume's file system. A replaced file ends up there.
    ///   - replaces: whether the path may exist in the volume.
    func move(from staging: String, replaces: Bool) throws {
        let restored: String = try RestoreJob.directory(in: staging)
        let (parent, depth, isPresent): (Descriptor, Int, Bool) = try walk(from: root)
        defer { withExtendedLifetime(parent) {} }
        // The first directory that the volume lacks moves in with all below it.
        let source: String = ([restored] + parts[...depth]).joined(separator: "/")
        let target: String = Self.entry(parts[depth], in: parent)
        if isPresent {
            guard replaces else { throw refusal }
            try HostFiles.rename(target, to: staging + "/.replaced")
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
                    "\(directory) is not a directory in the volume, so nothing was changed",
                    cause: .invalidPath)
            }
        }
        throw VolumeError("the path is empty")
    }

    private static func entry(_ name: String, in directory: Descriptor) -> String {
        "/proc/self/fd/\(directory.number)/\(name)"
    }
}
