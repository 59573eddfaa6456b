import ResourceModel
import Testing
import VolumeProtocol

@testable import BackupPlan
@testable import BackupScheduling
@testable import BackupVolumes

@Suite struct VolumeBackupStateTests {
    private static let day: Int64 = 86_400

    /// A used volume, made on day 1, as seen on day 10.
    private func situation(
        volume: [String: String?] = [:], claim: [String: String?] = [:],
        policy: [String: String?] = [:], request: VolumeRequest? = nil
    ) throws -> VolumeBackupState {
        var object = VolumeKeys.patch([LocalStorage.stateAnnotation: "used"].merging(volume) { $1 })
        object["metadata"]["creationTimestamp"] = .string(Timestamp.text(seconds: Self.day))
        object["spec"] = [
            "local": ["path": .string(LocalStorage.path(ofVolume: ""))],
            "nodeAffinity": [
                "required": ["nodeSelectorTerms": [["matchExpressions": [["values": ["a"]]]]]]
            ],
        ]
        var settings = VolumeKeys.patch(policy)
        settings["spec"] = ["location": "s3://bucket/prefix"]
        return VolumeBackupState(
            volume: .init(object), identity: try #require(ClaimIdentity(parsing: "shop/data/1")),
            claim: .init(VolumeKeys.patch(claim)), policy: BackupPolicy(settings), request: request,
            nowSeconds: 10 * Self.day)
    }

    @Test func `a restore of the cluster fills a missing directory once`() throws {
        let restored = [BackupPolicy.restoredToAnnotation: Timestamp.text(seconds: 5 * Self.day)]
        let before = try situation(policy: restored)
        #expect(before.order(hasData: false).action == .restore)
        #expect(!before.order(hasData: false).mayStartEmpty)
        #expect(before.order(hasData: true).action != .restore)
        #expect(try before.source()?.seconds == 5 * Self.day)
        let after = try situation(volume: before.settlement, policy: restored)
        #expect(after.order(hasData: false).action == .idle)
        #expect(try after.source() == nil)
    }

    @Test(
        arguments: [
            (#"{"message": "backed up"}"#, nil, true),
            (#"{"message": "backed up"}"#, "the server is away", true),
            (#"{"error": "no space left"}"#, "no space left", false),
            (#"{"error": "no space left"}"#, nil, true),
        ] as [(String, String?, Bool)])
    func `an overwrite skips its final backup only while its restore point cannot be taken`(
        outcome: String, error: String?, savesFirst: Bool
    ) throws {
        var request = VolumeRequest(.restore)
        request.overwrites = true
        let situation = try situation(
            volume: [VolumeKeys.outcome: outcome, VolumeKeys.error: error], request: request)
        #expect(situation.order(hasData: true).savesFirst == savesFirst)
    }

    @Test func `a volume made after a restore of the cluster is not restored`() throws {
        let situation = try situation(
            policy: [BackupPolicy.restoredToAnnotation: Timestamp.text(seconds: 1)])
        #expect(situation.order(hasData: false).action == .idle)
    }

    @Test(arguments: [
        "bank/data/2", "shop/../2", "shop/data", "shop/../bank/data/2", "/shop/data/2",
    ])
    func `an annotation reaches no other namespace`(source: String) throws {
        let situation = try situation(claim: [VolumeKeys.restoreSource: source])
        #expect(throws: VolumeError.self) { try situation.source() }
    }

    @Test func `an annotation reaches no earlier namespace of the same name`() throws {
        var situation = try situation(claim: [VolumeKeys.restoreSource: "shop/old/2"])
        situation.namespace = .init([
            "metadata": ["uid": "new", "creationTimestamp": .string(Timestamp.text(seconds: 5))]
        ])
        func allows(_ uid: String?, seconds: Int64) throws -> Bool {
            let backup = VolumeBackup(
                milliseconds: seconds * 1_000, snapshot: "", bytes: 0, dataBytes: 0)
            return situation.mayRestore(
                backup, of: try #require(try situation.source()), namespaceUID: uid)
        }
        #expect(try [allows("new", seconds: 1), allows("old", seconds: 9)] == [true, false])
        #expect(try [allows(nil, seconds: 9), allows(nil, seconds: 1)] == [true, false])
        situation.request = VolumeRequest(.restore)
        situation.request?.source = ClaimIdentity(parsing: "shop/old/2")
        #expect(try allows("old", seconds: 1))
    }

    @Test func `each restore writes to a new directory, and remembers where the others are`() {
        var lineage = ClusterLineage(nil)
        lineage.fork(as: "b", storeID: "2", location: "/prod", nowSeconds: 10)
        lineage.fork(as: "c", storeID: "3", location: "/other", nowSeconds: 20)
        lineage.fork(as: "d", storeID: "4", location: "/other", nowSeconds: 30)
        lineage.relocateNearest(to: "s3://copy", secretName: "s")
        #expect(ClusterLineage(lineage.json) == lineage)
        #expect(lineage.ancestors.map(\.location) == ["s3://copy", "s3://copy", "/prod"])
        #expect(lineage.ancestors.map(\.untilSeconds) == [30, 20, 10])
        #expect(
            ([lineage.id] + lineage.ancestors.map(\.id)).map(ClusterLineage.volumeDirectory)
                == ["volumes/restored/d", "volumes/restored/c", "volumes/restored/b", "volumes"])
    }

    @Test func `a repository depends on the namespace, not only on the UID`() {
        #expect(
            ClaimIdentity(parsing: "shop/data/1")?.repository
                != ClaimIdentity(parsing: "bank/data/1")?.repository)
    }

    @Test func `data is replaced only by a request that says so, and is not from a backup`() throws
    {
        var request = VolumeRequest(.restore)
        #expect(try situation(request: request).order(hasData: true).action != .restore)
        request.overwrites = true
        #expect(try situation(request: request).order(hasData: true).action == .restore)
        let restored = [BackupPolicy.restoredToAnnotation: Timestamp.text(seconds: 5 * Self.day)]
        #expect(
            try situation(policy: restored, request: request).order(hasData: true).action
                != .restore)
    }

    @Test func `a claim's choice wins over its namespace's`() throws {
        var situation = try situation()
        #expect(situation.order(hasData: true).action == .backup)
        #expect(situation.problem?.contains("overdue") == true)
        situation.namespace = .init(VolumeKeys.patch([VolumeKeys.enabled: "false"]))
        #expect(situation.order(hasData: true).action == .idle && situation.problem == nil)
        situation.claim = .init(VolumeKeys.patch([VolumeKeys.enabled: "true"]))
        #expect(situation.order(hasData: true).action == .backup)
        situation.claim = .init(VolumeKeys.patch([VolumeKeys.enabled: "no"]))
        #expect(situation.problem?.contains("expected true or false") == true)
    }

    @Test func `retention keeps one backup more than of snapshots`() {
        let backups = (1...5).map {
            VolumeBackup(
                milliseconds: $0 * 1_000, snapshot: String(repeating: "\($0)", count: 64), bytes: 2,
                dataBytes: 1)
        }
        let policy = BackupPolicy(["spec": ["retention": ["count": 2]]])
        #expect(
            VolumeArchive.expired(backups, policy, snapshots: [], nowSeconds: 6)
                == Set(backups[..<2].map(\.name)))
        #expect(
            VolumeArchive.expired(backups, policy, snapshots: [1], nowSeconds: 6) == [
                backups[1].name
            ])
        #expect(backups.map { VolumeBackup(name: $0.name) } == backups)
        #expect(backups.last(atOrBefore: 3) == backups[2] && backups.last(atOrBefore: 0) == nil)
    }

    @Test func `a volume that the location has no backup of is a problem`() throws {
        let recent = Timestamp.text(seconds: 10 * Self.day)
        var situation = try situation(volume: [VolumeKeys.lastBackup: recent])
        #expect(situation.problem == nil && situation.order(hasData: true).action == .idle)
        situation.volume.json["metadata"]["annotations"][VolumeBackupState.place] =
            "0123456789ab/volumes"
        #expect(situation.problem?.contains("location has changed") == true)
        #expect(situation.order(hasData: true).action == .backup)
        situation.volume.json["spec"] = ["hostPath": ["path": "/files"]]
        #expect(situation.problem?.contains("nothing backs up") == true)
        situation.claim = .init(VolumeKeys.patch([VolumeKeys.enabled: "false"]))
        #expect(situation.problem == nil)
    }

    @Test func `mounted storage follows its claim's restore, and not the cluster's`() throws {
        let restored = [BackupPolicy.restoredToAnnotation: Timestamp.text(seconds: 5 * Self.day)]
        var situation = try situation(volume: [VolumeBackupState.backupNode: "b"], policy: restored)
        situation.volume.json["spec"] = ["csi": ["driver": "disks"]]
        #expect(situation.node == "b" && situation.order(hasData: false).action == .idle)
        #expect(situation.problem?.contains("only while a pod mounts it") == true)
        situation.claim = .init(VolumeKeys.patch([VolumeKeys.restoreSource: "shop/data/1"]))
        #expect(situation.order(hasData: false).action == .restore)
        situation.volume.json["spec"]["volumeMode"] = "Block"
        #expect(situation.problem?.contains("nothing backs up") == true)
    }
}
