internal import APIServer
internal import EtcdServer
internal import HostNetwork
internal import Logging
internal import MembershipAPI
internal import ServiceModel

/// Which address a server has, and what happens when the machine gets another.
struct ServerAddresses: Sendable {
    private let settings: ServerSettings

    init(_ settings: ServerSettings) { self.settings = settings }

    /// The host of the peer URL in `cluster.json`, which appears when a second server joins.
    private var joinedHost: IPv4Address? {
        guard settings.external == nil, settings.peerIdentity != nil else { return nil }
        // A damaged file has been refused at the start.
        return (try? MembershipFile(in: settings.api.dataDirectory))?.peerURL.flatMap {
            IPv4Address($0.host)
        }
    }

    /// That host, if the machine no longer has it.
    var lostHost: IPv4Address? { joinedHost.flatMap { StaleAddress.isMissing($0) ? $0 : nil } }

    private var advertised: IPv4Address? {
        settings.api.advertiseAddress.flatMap { IPv4Address($0) }
    }
    private var bound: IPv4Address? {
        IPv4Address(settings.api.host).flatMap { $0.bits == 0 ? nil : $0 }
    }
    private var peerHost: IPv4Address? {
        settings.hasPeerFlags ? settings.api.peerHost.flatMap { IPv4Address($0) } : joinedHost
    }

    /// What other machines have been told, if it is of any use to them.
    private var publicAddress: IPv4Address? {
        (peerHost ?? advertised ?? bound).flatMap { $0.isLoopback ? nil : $0 }
    }

    func nodeAddress(_ log: Logger) -> NodeAddress {
        let given: IPv4Address? = settings.machine.network.nodeAddress
        // Only the pod network, and an API on all addresses, have a use for it.
        let isNeeded: Bool =
            settings.api.network.mode != .loopback || settings.api.host == "0.0.0.0"
        return NodeAddress(
            fixed: { fixedAddresses },
            choose: { previous in
                if let fixed = given ?? publicAddress { return fixed }
                return isNeeded ? NodeAddress.ofMachine(keeping: previous) : .localhost
            }, log: log)
    }

    /// Where other machines reach an API that listens on all addresses.
    func outerAddress(_ node: NodeAddress) -> String {
        let peer: IPv4Address? = peerHost.flatMap {
            settings.hasPeerFlags && StaleAddress.isMissing($0) ? nil : $0
        }
        return "\(advertised ?? peer ?? node.current)"
    }

    private var fixedAddresses: [NodeAddress.Fixed] {
        let given: IPv4Address? = settings.machine.network.nodeAddress
        let isOfNode: Bool = given == nil && settings.api.network.mode == .pod
        let peer: IPv4Address? = peerHost
        var all: [NodeAddress.Fixed] = []
        func add(_ address: IPv4Address?, _ source: StaleAddress, mayBeTranslated: Bool = false) {
            guard let address else { return }
            all.append(
                NodeAddress.Fixed(
                    address: address, source: source, mayBeTranslated: mayBeTranslated))
        }
        add(
            peer, settings.hasPeerFlags ? .peerFlags : .joinedServer,
            mayBeTranslated: settings.hasPeerFlags)
        add(given, .nodeIP)
        if advertised != peer { add(advertised, .advertiseAddress, mayBeTranslated: !isOfNode) }
        if settings.hasAPIAddress { add(bound, .apiListen) }
        return all
    }

    /// Moves a joined server whose machine has lost its address to `--advertise-address`. Its
    /// member tells the others of the new URL when it greets them.
    /// - Throws: what to do, if there is no address to move to.
    func relocated(_ file: MembershipFile, _ log: Logger) throws -> MembershipFile {
        var file: MembershipFile = file
        guard let peers = settings.peerIdentity, let url = file.peerURL,
            let old = IPv4Address(url.host),
            StaleAddress.isMissing(old)
        else { return file }
        guard let new = advertised, !StaleAddress.isMissing(new) else {
            throw LifecycleError(StaleAddress.joinedServer.message(old))
        }
        try peers.issue(for: new)
        file.peerURL?.host = "\(new)"
        if file.apiHost == url.host { file.apiHost = "\(new)" }
        try file.write(in: settings.api.dataDirectory)
        log.info("moved the server", metadata: ["from": "\(old)", "to": "\(new)"])
        return file
    }

    /// Brings the member list in line with `cluster.json`, once there is a quorum.
    func publishPeerURL(_ administration: (any StoreAdministration)?) async {
        guard let administration, let host = joinedHost else { return }
        // It fails for lack of a quorum, which is reported elsewhere.
        while (try? await administration.acceptPeers(at: "\(host)")) == nil {
            guard (try? await Task.sleep(for: .seconds(1))) != nil else { return }
        }
    }
}
