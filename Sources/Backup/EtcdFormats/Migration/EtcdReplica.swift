internal import Environment
internal import EtcdAPI
internal import EtcdServer
internal import MVCC
internal import Primitives
internal import Raft
internal import ReplicatedStore
internal import StoreModel

/// The copy cannot be brought up to date, or differs from etcd. A new copy may succeed.
struct StaleCopy: Error, CustomStringConvertible {
    let description: String

    init(_ description: String) {
        self.description = description
    }
}

/// A copy of an etcd member in Keelson's backend, which follows that member's log.
///
/// Entries keep their indexes and terms. So the members' logs match as they did under etcd, and
/// Raft itself decides where the cluster continues (docs/internals/decisions/0029-moving-from-etcd.md).
final class EtcdReplica {
    /// Applied entries up to this size go into the new log, for members that have stopped earlier.
    private static let keptBytesMax: Int = 16 << 20
    private static let batchBytes: Int = 8 << 20

    var record: MigrationRecord
    private(set) var store: StateMachine
    /// A key of the last change, whose revision shows whether any change was missed.
    private(set) var lastChangedKey: Bytes?
    private let backend: any Backend
    private var log: EtcdLog
    private var isClosed: Bool = false

    /// Goes on from what a backend has.
    init(_ record: MigrationRecord, backend: any Backend, source: EtcdDirectory) throws {
        var limits = StoreLimits()
        // etcd has checked its own limits before it wrote an entry.
        (limits.transactionOperationsMax, limits.transactionDepthMax) = (.max / 2, 32)
        var store = try StateMachine(limits: limits, backend: backend)
        store.compactsLastDeletions = record.compactsLastDeletions
        store.readMode = .skipped
        log = try source.log(from: store.appliedIndex)
        self.store = store
        self.record = record
        self.backend = backend
    }

    deinit { close() }

    var members: [WireMember] {
        let learners: [PeerID] = (try? Membership(decoding: store.membershipRecord))?.learners ?? []
        return store.roster.map {
            WireMember(id: $0.0.rawValue, attributes: $0.1, isLearner: learners.contains($0.0))
        }
    }

    func close() {
        if !exchange(&isClosed, with: true) { backend.close() }
    }

    /// Fills an empty backend with etcd's database, which includes an entry.
    static func fill(
        _ backend: any Backend, with database: EtcdDatabase, at entry: EntryID,
        members: [WireMember]
    ) throws {
        var (blocks, batch, bytes): (StateImport, BackendBatch, Int) = (
            StateImport(), BackendBatch(), 0
        )
        try database.visitHistory { keyValue, sub in
            guard let block = blocks.add(keyValue, sub: sub) else { return }
            batch.put(.records, key: block.key, value: block.value)
            bytes += block.value.count
            guard bytes >= batchBytes else { return }
            try backend.commit(exchange(&batch, with: BackendBatch()))
            bytes = 0
        }
        if let block = blocks.takeBlock() {
            batch.put(.records, key: block.key, value: block.value)
        }
        try backend.commit(batch)
        let membership = Membership(
            voters: members.filter { !$0.isLearner }.map { PeerID($0.id) },
            learners: members.filter(\.isLearner).map { PeerID($0.id) })
        try backend.commit(
            StateImport.batch(
                revision: database.revision, compactRevision: database.compactRevision,
                leases: database.leases,
                auth: database.auth, applied: (entry.index, entry.term),
                members: members.map { (PeerID($0.id), $0.attributes) },
                membershipRecord: membership.encoded()))
        try backend.refresh()
    }

    /// Applies what etcd has committed since the last call.
    /// - Parameter stoppedAt: the last entry in the database of an etcd that has stopped.
    func follow(stoppedAt: LogIndex? = nil) throws {
        var hasMore: Bool = true
        while hasMore {
            hasMore = try log.read(isStopped: stoppedAt != nil)
            guard log.clusterID == record.clusterID, log.memberID.rawValue == record.memberID else {
                throw StaleCopy("the copy is of another member of etcd")
            }
            // etcd's record of its commit index lags. Only at the end of the log is it certain
            // that the entries which it has applied are the ones that were read.
            let applied: LogIndex =
                hasMore ? .zero : max(LogIndex(record.copiedIndex), stoppedAt ?? .zero)
            try apply(through: max(log.hardState.commitIndex, applied))
        }
        if let stoppedAt, store.appliedIndex < max(stoppedAt, LogIndex(record.copiedIndex)) {
            throw StaleCopy("etcd's database has entries that its log lacks")
        }
    }

    private func apply(through last: LogIndex) throws {
        if let first = log.entries.first?.id.index, first > store.appliedIndex.next {
            throw StaleCopy("etcd's log no longer has entry \(store.appliedIndex.next)")
        }
        if let entry = log[store.appliedIndex], entry.id.term != store.appliedTerm,
            store.appliedIndex <= last
        {
            throw StaleCopy("etcd's log has another entry \(entry.id.index) than the copy")
        }
        let before: LogIndex = store.appliedIndex
        while store.appliedIndex < last, let entry = log[store.appliedIndex.next] {
            guard let command = try command(of: entry) else {
                store.skip(to: entry.id.index, term: entry.id.term)
                continue
            }
            let outcome: ApplyOutcome = store.apply(
                command, at: entry.id.index, term: entry.id.term)
            lastChangedKey = outcome.events.last?.keyValue.key ?? lastChangedKey
            if store.uncommittedBytes >= Self.batchBytes { try commit() }
        }
        while store.settledHistoryHash == nil {
            _ = store.compactSlice(recordsMax: 100_000)
            try commit()
        }
        if store.appliedIndex.rawValue / 1_024 != before.rawValue / 1_024 { forgetOldEntries() }
    }

    private func command(of entry: EtcdEntry) throws -> Command? {
        switch entry.translation(under: store.auth) {
        case .command(let command): return command
        case .nothing: return nil
        case .unsupported(let what):
            if case .snapshot = entry.content { throw StaleCopy("etcd has received \(what)") }
            guard entry.id.index.rawValue <= record.copiedIndex else {
                throw StaleCopy("entry \(entry.id.index) of etcd's log is \(what)")
            }
            return nil
        }
    }

    private func forgetOldEntries() {
        var (first, bytes): (LogIndex, Int) = (store.appliedIndex, 0)
        while first.rawValue > record.copiedIndex, bytes < Self.keptBytesMax,
            let entry = log[first.previous]
        {
            (first, bytes) = (first.previous, bytes + entry.sizeBytes)
        }
        guard log[first] != nil else { return }
        log.entries = ArraySlice(Array(log.entries.drop { $0.id.index < first }))
    }

    /// Makes what was applied durable.
    func commit() throws {
        guard let batch = store.takeBatch() else { return }
        try backend.commit(batch)
        store.batchCommitted()
    }

    /// The log for the new member. It has the latest applied entries, and those that are not known
    /// to be committed. Call it when etcd has stopped and `follow` has reached the end.
    func translatedLog() throws -> (base: EntryID, entries: [Entry], hardState: HardState) {
        forgetOldEntries()
        let applied = EntryID(index: store.appliedIndex, term: store.appliedTerm)
        var hardState: HardState = log.hardState
        hardState.commitIndex = applied.index
        let lastTerm: Term = max(applied.term, log.entries.last?.id.term ?? .zero)
        if lastTerm > hardState.term { (hardState.term, hardState.votedFor) = (lastTerm, .zero) }
        let base: EntryID =
            log[applied.index] == nil ? applied : log.entries[log.entries.startIndex].id
        let entries: [Entry] = try log.entries.filter { $0.id.index > base.index }.map { entry in
            let payload: Entry.Payload? = try command(of: entry).map {
                .command(Proposal(origin: .zero, requestNumber: 0, command: $0).encoded())
            }
            return Entry(term: entry.id.term, index: entry.id.index, payload: payload ?? .noOp)
        }
        return (base, entries, hardState)
    }
}
