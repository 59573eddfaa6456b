import JSONModel
import Testing

/// Canonically equivalent spellings are different text.
@Suite struct ExactTextTests {
    static let pairs = [
        ("caf\u{e9}", "cafe\u{301}"), ("K", "\u{212a}"), ("a\u{323}\u{307}", "a\u{307}\u{323}"),
    ]

    @Test func `inline and allocated strings compare, parse and encode by their bytes`() throws {
        let texts = (0...17).flatMap { length in
            ["", "\0", "b", "\u{e9}", "e\u{301}", "\"", "&", "<", ">", "$", "\\", "\u{2028}"].map {
                String(repeating: "a", count: length) + $0
            }
        }
        for text in texts {
            var allocated = text
            allocated.reserveCapacity(64)
            #expect(JSON.string(text).encoded == JSON.string(allocated).encoded)
            let parsed = try #require(
                JSON(parsing: JSON.string(text).encodedText + String(repeating: " ", count: 16))
                    .stringValue)
            #expect(Array(parsed.utf8) == Array(text.utf8) && parsed.hashValue == text.hashValue)
            for left in [text, allocated, parsed] {
                #expect(
                    texts.allSatisfy {
                        left.hasSameBytes(as: $0) == left.utf8.elementsEqual($0.utf8)
                    })
                #expect(
                    texts.allSatisfy {
                        (left.exact < $0.exact) == left.utf8.lexicographicallyPrecedes($0.utf8)
                    })
            }
        }
    }

    @Test(arguments: pairs) func `values differ`(one: String, other: String) {
        #expect(one == other)
        #expect(JSON.string(one) != JSON.string(other))
        #expect(JSON.string(one) == JSON.string(one))
        #expect(Set([one.exact, other.exact]).count == 2)
        #expect((one.exact < other.exact) != (other.exact < one.exact))
    }

    @Test(arguments: pairs, [0, 40])
    func `an object keeps both keys`(pair: (String, String), others: Int) throws {
        let padding = (0..<others).map { "\"k\($0)\":0," }.joined()
        var duplicates: [String] = []
        let text = "{\(padding)\"\(pair.0)\":1,\"\(pair.1)\":2}"
        var object = try JSON(parsing: Array(text.utf8), duplicates: &duplicates)
        #expect(duplicates.isEmpty)
        #expect(object[pair.0] == 1)
        #expect(object[pair.1] == 2)
        object[pair.0] = nil
        #expect(object[pair.0] == nil)
        #expect(object[pair.1] == 2)
        #expect([pair.0: 1] as JSON != [pair.1: 1] as JSON)
    }
}
