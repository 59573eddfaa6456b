import ResourceModel
import Testing

@Suite struct SelectorTextTests {
    @Test(arguments: [("\u{E9}", "e\u{301}"), ("\u{212B}", "\u{C5}")])
    func `selectors tell them apart`(one: String, other: String) throws {
        #expect(!LabelSelector([.init("a", .equals, [one])]).matches(["a": .string(other)] as JSON))
        let fields = try FieldSelector(parsing: "metadata.name=\(one)")
        #expect(fields.matches { _ in one })
        #expect(!fields.matches { _ in other })
    }

    @Test func `a combining mark does not hide a field selector's operator`() throws {
        #expect(try FieldSelector(parsing: "a=\u{338}b").requiredValue(of: "a") == "\u{338}b")
    }
}
