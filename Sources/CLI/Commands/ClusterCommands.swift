package import ArgumentParser
internal import BackupCommands
internal import ClusterAccess
internal import ClusterCommands
internal import HostSystem
internal import Kubectl
internal import ModelCommands
internal import Primitives

/// The verbs of kubectl, and how their arguments are read.
package enum ClusterCommands {
    /// The commands, as subcommands of the one program.
    package static let all: [any ParsableCommand.Type] =
        models + backups + overview + machines + kubectlVerbs

    package static let models: [any ParsableCommand.Type] = [ModelCommand.self]
    package static let backups: [any ParsableCommand.Type] = [
        RestoreCommand.self, HistoryCommand.self, BackupCommand.self, VolumeCommand.self,
    ]
    package static let overview: [any ParsableCommand.Type] = [
        StatusCommand.self, ProblemCommand.self, DashboardCommand.self, PlanCommand.self, DriftCommand.self,
        SyncCommand.self, TreeCommand.self,
    ]
    package static let machines: [any ParsableCommand.Type] = [
        TokenCommand.self, NodeCommand.self, CertificateCommand.self, UpgradeCommand.self,
    ]
    package static let maintenance: [any ParsableCommand.Type] = [
        CordonCommand.self, UncordonCommand.self, DrainCommand.self,
    ]
    package static let objects: [any ParsableCommand.Type] = [
        ApplyCommand.self, GetCommand.self, CreateCommand.self, DeleteCommand.self,
        DiffCommand.self, EditCommand.self, PatchCommand.self, ReplaceCommand.self,
        LabelCommand.self, AnnotateCommand.self,
    ]
    package static let workloads: [any ParsableCommand.Type] = [
        RunCommand.self, ExposeCommand.self, SetCommand.self, ScaleCommand.self,
        RolloutCommand.self, WaitCommand.self,
    ]
    package static let debugging: [any ParsableCommand.Type] = [
        DescribeCommand.self, LogsCommand.self, EventsCommand.self, TopCommand.self,
        ExecCommand.self, CopyCommand.self, PortForwardCommand.self, DebugCommand.self,
    ]
    package static let client: [any ParsableCommand.Type] = [
        ConfigCommand.self, AuthCommand.self, ExplainCommand.self, APIResourcesCommand.self,
        ClusterInfoCommand.self, VersionCommand.self,
    ]
    private static let kubectlVerbs: [any ParsableCommand.Type] =
        objects + workloads + debugging + maintenance + client

    static func isKubectlVerb(_ verb: String) -> Bool {
        kubectlVerbs.contains { $0.configuration.commandName == verb }
    }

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
        let isDiff = [DiffCommand.configuration.commandName, DriftCommand.configuration.commandName].contains(path.last)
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
        let synonyms: [String: String] = path.count > 1 ? [:] : ["undo": "restore", "diagnose": "status", "problems": "status"]
        if let meant = synonyms[verb] ?? Suggestion.nearest(to: verb, among: names) {
            text += "\n\nDid you mean this?\n\t\(meant)"
        }
        Standard.complain(text)
        return ExitCode(1)
    }
}
