import Dispatch
import Environment
import EtcdAPI
import EtcdClient
import Logging
import Primitives
import Storage
import StoreModel
import Synchronization
import Testing

@testable import EtcdServer

/// What an operator is told who adds members.
@Suite struct `Adding members` {
    // The answer left before the entry was written: after a crash there was no second member.
    @Test(.timeLimit(.minutes(15)))
    func `the second member is added for good when its operator is told`() async throws {
        try await withFolder { folder in
            let watch = SyncWatch()
            var settings = StoreSettings.embedded(dataDirectory: folder, segmentBytes: 1 << 20)
            settings.listenClientURLs = [ServerURL(host: "127.0.0.1", port: 0)]
            let node = StoreNode(settings: settings, disk: WatchedDisk(watch), log: .quiet) {
                Issue.record("the node ended: \($0)")
            }
            try await node.start()
            try await withClient(node.clientPorts) { client in
                // Until then the member has something to write about itself.
                while try await client.members().body[0].attributes.clientURLs.isEmpty {}
                watch.begin()
                let url = "http://127.0.0.1:\(try freePorts(1)[0])"
                _ = try await client.addMember(peerURLs: [url], isLearner: false)
                watch.answered.signal()
            }
            await node.stop()
            #expect(!watch.wasAnsweredBefore)
        }
    }
}

/// Finds out whether an answer comes before the log is synced.
private final class SyncWatch: Sendable {
    private struct State {
        var isWatching = false
        var wasAnsweredBefore = false
    }

    /// To be signalled once the answer is there.
    let answered = DispatchSemaphore(value: 0)
    private let state = Mutex(State())

    var wasAnsweredBefore: Bool { state.withLock { $0.wasAnsweredBefore } }

    /// The next sync gives the answer time to come.
    func begin() { state.withLock { $0.isWatching = true } }

    func syncBegins() {
        let isWatching = state.withLock { state -> Bool in
            defer { state.isWatching = false }
            return state.isWatching
        }
        guard isWatching, answered.wait(timeout: .now() + .seconds(1)) == .success else { return }
        state.withLock { $0.wasAnsweredBefore = true }
    }
}

/// A disk that tells when the log is about to be synced.
private final class WatchedDisk: Disk {
    private let disk = PosixDisk()
    private let watch: SyncWatch

    init(_ watch: SyncWatch) {
        self.watch = watch
    }

    func open(_ path: String, _ mode: OpenMode) throws(DiskError) -> any DiskFile {
        let file = try disk.open(path, mode)
        return path.contains("/member/log/") ? WatchedFile(file, watch) : file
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

private final class WatchedFile: DiskFile {
    private let file: any DiskFile
    private let watch: SyncWatch

    init(_ file: any DiskFile, _ watch: SyncWatch) {
        self.file = file
        self.watch = watch
    }

    var path: String { file.path }

    func sync() throws(DiskError) {
        watch.syncBegins()
        try file.sync()
    }

    func size() throws(DiskError) -> Int { try file.size() }
    func read(at offset: Int, count: Int) throws(DiskError) -> Bytes {
        try file.read(at: offset, count: count)
    }
    func write(_ bytes: Bytes, at offset: Int) throws(DiskError) {
        try file.write(bytes, at: offset)
    }
    func preallocate(size: Int) throws(DiskError) { try file.preallocate(size: size) }
    func truncate(to size: Int) throws(DiskError) { try file.truncate(to: size) }
    func lock() throws(DiskError) { try file.lock() }
    func close() { file.close() }
}
