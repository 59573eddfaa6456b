import JSONModel
import Primitives
import Testing

@Suite struct SharingTests {
    private let text =
        #"{"metadata":{"name":"a","labels":{"x":"}"}},"spec":{"list":[1,{"b":2}],"n":3},"t":true}"#

    @Test func `an update copies only what it changes`() throws {
        let before = try JSON(parsing: text)
        var after = before
        after.updateMembers { _, member in member.updateMembers { _, _ in } }
        #expect(after.isIdentical(to: before))
        after.updateMembers { _, member in
            member.updateMembers { _, inner in
                inner.updateItems { index, item in if index == 0 { item = 5 } }
            }
        }
        #expect(after["spec"]["list"] == [5, ["b": 2]])
        #expect(before["spec"]["list"] == [1, ["b": 2]])
        #expect(try #require(after["metadata"]).isIdentical(to: try #require(before["metadata"])))
        #expect(try !JSON(parsing: text).isIdentical(to: before))
    }

    @Test func `an outline has the scalars of two levels`() throws {
        let stored = try #require(StoredObject(Bytes(text.utf8)))
        #expect(stored.outline() == ["metadata": ["name": "a"], "spec": ["n": 3], "t": true])
    }
}
