internal import Glibc

/// Starts and stops the gateway, which outlives the node agent as container shims do.
package enum GatewayProcess {
    /// A gateway that finds another in its directory exits at once.
    /// - Returns: its process ID, for `hasEnded`.
    package static func start(
        program: String, verb: String, directory: String
    ) throws(RuntimeFailure) -> Int32 {
        let standard: [Descriptor] = try host { () throws(HostFailure) in
            try HostFiles.makeFolder(directory)
            let log: Descriptor = try HostFiles.open(
                directory + "/log", O_WRONLY | O_CREAT | O_APPEND)
            return [try HostFiles.open("/dev/null", O_RDONLY), log, log]
        }
        return try ProcessStart(
            path: program, arguments: ["keelson", verb, directory], environment: [],
            standard: standard
        ).start()
    }

    /// Reaps a gateway that this process started.
    package static func hasEnded(_ process: Int32) -> Bool { waitpid(process, nil, WNOHANG) != 0 }

    /// Ends the gateway of a directory at once. The kernel says who holds its lock, so a stale
    /// process ID is never signalled.
    // SAFETY: the structure outlives the call that fills it.
    package static func stop(directory: String) {
        guard let file = try? HostFiles.open(directory + "/pid", O_RDONLY) else { return }
        var lock: flock = flock()
        lock.l_type = Int16(F_WRLCK)
        let result: Int32 = withExtendedLifetime(file) { unsafe fcntl(file.number, F_GETLK, &lock) }
        if result == 0, lock.l_type != Int16(F_UNLCK), lock.l_pid > 0 { kill(lock.l_pid, SIGKILL) }
    }
}
