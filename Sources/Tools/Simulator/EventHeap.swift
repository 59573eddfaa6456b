internal import Primitives

/// The events to come, ordered by time and, at the same time, by when they were scheduled: a
/// binary heap of small keys, with the events themselves in slots that don't move.
struct EventHeap<Event> {
    private struct Key {
        /// Bits of `order` that name the slot.
        static var slotBits: UInt64 { 24 }

        var time: Int64
        /// When it was scheduled, and behind that its slot, which decides nothing.
        var order: UInt64

        var slot: Int { Int(order & (1 << Self.slotBits - 1)) }

        @inline(__always)
        static func < (left: Key, right: Key) -> Bool {
            left.time == right.time ? left.order < right.order : left.time < right.time
        }
    }

    private var keys: [Key] = []
    /// The first key has been taken out, and nothing put in its place yet: mostly what happens
    /// schedules something else, which then needs no way up and no other key one down.
    private var isOpen = false
    private var slots: [Event?] = []
    private var free: [Int] = []
    /// How many events were scheduled so far.
    private(set) var sequence: UInt64 = 0

    /// How many are to come.
    var count: Int { keys.count - (isOpen ? 1 : 0) }

    /// Schedules an event at `time` in nanoseconds.
    mutating func push(_ event: Event, at time: Int64) {
        let slot: Int
        if let reused = free.popLast() {
            slot = reused
            slots[slot] = event
        } else {
            slot = slots.count
            invariant(slot < 1 << Key.slotBits, "too many events are to come")
            slots.append(event)
        }
        sequence += 1
        let key = Key(time: time, order: sequence << Key.slotBits | UInt64(slot))
        if isOpen {
            isOpen = false
            sink(key)
        } else {
            keys.append(key)
            rise(key)
        }
    }

    /// Takes the next event out.
    mutating func pop() -> (time: Int64, event: Event)? {
        if isOpen, let last = keys.popLast(), !keys.isEmpty { sink(last) }
        guard let first = keys.first else {
            isOpen = false
            return nil
        }
        isOpen = true
        free.append(first.slot)
        guard let event = slots[first.slot].take() else {
            invariant(false, "slot \(first.slot) of the event heap is empty")
            return nil
        }
        return (first.time, event)
    }

    /// Puts a key where it belongs, from the end upwards.
    private mutating func rise(_ key: Key) {
        var keys = keys.mutableSpan
        var child = keys.count - 1
        while child > 0 {
            let parent = (child - 1) / 2
            guard key < keys[parent] else { break }
            keys[child] = keys[parent]
            child = parent
        }
        keys[child] = key
    }

    /// Puts a key where it belongs, from the top downwards.
    private mutating func sink(_ key: Key) {
        var keys = keys.mutableSpan
        var parent = 0
        while true {
            var child = 2 * parent + 1
            guard child < keys.count else { break }
            if child + 1 < keys.count, keys[child + 1] < keys[child] { child += 1 }
            guard keys[child] < key else { break }
            keys[parent] = keys[child]
            parent = child
        }
        keys[parent] = key
    }
}
