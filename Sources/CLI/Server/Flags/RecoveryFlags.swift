internal import BackupScheduling
internal import FoundationEssentials
internal import Glibc
internal import HostSystem
internal import KeelsonObjectModel
internal import Messages
internal import Primitives
internal import ResourceModel

/// Carries a server's flags through a recovery file to another machine. The store has the others: those of
/// ClusterSettings, of the backup policy and of the network.
enum RecoveryFlags {
    private static let values: Set<String> = [
        "api-listen", "audit-log-maxbackup", "audit-log-maxsize", "audit-log-path",
        "default-runtime-handler", "emulated-version",
        "eviction-hard", "manifests", "max-pods", "model-cache", "node-label", "node-taint",
        "process-memory-limit",
        "quota-backend-bytes", "shutdown-grace-period", "system-reserved", "tls-san",
    ]
    private static let paths: Set<String> = ["audit-log-path", "manifests"]
    private static let files: Set<String> = [
        "audit-policy-file", "encryption-provider-config", "registry-auth-file", "registry-ca",
        "token-auth-file",
    ]

    /// Whether a recovery file may name the flag. It is input, and must not choose other paths or programs.
    static func isCarried(_ name: String) -> Bool {
        values.contains(name) || ["node-name", "runtime", "disable-upgrades"].contains(name)
    }

    static func isCarriedFile(_ name: String) -> Bool { files.contains(name) }

    static func name(of argument: String) -> String {
        String(argument.drop { $0 == "-" }.prefix { $0 != "=" })
    }

    /// What a recovery file takes from a server's arguments.
    static func carried(from arguments: [String]) -> RecoveryFile {
        var carried = RecoveryFile(flags: [], files: [])
        var rest: ArraySlice<String> = arguments[...]
        while let argument = rest.popFirst() {
            guard argument.hasPrefix("-") else { continue }
            let name: String = name(of: argument)
            if name == "disable-upgrades" { carried.flags.append("--" + name) }
            guard values.contains(name) || files.contains(name),
                var value = argument.firstIndex(of: "=").map({ String(argument[$0...].dropFirst()) }
                ) ?? rest.popFirst()
            else { continue }
            guard files.contains(name) else {
                if paths.contains(name), value != "-" { value = URL(filePath: value).path }
                carried.flags.append("--\(name)=\(value)")
                continue
            }
            let prefix: String = name == "registry-ca" ? value.prefix { $0 != "=" } + "=" : ""
            let path = String(value.dropFirst(prefix.count))
            // The server has read a pipe already.
            guard HostFiles.status(path)?.st_mode.kind == S_IFREG,
                let content = try? HostFiles.read(path, bytesMax: 16 << 20)
            else { continue }
            carried.files.append(
                KeelsonV1.FlagFile(flag: name, prefix: prefix, content: Base64.encode(content)))
        }
        return carried
    }

    /// Adds the flags that `keelson recover` has left in the data directory, except those that are given.
    /// It sets the location's credentials, so no other thread may run yet.
    static func completing(_ arguments: [String]) throws -> [String] {
        guard let directory = try OwnFlags.take(["data-dir"], from: arguments).values["data-dir"]
        else { return arguments }
        let once = try StoredV1.RecoveredFlags(StoredV1.RecoveredFlags.once, in: directory)
        let lasting = try StoredV1.RecoveredFlags(StoredV1.RecoveredFlags.lasting, in: directory)
        export(once.environment)
        let given: Set<String> = OwnFlags.names(arguments, [:])
        return lasting.flags.filter { !given.contains(name(of: $0)) } + arguments + once.flags
    }

    /// SAFETY: `setenv` copies both strings.
    static func export(_ environment: StringMap) {
        for (name, value) in environment.entries { unsafe setenv(name, value, 1) }
    }
}
