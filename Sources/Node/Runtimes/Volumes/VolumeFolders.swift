internal import Glibc
internal import HostSystem
internal import Primitives

/// Removes the folders of volumes on a thread of its own: a large one takes minutes, and the tasks
/// of the whole process share a few threads.
package actor VolumeFolders {
    private let executor = QueueExecutor(label: "keelson.volumes")

    /// The queue on which it waits for the disk. SAFETY: the actor keeps its executor.
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        unsafe executor.asUnownedSerialExecutor()
    }

    /// Touches nothing until it is asked to.
    package init() {}

    /// Removes a folder with all that is in it, following no link; one that is not there is fine.
    /// - Throws: if something else is mounted in it, which is not the volume's; then all stays.
    ///   Where the task is cancelled some stays: a server that stops does not wait for it.
    package func remove(_ path: String) throws(RuntimeFailure) {
        try checkNoMounts(in: path)
        try host { () throws(HostFailure) in
            try HostFiles.removeTree(path, unless: { Task.isCancelled })
            try HostFiles.remove(VolumeMark.path(of: path))
        }
    }

    package func checkNoMounts(in path: String) throws(RuntimeFailure) {
        let places = try host { () throws(HostFailure) in try Self.mounts(in: path) }
        if let place = places.first {
            throw RuntimeFailure.invalid("\(place) is a mount point: unmount it first")
        }
    }

    private static func mounts(in path: String) throws(HostFailure) -> [String] {
        // A link goes alone, and nothing is mounted in what is no folder.
        guard HostFiles.link(path) == nil, HostFiles.isFolder(path) else { return [] }
        let folder = try HostFiles.open(path, O_RDONLY | O_DIRECTORY | O_NOFOLLOW)
        // The kernel's table knows no links on the way to a folder.
        let found = withExtendedLifetime(folder) {
            HostFiles.link("/proc/self/fd/\(folder.number)")
        }
        guard let found else { throw HostFailure("readlink", path, ENOENT) }
        let table = try HostFiles.read("/proc/self/mountinfo", bytesMax: 1 << 26)
        return mounts(in: found, table: String(decoding: table, as: UTF8.self))
    }

    /// The places in a folder, or the folder itself, at which something is mounted.
    /// - Parameter table: as in `/proc/self/mountinfo`.
    package static func mounts(in folder: String, table: String) -> [String] {
        let codes: [Character: String] = [
            "\\": "\\134", " ": "\\040", "\t": "\\011", "\n": "\\012",
        ]
        let name = folder.map { codes[$0] ?? String($0) }.joined()
        return table.split(separator: "\n").compactMap { line in
            let fields = line.split(separator: " ")
            guard fields.count > 4 else { return nil }
            let place = String(fields[4])
            return BytePath(place).isWithin(name) ? place : nil
        }
    }
}
