package import Environment
package import Primitives
package import StoreModel

/// A lease as another store keeps it.
package struct StoredLease: Sendable, Equatable {
    package var id: LeaseID
    package var ttlSeconds: Int64
    /// Zero for the whole TTL.
    package var remainingSeconds: Int64

    package init(id: LeaseID, ttlSeconds: Int64, remainingSeconds: Int64) {
        self.id = id
        self.ttlSeconds = ttlSeconds
        self.remainingSeconds = remainingSeconds
    }
}

/// Lays out the content of another store as entries of a backend.
package struct StateImport {
    private var records: ContiguousArray<TailRecord> = []
    private var parts: ContiguousArray<RecordBlock.Part> = []
    private var byteCount: Int = 0

    package init() {}

    /// Takes the next record of history, a deletion with version zero. Records must ascend.
    /// - Returns: an entry of `BackendTable.records`, if the records before it fill one.
    package mutating func add(_ keyValue: KeyValue, sub: Int32) -> (key: Bytes, value: Bytes)? {
        let id: RecordID = RecordID(main: keyValue.modRevision, sub: sub)
        let size: Int = RecordHeader.encodedCount(of: keyValue)
        let fits: Bool =
            byteCount + size <= RecordBlock.bytesMax
            && RecordBlock.admits(id, base: parts.first?.id ?? id)
        let full: (key: Bytes, value: Bytes)? = fits ? nil : takeBlock()
        parts.append(RecordBlock.Part(id: id, position: records.count, byteCount: size))
        records.append(
            TailRecord(keyValue: keyValue, sub: sub, hash: keyValue.contentHash(sub: sub)))
        byteCount += size
        return full
    }

    /// The entry of the records that are in none yet.
    package mutating func takeBlock() -> (key: Bytes, value: Bytes)? {
        guard let base = parts.first?.id else { return nil }
        defer { self = StateImport() }
        return (base.encoded, RecordBlock.encode(base: base, parts, of: records))
    }

    /// The entries of the other tables, by default for a store without members that has applied one entry.
    /// Records that `compactRevision` makes obsolete may be there: the store removes them.
    package static func batch(
        revision: Revision, compactRevision: Revision, leases: [StoredLease], auth: AuthState,
        applied: (index: LogIndex, term: Term) = (LogIndex(1), Term(1)),
        members: [(PeerID, MemberAttributes)] = [], membershipRecord: Bytes = []
    ) -> BackendBatch {
        var meta: Meta = Meta()
        (meta.appliedIndex, meta.appliedTerm) = applied
        meta.membershipRecord = membershipRecord
        meta.revision = revision
        meta.compactRevision = compactRevision
        meta.auth = auth
        var table: LeaseTable = LeaseTable()
        for lease in leases {
            table.grant(lease.id, ttlSeconds: lease.ttlSeconds, at: LogIndex(1))
            table.checkpoint(lease.id, remainingSeconds: lease.remainingSeconds)
        }
        var batch: BackendBatch = BackendBatch()
        table.take(into: &batch)
        var roster = Roster()
        for (id, attributes) in members { roster.set(id, attributes) }
        roster.take(into: &batch)
        meta.write(into: &batch, saved: Meta())
        return batch
    }
}

extension StateMachine {
    /// Visits the records that compaction keeps, in order, until `body` returns false.
    package func visitHistory(
        from first: Revision = .zero, _ body: (KeyValue, _ sub: Int32) -> Bool
    ) {
        records.visit(
            from: RecordID(main: first, sub: 0),
            stored: { id, span in
                guard isKept(id, span) else { return true }
                // It was whole when the index was built.
                guard let keyValue = try? KeyValue(decoding: span, id: id) else {
                    invariantBroken("record \(id.main).\(id.sub) is damaged")
                }
                return body(keyValue, id.sub)
            },
            recent: { record in
                let bytes: Bytes = record.keyValue.encoded(hash: record.hash)
                return !isKept(record.id, bytes.span) || body(record.keyValue, record.id.sub)
            })
    }
}
