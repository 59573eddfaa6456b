package import Environment

/// Makes files for segments to come. To fill one takes a while, so that another thread does it
/// while the log goes on; only the log gives it the name under which it is used.
package enum SpareFile {
    /// A file in the making. No log looks at it before it is whole.
    static let name = "next"
    /// Synced at a time: the log's own sync waits behind whatever the disk has been given.
    static let stepBytes: Int = 2 << 20

    /// Makes a file of zeros in a log's folder, which `SegmentedLog.adoptSpare` may then take over.
    /// - Parameter sizeBytes: what `SegmentedLog.missingSpareBytes` has said.
    /// - Returns: whether it is there. Without it the next segment is a small one; what is wrong
    ///   with the disk, the log will meet itself.
    package static func make(disk: any Disk, directory: String, sizeBytes: Int) -> Bool {
        let path = directory + "/" + name
        do {
            let file = try disk.open(path, .createIfMissing)
            defer { file.close() }
            for start in stride(from: 0, to: sizeBytes, by: stepBytes) {
                try file.preallocate(size: min(start + stepBytes, sizeBytes))
                try file.sync()
            }
            return true
        } catch {
            // The next start takes away what cannot be removed now.
            try? disk.remove(path)
            return false
        }
    }
}
