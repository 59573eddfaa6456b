package import Primitives
package import ResourceModel
package import StoreModel

/// Objects in the store, with optimistic concurrency.
package struct ObjectStore: Sendable {
    /// What became of a conditional write.
    package enum Outcome: Sendable {
        /// It was made, at this revision.
        case done(Revision)
        /// The object is not at the expected revision, or something else does not hold: what is
        /// there now.
        case changed(VersionedObject?)
    }

    /// Attempts at a write that others come in between of.
    static let attemptsMax = 32

    package let client: any KeyValueClient

    package init(client: any KeyValueClient) {
        self.client = client
    }

    /// Calls `body` for each object of a resource, all at one revision, which it returns.
    @discardableResult
    package func forEachObject(
        _ keys: RegistryKeys, in namespace: String? = nil, _ body: (KeyValue) -> Void
    ) async throws(APIFailure) -> Revision {
        var revision: Revision = .zero
        var start: Bytes?
        while true {
            let page: Revised<RangeResponse> = try await range(
                .page(of: keys.range(namespace: namespace, from: start), at: revision))
            if revision == .zero { revision = page.revision }
            page.answer.keyValues.forEach(body)
            guard page.answer.hasMore, let last = page.answer.keyValues.last else {
                return revision
            }
            start = last.key + [0]
        }
    }

    func problem() async -> String? {
        let keys = RegistryKeys(group: "", resource: "namespaces", isNamespaced: false)
        do throws(APIFailure) {
            _ = try await revision(of: keys)
            return nil
        } catch {
            return error.message
        }
    }

    /// The object under a key.
    package func object(_ key: Bytes) async throws(APIFailure) -> VersionedObject? {
        let answer = try await range(RangeRequest(KeyRange(key: key)))
        return answer.answer.keyValues.first.map(Self.object)
    }

    /// The objects under several keys, all at one revision.
    func objects(_ keys: [Bytes]) async throws(APIFailure) -> [VersionedObject?] {
        let request = TransactionRequest(
            success: keys.map { .range(RangeRequest(KeyRange(key: $0))) })
        let answer: Revised<TransactionResponse>
        do throws(KeyValueFailure) {
            answer = try await client.transaction(request)
        } catch {
            throw APIFailure(error)
        }
        return answer.answer.parts.map { part -> VersionedObject? in
            guard case .range(let found) = part else { return nil }
            return found.keyValues.first.map(Self.object)
        }
    }

    /// Reads a range, linearizably.
    package func range(_ request: RangeRequest) async throws(APIFailure) -> Revised<RangeResponse> {
        do throws(KeyValueFailure) {
            return try await client.range(request, isSerializable: false)
        } catch {
            throw APIFailure(error)
        }
    }

    /// The store's revision, at least as new as any answer given before.
    func revision(of keys: RegistryKeys) async throws(APIFailure) -> Revision {
        let range = KeyRange(key: keys.prefix(namespace: nil))
        return try await self.range(RangeRequest(range, isCountOnly: true)).revision
    }

    /// Writes an object that must be at `expected`; `.zero` for one that must not exist.
    /// - Parameter others: what else must hold.
    /// - Parameter more: what else is written in the same transaction.
    package func write(
        _ object: VersionedObject, to key: Bytes, expecting expected: Revision,
        lease: LeaseID = .zero, given others: [Compare] = [],
        with more: [TransactionOperation] = []
    ) async throws(APIFailure) -> Outcome {
        try await conditional(
            key, expected, .put(PutRequest(key: key, value: object.bytes, lease: lease)), others,
            more)
    }

    /// Deletes an object that must be at `expected`.
    func delete(_ key: Bytes, expecting expected: Revision) async throws(APIFailure) -> Outcome {
        try await conditional(key, expected, .deleteRange(DeleteRangeRequest(KeyRange(key: key))))
    }

    private func conditional(
        _ key: Bytes, _ expected: Revision, _ operation: TransactionOperation,
        _ others: [Compare] = [], _ more: [TransactionOperation] = []
    ) async throws(APIFailure) -> Outcome {
        let range = KeyRange(key: key)
        let request = TransactionRequest(
            compares: [Compare(range, .equal, .mod(expected))] + others, success: [operation] + more,
            failure: [.range(RangeRequest(range))])
        let answer: Revised<TransactionResponse>
        do throws(KeyValueFailure) {
            answer = try await client.transaction(request)
        } catch {
            throw APIFailure(error)
        }
        if answer.answer.succeeded { return .done(answer.revision) }
        guard case .range(let found)? = answer.answer.parts.first else {
            throw .internalError("unexpected response from the store")
        }
        return .changed(found.keyValues.first.map(Self.object))
    }

    package static func object(_ keyValue: KeyValue) -> VersionedObject {
        VersionedObject(bytes: keyValue.value, revision: keyValue.modRevision)
    }
}

extension RangeRequest {
    /// The beginning of a range, bounded in keys and in bytes.
    package static func page(of range: KeyRange, at revision: Revision, limit: Int64 = CacheFeed.pageKeys) -> RangeRequest {
        var request = RangeRequest(range, limit: limit, revision: revision)
        request.bytesMax = 2 << 20
        return request
    }
}
