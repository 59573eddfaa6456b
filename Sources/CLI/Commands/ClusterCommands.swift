package import ArgumentParser
internal import ClusterAccess

/// The verbs of kubectl, and how their arguments are read.
package enum ClusterCommands {
    /// The commands, as subcommands of the one program.
    package static var all: [any ParsableCommand.Type] { verbs }

    private static let verbs: [any ParsableCommand.Type] = [
        GetCommand.self, CreateCommand.self, DeleteCommand.self, ScaleCommand.self,
        LabelCommand.self, AnnotateCommand.self, PatchCommand.self, SetCommand.self,
        ApplyCommand.self, WaitCommand.self, RolloutCommand.self, LogsCommand.self,
        RunCommand.self, ExposeCommand.self, EditCommand.self, ReplaceCommand.self,
        PortForwardCommand.self, CopyCommand.self, DebugCommand.self, CordonCommand.self,
        UncordonCommand.self, DrainCommand.self, AuthCommand.self, ConfigCommand.self,
        VersionCommand.self, ClusterInfoCommand.self,
        ExecCommand.self, EventsCommand.self, APIResourcesCommand.self, StatusCommand.self,
        TreeCommand.self, PlanCommand.self, DriftCommand.self, DiffCommand.self,
        DescribeCommand.self, ExplainCommand.self, TopCommand.self, TokenCommand.self,
        NodeCommand.self, CertificateCommand.self, VolumeCommand.self, BackupCommand.self,
        ModelCommand.self,
        HistoryCommand.self, RestoreCommand.self, DashboardCommand.self,
    ]

    /// Whether arguments begin with one of the commands.
    package static func isOne(_ arguments: [String]) -> Bool {
        guard let verb = arguments.first else { return false }
        return all.contains { $0.configuration.commandName == verb }
    }

    /// Says what is wrong with the arguments of one of the commands.
    /// - Parameter path: the words that name it.
    /// - Returns: the exit code.
    package static func complain(_ message: String, path: [String]) -> ExitCode {
        let lines = message.split(separator: "\n", omittingEmptySubsequences: false)
        let first = lines.first.map(String.init) ?? ""
        Standard.complain("error: " + first.prefix(1).lowercased() + first.dropFirst())
        Standard.complain("See '\(path.joined(separator: " ")) --help' for usage.")
        let isDiff = path.last == DiffCommand.configuration.commandName
        return ExitCode(isDiff ? DiffCommand.failureCode : 1)
    }

    /// Says that there is no such command.
    /// - Parameters:
    ///   - path: the words before it.
    ///   - names: the commands that there are.
    /// - Returns: the exit code.
    package static func complainOfUnknown(
        _ verb: String, of path: [String], among names: [String]
    ) -> ExitCode {
        let parent = path.joined(separator: " ")
        var text = "error: unknown command \"\(verb)\" for \"\(parent)\""
        if let meant = Suggestion.nearest(to: verb, among: names) {
            text += "\n\nDid you mean this?\n\t\(meant)"
        }
        Standard.complain(text)
        return ExitCode(1)
    }
}
