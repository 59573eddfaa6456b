internal import APIServer
internal import Certificates
internal import ClusterRecords
internal import HostSystem
internal import Joining
internal import Logging
internal import Messages
internal import Primitives
internal import ResourceModel

/// Lists the cluster's credentials, and replaces its CA and its token key. A rotation has two steps:
/// the new credential signs while the old one is still accepted, and then the old one is retired.
extension ClusterService {
    /// Takes up what another server has rotated.
    func refreshCredentials(_ cluster: ClusterState) async throws(APIFailure) {
        do {
            try await cluster.certificates.refresh(store.client)
        } catch {
            throw .internalError("cannot load the cluster CA: \(error)")
        }
        await cluster.noteAuthorities()
        await refreshPeerAuthority(cluster)
        try await tokens.refreshKeys()
    }

    private func refreshPeerAuthority(_ cluster: ClusterState) async {
        let record: AuthorityRecord = await cluster.certificates.record
        guard let next = record.memberAuthority else { return }
        var failure: String?
        do {
            try await cluster.hooks.administration?.replacePeerAuthority(
                certificate: next.certificate, key: next.key,
                previous: record.members["previous"].stringValue ?? "")
        } catch {
            failure = "\(error)"
        }
        cluster.changing.withLock { $0.peerAuthorityFailure = failure }
    }

    /// Records what an agent says of its certificates.
    func noteCredentials(of node: String, _ given: KeelsonV1.Credentials) async throws(APIFailure) {
        guard let record = CredentialsRecord(json: given.json), record.authorities.utf8.count <= 64
        else { return }
        if try await store.records(.credentials).get(node, isLocal: true) != record {
            try await store.records(.credentials).set(node, record)
        }
    }

    /// Whether an agent with these credentials needs the present CAs, and a certificate of theirs.
    func areOutdated(_ given: KeelsonV1.Credentials, _ cluster: ClusterState)
        async throws(APIFailure) -> Bool
    {
        guard let digest = given.authorities else { return false }
        guard digest != JoinToken.hash(await cluster.certificates.clientAuthorities) else {
            return false
        }
        // The agent may be ahead of this server.
        try await refreshCredentials(cluster)
        return digest != JoinToken.hash(await cluster.certificates.clientAuthorities)
    }

    /// `GET /keelson/v1/certificates`.
    func certificateReport(_ cluster: ClusterState) async throws(APIFailure)
        -> KeelsonV1.CertificateList
    {
        func item(_ name: String, _ expiry: Int64?, node: String = "", note: String = "")
            -> KeelsonV1.Certificate
        {
            var item = KeelsonV1.Certificate(name: name, node: node, note: note)
            item.expires = expiry.map {
                Timestamp.text(seconds: min(max(0, $0), 1 << 37))
            }
            return item
        }
        // It is linearizable, so the local reads behind it are up to date.
        let outdated: [String] = try await outdatedAgents(try await storedAuthority().record)
        try await refreshCredentials(cluster)
        let record: AuthorityRecord = await cluster.certificates.record
        var shared: [KeelsonV1.Certificate] = [
            item("ca", CertificateAuthority.expiry(of: record.authority.identity.certificate))
        ]
        if record.isRotating, let old = record.retired.first {
            shared.append(
                item("previous ca", CertificateAuthority.expiry(of: old), note: Self.pending("ca")))
        }
        shared.append(item("token-key", nil))
        if try await tokens.rotationSeconds() != nil {
            shared.append(item("previous token-key", nil, note: Self.pending("token-key")))
        }
        if let proxy = try await store.object(Bytes(RecordKey.frontProxyAuthority.utf8)) {
            // What cannot be read shows as expired.
            let pem: String =
                (try? KeelsonV1.KeyPair(JSON(parsing: proxy.bytes)))?.certificate ?? ""
            shared.append(item("front-proxy-ca", CertificateAuthority.expiry(of: pem)))
        }
        let reports: [String: CredentialsRecord] = try await agentReports()
        for (node, _) in try await store.records(.agents).all() {
            let note: String =
                reports[node] == nil
                ? "not reported yet" : outdated.contains(node) ? "has the previous CAs" : ""
            shared.append(
                item("client", reports[node]?.client, node: node, note: note))
            if let expiry = reports[node]?.server {
                shared.append(item("serving", expiry, node: node))
            }
        }
        let node: String = facts.nodeName ?? cluster.hooks.memberName ?? cluster.way.address
        let own: [KeelsonV1.Certificate] = await cluster.certificates.expiries.map {
            item($0.name, $0.seconds, node: node)
        }
        return KeelsonV1.CertificateList(cluster: shared, server: own)
    }

    /// `POST /keelson/v1/certificates/NAME`.
    func rotate(_ name: String, _ body: KeelsonV1.RotationRequest, _ cluster: ClusterState)
        async throws(APIFailure)
    {
        let rotation = Rotation(
            of: name, finishes: body.finish, isForced: body.force)
        let finishes: Bool = rotation.finishes
        switch name {
        case "ca":
            var (record, revision): (AuthorityRecord, Revision) = try await storedAuthority()
            var dependents = Rotation.Dependents()
            if rotation.waitsForDependents, !PlantedBug.finishesRotationEarly.isActive {
                // A server that is to follow a restore proves itself by the CA that it has.
                let awaited: [String] = try await store.records(.awaited).all().filter {
                    $0.record.role == .server
                }.map(\.name)
                dependents = Rotation.Dependents(
                    agents: try await outdatedAgents(record),
                    servers: try await outdatedServers(record, cluster) + awaited)
            }
            if let why = rotation.refusal(isRotating: record.isRotating, dependents) {
                throw .badRequest(why)
            }
            if finishes {
                record.isRotating = false
            } else {
                // This member must have left the last rotation behind.
                try await refreshCredentials(cluster)
                do throws(CertificateError) {
                    record = try record.rotated(
                        peers: cluster.hooks.administration?.peerAuthority, now: surroundings.now())
                } catch {
                    throw .badRequest("cannot replace the CA: \(error)")
                }
            }
            let value: VersionedObject = VersionedObject(bytes: record.encoded, revision: .zero)
            guard
                case .done = try await store.write(
                    value, to: AuthorityRecord.key, expecting: revision)
            else {
                throw APIFailure(
                    409, .conflict, "another client changed the CA at the same time: try again")
            }
        case "token-key":
            let began: Int64? = try await tokens.rotationSeconds()
            let left: Int64 = (began ?? 0) + TokenIssuer.tokenSeconds - surroundings.now()
            if let why = rotation.refusal(
                isRotating: began != nil, Rotation.Dependents(tokenSeconds: left))
            {
                throw .badRequest(why)
            }
            try await finishes ? tokens.retirePreviousKey() : tokens.rotateKey()
        default: throw .badRequest("expected ca or token-key")
        }
        log.info(
            finishes ? "finished a rotation" : "began a rotation",
            metadata: ["credential": "\(name)"])
        try await refreshCredentials(cluster)
    }

    /// An agent renews its own certificate, unless it is away for eight months.
    func expiredAgentProblems(_ cluster: ClusterState) async -> [ClusterProblem] {
        let now: Int64 = surroundings.now()
        guard cluster.changing.withLock({ now >= $0.firstAgentExpiry }) else { return [] }
        // A store that cannot be read is a problem of its own.
        guard let reports = try? await store.records(.credentials).all(isLocal: true) else {
            return []
        }
        let first: Int64 = reports.compactMap(\.record.client).reduce(now + 3_600, min)
        cluster.changing.withLock { $0.firstAgentExpiry = first }
        return reports.filter { $0.record.client ?? .max <= now }.prefix(20).map {
            ClusterProblem(
                .certificateExpiring,
                "the certificate of agent \($0.name) has expired. Start it with the command of: keelson token create --role agent",
                node: $0.name)
        }
    }

    private static func pending(_ name: String) -> String {
        "accepted until: keelson certificate rotate \(name) --finish"
    }

    private func storedAuthority() async throws(APIFailure) -> (
        record: AuthorityRecord, revision: Revision
    ) {
        guard let object = try await store.object(AuthorityRecord.key) else {
            throw .serviceUnavailable("the cluster CA is not in the store yet")
        }
        do {
            return (try AuthorityRecord(stored: object.bytes), object.revision)
        } catch {
            throw .internalError("\(error)")
        }
    }

    private func agentReports() async throws(APIFailure) -> [String: CredentialsRecord] {
        Dictionary(try await store.records(.credentials).all().map { ($0.name, $0.record) }) { $1 }
    }

    private func outdatedAgents(_ record: AuthorityRecord) async throws(APIFailure) -> [String] {
        let (reports, digest): ([String: CredentialsRecord], String) = (
            try await agentReports(), JoinToken.hash(record.trusted)
        )
        return try await store.records(.agents).all().map(\.name)
            .filter { reports[$0]?.authorities != digest }
    }

    private func outdatedServers(
        _ record: AuthorityRecord, _ cluster: ClusterState
    ) async throws(APIFailure) -> [String] {
        guard let wanted = record.memberAuthority, let administration = cluster.hooks.administration
        else { return [] }
        try await refreshCredentials(cluster)
        // A cluster that was restored on other machines has another CA for its members.
        guard
            cluster.peerCertificate == wanted.certificate
                || cluster.changing.withLock({ $0.peerAuthorityFailure }) != nil
        else { return [] }
        let current: [ServerRecord] = try await servers(cluster).filter {
            $0.peerAuthority == JoinToken.hash(wanted.certificate)
        }
        return try await administration.members().filter { member in
            !current.contains { $0.member == member.hexID }
        }.map { $0.name.isEmpty ? $0.hexID : $0.name }
    }
}
