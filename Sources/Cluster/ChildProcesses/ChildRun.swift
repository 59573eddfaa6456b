internal import CJournal
internal import CProcess
internal import Glibc
internal import HostSystem
package import Logging
internal import NIOCore
internal import NIOPosix
internal import ResourceModel

/// A child process of this binary. It has the link as its standard input,
/// the journal as its standard output, and its log as standard error.
///
/// SAFETY: the C functions fill locals, and `Spawn` keeps what the process is started with.
package actor ChildRun: RunningChild {

    package nonisolated let link: ProcessLink
    package nonisolated let process: Int32
    private let output: any Channel
    private let watchdog: Watchdog
    /// Why this process has ended it.
    private var verdict: String?
    private var isReaped: Bool = false

    package init(arguments: [String], log: Logger) async throws {
        watchdog = try Watchdog()
        let (near, far): (Int32, Descriptor) = try Self.socketPair()
        link = try await ProcessLink(socket: near)
        let (reader, writer): (Int32, Descriptor) = try Self.socketPair()
        output = try await ClientBootstrap(group: MultiThreadedEventLoopGroup.singleton)
            .channelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    try channel.pipeline.syncOperations.addHandler(ChildLog.receiver(log))
                }
            }.withConnectedSocket(reader).get()
        let journal: Descriptor = watchdog.descriptor
        // The kernel sends the signal when the starting thread ends, and a loop's never does.
        process = try await output.eventLoop.submit {
            // This path still leads to the running binary after an upgrade has replaced its file.
            let spawn: Spawn = Spawn(
                path: "/proc/self/exe", arguments: arguments,
                standard: [far.number, journal.number, writer.number])
            let started: keelson_start = unsafe spawn.start {
                unsafe $0.parent_death_signal = SIGKILL
                return unsafe keelson_start_process(&$0)
            }
            guard started.error == 0 else { throw HostFailure("exec", spawn.path, started.error) }
            return started.process
        }.get()
    }

    private static func socketPair() throws(HostFailure) -> (Int32, Descriptor) {
        var ends: [Int32] = [-1, -1]
        let type: Int32 = Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue)
        try HostCalls.check("socketpair", "") { unsafe socketpair(AF_UNIX, type, 0, &ends) }
        return (ends[0], Descriptor(ends[1]))
    }

    package var progress: UInt64 { watchdog.progress }

    /// Ends the process if it exceeds a limit: first with a backtrace, and at the next call for good.
    package func enforceLimits(_ allowance: inout ChildMemoryLimit) -> Bool {
        guard verdict == nil else {
            kill()
            return true
        }
        guard !isReaped, let found = watchdog.inspect(process, &allowance)
        else {
            return watchdog.hasJobs
        }
        verdict = found.reason
        if found.thread.map({ keelson_abort_thread(process, $0) }) != 0 { kill() }
        return true
    }

    package func kill() {
        if !isReaped { Glibc.kill(process, SIGKILL) }
    }

    package func finish() async -> ChildTermination {
        var status: Int32 = 0
        kill()
        while unsafe waitpid(process, &status, WNOHANG) == 0 {
            // A sleep that cancellation does not cut short. It does not fail.
            try? await output.eventLoop.scheduleTask(in: .milliseconds(2)) {}.futureResult.get()
        }
        isReaped = true
        link.close()
        // Its last lines are read first, unless a process that it has left holds the socket open.
        let limit: Scheduled<Void> = output.eventLoop.scheduleTask(in: .milliseconds(200)) {
            [output] in
            output.close(promise: nil)
        }
        try? await output.closeFuture.get()
        limit.cancel()
        let signal: Int32 = status & 0x7F
        guard signal != 0 else {
            return ChildTermination(cause: status == 0 ? nil : "exit code \(status >> 8 & 0xFF)")
        }
        let place: String = watchdog.place
        let how: String = verdict ?? (unsafe String(cString: strsignal(signal))).lowercased()
        let cause: String = place.isEmpty ? how : "\(how) in \(place)"
        return ChildTermination(
            cause: cause,
            suspects: watchdog.culprits(wasKilled: signal == SIGKILL).map {
                Suspect(subject: $0, cause: cause)
            })
    }
}

/// Puts a child's lines into its parent's log.
private enum ChildLog {
    static func receiver(_ log: Logger) -> Receiver<ByteBuffer> {
        var pending: [UInt8] = []
        return Receiver { buffer in
            let lines: [ArraySlice<UInt8>] = (pending + buffer.readableBytesView)
                .split(separator: 0x0A, omittingEmptySubsequences: false)
            pending = Array(lines[lines.count - 1])
            for line in lines.dropLast() where !line.isEmpty { pass(Array(line), to: log) }
        }
    }

    private static func pass(_ line: [UInt8], to log: Logger) {
        // What is not JSON comes from the Swift runtime, as the message of a trap.
        guard let members = (try? JSON(parsing: line))?.objectValue?.members, members.count >= 3
        else {
            return log.warning("\(String(decoding: line, as: UTF8.self))")
        }
        let levels: [String: Logger.Level] = [
            "debug": .debug, "info": .info, "warn": .warning, "error": .error,
        ]
        let facts: [(String, Logger.MetadataValue)] = members.dropFirst(3).map {
            ($0.name, .string($0.value.stringValue ?? ""))
        }
        log.log(
            level: levels[members[0].value.stringValue ?? ""] ?? .error,
            "\(members[2].value.stringValue ?? "")", metadata: Dictionary(facts) { $1 })
    }
}
