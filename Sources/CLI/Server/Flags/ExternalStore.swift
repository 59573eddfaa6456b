internal import EtcdClient
internal import Transport

/// `--store-endpoints`: an etcd cluster, or Keelson's store, in place of the embedded member.
enum ExternalStore {
    /// etcdctl's name for each file, etcd's and kube-apiserver's.
    private static let files: [[String]] = [
        ["cacert", "trusted-ca-file", "etcd-cafile"], ["cert", "cert-file", "etcd-certfile"],
        ["key", "key-file", "etcd-keyfile"],
    ]
    /// The store's flags that concern the whole server.
    private static let serverFlags: Set<String> = [
        "data-dir", "name", "log-level", "log-outputs", "log-format", "h", "help",
    ]

    /// Takes its flags out of the arguments.
    /// - Returns: no settings without `--store-endpoints`. The certificates are also for the store
    ///   of `--store-overrides`.
    static func settings(taking arguments: inout [String]) throws -> (
        RemoteSettings?, ClientTLSFiles?
    ) {
        let list: [String] = try OwnFlags.takeList("store-endpoints", from: &arguments)
        let values: [String: String]
        // Beside the embedded store, etcd's names are those of the member's own files.
        let names: [String] =
            list.isEmpty ? files.flatMap { [$0[0], $0[2]] } : Array(files.joined())
        (values, arguments) = try OwnFlags.take(names, from: arguments)
        let paths: [String?] = files.map { names in names.compactMap { values[$0] }.first }
        guard (paths[1] == nil) == (paths[2] == nil) else {
            throw FlagError("--cert and --key must be given together")
        }
        var tls: ClientTLSFiles?
        if !values.isEmpty {
            guard !list.contains(where: { $0.hasPrefix("http://") }) else {
                throw FlagError("certificates are given, but --store-endpoints has an http:// URL")
            }
            var files: ClientTLSFiles = ClientTLSFiles()
            (files.trustedAuthorities, files.certificate, files.key) = (
                paths[0], paths[1], paths[2]
            )
            // Reads the files now, so that a wrong one is named at once.
            _ = try TLSContext(
                client: paths[1].map { TLSContext.Identity(certificate: $0, key: paths[2] ?? "") },
                authorities: paths[0])
            tls = files
        }
        guard !list.isEmpty else { return (nil, tls) }
        var settings: RemoteSettings = RemoteSettings(
            endpoints: try list.map { try EtcdEndpoint($0) })
        (settings.checksProgress, settings.tls) = (true, tls)
        return (settings, tls)
    }

    /// The endpoints that `--store-overrides` names: none for `none`, nil without the flag.
    static func overrides(taking arguments: inout [String]) throws -> [String]? {
        let values: [String: String]
        (values, arguments) = try OwnFlags.take(["store-overrides"], from: arguments)
        guard let text = values["store-overrides"] else { return nil }
        guard text != "none" else { return [] }
        let start: String = "/events#"
        let list: [String] = text.dropFirst(start.count).split(separator: ";").map { String($0) }
        guard text.hasPrefix(start), !list.isEmpty, !list.joined().contains(where: "#,".contains)
        else {
            throw FlagError(
                "invalid --store-overrides \"\(text)\": expected /events#URL;URL or none; only "
                    + "Events can have a store of their own")
        }
        for endpoint in list { _ = try EtcdEndpoint(endpoint) }
        return list
    }

    static let backupAdvice: String = "back up the external store with: etcdctl snapshot save"

    /// - Parameter flags: the store's flags that were given.
    static func refuseMemberFlags(_ flags: Set<String>) throws {
        guard let flag = flags.subtracting(serverFlags).min() else { return }
        throw FlagError(
            "--\(flag) configures the embedded store, which --store-endpoints replaces"
                + (flag.hasPrefix("backup-") ? "; \(backupAdvice)" : ""))
    }

    /// What to say of the store's flags that are set by `ETCD_` variables. They are not refused:
    /// they may be meant for an etcd on the same machine.
    static func warnings(aboutVariablesFor flags: Set<String>) -> [String] {
        flags.subtracting(serverFlags).sorted().map {
            "ETCD_\($0.uppercased().replacing("-", with: "_")) has no effect with --store-endpoints"
        }
    }
}
