import Foundation
import HostSystem
import Runtimes
import Testing

@Suite struct FreezerTests {
    /// Files stand in for cgroups, and a directory for one that cannot be written.
    @Test func `a failed thaw is thrown, thaws the rest and keeps the journal`() throws {
        let root = NSTemporaryDirectory() + "keelson-freezer-" + UUID().uuidString
        defer { try? FileManager.default.removeItem(atPath: root) }
        try HostFiles.makeFolder(root + "/stuck")
        try HostFiles.write(Array("1".utf8), at: root + "/frozen", mode: 0o600)
        let journal = root + "/journal"
        let steps = ["frozen", "stuck", "ended"].map { "0 \(root)/\($0)\n" }.joined()
        try HostFiles.write(Array(steps.utf8), at: journal, mode: 0o600)

        let failure = #expect(throws: HostFailure.self) { try Freezer.thaw(journal: journal) }
        #expect(failure?.path == root + "/stuck")
        #expect(HostFiles.text(root + "/frozen") == "0")
        #expect(HostFiles.text(journal) == steps)

        try HostFiles.removeFolder(root + "/stuck")
        try Freezer.thaw(journal: journal)
        #expect(HostFiles.status(journal) == nil)
    }
}
