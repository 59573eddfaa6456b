internal import ArgumentParser
internal import CommandSupport

// kubectl takes spellings that the parser of arguments does not.
extension ClusterCommands {
    /// Flags that count if nothing is said.
    private static let flagsThatAreSet: [String: Set<String>] = [
        "delete": ["--wait"], "rollout": ["--watch"], "describe": ["--show-events"],
        "set": ["--overwrite"], "run": ["--attach"], "debug": ["--attach"],
        "apply": ["--overwrite"],
    ]

    private static let flags: Set = [
        "--all", "--all-containers", "--all-namespaces", "--force", "--force-conflicts",
        "--follow", "--ignore-not-found", "--insecure-skip-tls-verify", "--list", "--no-headers",
        "--now", "--output-watch-events", "--overwrite", "--prefix", "--previous", "--prune",
        "--quiet", "--recursive", "--save-config", "--server-side", "--show-events", "--show-kind",
        "--show-labels", "--show-managed-fields", "--stdin", "--timestamps", "--tty", "--wait",
        "--watch", "--watch-only", "--read-only", "--rm", "--attach", "--command", "--client",
        "--ignore-daemonsets", "--delete-emptydir-data", "--disable-eviction",
    ]

    /// Options that may stand without a value, and their values; the first is meant then.
    private static let optionalValues = [
        "--dry-run": ["client", "server", "none"], "--namespaced": ["true", "false"],
        "--cascade": ["background", "foreground", "orphan"],
        "--validate": ["strict", "true", "warn", "ignore", "false"],
    ]

    /// Values that kubectl has deprecated, and still takes.
    private static let synonyms: [String: String] = [
        "--cascade=false": "--cascade=orphan", "--cascade=true": "--cascade=background",
        "--dry-run=false": "--dry-run=none", "--dry-run=true": "--dry-run=client",
    ]

    /// Arguments with the words of one of the commands first, as of `-n shop get pods`.
    package static func verbFirst(_ arguments: [String]) -> [String] {
        var (words, options, rest) = ([String](), [String](), arguments[...])
        var known = all
        while let next = rest.first, !known.isEmpty {
            let name = String(next.hasPrefix("--") ? next.prefix { $0 != "=" } : next.prefix(2))
            let command = known.first {
                $0.configuration.commandName == next || $0.configuration.aliases.contains(next)
            }
            if let command {
                words.append(rest.removeFirst())
                known = command.configuration.subcommands
            } else if ConnectionFlags.withValue.contains(name) || ConnectionFlags.withoutValue.contains(name) {
                let count = ConnectionFlags.withValue.contains(next) ? 2 : 1
                options += rest.prefix(count)
                rest = rest.dropFirst(count)
            } else {
                break
            }
        }
        // A verb that is none of them comes first too, to be refused as such.
        if words.isEmpty, let other = rest.popFirst() { words = [other] }
        return words + options + rest
    }

    /// The arguments of one of the commands as the parser takes them.
    package static func prepared(_ arguments: [String]) -> [String] {
        let verb = arguments.first ?? ""
        var (done, rest) = ([String](), arguments[...])
        while let argument = rest.first, argument != "--" {
            rest.removeFirst()
            let next = rest.first ?? ""
            if !argument.hasPrefix("--") {
                done += argument.hasPrefix("-") ? letters(argument, verb) : [argument]
            } else if argument.contains("=") || flags.contains(argument) {
                // The last word on a flag counts.
                done.removeAll { flags.contains($0) && argument == $0 + "=false" }
                done += switched(argument, verb)
            } else if let values = optionalValues[argument], !values.contains(next) {
                done.append(argument + "=" + values[0])
            } else if let number = Int(next), number < 0 {
                done.append(argument + "=" + rest.removeFirst())
            } else {
                done.append(argument)
            }
        }
        return done + rest
    }

    /// `--flag=true` and `--flag=false`.
    private static func switched(_ argument: String, _ verb: String) -> [String] {
        let flag = String(argument.prefix { $0 != "=" })
        // The parser would take the next word for the value.
        if argument == flag + "=" { return [flag, ""] }
        guard flags.contains(flag) else { return [synonyms[argument] ?? argument] }
        if argument == flag + "=true" { return [flag] }
        guard argument == flag + "=false" else { return [argument] }
        return flagsThatAreSet[verb]?.contains(flag) == true ? ["--no-" + flag.dropFirst(2)] : []
    }

    /// Takes `-Aowide` and `-lapp=web` apart.
    private static func letters(_ argument: String, _ verb: String) -> [String] {
        if argument.hasPrefix("-w=") { return switched("--watch" + argument.dropFirst(2), verb) }
        let withoutValue = verb == "logs" ? "fp" : "ARiqtw"
        let switches = argument.dropFirst().prefix { withoutValue.contains($0) }
        let rest = argument.dropFirst(1 + switches.count)
        guard let option = rest.first, "Lceflnoprsv".contains(option) else { return [argument] }
        let value = rest.dropFirst()
        let words = switches.map { "-\($0)" } + ["-\(option)"]
        return value.isEmpty ? words : words + [String(value.dropFirst(value.first == "=" ? 1 : 0))]
    }
}
