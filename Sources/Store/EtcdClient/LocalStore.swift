internal import Glibc
internal import Primitives

// SAFETY: `open` and `fcntl` are given values that outlive the calls.

/// Where store commands connect when no endpoint is given.
package enum LocalStore {
    package static let socketName: String = "store.sock"
    /// The data directory of the unit keelson-server.
    package static let packagedDirectory: String = "/var/lib/keelson/server"

    /// The socket of the first of these data directories that a server runs on, or else etcd's default address.
    package static func endpoint(among directories: [String]) -> String {
        let directory: String? = directories.first(where: hasServer)
        return directory.map { "unix://\($0)/\(socketName)" } ?? "127.0.0.1:2379"
    }

    /// The directories that may be the data directory of the server in use.
    package static func directories(_ environment: [String: String], kubeconfig: String?)
        -> [String]
    {
        let usual: [String] = [
            "default.keelson", (environment["HOME"] ?? "") + "/.keelson/server", packagedDirectory,
            "/var/lib/keelson",
        ]
        let files: String = kubeconfig ?? environment["KUBECONFIG"] ?? ""
        let named: [String] = files.split(separator: ":").map { file in
            BytePath(file).directory
        }
        return named.isEmpty ? usual : named
    }

    /// A server that crashed leaves its socket behind, but not its lock.
    private static func hasServer(_ directory: String) -> Bool {
        let file: Int32 = unsafe open(directory + "/server.lock", O_RDONLY | O_CLOEXEC)
        guard file >= 0 else { return false }
        defer { close(file) }
        var lock: flock = flock(
            l_type: Int16(F_WRLCK), l_whence: Int16(SEEK_SET), l_start: 0, l_len: 0, l_pid: 0)
        return unsafe fcntl(file, F_GETLK, &lock) == 0 && lock.l_type != Int16(F_UNLCK)
    }
}
