import BackupArchive
import EtcdServer
import Primitives
import ResourceModel
import Testing

@testable import BackupCatalog
@testable import BackupScheduling

@Suite struct RetentionTests {
    /// Wednesday, 2026-03-04.
    let now = Timestamp.seconds("2026-03-04T12:00:00Z")!

    /// A snapshot every 12 hours for 100 days, ten revisions apart, and two segments for each.
    private func plan(_ change: (inout BackupFolder.Retention) -> Void) -> (
        kept: [String], firstSegment: Int64?
    ) {
        let entries = (0..<200).map { (age: Int64) in
            let seconds = now - age * 43_200
            let name = SnapshotName(
                member: "m", milliseconds: seconds * 1_000, cluster: "ab",
                revision: Revision(3_000 - age * 10))
            return BackupFolder.Entry(name: name.text, state: .success(1), writtenSeconds: seconds)
        }
        let segments = stride(from: Int64(1_003), to: 3_000, by: 5).map {
            SegmentName(cluster: "ab", first: Revision($0), last: Revision($0 + 4), milliseconds: 0)
        }
        var retention = BackupFolder.Retention(count: 2, ageSecondsMax: nil)
        change(&retention)
        let plan = RetentionPlan(entries, segments: segments, retention, nowSeconds: now)
        let gone = Set(plan.snapshots.map(\.name))
        return (
            entries.filter { !gone.contains($0.name) }.map {
                String($0.name.dropFirst(7).prefix(8))
            },
            segments.dropFirst(plan.segments.count).first?.first.rawValue
        )
    }

    @Test(arguments: [(1, 0), (0, 1)])
    func `a name keeps its snapshot until it expires`(secondsLeft: Int64, removed: Int) {
        let snapshots = [2, 1].map {
            SnapshotName(member: "m", milliseconds: $0, cluster: "ab", revision: Revision($0))
        }
        let plan = RetentionPlan(
            snapshots.map { BackupFolder.Entry($0) }, segments: [],
            .init(count: 1, ageSecondsMax: nil),
            names: [NamedBackup("a", of: snapshots[1], expirySeconds: now + secondsLeft)],
            nowSeconds: now)
        #expect(plan.snapshots.count == removed && plan.expiredNames.count == removed)
    }

    @Test func `segments stay back to the oldest recent snapshot`() {
        #expect(plan { _ in } == (["03-04T12", "03-04T00"], 2_988))
        #expect(plan { ($0.count, $0.ageSecondsMax) = (nil, 86_400) }.firstSegment == 2_978)
    }

    /// The limit is 16 blocks, and each segment has one revision and occupies one block.
    @Test(
        arguments: [
            (3, [0], 0, false, true), (4, [0], 0, true, true), (14, [0, 5, 12], 5, false, true),
            (15, [0], 0, true, true), (16, [0], 0, true, false), (16, [0, 17], 16, false, true),
        ] as [(Int64, [Int64], Int, Bool, Bool)])
    func `the oldest segments make room, up to a snapshot`(
        count: Int64, snapshots: [Int64], removed: Int, needsSnapshot: Bool, hasRoom: Bool
    ) {
        let names = (1...count).map {
            SegmentName(cluster: "ab", first: Revision($0), last: Revision($0), milliseconds: 0)
        }
        let trim = ArchiveTrim(
            segments: names.map { ($0, 100) }, snapshots: snapshots.map { Revision($0) },
            addedBytes: 100, bytesMax: 65_536)
        #expect(trim.removed == Array(names.prefix(removed)))
        #expect(trim.needsSnapshot == needsSnapshot)
        #expect((trim.allowanceBytes >= 0) == hasRoom)
    }

    @Test func `days, weeks and months keep their last snapshot, without segments`() {
        let result = plan { ($0.daily, $0.weekly, $0.monthly) = (2, 3, 3) }
        #expect(
            result.kept == [
                "03-04T12", "03-04T00", "03-03T12", "03-01T12", "02-28T12", "02-22T12", "01-31T12",
            ])
        #expect(result.firstSegment == 2_988)
    }
}

@Suite struct BackupScheduleTests {
    private func schedule(_ flags: String...) throws -> BackupSchedule {
        guard case .run(let settings) = try StoreFlags.parse(flags) else {
            throw ArchiveError.failed("no settings")
        }
        return try BackupSchedule(settings.backups)
    }

    @Test func `the first is due at once, and the next an interval after the newest`() throws {
        let schedule = try schedule("--backup-interval=30m")
        #expect(schedule.next(after: [], now: 5) == 5)
        #expect(schedule.next(after: [1, 3], now: 5) == 1_800_003)
        #expect(schedule.next(after: [3, 9_000_000], now: 5) == 1_800_003, "a clock was ahead")
        #expect([1, 3, 99].map(schedule.retryDelay) == [1_000, 4_000, 60_000])
    }

    @Test func `a cron schedule makes up for a missed run`() throws {
        let hour: Int64 = 3_600_000
        let schedule = try schedule("--backup-schedule", "0 3 * * *")
        #expect(schedule.next(after: [3 * hour + 250], now: 4 * hour) == 27 * hour)
        #expect(schedule.next(after: [2 * hour], now: 30 * hour) == 3 * hour)
    }

    @Test(arguments: [
        "--backup-interval=0s", "--backup-interval=x", "--backup-keep=0", "--backup-max-age=3",
        "--backup-max-age=-1d", "--backup-compression=gzip", "--backup-schedule=daily",
        "--backup-schedule=0 0 31 2 *",
    ])
    func `a wrong flag is refused`(flag: String) {
        #expect(throws: (any Error).self) { try schedule(flag) }
    }
}
