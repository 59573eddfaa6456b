internal import Certificates
internal import Joining
internal import Logging
internal import PlantedBugs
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
            throw .internalError("cannot take up the cluster CA: \(error)")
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
    func noteCredentials(of node: String, _ given: JSON?) async throws(APIFailure) {
        guard let digest = given["authorities"].stringValue, digest.utf8.count <= 64 else { return }
        var record: JSON = ["authorities": .string(digest)]
        for name in ["client", "server"] {
            record[name] = given[name].integerValue.map(JSON.integer)
        }
        if try await store.records(.credentials).get(node, isLocal: true) != record {
            try await store.records(.credentials).set(node, record)
        }
    }

    /// Whether an agent with these credentials needs the present CAs, and a certificate of theirs.
    func areOutdated(_ given: JSON?, _ cluster: ClusterState) async throws(APIFailure) -> Bool {
        guard let digest = given["authorities"].stringValue else { return false }
        guard digest != JoinToken.hash(await cluster.certificates.clientAuthorities) else {
            return false
        }
        // The agent may be ahead of this server.
        try await refreshCredentials(cluster)
        return digest != JoinToken.hash(await cluster.certificates.clientAuthorities)
    }

    /// `GET /keelson/v1/certificates`.
    func certificateReport(_ cluster: ClusterState) async throws(APIFailure) -> JSON {
        func item(_ name: String, _ expiry: Int64?, node: String = "", note: String = "") -> JSON {
            var item: JSON = ["name": .string(name), "node": .string(node), "note": .string(note)]
            item["expires"] = expiry.map {
                .string(Timestamp.text(seconds: min(max(0, $0), 1 << 37)))
            }
            return item
        }
        // It is linearizable, so the local reads behind it are up to date.
        let outdated: [String] = try await outdatedAgents(try await storedAuthority().record)
        try await refreshCredentials(cluster)
        let record: AuthorityRecord = await cluster.certificates.record
        var shared: [JSON] = [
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
        if let proxy = try await store.object(Bytes("/keelson/front-proxy-ca".utf8)) {
            // What cannot be read shows as expired.
            let pem: String = (try? JSON(parsing: proxy.bytes))["certificate"].stringValue ?? ""
            shared.append(item("front-proxy-ca", CertificateAuthority.expiry(of: pem)))
        }
        let reports: [String: JSON] = try await agentReports()
        for (node, _) in try await store.records(.agents).all() {
            let note: String =
                reports[node] == nil
                ? "not reported yet" : outdated.contains(node) ? "has the previous CAs" : ""
            shared.append(
                item("client", reports[node]["client"].integerValue, node: node, note: note))
            if let expiry = reports[node]["server"].integerValue {
                shared.append(item("serving", expiry, node: node))
            }
        }
        let node: String = facts.nodeName ?? cluster.hooks.memberName ?? cluster.way.address
        let own: [JSON] = await cluster.certificates.expiries.map {
            item($0.name, $0.seconds, node: node)
        }
        return ["cluster": .array(shared), "server": .array(own)]
    }

    /// `POST /keelson/v1/certificates/NAME`.
    func rotate(_ name: String, _ wish: JSON, _ cluster: ClusterState) async throws(APIFailure) {
        let (finishes, isForced): (Bool, Bool) = (wish["finish"] == true, wish["force"] == true)
        func require(isRotating: Bool) throws(APIFailure) {
            guard isRotating != finishes else { return }
            throw .badRequest(
                finishes
                    ? "no rotation is under way; start one with: keelson certificate rotate \(name)"
                    : "the last rotation is not finished: keelson certificate rotate \(name) --finish"
            )
        }
        switch name {
        case "ca":
            var (record, revision): (AuthorityRecord, Revision) = try await storedAuthority()
            try require(isRotating: record.isRotating)
            if finishes {
                let outdated: [String] = isForced ? [] : try await outdatedAgents(record)
                guard outdated.isEmpty || PlantedBug.finishesRotationEarly.isActive else {
                    throw .badRequest(
                        "these agents have no certificate of the new CA yet: "
                            + "\(outdated.prefix(20).joined(separator: ", ")). Wait until they have "
                            + "checked in, or use --force and join them again")
                }
                let behind: [String] = isForced ? [] : try await outdatedServers(record, cluster)
                guard behind.isEmpty else {
                    throw .badRequest(
                        "the store members of these servers have no certificate of the new CA yet: "
                            + "\(behind.joined(separator: ", ")). Wait until they run, or use "
                            + "--force, remove them and join them again")
                }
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
            else { throw APIFailure(409, .conflict, "the CA was changed meanwhile") }
        case "token-key":
            let began: Int64? = try await tokens.rotationSeconds()
            try require(isRotating: began != nil)
            let left: Int64 = (began ?? 0) + TokenIssuer.tokenSeconds - surroundings.now()
            guard !finishes || isForced || left <= 0 else {
                throw .badRequest(
                    "pods may use tokens of the previous key for \(left / 60 + 1) more minutes. Wait, or use "
                        + "--force, which cuts them off from the API until their tokens are renewed"
                )
            }
            try await finishes ? tokens.retirePreviousKey() : tokens.rotateKey()
        default: throw .badRequest("expected ca or token-key")
        }
        log.info(
            finishes ? "finished a rotation" : "began a rotation",
            metadata: ["credential": "\(name)"])
        try await refreshCredentials(cluster)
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

    private func agentReports() async throws(APIFailure) -> [String: JSON] {
        Dictionary(try await store.records(.credentials).all().map { ($0.name, $0.record) }) { $1 }
    }

    private func outdatedAgents(_ record: AuthorityRecord) async throws(APIFailure) -> [String] {
        let (reports, digest): ([String: JSON], String) = (
            try await agentReports(), JoinToken.hash(record.trusted)
        )
        return try await store.records(.agents).all().map(\.name)
            .filter { reports[$0]["authorities"].stringValue != digest }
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
        let current: [JSON] = try await servers(cluster).filter {
            $0["peerAuthority"] == .string(JoinToken.hash(wanted.certificate))
        }
        return try await administration.members().filter { member in
            !current.contains { $0["member"] == .string(member.hexID) }
        }.map { $0.name.isEmpty ? $0.hexID : $0.name }
    }
}
