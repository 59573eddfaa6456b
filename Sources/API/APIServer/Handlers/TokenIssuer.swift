internal import Certificates
internal import Primitives
internal import ResourceModel

/// Tokens of service accounts.
struct TokenIssuer: Sendable {
    let accounts: AccountTokens
    let store: ObjectStore
    let registry: ResourceRegistry
    let decoder: RequestDecoder
    let surroundings: Surroundings

    /// Where the servers of a store have the key that signs tokens (docs/internals/formats/registry.md).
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
        let given = try decoder.body(of: call.request).json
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
            id: surroundings.uid(), boundTo: bound, onNode: try await node(of: bound, in: account.namespace))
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

    private static func uid(of object: VersionedObject) -> String {
        StoredObject(object.bytes)?.value(at: "metadata.uid").stringValue ?? ""
    }
}
