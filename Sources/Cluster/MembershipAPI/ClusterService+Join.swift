internal import APIServer
internal import Authorization
internal import Certificates
internal import ClusterRecords
internal import HostSystem
internal import Joining
internal import Logging
internal import Messages
internal import Primitives
internal import ResourceModel
internal import ServiceModel
internal import Transport

/// Admits servers and agents. Everything is checked before anything changes, and a machine that
/// did not get the response may repeat its request.
extension ClusterService {
    func join(_ request: HTTPRequest, _ cluster: ClusterState) async throws(APIFailure) -> JSON {
        guard let role = JoinRole(rawValue: request.query["role"] ?? "") else {
            throw .badRequest("role must be server or agent")
        }
        let token: TokenRecord = try await checkToken(
            request.header(JoinToken.header) ?? "", for: role)
        let name: String = request.query["name"] ?? ""
        guard NameRule.dns1123Subdomain.allows(name) else {
            throw .badRequest("the node name \(GoText.quoted(name)) is not a lower-case DNS name")
        }
        let network: ClusterNetwork = settledNetwork.network
        if let mode = request.query["networkMode"], mode != network.mode.rawValue {
            let runtime: String = network.mode == .pod ? "containerd" : "process"
            throw .badRequest("this cluster uses \(network): join with --runtime \(runtime)")
        }
        let ranges: [String: String] = [
            "pods": "\(network.pods)", "services": "\(network.services)",
            "nodePrefixBits": "\(network.nodePrefixBits)",
        ]
        guard ranges.allSatisfy({ (request.query[$0.key] ?? $0.value) == $0.value }) else {
            throw .badRequest("this cluster uses \(network): join without flags for the ranges")
        }
        if !(await cluster.certificates.isPublished) { try await cluster.settle(store) }
        let result: JSON =
            role == .agent
            ? try await admitAgent(name, request, token: token, cluster).json
            : try await admitServer(name, request, cluster).json
        log.info("a machine joined", metadata: ["name": "\(name)", "role": "\(role.rawValue)"])
        return result
    }

    /// An agent says where it serves logs and exec, and learns of the servers.
    func checkIn(
        _ request: HTTPRequest, _ user: UserInfo, _ cluster: ClusterState
    ) async throws(APIFailure) -> KeelsonV1.CheckInResponse {
        guard let node = user.node, let registration = user.registration else {
            throw .unauthorized
        }
        let given = KeelsonV1.CheckIn(try decoder.body(of: request).json)
        // Agents of earlier releases make no claim.
        if let claim = NodeClaim(json: given.claim.json),
            let record = try await refusal(of: claim, to: node, registration: registration, cluster)
        {
            return KeelsonV1.CheckInResponse(
                holder: .init(address: record.holder.address, answers: record.answers))
        }
        noteCheckIn(of: node, given, cluster)
        let needsTunnel: Bool = try await record(given, of: node, request, cluster)
        let isOutdated: Bool = try await areOutdated(given.credentials, cluster)
        var result: KeelsonV1.CheckInResponse = try await agentFacts(
            node,
            registration: given.renew && !PlantedBug.letsAgentCertificateExpire.isActive
                || isOutdated ? registration : nil, cluster)
        if needsTunnel { result.tunnel = true }
        if let release = given.release {
            result.upgrade = cluster.hooks.upgradeOrder(node, release)
            result.registryMirrors = cluster.hooks.registryMirrors()
        }
        if given.certifyAddress, let address = given.address {
            result.serving = try await servingCertificate(
                for: node, at: address, request, cluster)
        }
        return result
    }

    /// Most check-ins repeat the last one, and are compared with the store only once a minute.
    /// - Returns: whether the agent is behind NAT or a firewall.
    private func record(
        _ given: KeelsonV1.CheckIn, of node: String, _ request: HTTPRequest, _ cluster: ClusterState
    ) async throws(APIFailure) -> Bool {
        let digest: Int = request.body.hashValue
        let now: Int64 = surroundings.monotonic()
        if let last = cluster.changing.withLock({ $0.checkIns[node]?.recorded }),
            last.digest == digest, now - last.nanoseconds < 60_000_000_000
        {
            return last.needsTunnel
        }
        try await noteReturn(of: node)
        var needsTunnel: Bool = false
        // The token becomes a header of the requests that servers relay.
        if var endpoint = NodeEndpoint(json: given.json),
            endpoint.token.utf8.allSatisfy({ $0 > 0x20 && $0 < 0x7F })
        {
            if given.canTunnel {
                needsTunnel =
                    endpoint.target.host == request.sourceAddress
                    ? await !endpoint.target.isReachable : true
            }
            endpoint.tunnel = needsTunnel ? node : nil
            try await endpoint.publish(for: node, store)
        }
        // A full store must not fail the check-in. The next one writes it.
        guard (try? await noteCredentials(of: node, given.credentials)) != nil,
            (try? await noteRelease(of: node, given)) != nil
        else {
            return needsTunnel
        }
        cluster.changing.withLock { $0.checkIns[node]?.recorded = (digest, now, needsTunnel) }
        return needsTunnel
    }

    private func noteRelease(of node: String, _ given: KeelsonV1.CheckIn) async throws(APIFailure) {
        let stored: KeelsonV1.Release? = try await store.records(.releases).get(node, isLocal: true)
        if let release = given.release {
            guard release != stored, release.json.encoded.count <= 4_096 else { return }
            try await store.records(.releases).set(node, release)
        } else if stored != nil, given.address != nil {
            // The machine has gone back to a version that reports none.
            try await store.records(.releases).delete(node)
        }
    }

    private func checkToken(_ text: String, for role: JoinRole) async throws(APIFailure)
        -> TokenRecord
    {
        // A malformed token matches no record.
        let token: JoinToken? = try? JoinToken(text)
        let record: TokenRecord? =
            if let token { try await store.records(.tokens).get(token.id) } else { nil }
        switch TokenCheck(
            record, secretHash: JoinToken.hash(token?.secret ?? ""), for: role,
            nowSeconds: surroundings.now())
        {
        case .valid(let record): return record
        case .refused(let why):
            throw APIFailure(401, .unauthorized, "\(why); create one with: keelson token create")
        }
    }

    private func use(of name: String) async throws(APIFailure) -> NodeNameUsage {
        NodeNameUsage(
            hasNode: try await isNode(name), agent: try await store.records(.agents).get(name),
            awaited: try await store.records(.awaited).get(name)?.role)
    }

    private func nameIsTaken(_ name: String) -> APIFailure {
        APIFailure(
            409, .alreadyExists,
            "the cluster already has a node \(GoText.quoted(name)): choose another --node-name, "
                + "or run: keelson node remove \(name)")
    }

    private func isNode(_ name: String) async throws(APIFailure) -> Bool {
        if name == facts.nodeName { return true }
        let keys: RegistryKeys = RegistryKeys(group: "", resource: "nodes", isNamespaced: false)
        if try await store.object(keys.key(namespace: nil, name: name)) != nil { return true }
        return try await store.records(.endpoints).get(name) != nil
    }

    private func admitAgent(
        _ name: String, _ request: HTTPRequest, token: TokenRecord, _ cluster: ClusterState
    ) async throws(APIFailure) -> KeelsonV1.CheckInResponse {
        guard let secret = request.header(JoinToken.nodeSecretHeader), secret.utf8.count >= 32
        else { throw .badRequest("an agent must send \(JoinToken.nodeSecretHeader)") }
        let registration: String = String(JoinToken.hash(secret).prefix(32))
        let record = AgentRecord(registration: registration)
        switch AgentAdmission(
            record, name: try await use(of: name), token: token,
            lastRestore: try await restoreTime(),
            isRevoked: try await store.records(.revoked).get(registration) != nil,
            isRenewal: request.query["renewal"] != nil)
        {
        case .refuseRemoved: throw .nodeRemoved(name)
        case .refuseName: throw nameIsTaken(name)
        case .renew: break
        case .replace:
            try await store.records(.agents).set(name, record)
            try await noteReturn(of: name)
        case .register:
            guard try await store.records(.agents).create(name, record) else {
                throw nameIsTaken(name)
            }
        }
        if try await store.records(.waiting).get(name) == record {
            try await store.records(.waiting).delete(name)
        }
        return try await agentFacts(name, registration: registration, cluster)
    }

    /// - Parameter registration: asks for a new client certificate.
    private func agentFacts(
        _ node: String, registration: String?, _ cluster: ClusterState
    ) async throws(APIFailure) -> KeelsonV1.CheckInResponse {
        let network: ClusterNetwork = settledNetwork.network
        var result = KeelsonV1.CheckInResponse(
            servers: try await servers(cluster).map { $0.url },
            network: .init(
                mode: network.mode.rawValue, pods: "\(network.pods)",
                services: "\(network.services)", nodePrefixBits: network.nodePrefixBits))
        guard let registration else { return result }
        let record: AuthorityRecord = await cluster.certificates.record
        result.authorities = record.trusted
        do throws(CertificateError) {
            let identity: CertificateAuthority.Identity = try record.authority.issue(
                to: CertificateSubject(
                    commonName: NodeRules.userPrefix + node,
                    organizations: [NodeRules.group, UserInfo.registrationPrefix + registration]),
                for: .client, now: surroundings.now())
            result.certificate = identity.certificate
            result.key = identity.key
        } catch {
            throw .internalError("cannot issue a client certificate: \(error)")
        }
        return result
    }

    private func admitServer(
        _ name: String, _ request: HTTPRequest, _ cluster: ClusterState
    ) async throws(APIFailure) -> KeelsonV1.ServerJoinResponse {
        guard let administration = cluster.hooks.administration else {
            throw .badRequest(Self.externalStoreAdvice)
        }
        let urls: [String] = request.query.all("peerURL").sorted()
        guard (request.query["ownPeerFlags"] == nil) == (administration.peerAuthority != nil) else {
            throw .badRequest(
                administration.peerAuthority == nil
                    ? "this cluster's servers have --listen-peer-urls: join with peer flags as well"
                    : "this cluster manages its peer certificates: join without peer flags")
        }
        let key: String = cluster.hooks.encryptionKey
        guard key.isEmpty || request.query.all("encryptionKey").contains(key) else {
            throw .badRequest(
                "this cluster encrypts at rest: join with the same --encryption-provider-config")
        }
        guard !key.isEmpty || request.query["encrypts"] == nil else {
            throw .badRequest(
                "this cluster does not encrypt at rest: give the other servers "
                    + "--encryption-provider-config first")
        }
        let members: [StoreMember] = try await administration.members()
        let same: StoreMember? = members.first { $0.peerURLs.sorted() == urls }
        let admission = ServerAdmission(
            name: try await use(of: name), isMemberName: members.contains { $0.name == name },
            atAddress: same.map { ($0.name, $0.isLearner) })
        if let same, admission == .refuseAddress {
            throw APIFailure(
                409, .alreadyExists,
                "member \(same.hexID) already has the address \(urls.joined(separator: ",")): "
                    + "remove it first with: keelson node remove \(same.name)")
        }
        if admission == .refuseName { throw nameIsTaken(name) }
        try await administration.acceptPeers(at: cluster.way.target.host)
        try await publishServer(cluster)
        if admission == .addLearner { try await administration.addLearner(peerURLs: urls) }
        let authority: CertificateAuthority = await cluster.certificates.cluster
        var result = KeelsonV1.ServerJoinResponse(
            authorityKey: authority.identity.key, servers: try await servers(cluster).map { $0.url }
        )
        result.restoreTime = try await restoreTime()
        result.peerAuthority = administration.peerAuthority
        var peers: [String] = []
        for member in try await administration.members() {
            if member.peerURLs.sorted() == urls {
                result.member = member.hexID
            } else if !member.isLearner {
                peers += member.peerURLs
            }
        }
        result.peers = peers
        return result
    }
}
