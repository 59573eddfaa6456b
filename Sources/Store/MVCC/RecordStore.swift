internal import Environment
internal import Primitives
internal import StoreModel

/// A closed block of the backend.
struct BlockInfo {
    /// The entry's name: at or before its first record.
    var base: RecordID
    /// Records in it, dead ones included.
    var count: Int
    /// Records in it that are compacted.
    var dead: ContiguousArray<RecordID> = []
    /// The next batch must say what is dead.
    var isTouched = false
    /// Waits to be written again without its dead records.
    var isQueued = false
}

/// All records of history: the newest in memory, the others in blocks of the backend.
struct RecordStore {
    /// So many records are read without being packed.
    static let separateCountMax = 2

    let backend: any Backend
    var tail = RecordTail()
    /// Closed blocks, ascending.
    var blocks: ContiguousArray<BlockInfo> = []
    /// Blocks in which records died since the last batch.
    var touched: ContiguousArray<RecordID> = []
    /// Blocks that are half dead.
    var crowded: ContiguousArray<RecordID> = []
    /// A batch was taken and is not committed.
    var isBatchUnderWay = false
    /// The backend did not show its last commit; what it shows is older.
    var isViewStale = false

    init(backend: any Backend) {
        self.backend = backend
    }

    /// The block that has, or would have, a record; nil before the first.
    func block(of id: RecordID) -> Int? {
        let blocks = blocks.span
        guard !blocks.isEmpty, blocks[0].base <= id else { return nil }
        let last = blocks.count - 1
        guard id < blocks[last].base else { return last }
        // Each step of a search from the middle is a fetch from memory. So it begins where the
        // block would be if all had as many revisions, and widens from there.
        let first = blocks[0].base.main.rawValue
        let revisions = Double(blocks[last].base.main.rawValue - first + 1)
        var low = Int(Double(id.main.rawValue - first) / revisions * Double(last))
        var high = min(low + 1, last)
        var step = 1
        while id < blocks[low].base || blocks[high].base <= id {
            (low, high) =
                id < blocks[low].base ? (max(low - step, 0), low) : (high, min(high + step, last))
            step *= 4
        }
        return low + partitionPoint(count: high - low - 1) { blocks[low + 1 + $0].base <= id }
    }

    /// Reads a record that is kept.
    /// - Parameter known: its key, where the caller has it.
    func read(_ id: RecordID, hash: UInt32, known: Bytes? = nil) -> KeyValue {
        if let position = tail.position(of: id) { return tail.records[position].keyValue }
        guard let block = block(of: id) else { id.failAsGone() }
        let (base, count) = (blocks[block].base, blocks[block].count)
        var found: KeyValue?
        backend.withBlock(base) { span in
            RecordBlock.prefetchPlace(of: id, in: span, base: base)
            RecordBlock.prefetchEstimate(of: id, in: span, base: base, count: count)
            let (bytes, header) = WantedRecord(id: id, hash: hash).check(in: span, base: base)
            found = KeyValue(span.extracting(bytes), header, id: id, known: known)
        }
        guard let found else { id.failAsGone() }
        return found
    }

    /// Reads many records that are kept, in the given order.
    func read(_ wanted: ContiguousArray<WantedRecord>) -> KeyValueList {
        // What is in the tail is shared as it is, and a few copies are cheaper one by one.
        let first = tail.first
        if wanted.count <= Self.separateCountMax
            || wanted.allSatisfy({ record in first.map { $0 <= record.id } ?? false })
        {
            return KeyValueList(wanted.map { read($0.id, hash: $0.hash) })
        }
        var found = PackedKeyValues(count: wanted.count)
        var group = ReadGroup(backend: backend)
        var current: Int?
        // In the order of history, so that each block is searched for once.
        for position in wanted.historyOrder() {
            let id = wanted[position].id
            if let place = tail.position(of: id) {
                let recent = tail.records[place].keyValue
                found.set(
                    key: recent.key.span, value: recent.value.span, recent.numbers, at: position)
                continue
            }
            if current.map({ holds($0, id) }) != true {
                if group.isFull { group.read(into: &found) }
                current = block(of: id)
            }
            guard let current else { id.failAsGone() }
            group.add(wanted[position], in: blocks[current].base, for: position)
        }
        group.read(into: &found)
        return KeyValueList(found)
    }

    /// Whether a block is the one that has, or would have, a record.
    private func holds(_ block: Int, _ id: RecordID) -> Bool {
        blocks[block].base <= id && (block + 1 == blocks.count || id < blocks[block + 1].base)
    }
}

/// A record to be read.
struct WantedRecord {
    var id: RecordID
    var hash: UInt32

    /// Finds it in its block. The index was built from what the backend had, each record
    /// checked: whatever is wrong now must not be answered as data, and ends the process.
    func check(in block: ByteSpan, base: RecordID) -> (bytes: Range<Int>, header: RecordHeader) {
        if let bytes = RecordBlock.guess(id, in: block, base: base),
            // A wrong guess is followed by the search.
            let header = try? header(of: block.extracting(bytes))
        {
            return (bytes, header)
        }
        guard let bytes = RecordBlock.find(id, in: block, base: base) else { id.failAsGone() }
        do {
            return (bytes, try header(of: block.extracting(bytes)))
        } catch {
            invariantBroken("record \(id.main).\(id.sub) is damaged: \(error)")
        }
    }

    private func header(of record: ByteSpan) throws(DecodingError) -> RecordHeader {
        let header = try RecordHeader(checking: record, id: id)
        guard header.hash == hash else { throw .invalid(field: "record", offset: 0) }
        return header
    }
}

extension RecordID {
    /// Ends the process: the index knows a record that the backend lacks.
    func failAsGone() -> Never { invariantBroken("record \(main).\(sub) is gone") }
}

extension KeyValue {
    /// Stands where a record will be.
    static var unread: KeyValue {
        KeyValue(
            key: [], value: [], createRevision: .zero, modRevision: .zero, version: 0, lease: .zero)
    }
}

extension ContiguousArray<WantedRecord> {
    /// The positions in the order of the records' revisions; within one revision in any order.
    func historyOrder() -> ContiguousArray<Int> {
        guard count > 1, var smallest = first?.id.main.rawValue else {
            return ContiguousArray<Int>(indices)
        }
        var largest = smallest
        for record in self {
            smallest = Swift.min(smallest, record.id.main.rawValue)
            largest = Swift.max(largest, record.id.main.rawValue)
        }
        // Sorted by eleven bits of the revision at a time, lowest first.
        var order = ContiguousArray<Int>(indices)
        var sorted = order
        var shift: Int64 = 0
        while (largest - smallest) >> shift > 0 {
            var starts = ContiguousArray<Int>(repeating: 0, count: 2_049)
            for position in order {
                starts[Int((self[position].id.main.rawValue - smallest) >> shift & 2_047) + 1] += 1
            }
            for digit in 1...2_048 { starts[digit] += starts[digit - 1] }
            for position in order {
                let digit = Int((self[position].id.main.rawValue - smallest) >> shift & 2_047)
                sorted[starts[digit]] = position
                starts[digit] += 1
            }
            swap(&order, &sorted)
            shift += 11
        }
        return order
    }
}
