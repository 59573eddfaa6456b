internal import Glibc

/// The headers of a connection's previous request, by position. Most repeat in the next request,
/// and are then neither decoded nor validated again.
///
/// SAFETY: the buffers are only read during the call, and no further than their counts.
struct HeaderCache {
    private struct Slot {
        /// The name, then the value.
        var bytes: [UInt8] = []
        var nameCount: Int = 0
        var header: IncomingHeader?
    }

    private static let slotsMax: Int = 16
    /// Enough for a JWT.
    private static let bytesMax: Int = 1_200

    private var slots: [Slot] = []

    /// The header at a position of its block; what is not UTF-8 is repaired.
    mutating func header(
        at position: Int, name: UnsafeBufferPointer<UInt8>, value: UnsafeBufferPointer<UInt8>
    ) -> IncomingHeader {
        if position < slots.count, slots[position].nameCount == name.count,
            unsafe Self.matches(slots[position].bytes, name, value),
            let known = slots[position].header
        {
            return known
        }
        let header: IncomingHeader = unsafe IncomingHeader(
            name: String(decoding: name, as: UTF8.self),
            value: String(decoding: value, as: UTF8.self))
        guard position < Self.slotsMax, name.count + value.count <= Self.bytesMax else {
            return header
        }
        while slots.count <= position { slots.append(Slot()) }
        slots[position].bytes.removeAll(keepingCapacity: true)
        unsafe slots[position].bytes.append(contentsOf: name)
        unsafe slots[position].bytes.append(contentsOf: value)
        slots[position].nameCount = name.count
        slots[position].header = header
        return header
    }

    private static func matches(
        _ bytes: [UInt8], _ name: UnsafeBufferPointer<UInt8>, _ value: UnsafeBufferPointer<UInt8>
    ) -> Bool {
        guard bytes.count == name.count + value.count else { return false }
        return unsafe bytes.withUnsafeBufferPointer { known in
            guard let start = known.baseAddress, let nameStart = name.baseAddress,
                let valueStart = value.baseAddress
            else { return false }
            return unsafe memcmp(start, nameStart, name.count) == 0
                && memcmp(start + name.count, valueStart, value.count) == 0
        }
    }
}
