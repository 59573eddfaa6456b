internal import APIServer
internal import Certificates
internal import ClusterRecords
internal import Encryption
internal import EtcdServer
internal import Joining
internal import Logging
internal import Messages
internal import ResourceModel
internal import ServiceModel

/// `keelson server --join`: the member is added as a learner, and gets its vote when it has caught up.
struct ServerJoin: Sendable {
    let settings: ServerSettings
    let log: Logger

    /// Waits until a member that joined as a learner has caught up and has a vote.
    func awaitPromotion() async throws {
        guard var file = try MembershipFile(in: settings.api.dataDirectory),
            let pending = file.pending
        else { return }
        let servers: FailoverTransport = FailoverTransport(
            servers: pending.servers,
            authority: pending.authority,
            certificate: pending.certificate,
            key: pending.key)
        var attempts: Int = 0
        while true {
            do throws(APIFailure) {
                _ = try await servers.post(
                    "/keelson/v1/promote/" + pending.member, .emptyObject)
                break
            } catch {
                guard error.code >= 429 else {
                    throw LifecycleError("cannot become a voting member: \(error.message)")
                }
                attempts += 1
                if attempts % 50 == 25 {
                    log.warning("still a learner", metadata: ["reason": "\(error.message)"])
                }
            }
            try await Task.sleep(for: .milliseconds(200))
        }
        log.info("promoted to a voting member")
        if pending.peers.count == 1 { log.warning("\(ServerCount.warningForTwo)") }
        file.pending = nil
        try file.write(in: settings.api.dataDirectory)
    }

    /// Gets the cluster's certificates and a place among the members, and writes `cluster.json`.
    func ask(_ join: JoinClient) async throws {
        let source: IPv4Address = try LocalAddress.toward(join.host)
        let bound: IPv4Address =
            settings.hasAPIAddress ? IPv4Address(settings.api.host) ?? .localhost : source
        guard !bound.isLoopback || source.isLoopback else {
            throw LifecycleError(
                "other machines cannot reach --api-listen \(settings.api.host):\(settings.api.port)"
            )
        }
        // A member that fails after it has got its vote can cost the cluster its quorum.
        try LocalAddress.probe(bound, port: settings.api.port)
        try PrivateFiles.makeDirectory(settings.api.dataDirectory + "/pki")
        try settings.checkTokenFile()
        let host: IPv4Address =
            settings.api.advertiseAddress.flatMap { IPv4Address($0) }
            ?? (bound.bits == 0 ? source : bound)
        var file: MembershipFile = MembershipFile(peerURL: nil)
        if !settings.hasPeerFlags {
            file.peerURL = ServerURL(
                isSecure: true, host: "\(host)", port: try PeerIdentity.port(on: host))
        }
        let (authority, body): (String, JSON) = try await join.join(
            as: .server, parameters(file.peerURL.map { [$0] } ?? settings.store.advertisePeerURLs)
        ) { log.warning("cannot join yet; retrying", metadata: ["reason": "\($0)"]) }
        let response = KeelsonV1.ServerJoinResponse(body)
        let cluster: CertificateAuthority = try CertificateAuthority(
            CertificateAuthority.Identity(
                certificate: authority, key: response.authorityKey))
        if let peers = response.peerAuthority {
            try settings.peerIdentity?.adopt(peers, host: host)
        }
        let stem: String = settings.api.dataDirectory + "/pki/ca"
        if !PrivateFiles.exists(stem + ".crt") {
            try PrivateFiles.write(cluster.identity.files(stem))
        }
        let client: CertificateAuthority.Identity = try cluster.administrator()
        file.restoreTime = response.restoreTime
        file.name = settings.hasName ? settings.store.name : settings.machine.nodeName
        file.apiHost = "\(bound)"
        file.pending = StoredV1.PendingJoin(
            member: response.member, peers: response.peers, servers: [join.url] + response.servers,
            authority: authority, certificate: client.certificate, key: client.key)
        try file.write(in: settings.api.dataDirectory)
        log.info("joined the cluster as a learner", metadata: ["through": "\(join.url)"])
    }

    private func parameters(_ peerURLs: [ServerURL]) -> [(name: String, value: String)] {
        var list: [(name: String, value: String)] = [("name", settings.machine.nodeName)]
        list += peerURLs.map { ("peerURL", $0.description) }
        list += settings.security.encryption.keyIDs.map { ("encryptionKey", $0) }
        if settings.security.encryption.writeKeyID != nil { list.append(("encrypts", "true")) }
        if settings.hasPeerFlags { list.append(("ownPeerFlags", "true")) }
        if let mode = settings.api.network.mode { list.append(("networkMode", mode.rawValue)) }
        if let range = settings.api.network.pods { list.append(("pods", "\(range)")) }
        if let range = settings.api.network.services { list.append(("services", "\(range)")) }
        if let bits = settings.api.network.nodePrefixBits {
            list.append(("nodePrefixBits", "\(bits)"))
        }
        return list
    }
}
