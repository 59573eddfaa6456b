internal import EtcdClient
internal import EtcdServer
internal import MVCC
internal import Primitives
internal import StoreModel

/// Compares the copy with etcd: all keys while etcd runs, and the later changes once it has stopped.
extension EtcdReplica {
    private static let pageBytes: Int = 4 << 20
    private static let pageKeysMax: Int = 4_000

    /// Compares every key with what the running etcd serves, a page at a time.
    func compare(with client: RemoteClient) async throws {
        try follow()
        record.comparedRevision = store.revision.rawValue
        var start: Bytes? = [0]
        while let first = start {
            try follow()
            var cursor: RangeCursor = try store.beginRange(
                RangeRequest(KeyRange(key: first, end: [0])))
            var (page, bytes): ([KeyValue], Int) = ([], 0)
            while !cursor.isComplete, bytes < Self.pageBytes, page.count < Self.pageKeysMax {
                let piece: KeyValueList = store.nextPiece(&cursor)
                page += piece
                bytes += piece.byteCount
            }
            let next: Bytes? = cursor.isComplete ? nil : page.last.map { $0.key + [0] }
            if try await compare(page, in: KeyRange(key: first, end: next ?? [0]), client) {
                start = next
            }
        }
        while let key = lastChangedKey {
            let range = KeyRange(key: key)
            if try await compare(
                Array(store.range(RangeRequest(range)).keyValues), in: range, client)
            {
                return
            }
            try follow()
        }
    }

    /// - Returns: false if etcd has compacted the copy's revision meanwhile.
    private func compare(_ ours: [KeyValue], in range: KeyRange, _ client: RemoteClient)
        async throws -> Bool
    {
        var request = RangeRequest(range)
        request.revision = store.revision
        let theirs: KeyValueList
        do throws(KeyValueFailure) {
            theirs = try await client.range(request, isSerializable: false).answer.keyValues
        } catch .store(.compacted) {
            // The compaction is in etcd's log by now, unless the copy's revisions are wrong.
            try follow()
            guard store.compactRevision > request.revision else {
                throw StaleCopy("etcd is at another revision")
            }
            return false
        } catch .store(.futureRevision) {
            throw StaleCopy("etcd has not reached revision \(request.revision)")
        } catch {
            throw error
        }
        for position in 0..<max(ours.count, theirs.count) {
            let own: KeyValue? = position < ours.count ? ours[position] : nil
            var other: KeyValue? = position < theirs.count ? theirs[position] : nil
            // A key whose lease is gone is copied without it.
            if own?.lease == .zero, let lease = other?.lease, !store.hasLease(lease) {
                other?.lease = .zero
            }
            guard own != other else { continue }
            let keys: [Bytes] = [own, other].compactMap { $0?.key }
            throw Self.difference(
                at: keys.min { $0.lexicographicallyPrecedes($1) } ?? [], request.revision)
        }
        return true
    }

    /// Compares the history since the last comparison with the database of the stopped etcd.
    func compare(with database: EtcdDatabase) throws {
        struct Summary: Equatable {
            let key: Bytes
            let numbers: KeyValueNumbers
            let checksum: UInt32

            init(_ record: KeyValue) {
                (key, numbers, checksum) = (
                    record.key, record.numbers, CRC32C.checksum(of: record.value)
                )
            }
        }
        let first: Revision = Revision(record.comparedRevision).next
        var ours: [RecordID: Summary] = [:]
        store.visitHistory(from: first) { record, sub in
            guard record.modRevision <= database.revision else { return false }
            ours[RecordID(main: record.modRevision, sub: sub)] = Summary(record)
            return true
        }
        try database.visitHistory { record, sub in
            let own: Summary? = ours.removeValue(
                forKey: RecordID(main: record.modRevision, sub: sub))
            // etcd may not have finished a compaction.
            guard
                own == Summary(record)
                    || (own == nil && record.modRevision <= store.compactRevision)
            else {
                throw Self.difference(at: record.key, record.modRevision)
            }
        }
        if let (id, extra) = ours.first { throw Self.difference(at: extra.key, id.main) }
        guard database.revision <= store.revision, database.compactRevision <= store.compactRevision
        else {
            throw StaleCopy(
                "etcd is at revision \(database.revision), and the copy at \(store.revision)")
        }
        guard store.appliedIndex.rawValue == database.consistentIndex else { return }
        guard database.revision == store.revision,
            database.leases.map(\.id).sorted() == store.leaseIDs
        else {
            throw StaleCopy("the copy's revision or leases differ from etcd's")
        }
    }

    private static func difference(at key: Bytes, _ revision: Revision) -> StaleCopy {
        StaleCopy(
            "the key \(String(decoding: key, as: UTF8.self).debugDescription) differs from etcd's at revision \(revision)"
        )
    }
}
