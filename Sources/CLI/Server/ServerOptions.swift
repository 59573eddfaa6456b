internal import APIServer
internal import EtcdClient
internal import EtcdServer
internal import FoundationEssentials
internal import Joining
internal import NIOCore
internal import PodModel
internal import ServiceModel
internal import StoreCommands
internal import Transport

/// The flags of `keelson server`.
struct ServerOptions: Sendable {
    var api: APIServerSettings = APIServerSettings()
    var store: StoreSettings
    var machine: MachineSettings
    let security: SecurityFlags
    /// Nil for the embedded store.
    let external: RemoteSettings?
    /// The endpoints of `--store-overrides`, and the certificates for other stores.
    let overrides: (endpoints: [String]?, tls: ClientTLSFiles?)
    let join: JoinClient?
    /// Whether flags configure the store's peers, instead of `PeerIdentity`.
    let hasPeerFlags: Bool
    let hasAPIAddress: Bool
    let hasName: Bool
    let restore: RestoreRequest?
    /// An `--encryption-key-file` that is only for `--restore-from`.
    private(set) var restoreKeyFile: String?
    /// Whether the member may take its node's name: no flag depends on another.
    let mayTakeNodeName: Bool
    /// Whether it has, in place of "default".
    var isNamedForNode: Bool = false
    /// Whether this start forms a cluster with an empty store, or restores one.
    var isNewCluster: Bool = false
    var wasRestored: Bool = false
    /// Settings that have no effect, for the log.
    private(set) var warnings: [String] = []

    private static let peerFlags: Set<String> = [
        "listen-peer-urls", "peer-cert-file", "peer-auto-tls",
    ]

    /// Nil if help is asked for.
    init?(_ given: [String]) throws {
        var arguments: [String] = try DefaultRuntime.resolved(in: given) {
            try NodeFile.ranProcesses(in: $0 ?? APIServerSettings().dataDirectory)
        }
        var api: APIServerSettings = APIServerSettings()
        let security: SecurityFlags = try SecurityFlags(taking: &arguments, &api)
        let (external, tls): (RemoteSettings?, ClientTLSFiles?) = try ExternalStore.settings(
            taking: &arguments)
        overrides = (try StoreOverrides.endpoints(taking: &arguments), tls)
        let join: JoinClient? = try JoinFlags.client(taking: &arguments)
        var machine: MachineSettings = try MachineSettings(taking: &arguments)
        let (values, rest): ([String: String], [String]) = try OwnFlags.take(
            ["api-listen", "advertise-address", "token-auth-file", "roles", "default-backup-dir"]
                + ["restore-from"] + RestoreRequest.momentFlags, from: arguments)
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
        restore = try values["restore-from"].map { try RestoreRequest(location: $0, flags: values) }
        if restore == nil, let flag = RestoreRequest.momentFlags.first(where: values.keys.contains)
        {
            throw FlagError("--\(flag) needs --restore-from")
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
        api.nodeName = machine.roles.contains(.node) ? machine.nodeName : nil
        // Existing clusters of servers have peer certificates that this check would reject.
        if !store.givenFlags.contains(where: { $0.hasSuffix("skip-client-san-verification") }) {
            store.peerTLS.skipsAddressCheck = true
        }
        api.network = try machine.network.request(
            usesPodNetwork: machine.runtime.usesContainerd, hasNode: machine.roles.contains(.node),
            dataDirectory: api.dataDirectory)
        self.api = api
        self.store = store
        self.machine = machine
        self.security = security
        self.external = external
        self.join = join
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

    /// Derives the addresses and names that depend on the store's, once those are final.
    mutating func settleAddresses() {
        if !store.listenPeerURLs.isEmpty { api.peerHost = store.advertisePeerURLs.first?.host }
        api.hasOtherServers = api.peerHost != nil || external != nil
        // Servers of an external store have no member whose name tells them apart.
        machine.memberName =
            external != nil && !hasName ? "\(api.host)-\(api.port)" : store.name
    }
}

extension MachineSettings {
    /// Takes out the flags that a server and an agent share.
    init(taking arguments: inout [String]) throws {
        let given: [String] = arguments
        let (runtime, remaining): (RuntimeSettings, [String]) = try RuntimeFlags.take(
            from: arguments)
        let (network, others): (NetworkFlags, [String]) = try NetworkFlags.take(from: remaining)
        let values: [String: String]
        (values, arguments) = try OwnFlags.take(
            [
                "system-reserved", "shutdown-grace-period", "node-name", "pods-on-exit", "max-pods",
                "model-cache", "eviction-hard", "process-memory-limit",
            ], from: others)
        self.init(
            nodeName: values["node-name"] ?? ProcessInfo.processInfo.hostName.lowercased(),
            memberName: "agent", roles: .agent,
            endsPods: try MachineSettings.endsPods(values["pods-on-exit"]),
            podsMax: try MachineSettings.podsMax(values["max-pods"]),
            modelBytesMax: try MachineSettings.size(values["model-cache"], of: "model-cache"),
            runtime: runtime, network: network)
        flags = given
        processBytesMax = try Self.size(values["process-memory-limit"], of: "process-memory-limit")
        if let text = values["system-reserved"] { reserved = try Self.reserved(text) }
        if let text = values["shutdown-grace-period"] {
            shutdownGracePeriod = try Self.gracePeriod(text)
        }
        hasNodeName = values["node-name"] != nil
        guard let text = values["eviction-hard"] else { return }
        guard let given = Eviction(flag: text) else {
            throw WrongValue(
                flag: "eviction-hard", text: text,
                expected: "thresholds such as memory.available<100Mi,nodefs.available<10%")
        }
        eviction = given
    }

    private static func reserved(_ text: String) throws(WrongValue) -> SystemReserved {
        let machine: ProcessInfo = ProcessInfo.processInfo
        guard let reserved = SystemReserved(flag: text) else {
            throw WrongValue(
                flag: "system-reserved", text: text,
                expected: "a list such as cpu=500m,memory=1Gi,ephemeral-storage=10Gi")
        }
        guard reserved.cpuThousandths < machine.activeProcessorCount * 1_000,
            reserved.memoryBytes < machine.physicalMemory
        else {
            throw WrongValue(
                flag: "system-reserved", text: text,
                expected: "less than this machine's \(machine.activeProcessorCount) CPUs and "
                    + "\(machine.physicalMemory >> 20)Mi of memory")
        }
        return reserved
    }

    private static func gracePeriod(_ text: String) throws(WrongValue) -> Duration {
        // systemd forces a reboot that takes 30 minutes.
        guard let time = GoDuration.parse(text).map({ Duration.nanoseconds($0.nanoseconds) }),
            (.zero ... .seconds(1_500)).contains(time)
        else {
            throw WrongValue(flag: "shutdown-grace-period", text: text, expected: "0s to 25m")
        }
        return time
    }
}
