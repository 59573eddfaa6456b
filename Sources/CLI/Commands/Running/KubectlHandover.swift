internal import ClusterAccess
internal import FoundationEssentials
internal import Glibc
internal import HostSystem

/// Hands what only kubectl does to an installed one, with the same connection.
package enum KubectlHandover {
    private static let verbs: [String] = [
        "alpha", "api-versions", "attach", "autoscale", "certificate approve", "certificate deny",
        "kuberc", "kustomize",
        "plugin", "proxy",
        "taint", "apply edit-last-applied", "apply set-last-applied", "apply view-last-applied",
        "auth reconcile",
        "cluster-info dump", "config delete-cluster", "config delete-user", "config get-clusters",
        "config get-users", "config set", "config set-cluster", "config set-credentials",
        "config unset",
        "config view", "create ing", "create ingress", "create pc", "create pdb",
        "create poddisruptionbudget",
        "create priorityclass", "create quota", "create resourcequota", "set resources", "set sa",
        "set selector",
        "set serviceaccount", "set subject",
    ]
    /// The `kubectl` of `keelson envtest` is this program.
    private static let guardVariable: String = "KEELSON_RUNS_KUBECTL"

    /// Does not return if the arguments need kubectl.
    /// - Parameter given: as they were typed.
    package static func runIfNeeded(_ given: [String]) {
        guard let feature = feature(of: given) else { return }
        guard Standard.variable(guardVariable) == nil, let program = Spawn.find("kubectl") else {
            Standard.complain("error: \(feature) needs kubectl, which is not installed")
            exit(1)
        }
        var environment: [String: String] = ProcessInfo.processInfo.environment
        environment[guardVariable] = "1"
        // kubectl reports a file that cannot be read itself.
        let files: [String] = (try? Kubeconfig.load(nil, inCluster: .last))?.files ?? []
        if Standard.variable("KUBECONFIG") == nil, let file = files.first {
            environment["KUBECONFIG"] = file
        }
        var spawn: Spawn = Spawn(path: program, arguments: ["kubectl"] + given)
        (spawn.environment, spawn.keepsSession) = (environment.map { "\($0)=\($1)" }, true)
        Standard.complain("error: \(spawn.replaceThisProcess())")
        exit(1)
    }

    /// What the arguments ask for that only kubectl has.
    static func feature(of given: [String]) -> String? {
        let arguments: [String] = Array(ClusterCommands.verbFirst(given).prefix { $0 != "--" })
        let words: [String] = ClusterCommands.withoutCommonOptions(arguments)
        if let verb = verbs.first(where: {
            words.starts(with: $0.split(separator: " ").map(String.init))
        }) {
            return "\"\(verb)\""
        }
        guard ClusterCommands.isOne(arguments) else { return nil }
        for (before, word) in zip(words, words.dropFirst()) {
            if word.hasPrefix("-k") || word.hasPrefix("--kustomize") { return "--kustomize" }
            let format: Substring? =
                ["-o", "--output"].contains(before)
                ? word[...]
                : ["--output=", "-o=", "-o"].first(where: word.hasPrefix).map {
                    word.dropFirst($0.count)
                }
            if word.hasPrefix("--template")
                || ["go-template", "template", "kyaml"].contains(where: {
                    format?.hasPrefix($0) == true
                })
            {
                return "this output format"
            }
            if words[0] == "debug",
                ["--copy-to", "node/", "nodes/"].contains(where: word.hasPrefix)
            {
                return "debugging a node or a copy of a pod"
            }
        }
        return nil
    }
}
