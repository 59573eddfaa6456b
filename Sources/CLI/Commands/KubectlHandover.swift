internal import ClusterAccess
internal import ClusterConnection
internal import CommandSupport
internal import FoundationEssentials
internal import Glibc
internal import HostSystem

/// Hands what only kubectl does to an installed one, with the same connection.
package enum KubectlHandover {
    private static let verbs: [String] = [
        "alpha", "api-versions", "attach", "autoscale", "certificate approve", "certificate deny",
        "kuberc", "kustomize", "options",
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
        guard let program else {
            Standard.complain("error: \(feature) needs kubectl, which is not installed")
            exit(1)
        }
        run(program, given)
    }

    /// Does not return if our parser refused a flag, and kubectl knows all flags of the command line.
    /// - Returns: the parser's message, with any advice.
    package static func runIfAccepted(_ given: [String], refusal: String) -> String {
        let words: [String] = ClusterCommands.verbFirst(given)
        guard
            ["Unknown option", "does not take any value", "Missing value for"].contains(where: {
                refusal.contains($0)
            }),
            ClusterCommands.isKubectlVerb(words[0])
        else { return refusal }
        guard let program else {
            guard refusal.hasPrefix("Unknown"), !refusal.contains("Did you mean") else {
                return refusal
            }
            return refusal + " (kubectl's other flags work once kubectl is installed)"
        }
        // With --help, kubectl only parses the flags.
        let arguments: [String] = ["kubectl", "--help=true"] + given
        guard let null = try? HostFiles.open("/dev/null", O_RDWR) else { return refusal }
        var trial = Spawn(
            path: program, arguments: arguments, standard: Array(repeating: null.number, count: 3))
        trial.environment = environment(for: given, isTrial: true)
        // A kubectl that cannot start leaves the refusal as it is.
        guard let process = try? withExtendedLifetime(null, { try trial.start() }),
            Spawn.wait(for: process) == 0
        else { return refusal }
        run(program, given)
    }

    private static var program: String? {
        Standard.variable(guardVariable) == nil ? Spawn.find("kubectl") : nil
    }

    /// The environment that leads kubectl to the cluster that `keelson` would use. Does not return if that is unclear.
    /// - Parameter isTrial: kubectl only parses the flags.
    private static func environment(for given: [String], isTrial: Bool = false) -> [String] {
        let words: [String] = Array(given.prefix { $0 != "--" })
        func value(of flag: String) -> String? {
            zip(words, words.dropFirst() + [""]).compactMap {
                (word: String, next: String) -> String? in
                word == flag
                    ? next
                    : word.hasPrefix(flag + "=") ? String(word.dropFirst(flag.count + 1)) : nil
            }.last.flatMap { $0.isEmpty ? nil : $0 }
        }
        let context: String? = value(of: "--context")
        var environment: [String: String] = ProcessInfo.processInfo.environment
        environment[guardVariable] = "1"
        let verb: String = ConnectionFlags.removed(from: words).first ?? ""
        let isLocal: Bool =
            isTrial || ["config", "kuberc", "kustomize", "options", "plugin"].contains(verb)
        let namesServer: Bool = (value(of: "--server") ?? value(of: "-s")) != nil
        do {
            let configuration: Kubeconfig = try Kubeconfig.load(
                value(of: "--kubeconfig"),
                inCluster: isLocal ? .never : namesServer ? .skipped : .last,
                context: context)
            if !isLocal, !namesServer, value(of: "--cluster") == nil {
                try configuration.checkNoClusterIsHidden(
                    ofContext: context ?? configuration.currentContext)
            }
            if Standard.variable("KUBECONFIG") == nil, let file = configuration.files.first {
                environment["KUBECONFIG"] = file
            }
        } catch let unclear as Kubeconfig.UnclearChoice {
            Standard.complain("error: \(unclear)")
            exit(1)
        } catch {
            // kubectl reports a file that cannot be read itself.
        }
        environment["KUBECTL_APPLYSET"] = "true"
        return environment.map { "\($0)=\($1)" }
    }

    private static func run(_ program: String, _ given: [String]) -> Never {
        let words: [String] = ClusterCommands.prepared(ClusterCommands.verbFirst(given))
        if words.first == "apply", words.contains("--wait") {
            Standard.complain(
                "Warning: kubectl runs this command, and its --wait does not wait for readiness")
        }
        var spawn = Spawn(path: program, arguments: ["kubectl"] + given)
        (spawn.environment, spawn.keepsSession) = (environment(for: given), true)
        Standard.complain("error: \(spawn.replaceThisProcess())")
        exit(1)
    }

    /// What the arguments ask for that only kubectl has.
    static func feature(of given: [String]) -> String? {
        let arguments: [String] = Array(ClusterCommands.verbFirst(given).prefix { $0 != "--" })
        let words: [String] = ConnectionFlags.removed(from: arguments)
        if let verb = verbs.first(where: {
            words.starts(with: $0.split(separator: " ").map(String.init))
        }) {
            return "\"\(verb)\""
        }
        guard ClusterCommands.isOne(arguments) else { return nil }
        for (before, word) in zip(words, words.dropFirst()) {
            if word.hasPrefix("-k") || word.hasPrefix("--kustomize"),
                !["apply", "plan", "drift"].contains(words[0])
            {
                return "--kustomize"
            }
            let format: Substring? =
                ["-o", "--output"].contains(before)
                ? word[...]
                : ["--output=", "-o=", "-o"].first(where: word.hasPrefix).map {
                    word.dropFirst($0.count)
                }
            if word.hasPrefix("--template")
                || ["go-template", "template", "kyaml", "jsonpath-as-json"].contains(where: {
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
