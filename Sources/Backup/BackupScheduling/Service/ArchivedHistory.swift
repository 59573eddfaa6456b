package import BackupArchive
internal import BackupPlan
internal import Dispatch
internal import Glibc
internal import HostSystem
package import Logging
internal import Messages
package import ObjectHistory
package import Primitives
package import ResourceModel
package import StoreModel
internal import Synchronization

/// Where a cluster's backup is.
struct ArchiveAccess: Sendable, Equatable {
    var location: String
    var cluster: String
    var resolved: ResolvedBackupPolicy
    /// Another server archives the changes, perhaps on a disk of its own.
    var mayLackSegments: Bool = false
    /// The clusters that it was restored from. Their snapshots can be read too.
    var ancestors: [String] = []

    /// The policy's status changes often, and does not matter here.
    static func == (left: Self, right: Self) -> Bool {
        (left.location, left.cluster) == (right.location, right.cluster)
            && (left.resolved.keys, left.resolved.secret)
                == (right.resolved.keys, right.resolved.secret)
    }

    func open() throws -> any BackupStore {
        try openBackupStore(
            location, isPersistent: true, secret: resolved.secret,
            s3: { try resolved.s3Configuration() })
    }
}

/// Serves the history API from the backup that the cluster's policy names.
package final class ArchivedHistory: HistoryArchive {
    /// Decrypts a value that is encrypted at rest.
    package typealias Decryption = @Sendable (_ value: Bytes, _ key: Bytes) throws -> Bytes

    private typealias Start = (
        access: ArchiveAccess, asked: ContinuousClock.Instant,
        result: Result<DatedRevision?, APIFailure>
    )

    private struct Open {
        var access: ArchiveAccess
        var reader: ArchiveReader
        var used: ContinuousClock.Instant = .now
    }

    /// After so long without a request, the cache and the unpacked snapshot are released.
    private static let idleSeconds: Int = 120

    private let currentAccess: @Sendable () async -> ArchiveAccess?
    private let service: @Sendable () async -> BackupService?
    private let supervisor: BackupSupervisor?
    private let decrypt: Decryption
    private let log: Logger
    private let queue: DispatchQueue = DispatchQueue(label: "keelson.history")
    /// Locked only on `queue`.
    private let open: Mutex<Open?> = Mutex(nil)
    private let start: Mutex<Start?> = Mutex(nil)

    package init(_ supervisor: BackupSupervisor, log: Logger, decrypt: @escaping Decryption) {
        (self.log, self.decrypt) = (log, decrypt)
        self.supervisor = supervisor
        currentAccess = { await supervisor.archiveAccess() }
        service = { await supervisor.service }
    }

    /// For a command that reads a location itself.
    package init(
        location: String, cluster: String, keys: BackupKeys, log: Logger,
        decrypt: @escaping Decryption, service: @escaping @Sendable () -> BackupService? = { nil }
    ) throws {
        self.service = service
        supervisor = nil
        let policy = BackupPolicy(location: location, isContinuous: true)
        var resolved: ResolvedBackupPolicy = try ResolvedBackupPolicy(policy, secret: nil)
        resolved.keys = keys
        (self.log, self.decrypt) = (log, decrypt)
        currentAccess = { [resolved] in
            ArchiveAccess(location: location, cluster: cluster, resolved: resolved)
        }
    }

    /// Every response needs it, so it is cached and does not wait behind a replay.
    package func oldest() async throws(APIFailure) -> DatedRevision? {
        guard let access = await currentAccess(),
            access.resolved.policy.settings.isContinuous, !access.mayLackSegments
        else { return nil }
        // The client may go on to name the newest revision to a command that reads the location.
        await service()?.needsFlush.store(true, ordering: .relaxed)
        if let known = start.withLock({ $0 }), known.access == access,
            .now - known.asked < .seconds(30), known.result != .success(nil)
        {
            return try known.result.get()
        }
        let result: Result<DatedRevision?, APIFailure> = await perform(on: .global()) {
            try access.open().scheduledSnapshots().first { $0.cluster == access.cluster }
                .map { DatedRevision($0.revision, milliseconds: $0.milliseconds) }
        }
        start.withLock { $0 = (access, .now, result) }
        return try result.get()
    }

    package func revision(at milliseconds: Int64) async throws(APIFailure) -> Revision {
        try await read { try $0.revision(at: milliseconds) }
    }

    package func state(atOrBefore moment: Moment) async throws(APIFailure) -> DatedRevision? {
        guard await currentAccess() != nil else { return nil }
        return try await read { try $0.state(atOrBefore: moment) }
    }

    package func keyValues(_ selection: KeySelection, at revision: Revision)
        async throws(APIFailure) -> [KeyValue]
    {
        try await read { [decrypt] in
            var found: [KeyValue] = try $0.keyValues(selection, at: revision)
            for index in found.indices {
                found[index].value = try decrypt(found[index].value, found[index].key)
            }
            return found
        }
    }

    package func changes(_ selection: KeySelection, in revisions: ClosedRange<Revision>, limit: Int)
        async throws(APIFailure) -> ChangePage
    {
        try await read { [decrypt] in
            var page: ChangePage = try $0.changes(selection, in: revisions, limit: limit)
            for index in page.events.indices {
                let stored: KeyValue = page.events[index].event.keyValue
                // A change whose key has been retired is listed without its manager.
                page.events[index].event.keyValue.value =
                    (try? decrypt(stored.value, stored.key)) ?? []
                guard let previous = page.events[index].event.previous else { continue }
                page.events[index].event.previous?.value =
                    (try? decrypt(previous.value, previous.key)) ?? []
            }
            return page
        }
    }

    package func backups(_ request: JSON?) async throws(APIFailure) -> JSON {
        guard let service = await service() else {
            throw APIFailure(
                424, .unknown, "the cluster takes no backups: see keelson backup status")
        }
        do {
            if let list = try await supervisor?.relay(request.map(KeelsonV1.SnapshotRequest.init)) {
                return list.json
            }
            guard request.map(KeelsonV1.SnapshotRequest.init)?.recoveryFile != true else {
                guard let supervisor else {
                    throw BackupError(
                        description:
                            "only a Keelson cluster has a recovery file: for a recorder, keep its location and key"
                    )
                }
                return KeelsonV1.SnapshotList(
                    recoveryFile: try await supervisor.issueRecoveryFile()
                ).json
            }
            var list = KeelsonV1.SnapshotList(
                try await runBlocking { try service.respond(to: request) })
            if request == nil { list.recoveryNote = try await supervisor?.recoveryNote() }
            list.server = await supervisor?.nameAmongServers
            return list.json
        } catch {
            throw error as? APIFailure ?? APIFailure(424, .unknown, "\(error)")
        }
    }

    package func relay(
        _ method: String, _ target: String, headers: [(name: String, value: String)], body: Bytes
    ) async throws(APIFailure) -> Bytes? {
        do {
            return try await supervisor?.relay(method, target, headers: headers, body: body)
        } catch {
            if let failure = error as? APIFailure { throw failure }
            return nil
        }
    }

    private func read<Value: Sendable>(_ work: @escaping @Sendable (ArchiveReader) throws -> Value)
        async throws(APIFailure) -> Value
    {
        guard let access = await currentAccess() else {
            throw .expired("the cluster has no backup")
        }
        defer {
            queue.asyncAfter(deadline: .now() + .seconds(Self.idleSeconds + 1)) { [self] in
                open.withLock {
                    if let used = $0?.used, .now - used >= .seconds(Self.idleSeconds) { $0 = nil }
                }
            }
        }
        return try await perform(on: queue) { [self] in
            try open.withLock { open in
                if open?.access != access {
                    open = Open(access: access, reader: try reader(access))
                }
                open?.used = .now
                guard let reader = open?.reader else { throw APIFailure.pageNotFound }
                return try reader.relistingAfterRetention(work)
            }
        }.get()
    }

    private func reader(_ access: ArchiveAccess) throws -> sending ArchiveReader {
        ArchiveReader(
            try access.open(), cluster: access.cluster, ancestors: access.ancestors,
            keys: access.resolved.keys
        ) {
            [log] error in
            log.critical("failed to read a scratch file", metadata: ["reason": "\(error)"])
            exit(1)
        }
    }

    private func perform<Value: Sendable>(
        on queue: DispatchQueue, _ work: @escaping @Sendable () throws -> Value
    ) async -> Result<Value, APIFailure> {
        let result: Result<Value, any Error> = await runBlocking(on: queue) {
            Result(catching: work)
        }
        return result.mapError { error in
            if let failure = error as? APIFailure { return failure }
            log.warning("failed to read history from the backup", metadata: ["reason": "\(error)"])
            // Not a 5xx: the server is well, and clients would retry or leave it.
            return APIFailure(424, .unknown, "the backup cannot be read; the server's log says why")
        }
    }
}
