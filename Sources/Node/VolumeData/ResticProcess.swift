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
    private struct State {
        var process: Int32?
        var isStopped: Bool = false
    }

    private let state: Mutex<State> = Mutex(State())

    private let outputPath: String?

    /// - Parameter outputPath: gets its standard output, so that only its errors are kept.
    init(outputPath: String? = nil) { self.outputPath = outputPath }

    /// The archive's runs through its loader, so that it needs neither root nor a writable /run.
    static var command: [String]? {
        let found: String? = Spawn.find("restic")
        if let found, Distribution.directory.map(found.hasPrefix) != true { return [found] }
        return Distribution.command(of: .restic)
    }

    /// - Returns: its exit code, and the start of what it printed.
    func run(
        _ arguments: [String], environment: [String] = [], in directory: String = "/"
    ) async throws -> (code: Int32, output: ResticOutput) {
        guard let command = Self.command else {
            throw VolumeError("restic is not installed on the node: run apt-get install restic")
        }
        let result: (Int32, ResticOutput) = try await withTaskCancellationHandler {
            try await runBlocking { () throws(RuntimeFailure) in
                do throws(HostFailure) {
                    return try self.block(
                        command[0], command.dropFirst() + arguments, environment, directory)
                } catch {
                    throw .host(error)
                }
            }
        } onCancel: {
            stop()
        }
        try Task.checkCancellation()
        return result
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
    ) throws(HostFailure) -> (Int32, ResticOutput) {
        let (process, output): (Int32, Descriptor) = try start(
            path, arguments, environment, directory)
        state.withLock { state in
            state.process = process
            if state.isStopped { kill(process, SIGKILL) }
        }
        var printed = ResticOutput()
        // A pipe that cannot be read has ended.
        while let more = try? HostFiles.read(from: output.number, path: path, bytesMax: 4_096),
            !more.isEmpty
        {
            printed.append(more)
        }
        // Once it has been waited for, its number may be another process's.
        state.withLock { $0.process = nil }
        return (Spawn.wait(for: process), printed)
    }

    private func start(
        _ path: String, _ arguments: [String], _ environment: [String], _ directory: String
    ) throws(HostFailure) -> (Int32, Descriptor) {
        let pipe: Pipe = try Pipe()
        let nothing: Descriptor = try HostFiles.open("/dev/null", O_RDWR)
        let output: Descriptor =
            try outputPath.map { path throws(HostFailure) in
                try HostFiles.open(path, O_WRONLY | O_CREAT | O_TRUNC)
            } ?? pipe.writer
        var spawn: Spawn = Spawn(
            path: path, arguments: [path] + arguments,
            standard: [
                nothing.number, output.number, pipe.writer.number,
            ])
        spawn.environment = environment
        spawn.workingDirectory = directory
        let started: keelson_start = unsafe spawn.start { process in
            unsafe process.parent_death_signal = SIGKILL
            return unsafe keelson_start_process(&process)
        }
        withExtendedLifetime((pipe, nothing, output)) {}
        guard started.error == 0 else { throw HostFailure("exec", path, started.error) }
        return (started.process, pipe.reader)
    }
}
