/// The flags that choose a cluster and a user, which may stand before the verb.
package enum ConnectionFlags {
    /// Those of `ClusterOptions` that take a value.
    package static let withValue: Set<String> = [
        "-n", "-s", "--as", "--as-group", "--certificate-authority", "--cluster", "--context",
        "--kubeconfig", "--namespace", "--request-timeout", "--server", "--token", "--user",
        "--client-certificate", "--client-key", "--tls-server-name", "-v", "--v",
        // Only kubectl has these.
        "--as-uid", "--as-user-extra", "--cache-dir", "--kuberc", "--password", "--username",
    ]
    package static let withoutValue: Set<String> = [
        "--insecure-skip-tls-verify", "--disable-compression", "--match-server-version",
        "--warnings-as-errors",
    ]

    /// The verb of this process.
    package static var verb: String {
        removed(from: Array(CommandLine.arguments.dropFirst())).first ?? "the command"
    }

    package static func removed(from arguments: [String]) -> [String] {
        var (words, rest) = ([String](), arguments[...])
        while let next = rest.popFirst() {
            let name = String(next.hasPrefix("--") ? next.prefix { $0 != "=" } : next.prefix(2))
            if withValue.contains(next) { rest = rest.dropFirst() }
            if !withValue.contains(name), !withoutValue.contains(name) { words.append(next) }
        }
        return words
    }
}
