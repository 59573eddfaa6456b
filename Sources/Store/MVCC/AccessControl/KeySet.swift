internal import Primitives
internal import StoreModel

/// A union of key ranges, as sorted intervals that neither overlap nor touch.
struct KeySet: Sendable, Equatable {
    private struct Interval: Equatable {
        var start: Bytes
        /// Nil for no upper bound.
        var end: Bytes?
    }

    private var intervals: [Interval] = []

    init(_ ranges: [KeyRange]) {
        for range in ranges.sorted(by: { $0.key.lexicographicallyPrecedes($1.key) }) {
            let end: Bytes? =
                range.isSingleKey ? range.key + [0] : range.isUnbounded ? nil : range.end
            guard let last = intervals.last,
                last.end?.lexicographicallyPrecedes(range.key) != true
            else {
                intervals.append(Interval(start: range.key, end: end))
                continue
            }
            guard let reached = last.end, end?.lexicographicallyPrecedes(reached) != true else {
                continue
            }
            intervals[intervals.count - 1].end = end
        }
    }

    /// Whether the set has every key of a range; of an empty range, the key at which it begins.
    func covers(_ range: KeyRange) -> Bool {
        var (low, high): (Int, Int) = (0, intervals.count)
        while low < high {
            let middle: Int = (low + high) / 2
            if range.key.lexicographicallyPrecedes(intervals[middle].start) {
                high = middle
            } else {
                low = middle + 1
            }
        }
        guard low > 0 else { return false }
        guard let end = intervals[low - 1].end else { return true }
        guard range.key.lexicographicallyPrecedes(end), !range.isUnbounded else { return false }
        return range.isSingleKey || !end.lexicographicallyPrecedes(range.end)
    }
}
