import BackupArchive
import BackupCatalog
import Messages
import Primitives
import ResourceModel
import Testing

@Suite struct RecoveryChoiceTests {
    private typealias Entry = (timeline: Timeline, record: BackupRecord?)

    private func cluster(
        _ name: String, at seconds: Int64, revision: Int64, _ record: BackupRecord? = nil
    ) -> Entry {
        let snapshot = SnapshotName(
            member: "m", milliseconds: seconds * 1_000, cluster: name, revision: Revision(revision))
        return (Timeline(snapshots: [snapshot], segments: []), record)
    }

    private func chosen(_ file: KeelsonV1.RecoveryFile, _ all: [Entry]) throws -> String {
        try RecoveryChoice(file, among: all, location: "/b").timeline(for: .newest, location: "/b")
            .cluster
    }

    private let named = KeelsonV1.RecoveryFile(cluster: "aa", clusterUID: "one")
    private let older = KeelsonV1.RecoveryFile(time: Timestamp.text(seconds: 150))

    @Test func `an empty cluster that was started after the loss is not recovered`() throws {
        let all = [
            cluster("aa", at: 100, revision: 5, BackupRecord(clusterUID: "one")),
            cluster("bb", at: 200, revision: 90, BackupRecord(clusterUID: "two")),
        ]
        #expect(try chosen(named, all) == "aa")
        #expect(try chosen(older, all) == "aa")
    }

    @Test(arguments: [BackupRecord(clusterUID: "one"), BackupRecord(parent: "aa")])
    func `a restored cluster succeeds the one that wrote the file`(record: BackupRecord) throws {
        let all = [
            cluster("aa", at: 100, revision: 50), cluster("bb", at: 200, revision: 9, record),
        ]
        #expect(try chosen(named, all) == "bb")
    }

    @Test func `a later cluster of unknown origin is refused`() {
        let all = [cluster("aa", at: 100, revision: 5), cluster("bb", at: 200, revision: 90)]
        for file in [named, older] { #expect(throws: ArchiveError.self) { try chosen(file, all) } }
    }

    @Test func `a location with only another cluster is refused`() {
        let all = [cluster("bb", at: 200, revision: 90, BackupRecord(clusterUID: "two"))]
        #expect(throws: ArchiveError.self) { try chosen(named, all) }
    }

    @Test func `an earlier cluster in the location is no obstacle`() throws {
        let all = [cluster("cc", at: 10, revision: 900), cluster("aa", at: 100, revision: 5)]
        for file in [named, older] { #expect(try chosen(file, all) == "aa") }
    }

    @Test func `the keys of a recovery file are added to the restored ones`() throws {
        func keys(_ bytes: UInt8...) throws -> BackupKeys {
            let lines = bytes.map { Base64.encode(Bytes(repeating: $0, count: 32)) + "\n" }
            return try BackupKeys(parsing: Bytes(lines.joined().utf8), path: "")
        }
        #expect(try keys(1).adding(keys(2)) == keys(2, 1))
        #expect(try keys(2, 1).adding(keys(1)) == keys(2, 1))
    }
}
