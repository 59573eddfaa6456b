import Primitives
import Testing

@Suite struct BytePathTests {
    @Test(arguments: [
        "..", "../x", "a/..", "../\u{301}x", "a/../\u{200D}x", "a\u{600}/../x", "../\u{FE0F}", "/a",
        "/\u{301}a", "a\0b",
    ])
    func `a path that can leave its directory is not local`(_ text: String) {
        #expect(!BytePath(text).isLocal)
    }

    @Test(arguments: ["", ".", "a/b", "..a", "a..", "...", "..\u{301}/x", "a/\u{301}../x"])
    func `other paths are local`(_ text: String) {
        #expect(BytePath(text).isLocal)
    }

    @Test func `its parts are cut at slashes`() {
        let path = BytePath("/a/\u{301}b")
        #expect(path.parent == "/a" && path.name == "\u{301}b" && path.head == "")
        #expect(path.tail == "a/\u{301}b" && path.components == ["a", "\u{301}b"])
        #expect(["a", "/a", "a/b"].map { BytePath($0).directory } == [".", "/", "a"])
        #expect(path.isWithin("/a/") && path.isWithin("/") && !path.isWithin("a"))
        #expect(!BytePath("/ab").isWithin("/a") && !BytePath("/\u{E9}").isWithin("/e\u{301}"))
        #expect(BytePath("/a//b/").isSame(as: "/a/b") && !BytePath("/a/b").isSame(as: "/a"))
        #expect(["", ".", "..", "a/\u{301}", "a"].filter { BytePath($0).isFileName } == ["a"])
    }

    @Test func `random paths are split as their bytes are`() {
        var random = SplitMix64(seed: 1)
        let pieces = ["/", "/", ".", "..", "a", "\u{301}", "\u{600}", "\u{200D}", "\r\n", "\u{E9}"]
        for _ in 0..<20_000 {
            let text = (0..<random.next() % 9).map { _ in pieces[Int(random.next() % 10)] }.joined()
            let (path, bytes) = (BytePath(text), Array(text.utf8))
            #expect(path.hasDotDot == ([0x2F] + bytes + [0x2F]).contains(Array("/../".utf8)))
            #expect(Array(path.segments.joined(separator: "/").utf8) == bytes)
            #expect(!path.segments.contains { $0.utf8.contains(0x2F) })
            #expect(Array(((path.parent.map { $0 + "/" } ?? "") + path.name).utf8) == bytes)
            #expect(Array((path.head + (path.tail.map { "/" + $0 } ?? "")).utf8) == bytes)
        }
    }
}
