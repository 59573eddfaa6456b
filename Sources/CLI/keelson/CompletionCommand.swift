internal import ArgumentParser
internal import Commands

/// `keelson completion`.
struct CompletionCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "completion",
        abstract: "Print a script that completes commands in a shell.",
        discussion: """
            source <(keelson completion bash)
            keelson completion zsh > ~/.zfunc/_keelson
            keelson completion fish > ~/.config/fish/completions/keelson.fish
            """)
    @Argument(help: "bash, zsh or fish.", completion: .list(["bash", "zsh", "fish"]))
    var shell: String?

    func run() throws {
        guard let shell else { throw Self.failure("shell not specified") }
        guard let known = CompletionShell(rawValue: shell) else {
            throw Self.failure("unsupported shell type \"\(shell)\"")
        }
        print(Self.corrected(Keelson.completionScript(for: known), for: known))
    }

    /// ArgumentParser's scripts run the first word of the line, which fails for an alias. In fish 3, its way to
    /// ask for the cursor's position replaces the word under the cursor, and an empty word arrives as two quotes.
    private static func corrected(_ script: String, for shell: CompletionShell) -> String {
        switch shell {
        case .bash:
            return script.replacing(
                #""${COMP_WORDS[0]}" "${@}""#,
                with: #"local -r program="${BASH_ALIASES[${COMP_WORDS[0]}]:-${COMP_WORDS[0]}}""# + "\n    "
                    + #""${program%% *}" "${@}""#) + "\n" + #"""
                for __keelson_alias in "${!BASH_ALIASES[@]}"; do
                    case ${BASH_ALIASES[$__keelson_alias]} in
                    keelson | */keelson) complete -o filenames -F _keelson "$__keelson_alias" ;;
                    esac
                done
                unset __keelson_alias
                """#
        case .zsh:
            return script.replacing(#"command_name="${words[1]}""#, with: #"command_name="${${aliases[${words[1]}]:-${words[1]}}%% *}""#)
        default:
            return script.replacing(#"$tokens[..$index] \'\' "#, with: "$tokens[..$index] '' ")
                .replacing("(__keelson_tokens -tC)", with: #"(string length -- "$(commandline -ct)")"#)
                .split(separator: "\n", omittingEmptySubsequences: false).map(withCommandCondition)
                .joined(separator: "\n")
        }
    }

    /// fish evaluates each distinct condition once, and each of these parses the line. A first condition that
    /// all flags of a command share spares it the thousands of other commands' flags.
    private static func withCommandCondition(_ line: Substring) -> String {
        let start: String = "complete -c 'keelson' "
        guard line.hasPrefix(start + "-n "), let command = line.split(separator: "\"", maxSplits: 2).dropFirst().first
        else { return String(line) }
        let condition: String = "-n '__keelson_should_offer_completions_for_flags_or_options \"\(command)\"' "
        return start + condition + String(line.dropFirst(start.count))
    }

    private static func failure(_ message: String) -> ExitCode {
        ClusterCommands.complain(message, path: ["keelson", "completion"])
    }
}
