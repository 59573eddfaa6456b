internal import CSpawn
internal import Glibc

/// Runs a credential plugin and collects its standard output. Standard error is inherited.
///
/// SAFETY: the C strings, file actions and attributes outlive `posix_spawnp`, which keeps none of
/// them; `read` is given a buffer with its size.
enum PluginProcess {
    struct Failure: Error {
        var problem: String
        var isMissing: Bool = false
    }

    private static let outputBytesMax: Int = 1 << 20
    /// Long enough for a login in a browser.
    private static let timeout: Duration = .seconds(600)

    static func output(
        of words: [String], environment: [String: String], keepsInput: Bool
    ) throws(Failure) -> [UInt8] {
        var ends: [Int32] = [-1, -1]
        guard unsafe pipe(&ends) == 0 else { throw failure(errno) }
        for end in ends { _ = fcntl(end, F_SETFD, FD_CLOEXEC) }
        defer { close(ends[0]) }
        var process: pid_t = 0
        let code: Int32 = spawn(&process, words, environment, output: ends[1], keepsInput)
        close(ends[1])
        guard code == 0 else { throw failure(code) }
        var output: [UInt8] = []
        let problem: String? = collect(ends[0], into: &output)
        if problem != nil { kill(process, SIGKILL) }
        var status: Int32 = 0
        while unsafe waitpid(process, &status, 0) < 0, errno == EINTR {}
        if let problem { throw Failure(problem: problem) }
        guard status & 0x7F == 0 else {
            throw Failure(problem: "was killed by signal \(status & 0x7F)")
        }
        guard status == 0 else { throw Failure(problem: "failed with exit code \(status >> 8)") }
        return output
    }

    /// - Returns: why the output did not end.
    private static func collect(_ descriptor: Int32, into output: inout [UInt8]) -> String? {
        let deadline: ContinuousClock.Instant = .now + timeout
        var buffer: [UInt8] = [UInt8](repeating: 0, count: 16 << 10)
        while output.count <= outputBytesMax {
            guard ContinuousClock.now < deadline else { return "did not finish in 10 minutes" }
            var wanted: pollfd = pollfd(fd: descriptor, events: Int16(POLLIN), revents: 0)
            guard unsafe poll(&wanted, 1, 1_000) > 0 else { continue }
            let count: Int = unsafe read(descriptor, &buffer, buffer.count)
            if count == 0 { return nil }
            if count > 0 { output += buffer[..<count] }
        }
        return "printed more than 1 MiB"
    }

    private static func spawn(
        _ process: inout pid_t, _ words: [String], _ environment: [String: String], output: Int32,
        _ keepsInput: Bool
    ) -> Int32 {
        var actions: posix_spawn_file_actions_t = unsafe posix_spawn_file_actions_t()
        unsafe posix_spawn_file_actions_init(&actions)
        defer { unsafe posix_spawn_file_actions_destroy(&actions) }
        unsafe posix_spawn_file_actions_adddup2(&actions, output, 1)
        if !keepsInput {
            unsafe posix_spawn_file_actions_addopen(&actions, 0, "/dev/null", O_RDONLY, 0)
        }
        unsafe keelson_close_other_descriptors(&actions)
        // Dispatch threads block signals, and an operator ignores those that it handles.
        var attributes: posix_spawnattr_t = posix_spawnattr_t()
        unsafe posix_spawnattr_init(&attributes)
        defer { unsafe posix_spawnattr_destroy(&attributes) }
        var signals: sigset_t = sigset_t()
        unsafe sigemptyset(&signals)
        unsafe posix_spawnattr_setsigmask(&attributes, &signals)
        for number in [SIGINT, SIGTERM, SIGPIPE] { unsafe sigaddset(&signals, number) }
        unsafe posix_spawnattr_setsigdefault(&attributes, &signals)
        unsafe posix_spawnattr_setflags(
            &attributes, Int16(POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF))
        let settings: [String] = environment.map { "\($0)=\($1)" }
        let arguments: [UnsafeMutablePointer<CChar>?] =
            unsafe words.map { unsafe strdup($0) } + [nil]
        let variables: [UnsafeMutablePointer<CChar>?] =
            unsafe settings.map { unsafe strdup($0) } + [nil]
        defer { unsafe (arguments + variables).forEach { unsafe free($0) } }
        return unsafe posix_spawnp(&process, words[0], &actions, &attributes, arguments, variables)
    }

    private static func failure(_ code: Int32) -> Failure {
        if code == ENOENT { return Failure(problem: "not found", isMissing: true) }
        return Failure(problem: "cannot be started: " + (unsafe String(cString: strerror(code))))
    }
}
