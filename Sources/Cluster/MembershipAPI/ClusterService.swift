internal import APIServer
internal import Authorization
internal import Certificates
internal import ClusterRecords
internal import Joining
internal import Logging
internal import Messages
internal import Objects
internal import Primitives
internal import ResourceModel
internal import Synchronization

/// The routes under `/keelson/v1` (docs/internals/formats/registry.md): tokens, joining, removal
/// and status.
struct ClusterService: Sendable {
    let cluster: ClusterState
    let facts: ServerFacts
    let store: ObjectStore
    let authorizer: Authorizer
    let decoder: RequestDecoder
    let tokens: TokenIssuer
    let settledNetwork: ResolvedNetwork
    let surroundings: ServerEnvironment
    let log: Logger

    /// Nil if the request is for another route.
    func clusterAnswer(
        to request: HTTPRequest, from user: UserInfo
    ) async throws(APIFailure) -> Answer? {
        guard request.segments.starts(with: ["keelson", "v1"]) else {
            return nil
        }
        let path: [String] = Array(request.segments.dropFirst(2))
        let route: String = "\(request.method) \(path.first ?? "")" + (path.count > 1 ? "/" : "")
        if ["volumes", "uploads", "releases"].contains(path.first) {
            return try await volumeAnswer(to: request, from: user, cluster)
        }
        guard path.count <= 2 else { throw .pageNotFound }
        switch route {
        case "GET ca": return .text(await cluster.certificates.cluster.identity.certificate)
        case "GET time":
            let time = KeelsonV1.ServerTime(time: Timestamp.text(seconds: surroundings.now()))
            return Answer(body: time.json.encoded)
        case "POST join": return Answer(body: try await join(request, cluster).encoded)
        case "POST node" where user.registration != nil:
            return Answer(body: try await checkIn(request, user, cluster).json.encoded)
        case "GET epochs" where user.registration != nil:
            return Answer(body: try await epochs().json.encoded)
        default:
            try await authorizer.require(
                AccessAttributes(verb: request.method.lowercased(), path: request.path), user)
        }
        var result: (any JSONView)?
        switch route {
        case "GET status": result = try await report(cluster)
        case "GET servers":
            result = KeelsonV1.ServerList(items: try await servers(cluster).map(\.message))
        case "GET epochs": result = try await epochs()
        case "GET restore": result = try await restoreReport(cluster)
        case "GET certificates": result = try await certificateReport(cluster)
        case "POST certificates/":
            try await rotate(path[1], .init(decoder.body(of: request).json), cluster)
        case "POST admit/":
            try await admitWaiting(path[1], cluster)
        case "GET tokens": result = KeelsonV1.TokenList(items: try await liveTokens())
        case "POST tokens":
            result = try await createToken(.init(decoder.body(of: request).json), cluster)
        case "DELETE tokens/":
            guard try await store.records(.tokens).get(path[1]) != nil else {
                throw .notFound(GroupName("token", group: ""), path[1])
            }
            try await store.records(.tokens).delete(path[1])
        case "POST promote/":
            try await promote(path[1], cluster)
        case "POST member/":
            result = try await relay(.init(decoder.body(of: request).json), path[1], cluster)
        case "DELETE nodes/":
            result = try await removeMachine(
                path[1], isDryRun: request.query["dryRun"] != nil, cluster)
        default: throw .pageNotFound
        }
        return Answer(body: (result?.json ?? .emptyObject).encoded)
    }

    /// The `url`, `node` and `member` of each server, this one first.
    func servers(_ cluster: ClusterState) async throws(APIFailure) -> [ServerRecord] {
        var others: [ServerRecord] = try await store.records(.servers).all(isLocal: true).map(
            \.record)
        var own = ServerRecord(url: cluster.url)
        own.node = facts.nodeName
        own.encryptionKeys = cluster.hooks.encryptionKeys
        if let administration = cluster.hooks.administration {
            let status: MemberStatus = try await administration.status()
            own.member = status.hexID
            own.name = cluster.hooks.memberName
            own.peers = administration.peerAuthority == nil ? "flags" : "managed"
            own.peerAuthority = cluster.peerCertificate.map(JoinToken.hash)
            others.removeAll { $0.member == own.member }
            // Records outlive members that `member remove` or a restore has taken away.
            if status.leader != 0, !others.isEmpty,
                let members = try? await administration.members()
            {
                others.removeAll { record in
                    !members.contains { $0.hexID == record.member }
                }
            }
        }
        return [own] + others.filter { $0.url != own.url }
    }

    /// Tells the other servers and the agents where this server is.
    func publishServer(_ cluster: ClusterState) async throws(APIFailure) {
        let own: ServerRecord = try await servers(cluster)[0]
        let id: String = own.member ?? cluster.way.address
        try await store.records(.servers).set(id, own)
        // A server without a node is still asked for its uploads.
        try await cluster.way.publish(for: facts.nodeName ?? "@" + id, store)
        for case let name? in [facts.nodeName, cluster.hooks.memberName] {
            try await noteReturn(of: name)
        }
    }

    private func createToken(
        _ body: KeelsonV1.TokenRequest, _ cluster: ClusterState
    ) async throws(APIFailure) -> KeelsonV1.TokenResponse {
        guard let role = JoinRole(rawValue: body.role) else {
            throw .badRequest("role must be server or agent")
        }
        guard let seconds = body.ttlSeconds, (1...315_360_000).contains(seconds)
        else { throw .badRequest("the TTL of a token must be between a second and ten years") }
        guard cluster.hooks.rehearsal == nil else {
            throw .badRequest("a rehearsal runs on one machine, so no other machine can join it")
        }
        guard role == .agent || cluster.hooks.administration != nil else {
            throw .badRequest(Self.externalStoreAdvice)
        }
        // Expired tokens are kept for a while, so that their holders are told why they fail.
        for (id, record) in try await store.records(.tokens).all()
        where record.expires < surroundings.now() - 7 * 86_400 {
            try await store.records(.tokens).delete(id)
        }
        let token: JoinToken = JoinToken(
            authority: await cluster.certificates.cluster.identity.certificate)
        let expires: Int64 = surroundings.now() + seconds
        var record = TokenRecord(
            role: role, expires: expires, secretHash: JoinToken.hash(token.secret))
        record.restoreTime = try await restoreTime() ?? 0
        try await store.records(.tokens).set(token.id, record)
        return KeelsonV1.TokenResponse(
            token: token.text, url: cluster.url, expires: Timestamp.text(seconds: expires),
            networkMode: settledNetwork.network.mode.rawValue,
            isEncrypted: !cluster.hooks.encryptionKey.isEmpty)
    }

    private func liveTokens() async throws(APIFailure) -> [KeelsonV1.Token] {
        var tokens: [KeelsonV1.Token] = []
        for (id, record) in try await store.records(.tokens).all()
        where record.expires > surroundings.now() {
            tokens.append(
                KeelsonV1.Token(
                    id: id, role: record.role.rawValue,
                    expires: Timestamp.text(seconds: record.expires)))
        }
        return tokens
    }

    static let externalStoreAdvice: String =
        "this cluster uses an external store: start further servers with --store-endpoints"

    private func relay(
        _ call: KeelsonV1.MemberRequest, _ member: String, _ cluster: ClusterState
    ) async throws(APIFailure) -> KeelsonV1.MemberResponse {
        // A server that is bound to loopback has the same URL as the caller's own.
        guard let administration = cluster.hooks.administration,
            try await administration.status().hexID == member
        else { throw .badRequest("the server at this address does not run member \(member)") }
        guard let method = call.method,
            let request = call.request.flatMap(Base64.decode)
        else { throw .badRequest("expected a method, and a request in base64") }
        return KeelsonV1.MemberResponse(
            response: Base64.encode(try await administration.relay(method, request)))
    }

    private func promote(_ id: String, _ cluster: ClusterState) async throws(APIFailure) {
        guard let administration = cluster.hooks.administration,
            let member = try await administration.members().first(where: { $0.hexID == id })
        else { throw .notFound(GroupName("member", group: ""), id) }
        if member.isLearner { try await administration.promote(member.id) }
    }

    /// Revokes an agent's certificate, or removes a server's member. The Node is left to the
    /// client.
    private func removeMachine(
        _ name: String, isDryRun: Bool, _ cluster: ClusterState
    ) async throws(APIFailure) -> KeelsonV1.NodeRemoval {
        var result = KeelsonV1.NodeRemoval()
        if try await store.records(.agents).get(name) != nil { result.agent = true }
        if try await store.records(.waiting).get(name) != nil { result.waiting = true }
        if try await store.records(.awaited).get(name) != nil { result.awaited = true }
        let server: ServerRecord? = try await servers(cluster).first { $0.node == name }
        if !result.agent, let administration = cluster.hooks.administration {
            let members: [StoreMember] = try await administration.members()
            let member: StoreMember? =
                members.first { $0.hexID == server?.member }
                ?? members.first { $0.name == name }
            if let member {
                guard members.contains(where: { !$0.isLearner && $0.id != member.id }) else {
                    throw .badRequest("\(name) is the only server of the cluster")
                }
                result.member = member.hexID
                // The client drains the node between the dry run and the removal.
                if isDryRun, await administration.refusesToRemove(member.id) {
                    throw .serviceUnavailable(
                        "nothing was changed: without \(name), the store would lose its majority. "
                            + "Start or remove the servers that are down first; keelson status names them"
                    )
                }
                if !isDryRun { try await administration.remove(member.id) }
            }
        }
        guard !isDryRun else { return result }
        for (id, record) in try await store.records(.servers).all()
        where record.node == name || id == result.member {
            try await store.records(.servers).delete(id)
            try await store.records(.endpoints).delete("@" + id)
        }
        cluster.changing.withLock { $0.checkIns[name] = nil }
        try await revokeAgents(named: name)
        try await noteReturn(of: name)
        try await store.records(.endpoints).delete(name)
        try await store.records(.credentials).delete(name)
        try await store.records(.claims).delete(name)
        try await store.records(.releases).delete(name)
        try await store.deleteRecord(RecordKey.keptVolumes + name)
        return result
    }
}
