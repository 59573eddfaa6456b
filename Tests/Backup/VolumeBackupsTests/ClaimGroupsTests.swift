import Messages
import Objects
import ResourceModel
import Testing
import VolumeProtocol

@testable import BackupCatalog
@testable import BackupVolumes

@Suite struct ClaimGroupsTests {
    private func pod(_ claims: String, phase: String = "Running") -> Pod {
        let volumes: [JSON] = claims.map {
            ["name": .string("\($0)"), "persistentVolumeClaim": ["claimName": .string("\($0)")]]
        }
        return Pod(["spec": ["volumes": .array(volumes)], "status": ["phase": .string(phase)]])
    }

    private func claim(
        _ name: String, at time: Int64, group: String?, in namespace: String = "shop"
    )
        -> KeelsonV1.RecordedClaim
    {
        let backup = VolumeBackup(
            milliseconds: time, snapshot: String(repeating: "a", count: 64), bytes: 1, dataBytes: 1)
        return .init(namespace: namespace, name: name, backup: backup.name, group: group)
    }

    @Test func `claims belong together through the pods that have not ended`() {
        let groups = ClaimGroups([
            pod("ab"), pod("cd"), pod("e"), pod("bc"), pod("ef", phase: "Succeeded"), pod(""),
        ])
        #expect(groups.members(with: "d") == ["a", "b", "c", "d"])
        #expect(groups.members(with: "e") == ["e"])
        #expect(groups.members(with: "f") == [])
    }

    @Test func `a backup is complete only if the claims of each pod have one time`() {
        var record = BackupRecord(claims: [
            claim("data", at: 5, group: "data"), claim("log", at: 5, group: "data"),
            claim("cache", at: 7, group: "cache"), claim("x", at: 1, group: ""),
            claim("y", at: 2, group: ""), claim("data", at: 9, group: "data", in: "other"),
        ])
        #expect(record.state == .complete && record.warnings() == [])
        record.claims[1] = claim("log", at: 6, group: "data")
        #expect(record.state == .maybeInconsistent)
        #expect(record.warnings().map { $0.contains("shop/data, shop/log share a pod") } == [true])
        #expect(record.warnings(in: "other") == [])
    }

    @Test func `a record without groups warns unless the pods clear it`() {
        let record = BackupRecord(claims: [
            claim("data", at: 5, group: nil), claim("log", at: 6, group: nil),
        ])
        #expect(record.warnings().map { $0.hasPrefix("may be inconsistent if one pod") } == [true])
        #expect(record.assumingGroups { _, _ in "data" }.state == .maybeInconsistent)
        let apart = record.assumingGroups { _, name in name }
        #expect(apart.state == .complete && apart.warnings() == [])
    }

    @Test(
        arguments: [(0, 9_000_000), (8_999_000, 8_999_000), (9_900_000, 9_000_000)]
            as [(Int64, Int64)])
    func `a node can give a backup only a recent time`(given: Int64, expected: Int64) {
        #expect(VolumeBackupState.time(ofBackupAt: given, nowMilliseconds: 9_000_000) == expected)
    }
}
