internal import Glibc

/// Starts and stops the gateway and the DNS server, which outlive the node agent as shims do.
package enum GatewayProcess {
    /// A gateway that finds another in its directory exits at once.
    /// - Returns: its process ID, for `hasEnded`.
    package static func start(
        program: String, verb: String, directory: String
    ) throws(HostFailure) -> Int32 {
        try HostFiles.makeFolder(directory)
        let log: Descriptor = try HostFiles.open(directory + "/log", O_WRONLY | O_CREAT | O_APPEND)
        let files: [Descriptor] = [try HostFiles.open("/dev/null", O_RDONLY), log, log]
        defer { withExtendedLifetime(files) {} }
        var spawn: Spawn = Spawn(
            path: program, arguments: ["keelson", verb, directory], standard: files.map(\.number))
        (spawn.environment, spawn.workingDirectory) = ([], "/")
        return try spawn.start()
    }

    /// Reaps a gateway that this process started.
    package static func hasEnded(_ process: Int32) -> Bool { waitpid(process, nil, WNOHANG) != 0 }

    /// Ends the gateway of a directory at once.
    /// - Parameter child: an unreaped child that may not hold the directory's lock yet.
    package static func stop(directory: String, or child: Int32? = nil) {
        if let process = holder(directory: directory) ?? child { kill(process, SIGKILL) }
    }

    /// The last line of the log in a directory.
    package static func lastWords(directory: String) -> String? {
        HostFiles.text(directory + "/log")?.split(separator: "\n").last.map { String($0) }
    }

    /// The process that serves a directory. The kernel says which holds its lock, so the ID is
    /// never stale.
    // SAFETY: the structure outlives the call that fills it.
    package static func holder(directory: String) -> Int32? {
        guard let file = try? HostFiles.open(directory + "/pid", O_RDONLY) else { return nil }
        var lock: flock = flock()
        lock.l_type = Int16(F_WRLCK)
        let result: Int32 = withExtendedLifetime(file) { unsafe fcntl(file.number, F_GETLK, &lock) }
        return result == 0 && lock.l_type != Int16(F_UNLCK) && lock.l_pid > 0 ? lock.l_pid : nil
    }
}
