/// Reads etcd's command line and environment.
package enum StoreFlags {
    /// What the command line asks for.
    package enum Outcome: Sendable, Equatable {
        case run(StoreSettings)
        case showHelp
        case showVersion
    }

    /// Flags that etcd has and that change nothing here, with those that take no value apart.
    private static let ignored: Set<String> = [
        "snapshot-count", "max-snapshots", "max-wals", "logger", "log-rotation-config-json",
        "backend-batch-limit", "backend-batch-interval", "backend-bbolt-freelist-type",
        "compaction-batch-limit",
        "compaction-sleep-interval", "downgrade-check-time", "warning-apply-duration",
        "warning-unary-request-duration", "distributed-tracing-address",
        "distributed-tracing-service-name", "distributed-tracing-sampling-rate",
        "distributed-tracing-instance-id", "v2-deprecation", "enable-v2v3",
        "bootstrap-defrag-threshold-megabytes", "raft-read-timeout", "raft-write-timeout",
        "client-cert-file", "client-key-file", "discovery-srv-name", "discovery-fallback",
        "discovery-proxy", "discovery-dial-timeout", "discovery-request-timeout",
        "discovery-keepalive-time", "discovery-keepalive-timeout", "discovery-cert",
        "discovery-key", "discovery-cacert", "discovery-user", "discovery-password",
        "proxy-failure-wait", "proxy-refresh-interval", "proxy-dial-timeout",
        "proxy-write-timeout", "proxy-read-timeout", "log-package-levels",
        "wait-cluster-ready-timeout",
    ]
    private static let ignoredSwitches: Set<String> = [
        "pre-vote", "enable-pprof", "enable-v2", "initial-election-tick-advance",
        "stop-grpc-service-on-defrag", "socket-reuse-port",
        "socket-reuse-address", "memory-mlock", "enable-distributed-tracing",
        "txn-mode-write-with-shared-buffer", "enable-log-rotation", "unsafe-no-fsync", "debug",
        "discovery-insecure-transport", "discovery-insecure-skip-tls-verify",
    ]
    /// Refused at a member's first start; later they mean nothing, in etcd too.
    private static let discovery: Set<String> = [
        "discovery", "discovery-srv", "discovery-endpoints", "discovery-token",
    ]
    /// Durations, which a configuration file gives in nanoseconds.
    private static let durations: Set<String> = [
        "grpc-keepalive-min-time", "grpc-keepalive-interval", "grpc-keepalive-timeout",
        "watch-progress-notify-interval", "corrupt-check-time", "compact-hash-check-time",
    ]

    /// What was given for auto compaction: its parts depend on each other.
    private struct Compaction {
        var mode = "periodic"
        var retention = "0"
    }

    /// Reads arguments and environment. A flag wins over its variable, the last of several wins.
    /// - Throws: `SettingsError` for the first thing that is wrong.
    package static func parse(
        _ arguments: [String], environment: [String: String] = [:]
    ) throws(SettingsError) -> Outcome {
        var given: [(name: String, value: String, variable: String?)] = []
        if let outcome = try read(arguments, environment, into: &given) { return outcome }
        return .run(try settings(from: given))
    }

    /// The settings that are in effect for an etcd with this command line, as keys of a configuration file.
    package static func effective(
        _ arguments: [String], environment: [String: String], workingDirectory: String
    ) throws(SettingsError) -> [String: String] {
        var given: [(name: String, value: String, variable: String?)] = []
        _ = try read(arguments, environment, into: &given)
        let file: String = given.last { $0.name == "config-file" }?.value ?? ""
        guard file.isEmpty else {
            let path: String = file.hasPrefix("/") ? file : workingDirectory + "/" + file
            return Dictionary(try ConfigFile.read(path).map { ($0.name, $0.value) }) { $1 }
        }
        return Dictionary(given.filter { isKnown($0.name) }.map { ($0.name, $0.value) }) { $1 }
    }

    /// - Returns: nil unless the command line asks for the help or the version.
    private static func read(
        _ arguments: [String], _ environment: [String: String],
        into given: inout [(name: String, value: String, variable: String?)]
    ) throws(SettingsError) -> Outcome? {
        for (variable, value) in environment.sorted(by: { $0.key < $1.key })
        where variable.hasPrefix("ETCD_") && !value.isEmpty {
            let name = variable.dropFirst(5).lowercased().map { $0 == "_" ? "-" : String($0) }
                .joined()
            given.append((name, value, variable))
        }
        var rest = arguments[...]
        while let argument = rest.popFirst() {
            if argument == "--help" || argument == "-h" || argument == "-help" { return .showHelp }
            if argument == "--version" || argument == "-version" { return .showVersion }
            guard argument.hasPrefix("-"), argument.count > 2 else { throw .notAFlag(argument) }
            let text = argument.drop { $0 == "-" }
            if let mark = text.firstIndex(of: "=") {
                let value = String(text[text.index(after: mark)...])
                guard isKnown(String(text[..<mark])) else {
                    throw .unknownFlag(String(text[..<mark]))
                }
                given.append((String(text[..<mark]), value, nil))
            } else if isSwitch(String(text)) {
                given.append((String(text), "true", nil))
            } else {
                guard isKnown(String(text)) else { throw .unknownFlag(String(text)) }
                guard let value = rest.popFirst() else { throw .missingValue(flag: String(text)) }
                given.append((String(text), value, nil))
            }
        }
        return nil
    }

    private static func settings(
        from given: [(name: String, value: String, variable: String?)]
    ) throws(SettingsError) -> StoreSettings {
        var settings: StoreSettings = StoreSettings()
        var compaction: Compaction = Compaction()
        let file: String = given.last { $0.name == "config-file" }?.value ?? ""
        if !file.isEmpty { try read(file, &settings, &compaction) }
        for (name, value, variable) in given where name != "config-file" {
            // Beside a file etcd reads no flag of its own; those that it lacks still count here.
            let isOwn: Bool =
                StoreFlag.backups.contains { $0.name == name }
                || ["wal-segment-bytes", "snapshot-format"].contains(name)
            if isKnown(name), file.isEmpty || isOwn {
                try set(name, value, &settings, &compaction)
            } else {
                settings.ignoredFlags.append(variable ?? name)
            }
        }
        settings.auth.usesCommonNames = settings.clientTLS.requiresClientCertificate
        settings.autoCompaction = try resolve(compaction)
        try settings.check()
        return settings
    }

    private static func read(
        _ file: String, _ settings: inout StoreSettings, _ compaction: inout Compaction
    ) throws(SettingsError) {
        for (name, text) in try ConfigFile.read(file) {
            var value: String = text
            if durations.contains(plain(name)), Int64(text) != nil { value += "ns" }
            if isSwitch(name), ["yes", "on", "y"].contains(text.lowercased()) { value = "true" }
            if isSwitch(name), ["no", "off", "n"].contains(text.lowercased()) { value = "false" }
            if name == "allowed-cn" {
                // Only the file can limit the common names of clients.
                settings.clientTLS.policy.allowedCommonNames = GoValues.list(value)
            } else if isKnown(name), name != "config-file" {
                try set(name, value, &settings, &compaction)
            } else {
                settings.ignoredFlags.append(name)
            }
        }
    }

    private static func plain(_ name: String) -> String {
        name.hasPrefix("experimental-") ? String(name.dropFirst("experimental-".count)) : name
    }

    private static func isSwitch(_ name: String) -> Bool {
        let name = plain(name)
        return ignoredSwitches.contains(name)
            || StoreFlag.all.contains { $0.name == name && $0.isBoolean }
    }

    private static func isKnown(_ given: String) -> Bool {
        let name = plain(given)
        let others: [String] = [
            "auto-compaction-mode", "auto-compaction-retention", "config-file", "proxy",
        ]
        return others.contains(name) || discovery.contains(name) || ignored.contains(name)
            || ignoredSwitches.contains(name)
            || StoreFlag.all.contains { $0.name == name }
    }

    private static func set(
        _ given: String, _ value: String, _ settings: inout StoreSettings,
        _ compaction: inout Compaction
    ) throws(SettingsError) {
        let name = plain(given)
        settings.givenFlags.insert(name)
        if let flag = StoreFlag.all.first(where: { $0.name == name }) {
            try flag.apply(value, &settings)
        } else if name == "auto-compaction-mode" {
            compaction.mode = value.isEmpty ? "periodic" : value
        } else if name == "auto-compaction-retention" {
            compaction.retention = value.isEmpty ? "0" : value
        } else if name == "proxy" {
            guard ["", "off", "false"].contains(value) else {
                throw .unsupported(flag: name, reason: "there is no v2 proxy mode")
            }
        } else if discovery.contains(name) {
            if !value.isEmpty { settings.discoveryFlag = name }
        } else if ignored.contains(name) || ignoredSwitches.contains(name) {
            if !value.isEmpty { settings.ignoredFlags.append(given) }
        } else {
            throw .unknownFlag(given)
        }
    }

    /// A plain number counts hours in the periodic mode.
    private static func resolve(
        _ compaction: Compaction
    ) throws(SettingsError) -> StoreSettings.AutoCompaction {
        let (flag, retention) = ("auto-compaction-retention", compaction.retention)
        switch compaction.mode {
        case "periodic":
            let hours = Int64(retention).map { $0 < 1_000_000 ? $0 * 3_600_000_000_000 : -1 }
            guard let nanoseconds = hours ?? GoValues.nanoseconds(retention), nanoseconds >= 0
            else {
                throw .badValue(
                    flag: flag, value: retention, expected: "hours, or a duration such as 30m")
            }
            return nanoseconds == 0 ? .off : .periodic(nanoseconds: nanoseconds)
        case "revision":
            guard let count = Int64(retention), count >= 0 else {
                throw .badValue(flag: flag, value: retention, expected: "a number of revisions")
            }
            return count == 0 ? .off : .revisions(count)
        default:
            throw .badValue(
                flag: "auto-compaction-mode", value: compaction.mode,
                expected: "periodic or revision")
        }
    }

    /// The help text.
    package static var help: String {
        let lines = StoreFlag.all.map { flag in
            row("  --\(flag.name)" + (flag.isBoolean ? "" : " VALUE"), flag.help)
        }
        let compaction = [
            row("  --config-file VALUE", "YAML file with the settings, in etcd's format"),
            row("  --auto-compaction-mode VALUE", "periodic or revision"),
            row("  --auto-compaction-retention VALUE", "how much history to keep (0: all)"),
        ]
        return """
            USAGE: keelson store [flags]

            A member of a replicated store that speaks the etcd v3 API. Flags are etcd's and
            may also be given as environment variables: ETCD_ and the name in capitals with
            underscores.

            keelson store --data-dir data --listen-client-urls http://127.0.0.1:2379

            FLAGS:
            \((lines + compaction).joined(separator: "\n"))
            """
    }

    /// A flag and what it is for, which goes on in its own column where 80 are not enough.
    private static func row(_ flag: String, _ help: String) -> String {
        let margin = 39
        var text = flag + String(repeating: " ", count: max(0, margin - flag.count))
        var column = text.count
        for word in help.split(separator: " ") {
            if column + 1 + word.count > 80 {
                text += "\n" + String(repeating: " ", count: margin)
                column = margin
            }
            text += " \(word)"
            column += 1 + word.count
        }
        return text
    }
}
