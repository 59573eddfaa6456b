import Messages
import Objects
import ResourceModel
import StoreModel
import Testing
import VolumeProtocol

@testable import BackupCatalog
@testable import BackupPlan
@testable import BackupVolumes

struct LostDataTests {
    /// One backup each second: a restore `point`, or a `final` one. The first restore is undone.
    @Test(arguments: [
        ("", 1), ("point", 1), ("point final", 2), ("point final final", 2),
        ("point point final", 1), ("point final point final", 2), ("point final later", 3),
        ("point final later final", 3), ("later", 1),
    ])
    func `an undo takes the backup from when the pods had stopped`(steps: String, second: Int64) {
        var marks: [SafetyMark] = []
        for (index, step) in steps.split(separator: " ").enumerated() {
            let mark = SafetyMark(
                ["point": .point, "later": .laterFinal][step] ?? .final,
                at: Int64(index + 1) * 1_000, after: marks)
            if let stored = SafetyMark(name: mark?.name ?? "") { marks.append(stored) }
        }
        #expect(SafetyMark.undoSeconds(ofPoint: 1, marks) == second)
    }

    /// The snapshot of second 20 names the volume's backup of second 10.
    @Test(
        arguments: [
            ("friday", [10], "here", [0, 0]), ("friday", [19], "here", [0, 0]),
            ("friday", [5, 30], "here", [1, 0]),
            (nil, [], "here", [1, 0]), (nil, [5], "here", [1, 0]), (nil, [30], "here", [0, 1]),
            ("friday", [], "earlier", [0, 0]),
        ] as [(String?, [Int64], String, [Int])])
    func `a snapshot's missing volume backups are found`(
        name: String?, seconds: [Int64], location: String, counts: [Int]
    ) throws {
        var volume = VolumeKeys.patch([
            VolumeKeys.lastBackup: Timestamp.text(seconds: 10),
            VolumeBackupState.place: location + "/volumes",
        ])
        volume["spec"] = ["claimRef": ["namespace": "shop", "name": "data", "uid": "1"]]
        volume["status"] = ["phase": "Bound"]
        let objects = ObjectList([
            KeyValue(ObjectName(kind: "persistentvolumes", name: "v"), volume.encoded)
        ])
        let claim = try #require(ClaimIdentity(parsing: "shop/data/1"))
        let backups = seconds.map {
            VolumeBackup(milliseconds: $0 * 1_000, snapshot: "", bytes: 0, dataBytes: 0)
        }
        let losses = BackupContents.losses(
            [BackupContents(objects, name: name, seconds: 20)],
            found: ["volumes/" + claim.repository: backups], locationMark: "here")
        #expect([losses.problems.count, losses.warnings.count] == counts)
    }

    @Test(arguments: [(10_100, 0), (10_200, 1)] as [(Int64, Int)])
    func `another backup of the same second does not stand in for a named one`(
        found: Int64, problems: Int
    ) throws {
        func backup(_ milliseconds: Int64) -> VolumeBackup {
            VolumeBackup(
                milliseconds: milliseconds, snapshot: String(repeating: "a", count: 64), bytes: 0,
                dataBytes: 0)
        }
        var entry = KeelsonV1.RecordedClaim(namespace: "shop", name: "data", uid: "1")
        (entry.backup, entry.place) = (backup(10_100).name, "here/volumes")
        let claim = try #require(ClaimIdentity(parsing: "shop/data/1"))
        let losses = BackupContents.losses(
            [BackupContents(BackupRecord(claims: [entry]), name: "friday")],
            found: ["volumes/" + claim.repository: [backup(found)]], locationMark: "here")
        #expect(losses.problems.count == problems)
    }

    @Test(arguments: [("new", "Retain", true), ("old", "Retain", false), ("new", "Delete", false)])
    func `a recreated claim strands its data, unless scaling discards it`(
        uid: String, whenScaled: String, isStranded: Bool
    ) {
        let claim = PersistentVolumeClaim([
            "metadata": [
                "name": "data-db-0", "uid": .string(uid),
                "creationTimestamp": "2020-01-01T00:00:00Z",
            ]
        ])
        let set = StatefulSet([
            "metadata": ["name": "db"],
            "spec": [
                "volumeClaimTemplates": [["metadata": ["name": "data"]]],
                "persistentVolumeClaimRetentionPolicy": ["whenScaled": .string(whenScaled)],
            ],
        ])
        let kept = KeptDirectory(node: "a", name: "pvc-old", entry: .init())
        #expect(kept.isStranded(by: claim, volume: nil, statefulSets: [set]) == isStranded)
    }
}
