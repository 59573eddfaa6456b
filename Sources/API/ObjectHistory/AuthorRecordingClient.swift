package import Primitives
package import StoreModel

/// A store client that records who writes. Each transaction that changes an object also overwrites
/// one key with the user's name, so the store's history and the backups have it at the same
/// revision. No transaction compares that key, so it causes no conflicts.
package struct AuthorRecordingClient: KeyValueClient {
    package static let key: Bytes = Bytes("/keelson/author".utf8)
    private static let objectPrefix = Bytes("/registry/".utf8)

    private let base: any KeyValueClient
    private let author: WriteAuthor

    package init(_ base: any KeyValueClient, user: String, manager: String? = nil) {
        self.base = base
        author = WriteAuthor(user: user, manager: manager)
    }

    /// False for nodes and the control plane, which make most writes.
    package static func records(_ user: String) -> Bool {
        !user.hasPrefix("system:")
            || !["system:keelson", "system:node:", "system:kube-"].contains(where: user.hasPrefix)
    }

    package func transaction(_ given: TransactionRequest) async throws(KeyValueFailure) -> Revised<
        TransactionResponse
    > {
        var request: TransactionRequest = given
        if request.success.contains(where: Self.changesObject) {
            request.success.append(.put(PutRequest(key: Self.key, value: author.encoded)))
        }
        do throws(KeyValueFailure) {
            return try await base.transaction(request)
        } catch {
            // A full store refuses every put, but a deletion must still be able to make room.
            guard case .store(.noSpace) = error else { throw error }
            return try await base.transaction(given)
        }
    }

    private static func changesObject(_ operation: TransactionOperation) -> Bool {
        switch operation {
        case .put(let put): put.key.starts(with: objectPrefix)
        case .deleteRange(let deletion): deletion.range.key.starts(with: objectPrefix)
        default: false
        }
    }

    package func range(_ request: RangeRequest, isSerializable: Bool) async throws(KeyValueFailure)
        -> Revised<RangeResponse>
    {
        try await base.range(request, isSerializable: isSerializable)
    }

    package func watch(_ request: WatchRequest) -> any KeyValueWatch { base.watch(request) }

    package func compact(_ revision: Revision) async throws(KeyValueFailure) {
        try await base.compact(revision)
    }

    package func grantLease(ttlSeconds: Int64) async throws(KeyValueFailure) -> LeaseID {
        try await base.grantLease(ttlSeconds: ttlSeconds)
    }

    package func keepAlive(_ lease: LeaseID) async throws(KeyValueFailure) -> Int64 {
        try await base.keepAlive(lease)
    }

    package func revokeLease(_ lease: LeaseID) async throws(KeyValueFailure) {
        try await base.revokeLease(lease)
    }
}
