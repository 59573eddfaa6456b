internal import HostSystem
internal import Messages
internal import ResourceModel
internal import VolumeProtocol

/// One volume's part in a backup: its repository, and restic's passes over its files.
struct VolumeCopy: Sendable {
    /// A first pass that took longer is repeated, so that less is left for the freeze.
    private static let longPass: Duration = .seconds(30)
    /// File times come from a clock that lags by up to a tick.
    private static let tickNanoseconds: Int64 = 20_000_000

    let job: VolumeJob
    private var opened = KeelsonV1.Repository()
    private var path: String = ""
    /// That of the last pass.
    private var snapshot: String?
    /// When the last pass began, in nanoseconds since 1970.
    private var since: Int64 = 0
    private var prunes: Bool = false
    /// Whether the server has been told of the backup, and so awaits a report.
    private(set) var isAnnounced: Bool = false
    /// Nil until it is committed.
    private(set) var backup: VolumeBackup?

    private var restic: Restic { job.restic("own", opened, showing: "backing up") }

    init(_ job: VolumeJob) { self.job = job }

    /// Does nothing the second time.
    mutating func open() async throws {
        guard !isAnnounced else { return }
        isAnnounced = true
        await job.show("backing up")
        opened = try await KeelsonV1.Repository(job.client.post("open"))
        path = try await runBlocking { [job] in try VolumeFiles.resolved(job.path) }
        if opened.backup.isEmpty {
            // The server refuses a first backup that has no room.
            let size: Int64 = try await runBlocking { [path] in try VolumeFiles.sizes(path).1 }
            try await job.client.post("open", KeelsonV1.VolumeState(dataBytes: size).json)
        }
        try await restic.prepare(opened)
        snapshot = VolumeBackup(name: opened.backup)?.snapshot
    }

    /// - Parameter isLive: pods may write meanwhile, so the snapshot only serves as the parent of another.
    mutating func copy(isLive: Bool) async throws {
        since = HostClock.now() - Self.tickNanoseconds
        // After this, a write through a mapping changes the file's time again.
        try await runBlocking { [path] in try HostFiles.syncFileSystem(of: path) }
        let began: ContinuousClock.Instant = .now
        snapshot = try await restic.backUp(path, snapshot, isLive: isLive)
        guard isLive, began.duration(to: .now) > Self.longPass else { return }
        let start: Int64 = since
        since = HostClock.now() - Self.tickNanoseconds
        try await runBlocking { [job, path] in
            try HostFiles.syncFileSystem(of: path)
            try job.markChanged(in: path, sinceNanoseconds: start)
        }
        snapshot = try await restic.backUp(path, snapshot, isLive: true)
    }

    /// Reads what has changed since `copy`, while the pods are frozen.
    func capturing(under freeze: Freeze) async throws -> VolumeCopy {
        var captured: VolumeCopy = self
        captured.snapshot = try await restic.backUp(path, snapshot) { [job, path, since] stage in
            if stage == .beforeReading { try await freeze.begin() }
            // Also after the reading: mapped pages may still be dirty, so the next backup has to read them too.
            try await runBlocking { try job.markChanged(in: path, sinceNanoseconds: since) }
            if stage == .afterReading { try await freeze.endPass() }
        }
        return captured
    }

    /// What `commit` is to record. It walks all files.
    func measured() async throws -> VolumeBackup {
        let (bytes, dataBytes): (Int64, Int64) = try await runBlocking { [path] in
            try VolumeFiles.sizes(path)
        }
        return VolumeBackup(
            milliseconds: 0, snapshot: snapshot ?? "", bytes: bytes, dataBytes: dataBytes)
    }

    /// - Parameter given: without a time, it gets the server's.
    mutating func commit(_ given: VolumeBackup, method: BackupMethod, isUnreplaced: Bool)
        async throws
    {
        let request = KeelsonV1.CommitRequest(
            backup: given.name, isRepaired: opened.needsIndex, method: method.rawValue,
            isUnreplaced: isUnreplaced ? true : nil)
        let response = try await KeelsonV1.CommitResponse(job.client.post("commit", request.json))
        backup = given
        backup?.milliseconds = response.milliseconds ?? 0
        prunes = response.prunes
    }

    func prune() async throws {
        guard prunes else { return }
        await job.show("removing expired backups")
        try await restic.run(["prune"])
        try await job.client.post("pruned")
    }
}
