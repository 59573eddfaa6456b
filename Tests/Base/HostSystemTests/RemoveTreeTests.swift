import Glibc
import HostSystem
import Testing

@Suite struct RemoveTreeTests {
    /// Fills a new directory through its descriptor, and removes it.
    private func expectRemoved(_ fill: (Descriptor) throws -> Void) throws {
        var template = Array("/tmp/keelson-tree-XXXXXX".utf8CString)
        let path = try #require(
            template.withUnsafeMutableBufferPointer {
                $0.baseAddress.flatMap(mkdtemp).map { String(cString: $0) }
            })
        try fill(try HostFiles.open(path, O_RDONLY))
        try HostFiles.removeTree(path)
        #expect(HostFiles.status(path) == nil)
    }

    @Test func `names need not be UTF-8`() throws {
        try expectRemoved { root in
            try #require(mkdirat(root.number, [~0, 0] as [CChar], 0o700) == 0)
            try #require(symlinkat("none", root.number, [~0, 0x2F, ~22, 0] as [CChar]) == 0)
        }
    }

    @Test func `directories may be nested to any depth`() throws {
        try expectRemoved { root in
            var directory = root
            for _ in 0..<3_000 {
                try #require(mkdirat(directory.number, "d", 0o700) == 0)
                directory = Descriptor(openat(directory.number, "d", O_RDONLY | O_CLOEXEC))
            }
        }
    }
}
