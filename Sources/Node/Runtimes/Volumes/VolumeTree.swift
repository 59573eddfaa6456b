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
        try walk(path, depth: 0) { (file, status) throws(HostFailure) in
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
        try? walk(path, depth: 0) { _, status in bytes += Int64(status.st_blocks) * 512 }
        return bytes
    }

    /// Visits each regular file, by a path that leads to it whatever is renamed meanwhile.
    package static func forEachFile(
        in path: String, _ visit: (String, stat) throws(HostFailure) -> Void
    ) throws(HostFailure) {
        try walk(path, depth: 0) { (file, status) throws(HostFailure) in
            if status.st_mode.kind == S_IFREG { try visit(file, status) }
        }
    }

    /// Visits a directory after its entries, so that an interrupted walk leaves the root undone.
    private static func walk(
        _ path: String, depth: Int, _ visit: (String, stat) throws(HostFailure) -> Void
    ) throws(HostFailure) {
        // A file that has gone meanwhile needs nothing.
        guard let file = try? HostFiles.open(path, pathOnly | O_NOFOLLOW),
            let status = HostFiles.status(of: file.number), status.st_mode.kind != S_IFLNK
        else { return }
        if status.st_mode.kind == S_IFDIR, depth < depthMax {
            for name in HostFiles.names(in: file.path) {
                try walk(file.path + "/" + name, depth: depth + 1, visit)
            }
        }
        try visit(file.path, status)
        withExtendedLifetime(file) {}
    }
}
