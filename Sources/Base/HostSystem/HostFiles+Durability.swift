internal import CProcess
internal import Glibc
package import Primitives

/// What makes files survive a power cut. Every call waits for the disk.
extension HostFiles {
    /// Syncs files and directories. A new name needs its directory synced too.
    package static func sync(_ paths: String...) throws(HostFailure) {
        for path in paths {
            let file: Descriptor = try open(path, O_RDONLY)
            try HostCalls.check("fsync", path) { fsync(file.number) }
        }
    }

    /// Syncs the whole file system of a path: for trees that another program has written.
    package static func syncFileSystem(of path: String) throws(HostFailure) {
        let file: Descriptor = try open(path, O_RDONLY)
        try HostCalls.check("syncfs", path) { keelson_sync_file_system(file.number) }
    }

    /// As `replace`; after a power cut the file is the old one or the whole new one, and the new one
    /// once this has returned.
    package static func replaceDurably(_ path: String, with bytes: Bytes) throws(HostFailure) {
        try replace(path, with: bytes, syncs: true)
        try sync(BytePath(path).directory)
    }
}
