internal import ArgumentParser
internal import HostSystem
internal import NIOCore
internal import NIOPosix
internal import Wire

/// Why a command ends without success; the exit codes are etcdctl's.
struct CommandFailure: Error {
    /// For people; empty where everything was said.
    var message: String
    var exitCode: Int32 = 1

    /// The arguments make no sense; nothing was done.
    static func badArguments(_ message: String) -> CommandFailure {
        CommandFailure(message: message, exitCode: 128)
    }

    /// The output format does not exist for the command; nothing was done.
    static func badFormat(_ message: String) -> CommandFailure {
        CommandFailure(message: message, exitCode: 4)
    }

    /// The store, or the way to it, refused. A time-out says what stood in the way.
    init(_ status: GRPCStatus) {
        switch status.code {
        case .unavailable where !status.message.hasPrefix("etcdserver: "):
            self.init(message: "context deadline exceeded (\(status.message))")
        default: self.init(message: status.message)
        }
    }

    init(message: String, exitCode: Int32 = 1) {
        self.message = message
        self.exitCode = exitCode
    }
}

/// Runs a command's body to its end, from a thread that may block, and turns its failure into a
/// line and an exit code.
package func runToEnd(_ body: @escaping @Sendable () async throws -> Void) throws {
    let loop = MultiThreadedEventLoopGroup.singleton.any()
    do {
        try loop.makeFutureWithTask(body).wait()
    } catch let failure as CommandFailure {
        if !failure.message.isEmpty { complain(error: failure.message) }
        throw ExitCode(failure.exitCode)
    } catch let status as GRPCStatus {
        complain(error: CommandFailure(status).message)
        throw ExitCode(1)
    }
}

/// Says a line on standard error.
func complain(_ line: String) {
    StandardStream.error.offer(line + "\n")
}

/// Says on standard error what has failed.
func complain(error message: String) {
    let words: [String] = Array(CommandLine.arguments.dropFirst())
    complain((EtcdctlVerbs.isOne(words) ? "Error: " : "error: ") + message)
}

/// The commands that etcdctl has too, whose errors begin as its errors do. All others of the program
/// begin with `error: `.
package enum EtcdctlVerbs {
    package static func isOne(_ arguments: [String]) -> Bool {
        let groups: Set<String> = ["member", "endpoint", "alarm", "defrag", "check", "snapshot"]
        guard let start = arguments.firstIndex(where: groups.contains),
            start == 0 || arguments[0].hasPrefix("-")
        else { return false }
        let verb: String = arguments.dropFirst(start + 1).first ?? ""
        return arguments[start] != "snapshot" || ["save", "restore", "status"].contains(verb)
    }
}
