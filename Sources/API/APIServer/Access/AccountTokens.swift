internal import Certificates
internal import Primitives
internal import ResourceModel
internal import Synchronization

/// Tokens of service accounts, as Kubernetes' (JSON Web Tokens, RFC 7519): who shows one is the
/// account until the token ends. All servers of a store sign with one key, which the store keeps.
final class AccountTokens: Sendable {
    /// Who signs them; also the audience of those that are for the API server.
    static let issuer = "https://kubernetes.default.svc.cluster.local"
    private static let algorithm = "ES256"
    /// Tokens that are remembered, so that a signature is not looked at with each request; beyond
    /// them all are forgotten.
    private static let knownMax = 1_000
    /// Longer texts are no tokens of ours.
    private static let bytesMax = 8 << 10

    private struct Known: Sendable {
        var user: UserInfo
        var untilSeconds: Int64
    }

    private struct State {
        /// The first signs.
        var keys: [TokenKey] = []
        var revision: Revision = .zero
        var known: [String: Known] = [:]
    }

    private let state = Mutex(State())
    private let now: @Sendable () -> Int64

    init(now: @escaping @Sendable () -> Int64) {
        self.now = now
    }

    /// Signs with a key from now on, and accepts that and the previous one.
    /// - Parameter revision: of the store when they were read; what is older than the last is ignored.
    func use(_ key: TokenKey, previous: TokenKey? = nil, at revision: Revision = .zero) {
        let keys: [TokenKey] = [key, previous].compactMap { $0 }
        state.withLock { state in
            guard revision >= state.revision else { return }
            if keys.map(\.identifier) != state.keys.map(\.identifier) { state = State(keys: keys) }
            state.revision = revision
        }
    }

    /// Whether there is a key yet, without which every token looks wrong.
    var hasKey: Bool { state.withLock { !$0.keys.isEmpty } }

    /// The OpenID configuration of the issuer, by which others find the key.
    static let configuration: JSON = [
        "issuer": .string(issuer), "jwks_uri": .string(issuer + "/openid/v1/jwks"),
        "response_types_supported": ["id_token"], "subject_types_supported": ["public"],
        "id_token_signing_alg_values_supported": [.string(algorithm)],
    ]

    /// The public keys as a JSON Web Key Set (RFC 7517).
    func keySet() throws(APIFailure) -> JSON {
        _ = try signingKey()
        let entries: [JSON] = state.withLock { $0.keys }.map { key in
            [
                "use": "sig", "kty": "EC", "kid": .string(key.identifier), "crv": "P-256",
                "alg": .string(Self.algorithm), "x": .string(URLBase64.text(key.point.x)),
                "y": .string(URLBase64.text(key.point.y)),
            ]
        }
        return ["keys": .array(entries)]
    }

    private func signingKey() throws(APIFailure) -> TokenKey {
        guard let key = state.withLock({ $0.keys.first }) else {
            throw .serviceUnavailable("the token signing key has not been created yet")
        }
        return key
    }

    /// Makes a token.
    /// - Parameter id: tells it apart from others.
    func token(
        of account: ServiceAccountName, uid: String, for audiences: [String],
        until end: Int64, id: String, boundTo bound: BoundObject? = nil, onNode node: BoundObject? = nil
    ) throws(APIFailure) -> String {
        let key: TokenKey = try signingKey()
        let time = now()
        var claims: JSON = [
            "aud": .array(audiences.map { .string($0) }), "exp": .integer(end),
            "iat": .integer(time), "iss": .string(Self.issuer), "jti": .string(id),
            "kubernetes.io": [
                "namespace": .string(account.namespace),
                "serviceaccount": ["name": .string(account.name), "uid": .string(uid)],
            ],
            "nbf": .integer(time), "sub": .string(account.user),
        ]
        for case let object? in [bound, node] { claims["kubernetes.io"][object.kind.claim] = object.claim }
        let head: JSON = ["alg": .string(Self.algorithm), "kid": .string(key.identifier)]
        let signed = URLBase64.text(head.encoded) + "." + URLBase64.text(claims.encoded)
        do throws(CertificateError) {
            let signature = try key.signature(of: Bytes(signed.utf8))
            return signed + "." + URLBase64.text(signature)
        } catch {
            throw .internalError("a token could not be signed: \(error)")
        }
    }

    /// Who shows a token; nil for what is none for the API server, or has ended. Whether the
    /// account is still there is to be seen apart from that.
    func user(of token: String) -> UserInfo? {
        let (keys, known) = state.withLock { ($0.keys, $0.known[token]) }
        if let known { return now() < known.untilSeconds ? known.user : nil }
        guard let content = read(token, signedBy: keys),
            content.audiences.contains(Self.issuer)
        else { return nil }
        state.withLock { state in
            // The key may be another by now.
            guard state.keys.map(\.identifier) == keys.map(\.identifier) else { return }
            if state.known.count >= Self.knownMax { state.known = [:] }
            state.known[token] = Known(user: content.user, untilSeconds: content.untilSeconds)
        }
        return content.user
    }

    /// The same for a token that is for any of some audiences, and for which of them.
    func user(
        of token: String, for audiences: [String]
    ) -> (user: UserInfo, audiences: [String])? {
        guard let content = read(token, signedBy: state.withLock { $0.keys }) else { return nil }
        let common = audiences.filter { content.audiences.contains($0) }
        return common.isEmpty ? nil : (content.user, common)
    }

    /// What a token says.
    private struct Content {
        var user: UserInfo
        var audiences: [String]
        var untilSeconds: Int64
    }

    /// Reads a token; nil if none of the keys has signed it, or it has ended.
    private func read(_ token: String, signedBy keys: [TokenKey]) -> Content? {
        guard token.utf8.count <= Self.bytesMax else { return nil }
        let parts = token.split(separator: ".", omittingEmptySubsequences: false).map(String.init)
        // What names no key of ours does not cost a look at its signature.
        guard parts.count == 3, let head = Self.json(parts[0]),
            head["alg"].stringValue == Self.algorithm,
            let key = keys.first(where: { head["kid"].stringValue == $0.identifier }),
            let signature = URLBase64.bytes(parts[2]),
            key.hasSigned(Bytes("\(parts[0]).\(parts[1])".utf8), with: signature),
            let claims = Self.json(parts[1]), claims["iss"].stringValue == Self.issuer,
            let end = claims["exp"].integerValue, now() < end,
            let name = claims["sub"].stringValue, let account = ServiceAccountName(user: name),
            let uid = claims["kubernetes.io"]["serviceaccount"]["uid"].stringValue, !uid.isEmpty
        else { return nil }
        var user = UserInfo(
            name: name, uid: uid, groups: account.groups + [UserInfo.authenticatedGroup],
            account: account, bound: BoundObject(claims: claims["kubernetes.io"]))
        user.extra = BoundObject.extra(of: claims)
        let audiences = (claims["aud"].arrayValue ?? []).compactMap(\.stringValue)
        return Content(user: user, audiences: audiences, untilSeconds: end)
    }

    private static func json(_ part: String) -> JSON? {
        guard let bytes = URLBase64.bytes(part) else { return nil }
        // What is no JSON is no token.
        return try? JSON(parsing: bytes)
    }
}
