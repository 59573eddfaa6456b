internal import Certificates
internal import ClusterRecords
internal import Objects
internal import Primitives
package import ResourceModel
internal import StoreModel

/// Tokens of service accounts.
package struct TokenIssuer: Sendable {
    let accounts: AccountTokens
    let store: ObjectStore
    let registry: ResourceRegistry
    let decoder: RequestDecoder
    let surroundings: ServerEnvironment

    /// Where the servers of a store have the key that signs tokens (docs/internals/formats/registry.md).
    private static let tokenKey = Bytes(RecordKey.tokenKey.utf8)
    /// The key before that, while its tokens are still accepted.
    private static let previousKey: Bytes = Bytes(RecordKey.previousTokenKey.utf8)
    /// How long a token is valid if its client does not say, and what it may say.
    package static let tokenSeconds: Int64 = 3_600
    private static let tokenSecondsMin: Int64 = 600
    private static let tokenSecondsMax: Int64 = 1 << 32

    /// Takes up the key that signs tokens, or makes it: of several servers the first one does.
    func prepareTokenKey() async throws(APIFailure) {
        if try await refreshKeys(isLocal: false) { return }
        // Where another server is faster its key is the one.
        _ = try await store.write(
            VersionedObject(bytes: try Self.newKey(), revision: .zero), to: Self.tokenKey,
            expecting: .zero)
        try await refreshKeys(isLocal: false)
    }

    /// Takes up the keys that the store has.
    /// - Returns: whether it has one.
    @discardableResult
    package func refreshKeys(isLocal: Bool = true) async throws(APIFailure) -> Bool {
        let request: RangeRequest = RangeRequest(
            KeyRange(key: Self.tokenKey, end: Self.previousKey + [0]))
        let (found, revision): ([KeyValue], Revision)
        do throws(KeyValueFailure) {
            let result = try await store.client.range(request, isSerializable: isLocal)
            (found, revision) = (Array(result.answer.keyValues), result.revision)
        } catch {
            throw APIFailure(error)
        }
        guard let current = found.first(where: { $0.key == Self.tokenKey }) else { return false }
        // A damaged record of the previous key accepts no token.
        let previous: String? = found.first { $0.key == Self.previousKey }
            .flatMap { try? JSON(parsing: $0.value) }["key"].stringValue
        do throws(CertificateError) {
            accounts.use(
                try TokenKey(pem: String(decoding: current.value, as: UTF8.self)),
                previous: previous.flatMap { try? TokenKey(pem: $0) }, at: revision)
        } catch {
            throw .internalError("invalid token signing key in the store: \(error)")
        }
        return true
    }

    /// When the key was replaced; nil unless the previous one is still accepted.
    package func rotationSeconds() async throws(APIFailure) -> Int64? {
        try await store.object(Self.previousKey).map {
            (try? JSON(parsing: $0.bytes))["time"].integerValue ?? 0
        }
    }

    package func rotateKey() async throws(APIFailure) {
        guard let old = try await store.object(Self.tokenKey) else {
            throw .serviceUnavailable("the token signing key has not been created yet")
        }
        let record: JSON = [
            "version": 1, "key": .string(String(decoding: old.bytes, as: UTF8.self)),
            "time": .integer(surroundings.now()),
        ]
        try await change(
            TransactionRequest(
                compares: [Compare(KeyRange(key: Self.previousKey), .equal, .mod(.zero))],
                success: [
                    .put(PutRequest(key: Self.tokenKey, value: try Self.newKey())),
                    .put(PutRequest(key: Self.previousKey, value: record.encoded)),
                ]))
    }

    package func retirePreviousKey() async throws(APIFailure) {
        try await change(
            TransactionRequest(success: [
                .deleteRange(DeleteRangeRequest(KeyRange(key: Self.previousKey)))
            ]))
    }

    private func change(_ request: TransactionRequest) async throws(APIFailure) {
        do throws(KeyValueFailure) {
            if try await store.client.transaction(request).answer.succeeded { return }
        } catch {
            throw APIFailure(error)
        }
        throw APIFailure(409, .conflict, "the token key was changed meanwhile")
    }

    private static func newKey() throws(APIFailure) -> Bytes {
        do throws(CertificateError) {
            return Bytes(try TokenKey().pem.utf8)
        } catch {
            throw .internalError("cannot create the token signing key: \(error)")
        }
    }

    /// Answers a TokenRequest with a token for the service account in the address.
    func issueToken(_ call: ResourceCall) async throws(APIFailure) -> Answer {
        let given = try decoder.body(of: call.request).json
        guard given["kind"].stringValue ?? "TokenRequest" == "TokenRequest" else {
            throw .badRequest("the body must be a TokenRequest")
        }
        let spec: AuthenticationV1.TokenRequestSpec = AuthenticationV1.TokenRequest(given).spec
        let seconds = spec.expirationSeconds.map { Int64($0.count) } ?? Self.tokenSeconds
        try Self.check(seconds)
        guard let object = try await store.object(call.key) else {
            throw .notFound(call.kind, call.name)
        }
        let account = ServiceAccountName(
            namespace: call.address.namespace ?? "", name: call.name)
        let audiences = spec.audiences.isEmpty ? [AccountTokens.issuer] : spec.audiences
        let end = surroundings.now() + seconds
        let bound: BoundObject? = try await boundObject(
            spec.boundObjectRef.isAbsent ? nil : spec.boundObjectRef.json, of: account)
        let token = try accounts.token(
            of: account, uid: Self.uid(of: object), for: audiences, until: end,
            id: surroundings.uid(), boundTo: bound,
            onNode: try await node(of: bound, in: account.namespace))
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
