internal import Glibc
internal import HostSystem

/// Runs a credential plugin and collects its standard output. Standard error is inherited.
///
/// SAFETY: `read` and `poll` are given buffers with their sizes.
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
        let reader: Descriptor
        let process: pid_t
        do throws(HostFailure) {
            let pipe: Pipe = try Pipe()
            let nothing: Descriptor = try HostFiles.open("/dev/null", O_RDONLY)
            defer { withExtendedLifetime((pipe, nothing)) {} }
            var spawn: Spawn = Spawn(
                path: Spawn.find(words[0]) ?? "", arguments: words,
                standard: [keepsInput ? 0 : nothing.number, pipe.writer.number, 2])
            (spawn.environment, spawn.keepsSession) = (environment.map { "\($0)=\($1)" }, true)
            (reader, process) = (pipe.reader, try spawn.start())
        } catch {
            throw failure(error.code)
        }
        defer { withExtendedLifetime(reader) {} }
        var output: [UInt8] = []
        let problem: String? = collect(reader.number, into: &output)
        if problem != nil { kill(process, SIGKILL) }
        let code: Int32 = Spawn.wait(for: process)
        if let problem { throw Failure(problem: problem) }
        guard code <= 128 else { throw Failure(problem: "was killed by signal \(code - 128)") }
        guard code == 0 else { throw Failure(problem: "failed with exit code \(code)") }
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

    private static func failure(_ code: Int32) -> Failure {
        if code == ENOENT { return Failure(problem: "not found", isMissing: true) }
        return Failure(problem: "cannot be started: " + (unsafe String(cString: strerror(code))))
    }
}
