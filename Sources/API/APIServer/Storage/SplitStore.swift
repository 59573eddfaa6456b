package import Primitives
internal import ResourceModel
package import StoreModel
internal import Synchronization

/// The cluster's store, with Events in a second one (`--store-overrides`). Keys decide where a call
/// goes; leases and compaction are the main store's. Each has revisions of its own.
package final class SplitStore: KeyValueClient {
    private static let prefix: Bytes = RegistryKeys(
        group: "", resource: "events", isNamespaced: true
    ).prefix(namespace: nil)

    private let main: any KeyValueClient
    let events: any KeyValueClient
    private let failure: Mutex<KeyValueFailure?> = Mutex(nil)

    package init(_ main: any KeyValueClient, events: any KeyValueClient) {
        (self.main, self.events) = (main, events)
    }

    /// Why the last `probe` failed. Calls then fail at once: controllers record Events as they
    /// work, and must not wait for a timeout with each.
    package var problem: KeyValueFailure? { failure.withLock { $0 } }

    /// Finds out whether the store of Events takes writes.
    package func probe() async {
        var found: KeyValueFailure?
        do throws(KeyValueFailure) {
            // A store that is full still serves reads. The put changes nothing, since it never runs.
            let key: KeyRange = KeyRange(key: Self.prefix)
            _ = try await events.transaction(
                TransactionRequest(
                    compares: [Compare(key, .equal, .mod(Revision(-1)))],
                    success: [.put(PutRequest(key: key.key, value: []))]))
        } catch {
            found = error
        }
        failure.withLock { $0 = found }
    }

    static func isEvent(_ key: Bytes) -> Bool { key.starts(with: prefix) }

    private static func isEvent(_ operation: TransactionOperation) -> Bool {
        switch operation {
        case .range(let range): isEvent(range.range.key)
        case .put(let put): isEvent(put.key)
        case .deleteRange(let deletion): isEvent(deletion.range.key)
        case .transaction: false
        }
    }

    func availableEvents() throws(KeyValueFailure) -> any KeyValueClient {
        // A full store must still allow reads and deletions.
        if problem?.isOutage == true { throw .unavailable("the store of Events does not respond") }
        return events
    }

    func revisionOfEvents() async throws(APIFailure) -> Revision {
        do {
            let request = RangeRequest(KeyRange(key: Self.prefix), isCountOnly: true)
            return try await range(request, isSerializable: false).revision
        } catch {
            throw APIFailure(error)
        }
    }

    package func range(
        _ request: RangeRequest, isSerializable: Bool
    ) async throws(KeyValueFailure) -> Revised<RangeResponse> {
        let store: any KeyValueClient =
            Self.isEvent(request.range.key) ? try availableEvents() : main
        return try await store.range(request, isSerializable: isSerializable)
    }

    /// The write of an Event may depend on its namespace, which is in the main store. That part
    /// runs first.
    package func transaction(
        _ request: TransactionRequest
    ) async throws(KeyValueFailure) -> Revised<TransactionResponse> {
        guard request.success.first.map(Self.isEvent) == true else {
            return try await main.transaction(request)
        }
        let events: any KeyValueClient = try availableEvents()
        let foreign: TransactionRequest = TransactionRequest(
            compares: request.compares.filter { !Self.isEvent($0.range.key) },
            success: request.success.filter { !Self.isEvent($0) })
        if !foreign.compares.isEmpty || !foreign.success.isEmpty,
            try await !main.transaction(foreign).answer.succeeded
        {
            var response: Revised<TransactionResponse> = try await events.transaction(
                TransactionRequest(success: request.failure))
            response.answer.succeeded = false
            return response
        }
        return try await events.transaction(
            TransactionRequest(
                compares: request.compares.filter { Self.isEvent($0.range.key) },
                success: request.success.filter(Self.isEvent), failure: request.failure))
    }

    package func watch(_ request: WatchRequest) -> any KeyValueWatch {
        (Self.isEvent(request.range.key) ? events : main).watch(request)
    }

    package func compact(_ revision: Revision) async throws(KeyValueFailure) {
        try await main.compact(revision)
    }

    package func grantLease(ttlSeconds: Int64) async throws(KeyValueFailure) -> LeaseID {
        try await main.grantLease(ttlSeconds: ttlSeconds)
    }

    package func keepAlive(_ lease: LeaseID) async throws(KeyValueFailure) -> Int64 {
        try await main.keepAlive(lease)
    }

    package func revokeLease(_ lease: LeaseID) async throws(KeyValueFailure) {
        try await main.revokeLease(lease)
    }
}

extension KeyValueFailure {
    fileprivate var isOutage: Bool {
        switch self {
        case .unavailable, .unknownOutcome: true
        case .store, .watchCompacted, .refused: false
        }
    }
}
