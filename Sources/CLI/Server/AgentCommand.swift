internal import ArgumentParser
internal import ClusterHost
internal import Glibc
internal import HostSystem
internal import Logging
internal import StoreCommands

/// `keelson agent`: a worker node, without a store or an API server.
struct AgentCommand: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "agent", abstract: "Run a worker node of a cluster in the foreground.")

    @Argument(parsing: .captureForPassthrough, completion: FlagCompletion.of(.agent))
    var arguments: [String] = []

    func run() throws {
        // Before any other thread is there: threads inherit the signal mask.
        let host = LinuxHost(commit: BuildInfo.commit)
        guard Set(arguments).isDisjoint(with: ["-h", "--help", "-help"]) else {
            return print(ServerHelp.agent)
        }
        var flags: [String] = arguments
        let isCheck: Bool = OwnFlags.takeSwitch("check", from: &flags)
        let options: AgentSettings
        let config: MachineConfig
        do {
            config = try MachineConfig(flags, for: .agent)
            options = try config.parsed { try AgentSettings($0) }
        } catch {
            StandardStream.error.offer("error: \(error)\n")
            Glibc.exit(2)
        }
        if isCheck {
            try CheckOnly.finish(warnings: config.warnings + options.machine.fileProblems) {
                try StartCheck.run(options)
                return true
            }
        }
        let log: Logger = LineLog.logger(level: options.logLevel)
        for warning in config.warnings { log.warning("\(warning)") }
        try runToEnd {
            do {
                try await ClusterAgent.run(options, in: host, log)
            } catch {
                log.critical("cannot run the agent", metadata: ["reason": "\(error)"])
                Glibc.exit(1)
            }
        }
    }
}
