internal import ResourceModel

/// The objects of a cache in key order. They are held in chunks, so that neither a write nor the
/// copy that a running list forces on it grows with the number of objects.
struct SortedEntries: Sendable {
    typealias Entry = ResourceCache.Entry

    /// A snapshot of consecutive entries. It frees each chunk once it has passed it.
    struct Cursor: Sendable, Sequence, IteratorProtocol {
        /// Last run first; none is empty.
        fileprivate var runs: [ArraySlice<Entry>] = []

        init() {}

        var isEmpty: Bool { runs.isEmpty }
        var count: Int { runs.reduce(0) { $0 + $1.count } }

        mutating func next() -> Entry? {
            guard !runs.isEmpty else { return nil }
            let entry: Entry? = runs[runs.count - 1].popFirst()
            if runs[runs.count - 1].isEmpty { runs.removeLast() }
            return entry
        }

        /// Advances to the next entry that `isChosen` accepts, without copying the others.
        /// - Parameter mask: entries that cannot match it are not offered.
        mutating func next(
            mask: SelectorValues.Mask = SelectorValues.Mask(), where isChosen: (Entry) -> Bool
        ) -> Entry? {
            while !runs.isEmpty {
                let last: Int = runs.count - 1
                let found: Int? = runs[last].firstIndex {
                    $0.object.selectorValues?.mayMatch(mask) != false && isChosen($0)
                }
                if let index = found {
                    runs[last].removeFirst(index - runs[last].startIndex)
                    return next()
                }
                runs.removeLast()
            }
            return nil
        }
    }

    static let chunkMax: Int = 512

    /// None is empty.
    private var chunks: [[Entry]]

    /// - Parameter entries: in key order.
    init(_ entries: [Entry] = []) {
        chunks = stride(from: 0, to: entries.count, by: Self.chunkMax).map {
            Array(entries[$0...].prefix(Self.chunkMax))
        }
    }

    func object(at place: String) -> VersionedObject? {
        let (chunk, index): (Int, Int) = position(of: place)
        return holds(place, chunk, index) ? chunks[chunk][index].object : nil
    }

    /// Stores an object, or removes it for nil, and returns the one that was there.
    mutating func set(_ object: VersionedObject?, at place: String) -> VersionedObject? {
        let (chunk, index): (Int, Int) = position(of: place)
        guard holds(place, chunk, index) else {
            if let object { insert(Entry(place: place, object: object), chunk, index) }
            return nil
        }
        let previous: VersionedObject = chunks[chunk][index].object
        if let object {
            chunks[chunk][index].object = object
        } else {
            chunks[chunk].remove(at: index)
            if chunks[chunk].isEmpty { chunks.remove(at: chunk) }
        }
        return previous
    }

    /// The entries from `start` up to, but without, `end`.
    func cursor(from start: String = "", to end: String? = nil) -> Cursor {
        var cursor: Cursor = Cursor()
        guard !chunks.isEmpty else { return cursor }
        let first: (chunk: Int, index: Int) = position(of: start)
        let last: (chunk: Int, index: Int) =
            end.map { position(of: $0) } ?? (chunks.count - 1, chunks[chunks.count - 1].count)
        for chunk in stride(from: last.chunk, through: first.chunk, by: -1) {
            let low: Int = chunk == first.chunk ? first.index : 0
            let high: Int = chunk == last.chunk ? last.index : chunks[chunk].count
            if low < high { cursor.runs.append(chunks[chunk][low..<high]) }
        }
        return cursor
    }

    private mutating func insert(_ entry: Entry, _ chunk: Int, _ index: Int) {
        if chunks.isEmpty { chunks.append([]) }
        chunks[chunk].insert(entry, at: index)
        guard chunks[chunk].count > Self.chunkMax else { return }
        let whole: [Entry] = chunks[chunk]
        chunks[chunk] = Array(whole[..<(Self.chunkMax / 2)])
        chunks.insert(Array(whole[(Self.chunkMax / 2)...]), at: chunk + 1)
    }

    private func holds(_ place: String, _ chunk: Int, _ index: Int) -> Bool {
        chunk < chunks.count && index < chunks[chunk].count
            && chunks[chunk][index].place.hasSameBytes(as: place)
    }

    /// Where a place is or would be inserted. The index may be the end of its chunk.
    private func position(of place: String) -> (chunk: Int, index: Int) {
        guard !chunks.isEmpty else { return (0, 0) }
        let key: ExactText = place.exact
        let chunk: Int = max(
            0, Self.prefix(chunks.count) { !(key < chunks[$0][0].place.exact) } - 1)
        return (chunk, Self.prefix(chunks[chunk].count) { chunks[chunk][$0].place.exact < key })
    }

    /// Binary search: how many leading indices satisfy a predicate.
    private static func prefix(_ count: Int, while holds: (Int) -> Bool) -> Int {
        var (low, high): (Int, Int) = (0, count)
        while low < high {
            let middle: Int = (low + high) / 2
            if holds(middle) { low = middle + 1 } else { high = middle }
        }
        return low
    }
}
