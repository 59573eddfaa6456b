internal import Glibc

/// Other programs that run on this one's streams while it waits.
///
/// SAFETY: the copies of the words are freed after the call, which keeps none of them.
package enum Foreground {
    /// Runs a program that is looked for in `PATH`, with this process's environment.
    /// - Parameter words: its name and its arguments; not empty.
    /// - Returns: its exit code, or 128 plus the signal that ended it, as shells have it.
    /// - Throws: why it could not be started.
    package static func run(_ words: [String]) throws(ConsoleError) -> Int32 {
        let arguments = unsafe words.map { unsafe strdup($0) } + [nil]
        defer { unsafe arguments.forEach { unsafe free($0) } }
        var process: pid_t = 0
        let code = unsafe posix_spawnp(&process, words[0], nil, nil, arguments, environ)
        guard code == 0 else { throw ConsoleError(code: code) }
        var status: Int32 = 0
        while unsafe waitpid(process, &status, 0) < 0 {
            guard errno == EINTR else { throw ConsoleError(code: errno) }
        }
        let signal = status & 0x7F
        return signal == 0 ? (status >> 8) & 0xFF : 128 + signal
    }
}
