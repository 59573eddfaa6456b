package import Environment
internal import EtcdAPI
package import EtcdClient
internal import EtcdServer
internal import MVCC
internal import Primitives
internal import Raft
internal import Storage
internal import StoreModel
internal import Synchronization
internal import Wire

/// Moves one member from etcd to Keelson: it copies the member while etcd runs, follows its log
/// until it stops, and waits for the store to serve. It can be killed and repeated at any point.
package final class EtcdMigration {
    private static let attemptsMax: Int = 4
    private static let pollInterval: Duration = .milliseconds(20)
    /// How long a store that has begun to start may take to answer.
    static let startTime: Duration = .seconds(120)
    static let probe = RangeRequest(KeyRange(key: [0]), isCountOnly: true)

    /// Is told each step, as a sentence.
    package var report: (String) -> Void = { _ in }
    /// Is called with a directory that has the complete member, before a store can see it.
    package var prepareFiles: (String) throws -> Void = { _ in }
    /// Stops etcd and starts the store; nil if the operator does that.
    package var service: (any EtcdService)?
    package var dropsVersion2Data: Bool = false

    let disk = PosixDisk()
    let source: EtcdDirectory
    let target: MigrationDirectory
    let targetPath: String
    let client: RemoteClient
    /// Those of `client`.
    let settings: RemoteSettings
    var endpoint: EtcdEndpoint { settings.endpoints[0] }
    let onFault: @Sendable (BackendError) -> Never
    /// The copies that have failed since the last one was ready.
    private var failures: Int = 0
    private var hasStoppedEtcd: Bool = false

    /// - Parameter client: reaches this member, first under etcd and then under Keelson.
    package init(
        from directory: String, logDirectory: String?, to dataDirectory: String,
        client: RemoteClient, settings: RemoteSettings,
        onFault: @escaping @Sendable (BackendError) -> Never
    ) throws {
        source = try EtcdDirectory(directory, logPath: logDirectory, disk: disk)
        try source.refuseInside(dataDirectory)
        target = MigrationDirectory(dataDirectory, disk: disk)
        targetPath = dataDirectory
        self.client = client
        self.settings = settings
        self.onFault = onFault
    }

    /// If it fails after it has stopped etcd, it starts etcd again, unless the store may have taken writes.
    package func run() async throws {
        do {
            try await migrate()
        } catch {
            guard hasStoppedEtcd, let service, !target.hasKnownLeader else { throw error }
            report("The move has failed, so etcd is started again.")
            try await returnToUnchangedEtcd(service)
            throw error
        }
    }

    private func migrate() async throws {
        try refuseMissingStore()
        if target.isInUse {
            guard try source.holdIfStopped(), let record = try target.record(),
                try record.fingerprint
                    == MigrationRecord.fingerprint(of: source.databasePath, disk: disk)
            else {
                throw EtcdFileError(
                    "\(targetPath) has a member that does not continue from \(source.path): move it away first"
                )
            }
            source.release()
            report(
                "The member has moved already. Waiting for the store on \(targetPath) to answer.")
            if service?.isPrepared == true { try await service?.startStore() }
            return try await awaitStore(record, from: Revision(record.comparedRevision))
        }
        // With a service, etcd's settings are saved before its endpoint is asked. So a member that has lost
        // its cluster can be stopped, and moved from its directory.
        if service == nil, try !source.holdIfStopped(), try target.record() == nil {
            report("Connecting to etcd.")
            _ = try await checkEndpoint()
        }
        try checkVersion2Data()
        try target.open()
        try await service?.prepare()
        while true {
            try await refuseOtherDirectory()
            let wasStopped: Bool = try source.holdIfStopped()
            let isResumed: Bool = try target.record() != nil
            do {
                let (record, revision): (MigrationRecord, Revision) = try await move(
                    resuming: isResumed)
                if try await awaitStart(record) {
                    return try await awaitStore(record, from: revision)
                }
                report("etcd has started again, so the copy follows it.")
                try target.open()
            } catch let problem as StaleCopy {
                failures += 1
                guard failures < Self.attemptsMax, !wasStopped || isResumed else {
                    throw EtcdFileError(
                        "\(problem). etcd's directory is unchanged: "
                            + (wasStopped ? "start etcd, and " : "")
                            + "run this command again")
                }
                report("Not ready: \(problem), so the copy is made again.")
                try target.discard()
            }
        }
    }

    private func move(resuming isResumed: Bool) async throws -> (MigrationRecord, Revision) {
        let replica: EtcdReplica
        if isResumed, let record = try target.record() {
            replica = try EtcdReplica(
                record, backend: target.backends(onFault: onFault).open(), source: source)
        } else {
            replica = try await source.holdIfStopped() ? copyStopped() : copyRunning()
            try replica.commit()
            try target.write(replica.record)
        }
        try checkSpace()
        if try !source.holdIfStopped() { try replica.follow() }
        try await checkOtherMembers(of: replica)
        if try !source.holdIfStopped() {
            try replica.follow()
            failures = 0
            report(
                "Ready at revision \(replica.store.revision)."
                    + (service == nil
                        ? " When all members are, stop etcd and start the store." : ""))
            if service != nil { try await awaitOtherCommands(following: replica) }
        }
        if let service {
            report("Stopping etcd.")
            hasStoppedEtcd = true
            try await service.stopEtcd()
        }
        if try !source.holdIfStopped() {
            repeat {
                try replica.follow()
                try await Task.sleep(for: Self.pollInterval)
            } while try !source.holdIfStopped()
        }
        let database: EtcdDatabase = try source.database(
            after: Revision(replica.record.comparedRevision))
        try replica.follow(stoppedAt: LogIndex(database.consistentIndex))
        try replica.compare(with: database)
        let (base, entries, hardState): (EntryID, [Entry], HardState) = try replica.translatedLog()
        try replica.commit()
        var record: MigrationRecord = replica.record
        record.database = source.databasePath
        record.fingerprint = try MigrationRecord.fingerprint(of: source.databasePath, disk: disk)
        let (revision, members): (Revision, [(PeerID, MemberAttributes)]) = (
            replica.store.revision, replica.store.roster
        )
        // The store must find the backend closed.
        replica.close()
        try target.publish(
            record, members: members, base: base, entries: entries, hardState: hardState,
            prepare: prepareFiles)
        report(
            "etcd has stopped at revision \(revision). Its last changes are copied and compared.")
        return (record, revision)
    }

    private func copyRunning() async throws -> EtcdReplica {
        try target.discard()
        // An alarm refuses leases, and the copy names it.
        if try await checkEndpoint().body.errors.isEmpty { try await checkLogFollowsEndpoint() }
        // A linearizable read waits until etcd has applied the entry that made the last copy stale.
        _ = try await client.range(Self.probe, isSerializable: false)
        let status: WireStatus = try await checkEndpoint().body
        let members: [WireMember] = try await client.members().body
        report("Copying \(status.dbSizeBytes >> 20) MiB from etcd \(status.version).")
        let path: String = target.workPath + "/etcd.db"
        if disk.exists(path) { try disk.remove(path) }
        // The next attempt removes it too.
        defer { try? disk.remove(path) }
        let download = try Download(path)
        let replica: EtcdReplica
        do {
            try await client.snapshot { try download.append($0.blob) }
            let file: any DiskFile = try disk.open(path, .reading)
            defer { file.close() }
            try EtcdSnapshot.checkHash(file, path)
            replica = try copy(
                EtcdDatabase(BoltFile(file, path: path)), members: members, status: status)
            report("Comparing \(replica.store.keyCount) keys with etcd's.")
            try await replica.compare(with: client)
        } catch  where error is GRPCStatus || error is KeyValueFailure {
            throw try source.holdIfStopped() ? StaleCopy("etcd has stopped too early") : error
        }
        return replica
    }

    /// The caller compares all of the history with the database.
    private func copyStopped() throws -> EtcdReplica {
        try target.discard()
        report("Copying from the directory of the stopped etcd.")
        let whole: EtcdDatabase = try source.database()
        return try copy(whole, members: source.members(of: whole), status: nil)
    }

    /// - Parameter status: of a running etcd, from before its database was saved.
    private func copy(_ database: EtcdDatabase, members: [WireMember], status: WireStatus?) throws
        -> EtcdReplica
    {
        guard try !database.hasAlarms() else {
            throw EtcdFileError(
                "etcd has raised an alarm: remove its cause, and run `etcdctl alarm disarm` first")
        }
        // etcd 3.4 stores the index only with a change of keys. Its first entry adds a member.
        let index = LogIndex(max(1, database.consistentIndex))
        var log: EtcdLog = try source.log(from: index)
        while try log.read(isStopped: status == nil) && log.hardState.commitIndex < index {}
        // etcd may apply an entry before its own log has it.
        guard let term = log[index]?.id.term ?? database.term.map({ Term($0) }) else {
            throw StaleCopy("etcd's log does not have entry \(index), at which its database is")
        }
        guard log.memberID != .zero else {
            throw EtcdFileError("the log in \(source.logPath) is empty")
        }
        guard members.contains(where: { $0.id == log.memberID.rawValue }) else {
            throw EtcdFileError(
                "\(source.path) does not list its own member: it was removed, or etcd did not finish its first start. "
                    + "If no member has moved yet, start etcd, and run this command again. Otherwise remove this member, and add it again with an empty directory"
            )
        }
        let backend: any Backend = try target.backends(onFault: onFault).open()
        try EtcdReplica.fill(
            backend, with: database, at: EntryID(index: index, term: term), members: members)
        let record = MigrationRecord(
            clusterID: log.clusterID, memberID: log.memberID.rawValue,
            copiedIndex: max(index.rawValue, status?.appliedIndex ?? 0), comparedRevision: 0,
            compactsLastDeletions: status.map { Self.compactsLastDeletions(version: $0.version) }
                ?? false)
        return try EtcdReplica(record, backend: backend, source: source)
    }

    /// etcd 3.4.34 and 3.5.16 began to keep the deletions of a compaction's own revision.
    static func compactsLastDeletions(version: String) -> Bool {
        let numbers: [Int] = version.split { !$0.isNumber }.prefix(3).compactMap { Int($0) }
        return numbers.lexicographicallyPrecedes(
            numbers.starts(with: [3, 4]) ? [3, 4, 34] : [3, 5, 16])
    }

    /// - Returns: true when a store has taken the member, and false if etcd has started first.
    private func awaitStart(_ record: MigrationRecord) async throws -> Bool {
        // etcd may only have crashed, and the cluster may need it back.
        source.release()
        report("Waiting for a store to start on \(targetPath).")
        try await service?.startStore()
        let began: ContinuousClock.Instant = .now
        var probed: ContinuousClock.Instant = began
        while !target.isInUse {
            if let service, began.duration(to: .now) > service.startTime {
                throw EtcdFileError("the store has not started. See " + service.storeLog)
            }
            let isCurrent: Bool = try target.answerStore {
                try MigrationRecord.fingerprint(of: source.databasePath, disk: disk)
                    == record.fingerprint
            }
            guard isCurrent else { return false }
            if probed.duration(to: .now) > .seconds(1) {
                // A store takes the member before it listens, so an earlier listener is etcd.
                if await endpoint.acceptsConnections() { return target.isInUse }
                probed = .now
            }
            try await Task.sleep(for: Self.pollInterval)
        }
        return true
    }

    /// etcd would answer at the store's address and with its IDs, but changes its database first.
    private func refuseRestartedEtcd(_ record: MigrationRecord) throws {
        let fingerprint: UInt32 = try MigrationRecord.fingerprint(
            of: source.databasePath, disk: disk)
        guard fingerprint != record.fingerprint else { return }
        throw EtcdFileError(
            "etcd has started again after the store, so the copy is out of date: move \(targetPath) away, and run this command again"
        )
    }

    /// Waits until the store serves a linearizable read, which shows that it has a quorum and the leader's history.
    private func awaitStore(_ record: MigrationRecord, from revision: Revision) async throws {
        var answered: ContinuousClock.Instant = .now
        var hasReported: Bool = false
        while true {
            try refuseRestartedEtcd(record)
            guard !target.hasDiverged else {
                throw EtcdFileError(
                    "the store has stopped, because its data differs from that of the majority of the members"
                )
            }
            do {
                let status: Answered<WireStatus> = try await client.status()
                let header: WireHeader = status.header
                guard header.clusterID == record.clusterID, header.memberID == record.memberID
                else {
                    throw EtcdFileError(
                        "the endpoint is not the member that has moved, so the store was not checked"
                    )
                }
                answered = .now
                // Without a quorum the read fails, and is repeated. A learner serves only its own state.
                if status.body.leader != 0,
                    let served = try? await client.range(
                        Self.probe, isSerializable: status.body.isLearner
                    ).revision
                {
                    try refuseRestartedEtcd(record)
                    if let alarm = status.body.errors.first(where: { $0.contains("alarm") }) {
                        throw EtcdFileError(
                            "the store takes no writes: \(alarm). After an interrupted --roll-back, repeat that, or run: keelson alarm disarm"
                        )
                    }
                    guard served >= revision else {
                        throw EtcdFileError(
                            "the store serves revision \(served), although etcd had reached \(revision)"
                        )
                    }
                    return report(
                        "The store serves at revision \(served). \(source.path) is unchanged.")
                }
                if !hasReported {
                    report("The store is running, and waits for a majority of the members.")
                }
                hasReported = true
            } catch let status as GRPCStatus {
                let listens: Bool = await endpoint.acceptsConnections()
                // A login needs a majority.
                if listens, settings.login != nil, !target.hasKnownLeader {
                    answered = .now
                    if !exchange(&hasReported, with: true) {
                        report("The store is running, and waits for a majority of the members.")
                    }
                }
                // A store that keeps exiting under its service will not answer later either.
                let timeout: Duration =
                    listens ? Self.startTime : service?.startTime ?? Self.startTime
                guard answered.duration(to: .now) < timeout else {
                    throw EtcdFileError(
                        "the store has started, but does not answer: \(status.message). See \(service?.storeLog ?? "its log")"
                    )
                }
            }
            try await Task.sleep(for: .milliseconds(200))
        }
    }
}

/// A file that the client's thread writes.
final class Download: Sendable {
    private let state: Mutex<(file: any DiskFile, size: Int)>

    init(_ path: String) throws {
        state = Mutex((try PosixDisk().open(path, .new), 0))
    }

    func append(_ bytes: Bytes) throws {
        try state.withLock {
            try $0.file.write(bytes, at: $0.size)
            $0.size += bytes.count
        }
    }
}
