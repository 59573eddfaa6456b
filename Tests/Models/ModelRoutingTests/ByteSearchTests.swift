import Testing

@testable import ModelRouting

@Suite struct ByteSearchTests {
    @Test func `a pattern is found at any offset of any slice, and only whole`() {
        let pattern = Array("aab".utf8)
        for offset in 0..<50 {
            for filler in "ax".utf8 {
                let padding = [UInt8](repeating: filler, count: offset)
                let bytes = pattern + padding + pattern + padding
                #expect(bytes[1...].search(pattern) == offset + 3..<offset + 6)
                #expect(bytes[1..<offset + 5].search(pattern) == nil)
            }
        }
    }
}
