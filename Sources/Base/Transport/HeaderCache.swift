internal import Glibc

/// Reads the header blocks of one connection. It keeps the previous request's headers by position.
/// Those that repeat are neither decoded nor validated again, and if all do, the head is reused.
///
/// SAFETY: the buffers are only read during the call, and no further than their counts.
struct HeaderCache {
    /// Where a header's name and then its value lie in `text`.
    private struct Slot {
        var start: Int = 0
        var capacity: Int = 0
        var nameCount: Int = 0
        var valueCount: Int = 0
    }

    private static let slotsMax: Int = 16
    /// Enough for a JWT.
    private static let headerBytesMax: Int = 1_200
    private static let textBytesMax: Int = 8 << 10

    private var slots: [Slot] = []
    private var text: [UInt8] = []
    /// Those that have a slot, and after them the rest of the block that is being read.
    private var headers: [IncomingHeader] = []
    /// What the slots' headers amount to; nil if one has changed.
    private var head: SharedHead?
    private var count: Int = 0
    /// The size of the block so far, as HPACK counts it.
    private(set) var bytes: Int = 0

    /// Begins a block.
    mutating func begin() {
        if text.count > Self.textBytesMax { self = HeaderCache() }
        if headers.count > slots.count { headers.removeLast(headers.count - slots.count) }
        (count, bytes) = (0, 0)
    }

    /// Takes the block's next header; what is not UTF-8 is repaired.
    mutating func add(
        name: UnsafeBufferPointer<UInt8>, value: UnsafeBufferPointer<UInt8>, bytesMax: Int
    ) {
        bytes += name.count + value.count + IncomingHead.headerOverheadBytes
        // What is beyond the limit is counted and not kept: a compressed block can stand for
        // thousands of times its size.
        guard bytes <= bytesMax else { return }
        if unsafe count >= slots.count || !matches(slots[count], name, value) {
            unsafe replace(name, value)
        }
        count += 1
    }

    /// Ends the block.
    mutating func finish() -> SharedHead {
        if let head, head.headerCount == count { return head }
        var incoming = IncomingHead()
        for position in 0..<count { incoming.take(headers[position]) }
        let made = SharedHead(incoming)
        head = count <= slots.count ? made : nil
        // A connection that falls idle keeps no large header.
        if headers.count > slots.count { headers = Array(headers[..<slots.count]) }
        return made
    }

    private mutating func replace(
        _ name: UnsafeBufferPointer<UInt8>, _ value: UnsafeBufferPointer<UInt8>
    ) {
        head = nil
        let header = unsafe IncomingHeader(
            name: String(decoding: name, as: UTF8.self),
            value: String(decoding: value, as: UTF8.self))
        let size: Int = name.count + value.count
        if size > Self.headerBytesMax, count < slots.count {
            slots.removeSubrange(count...)
            headers.removeSubrange(count...)
        }
        if count < headers.count { headers[count] = header } else { headers.append(header) }
        guard size <= Self.headerBytesMax, count <= slots.count, count < Self.slotsMax else {
            return
        }
        if count == slots.count { slots.append(Slot()) }
        if slots[count].capacity < size {
            slots[count] = Slot(start: text.count, capacity: size + 8)
            text.append(contentsOf: repeatElement(0, count: size + 8))
        }
        (slots[count].nameCount, slots[count].valueCount) = (name.count, value.count)
        let start: Int = slots[count].start
        unsafe text.replaceSubrange(start..<start + name.count, with: name)
        unsafe text.replaceSubrange(start + name.count..<start + size, with: value)
    }

    private func matches(
        _ slot: Slot, _ name: UnsafeBufferPointer<UInt8>, _ value: UnsafeBufferPointer<UInt8>
    ) -> Bool {
        guard slot.nameCount == name.count, slot.valueCount == value.count else { return false }
        return unsafe text.withUnsafeBufferPointer { known in
            guard let base = known.baseAddress, let nameStart = name.baseAddress,
                let valueStart = value.baseAddress
            else { return false }
            return unsafe memcmp(base + slot.start, nameStart, name.count) == 0
                && memcmp(base + slot.start + name.count, valueStart, value.count) == 0
        }
    }
}
