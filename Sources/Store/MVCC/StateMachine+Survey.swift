package import Environment
package import Primitives
internal import StoreModel

extension StateMachine {
    /// Checks a backend as loading does, but builds no index: a live key takes eight bytes.
    package static func survey(
        _ backend: any Backend
    ) throws(LoadError) -> (
        applied: (index: LogIndex, term: Term), revision: Revision, compactRevision: Revision,
        keyCount: Int
    ) {
        let meta: Meta = try Meta(from: backend)
        let leases: LeaseTable = try LeaseTable(from: backend)
        _ = try Roster(from: backend)
        var records: RecordStore = RecordStore(backend: backend)
        var live: Set<UInt64> = []
        // Keys whose lease is missing, which is wrong only if no later record replaces them.
        var orphans: [Bytes: LeaseID] = [:]
        var last: RecordID = RecordID(main: .zero, sub: 0)
        try records.load { id, span throws(DecodingError) in
            let header: RecordHeader = try RecordHeader(checking: span, id: id)
            let key: Bytes = copy(span.extracting(header.key))
            // FNV-1a. A collision would lower the count by one and do nothing else.
            let hash: UInt64 = key.reduce(0xCBF2_9CE4_8422_2325) {
                ($0 ^ UInt64($1)) &* 0x100_0000_01B3
            }
            if header.isTombstone { live.remove(hash) } else { live.insert(hash) }
            let lease: LeaseID = LeaseID(header.lease)
            if lease != .zero, !leases.contains(lease) {
                orphans[key] = lease
            } else if !orphans.isEmpty {
                orphans[key] = nil
            }
            last = id
        }
        guard last.main <= meta.revision else {
            throw .recordBeyondRevision(last, newest: meta.revision)
        }
        guard meta.compactRevision <= meta.revision else {
            throw .compactedBeyondRevision(meta.compactRevision, newest: meta.revision)
        }
        if let orphan = orphans.min(by: { $0.key.lexicographicallyPrecedes($1.key) }) {
            throw .unknownLease(orphan.value, key: orphan.key)
        }
        return (
            (meta.appliedIndex, meta.appliedTerm), meta.revision, meta.compactRevision, live.count
        )
    }
}
