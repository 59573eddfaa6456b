import Manifests
import ResourceModel
import Testing

@Suite struct SpellingTests {
    @Test func `two spellings of a key are no duplicate`() throws {
        let documents = try Manifest.documents(in: Array("\u{e9}: 1\ne\u{301}: 2\n".utf8))
        #expect(documents.first?.value == ["\u{e9}": 1, "e\u{301}": 2])
    }
}
