internal import Primitives

/// A known number of versions, set in any order, with their keys and values side by side in a few
/// buffers. A `KeyValueList` reads them.
///
/// SAFETY: the bytes of a span are copied inside the closure that lends them.
public struct PackedKeyValues: Sendable {
    private struct Entry {
        var numbers = KeyValueNumbers(
            createRevision: .zero, modRevision: .zero, version: 0, lease: .zero)
        var buffer: UInt32 = 0
        /// Where the key begins in the buffer; the value follows it.
        var start: UInt32 = 0
        /// Zero until it is set: no key is empty.
        var keyCount: UInt32 = 0
        var valueCount: UInt32 = 0
    }

    /// A buffer is no larger, unless one version is. None is ever moved to make it grow.
    static let bufferBytesMax = 8 << 20

    private var entries: ContiguousArray<Entry>
    private var full: ContiguousArray<Bytes> = []
    /// The buffer behind the full ones.
    private var open: Bytes = []
    /// Bytes of all keys and values.
    private(set) var byteCount = 0
    /// Positions that are not set.
    private(set) var missingCount: Int

    /// Has so many positions, none of them set.
    public init(count: Int) {
        entries = ContiguousArray(repeating: Entry(), count: count)
        missingCount = count
    }

    var count: Int { entries.count }

    /// Copies a version to a position that is not set. The key is not empty; key and value are
    /// below 4 GiB.
    public mutating func set(
        key: Span<UInt8>, value: Span<UInt8>, _ numbers: KeyValueNumbers, at position: Int
    ) {
        invariant(!key.isEmpty, "the key of version \(position) is empty")
        invariant(entries[position].keyCount == 0, "version \(position) is set twice")
        let size = key.count + value.count
        byteCount += size
        missingCount -= 1
        if open.capacity - open.count < size { beginBuffer(with: size) }
        entries[position] = Entry(
            numbers: numbers, buffer: UInt32(full.count), start: UInt32(open.count),
            keyCount: UInt32(key.count), valueCount: UInt32(value.count))
        unsafe key.withUnsafeBufferPointer { unsafe open.append(contentsOf: $0) }
        unsafe value.withUnsafeBufferPointer { unsafe open.append(contentsOf: $0) }
    }

    /// Asks the processor for what `set` will write at a position.
    public func prefetch(at position: Int) {
        let start = unsafe entries.withUnsafeBufferPointer { UInt(bitPattern: $0.baseAddress) }
        let stride = MemoryLayout<Entry>.stride
        Primitives.prefetch(address: start &+ UInt(bitPattern: position &* stride), count: stride)
    }

    subscript(position: Int) -> KeyValueSlice {
        let entry = entries[position]
        let buffer = Int(entry.buffer) == full.count ? open : full[Int(entry.buffer)]
        let keyEnd = Int(entry.start) + Int(entry.keyCount)
        return KeyValueSlice(
            key: buffer[Int(entry.start)..<keyEnd],
            value: buffer[keyEnd..<keyEnd + Int(entry.valueCount)], numbers: entry.numbers)
    }

    /// Begins a buffer for a version of `size` bytes, and for the missing ones if they are like
    /// those so far.
    private mutating func beginBuffer(with size: Int) {
        let meanBytes = byteCount / (count - missingCount)
        let expected = size + missingCount * (meanBytes + meanBytes / 8)
        if !open.isEmpty { full.append(open) }
        open = []
        open.reserveCapacity(max(size, min(expected, Self.bufferBytesMax)))
    }
}
