package import Primitives
package import StoreModel

extension StateMachine {
    /// A hash of everything that members with equal applied indexes must agree on, whatever they
    /// have compacted physically, restarted or received. Cheap: the parts that grow are summed up
    /// as they change, and anew from the backend at each start.
    package func stateHash() -> UInt64 {
        var hasher = StableHasher()
        hasher.combine(appliedIndex.rawValue)
        hasher.combine(appliedTerm.rawValue)
        hasher.combine(revision.rawValue)
        hasher.combine(compactRevision.rawValue)
        hasher.combine(UInt64(keyCount))
        hasher.combine(keptHistoryHash)
        hasher.combine(UInt64(leases.count))
        hasher.combine(leases.hash)
        hasher.combine(membershipRecord)
        hasher.combine(UInt64(alarms.count))
        for alarm in alarms {
            hasher.combine(alarm.member.rawValue)
            hasher.combine(UInt64(alarm.kind.rawValue))
        }
        members.hash(into: &hasher)
        if auth.isUsed { hasher.combine(auth.encoded) }
        return hasher.value
    }

    /// The sum of the hashes of all kept records, at no cost. Nil during a compaction, when each
    /// member has removed another part of the compacted records.
    package var settledHistoryHash: UInt64? { sweepCursor == nil ? historyHash : nil }

    /// That hash, unless a member with the same data may have another one.
    package var comparableHistoryHash: UInt64? { keepsCompactedDeletion ? nil : settledHistoryHash }

    /// Whether the history has a deletion of the compact revision. A member that comes from etcd
    /// before 3.4.34 or 3.5.16 lacks it, and so has another hash for the same data.
    package var hasCompactedDeletion: Bool {
        guard compactRevision > .zero else { return false }
        var isFound: Bool = false
        visitHistory(from: compactRevision) { record, _ in
            guard record.modRevision == compactRevision else { return false }
            isFound = record.version == 0
            return !isFound
        }
        return isFound
    }

    /// The hash of history up to a revision, zero for the newest: of all records from the compact
    /// revision on, and of the versions in force before it that still were at it. Members agree on
    /// it at equal revision and compact revision (etcd's HashKV). Reads all of history.
    /// - Throws: `.compacted`, `.futureRevision`.
    package func hashKV(
        through asked: Revision
    ) throws(StoreError) -> (hash: UInt32, revision: Revision, compactRevision: Revision) {
        var hash = try beginHash(through: asked)
        while !hash.isComplete { try advance(&hash, bytesMax: .max) }
        return (hash.value, hash.revision, hash.compactRevision)
    }

    /// Begins a hash of history up to a revision, zero for the newest, that is made in parts.
    /// - Throws: `.compacted`, `.futureRevision`.
    package func beginHash(through asked: Revision) throws(StoreError) -> HistoryHash {
        try checkReadable(asked)
        return HistoryHash(
            asked: asked, revision: asked > .zero ? asked : revision,
            compactRevision: compactRevision)
    }

    /// Takes the next part of history into a hash that is not complete: records of about so many
    /// bytes. Between parts the store may change: what is in history stays as it is until it is
    /// compacted, and then the hash begins anew. Where that happens again and again, the part is
    /// all of the rest, whatever its size.
    /// - Throws: `.compacted` if that is so of the revision that was asked for.
    package func advance(_ hash: inout HistoryHash, bytesMax: Int) throws(StoreError) {
        invariant(bytesMax > 0, "a part of \(bytesMax) bytes")
        if hash.compactRevision != compactRevision {
            let restarts = hash.restarts + 1
            hash = try beginHash(through: hash.asked)
            hash.restarts = restarts
        }
        guard let first = hash.next else { return }
        // Compactions that come faster than a hash ends must not keep it from its end.
        let isAtOnce = hash.restarts >= HistoryHash.restartsMax
        var part = HashPart(
            last: hash.revision, bytesMax: isAtOnce ? .max : bytesMax, sum: hash.sum)
        records.visit(
            from: first,
            stored: { id, span in
                guard part.admits(id) else { return false }
                part.bytes += span.count
                if isKept(id, span) { part.sum.update(id, span) }
                return true
            },
            recent: { record in
                guard part.admits(record.id) else { return false }
                let bytes = record.keyValue.encoded(hash: record.hash)
                part.bytes += bytes.count
                if isKept(record.id, bytes.span) { part.sum.update(record.id, bytes.span) }
                return true
            })
        hash.sum = part.sum
        hash.next = part.next
    }

    func isKept(_ id: RecordID, _ span: ByteSpan) -> Bool {
        if id.main >= compactRevision { return true }
        // A record that was whole when the index was built.
        guard let header = try? RecordHeader(decoding: span) else {
            invariant(false, "record \(id.main).\(id.sub) is damaged")
            return false
        }
        guard !header.isTombstone, let item = index.item(of: copy(span.extracting(header.key)))
        else { return false }
        if item.main <= compactRevision.rawValue { return item.id == id }
        return index.olderVersion(of: item, at: ReadPoint(compactRevision.rawValue))?.id == id
    }
}

/// A hash of history on its way.
package struct HistoryHash: Sendable {
    /// Beginnings anew after which the rest is hashed at once.
    fileprivate static let restartsMax = 3

    /// The revision that was asked for; zero for the newest.
    fileprivate let asked: Revision
    /// The revision up to which is hashed.
    package let revision: Revision
    /// The compact revision at which it is taken.
    package let compactRevision: Revision
    /// The first record that is not looked at yet; nil at the end.
    fileprivate var next: RecordID? = RecordID(main: .zero, sub: 0)
    fileprivate var sum = CRC32C()
    /// How often it was begun anew.
    fileprivate var restarts = 0

    /// The hash of what was taken in.
    package var value: UInt32 { sum.value }
    /// Whether that is all.
    package var isComplete: Bool { next == nil }
}

/// One part of it.
private struct HashPart {
    let last: Revision
    let bytesMax: Int
    var sum: CRC32C
    var bytes = 0
    /// The record with which the next part begins.
    var next: RecordID?

    /// Whether a record is of this part.
    mutating func admits(_ id: RecordID) -> Bool {
        guard id.main <= last else { return false }
        guard bytes < bytesMax else {
            next = id
            return false
        }
        return true
    }
}

extension CRC32C {
    /// Adds a record: its name, and what it says behind its own hash.
    fileprivate mutating func update(_ id: RecordID, _ record: ByteSpan) {
        // As `RecordID.encoded` has them.
        update(id.main.rawValue.byteSwapped)
        update(id.sub.byteSwapped)
        update(record.extracting(droppingFirst: 4))
    }
}
