package import ArgumentParser

/// The tools under `keelson store`. They also answer to their released names, without `store`.
package enum StoreTools {
    package static let commands: [any ParsableCommand.Type] = [
        MigrateCommand.self, MemberCommand.self, EndpointCommand.self, AlarmCommand.self,
        DefragCommand.self, CheckCommand.self,
    ]
    package static var names: [String] { commands.compactMap { $0.configuration.commandName } }

    package static var help: String {
        commands.reduce("Tools:") {
            $0
                + "\n  keelson store \($1.configuration.commandName ?? ""): \($1.configuration.abstract)"
        }
    }

    /// Drops `store` before a tool's name. The command `store` cannot have subcommands, because it
    /// passes all its arguments to the parser of etcd's flags.
    package static func resolving(_ arguments: [String]) -> [String] {
        arguments.count > 1 && arguments[0] == "store" && names.contains(arguments[1])
            ? Array(arguments.dropFirst()) : arguments
    }
}
