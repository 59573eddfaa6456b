internal import ArgumentParser
internal import StoreCommands

/// `keelson --help`. It describes Keelson's own commands, and only names those that kubectl has too.
enum HelpSummary {
    private static let namedOnly: Set<String> = [
        "Object", "Workload", "Debugging", "Node", "Other",
    ]

    static var text: String {
        let root: CommandConfiguration = Keelson.configuration
        var described: [String] = []
        var named: [String] = []
        for group in root.groupedSubcommands {
            let commands: [CommandConfiguration] = group.subcommands.map { $0.configuration }
                .filter { $0.shouldDisplay && !StoreTools.names.contains($0.commandName ?? "") }
            if namedOnly.contains(group.name) {
                named.append(
                    row(group.name, commands.compactMap(\.commandName).joined(separator: " ")))
            } else {
                described +=
                    [group.name + ":"] + commands.map { row($0.commandName ?? "", $0.abstract) }
            }
        }
        let sections: [[String]] = [
            [root.abstract], [root.discussion], described, ["More commands:"] + named,
            ["See 'keelson COMMAND --help' for a command, and 'keelson --version' for this build."],
        ]
        return sections.map { $0.joined(separator: "\n") }.joined(separator: "\n\n")
    }

    private static func row(_ name: String, _ text: String) -> String {
        "  " + name + String(repeating: " ", count: max(1, 11 - name.count)) + text
    }
}
