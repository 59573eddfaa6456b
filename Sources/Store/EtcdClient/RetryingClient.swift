package import Primitives
package import StoreModel

/// Repeats compare-and-swap writes whose outcome is unknown, so that the loss of the store's leader
/// delays them instead of failing them.
///
/// A write that requires its key's revision takes effect at most once. If the repetition finds
/// another revision, the key's history shows who made it. Where that could have been the first
/// attempt or an equal write of another client, the outcome stays unknown.
package struct RetryingClient: KeyValueClient {
    private static let attemptsMax: Int = 3
    /// Versions of a key that are searched for the first attempt.
    private static let versionsMax: Int = 64

    private let store: any KeyValueClient

    package init(_ store: any KeyValueClient) { self.store = store }

    package func transaction(
        _ request: TransactionRequest
    ) async throws(KeyValueFailure) -> Revised<TransactionResponse> {
        do throws(KeyValueFailure) {
            return try await store.transaction(request)
        } catch {
            guard case .unknownOutcome = error, let swap = Swap(request),
                let response = try? await again(request, swap)
            else { throw error }
            return response
        }
    }

    package func grantLease(ttlSeconds: Int64) async throws(KeyValueFailure) -> LeaseID {
        do throws(KeyValueFailure) {
            return try await store.grantLease(ttlSeconds: ttlSeconds)
        } catch {
            // A lease that nobody uses expires.
            guard case .unknownOutcome = error else { throw error }
            return try await store.grantLease(ttlSeconds: ttlSeconds)
        }
    }

    package func range(
        _ request: RangeRequest, isSerializable: Bool
    ) async throws(KeyValueFailure) -> Revised<RangeResponse> {
        try await store.range(request, isSerializable: isSerializable)
    }

    package func watch(_ request: WatchRequest) -> any KeyValueWatch { store.watch(request) }

    package func compact(_ revision: Revision) async throws(KeyValueFailure) {
        try await store.compact(revision)
    }

    package func keepAlive(_ lease: LeaseID) async throws(KeyValueFailure) -> Int64 {
        try await store.keepAlive(lease)
    }

    package func revokeLease(_ lease: LeaseID) async throws(KeyValueFailure) {
        try await store.revokeLease(lease)
    }

    /// A transaction that writes a key only if it is at a revision, and otherwise only reads.
    private struct Swap {
        let key: KeyRange
        /// Zero for a key that must not exist.
        let expected: Revision
        /// Nil for a deletion.
        let value: Bytes?

        init?(_ request: TransactionRequest) {
            guard let compare = request.compares.first, compare.relation == .equal,
                case .mod(let revision) = compare.operand,
                compare.range == KeyRange(key: compare.range.key),
                TransactionRequest(success: request.failure).isReadOnly
            else { return nil }
            switch request.success.first {
            case .put(let put)? where put.key == compare.range.key: value = put.value
            case .deleteRange(let deletion)? where deletion.range == compare.range: value = nil
            default: return nil
            }
            key = compare.range
            expected = revision
        }
    }

    /// - Returns: nil if the outcome stays unknown.
    private func again(
        _ request: TransactionRequest, _ swap: Swap
    ) async throws(KeyValueFailure) -> Revised<TransactionResponse>? {
        for _ in 1..<Self.attemptsMax where !Task.isCancelled {
            let response: Revised<TransactionResponse>
            do throws(KeyValueFailure) {
                response = try await store.transaction(request)
            } catch {
                if case .unknownOutcome = error { continue }
                throw error
            }
            if response.answer.succeeded { return response }
            return try await explain(response, of: request, swap)
        }
        return nil
    }

    /// Reads the key's versions backwards, from a failed repetition to the expected revision.
    private func explain(
        _ failed: Revised<TransactionResponse>, of request: TransactionRequest, _ swap: Swap
    ) async throws(KeyValueFailure) -> Revised<TransactionResponse>? {
        var revision: Revision = failed.revision
        for _ in 0..<Self.versionsMax {
            let version: KeyValue? = try await store.range(
                RangeRequest(swap.key, revision: revision), isSerializable: false
            ).answer.keyValues.first
            if version?.modRevision ?? .zero == swap.expected { return failed }
            // A deletion hides what came before it.
            guard let version else { return nil }
            guard version.value != swap.value else {
                // A new object has a random UID, so no other client wrote the same.
                guard swap.expected == .zero, version.version == 1 else { return nil }
                let parts: [TransactionResponse.Part] = request.success.map { _ in .put(nil) }
                return Revised(
                    TransactionResponse(succeeded: true, parts: parts), at: version.modRevision)
            }
            if swap.expected == .zero, version.version == 1 { return failed }
            revision = version.modRevision.previous
        }
        return nil
    }
}
