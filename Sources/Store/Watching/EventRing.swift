internal import Primitives
internal import StoreModel

/// Recent events in order of their revisions. Each is encoded when a watch first needs it, and not again.
struct EventRing: Sendable {
    private struct Entry: Sendable {
        let event: Event
        var encoded: Bytes?
        var encodedWithPrevious: Bytes?
    }

    /// An empty ring keeps a buffer of up to so many entries.
    private static let idleCapacityMax: Int = 1_024

    /// The capacity is a power of two.
    private var entries: [Entry?] = []
    private var head: Int = 0
    private(set) var count: Int = 0
    /// The sum of the events' `deliveryBytes`.
    private(set) var bytes: Int = 0
    /// Nothing of this revision or a later one has been dropped.
    private(set) var floor: Revision = .zero

    init(_ events: [Event] = []) {
        for event in events { append(event) }
    }

    /// The event at a position, where 0 is the oldest.
    subscript(position: Int) -> Event {
        guard let event = entries[place(position)]?.event else {
            invariantBroken("the ring of \(count) events has none at \(position)")
        }
        return event
    }

    mutating func append(_ event: Event) {
        if count == entries.count {
            let spare: [Entry?] = Array(repeating: nil, count: max(16, count))
            entries = Array(entries[head...] + entries[..<head]) + spare
            head = 0
        }
        entries[place(count)] = Entry(event: event)
        count += 1
        bytes += event.deliveryBytes
    }

    /// The position of the first event at or after a revision, or `count`.
    func position(of revision: Revision) -> Int {
        var (low, high): (Int, Int) = (0, count)
        while low < high {
            let middle: Int = (low + high) / 2
            if self.revision(at: middle) < revision { low = middle + 1 } else { high = middle }
        }
        return low
    }

    /// The event as a response carries it.
    mutating func encoding(at position: Int, withPrevious: Bool, _ encode: (Event) -> Bytes)
        -> Bytes
    {
        let place: Int = place(position)
        if withPrevious, entries[place]?.event.previous != nil {
            let encoded: Bytes = entries[place]?.encodedWithPrevious ?? encode(self[position])
            entries[place]?.encodedWithPrevious = encoded
            return encoded
        }
        let encoded: Bytes = entries[place]?.encoded ?? encode(self[position].withoutPrevious)
        entries[place]?.encoded = encoded
        return encoded
    }

    /// Drops the oldest revisions, each as a whole, until at most `bytesMax` are left.
    mutating func trim(to bytesMax: Int) {
        while count > 0, bytes > bytesMax || revision(at: 0) < floor {
            floor = revision(at: 0).next
            bytes -= self[0].deliveryBytes
            entries[head] = nil
            head = place(1)
            count -= 1
        }
        if count == 0, entries.count > Self.idleCapacityMax { (entries, head) = ([], 0) }
    }

    /// Drops everything. The next event will be at `revision` or later.
    mutating func restart(at revision: Revision) {
        trim(to: 0)
        floor = revision
    }

    private func revision(at position: Int) -> Revision {
        entries[place(position)]?.event.keyValue.modRevision ?? .zero
    }

    private func place(_ position: Int) -> Int { (head + position) & (entries.count - 1) }
}

extension Event {
    var withoutPrevious: Event { Event(kind: kind, keyValue: keyValue) }
}
