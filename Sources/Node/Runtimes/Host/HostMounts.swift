internal import CProcess
internal import Glibc
package import HostSystem
internal import Primitives

/// The mounts that the node makes below its data directory.
///
/// SAFETY: paths passed to the C library are locals that outlive the call; the result of
/// `realpath` is copied and freed.
package enum HostMounts {
    /// The path without symlinks; nil if it does not exist.
    package static func canonical(_ path: String) -> String? {
        guard let resolved = unsafe realpath(path, nil) else { return nil }
        defer { unsafe free(resolved) }
        return unsafe String(cString: resolved)
    }

    /// The path without symlinks, as far as it exists.
    package static func resolved(_ path: String) -> String {
        if let whole = canonical(path) { return whole }
        guard let parent = BytePath(path).parent, !parent.isEmpty else { return path }
        return resolved(parent) + "/" + BytePath(path).name
    }

    /// The mount points at or below a path, in the order in which they were mounted.
    package static func points(below path: String) throws(HostFailure) -> [String] {
        guard let root = canonical(path) else { return [] }
        let table: [UInt8] = try HostFiles.read("/proc/self/mountinfo", bytesMax: .max)
        return table.split(separator: 0x0A).compactMap { line in
            let fields: [ArraySlice<UInt8>] = line.split(separator: 0x20, maxSplits: 5)
            guard fields.count > 4 else { return nil }
            let point: String = unescaped(fields[4])
            return BytePath(point).isWithin(root) ? point : nil
        }
    }

    /// The kernel writes blanks and backslashes as `\ooo`.
    private static func unescaped(_ field: ArraySlice<UInt8>) -> String {
        var bytes: [UInt8] = []
        var rest: ArraySlice<UInt8> = field
        while let byte = rest.popFirst() {
            if byte == 0x5C,
                let code = UInt8(String(decoding: rest.prefix(3), as: UTF8.self), radix: 8)
            {
                bytes.append(code)
                rest = rest.dropFirst(3)
            } else {
                bytes.append(byte)
            }
        }
        return String(decoding: bytes, as: UTF8.self)
    }

    package static func detachAll(below path: String) throws(HostFailure) {
        // A symlink is removed, not followed.
        guard HostFiles.link(path) == nil else { return }
        for point in try points(below: path).reversed() {
            // One below a detached mount has gone with it.
            if unsafe keelson_detach_mount(point) != 0, errno != EINVAL, errno != ENOENT {
                throw HostFailure("umount", point, errno)
            }
        }
    }

    /// Lets mounts below a directory pass between the machine and containers. Where its file system
    /// does not, as without systemd, the directory becomes a shared mount of its own.
    package static func share(_ path: String) throws(HostFailure) {
        guard let root = canonical(path) else { throw HostFailure("realpath", path, ENOENT) }
        var nearest: (length: Int, isShared: Bool) = (0, false)
        let table: [UInt8] = try HostFiles.read("/proc/self/mountinfo", bytesMax: .max)
        for fields in table.split(separator: 0x0A).map({ $0.split(separator: 0x20) })
        where fields.count > 6 {
            let point: String = unescaped(fields[4])
            guard point == "/" || BytePath(root).isWithin(point), point.utf8.count >= nearest.length
            else { continue }
            nearest = (point.utf8.count, fields[6...].contains { $0.starts(with: "shared:".utf8) })
        }
        guard !nearest.isShared else { return }
        for flags in [MS_BIND | MS_REC, MS_SHARED | MS_REC] {
            try HostCalls.check("mount", root) { unsafe mount(root, root, nil, UInt(flags), nil) }
        }
    }

    /// Mounts a tmpfs on a directory, unless one is there.
    static func mountMemory(at path: String, sizeBytes: Int64?) throws(HostFailure) {
        guard HostFiles.status(path)?.st_dev == HostFiles.status(path + "/..")?.st_dev else {
            return
        }
        try HostCalls.check("mount tmpfs", path) {
            unsafe keelson_mount_tmpfs(path, sizeBytes ?? 0)
        }
    }

    /// Binds `subPath` of a volume at `target`, creating missing directories. Containers write to
    /// the volume, so the path is resolved once, within the volume, and the result is pinned.
    /// - Parameter added: Permissions of a new directory beyond those of the volume.
    package static func pin(
        _ subPath: String, of volume: String, at target: String, addingMode added: UInt32 = 0
    ) throws(HostFailure) {
        let root: Descriptor = try HostFiles.open(volume, O_RDONLY | O_DIRECTORY)
        let mode: mode_t = (HostFiles.status(of: root.number)?.st_mode ?? 0o755) & 0o7777 | added
        func open(_ path: String) throws(HostFailure) -> Descriptor {
            Descriptor(
                try HostCalls.check("open subPath", subPath) {
                    unsafe keelson_open_beneath(root.number, path)
                })
        }
        var reached: Descriptor = root
        var path: String = "."
        for name in BytePath(subPath).components {
            path += "/" + name
            let isNew: Bool = unsafe mkdirat(reached.number, name, mode) == 0
            reached = try open(path)
            if isNew { _ = unsafe chmod(reached.path, mode) }
        }
        try detachAll(below: target)
        try HostFiles.remove(target)
        try HostFiles.makeFolder(BytePath(target).directory)
        if HostFiles.isFolder(reached.path) {
            try HostFiles.makeFolder(target)
        } else {
            try HostFiles.write([], at: target, mode: 0o600)
        }
        try HostCalls.check("mount", target) { unsafe keelson_bind_mount(reached.path, target) }
        withExtendedLifetime((root, reached)) {}
    }
}

extension HostFiles {
    /// A regular file that a container may have written; nil if there is none, or if the path leaves the directory.
    package static func read(_ path: String, beneath directory: String, bytesMax: Int) -> [UInt8]? {
        guard let root = try? open(directory, O_RDONLY | O_DIRECTORY),
            let file = openRegularFile(path, beneath: root)
        else { return nil }
        return withExtendedLifetime(file) { try? read(file.path, bytesMax: bytesMax) }
    }

    /// Opens a regular file for reading; nil if there is none, or if the path leaves the directory.
    package static func openRegularFile(_ path: String, beneath directory: Descriptor)
        -> Descriptor?
    {
        let number: Int32 = unsafe keelson_open_beneath(directory.number, path)
        guard number >= 0 else { return nil }
        let place: Descriptor = Descriptor(number)
        guard status(of: number)?.st_mode.kind == S_IFREG else { return nil }
        return withExtendedLifetime(place) { try? open(place.path, O_RDONLY) }
    }
}

extension Descriptor {
    /// Leads to exactly this file while the descriptor is open.
    var path: String { "/proc/self/fd/\(number)" }
}
