internal import HostSystem
internal import Messages
internal import Objects
internal import ResourceModel
internal import Runtimes
internal import VolumeProtocol

/// Backs up a volume and its partners as they are at one instant. A first pass copies each while their pods run;
/// a second one, with the pods frozen once for all, reads only what has changed since. Only snapshots that are known
/// to be consistent are committed, and only committed ones are ever restored.
struct BackupJob: Sendable {
    /// Each is a process of restic.
    private static let parallelPassesMax: Int = 4
    private static let restarted = VolumeError(
        "its containers kept starting during the backup", isTransient: true)

    /// Its users are the pods of all volumes.
    private let job: VolumeJob
    private let isUnreplaced: Bool
    /// The volume's own comes first.
    private(set) var copies: [VolumeCopy]
    /// Nil if no container ran during the first pass.
    private var freeze: Freeze?
    private var pods: [Pod] = []
    /// The pods whose turn has not come, because an earlier pre hook has failed.
    private var skipped: Set<String> = []
    /// Whether each pre hook has run and succeeded.
    private var hookResults: Set<Bool> = []
    private var tolerated: Set<String> = []
    private var postFailure: (any Error)?
    private var frozen: Duration?

    /// - Parameter isUnreplaced: the volume still has the data that an earlier attempt of a restore has saved.
    init(job: VolumeJob, partners: [VolumeJob] = [], isUnreplaced: Bool = false) {
        var group: VolumeJob = job
        group.users.partners = partners.map(\.users.claim)
        self.job = group
        self.isUnreplaced = isUnreplaced
        copies = ([job] + partners).map(VolumeCopy.init)
    }

    /// Backs up one volume by itself.
    /// - Returns: what was done, for the user.
    @discardableResult
    static func run(_ job: VolumeJob, isUnreplaced: Bool = false) async throws -> String {
        var backup = BackupJob(job: job, isUnreplaced: isUnreplaced)
        try await backup.run()
        return backup.message(about: backup.copies[0])
    }

    mutating func run() async throws {
        let job: VolumeJob = job
        try await job.run(VolumeJob.planner(.backup), .backup) { try await perform($0, &$1) }
    }

    /// What was done, for the user.
    func message(about copy: VolumeCopy) -> String {
        let others: [String] = copies.map(\.job.users.claim).filter { $0 != copy.job.users.claim }
        return "backed up \(VolumeKeys.size(copy.backup?.dataBytes ?? 0))"
            + (others.isEmpty ? "" : ", at one instant with " + others.joined(separator: ", "))
            + (frozen.map { "; its pods were frozen for \(Int($0 / .milliseconds(1))) ms" } ?? "")
            + tolerated.sorted().map { "; \($0)" }.joined()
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
            copies = try await freeze.during(
                atMost: try pods.map(BackupHook.timeout).min() ?? .seconds(60),
                isLocked: !seen.hookedPods.isEmpty
            ) { [copies] in
                try await Self.capture(copies, under: freeze)
            }
            frozen = await freeze.duration
            if frozen == nil { throw Self.restarted }
        case .unlock(let uids): try await unlock(uids.filter { !skipped.contains($0) })
        case .commit:
            if let postFailure { throw postFailure }
            try await commit()
        default: break
        }
    }

    private mutating func copyWhileRunning() async throws {
        let uses: [Int] = copies.map { job.activity.uses(of: $0.job.name) }
        let isLive: Bool = try await job.users.areRunning()
        // A volume that cannot be saved at all fails before its partners are disturbed.
        for index in copies.indices {
            do {
                try await copies[index].open()
                try await copies[index].copy(isLive: isLive)
            } catch  where index > 0 && !Task.isCancelled {
                throw VolumeError(
                    "claim \(copies[index].job.users.claim), which shares a pod with claim \(job.users.claim): "
                        + VolumeError.text(of: error))
            }
        }
        let usesNow: [Int] = copies.map { job.activity.uses(of: $0.job.name) }
        if !isLive, try await job.users.areRunning() || usesNow != uses { throw Self.restarted }
        freeze = isLive ? Freeze(job: job, passes: copies.count) : nil
    }

    private static func capture(_ copies: [VolumeCopy], under freeze: Freeze) async throws
        -> [VolumeCopy]
    {
        try await withThrowingTaskGroup(of: (Int, VolumeCopy).self) { group in
            var captured: [VolumeCopy] = copies
            for (index, copy) in copies.enumerated() {
                if index >= parallelPassesMax, let (done, result) = try await group.next() {
                    captured[done] = result
                }
                group.addTask { (index, try await copy.capturing(under: freeze)) }
            }
            for try await (done, result) in group { captured[done] = result }
            return captured
        }
    }

    private mutating func unlock(_ uids: [String]) async throws {
        let known: [Pod] = await pods + job.users.all().map { Pod($0) }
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

    /// All backups get the time of the first, so that any moment chooses all of them or none.
    private mutating func commit() async throws {
        let method: BackupMethod = frozen == nil ? .idle : hookResults == [true] ? .hooks : .frozen
        var backups: [VolumeBackup] = []
        for copy in copies { backups.append(try await copy.measured()) }
        for index in copies.indices {
            backups[index].milliseconds = copies[0].backup?.milliseconds ?? 0
            try await copies[index].commit(
                backups[index], method: method, isUnreplaced: isUnreplaced)
        }
        for copy in copies { try await copy.prune() }
    }
}
