internal import Primitives
internal import StoreCommands
internal import SystemdUnits

/// The arguments of `keelson up --service`, and what they do to the unit's settings.
struct ServiceRequest: Equatable {
    /// A flag with its value, as it was written.
    struct Flag: Equatable {
        var words: [String]
        var name: String { RecoveryFlags.name(of: words[0]) }

        var value: String? {
            get {
                words[0].firstIndex(of: "=").map { String(words[0][$0...].dropFirst()) }
                    ?? words.dropFirst().first
            }
            set { words = ["--" + name] + (newValue.map { [$0] } ?? []) }
        }
    }

    /// The settings file from now on, and the one that adds to it for the next start only.
    struct Settings: Equatable {
        var lasting: EnvironmentFile
        var once: EnvironmentFile?
    }

    /// Flags that do something once, and would do it again at a later start.
    private static let actions: [String] =
        ["restore-from", "rehearsal", "force-new-cluster", "migrate-network", "replace-cluster-ca"]
        + RestoreRequest.momentFlags
    /// A unit has no other way to learn these from the user's shell.
    private static let inherited: Set<String> = [
        "HTTP_PROXY", "HTTPS_PROXY", "NO_PROXY", "http_proxy", "https_proxy", "no_proxy",
        "SSL_CERT_FILE",
        "SSL_CERT_DIR",
    ]
    private static let tokenVariable: String = "KEELSON_TOKEN"

    /// Nil for the unit that the machine has.
    var unit: SystemdUnit?
    var restarts: Bool = false
    private var resets: Bool = false
    private var unset: [String] = []
    private var flags: [Flag] = []
    private var variables: [String: String] = [:]
    private var environment: [String: String] = [:]

    /// Asks for no change.
    init(_ unit: SystemdUnit) { self.unit = unit }

    /// Nil without `--service`.
    /// - Parameter directory: the working directory, which the unit does not share.
    init?(_ arguments: [String], environment: [String: String], directory: String) throws(FlagError)
    {
        let all: [Flag] = Self.flags(in: arguments)
        guard all.contains(where: { $0.name == "service" }) else { return nil }
        self.environment = environment
        for flag in all {
            let isSwitch: Bool = ["reset", "restart"].contains(flag.name)
            guard flag.words[0].hasPrefix("-"), flag.words.count <= 2,
                !isSwitch || flag.value == nil
            else {
                throw FlagError(
                    "unexpected argument \"\(flag.words.last ?? "")\"; see keelson up --help")
            }
            guard flag.value != nil || !["unset", "env", "token"].contains(flag.name) else {
                throw FlagError("flag needs an argument: --\(flag.name)")
            }
            let value: String = flag.value ?? ""
            switch flag.name {
            case "service":
                unit = SystemdUnit(rawValue: value)
                guard unit != nil || flag.value == nil else {
                    throw FlagError(
                        "invalid --service \"\(value)\": expected server, agent or store")
                }
            case "reset": resets = true
            case "restart": restarts = true
            case "unset": unset.append(String(value.drop { $0 == "-" }))
            // In the environment, it stays out of `ps`.
            case "token": variables[Self.tokenVariable] = value
            case "env": try set(variable: value)
            case "check": throw FlagError("--check is a flag of keelson server")
            default: flags.append(Self.absolute(flag, in: directory))
            }
        }
        guard !has("cluster") || has("restore-from") else {
            throw FlagError(
                "--cluster cannot be combined with --service: a named cluster runs without systemd")
        }
    }

    /// A flag replaces the remembered ones of its name. Actions are not remembered.
    func settings(after old: EnvironmentFile) throws(FlagError) -> Settings {
        var lasting: EnvironmentFile = old
        var kept: [Flag] = Self.flags(in: old.flags)
        for name in unset {
            guard lasting[name] != nil || kept.contains(where: { $0.name == name }) else {
                throw FlagError("--unset \(name): the unit has no such flag or variable")
            }
            lasting[name] = nil
        }
        // A server that founds the cluster anew must not turn to its former peers.
        let founds: Bool = has("force-new-cluster") || has("restore-from")
        var dropped: [String] = unset + flags.map(\.name) + (founds ? ["join"] : [])
        let leavesJoin: Bool = dropped.contains("join") && !has("join")
        var given: [String: String] = variables
        if has("join"), !has("token-file") {
            given[Self.tokenVariable] = given[Self.tokenVariable] ?? environment[Self.tokenVariable]
        }
        if leavesJoin || has("token-file") || given[Self.tokenVariable] != nil {
            dropped += ["token", "token-file"]
            lasting[Self.tokenVariable] = nil
        }
        // The restored cluster has its own backup policy, unless this server is given one.
        let once: [String] =
            Self.actions
            + (has("restore-from") && !has("backup-dir") ? ["encryption-key-file"] : [])
        kept.removeAll { resets || dropped.contains($0.name) && !once.contains($0.name) }
        lasting.flags = (kept + flags.filter { !once.contains($0.name) }).flatMap(\.words)

        let credentials: [String: String] = environment.filter { $0.key.hasPrefix("AWS_") }
        if usesBucket("backup-dir") { given.merge(credentials) { explicit, _ in explicit } }
        if !flags.isEmpty || old.variables.isEmpty {
            given.merge(environment.filter { Self.inherited.contains($0.key) }) { explicit, _ in
                explicit
            }
        }
        for name in given.keys.sorted() where !unset.contains(name) { lasting[name] = given[name] }
        // The order of flags and variables is no reason for a restart.
        if Self.meaning(of: lasting) == Self.meaning(of: old) { lasting = old }

        let actions: [Flag] = flags.filter { once.contains($0.name) }
        guard !actions.isEmpty else { return Settings(lasting: lasting) }
        var extra = EnvironmentFile("")
        extra.flags = lasting.flags + actions.flatMap(\.words)
        for name in credentials.keys.sorted() where usesBucket("restore-from") {
            extra[name] = credentials[name]
        }
        return Settings(lasting: lasting, once: extra)
    }

    private func has(_ name: String) -> Bool { flags.contains { $0.name == name } }

    private func usesBucket(_ name: String) -> Bool {
        flags.contains { $0.name == name && $0.value?.hasPrefix("s3://") == true }
    }

    private mutating func set(variable text: String) throws(FlagError) {
        let name = String(text.prefix { $0 != "=" })
        guard name.first?.isNumber == false, name != "KEELSON_FLAGS",
            name.allSatisfy({ $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "_") })
        else {
            throw FlagError("invalid --env: expected NAME=VALUE or NAME, other than KEELSON_FLAGS")
        }
        guard
            let value = name.count < text.count
                ? String(text.dropFirst(name.count + 1)) : environment[name]
        else {
            throw FlagError(
                "--env \(name): the variable is not set here; sudo keeps it with --preserve-env=\(name)"
            )
        }
        variables[name] = value
    }

    private static func meaning(of file: EnvironmentFile) -> [String: [String?]] {
        var all: [String: [String?]] = file.variables.mapValues { [$0] }
        all["KEELSON_FLAGS"] = nil
        for flag in flags(in: file.flags) { all["--" + flag.name, default: []].append(flag.value) }
        return all
    }

    /// A flag begins with a dash and a letter, so `-` and `-1` are values. So is the argument of `--unset`.
    private static func flags(in words: [String]) -> [Flag] {
        var flags: [Flag] = []
        for word in words {
            let isFlag: Bool = word.hasPrefix("-") && word.first { $0 != "-" }?.isLetter == true
            if flags.isEmpty || isFlag && flags.last?.words != ["--unset"] {
                flags.append(Flag(words: [word]))
            } else {
                flags[flags.count - 1].words.append(word)
            }
        }
        return flags
    }

    private static func absolute(_ flag: Flag, in directory: String) -> Flag {
        let known: ServerFlag? = (ServerFlag.sections.flatMap(\.flags) + ServerFlag.agent).first {
            $0.name == flag.name
        }
        guard known?.takesPath ?? ["-file", "-dir"].contains(where: flag.name.hasSuffix),
            let value = flag.value
        else {
            return flag
        }
        let host: String = flag.name == "registry-ca" ? value.prefix { $0 != "=" } + "=" : ""
        let path = String(value.dropFirst(host.count))
        // A colon marks a location such as s3://BUCKET.
        guard !["", "-"].contains(path), !BytePath(path).isAbsolute,
            !path.prefix(while: { $0 != "/" }).contains(":")
        else { return flag }
        var changed: Flag = flag
        changed.value = host + directory + "/" + path
        return changed
    }
}
