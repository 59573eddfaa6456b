import Glibc
import HostSystem
import Testing

@Suite struct MakeFolderTests {
    @Test func `tasks may make the same directories at once`() async throws {
        let root = "/tmp/keelson-folders-\(UInt64.random(in: 0 ... .max))"
        defer { try? HostFiles.removeTree(root) }
        for round in 0..<100 {
            let path = "\(root)/\(round)/a/b/c/d"
            try await withThrowingTaskGroup { group in
                for _ in 0..<4 { group.addTask { try HostFiles.makeFolder(path) } }
                try await group.waitForAll()
            }
            #expect(HostFiles.isFolder(path))
        }
    }
}
