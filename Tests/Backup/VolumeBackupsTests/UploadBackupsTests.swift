import BackupArchive
import Foundation
import Primitives
import Testing

@testable import BackupVolumes

@Suite struct UploadBackupsTests {
    @Test func `an unused file stays as long as a snapshot may name it`() throws {
        let root = NSTemporaryDirectory() + "keelson-uploads-" + UUID().uuidString
        try FileManager.default.createDirectory(atPath: root, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(atPath: root) }
        let store = DirectoryStore(root)
        let (used, unused) = (String(repeating: "a", count: 64), String(repeating: "b", count: 64))
        for name in [used, unused] { try store.create("uploads/" + name, replaces: false).finish() }
        func expire(goneBefore: Int64 = .max) throws -> [String] {
            try UploadBackups.expire(
                "uploads", in: store, keeping: [used], goneBeforeSeconds: goneBefore)
            return try store.list("uploads", after: nil).map(\.name).sorted()
        }
        func snapshot(milliseconds: Int64) throws -> String {
            let name = SnapshotName(
                member: "a", milliseconds: milliseconds, cluster: "c", revision: Revision(1)
            ).text
            try store.create(name, replaces: false).finish()
            return name
        }
        let all = [used, unused, unused + ".gone"]
        let now = Int64(Date().timeIntervalSince1970 * 1_000)
        let old = try snapshot(milliseconds: now - 60_000)
        _ = try snapshot(milliseconds: now + 3_600_000)
        #expect(try expire() == all)
        #expect(try expire() == all)
        try store.remove([old])
        #expect(try expire(goneBefore: 0) == all)
        #expect(try expire() == [used])
    }
}
