internal import Primitives

/// The buffer that JSON is written to. An array would check its ownership for each byte.
///
/// SAFETY: every store follows a `reserve` of at least its size, and the memory lives until `deinit`.
@safe struct JSONOutput: ~Copyable {
    private var start: UnsafeMutableRawPointer = .allocate(byteCount: 1_000, alignment: 1)
    private var capacity: Int = 1_000
    private var count: Int = 0

    deinit { unsafe start.deallocate() }

    func copy(to bytes: inout Bytes) { unsafe bytes.append(contentsOf: written) }

    var text: String { unsafe String(decoding: written, as: UTF8.self) }

    private var written: UnsafeBufferPointer<UInt8> {
        unsafe UnsafeBufferPointer(start: start.assumingMemoryBound(to: UInt8.self), count: count)
    }

    mutating func write(_ value: JSON) {
        switch value {
        case .null: append("null")
        case .bool(let flag): append(flag ? "true" : "false")
        case .integer(let number): append(String(number))
        // JSON has no word for what is not finite; a parsed number always is.
        case .number(let number): append(number.isFinite ? GoText.number(number) : "null")
        case .string(let text): quote(text)
        case .array(let items):
            put("[")
            for index in items.indices {
                if index > 0 { put(",") }
                write(items[index])
            }
            put("]")
        case .object(let object):
            put("{")
            for index in object.members.indices {
                if index > 0 { put(",") }
                quote(object.members[index].name)
                put(":")
                write(object.members[index].value)
            }
            put("}")
        }
    }

    /// Escapes as Go's encoding/json does.
    private mutating func quote(_ text: String) {
        put("\"")
        defer { put("\"") }
        let words: StringWords = text.words
        if words.isInline {
            let stops: UInt64 = escapes(in: words.low)
            let plainBits: Int =
                stops != 0
                ? stops.trailingZeroBitCount : 64 &+ escapes(in: words.high).trailingZeroBitCount
            if plainBits &>> 3 >= words.inlineCount {
                reserve(16)
                unsafe start.storeBytes(
                    of: (words.low, words.high), toByteOffset: count, as: (UInt64, UInt64).self)
                count &+= words.inlineCount
                return
            }
        }
        var text: String = text
        text.withUTF8 { buffer in
            let span: Span<UInt8> = unsafe Span(_unsafeElements: buffer)
            var (copied, escape): (Int, Bytes) = (0, [])
            while true {
                let stop: Int = firstEscaped(in: span, from: copied)
                unsafe append(UnsafeBufferPointer(rebasing: buffer[copied..<stop]))
                guard stop < span.count else { break }
                if span[stop] == 0x22 {
                    put("\\")
                    put("\"")
                    copied = stop + 1
                    continue
                }
                escape.removeAll(keepingCapacity: true)
                copied = appendEscaped(span, at: stop, to: &escape)
                for byte in escape { put(Unicode.Scalar(byte)) }
            }
        }
    }

    @inline(__always)
    private mutating func put(_ byte: Unicode.Scalar) {
        reserve(1)
        unsafe start.storeBytes(
            of: UInt8(truncatingIfNeeded: byte.value), toByteOffset: count, as: UInt8.self)
        count &+= 1
    }

    private mutating func append(_ text: String) {
        var text: String = text
        text.withUTF8 { unsafe append($0) }
    }

    private mutating func append(_ bytes: UnsafeBufferPointer<UInt8>) {
        guard let source = bytes.baseAddress else { return }
        reserve(bytes.count)
        unsafe (start + count).copyMemory(from: source, byteCount: bytes.count)
        count += bytes.count
    }

    @inline(__always)
    private mutating func reserve(_ more: Int) {
        if more > capacity &- count { grow(by: more) }
    }

    @inline(never)
    private mutating func grow(by more: Int) {
        capacity = max(2 * capacity, count + more) + 4_096
        let larger = UnsafeMutableRawPointer.allocate(byteCount: capacity, alignment: 1)
        unsafe larger.copyMemory(from: start, byteCount: count)
        unsafe start.deallocate()
        unsafe start = larger
    }
}
