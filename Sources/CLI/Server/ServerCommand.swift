internal import APIServer
internal import ArgumentParser
internal import ClusterHost
internal import Glibc
internal import HostSystem
internal import Logging
internal import ServiceModel
internal import StoreCommands

/// `keelson server`: the control plane on one machine: a store and an API server in one process.
struct ServerCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "server",
        abstract: "Run the store, API server, controllers and node agent in the foreground.")

    /// The exit code when the runtime does not fit the cluster's network mode.
    static let wrongModeExitCode: Int32 = 3

    /// Everything: etcd's flags are read by the table that knows them.
    @Argument(parsing: .captureForPassthrough, completion: FlagCompletion.of(.server))
    var arguments: [String] = []

    func run() throws {
        // Before any other thread is there: threads take over from this one what they block.
        let host = LinuxHost(commit: BuildInfo.commit)
        var flags: [String] = arguments
        let isCheck: Bool = OwnFlags.takeSwitch("check", from: &flags)
        let options = parsed(flags)
        if isCheck {
            try CheckOnly.finish(warnings: options.warnings + options.machine.fileProblems) {
                try await StartCheck.run(options, LineLog.logger(level: "error"))
            }
        }
        try runToEnd {
            let log = LineLog.logger(
                outputs: options.store.logOutputs, writesJSON: options.store.logsJSON,
                level: options.store.logLevel)
            do {
                try await ClusterServer.run(options, in: host, log)
            } catch {
                log.critical("cannot start", metadata: ["reason": "\(error)"])
                if case NetworkConflict.mode = error { Glibc.exit(Self.wrongModeExitCode) }
                Glibc.exit(1)
            }
        }
    }

    /// Wrong flags end the process as they do in etcd: a line, and exit code 2.
    private func parsed(_ arguments: [String]) -> ServerSettings {
        do {
            let config = try MachineConfig(arguments, for: .server)
            let parse: ([String]) throws -> ServerSettings? = { given in
                let arguments: [String] = try RecoveryFlags.completing(given)
                var settings: ServerSettings? = try ServerSettings(arguments)
                settings?.recoveryFlags = RecoveryFlags.carried(from: arguments)
                return settings
            }
            if var options = try config.parsed(by: parse) {
                options.warnings += config.warnings
                return options
            }
            print(ServerHelp.text)
            Glibc.exit(0)
        } catch {
            StandardStream.error.offer("error: \(error)\n")
            Glibc.exit(2)
        }
    }
}
