internal import APIServer
package import ClusterHost
internal import EtcdClient
internal import EtcdServer
internal import FoundationEssentials
internal import HostSystem
internal import Joining
internal import ServiceModel
internal import StoreCommands
internal import Transport

/// The flags of `keelson server`.
extension ServerSettings {
    private static let peerFlags: Set<String> = [
        "listen-peer-urls", "peer-cert-file", "peer-auto-tls",
    ]

    /// Nil if help is asked for.
    package init?(_ given: [String]) throws {
        var arguments: [String] = try DefaultRuntime.resolved(in: given) {
            try NodeFile.ranProcesses(in: $0 ?? APIServerSettings().dataDirectory)
        }
        var api: APIServerSettings = APIServerSettings()
        let (isRehearsal, allowsEgress): (Bool, Bool) = (
            arguments.contains("--rehearsal"), arguments.contains("--rehearsal-egress")
        )
        arguments.removeAll(where: ["--rehearsal", "--rehearsal-egress"].contains)
        let disabled: [String] = try DisableFlags.take(from: &arguments)
        guard disabled.isEmpty || !isRehearsal else {
            throw FlagError(
                "--rehearsal cannot be combined with --disable: the built-in network components are what isolates a rehearsal"
            )
        }
        let security: SecuritySettings = try SecuritySettings(taking: &arguments, &api)
        let (external, tls): (RemoteSettings?, ClientTLSFiles?) = try ExternalStore.settings(
            taking: &arguments)
        let overrides: [String]? = try ExternalStore.overrides(taking: &arguments)
        let name: String = try OwnFlags.take(["name"], from: arguments).values["name"] ?? "default"
        let join: JoinClient? = try JoinFlags.client(taking: &arguments) {
            HostFiles.status(($0 ?? name + ".keelson") + "/cluster.json") != nil
        }
        var machine: MachineSettings = try MachineSettings(taking: &arguments)
        let (values, rest): ([String: String], [String]) = try OwnFlags.take(
            ["api-listen", "advertise-address", "token-auth-file", "roles", "default-backup-dir"]
                + ["restore-from", "emulated-version"] + RestoreRequest.momentFlags, from: arguments
        )
        let environment: [String: String] = ProcessInfo.processInfo.environment
        guard case .run(var store) = try StoreFlags.parse(rest, environment: environment) else {
            return nil
        }
        let names: Set<String> = OwnFlags.names(rest, environment).union(store.givenFlags)
        if external != nil { try ExternalStore.refuseMemberFlags(OwnFlags.names(rest, [:])) }
        if join != nil {
            guard external == nil else {
                throw FlagError("--join is for the embedded store: leave out --store-endpoints")
            }
            if let flag = names.intersection(["initial-cluster", "force-new-cluster"]).min() {
                throw FlagError("--\(flag) cannot be combined with --join")
            }
        }
        var restoreKeyFile: String?
        let restore: RestoreRequest? = try values["restore-from"].map {
            try RestoreRequest(location: $0, flags: values, isRehearsal: isRehearsal)
        }
        if restore == nil, let flag = RestoreRequest.momentFlags.first(where: values.keys.contains)
        {
            throw FlagError("--\(flag) needs --restore-from")
        }
        guard !isRehearsal || restore != nil else {
            throw FlagError("--rehearsal needs --restore-from")
        }
        guard
            !isRehearsal
                || (join == nil && overrides == nil && !names.contains { $0.hasPrefix("backup-") })
        else {
            throw FlagError(
                "--rehearsal runs alone and writes no backups: leave out --join, --store-overrides and the backup flags"
            )
        }
        if restore != nil {
            guard external == nil else {
                throw FlagError(
                    "--restore-from is for the embedded store: \(ExternalStore.backupAdvice)")
            }
            let others: Set<String> = [
                "initial-cluster", "initial-cluster-state", "force-new-cluster",
            ]
            if let flag = names.intersection(others).min() {
                throw FlagError(
                    "--\(flag) cannot be combined with --restore-from, which starts one member; "
                        + "restore static members with: keelson snapshot restore")
            }
            if !names.contains("backup-dir"), !store.backups.keyFile.isEmpty {
                (restoreKeyFile, store.backups.keyFile) = (store.backups.keyFile, "")
            }
        }
        if let address = values["api-listen"] { try api.listen(on: address) }
        if let text = values["advertise-address"] {
            guard let address = IPv4Address(text), address.bits != 0 else {
                throw FlagError("invalid --advertise-address \"\(text)\": expected an IPv4 address")
            }
            api.advertiseAddress = text
        }
        if let address = machine.registration.externalAddress.flatMap({ IPv4Address($0) }) {
            api.extraAddresses.append(address.octets)
        }
        try api.emulate(values["emulated-version"])
        api.tokenFile = values["token-auth-file"] ?? ""
        if store.dataDirectory.isEmpty { store.dataDirectory = "\(store.name).keelson" }
        api.dataDirectory = store.dataDirectory
        if let location = values["default-backup-dir"], external == nil,
            !names.contains("backup-dir")
        {
            store.backups.location = location
        }
        store.recoversQuota = true
        store.localSocketPath = store.dataDirectory + "/store.sock"
        if !names.contains("listen-client-urls") { store.listenClientURLs = [] }
        if !names.contains("listen-peer-urls") { store.listenPeerURLs = [] }
        // Several servers may join at once.
        if !names.contains("max-learners") { store.learnersMax = 8 }
        machine.roles = try ServerRoles(values["roles"], needsStore: external == nil)
        guard machine.manifests == nil || machine.roles.contains(.controllers) else {
            throw FlagError("--manifests needs the role controllers")
        }
        api.nodeName = machine.roles.contains(.node) ? machine.nodeName : nil
        // Existing clusters of servers have peer certificates that this check would reject.
        if !store.givenFlags.contains(where: { $0.hasSuffix("skip-client-san-verification") }) {
            store.peerTLS.skipsAddressCheck = true
        }
        try machine.checkRuntime(in: api.dataDirectory)
        api.network = try machine.network.request(
            usesPodNetwork: machine.runtime.usesContainerd, hasNode: machine.roles.contains(.node),
            dataDirectory: api.dataDirectory)
        self.init(api: api, store: store, machine: machine)
        (self.security, self.external, self.overrides) = (security, external, (overrides, tls))
        (self.join, self.restore, self.restoreKeyFile) = (join, restore, restoreKeyFile)
        allowsRehearsalEgress = allowsEgress
        disabledParts = disabled
        hasPeerFlags = !names.isDisjoint(with: Self.peerFlags)
        hasAPIAddress = values["api-listen"] != nil
        hasName = names.contains("name")
        mayTakeNodeName =
            external == nil
            && names.isDisjoint(with: Self.peerFlags.union(["name", "initial-cluster"]))
        guard external != nil else { return }
        warnings = ExternalStore.warnings(aboutVariablesFor: OwnFlags.names([], environment))
        if values["default-backup-dir"] != nil {
            warnings.append("this server takes no backups; \(ExternalStore.backupAdvice)")
        }
    }

}

extension RestoreRequest: RestoreSource {}
