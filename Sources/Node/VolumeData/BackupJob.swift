internal import HostSystem
internal import Messages
internal import Objects
internal import ResourceModel
internal import Runtimes
internal import VolumeProtocol

/// Backs up a volume as it is at one instant. A first pass copies it while its pods run; a second
/// one, with the pods frozen, reads only what has changed since. Only a snapshot that is known to
/// be consistent is committed, and only committed ones are ever restored.
struct BackupJob: Sendable {
    /// A first pass that took longer is repeated, so that less is left for the freeze.
    private static let longPass: Duration = .seconds(30)
    /// File times come from a clock that lags by up to a tick.
    private static let tickNanoseconds: Int64 = 20_000_000
    private static let restarted = VolumeError(
        "its containers kept starting during the backup", isTransient: true)

    private let job: VolumeJob
    private let isUnreplaced: Bool
    private var opened = KeelsonV1.Repository()
    private var path: String = ""
    /// That of the last pass.
    private var snapshot: String?
    /// Nil if no container ran during the first pass.
    private var freeze: Freeze?
    private var pods: [Pod] = []
    /// The pods whose turn has not come, because an earlier pre hook has failed.
    private var skipped: Set<String> = []
    /// Whether each pre hook has run and succeeded.
    private var hookResults: Set<Bool> = []
    private var tolerated: Set<String> = []
    private var postFailure: (any Error)?
    private var message: String = ""

    private var restic: Restic { job.restic("own", opened, showing: "backing up") }

    /// - Parameter isUnreplaced: the volume still has the data that an earlier attempt of a restore has saved.
    init(job: VolumeJob, isUnreplaced: Bool = false) {
        self.job = job
        self.isUnreplaced = isUnreplaced
    }

    /// - Returns: what was done, for the user.
    func run() async throws -> String {
        await job.show("backing up")
        var state: BackupJob = self
        state.opened = try await KeelsonV1.Repository(job.client.post("open"))
        state.path = try await runBlocking { try VolumeFiles.resolved(job.path) }
        if state.opened.backup.isEmpty {
            // The server refuses a first backup that has no room.
            let size: Int64 = try await runBlocking { [path = state.path] in
                try VolumeFiles.sizes(path).1
            }
            try await job.client.post("open", KeelsonV1.VolumeState(dataBytes: size).json)
        }
        try await state.restic.prepare(state.opened)
        state.snapshot = VolumeBackup(name: state.opened.backup)?.snapshot
        try await job.run(VolumeJob.planner(.backup), .backup) { try await state.perform($0, &$1) }
        return state.message + state.tolerated.sorted().map { "; \($0)" }.joined()
    }

    mutating func perform(_ step: VolumeRunPlanner.Step, _ seen: inout VolumeObservation)
        async throws
    {
        switch step {
        case .prepare:
            try await copyWhileRunning()
            pods = freeze == nil ? [] : await job.users.pods().map { Pod($0) }
            seen.hookedPods = try pods.filter { try BackupHook(.post, of: $0) != nil }.map(\.uid)
        case .lock:
            skipped = Set(pods.map(\.uid))
            for pod in pods {
                let hook: BackupHook? = try BackupHook(.pre, of: pod)
                skipped.remove(pod.uid)
                if hook != nil || !seen.hookedPods.isEmpty {
                    job.activity.releaseSlot(of: job.name)
                }
                guard let hook else { continue }
                hookResults.insert(
                    try await job.users.run(hook, in: pod.json, tolerated: &tolerated))
            }
        case .capture:
            guard let freeze else { return }
            snapshot = try await freeze.during(
                atMost: try pods.map(BackupHook.timeout).min() ?? .seconds(60),
                isLocked: !seen.hookedPods.isEmpty
            ) { [restic, path, snapshot] in
                try await restic.backUp(path, snapshot, onStage: freeze.reach)
            }
            if await freeze.duration == nil { throw Self.restarted }
        case .unlock(let uids): try await unlock(uids.filter { !skipped.contains($0) })
        case .commit:
            if let postFailure { throw postFailure }
            message = try await commit(frozen: await freeze?.duration)
        default: break
        }
    }

    private mutating func copyWhileRunning() async throws {
        let uses: Int = job.activity.uses(of: job.name)
        var since: Int64 = HostClock.now() - Self.tickNanoseconds
        // After this, a write through a mapping changes the file's time again.
        try await runBlocking { [path] in try HostFiles.syncFileSystem(of: path) }
        let began: ContinuousClock.Instant = .now
        let isLive: Bool = try await job.users.areRunning()
        snapshot = try await restic.backUp(path, snapshot, isLive: isLive)
        if !isLive, try await job.users.areRunning() || job.activity.uses(of: job.name) != uses {
            throw Self.restarted
        }
        if isLive, began.duration(to: .now) > Self.longPass {
            let start: Int64 = since
            since = HostClock.now() - Self.tickNanoseconds
            try await runBlocking { [job, path] in
                try HostFiles.syncFileSystem(of: path)
                try job.markChanged(in: path, sinceNanoseconds: start)
            }
            snapshot = try await restic.backUp(path, snapshot, isLive: true)
        }
        freeze = isLive ? Freeze(job: job, path: path, sinceNanoseconds: since) : nil
    }

    private mutating func unlock(_ uids: [String]) async throws {
        let known: [Pod] = await pods + job.users.pods().map { Pod($0) }
        for uid in uids {
            guard let pod = known.first(where: { $0.uid == uid }) else {
                if try await job.users.runtime.sandboxes(ofPod: uid).isEmpty { continue }
                throw VolumeError("the node has not listed its pods yet")
            }
            do {
                guard let hook = try BackupHook(.post, of: pod) else { continue }
                try await job.users.run(hook, in: pod.json, tolerated: &tolerated)
            } catch {
                postFailure = postFailure ?? error
            }
        }
        // A node that is shutting down may have cut a hook short, and repeats it when it starts.
        try Task.checkCancellation()
    }

    private func commit(frozen: Duration?) async throws -> String {
        let method: BackupMethod = frozen == nil ? .idle : hookResults == [true] ? .hooks : .frozen
        let (bytes, dataBytes): (Int64, Int64) = try await runBlocking {
            try VolumeFiles.sizes(path)
        }
        let backup: VolumeBackup = VolumeBackup(
            milliseconds: 0, snapshot: snapshot ?? "", bytes: bytes, dataBytes: dataBytes)
        let commit = KeelsonV1.CommitRequest(
            backup: backup.name, isRepaired: opened.needsIndex, method: method.rawValue,
            isUnreplaced: isUnreplaced ? true : nil)
        if try await KeelsonV1.CommitResponse(job.client.post("commit", commit.json)).prunes {
            await job.show("removing expired backups")
            try await restic.run(["prune"])
            try await job.client.post("pruned")
        }
        return "backed up \(VolumeKeys.size(dataBytes))"
            + (frozen.map { "; its pods were frozen for \(Int($0 / .milliseconds(1))) ms" } ?? "")
    }
}

/// The freeze of one pass. It begins only when restic is about to read: deriving its key takes
/// longer than most second passes.
private actor Freeze {
    private let job: VolumeJob
    private let path: String
    private let since: Int64
    private var thawContainers: (@Sendable () throws -> Void)?
    private var began: ContinuousClock.Instant?
    private var lockedAt: ContinuousClock.Instant?
    private var containers: Set<String> = []
    /// Nil if a container has started meanwhile, so that the snapshot may be inconsistent.
    private(set) var duration: Duration?

    init(job: VolumeJob, path: String, sinceNanoseconds: Int64) {
        self.job = job
        self.path = path
        since = sinceNanoseconds
    }

    /// - Parameter isLocked: a hook holds the pods already, so their time counts from now.
    func during(
        atMost timeout: Duration, isLocked: Bool,
        _ pass: @escaping @Sendable () async throws -> String
    ) async throws -> String {
        lockedAt = isLocked ? .now : nil
        let snapshot: String
        do {
            snapshot = try await run(pass, atMost: timeout)
        } catch {
            // Frozen pods matter more than the failed pass.
            try thaw()
            throw error
        }
        try thaw()
        return snapshot
    }

    private func run(
        _ pass: @escaping @Sendable () async throws -> String, atMost timeout: Duration
    ) async throws -> String {
        try await withThrowingTaskGroup(of: String.self) { group in
            group.addTask(operation: pass)
            group.addTask {
                while await !self.exceeds(timeout) { try await Task.sleep(for: .milliseconds(100)) }
                try await self.thaw()
                throw VolumeError(
                    "the files that had changed could not be saved within the "
                        + "\(timeout.components.seconds)s that its pods may be frozen: raise the "
                        + "pod's annotation \(VolumeKeys.timeoutSeconds)")
            }
            defer { group.cancelAll() }
            return try await group.next() ?? ""
        }
    }

    func reach(_ stage: RepositoryRelay.Stage) async throws {
        let mark: @Sendable () throws -> Void = { [job, path, since] in
            try job.markChanged(in: path, sinceNanoseconds: since)
        }
        switch stage {
        case .beforeReading:
            let all: [ContainerRecord] = try await job.users.containers()
            let running: [ContainerRecord] = all.filter(\.state.isRunning)
            let journal: String = "\(job.nodeDirectory)/restic/frozen-\(job.name)"
            containers = Set(all.filter { $0.state != .created }.map(\.id))
            job.activity.noteFreeze(of: containers, for: job.name)
            began = .now
            if let tools = job.tools {
                thawContainers = tools.freeze(running)
            } else {
                let freezer: Freezer = try await runBlocking {
                    try Freezer(running, journal: journal)
                }
                thawContainers = { try freezer.thaw() }
            }
            try await runBlocking(mark)
        case .afterReading:
            // Their mapped pages may still be dirty, so the next backup has to read them too.
            try await runBlocking(mark)
            guard let began, thawContainers != nil else { return }
            try thaw()
            let length: Duration = began.duration(to: .now)
            let isStill: Bool = try await job.users.containers().allSatisfy {
                $0.state == .created || containers.contains($0.id)
            }
            duration = isStill ? length : nil
        }
    }

    private func exceeds(_ timeout: Duration) -> Bool {
        (lockedAt ?? began).map { $0.duration(to: .now) > timeout } ?? false
    }

    private func thaw() throws {
        defer {
            if began != nil { job.activity.noteThaw(for: job.name) }
            (thawContainers, began) = (nil, nil)
        }
        do {
            try thawContainers?()
        } catch {
            throw VolumeError(
                "its pods may still be frozen (\(error)): the next backup tries to thaw them "
                    + "again, or delete them")
        }
    }
}
