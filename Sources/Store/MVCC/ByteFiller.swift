internal import Primitives

/// Writes numbers, least significant byte first, and bytes into memory whose size is known in
/// advance: no part has to look for room, as with a `ByteWriter`.
///
/// SAFETY: each part is held against the end of the buffer before it is written; the buffer is
/// valid for the time of `bytes(count:_:)`, and so is the filler.
@safe
struct ByteFiller: ~Copyable {
    private let buffer: UnsafeMutableRawBufferPointer
    private let size: Int
    private var count = 0

    private init(_ buffer: UnsafeMutableRawBufferPointer) {
        unsafe self.buffer = buffer
        size = buffer.count
    }

    /// So many bytes, all of which `fill` has to write.
    static func bytes(count: Int, _ fill: (inout ByteFiller) -> Void) -> Bytes {
        unsafe Bytes(unsafeUninitializedCapacity: count) { buffer, initialized in
            var filler = unsafe ByteFiller(UnsafeMutableRawBufferPointer(buffer))
            fill(&filler)
            invariant(filler.count == count, "\(filler.count) of \(count) bytes were written")
            initialized = filler.count
        }
    }

    /// Writes a number.
    @inline(__always)
    mutating func write<Number: FixedWidthInteger & BitwiseCopyable>(_ number: Number) {
        let start = take(Number.bitWidth / 8)
        unsafe buffer.storeBytes(of: number.littleEndian, toByteOffset: start, as: Number.self)
    }

    /// Writes what a span covers.
    mutating func write(_ span: ByteSpan) {
        let start = take(span.count)
        unsafe span.withUnsafeBytes { source in
            unsafe UnsafeMutableRawBufferPointer(rebasing: buffer[start...])
                .copyMemory(from: source)
        }
    }

    /// Takes the next part of the buffer; answers where it begins.
    @inline(__always)
    private mutating func take(_ width: Int) -> Int {
        let start = count
        invariant(width <= size - start, "more than \(size) bytes are written")
        count += width
        return start
    }
}
