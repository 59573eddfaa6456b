import BackupArchive
import Environment
import EtcdServer
import Logging
import Primitives
import Storage
import StoreModel
import Synchronization
import Testing

@testable import BackupScheduling

/// An embedded member with its backup service.
final class BackedUpStore: Sendable {
    let node: StoreNode
    let service: BackupService

    init(
        _ data: String, to location: String, open: BackupService.StoreOpener? = nil,
        _ change: (inout BackupSettings) -> Void = { _ in }
    ) async throws {
        var settings = StoreSettings.embedded(dataDirectory: data, segmentBytes: 1 << 20)
        settings.backups.location = location
        settings.backups.segmentNanoseconds = 20_000_000
        change(&settings.backups)
        let log = Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }
        service = try #require(try BackupService(settings, log: log, openStore: open))
        node = StoreNode(settings: settings, disk: PosixDisk(), log: log) {
            Issue.record("the node ended: \($0)")
        }
        try await node.start()
        try service.start(node, publishes: false)
    }

    /// Runs `body`, and stops the member whatever happens.
    func run(_ body: (BackedUpStore) async throws -> Void) async {
        do {
            try await body(self)
        } catch {
            Issue.record(error)
        }
        service.stop(graceSeconds: 120)
        await node.stop()
    }

    @discardableResult
    func put(_ key: String, _ value: String = "v") async throws -> Revision {
        let put = PutRequest(key: Bytes(key.utf8), value: Bytes(value.utf8))
        return try await node.client.transaction(TransactionRequest(success: [.put(put)])).revision
    }

    var report: BackupReport { service.report.withLock { $0 } }

    func wait(for what: String, _ condition: (BackupReport) throws -> Bool) async throws {
        let deadline = ContinuousClock.now + .seconds(120)
        while try !condition(report) {
            try #require(ContinuousClock.now < deadline, "no \(what): \(report)")
            try await Task.sleep(for: .milliseconds(10))
        }
    }

    func waitForSnapshots(_ count: Int = 1) async throws {
        try await wait(for: "snapshot") { $0.notices["BackupCompleted"]?.count ?? 0 >= count }
    }

    func waitForArchive(through revision: Revision) async throws {
        try await wait(for: "segment") { $0.archivedRevision >= revision }
    }
}

/// A directory with faults.
final class FaultyStore: BackupStore {
    private let store: DirectoryStore
    private let beforeCreate: (String) throws -> Void
    private let onRead: (inout Bytes) -> Void

    init(
        _ path: String, beforeCreate: @escaping (String) throws -> Void = { _ in },
        onRead: @escaping (inout Bytes) -> Void = { _ in }
    ) {
        store = DirectoryStore(path)
        self.beforeCreate = beforeCreate
        self.onRead = onRead
    }

    var localDisk: (any Disk)? { store.localDisk }
    func path(of name: String) -> String { store.path(of: name) }
    func size(of name: String) throws -> Int? { try store.size(of: name) }
    func remove(_ names: [String]) throws { try store.remove(names) }

    func list(_ directory: String, after: String?) throws -> [StoredFile] {
        try store.list(directory, after: after)
    }

    func read(_ name: String, count: Int?, to output: @escaping (Bytes) throws -> Void) throws {
        try store.read(name, count: count) { [onRead] in
            var piece = $0
            onRead(&piece)
            try output(piece)
        }
    }

    func create(_ name: String, replaces: Bool) throws -> any BackupSink {
        try beforeCreate(name)
        return try store.create(name, replaces: replaces)
    }
}
