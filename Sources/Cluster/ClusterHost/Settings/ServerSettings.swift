package import APIServer
package import EtcdClient
package import EtcdServer
package import Joining
package import Messages
package import Transport

/// What an operator decides about a server.
package struct ServerSettings: Sendable {
    package var api: APIServerSettings
    package var store: StoreSettings
    package var machine: MachineSettings
    package var security: SecuritySettings = SecuritySettings()
    /// Nil for the embedded store.
    package var external: RemoteSettings?
    /// The endpoints of `--store-overrides`, and the certificates for other stores.
    package var overrides: (endpoints: [String]?, tls: ClientTLSFiles?) = (nil, nil)
    package var join: JoinClient?
    package var restore: (any RestoreSource)?
    /// At the start that restores it.
    var original: OriginalCluster?
    /// Whether this start founds the cluster.
    var isNewCluster: Bool = false
    package var allowsRehearsalEgress: Bool = false
    /// The names of the built-in parts that the flags turn off.
    package var disabledParts: [String] = []
    /// An `--encryption-key-file` that is only for `--restore-from`.
    package var restoreKeyFile: String?
    /// Whether flags configure the store's peers, instead of `PeerIdentity`.
    package var hasPeerFlags: Bool = false
    package var hasAPIAddress: Bool = false
    package var hasName: Bool = false
    /// Whether the member may take its node's name: no flag depends on another.
    package var mayTakeNodeName: Bool = false
    /// Whether it has, in place of "default".
    var isNamedForNode: Bool = false
    /// The flags and files that a recovery file carries to another machine.
    package var recoveryFlags = KeelsonV1.RecoveryFile()
    /// About settings that have no effect, for the log.
    package var warnings: [String] = []

    package init(api: APIServerSettings, store: StoreSettings, machine: MachineSettings) {
        (self.api, self.store, self.machine) = (api, store, machine)
    }

    var storeDirectory: StoreDirectory { StoreDirectory(root: api.dataDirectory) }

    /// Nil if flags configure the peers.
    var peerIdentity: PeerIdentity? {
        hasPeerFlags ? nil : PeerIdentity(dataDirectory: api.dataDirectory)
    }

    mutating func rename(node name: String) {
        machine.nodeName = name
        if api.nodeName != nil { api.nodeName = name }
    }

    /// Derives the addresses and names that depend on the store's, once those are final.
    mutating func settleAddresses() {
        if !store.listenPeerURLs.isEmpty { api.peerHost = store.advertisePeerURLs.first?.host }
        api.hasOtherServers = api.peerHost != nil || external != nil
        // Servers of an external store have no member whose name tells them apart.
        machine.memberName = external != nil && !hasName ? "\(api.host)-\(api.port)" : store.name
    }
}
