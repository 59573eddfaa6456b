internal import ClusterRecords
internal import NIOCore
internal import Objects
internal import Primitives
internal import ResourceModel

/// The first stage of a request: who makes it. Credentials of what has been deleted do not count.
package struct Authenticator: Sendable {
    package let authentication: Authentication
    let accounts: AccountTokens
    let authorizer: Authorizer
    let store: ObjectStore
    let registry: ResourceRegistry
    let caches: NIOLoopBound<CacheDirectory>
    let surroundings: ServerEnvironment

    /// As whom a request is made.
    func user(of request: HTTPRequest, _ entry: AuditEntry?) async throws(APIFailure) -> UserInfo {
        let sender: UserInfo = try await client(of: request)
        entry?.authenticated(as: sender)
        try await checkRegistration(of: sender)
        let user: UserInfo = try await actor(of: request, sender)
        entry?.acts(as: user)
        return user
    }

    /// Who makes a request.
    /// - Throws: 401 for who shows what is not valid, but 503 as long as tokens cannot be told from
    ///   that: a client gives up what is refused as wrong.
    func client(of request: HTTPRequest) async throws(APIFailure) -> UserInfo {
        if let client = request.sender ?? authentication.user(of: request),
            try await isThere(client)
        {
            return client
        }
        if request.peerCertificate == nil, let token = request.bearerToken,
            let user = try await providedUser(showing: token)
        {
            return user
        }
        guard request.header("authorization") == nil || accounts.hasKey else {
            throw .serviceUnavailable(
                "the token signing key is not loaded yet", retryAfterSeconds: 1)
        }
        throw .unauthorized
    }

    /// Nil for a token that names no configured provider.
    /// - Throws: 401, with the reason.
    private func providedUser(showing text: String) async throws(APIFailure) -> UserInfo? {
        guard let (provider, token) = authentication.provider(of: text) else { return nil }
        var verdict: IdentityProvider.Verdict = provider.verdict(on: token, now: surroundings.now())
        if case .unknownKey = verdict {
            await provider.refresh(surroundings.clock)
            verdict = provider.verdict(on: token, now: surroundings.now())
        }
        switch verdict {
        case .user(let user): return user
        case .refused(let reason): throw APIFailure(401, .unauthorized, "Unauthorized: \(reason)")
        case .unknownKey where provider.failure == nil: throw .unauthorized
        case .unknownKey:
            throw APIFailure(
                401, .unauthorized,
                "Unauthorized: the issuer's keys cannot be fetched; see the server's log")
        }
    }

    /// Who shows a token, for those who are shown one and cannot read it.
    func reviewToken(_ spec: JSON?) async throws(APIFailure) -> JSON {
        let spec = AuthenticationV1.TokenReviewSpec(spec ?? .null)
        let token: String = spec.token
        guard !token.isEmpty else {
            throw .badRequest("token is required for TokenReview in authentication")
        }
        let named: [String] = spec.audiences
        let audiences = named.isEmpty ? [AccountTokens.issuer] : named
        var found = accounts.user(of: token, for: audiences)
        if found == nil, audiences.contains(AccountTokens.issuer) {
            // Those of the token file and of providers are for the API server.
            var user: UserInfo? = authentication.listedUser(showing: token)
            if user == nil { user = try? await providedUser(showing: token) }
            found = user.map { (user: $0, audiences: [AccountTokens.issuer]) }
        }
        guard let found, try await isThere(found.user) else {
            return ["user": [:], "error": "invalid bearer token"]
        }
        return [
            "authenticated": true, "user": Reviews.describe(found.user),
            "audiences": .array(found.audiences.map { .string($0) }),
        ]
    }

    /// Refuses the certificate of an agent that has been removed, or that a restore has lost.
    func checkRegistration(of user: UserInfo) async throws(APIFailure) {
        guard let registration = user.registration, let node = user.node else { return }
        for isLocal in [true, false] {
            let record: AgentRecord? = try await store.records(.agents).get(node, isLocal: isLocal)
            if record?.registration == registration { return }
        }
        guard try await store.records(.revoked).get(registration) == nil else {
            throw .nodeRemoved(node)
        }
        // The cluster's CA signed its certificate, so the store is from before it joined.
        if try await store.records(.waiting).get(node, isLocal: true) == nil {
            _ = try await store.records(.waiting).create(
                node, AgentRecord(registration: registration))
        }
        throw APIFailure(
            401, .unauthorized,
            "node \(GoText.quoted(node)) is not admitted: run keelson node admit \(node)")
    }

    /// Whether the client may still be who its token says: a token lasts no longer than its service
    /// account, and is not that of another with the same name.
    func isThere(_ client: UserInfo) async throws(APIFailure) -> Bool {
        guard let account = client.account,
            let resource = registry.contents.stored(GroupName("serviceaccounts", group: ""))
        else { return true }
        guard try await hasBoundObject(client) else { return false }
        let keys = resource.keys
        let key = keys.key(namespace: account.namespace, name: account.name)
        let known = try await caches.onLoop { caches in
            caches.cache(keys)?.object(at: keys.place(of: key))
        }
        if let known, Self.isLasting(known, uid: client.uid) { return true }
        // The cache may have yet to hear of a new account.
        guard let object = try await store.object(key) else { return false }
        return Self.isLasting(object, uid: client.uid)
    }

    /// Whether an account is the one of a token, and not to be deleted: with finalizers of its own
    /// it could stay for as long as it wants.
    private static func isLasting(_ account: VersionedObject, uid: String) -> Bool {
        guard let object = StoredObject(account.bytes) else { return false }
        return object.value(at: "metadata.uid").stringValue == uid
            && object.value(at: "metadata.deletionTimestamp").stringValue == nil
    }

    /// Whether the object to which a client's token is bound, if any, is still there.
    func hasBoundObject(_ client: UserInfo) async throws(APIFailure) -> Bool {
        guard let bound = client.bound else { return true }
        guard let keys = registry.contents.stored(bound.kind.resource)?.keys else { return false }
        let key: Bytes = keys.key(namespace: client.account?.namespace, name: bound.name)
        let cached: VersionedObject? = try await caches.onLoop { caches in
            caches.cache(keys)?.object(at: keys.place(of: key))
        }
        if bound.isHeld(by: cached, nowSeconds: surroundings.now()) { return true }
        // The cache may have yet to hear of a new object.
        return bound.isHeld(by: try await store.object(key), nowSeconds: surroundings.now())
    }
}
