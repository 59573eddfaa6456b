import Backups
import Environment
import Logging
import Primitives
import Storage
import StoreModel
import Testing

@testable import EtcdServer

/// A member that makes backups by itself.
@Suite struct `Backups by the clock` {
    let folder = TestFolder()

    private func settings() -> StoreSettings {
        var settings = StoreSettings.embedded(
            dataDirectory: folder / "data", segmentBytes: 1 << 20)
        settings.backups.folder = folder / "made/here"
        settings.backups.intervalNanoseconds = 1_000_000_000
        settings.backups.count = 2
        return settings
    }

    @Test(.timeLimit(.minutes(15)))
    func `a member makes backups, keeps the newest and leaves other files alone`() async throws {
        let disk = PosixDisk()
        try disk.createDirectory(folder / "made/here")
        try disk.open(folder / "made/here/notes", .new).close()
        let left = folder / "made/here/default-2026-01-01T00-00-00Z.snapshot.part"
        try disk.open(left, .new).close()
        let (lines, log) = BackupLog.make()
        func node(_ settings: StoreSettings) -> StoreNode {
            StoreNode(settings: settings, disk: disk, log: log) {
                Issue.record("the node ended: \($0)")
            }
        }
        // Before the first backup, which does not wait for a slow disk's first write.
        var withoutBackups = settings()
        withoutBackups.backups.folder = ""
        let writer = node(withoutBackups)
        try await writer.start()
        _ = try await writer.client.transaction(
            TransactionRequest(success: [.put(PutRequest(key: [1], value: [2]))]))
        await writer.stop()
        let keeper = node(settings())
        try await keeper.start()
        var made = 0
        for await line in lines where line == "made backup" {
            made += 1
            if made == 4 { break }
        }
        await keeper.stop()
        let names = try disk.list(folder / "made/here")
        #expect(names.count == 3 && names.contains("notes"), "\(names)")
        for name in names where name != "notes" {
            let image = try BackupImage(folder / "made/here/\(name)")
            #expect(image.keyCount == 1)
        }
    }

    // Each attempt left one more, and later they were kept in the place of good ones.
    @Test(.timeLimit(.minutes(15)))
    func `a backup that is damaged when it is read back does not stay`() async throws {
        let (lines, log) = BackupLog.make()
        let node = StoreNode(settings: settings(), disk: DamagingDisk(), log: log) {
            Issue.record("the node ended: \($0)")
        }
        try await node.start()
        for await line in lines {
            if line == "backup failed" { break }
        }
        await node.stop()
        #expect(try PosixDisk().list(folder / "made/here").isEmpty)
    }

    @Test func `a folder that cannot be made is told at the start`() async throws {
        try PosixDisk().open(folder / "made", .new).close()
        let (_, log) = BackupLog.make()
        let node = StoreNode(settings: settings(), disk: PosixDisk(), log: log) { _ in }
        await #expect(throws: StartError.self) { try await node.start() }
    }
}

/// A disk on which a bit of each backup is flipped before somebody reads it.
private final class DamagingDisk: Disk {
    private let disk = PosixDisk()

    func open(_ path: String, _ mode: OpenMode) throws(DiskError) -> any DiskFile {
        if mode == .reading, path.hasSuffix(".snapshot") {
            let file = try disk.open(path, .existing)
            defer { file.close() }
            let byte = try file.read(at: 130, count: 1)
            try file.write([byte[0] ^ 1], at: 130)
        }
        return try disk.open(path, mode)
    }

    func createDirectory(_ path: String) throws(DiskError) { try disk.createDirectory(path) }
    func list(_ path: String) throws(DiskError) -> [String] { try disk.list(path) }
    func exists(_ path: String) -> Bool { disk.exists(path) }
    func remove(_ path: String) throws(DiskError) { try disk.remove(path) }
    func removeDirectory(_ path: String) throws(DiskError) { try disk.removeDirectory(path) }
    func syncDirectory(_ path: String) throws(DiskError) { try disk.syncDirectory(path) }
    func rename(_ path: String, to newPath: String) throws(DiskError) {
        try disk.rename(path, to: newPath)
    }
}

/// Tells what a node logs.
private struct BackupLog: LogHandler {
    private let said: AsyncStream<String>.Continuation
    var metadata: Logger.Metadata = [:]
    var logLevel = Logger.Level.info

    static func make() -> (AsyncStream<String>, Logger) {
        let (lines, said) = AsyncStream<String>.makeStream()
        return (lines, Logger(label: "test") { _ in BackupLog(said: said) })
    }

    subscript(metadataKey key: String) -> Logger.Metadata.Value? {
        get { metadata[key] }
        set { metadata[key] = newValue }
    }

    func log(event: LogEvent) { said.yield("\(event.message)") }
}
