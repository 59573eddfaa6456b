import BackupArchive
import Environment
import EtcdServer
import Primitives
import Storage
import TestThreads
import Testing

@testable import BackupScheduling

@Suite(.ownThreads) struct ScheduledBackupTests {
    let folder = TestFolder()
    var location: String { folder / "made/here" }

    private func everySecond(_ settings: inout BackupSettings) {
        settings.intervalNanoseconds = 1_000_000_000
        settings.count = 2
    }

    @Test func `retention keeps the newest, other files, and an emptied member's past`() async throws {
        let disk = PosixDisk()
        try disk.createDirectory(location)
        let old = "default-2020-01-01T00-00-00Z.snapshot"
        for name in ["notes", old, old + ".part"] { try disk.open(location + "/" + name, .new).close() }
        try await BackedUpStore(folder / "data", to: location, everySecond).run { store in
            let revision = try await store.put("a")
            try await store.waitForSnapshots(3)
            try await store.wait(for: "the write") { $0.snapshotRevision == revision }
            #expect(store.report.metrics(now: 0).contains("\nkeelson_backup_age_seconds 0\n"))
        }
        let store = DirectoryStore(location)
        let before = try store.scheduledSnapshots()
        #expect(try disk.list(location).count == 4 && before.count == 2)

        // The same flags on an emptied directory give the same cluster ID.
        try disk.removeDirectory(folder / "data")
        try await BackedUpStore(folder / "data", to: location, everySecond).run {
            try await $0.waitForSnapshots(3)
        }
        #expect(try store.scheduledSnapshots().starts(with: before))
        let all = try Timeline.all(in: store)
        #expect(all.map(\.snapshots.count) == [2, 2])
        let error = #expect(throws: ArchiveError.self) {
            try Timeline.choose(from: all, cluster: nil, target: .newest, location: location)
        }
        #expect(error?.description.contains("choose one with --from-cluster") == true)
    }

    @Test func `a restart keeps the schedule, unless the key has changed`() async throws {
        try await BackedUpStore(folder / "data", to: location).run { try await $0.waitForSnapshots() }
        try await BackedUpStore(folder / "data", to: location).run { store in
            try await store.wait(for: "a listing") { $0.snapshotMilliseconds != nil }
        }
        #expect(try DirectoryStore(location).scheduledSnapshots().count == 1)
        try PosixDisk().open(folder / "key", .new).write(Bytes(repeating: 1, count: 32), at: 0)
        try await BackedUpStore(folder / "data", to: location, { $0.keyFile = folder / "key" })
            .run { try await $0.waitForSnapshots() }
        #expect(try Timeline.all(in: DirectoryStore(location)).map(\.snapshots.count) == [2])
    }

    @Test func `a snapshot that is damaged when read back is a failure and does not stay`()
        async throws
    {
        let open: BackupService.StoreOpener = { [location] _ in
            FaultyStore(location, onRead: { $0[$0.count - 1] ^= 1 })
        }
        try await BackedUpStore(folder / "data", to: location, open: open).run { store in
            try await store.wait(for: "a failure") { $0.problems[.snapshot] != nil }
            #expect(store.report.problems[.snapshot]?.contains("checksum") == true)
        }
        #expect(try PosixDisk().list(location).isEmpty)
    }

    @Test func `a directory that cannot be made stops the start`() async throws {
        try PosixDisk().open(folder / "made", .new).close()
        await #expect(throws: ArchiveError.self) {
            try await BackedUpStore(folder / "data", to: location)
        }
    }
}
