internal import CProcess
internal import Glibc
internal import HostSystem
internal import Primitives
internal import Runtimes
internal import Synchronization
internal import VolumeProtocol

/// One run of restic, which ends with this process.
///
/// SAFETY: the structure that describes the child lives until it has started.
final class ResticProcess: Sendable {
    /// Where its standard output goes.
    enum Output: Sendable {
        /// It is returned together with the errors.
        case text
        case file(String)
        /// The errors are dropped. If the reader throws, restic is killed.
        case reader(@Sendable (Descriptor) throws -> Void)
    }

    private struct State {
        var process: Int32?
        var isStopped: Bool = false
    }

    /// restic prints a line for each file that fails, and there may be millions.
    private static let textBytesMax: Int = 16 << 10

    private let state: Mutex<State> = Mutex(State())

    private let output: Output

    init(output: Output = .text) { self.output = output }

    /// The archive's runs through its loader, so that it needs neither root nor a writable /run.
    static var command: [String]? {
        let found: String? = Spawn.find("restic")
        if let found, Distribution.directory.map(found.hasPrefix) != true { return [found] }
        return Distribution.command(of: .restic)
    }

    /// - Returns: its exit code, and the start of what it printed.
    func run(
        _ arguments: [String], environment: [String] = [], in directory: String = "/"
    ) async throws -> (code: Int32, output: String) {
        guard let command = Self.command else {
            throw VolumeError("restic is not installed on the node: run apt-get install restic")
        }
        let result: Result<(Int32, String), any Error> = await withTaskCancellationHandler {
            await runBlocking {
                Result {
                    try self.block(
                        command[0], command.dropFirst() + arguments, environment, directory)
                }
            }
        } onCancel: {
            stop()
        }
        try Task.checkCancellation()
        return try result.get()
    }

    /// Kills it. A repository stays valid whenever restic ends.
    func stop() {
        state.withLock { state in
            state.isStopped = true
            if let process = state.process { kill(process, SIGKILL) }
        }
    }

    private func block(
        _ path: String, _ arguments: [String], _ environment: [String], _ directory: String
    ) throws -> (Int32, String) {
        let (process, pipe): (Int32, Descriptor) = try start(
            path, arguments, environment, directory)
        state.withLock { state in
            state.process = process
            if state.isStopped { kill(process, SIGKILL) }
        }
        var failure: (any Error)?
        if case .reader(let read) = output {
            do {
                try read(pipe)
            } catch {
                failure = error
                stop()
            }
        }
        var printed: Bytes = []
        // A pipe that cannot be read has ended.
        while let more = try? HostFiles.read(from: pipe.number, path: path, bytesMax: 4_096),
            !more.isEmpty
        {
            printed += more.prefix(Self.textBytesMax - printed.count)
        }
        // Once it has been waited for, its number may be another process's.
        state.withLock { $0.process = nil }
        let code: Int32 = Spawn.wait(for: process)
        if let failure { throw failure }
        return (code, String(decoding: printed, as: UTF8.self))
    }

    private func start(
        _ path: String, _ arguments: [String], _ environment: [String], _ directory: String
    ) throws(HostFailure) -> (Int32, Descriptor) {
        let pipe: Pipe = try Pipe()
        let nothing: Descriptor = try HostFiles.open("/dev/null", O_RDWR)
        var standardOutput: Descriptor = pipe.writer
        var standardError: Descriptor = pipe.writer
        switch output {
        case .text: break
        case .file(let file):
            standardOutput = try HostFiles.open(file, O_WRONLY | O_CREAT | O_TRUNC)
        case .reader: standardError = nothing
        }
        var spawn: Spawn = Spawn(
            path: path, arguments: [path] + arguments,
            standard: [nothing.number, standardOutput.number, standardError.number])
        spawn.environment = environment
        spawn.workingDirectory = directory
        let started: keelson_start = unsafe spawn.start { process in
            unsafe process.parent_death_signal = SIGKILL
            return unsafe keelson_start_process(&process)
        }
        withExtendedLifetime((pipe, nothing, standardOutput)) {}
        guard started.error == 0 else { throw HostFailure("exec", path, started.error) }
        return (started.process, pipe.reader)
    }
}
