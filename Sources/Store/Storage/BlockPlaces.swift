internal import Environment
internal import Primitives

/// Where in LMDB's map blocks of history were found. A search through the tree fetches a dozen
/// lines of memory, a look here one. Each name has one slot, and the newer of two keeps it.
///
/// SAFETY: nothing is read through the buffers. Their owner calls `forget` before the transaction
/// ends that they are valid in.
@safe
struct BlockPlaces {
    @safe
    private struct Slot {
        var name = BlockName(high: 0, low: 0)
        var start: UnsafeRawPointer?
        var count: UInt32 = 0
        /// It is valid while this is that of the whole.
        var generation: UInt32 = 0
    }

    /// Of 32 bytes each: enough for a history of 2 GiB.
    private static let slotsMax = 1 << 16

    /// None, or a power of two.
    private var slots: ContiguousArray<Slot> = []
    private var generation: UInt32 = 1

    /// What was noted of a block; nil if nothing, or if another one has its slot.
    subscript(name: BlockName) -> UnsafeRawBufferPointer? {
        guard !slots.isEmpty else { return nil }
        let slot = slots[position(of: name)]
        guard slot.generation == generation, slot.name == name else { return nil }
        return unsafe UnsafeRawBufferPointer(start: slot.start, count: Int(slot.count))
    }

    /// Notes where one of `blockCount` blocks is.
    mutating func note(_ block: UnsafeRawBufferPointer, as name: BlockName, among blockCount: Int) {
        // Four times as many, so that few have to share one.
        let wanted = min(4 << (Int.bitWidth - blockCount.leadingZeroBitCount), Self.slotsMax)
        if slots.count < wanted { slots = ContiguousArray(repeating: Slot(), count: wanted) }
        slots[position(of: name)] = unsafe Slot(
            name: name, start: block.baseAddress, count: UInt32(block.count),
            generation: generation)
    }

    /// Knows nothing any more.
    mutating func forget() {
        if generation == .max { self = BlockPlaces() } else { generation += 1 }
    }

    private func position(of name: BlockName) -> Int {
        Int(truncatingIfNeeded: mix64(name.high ^ UInt64(name.low) << 40)) & (slots.count - 1)
    }
}
