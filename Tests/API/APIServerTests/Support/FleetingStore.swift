import Primitives
import StoreModel
import Synchronization

/// A store that can be away: then it reads nothing, as one without a majority. A test may open its
/// watches, and do something before a write.
final class FleetingStore: KeyValueClient {
    private let store: any KeyValueClient
    private let open: @Sendable (WatchRequest) -> (any KeyValueWatch)?
    private let absence = Mutex(false)
    private let read = Mutex<[Bytes]>([])
    private let interruption = Mutex<(@Sendable () async throws -> Void)?>(nil)

    init(
        _ store: any KeyValueClient,
        open: @escaping @Sendable (WatchRequest) -> (any KeyValueWatch)? = { _ in nil }
    ) {
        self.store = store
        self.open = open
    }

    var isAway: Bool {
        get { absence.withLock { $0 } }
        set { absence.withLock { $0 = newValue } }
    }

    /// The keys that were read, but for those of watches and transactions.
    var keysRead: [Bytes] { read.withLock { $0 } }

    /// Does something before the next transaction is made that may write.
    func interrupt(with step: @escaping @Sendable () async throws -> Void) {
        interruption.withLock { $0 = step }
    }

    func range(
        _ request: RangeRequest, isSerializable: Bool
    ) async throws(KeyValueFailure) -> Revised<RangeResponse> {
        if isAway { throw .unavailable("away") }
        let found = try await store.range(request, isSerializable: isSerializable)
        read.withLock { $0 += found.answer.keyValues.map(\.key) }
        return found
    }

    func transaction(
        _ request: TransactionRequest
    ) async throws(KeyValueFailure) -> Revised<TransactionResponse> {
        if request.isReadOnly {
            if isAway { throw .unavailable("away") }
            return try await store.transaction(request)
        }
        let step = interruption.withLock { step in
            defer { step = nil }
            return step
        }
        do {
            try await step?()
        } catch {
            throw .unavailable("\(error)")
        }
        return try await store.transaction(request)
    }

    func watch(_ request: WatchRequest) -> any KeyValueWatch {
        open(request) ?? store.watch(request)
    }

    func compact(_ revision: Revision) async throws(KeyValueFailure) {
        try await store.compact(revision)
    }

    func grantLease(ttlSeconds: Int64) async throws(KeyValueFailure) -> LeaseID {
        try await store.grantLease(ttlSeconds: ttlSeconds)
    }

    func keepAlive(_ lease: LeaseID) async throws(KeyValueFailure) -> Int64 {
        try await store.keepAlive(lease)
    }

    func revokeLease(_ lease: LeaseID) async throws(KeyValueFailure) {
        try await store.revokeLease(lease)
    }
}

/// A watch that is opened only when its reader waits for it, and when a test lets it.
final class StagedWatch: KeyValueWatch {
    private let open: @Sendable () async throws -> any KeyValueWatch
    private let watch = Mutex<(any KeyValueWatch)?>(nil)

    init(_ open: @escaping @Sendable () async throws -> any KeyValueWatch) {
        self.open = open
    }

    func next() async throws(KeyValueFailure) -> WatchBatch? {
        if let watch = watch.withLock({ $0 }) { return try await watch.next() }
        let opened: any KeyValueWatch
        do {
            opened = try await open()
        } catch {
            throw .unavailable("\(error)")
        }
        watch.withLock { $0 = opened }
        opened.requestProgress()
        return try await opened.next()
    }

    func requestProgress() { watch.withLock { $0 }?.requestProgress() }

    func close() { watch.withLock { $0 }?.close() }
}
