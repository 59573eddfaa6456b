internal import APIClient
package import BackupArchive
package import BackupScheduling
internal import Environment
internal import EtcdAPI
package import EtcdClient
package import EtcdServer
internal import Glibc
internal import HostSystem
package import Logging
internal import Objects
package import Primitives
internal import ResourceModel
internal import Storage
internal import StoreModel
package import Synchronization

/// `keelson backup run`: writes another cluster's changes to a backup location
/// (docs/guides/RECORDING.md).
package final class Recorder: Sendable {
    package enum Source: Sendable {
        case api(RecordedAPI)
        case etcd(RemoteSettings)
    }

    private let source: Source
    private let name: String
    private let settings: StoreSettings
    package let keys: BackupKeys
    private let mirrored: Mutex<Mirror?> = Mutex(nil)
    private let backsUpVolumes: Bool
    private let log: Logger
    private let running: Mutex<(service: BackupService, status: RecordingStatus)?> = Mutex(nil)
    private let watching: Mutex<ClusterWatch?> = Mutex(nil)

    /// - Parameters:
    ///   - name: of the source, for people.
    ///   - settings: only its name and its backups count.
    package init(
        _ source: Source, called name: String, settings: StoreSettings,
        backsUpVolumes: Bool = false, log: Logger
    ) throws {
        self.backsUpVolumes = backsUpVolumes
        var keyless: StoreSettings = settings
        keyless.backups.keyFile = ""
        // Once: the file may be a pipe.
        keys = try BackupKeys(
            file: settings.backups.keyFile.isEmpty ? nil : settings.backups.keyFile)
        (self.source, self.name, self.settings, self.log) = (source, name, keyless, log)
        _ = try service()
    }

    package var scope: RecordingScope? { if case .api(let api) = source { api.scope } else { nil } }

    package var isEncrypted: Bool { !keys.isEmpty }

    /// Its status, and the last revision that it has seen; nil unless it is recording an API.
    package var progress: (status: RecordingStatus, revision: Revision)? {
        guard let status = running.withLock({ $0?.status }), let mirror = mirrored.withLock({ $0 })
        else { return nil }
        return (status, mirror.state().revision)
    }

    /// Set before `run` by an installed recorder, whose backups then have records.
    package let contents = Mutex<BackupService.Contents?>(nil)

    package var backups: BackupService? { running.withLock { $0?.service } }

    package var metrics: String {
        guard let (service, status) = running.withLock({ $0 }) else {
            return "# TYPE keelson_backup_active gauge\nkeelson_backup_active 0\n"
        }
        let gauges: [(name: String, help: String, value: Int)] = [
            (
                "unreadable_resources", "Resources that cannot be listed or watched.",
                status.faults.count
            ),
            (
                "open_gaps", "Gaps of the recording that still last.",
                status.gaps.count { $0.to == nil }
            ),
        ]
        return gauges.reduce(service.metrics) { text, gauge in
            let name: String = "keelson_backup_" + gauge.name
            return text
                + "# HELP \(name) \(gauge.help)\n# TYPE \(name) gauge\n\(name) \(gauge.value)\n"
        }
    }

    private func service() throws -> BackupService {
        let service = try BackupService(
            recording: settings.backups, keys: keys, member: settings.name, log: log)
        service.cluster.withLock { $0.contents = contents.withLock { $0 } }
        return service
    }

    /// Records until the task is cancelled, or takes one backup.
    /// - Returns: the last status.
    @discardableResult
    package func run() async throws -> RecordingStatus {
        defer { running.withLock { $0 = nil } }
        switch source {
        case .api(let api): return try await record(api)
        case .etcd(let remote):
            let client: RemoteClient = RemoteClient(remote)
            do {
                let id: UInt64 = try await client.status().header.clusterID
                let status: RecordingStatus = try await claim("etcd \(id)") { run in
                    let witness: KeyValue? = try await runBlocking {
                        try self.timeline(of: run).flatMap(self.newestImage).flatMap(
                            EtcdSource.lastWrite)
                    }
                    let source: EtcdSource = EtcdSource(
                        client, identity: run.status.cluster, witness: witness
                    ) { [log] since in
                        log.warning(
                            "etcd was restored to an earlier revision; starting a new timeline")
                        run.coverage.value.withLock {
                            $0.lose("", since: since)
                            $0.regain("", at: BackupService.now)
                        }
                    }
                    if let end = run.earlierEnd {
                        // The revisions since are all there, but are dated as they are read.
                        run.coverage.value.withLock {
                            $0.lose("", since: end)
                            $0.regain("", at: BackupService.now)
                        }
                    }
                    return try await archive(source, run)
                }
                await client.close()
                return status
            } catch {
                await client.close()
                throw error
            }
        }
    }

    /// To be called before `run` is cancelled, so that the recording covers the time until then.
    package func prepareToStop() async { await watching.withLock { $0 }?.confirmCoverage() }

    private struct Run: Sendable {
        let files: StatusFiles
        var status: RecordingStatus
        let coverage: SharedCoverage = SharedCoverage()
        var earlierEnd: Int64?
    }

    /// Runs `body` as the only recorder of a cluster in the location: the segments of two would
    /// contradict each other.
    private func claim(_ cluster: String, _ body: (Run) async throws -> RecordingStatus)
        async throws -> RecordingStatus
    {
        var digest: Digest = Digest()
        digest.update(Bytes(cluster.utf8))
        let id: String = String(digest.text.prefix(12))
        let location: String = settings.backups.location
        let taken: ArchiveError = .failed(
            "another recorder is writing this cluster to \(location): stop it, or give both --leader-elect"
        )
        var lock: (any DiskFile)?
        defer { lock?.close() }
        var earlier: RecordingStatus?
        if isBucketLocation(location) {
            earlier = try await status(of: id)
            // A bucket has no locks: one that was killed is told from one that runs by its silence.
            while let known = earlier, known.isRunning(now: BackupService.now) {
                try await Task.sleep(for: .seconds(1))
                earlier = try await status(of: id)
                guard earlier?.isStopped == true || earlier == known else { throw taken }
            }
        } else {
            try PosixDisk().createDirectory("\(location)/\(RecordingStatus.directory)")
            do {
                lock = try PosixDisk().openLocked(
                    "\(location)/\(RecordingStatus.directory)/\(id).lock")
            } catch {
                guard case .locked = error else { throw error }
                throw taken
            }
            earlier = try await status(of: id)
        }
        let files: StatusFiles = try await runBlocking {
            try StatusFiles.of(id, in: try self.openStore())
        }
        var run: Run = Run(files: files, status: RecordingStatus(cluster: earlier?.cluster ?? id))
        (run.status.source, run.status.isContinuous) = (name, settings.backups.isContinuous)
        run.status.backsUpVolumes = backsUpVolumes
        run.status.completeMilliseconds = earlier?.completeMilliseconds
        if let earlier { run.earlierEnd = run.coverage.value.withLock { $0.resume(earlier) } }
        return try await body(run)
    }

    /// For small requests, which give up early: until one fails, nothing names a stalled bucket.
    private func openStore() throws -> any BackupStore {
        try openBackupStore(settings.backups.location, isPersistent: true)
    }

    private func status(of id: String) async throws -> RecordingStatus? {
        try await runBlocking { [self] in
            do {
                let store: any BackupStore = try openStore()
                return try StatusFiles.of(id, in: store).newest(in: store, keys: keys)
            } catch let error as SnapshotError {
                log.warning("the earlier gaps are lost", metadata: ["reason": "\(error)"])
                return nil
            }
        }
    }

    private func record(_ given: RecordedAPI) async throws -> RecordingStatus {
        let discovery: RecordedAPI.Discovery = try await runBlocking(given.discover)
        var scope: RecordingScope = given.scope
        try scope.check(against: discovery.resources)
        do throws(APIFailure) {
            scope.clusterUID =
                try await Resource(
                    ObjectClient(given.transport, manager: "").call(
                        APIRequest("GET", "/api/v1/namespaces/kube-system"))
                ).uid
        } catch {
            guard error.code == 403 else { throw error }
        }
        let api: RecordedAPI = RecordedAPI(
            given.transport, metadata: given.metadata, scope: scope, discover: given.discover)
        return try await claim(scope.clusterUID.isEmpty ? name : scope.clusterUID) { run in
            let mirror: Mirror = try await runBlocking { try self.mirror(of: run, api.scope) }
            let watch: ClusterWatch = ClusterWatch(
                api, into: mirror, run.coverage, isContinuous: settings.backups.isContinuous,
                log: log)
            watching.withLock { $0 = watch }
            mirrored.withLock { $0 = mirror }
            defer {
                watching.withLock { $0 = nil }
                mirrored.withLock { $0 = nil }
            }
            if let end = run.earlierEnd {
                watch.cover {
                    for name in [""] + mirror.positions.keys { $0.lose(name, since: end) }
                }
            }
            let (listed, didList): (AsyncStream<Void>, AsyncStream<Void>.Continuation) =
                AsyncStream.makeStream()
            return try await withThrowingTaskGroup(of: RecordingStatus?.self) { group in
                group.addTask {
                    try await watch.run(discovery) { didList.finish() }
                    return nil
                }
                group.addTask {
                    for await _ in listed {}
                    try Task.checkCancellation()
                    guard !mirror.positions.isEmpty else {
                        let reason: String? = run.coverage.value.withLock {
                            $0.unreadable.values.min()
                        }
                        throw ArchiveError.failed(
                            "no resource can be read: \(reason ?? "the filters leave none")")
                    }
                    watch.cover { $0.regain("", at: BackupService.now) }
                    mirror.beginQueue()
                    self.log.info(
                        "listed the cluster",
                        metadata: [
                            "resources": "\(mirror.positions.count)",
                            "objects": "\(mirror.objectCount)",
                        ])
                    return try await self.archive(mirror, run, audit: watch.audit)
                }
                defer { group.cancelAll() }
                for try await case let status? in group { return status }
                throw CancellationError()
            }
        }
    }

    private func timeline(of run: Run) throws -> Timeline? {
        try Timeline.all(in: try openStore()).first {
            $0.cluster == run.status.cluster
        }
    }

    /// Nil if the archive cannot be continued, or need not be. Blocks.
    private func newestImage(of timeline: Timeline) throws -> BackupImage? {
        guard settings.backups.isContinuous else { return nil }
        let onFault: @Sendable (BackendError) -> Never = { [log] error in
            log.critical("failed to read the archive", metadata: ["reason": "\(error)"])
            exit(1)
        }
        do {
            let local: LocalSnapshot = try PointInTime(
                try openBackupStore(settings.backups.location), timeline, keys: keys,
                onFault: onFault
            ).rebuild(.newest).snapshot
            return try BackupImage(path: local.path, disk: local.disk, onFault: onFault)
        } catch let error as SnapshotError {
            log.warning(
                "cannot continue the archive; listing again", metadata: ["reason": "\(error)"])
        } catch ArchiveError.failed(let reason) {
            log.warning(
                "cannot continue the archive; listing again", metadata: ["reason": "\(reason)"])
        }
        return nil
    }

    /// The archive's newest state, so that the watches resume where it ends. Blocks.
    private func mirror(of run: Run, _ scope: RecordingScope) throws -> Mirror {
        let timeline: Timeline? = try timeline(of: run)
        let mirror: Mirror = try Mirror(
            identity: run.status.cluster, after: timeline?.newestRevision ?? .zero)
        if let image = try timeline.flatMap(newestImage) {
            try mirror.load(image)
            if RecordingScope(of: image) != scope {
                for (name, position) in mirror.positions {
                    try mirror.apply([], of: name, reaching: Position(position.resource, at: ""))
                    if !scope.includes(resource: name) { try mirror.forget(name) }
                }
            }
        }
        try mirror.apply([(Bytes(RecordingScope.key.utf8), scope.json.encoded, 0)], of: "")
        return mirror
    }

    private func archive(_ source: any ChangeSource, _ run: Run, audit: RecordingAudit? = nil)
        async throws -> RecordingStatus
    {
        let service: BackupService = try service()
        guard settings.backups.isContinuous else {
            return try await runBlocking {
                try service.takeSnapshot(of: source)
                return try self.publish(run, source, service, isLast: true)
            }
        }
        // Before the first segment, which is dated after the gap that this names.
        var status: RecordingStatus = try await runBlocking {
            try self.publish(run, source, service, isLast: false)
        }
        var audited: Int64?
        service.start(source)
        while (try? await Task.sleep(for: .milliseconds(500))) != nil {
            if let taken = service.progress.snapshot,
                exchange(&audited, with: taken) ?? taken != taken
            {
                audit?.scheduleAll()
            }
            let (gaps, unreadable): ([RecordingGap], [String: String]) = run.coverage.value.withLock
            {
                ($0.gaps(now: BackupService.now), $0.unreadable)
            }
            guard
                abs(BackupService.now - status.writtenMilliseconds)
                    >= RecordingStatus.intervalMilliseconds
                    || gaps != status.gaps || unreadable != status.unreadable
                    || service.progress.snapshot != status.snapshotMilliseconds
            else { continue }
            do {
                status = try await runBlocking {
                    try self.publish(run, source, service, isLast: false)
                }
            } catch {
                log.warning("failed to write the status", metadata: ["reason": "\(error)"])
                try? await Task.sleep(for: .seconds(5))
            }
        }
        return try await runBlocking {
            service.stop()
            return try self.publish(run, source, service, isLast: true)
        }
    }

    /// Blocks.
    private func publish(
        _ run: Run, _ source: any ChangeSource, _ service: BackupService, isLast: Bool
    ) throws
        -> RecordingStatus
    {
        let earlier: RecordingStatus? = running.withLock { $0?.status }
        let store: any BackupStore = try openStore()
        let progress: (snapshot: Int64?, archived: Int64?, problems: [String]) = service.progress
        var status: RecordingStatus = run.status
        // An etcd that is away keeps its name, and the failures say so.
        status.cluster = (try? source.state().identity) ?? earlier?.cluster ?? status.cluster
        (status.writtenMilliseconds, status.isStopped) = (BackupService.now, isLast)
        (status.snapshotMilliseconds, status.failures) = (progress.snapshot, progress.problems)
        let heard: Int64 = run.coverage.value.withLock { $0.end } ?? .max
        status.completeMilliseconds =
            (status.isContinuous ? progress.archived.map { min($0, heard) } : progress.snapshot)
            ?? status.completeMilliseconds
        if progress.snapshot != earlier?.snapshotMilliseconds,
            let oldest = try store.scheduledSnapshots().first(where: {
                status.covers($0.cluster)
            })
        {
            run.coverage.value.withLock { $0.forgetGaps(before: oldest.milliseconds) }
        }
        (status.gaps, status.unreadable) = run.coverage.value.withLock {
            ($0.gaps(now: BackupService.now, isFinal: !status.isContinuous), $0.unreadable)
        }
        for line in status.unreadableLines where earlier?.unreadableLines.contains(line) != true {
            log.warning("resources are not recorded", metadata: ["reason": "\(line)"])
        }
        running.withLock { [status] in $0 = (service, status) }
        try run.files.append(status, in: store, keys: keys)
        return status
    }
}

extension RecordingStatus {
    /// Whether a resource could not be read for another reason than a lack of permission.
    package var hasFailedLists: Bool { faults.values.contains { $0 != ClusterWatch.forbidden } }
}
