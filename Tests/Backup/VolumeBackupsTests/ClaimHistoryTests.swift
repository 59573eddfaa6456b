import Messages
import Objects
import ResourceModel
import Testing
import VolumeProtocol

@testable import BackupCatalog
@testable import BackupPlan
@testable import BackupScheduling
@testable import BackupVolumes

struct ClaimHistoryTests {
    private let claim: ClaimIdentity
    private let earlier: ClaimIdentity
    private let kept = KeptDirectory(node: "a", name: "pvc-1", entry: .init())

    init() throws {
        claim = try #require(ClaimIdentity(parsing: "shop/data/1"))
        earlier = try #require(claim.with(uid: "0"))
    }

    private func backup(_ seconds: Int64) -> VolumeBackup {
        VolumeBackup(
            milliseconds: seconds * 1_000, snapshot: String(repeating: "a", count: 64), bytes: 1,
            dataBytes: 1)
    }

    /// The claim has backups of the seconds 10, 20 and 40, and an earlier one of that name has one of second 5.
    private func history(branches: [String] = []) -> ClaimHistory {
        var history = ClaimHistory(
            [10, 20, 40].map { .init(backup($0), of: claim) } + [.init(backup(5), of: earlier)])
        history.branches = branches.compactMap { ClaimHistory.Branch(name: $0, of: claim) }
        return history
    }

    private func named(_ entry: KeelsonV1.RecordedClaim?, hasRecord: Bool = true) -> DataGoal {
        var item = entry
        item?.namespace = "shop"
        item?.name = "data"
        item?.uid = "1"
        let record = hasRecord ? BackupRecord(claims: [item].compactMap(\.self)) : nil
        return DataGoal(
            seconds: 25, named: KeelsonV1.Snapshot(revision: 7, name: "friday", record: record))
    }

    @Test(
        arguments: [
            ([], 9, nil), ([], 20, 20), ([], 39, 20), ([], nil, 40),
            // A restore in second 30 has rejected the backup of second 20.
            (["30000_10_1"], 29, 20), (["30000_10_1"], 31, 10), (["30000_10_1"], 40, 40),
            (["30000_5_0"], 31, 5), (["30000"], 31, nil),
            // Its undo, and a restore of a moment after the first restore.
            (["30000_10_1", "33000_20_1"], 34, 20), (["30000_10_1", "45000_31_1"], nil, 10),
            // A backup is found by its own time, and a damaged name does not loop.
            (["20500_10_1"], 20, 20), (["45000_99_1"], nil, 40),
        ] as [([String], Int64?, Int64?)])
    func `a moment has the last backup of the data that the claim had then`(
        branches: [String], moment: Int64?, seconds: Int64?
    ) {
        #expect(
            history(branches: branches).backup(of: claim, at: moment)?.backup.seconds == seconds)
    }

    @Test func `a kept directory is preferred for a time, and never stands in for a name`() throws {
        var history = history()
        history.kept = kept
        #expect(
            try history.choose(for: claim, DataGoal(seconds: 25)) == .kept(kept))
        #expect(
            try history.choose(for: claim, DataGoal(seconds: 25, overwrites: true))
                == .backup(.init(backup(20), of: claim)))
        #expect(
            try history.choose(for: claim, DataGoal(seconds: 1, overwrites: true)) == .kept(kept))
        #expect(
            try history.choose(for: claim, named(.init(backup: backup(10).name)))
                == .backup(.init(backup(10), of: claim)))
        #expect(
            try history.choose(for: claim, named(nil, hasRecord: false))
                == .backup(.init(backup(20), of: claim)))
        #expect(
            try history.choose(
                for: claim, named(.init(missing: "opted out", isExempt: true)))
                == .kept(kept))
    }

    @Test func `an ancestor's directory goes only when every backup is known not to need it`()
        throws
    {
        var lineage = ClusterLineage(nil)
        lineage.fork(as: "b", storeID: "", location: "/backups", cluster: "aa", nowSeconds: 0)
        let parent = try #require(lineage.ancestors.first)
        func record(_ cluster: String, _ place: String?) -> BackupRecord {
            BackupRecord(
                cluster: cluster,
                claims: [.init(place: place, missing: place == nil ? "it failed" : nil)])
        }
        let own = record("bb", "mark/volumes/restored/b")
        #expect(VolumeArchive.isUnused(parent, among: [record("bb", nil), own]))
        for records in [
            [], [nil, own], [own, record("bb", nil)], [record("aa", nil), own],
            [record("cc", "mark/volumes"), own],
        ] {
            #expect(!VolumeArchive.isUnused(parent, among: records))
        }
    }

    @Test func `a name without the data of a claim is refused with the reason`() {
        var history = history()
        history.kept = kept
        let cases: [(KeelsonV1.RecordedClaim?, String)] = [
            (.init(missing: "its hook failed"), "its hook failed"), (nil, "it was not backed up"),
            (.init(backup: backup(10).name, missing: "its hook failed"), "its hook failed"),
            (.init(backup: backup(15).name), "it is no longer in the location"),
        ]
        for (entry, reason) in cases {
            let refusal = #expect(throws: ClaimHistory.Refusal.self) {
                try history.choose(for: claim, named(entry))
            }
            #expect(
                refusal?.description.hasPrefix(
                    "the backup friday has no data of claim shop/data: \(reason). ") == true)
            #expect(refusal?.description.hasSuffix("--to r7") == true)
        }
    }

    @Test(
        arguments: [
            (20, 20_900, "", "complete"), (20, 21_000, "", "partial"), (20, nil, "", "complete"),
            (nil, nil, "", "partial"),
            (20, nil, VolumeKeys.error, "partial"), (20, 20_000, VolumeKeys.error, "complete"),
            (nil, 20_000, VolumeKeys.enabled, "complete"),
        ] as [(Int64?, Int64?, String, String)])
    func `a record is partial unless each claim that wants a backup has a fresh one`(
        seconds: Int64?, since: Int64?, annotation: String, state: String
    ) {
        var volume = PersistentVolume(VolumeKeys.patch([annotation: "false"]))
        volume.json["spec"] = ["nfs": ["server": "files", "path": "/"]]
        let situation = VolumeBackupState(
            volume: volume, identity: claim,
            claim: PersistentVolumeClaim(VolumeKeys.patch([annotation: "false"])),
            policy: BackupPolicy(location: "s3://bucket"), nowSeconds: 30)
        let entry = VolumeService.entry(
            of: claim, situation, seconds.map(backup), sinceMilliseconds: since)
        #expect(BackupRecord(claims: [entry]).state.rawValue == state)
    }

    @Test(
        arguments: [
            (60, 40, 1_000, 1, true), (60, 41, 1_000, 1, false), (10, 41, 1_000, 2, false),
            (0, 10, 9, 1, false),
        ] as [(Int64, Int64, Int64, Int64, Bool)])
    func `a directory takes what fits its limit and its disk`(
        used: Int64, bytes: Int64, spare: Int64, share: Int64, fits: Bool
    ) {
        #expect(
            (LocalSpace(usedBytes: used, bytesMax: 100, spareBytes: spare).refusal(
                of: bytes, share: share) == nil) == fits)
    }

    @Test(
        arguments: [
            (95, 1, 0, false), (95, 90, 90, false), (95, 30, 80, false), (85, 80, 10, false),
            (95, 80, 10, true),
        ] as [(Int64, Int64, Int64, Bool)])
    func `only a volume whose history takes the room loses backups for it`(
        used: Int64, repository: Int64, data: Int64, isTrimmed: Bool
    ) {
        let space = LocalSpace(usedBytes: used, bytesMax: 100, spareBytes: 1_000)
        #expect(space.needsTrimming(repositoryBytes: repository, dataBytes: data) == isTrimmed)
    }

    @Test func `a shortage is reported before a removal, and for a week after it`() throws {
        func space(_ used: Int64, of limit: Int64 = 100) -> LocalSpace {
            LocalSpace(usedBytes: used, bytesMax: limit, spareBytes: 1_000)
        }
        #expect(space(75).shortage(in: "/b", after: nil, nowSeconds: 0) == nil)
        var shortage = try #require(space(80).shortage(in: "/b", after: nil, nowSeconds: 0))
        #expect(shortage.problem.hasPrefix("volume backups take 80% of their limit"))
        shortage.trimmedClaim = "shop/data"
        #expect(space(40).shortage(in: "/b", after: shortage, nowSeconds: 86_400) != nil)
        #expect(space(40).shortage(in: "/b", after: shortage, nowSeconds: 8 * 86_400) == nil)
        #expect(space(40, of: 200).shortage(in: "/b", after: shortage, nowSeconds: 1) == nil)
    }
}
