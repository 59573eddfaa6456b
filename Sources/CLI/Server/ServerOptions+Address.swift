internal import APIServer
internal import EtcdServer
internal import HostNetwork
internal import Logging
internal import ServiceModel

/// Which address a server has, and what happens when the machine gets another.
extension ServerOptions {
    /// The host of the peer URL in `cluster.json`, which appears when a second server joins.
    private var joinedHost: IPv4Address? {
        guard external == nil, peerIdentity != nil else { return nil }
        // A damaged file has been refused at the start.
        return (try? MembershipFile(in: api.dataDirectory))?.peerURL.flatMap {
            IPv4Address($0.host)
        }
    }

    private var advertised: IPv4Address? { api.advertiseAddress.flatMap { IPv4Address($0) } }
    private var bound: IPv4Address? { IPv4Address(api.host).flatMap { $0.bits == 0 ? nil : $0 } }
    private var peerHost: IPv4Address? {
        hasPeerFlags ? api.peerHost.flatMap { IPv4Address($0) } : joinedHost
    }

    /// What other machines have been told, if it is of any use to them.
    private var publicAddress: IPv4Address? {
        (peerHost ?? advertised ?? bound).flatMap { $0.isLoopback ? nil : $0 }
    }

    func nodeAddress(_ log: Logger) -> NodeAddress {
        let given: IPv4Address? = machine.network.nodeAddress
        // Only the pod network, and an API on all addresses, have a use for it.
        let isNeeded: Bool = api.network.mode != .loopback || api.host == "0.0.0.0"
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
            hasPeerFlags && StaleAddress.isMissing($0) ? nil : $0
        }
        return "\(advertised ?? peer ?? node.current)"
    }

    private var fixedAddresses: [NodeAddress.Fixed] {
        let given: IPv4Address? = machine.network.nodeAddress
        let isOfNode: Bool = given == nil && api.network.mode == .pod
        let peer: IPv4Address? = peerHost
        var all: [NodeAddress.Fixed] = []
        func add(_ address: IPv4Address?, _ source: StaleAddress, mayBeTranslated: Bool = false) {
            guard let address else { return }
            all.append(
                NodeAddress.Fixed(
                    address: address, source: source, mayBeTranslated: mayBeTranslated))
        }
        add(peer, hasPeerFlags ? .peerFlags : .joinedServer, mayBeTranslated: hasPeerFlags)
        add(given, .nodeIP)
        if advertised != peer { add(advertised, .advertiseAddress, mayBeTranslated: !isOfNode) }
        if hasAPIAddress { add(bound, .apiListen) }
        return all
    }

    /// Moves a joined server whose machine has lost its address to `--advertise-address`. Its
    /// member tells the others of the new URL when it greets them.
    /// - Throws: what to do, if there is no address to move to.
    func relocate(_ file: inout MembershipFile, _ log: Logger) throws {
        guard let peers = peerIdentity, let url = file.peerURL, let old = IPv4Address(url.host),
            StaleAddress.isMissing(old)
        else { return }
        guard let new = advertised, !StaleAddress.isMissing(new) else {
            throw LifecycleError(StaleAddress.joinedServer.message(old))
        }
        try peers.issue(for: new)
        file.peerURL?.host = "\(new)"
        if file.apiHost == url.host { file.apiHost = "\(new)" }
        try file.write(in: api.dataDirectory)
        log.info("moved the server", metadata: ["from": "\(old)", "to": "\(new)"])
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
