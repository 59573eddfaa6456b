internal import APIServer
internal import Certificates
internal import Encryption
internal import EtcdServer
internal import Joining
internal import Logging
internal import ResourceModel
internal import ServiceModel

/// `keelson server --join`, and the later starts of a server that has joined or was joined.
extension ServerOptions {
    /// Nil if flags configure the peers.
    var peerIdentity: PeerIdentity? {
        hasPeerFlags ? nil : PeerIdentity(dataDirectory: api.dataDirectory)
    }

    /// Joins if the data directory has no store yet, and completes the store's settings.
    mutating func enroll(_ log: Logger) async throws {
        let directory: String = api.dataDirectory
        var hasStore: Bool = PrivateFiles.exists(directory + "/member/identity")
        if let join, hasStore, await isSuperseded(by: join.url) {
            // Held until the process ends.
            _ = try ServerLock(taking: directory)
            log.info("the cluster was restored; joining it again", metadata: ["at": "\(join.url)"])
            try moveStoreAside(log)
            hasStore = false
        }
        isNewCluster = !hasStore && join == nil
        var file: MembershipFile? = try MembershipFile(in: directory)
        if let join, !hasStore {
            file = try await ask(join, log)
        } else if join != nil, file == nil {
            throw LifecycleError(
                "\(directory) already holds another cluster: join with an empty --data-dir")
        } else if file != nil, !hasStore {
            // Under its old identity it could vote twice, and alone it would be an empty cluster.
            throw LifecycleError(
                "the store in \(directory) is missing: restore a backup with --restore-from, or run "
                    + "keelson node remove at another server and start this one with --join")
        }
        if var moved = file {
            try relocate(&moved, log)
            file = moved
        }
        if !hasName, let name = file?.name { store.name = name }
        if mayTakeNodeName, file?.name == nil, machine.hasNodeName || machine.roles.contains(.node)
        {
            (store.name, isNamedForNode) = (machine.nodeName, true)
        }
        if !hasAPIAddress, let host = file?.apiHost { api.host = host }
        if let peers = peerIdentity {
            if let url = file?.peerURL {
                (store.listenPeerURLs, store.advertisePeerURLs) = ([url], [url])
            }
            do {
                try peers.prepare(
                    &store, host: IPv4Address(file?.peerURL?.host ?? "") ?? .localhost)
            } catch  where file == nil && hasStore {
                log.warning("no server can join this one", metadata: ["reason": "\(error)"])
            }
        }
        guard !hasStore, let urls = file?.pending["peers"].arrayValue else { return }
        store.joinsExisting = true
        store.initialCluster = [InitialMember(name: store.name, peerURLs: store.advertisePeerURLs)]
        for url in urls.compactMap(\.stringValue) {
            store.initialCluster.append(InitialMember(name: url, peerURLs: [try ServerURL(url)]))
        }
    }

    /// Waits until a member that joined as a learner has caught up and has a vote.
    func awaitPromotion(_ log: Logger) async throws {
        guard var file = try MembershipFile(in: api.dataDirectory), let pending = file.pending
        else { return }
        let servers: FailoverTransport = FailoverTransport(
            servers: (pending["servers"].arrayValue ?? []).compactMap(\.stringValue),
            authority: pending["authority"].stringValue ?? "",
            certificate: pending["certificate"].stringValue ?? "",
            key: pending["key"].stringValue ?? "")
        var attempts: Int = 0
        while true {
            do throws(APIFailure) {
                _ = try await servers.post(
                    "/keelson/v1/promote/" + (pending["member"].stringValue ?? ""), .emptyObject)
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
        file.pending = nil
        try file.write(in: api.dataDirectory)
    }

    private func ask(_ join: JoinClient, _ log: Logger) async throws -> MembershipFile {
        let source: IPv4Address = try LocalAddress.toward(join.host)
        let bound: IPv4Address = hasAPIAddress ? IPv4Address(api.host) ?? .localhost : source
        guard !bound.isLoopback || source.isLoopback else {
            throw FlagError("other machines cannot reach --api-listen \(api.host):\(api.port)")
        }
        // A member that fails after it has got its vote can cost the cluster its quorum.
        try LocalAddress.probe(bound, port: api.port)
        try PrivateFiles.makeDirectory(api.dataDirectory + "/pki")
        if !api.tokenFile.isEmpty {
            guard let text = try PrivateFiles.read(api.tokenFile) else {
                throw FlagError("--token-auth-file \(api.tokenFile) does not exist")
            }
            _ = try Authentication(tokenFile: text)
        }
        let host: IPv4Address =
            api.advertiseAddress.flatMap { IPv4Address($0) } ?? (bound.bits == 0 ? source : bound)
        var file: MembershipFile = MembershipFile(peerURL: nil)
        if !hasPeerFlags {
            file.peerURL = ServerURL(
                isSecure: true, host: "\(host)", port: try PeerIdentity.port(on: host))
        }
        let (authority, response): (String, JSON) = try await join.join(
            as: .server, parameters(file.peerURL.map { [$0] } ?? store.advertisePeerURLs)
        ) { log.warning("cannot join yet; retrying", metadata: ["reason": "\($0)"]) }
        let cluster: CertificateAuthority = try CertificateAuthority(
            CertificateAuthority.Identity(
                certificate: authority, key: response["authorityKey"].stringValue ?? ""))
        if let peers = response["peerAuthority"] { try peerIdentity?.adopt(peers, host: host) }
        let stem: String = api.dataDirectory + "/pki/ca"
        if !PrivateFiles.exists(stem + ".crt") {
            try PrivateFiles.write(cluster.identity.files(stem))
        }
        let client: CertificateAuthority.Identity = try Self.administrator(of: cluster)
        file.restoreTime = response["restoreTime"].integerValue
        file.name = hasName ? store.name : machine.nodeName
        file.apiHost = "\(bound)"
        file.pending = [
            "member": response["member"] ?? "", "peers": response["peers"] ?? [],
            "servers": .array([.string(join.url)] + (response["servers"].arrayValue ?? [])),
            "authority": .string(authority), "certificate": .string(client.certificate),
            "key": .string(client.key),
        ]
        try file.write(in: api.dataDirectory)
        log.info("joined the cluster as a learner", metadata: ["through": "\(join.url)"])
        return file
    }

    private func parameters(_ peerURLs: [ServerURL]) -> [(name: String, value: String)] {
        var list: [(name: String, value: String)] = [("name", machine.nodeName)]
        list += peerURLs.map { ("peerURL", $0.description) }
        list += security.encryption.keyIDs.map { ("encryptionKey", $0) }
        if security.encryption.writeKeyID != nil { list.append(("encrypts", "true")) }
        if hasPeerFlags { list.append(("ownPeerFlags", "true")) }
        if let mode = api.network.mode { list.append(("networkMode", mode.rawValue)) }
        if let range = api.network.pods { list.append(("pods", "\(range)")) }
        if let range = api.network.services { list.append(("services", "\(range)")) }
        if let bits = api.network.nodePrefixBits { list.append(("nodePrefixBits", "\(bits)")) }
        return list
    }
}
