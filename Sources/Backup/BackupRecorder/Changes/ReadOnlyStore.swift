package import BackupPlan
package import Primitives
package import StoreModel
internal import Synchronization

/// The objects of a backup as a store that never changes, for an API server to serve.
package final class ReadOnlyStore: SavedObjects, KeyValueClient {
    /// It only ever reports its progress.
    private final class Watch: KeyValueWatch {
        private let revision: Revision
        private let state: Mutex<(isDue: Bool, isClosed: Bool)> = Mutex((true, false))

        init(at revision: Revision) { self.revision = revision }

        func next() async -> WatchBatch? {
            while !state.withLock({ $0.isClosed }) {
                if state.withLock({ exchange(&$0.isDue, with: false) }) {
                    return WatchBatch(revision: revision, events: [])
                }
                guard (try? await Task.sleep(for: .milliseconds(50))) != nil else { break }
            }
            return nil
        }

        func requestProgress() { state.withLock { $0.isDue = true } }
        func close() { state.withLock { $0.isClosed = true } }
    }

    private static let refusal: KeyValueFailure = .refused("a backup is read-only")

    private let objects: Mutex<any SavedObjects>
    package let revision: Revision

    package init(_ objects: sending any SavedObjects, at revision: Revision) {
        self.objects = Mutex(objects)
        self.revision = revision
    }

    package func page(_ range: KeyRange, limit: Int, keysOnly: Bool) -> [KeyValue] {
        objects.withLock { $0.page(range, limit: limit, keysOnly: keysOnly) }
    }

    package func ttlSeconds(of lease: LeaseID) -> Int64? {
        objects.withLock { $0.ttlSeconds(of: lease) }
    }

    /// With a limit, `count` only says whether there is more: counting would read all the rest.
    package func range(_ request: RangeRequest, isSerializable: Bool) throws(KeyValueFailure)
        -> Revised<RangeResponse>
    {
        guard request.revision == .zero || request.revision == revision else {
            throw .store(.compacted(floor: revision))
        }
        let limit: Int = request.limit > 0 && !request.isCountOnly ? Int(request.limit) : 1 << 30
        let found: [KeyValue] = page(
            request.range, limit: limit + 1, keysOnly: request.isKeysOnly || request.isCountOnly)
        return Revised(
            RangeResponse(
                keyValues: KeyValueList(request.isCountOnly ? [] : Array(found.prefix(limit))),
                hasMore: found.count > limit, count: Int64(found.count)), at: revision)
    }

    package func watch(_ request: WatchRequest) -> any KeyValueWatch { Watch(at: revision) }

    package func transaction(_ request: TransactionRequest) throws(KeyValueFailure) -> Revised<
        TransactionResponse
    > {
        throw Self.refusal
    }

    package func compact(_ revision: Revision) throws(KeyValueFailure) { throw Self.refusal }
    package func grantLease(ttlSeconds: Int64) throws(KeyValueFailure) -> LeaseID {
        throw Self.refusal
    }
    package func keepAlive(_ lease: LeaseID) throws(KeyValueFailure) -> Int64 { throw Self.refusal }
    package func revokeLease(_ lease: LeaseID) throws(KeyValueFailure) { throw Self.refusal }
}
