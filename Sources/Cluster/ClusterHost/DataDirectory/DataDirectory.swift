internal import FoundationEssentials
internal import Glibc
internal import HostSystem

// SAFETY: `open` is given a string that outlives the call.

/// The paths in a server's data directory that `up` and `down` use.
package struct DataDirectory {
    /// Absolute, without a trailing slash.
    package let path: String

    /// - Parameter given: nil for ~/.keelson/server.
    package init(_ given: String?) {
        let home: String = ProcessInfo.processInfo.environment["HOME"] ?? URL.homeDirectory.path
        path = URL(filePath: given ?? home + "/.keelson/server").standardizedFileURL.path
    }

    package var node: String { path + "/node" }
    package var log: String { path + "/server.log" }
    var lock: String { path + "/server.lock" }
    /// Beside the directory, so that backups survive its loss.
    package var backups: String { path + "-backups" }

    /// Opens a file for appending that only its owner can read.
    package static func append(to path: String) throws -> Int32 {
        let file: Int32 = unsafe open(path, O_RDWR | O_CREAT | O_APPEND | O_CLOEXEC, 0o600)
        guard file >= 0 else {
            throw LifecycleError("cannot open \(path): \(HostCalls.words(errno))")
        }
        return file
    }
}

package struct LifecycleError: Error, CustomStringConvertible {
    package let description: String

    package init(_ description: String) {
        self.description = description
    }
}
