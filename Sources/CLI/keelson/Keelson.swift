internal import ArgumentParser
internal import ClusterCommands
internal import Commands
internal import Containerd
internal import EtcdServer
internal import HostSystem
internal import Server
internal import StoreCommands

/// The one binary: each part of the control plane is a subcommand.
@main
struct Keelson: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "keelson",
        abstract: "Kubernetes in one binary, with model serving and restore built in.",
        discussion: """
            keelson up                                # start a cluster on this machine
            keelson status                            # find out what is broken, and why
            keelson model serve iris.joblib           # serve a model
            keelson restore -n shop --to 10m          # undo a mistake

            kubectl's commands work too. Those not listed here go to an installed kubectl.
            """,
        version: "keelson \(ServerVersion.keelson)\netcd Version: \(ServerVersion.etcd)\n"
            + "Git SHA: \(BuildInfo.commit)\nBuild: \(BuildInfo.kind)",
        groupedSubcommands: [
            CommandGroup(name: "Cluster", subcommands: ServerCommands.cluster),
            CommandGroup(name: "Model serving", subcommands: ClusterCommands.models),
            CommandGroup(
                name: "Backup and restore", subcommands: ClusterCommands.backups + [ServerCommands.recover, SnapshotCommand.self]),
            CommandGroup(name: "Health and drift", subcommands: ClusterCommands.overview + [DoctorCommand.self]),
            CommandGroup(name: "Object", subcommands: ClusterCommands.objects),
            CommandGroup(name: "Workload", subcommands: ClusterCommands.workloads),
            CommandGroup(name: "Debugging", subcommands: ClusterCommands.debugging),
            CommandGroup(
                name: "Node",
                subcommands: ClusterCommands.machines + ClusterCommands.maintenance + [ServerCommands.image]),
            CommandGroup(name: "etcd", subcommands: [ServerCommands.store] + StoreTools.commands),
            CommandGroup(
                name: "Other", subcommands: ClusterCommands.client + [CompletionCommand.self, ServerCommands.envtest]),
        ])

    /// Parses the arguments and runs what they ask for.
    static func main() {
        Distribution.prepareEnvironment()
        ServerCommands.runStoreIfCalledAsEtcd(CommandLine.arguments)
        ServerCommands.runHelperIfAsked(CommandLine.arguments)
        SmokeTestServer.runIfAsked(CommandLine.arguments)
        KubectlHandover.runIfNeeded(Array(CommandLine.arguments.dropFirst()))
        SystemdNotifier.claimSocket()
        let arguments = EtcdSources.converted(
            ClusterCommands.verbFirst(StoreTools.resolving(Array(CommandLine.arguments.dropFirst()))))
        if [[], ["help"], ["--help"], ["-h"]].contains(arguments) { return print(HelpSummary.text) }
        guard arguments.first != "help" else { return main(clusterCommand: arguments, path: ["keelson"]) }
        let path = checkedPath(arguments)
        if ClusterCommands.isOne(arguments) { return main(clusterCommand: arguments, path: path) }
        if EtcdctlVerbs.isOne(arguments) { return main(arguments) }
        do {
            var command: any ParsableCommand = try parseAsRoot(arguments)
            try command.run()
        } catch {
            let text: String = fullMessage(for: error)
            guard text.hasPrefix("Error: ") else { end(with: error) }
            StandardStream.error.offer("e" + text.dropFirst() + "\n")
            exit(withError: exitCode(for: error))
        }
    }

    /// The words that name the command. Ends the program if a word stands where a command should
    /// that is none.
    private static func checkedPath(_ arguments: [String]) -> [String] {
        var command: any ParsableCommand.Type = Keelson.self
        var path = ["keelson"]
        for word in arguments {
            let known = command.configuration.subcommands
            guard !known.isEmpty, !word.hasPrefix("-") else { break }
            // What concerns the store complains as etcdctl does, which lacks most of `snapshot`.
            let isOurs = command == SnapshotCommand.self || ClusterCommands.isOne(arguments)
            guard path.count == 1 || isOurs else { break }
            let next = known.first {
                $0.configuration.commandName == word || $0.configuration.aliases.contains(word)
            }
            guard let next else {
                // It may be an argument of the command that need not be named.
                if command.configuration.defaultSubcommand != nil { break }
                let names = known.compactMap { $0.configuration.commandName }
                exit(withError: ClusterCommands.complainOfUnknown(word, of: path, among: names))
            }
            command = next
            path.append(word)
        }
        return path
    }

    private static func main(clusterCommand arguments: [String], path: [String]) {
        let parsed = Result { try parseAsRoot(ClusterCommands.prepared(arguments)) }
        switch parsed {
        case .failure(let error): end(with: told(error, path: path))
        case .success(var command):
            let outcome = Result { try command.run() }
            if case .failure(let error) = outcome { end(with: error) }
        }
    }

    /// The argument parser's help wraps examples, which then cannot be pasted, and lists a command's own flags last.
    private static func end(with error: any Error) -> Never {
        guard exitCode(for: error) == .success, fullMessage(for: error).hasPrefix("OVERVIEW:") else { exit(withError: error) }
        let unwrapped: [Substring] = fullMessage(for: error, columns: 1_000).split(separator: "\n\n")
        var sections: [Substring] = fullMessage(for: error).split(separator: "\n\n")
        for (index, text) in zip(sections.indices, unwrapped) where text.hasPrefix("keelson ") { sections[index] = text }
        if let own = sections.firstIndex(where: { $0.hasPrefix("OPTIONS:") }),
            let shared = sections.firstIndex(where: { $0.hasPrefix("BACKUP:") || $0.hasPrefix("CONNECTION:") }), shared < own
        {
            let options: Substring = sections.remove(at: own)
            sections.insert(options.hasSuffix("\n") ? options.dropLast() : options, at: shared)
        }
        // Most commands have the same seventeen, which would fill half of the page.
        if let index = sections.firstIndex(where: { $0.hasPrefix("CONNECTION:") }), !CommandLine.arguments.contains("--help-hidden") {
            sections[index] = """
                CONNECTION:
                  -n, --namespace, --context, --kubeconfig, and kubectl's other flags for the
                  connection. --help-hidden describes them.\(sections[index].hasSuffix("\n") ? "\n" : "")
                """
        }
        print(sections.joined(separator: "\n\n"))
        exit()
    }

    /// Says what is wrong with arguments as kubectl does; what else ends a command has been said.
    private static func told(_ error: any Error, path: [String]) -> any Error {
        if error is ExitCode || exitCode(for: error) == .success { return error }
        let refusal: String = KubectlHandover.runIfAccepted(
            Array(CommandLine.arguments.dropFirst()), refusal: message(for: error))
        return ClusterCommands.complain(refusal, path: path)
    }
}
