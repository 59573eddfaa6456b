/// The two words of a `String`. Up to 15 bytes lie in them, padded with zeros, so most field names
/// compare as integers without being interned.
///
/// SAFETY: only inline words become a string, and they refer to no memory. Their layout is frozen in the standard
/// library, and ExactTextTests checks it. Buffers are lent for one call.
@usableFromInline
struct StringWords {
    @usableFromInline let low: UInt64
    /// Its top byte has flags, and the length of an inline string.
    @usableFromInline let high: UInt64

    @inlinable var isInline: Bool { high & 1 << 61 != 0 }
    var inlineCount: Int { Int(high >> 56 & 15) }

    /// Orders inline strings by their bytes.
    var sortKey: (UInt64, UInt64)? { isInline ? (low.byteSwapped, high.byteSwapped & ~0xF0) : nil }
}

extension String {
    @inlinable @inline(__always)
    var words: StringWords { unsafe unsafeBitCast(self, to: StringWords.self) }

    /// - Parameter range: has ASCII alone.
    @inline(__always)
    init(ascii range: Range<Int>, of bytes: [UInt8]) {
        let (start, count): (Int, Int) = (range.lowerBound, range.count)
        guard count < 16, start >= 0, start + 16 <= bytes.count else {
            self.init(decoding: bytes[range], as: UTF8.self)
            return
        }
        let loaded: UInt128 = unsafe bytes.withUnsafeBytes {
            unsafe $0.loadUnaligned(fromByteOffset: start, as: UInt128.self)
        }
        let text: UInt128 = loaded & (1 &<< UInt128(8 &* count) &- 1)
        let words = StringWords(
            low: UInt64(truncatingIfNeeded: text),
            high: UInt64(text >> 64) | "".words.high | UInt64(count) << 56)
        self = unsafe unsafeBitCast(words, to: String.self)
    }
}

/// Negative, zero or positive, as `memcmp`.
@usableFromInline @_effects(releasenone)
func compareBytes(_ left: String, _ right: String) -> Int {
    var (left, right): (String, String) = (left, right)
    return left.withUTF8 { first in
        right.withUTF8 { second in
            func word(_ bytes: UnsafeBufferPointer<UInt8>, _ offset: Int) -> UInt64 {
                unsafe UnsafeRawBufferPointer(bytes).loadUnaligned(
                    fromByteOffset: offset, as: UInt64.self)
            }
            let common: Int = min(first.count, second.count)
            var index: Int = 0
            while index &+ 8 <= common, unsafe word(first, index) == word(second, index) {
                index &+= 8
            }
            while index < common, unsafe first[index] == second[index] { index &+= 1 }
            return unsafe index < common
                ? Int(first[index]) - Int(second[index]) : first.count - second.count
        }
    }
}
