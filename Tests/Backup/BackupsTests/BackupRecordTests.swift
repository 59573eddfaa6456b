import BackupArchive
import Environment
import Foundation
import Messages
import Primitives
import Storage
import StoreModel
import Testing

@testable import BackupCatalog
@testable import BackupScheduling

struct BackupRecordTests {
    private func inDirectory(_ body: (String) async throws -> Void) async throws {
        let directory =
            FileManager.default.temporaryDirectory.path + "/keelson-record-\(UUID().uuidString)"
        try FileManager.default.createDirectory(
            atPath: directory, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(atPath: directory) }
        try await body(directory)
    }

    @Test func `heartbeats wait for another change, and then share its segment`() async throws {
        try await inDirectory { directory in
            let lease = "/registry/coordination.k8s.io/leases/kube-node-lease/a"
            try await BackedUpStore(directory + "/data", to: directory + "/backups", open: nil) {
                $0.isContinuous = true
            }.run { store in
                try await store.waitForSnapshots()
                let created = try await store.put(lease)
                try await store.waitForArchive(through: created)
                try await store.wait(for: "flush") { _ in
                    !store.service.needsFlush.load(ordering: .relaxed)
                }
                let first = try await store.put("/other")
                try await store.waitForArchive(through: first)
                for _ in 0..<5 {
                    try await store.put(lease)
                    let time = BackupService.now
                    try await store.wait(for: "look") { $0.archivedMilliseconds ?? 0 > time }
                }
                #expect(store.report.archivedRevision == first)
                let last = try await store.put("/other")
                try await store.waitForArchive(through: last)
                let segment = try #require(
                    try Timeline.all(in: DirectoryStore(directory + "/backups")).first?.segments
                        .last)
                #expect([segment.first, segment.last] == [first.next, last])
            }
        }
    }

    @Test func `a named backup is listed with its record, which goes with its snapshot`()
        async throws
    {
        try await inDirectory { directory in
            try await BackedUpStore(directory + "/data", to: directory + "/backups").run { store in
                func ask(_ request: KeelsonV1.SnapshotRequest?) throws -> [KeelsonV1.Snapshot] {
                    KeelsonV1.SnapshotList(try store.service.respond(to: request?.json)).items
                }
                try await store.waitForSnapshots()
                // The scheduled snapshot ends without a record.
                store.service.snapshotting.withLock { _ in }
                store.service.cluster.withLock {
                    $0.contents = .init { _, since, _ in
                        BackupRecord(claims: [
                            .init(
                                namespace: "shop", name: "data",
                                missing: since.map { "none since \($0)" })
                        ])
                    } askVolumes: { _ in
                    }
                }
                try await store.put("/a")
                _ = try ask(.init(name: "friday", keepSeconds: 600, since: 5))
                try await store.put("/b")
                _ = try ask(.init(name: "monday", keepSeconds: 600))
                #expect(try ask(nil).map(\.state) == ["complete", "partial", "unknown"])
                #expect(
                    try ask(.init(show: "friday")).first?.gaps == ["claim shop/data: none since 5"])

                _ = try ask(.init(prune: .init(names: ["friday"], retention: ["count": 1])))
                let location = DirectoryStore(directory + "/backups")
                #expect(try location.recordedSnapshots() == location.scheduledSnapshots())
                #expect(try ask(nil).map(\.name) == ["monday"])
            }
        }
    }

    @Test func `a recovery file is outdated by another key or flag, but not by another address`()
        throws
    {
        var resolved = try ResolvedBackupPolicy(BackupPolicy(location: "/backups"), secret: nil)
        func stamp(_ flags: String..., member: String = "a") -> StoredV1.RecoveryStamp {
            RecoveryFile(flags: flags).opening("/backups", with: resolved).stamp(member: member)
        }
        let written = stamp("--api-listen=10.0.0.1:6443", "--max-pods=9")
        #expect(
            written.problem(comparedTo: stamp("--max-pods=9", "--api-listen=10.0.0.2:6443")) == nil)
        #expect(written.problem(comparedTo: stamp(member: "b")) == nil)
        #expect(
            written.problem(comparedTo: stamp("--max-pods=10"))?.contains(
                "the flags of server a have changed") == true)
        resolved.keys = try BackupKeys(parsing: Bytes(repeating: 1, count: 32), path: "key")
        #expect(
            written.problem(comparedTo: stamp(member: "b"))?.contains(
                "key or credentials have changed") == true)
    }
}
