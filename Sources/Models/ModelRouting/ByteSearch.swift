extension ArraySlice<UInt8> {
    /// `firstRange(of:)` is not specialised, and a hundred times slower.
    package func search(_ pattern: [UInt8]) -> Range<Int>? {
        guard let first = pattern.first else { return nil }
        let (bytes, wanted): (Span<UInt8>, SIMD16<UInt8>) = (span, SIMD16(repeating: first))
        let last: Int = bytes.count - pattern.count
        var index: Int = 0
        while index <= last {
            if index + 16 <= bytes.count {
                // SAFETY: the sixteen bytes lie within the span.
                let block: SIMD16<UInt8> = unsafe bytes.bytes.unsafeLoadUnaligned(
                    fromByteOffset: index, as: SIMD16<UInt8>.self)
                guard any(block .== wanted) else {
                    index += 16
                    continue
                }
            }
            for start in index...Swift.min(index + 15, last) where bytes[start] == first {
                var offset: Int = 1
                while offset < pattern.count, bytes[start + offset] == pattern[offset] {
                    offset += 1
                }
                if offset == pattern.count {
                    return startIndex + start..<startIndex + start + offset
                }
            }
            index += 16
        }
        return nil
    }
}
