internal import Certificates
internal import Primitives
internal import ResourceModel

/// Tokens of service accounts.
extension APIService {
    /// Where the servers of a store have the key that signs tokens (docs/formats/registry.md).
    private static let tokenKey = Bytes("/keelson/token-key".utf8)
    /// How long a token is valid if its client does not say, and what it may say.
    private static let tokenSeconds: Int64 = 3_600
    private static let tokenSecondsMin: Int64 = 600
    private static let tokenSecondsMax: Int64 = 1 << 32

    /// Takes up the key that signs tokens, or makes it: of several servers the first one does.
    func prepareTokenKey() async throws(APIFailure) {
        if try await takeUpTokenKey() { return }
        let made: TokenKey
        do throws(CertificateError) {
            made = try TokenKey()
        } catch {
            throw .internalError("cannot create the token signing key: \(error)")
        }
        // Where another server is faster its key is the one.
        _ = try await store.write(
            VersionedObject(bytes: Bytes(made.pem.utf8), revision: .zero), to: Self.tokenKey,
            expecting: .zero)
        _ = try await takeUpTokenKey()
    }

    /// Answers whether there is a key.
    private func takeUpTokenKey() async throws(APIFailure) -> Bool {
        guard let object = try await store.object(Self.tokenKey) else { return false }
        do throws(CertificateError) {
            accounts.use(try TokenKey(pem: String(decoding: object.bytes, as: UTF8.self)))
        } catch {
            throw .internalError("invalid token signing key in the store: \(error)")
        }
        return true
    }

    /// Answers a TokenRequest with a token for the service account in the address.
    func issueToken(_ call: ResourceCall) async throws(APIFailure) -> Answer {
        let given = try body(of: call.request).json
        guard given["kind"].stringValue ?? "TokenRequest" == "TokenRequest" else {
            throw .badRequest("the body must be a TokenRequest")
        }
        let seconds = given["spec"]["expirationSeconds"].integerValue ?? Self.tokenSeconds
        try Self.check(seconds)
        guard let object = try await store.object(call.key) else {
            throw .notFound(call.kind, call.name)
        }
        let account = ServiceAccountName(
            namespace: call.address.namespace ?? "", name: call.name)
        let named = (given["spec"]["audiences"].arrayValue ?? []).compactMap(\.stringValue)
        let audiences = named.isEmpty ? [AccountTokens.issuer] : named
        let end = surroundings.now() + seconds
        let bound: BoundObject? = try await boundObject(
            given["spec"]["boundObjectRef"], of: account)
        let token = try accounts.token(
            of: account, uid: Self.uid(of: object), for: audiences, until: end,
            id: GeneratedName.uid(surroundings.random(), surroundings.random()), boundTo: bound)
        let answer: JSON = [
            "kind": "TokenRequest", "apiVersion": "authentication.k8s.io/v1",
            "metadata": [
                "name": .string(account.name), "namespace": .string(account.namespace),
            ],
            "spec": [
                "audiences": .array(audiences.map { .string($0) }),
                "expirationSeconds": .integer(seconds), "boundObjectRef": bound?.reference ?? .null,
            ],
            "status": [
                "token": .string(token),
                "expirationTimestamp": .string(Timestamp.text(seconds: end)),
            ],
        ]
        return Answer(status: 201, body: answer.encoded + [UInt8(ascii: "\n")])
    }

    private static func check(_ seconds: Int64) throws(APIFailure) {
        var errors: [FieldError] = []
        let path = "spec.expirationSeconds"
        if seconds < tokenSecondsMin {
            errors.append(
                .invalid(
                    path, .integer(seconds), "may not specify a duration less than 10 minutes"))
        }
        if seconds > tokenSecondsMax {
            errors.append(
                .invalid(
                    path, .integer(seconds),
                    "may not specify a duration larger than 2^32 seconds"))
        }
        guard !errors.isEmpty else { return }
        throw .invalid(GroupName("TokenRequest", group: "authentication.k8s.io"), "", errors)
    }

    /// Who shows a token, for those who are shown one and cannot read it.
    func reviewToken(_ spec: JSON?) async throws(APIFailure) -> JSON {
        guard let token = spec["token"].stringValue, !token.isEmpty else {
            throw .badRequest("token is required for TokenReview in authentication")
        }
        let named = (spec["audiences"].arrayValue ?? []).compactMap(\.stringValue)
        let audiences = named.isEmpty ? [AccountTokens.issuer] : named
        var found = accounts.user(of: token, for: audiences)
        if found == nil, audiences.contains(AccountTokens.issuer) {
            // Those of the token file are for the API server.
            found = authentication.listedUser(showing: token)
                .map { (user: $0, audiences: [AccountTokens.issuer]) }
        }
        guard let found, try await isThere(found.user) else {
            return ["user": [:], "error": "invalid bearer token"]
        }
        return [
            "authenticated": true, "user": Self.describe(found.user),
            "audiences": .array(found.audiences.map { .string($0) }),
        ]
    }

    /// Who makes a request.
    /// - Throws: 401 for who shows what is not valid, but 503 as long as tokens cannot be told from
    ///   that: a client gives up what is refused as wrong.
    func client(of request: HTTPRequest) async throws(APIFailure) -> UserInfo {
        if let client = authentication.user(of: request), try await isThere(client) {
            return client
        }
        guard request.header("authorization") == nil || accounts.hasKey else {
            throw .serviceUnavailable("the token signing key is not loaded yet", retryAfterSeconds: 1)
        }
        throw .unauthorized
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
        let known = try await onLoop { caches in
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

    private static func uid(of object: VersionedObject) -> String {
        StoredObject(object.bytes)?.value(at: "metadata.uid").stringValue ?? ""
    }
}
