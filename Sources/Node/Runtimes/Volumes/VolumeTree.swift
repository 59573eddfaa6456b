package import Glibc
package import HostSystem

/// Walks over the files of a volume that containers may be changing, following no symlink.
///
/// SAFETY: paths passed to the kernel are locals that outlive the call.
package enum VolumeTree {
    /// `O_PATH`, which Glibc hides from Swift.
    private static let pathOnly: Int32 = 0o10_000_000
    /// Each level holds a descriptor.
    private static let depthMax: Int = 256

    /// Gives a volume to the pod's `fsGroup`; new files inherit the group.
    /// - Parameter isRootEnough: leaves a volume alone whose root is right (`OnRootMismatch`).
    package static func own(
        _ path: String, group: Int64, isReadOnly: Bool, isRootEnough: Bool
    ) throws(HostFailure) {
        let id: gid_t = gid_t(clamping: group)
        if isRootEnough, let root = HostFiles.status(path), root.st_gid == id,
            root.st_mode & S_ISGID != 0
        {
            return
        }
        try walk(path) { (file, status) throws(HostFailure) in
            let added: mode_t =
                (isReadOnly ? 0o440 : 0o660) | (status.st_mode.kind == S_IFDIR ? 0o2110 : 0)
            try HostCalls.check("chown", path) { unsafe chown(file, uid_t.max, id) }
            try HostCalls.check("chmod", path) {
                unsafe chmod(file, status.st_mode & 0o7777 | added)
            }
        }
    }

    /// The disk space that a volume takes.
    package static func usedBytes(_ path: String) -> Int64 {
        var bytes: Int64 = 0
        // The visitor does not throw.
        try? walk(path) { _, status in bytes += Int64(status.st_blocks) * 512 }
        return bytes
    }

    /// Visits each regular file, by a path that leads to it whatever is renamed meanwhile.
    package static func forEachFile(
        in path: String, _ visit: (String, stat) throws(HostFailure) -> Void
    ) throws(HostFailure) {
        try walk(path) { (file, status) throws(HostFailure) in
            if status.st_mode.kind == S_IFREG { try visit(file, status) }
        }
    }

    private static func walk(
        _ path: String, _ visit: (String, stat) throws(HostFailure) -> Void
    ) throws(HostFailure) {
        try walk(try? HostFiles.open(path, pathOnly | O_NOFOLLOW), depth: 0, visit)
    }

    /// Visits a directory after its entries, so that an interrupted walk leaves the root undone.
    /// - Parameter file: nil for one that has gone meanwhile, which needs nothing.
    private static func walk(
        _ file: Descriptor?, depth: Int, _ visit: (String, stat) throws(HostFailure) -> Void
    ) throws(HostFailure) {
        guard let file, let status = HostFiles.status(of: file.number),
            status.st_mode.kind != S_IFLNK
        else { return }
        if status.st_mode.kind == S_IFDIR, depth < depthMax {
            for entry in (try? DirectoryEntry.all(in: file, at: "")) ?? [] {
                try walk(try? entry.open(pathOnly, as: ""), depth: depth + 1, visit)
            }
        }
        try visit(file.path, status)
        withExtendedLifetime(file) {}
    }
}
