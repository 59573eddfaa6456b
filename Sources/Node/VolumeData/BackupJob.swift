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
    private static let attemptsMax: Int = 3

    let job: VolumeJob

    /// - Returns: what was done, for the user.
    func run() async throws -> String {
        await job.show("backing up")
        let opened = try await KeelsonV1.Repository(job.client.post("open"))
        let restic: Restic = job.restic("own", opened, showing: "backing up")
        try await restic.prepare(opened)
        let isRepair: Bool = opened.needsIndex
        let path: String = try await runBlocking { try VolumeFiles.resolved(job.path) }
        var parent: String? = VolumeBackup(name: opened.backup)?.snapshot
        for _ in 0..<Self.attemptsMax {
            let uses: Int = job.activity.uses(of: job.name)
            let start: Int64 = HostClock.now() - Self.tickNanoseconds
            // After this, a write through a mapping changes the file's time again.
            try await runBlocking { try HostFiles.syncFileSystem(of: path) }
            let began: ContinuousClock.Instant = .now
            guard try await job.users.containers().contains(where: \.state.isRunning) else {
                let snapshot: String = try await restic.backUp(path, parent)
                parent = snapshot
                guard try await !job.users.containers().contains(where: \.state.isRunning),
                    job.activity.uses(of: job.name) == uses
                else { continue }
                return try await commit(
                    snapshot, restic, path, .idle, frozen: nil, isRepair: isRepair)
            }
            parent = try await restic.backUp(path, parent, isLive: true)
            var since: Int64 = start
            if began.duration(to: .now) > Self.longPass {
                since = HostClock.now() - Self.tickNanoseconds
                try await runBlocking {
                    try HostFiles.syncFileSystem(of: path)
                    try job.markChanged(in: path, sinceNanoseconds: start)
                }
                parent = try await restic.backUp(path, parent, isLive: true)
            }
            let freeze: Freeze = Freeze(job: job, path: path, sinceNanoseconds: since)
            var tolerated: Set<String> = []
            let (snapshot, hasHooks): (String, Bool) = try await withCommands(tolerated: &tolerated)
            { [parent] timeout in
                try await freeze.during(atMost: timeout) {
                    try await restic.backUp(path, parent, onStage: freeze.reach)
                }
            }
            guard let frozen = await freeze.duration else { continue }
            return try await commit(
                snapshot, restic, path, hasHooks ? .hooks : .frozen, frozen: frozen,
                isRepair: isRepair) + tolerated.sorted().map { "; \($0)" }.joined()
        }
        throw VolumeError("its containers kept starting during the backup")
    }

    /// Runs each pod's command before `body`, and the one after it whatever has happened.
    /// - Returns: also whether there are commands before it, and all have succeeded.
    private func withCommands(
        tolerated: inout Set<String>, _ body: (Duration) async throws -> String
    ) async throws -> (
        String, hasHooks: Bool
    ) {
        let pods: [Pod] = await job.users.pods().map { Pod($0) }
        let timeout: Duration = try pods.map(BackupHook.timeout).min() ?? .seconds(60)
        let hooks: [(pre: BackupHook?, post: BackupHook?)] = try pods.map {
            (try BackupHook(.pre, of: $0), try BackupHook(.post, of: $0))
        }
        if hooks.contains(where: { ($0.pre ?? $0.post) != nil }) {
            job.activity.releaseSlot(of: job.name)
        }
        var (owed, outcomes): ([(BackupHook, JSON)], Set<Bool>) = ([], [])
        var result: Result<String, any Error>
        do {
            for (pod, own) in zip(pods, hooks) {
                if let post = own.post { owed.append((post, pod.json)) }
                if let pre = own.pre {
                    outcomes.insert(
                        try await job.users.run(pre, in: pod.json, tolerated: &tolerated))
                }
            }
            result = .success(try await body(timeout))
        } catch {
            result = .failure(error)
        }
        for (hook, pod) in owed {
            do {
                try await job.users.run(hook, in: pod, tolerated: &tolerated)
            } catch {
                result = result.flatMap { _ in .failure(error) }
            }
        }
        return (try result.get(), outcomes == [true])
    }

    private func commit(
        _ snapshot: String, _ restic: Restic, _ path: String, _ method: BackupMethod,
        frozen: Duration?, isRepair: Bool
    ) async throws -> String {
        let (bytes, dataBytes): (Int64, Int64) = try await runBlocking {
            try VolumeFiles.sizes(path)
        }
        let backup: VolumeBackup = VolumeBackup(
            milliseconds: 0, snapshot: snapshot, bytes: bytes, dataBytes: dataBytes)
        let commit = KeelsonV1.CommitRequest(
            backup: backup.name, isRepaired: isRepair, method: method.rawValue)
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
    private var freezer: Freezer?
    private var began: ContinuousClock.Instant?
    private var containers: Set<String> = []
    /// Nil if a container has started meanwhile, so that the snapshot may be inconsistent.
    private(set) var duration: Duration?

    init(job: VolumeJob, path: String, sinceNanoseconds: Int64) {
        self.job = job
        self.path = path
        since = sinceNanoseconds
    }

    func during(
        atMost timeout: Duration, _ pass: @escaping @Sendable () async throws -> String
    ) async throws -> String {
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
            freezer = try await runBlocking { try Freezer(running, journal: journal) }
            try await runBlocking(mark)
        case .afterReading:
            // Their mapped pages may still be dirty, so the next backup has to read them too.
            try await runBlocking(mark)
            guard let began, freezer != nil else { return }
            try thaw()
            let length: Duration = began.duration(to: .now)
            let isStill: Bool = try await job.users.containers().allSatisfy {
                $0.state == .created || containers.contains($0.id)
            }
            duration = isStill ? length : nil
        }
    }

    private func exceeds(_ timeout: Duration) -> Bool {
        began.map { $0.duration(to: .now) > timeout } ?? false
    }

    private func thaw() throws {
        defer {
            if began != nil { job.activity.noteThaw(for: job.name) }
            (freezer, began) = (nil, nil)
        }
        do throws(HostFailure) {
            try freezer?.thaw()
        } catch {
            throw VolumeError(
                "its pods may still be frozen (\(error)): the next backup tries to thaw them "
                    + "again, or delete them")
        }
    }
}
