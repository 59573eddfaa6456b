import Patching
import ResourceModel
import Testing

@Suite struct SpellingTests {
    let both: JSON = ["\u{e9}": 1, "e\u{301}": 2]
    let schema = ObjectSchema("", "", preservesUnknown: true, [])

    @Test func `a patch removes one spelling of a key`() throws {
        let (patch, rest): (JSON, JSON) = (["\u{e9}": .null], ["e\u{301}": 2])
        #expect(try MergePatch.applied(patch, to: both) == rest)
        #expect(try StrategicMergePatch(schema).applied(patch, to: both) == rest)
        #expect(try JSONPatch([["op": "remove", "path": "/\u{e9}"]]).applied(to: both) == rest)
    }

    @Test func `each spelling is a managed field of its own`() {
        #expect(ObjectShape(schema).fields(of: both).paths.count == 2)
    }
}
