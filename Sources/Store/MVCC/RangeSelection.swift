internal import Primitives
internal import StoreModel

/// The records of a range in the order that its request asks for: a heapsort that can stop after
/// any step. It holds 40 bytes for each key of the response, and no keys or values.
struct RangeSelection: Sendable {
    private struct Entry: Sendable {
        /// The sort target; of a value, its first bytes.
        var rank: UInt64
        /// The place in key order, which decides ties.
        var ordinal: UInt64
        var record: WantedRecord
    }

    /// Work is counted as bytes read. One piece is some hundred microseconds.
    static let pieceWork: Int = 256 << 10
    static let stepWork: Int = 32

    private let target: RangeRequest.SortTarget
    private let isDescending: Bool
    private let limit: Int
    /// A heap with the entry that sorts last on top, followed by those that are in their place.
    private var entries: ContiguousArray<Entry> = []
    private var heapCount: Int = 0
    private var offeredCount: UInt64 = 0
    private var takenCount: Int = 0
    /// Whether the limit has cut an entry off.
    private(set) var hasOverflowed: Bool = false

    init(_ request: RangeRequest) {
        target = request.sortTarget
        isDescending = request.sortOrder == .descending
        limit = request.limit > 0 ? Int(request.limit) : .max
    }

    var isSorted: Bool { heapCount <= 1 }
    var isComplete: Bool { takenCount == entries.count }

    /// Takes the next version in key order.
    mutating func add(
        _ version: KeyValue, _ record: WantedRecord, _ records: RecordStore, _ work: inout Int
    ) {
        let entry: Entry = Entry(rank: rank(of: version), ordinal: offeredCount, record: record)
        offeredCount += 1
        guard entries.count < limit else {
            hasOverflowed = true
            guard isBefore(entry, entries[0], records, &work) else { return }
            entries[0] = entry
            return siftDown(records, &work)
        }
        entries.append(entry)
        heapCount += 1
        var child: Int = heapCount - 1
        while child > 0, isBefore(entries[(child - 1) / 2], entries[child], records, &work) {
            entries.swapAt(child, (child - 1) / 2)
            child = (child - 1) / 2
        }
    }

    /// Does one piece of the sorting, once all versions are added.
    mutating func sortSome(_ records: RecordStore) {
        var work: Int = 0
        while !isSorted, work < Self.pieceWork {
            heapCount -= 1
            entries.swapAt(0, heapCount)
            siftDown(records, &work)
        }
    }

    /// The next records, once they are sorted.
    mutating func next(_ count: Int) -> ContiguousArray<WantedRecord> {
        let end: Int = min(takenCount + count, entries.count)
        defer { takenCount = end }
        return ContiguousArray(entries[takenCount..<end].lazy.map(\.record))
    }

    private mutating func siftDown(_ records: RecordStore, _ work: inout Int) {
        var parent: Int = 0
        while 2 * parent + 1 < heapCount {
            var child: Int = 2 * parent + 1
            if child + 1 < heapCount, isBefore(entries[child], entries[child + 1], records, &work) {
                child += 1
            }
            guard isBefore(entries[parent], entries[child], records, &work) else { return }
            entries.swapAt(parent, child)
            parent = child
        }
    }

    private func rank(of version: KeyValue) -> UInt64 {
        switch target {
        case .key: return offeredCount
        case .version: return UInt64(version.version)
        case .create: return UInt64(version.createRevision.rawValue)
        case .mod: return UInt64(version.modRevision.rawValue)
        case .value:
            return (0..<8).reduce(0) { rank, position in
                rank << 8 | (position < version.value.count ? UInt64(version.value[position]) : 0)
            }
        }
    }

    private func isBefore(_ left: Entry, _ right: Entry, _ records: RecordStore, _ work: inout Int)
        -> Bool
    {
        work += Self.stepWork
        if left.rank != right.rank { return (left.rank < right.rank) != isDescending }
        if target == .value {
            let first: Bytes = records.read(left.record.id, hash: left.record.hash).value
            let second: Bytes = records.read(right.record.id, hash: right.record.hash).value
            work += 32 * Self.stepWork + first.count + second.count
            let comparison: Int = order(first.span, second.span, from: 0)
            if comparison != 0 { return (comparison < 0) != isDescending }
        }
        return left.ordinal < right.ordinal
    }
}
