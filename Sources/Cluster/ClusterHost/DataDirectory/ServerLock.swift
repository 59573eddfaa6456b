internal import ClusterConnection
internal import FoundationEssentials
package import Glibc
internal import HostSystem

// SAFETY: the C functions are given values and strings that outlive the calls, and keep no pointer.

/// A lock that a server holds for as long as its process lives. The kernel names the holder, so
/// unlike a pid file it never points at another process after a crash or a reboot.
package struct ServerLock: Sendable {
    private let file: Int32

    init(taking directory: String) throws {
        file = try DataDirectory.append(to: DataDirectory(directory).lock)
        var lock: flock = Self.wholeFile
        guard unsafe fcntl(file, F_SETLK, &lock) == 0 else {
            throw LifecycleError("another server is using \(directory)")
        }
        ftruncate(file, 0)
    }

    /// Says that the server is ready, and where.
    func announce(_ url: String) {
        _ = unsafe write(file, url + "\n", url.utf8.count + 1)
    }

    /// Notes that the server was stopped on purpose, so that clients do not ask whether it is meant. It does nothing
    /// if no server has run there, or if another one has started meanwhile.
    package static func markStopped(_ directory: DataDirectory) throws {
        guard HostFiles.status(directory.lock) != nil, try holder(of: directory) == nil else {
            return
        }
        try HostFiles.write(Array(Kubeconfig.stoppedMark.utf8), at: directory.lock, mode: 0o600)
    }

    /// The server that runs on a directory, with its URL once it is ready.
    package static func holder(of directory: DataDirectory) throws -> (
        process: pid_t, url: String?
    )? {
        let file: Int32 = unsafe open(directory.lock, O_RDONLY | O_CLOEXEC)
        guard file >= 0 else {
            if errno == ENOENT { return nil }
            throw LifecycleError("cannot open \(directory.lock): \(HostCalls.words(errno))")
        }
        defer { close(file) }
        var lock: flock = wholeFile
        guard unsafe fcntl(file, F_GETLK, &lock) == 0, lock.l_type != Int16(F_UNLCK) else {
            return nil
        }
        guard lock.l_pid > 0 else {
            throw LifecycleError("the server of \(directory.path) runs in another PID namespace")
        }
        let text: String = (try? String(contentsOfFile: directory.lock, encoding: .utf8)) ?? ""
        return (lock.l_pid, text.hasSuffix("\n") ? String(text.dropLast()) : nil)
    }

    private static var wholeFile: flock {
        flock(l_type: Int16(F_WRLCK), l_whence: Int16(SEEK_SET), l_start: 0, l_len: 0, l_pid: 0)
    }
}
