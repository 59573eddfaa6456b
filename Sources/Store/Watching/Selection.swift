internal import Primitives
internal import StoreModel

/// What a watch reads in one pull. Watches with equal selections share their responses, so a
/// thousand watches of a key cost little more than one.
struct Selection: Hashable, Sendable {
    let range: KeyRange
    let next: Revision
    let filtersPuts: Bool
    let filtersDeletes: Bool
    let wantsPrevious: Bool
    let allowsFragments: Bool
    let wantsEncoding: Bool

    init(_ watch: Watch) {
        range = watch.request.range
        next = watch.next
        filtersPuts = watch.request.filtersPuts
        filtersDeletes = watch.request.filtersDeletes
        wantsPrevious = watch.request.wantsPrevious
        allowsFragments = watch.request.allowsFragments
        wantsEncoding = watch.request.wantsEncoding
    }
}

/// The watches that pull in one turn from one source, grouped by their selections.
struct ReaderGroups {
    private(set) var selections: [Selection] = []
    /// The slots of each selection's watches.
    private(set) var slots: [[Int]] = []
    /// Finds the selections of a key, by their numbers.
    private(set) var index = WatchIndex()

    init(_ readers: [Int], of watches: [Watch]) {
        var numbers: [Selection: Int] = [:]
        for slot in readers {
            let selection = Selection(watches[slot])
            if let number = numbers[selection] {
                slots[number].append(slot)
            } else {
                numbers[selection] = selections.count
                index.insert(selections.count, selection.range)
                selections.append(selection)
                slots.append([slot])
            }
        }
    }

    /// The earliest cursor.
    var first: Revision { selections.lazy.map(\.next).min() ?? .zero }

    /// For each selection, the positions of its events.
    func positions(in source: EventRing, _ watches: [Watch]) -> [[Int]] {
        var positions: [[Int]] = Array(repeating: [], count: selections.count)
        var found: [Int] = []
        for position in source.position(of: first)..<source.count {
            let event: Event = source[position]
            index.collect(event.keyValue.key, into: &found)
            for number in found where watches[slots[number][0]].accepts(event) {
                positions[number].append(position)
            }
            found.removeAll(keepingCapacity: true)
        }
        return positions
    }
}
