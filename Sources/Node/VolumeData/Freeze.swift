internal import HostSystem
internal import Runtimes
internal import VolumeProtocol

/// The one freeze under which all volumes of a backup are read. It begins only when a restic is about to read,
/// since its start takes longer than most second passes, and ends when the last has read.
actor Freeze {
    private let job: VolumeJob
    private var passesLeft: Int
    private var isRequested: Bool = false
    private var thawContainers: (@Sendable () throws -> Void)?
    private var began: ContinuousClock.Instant?
    private var lockedAt: ContinuousClock.Instant?
    private var isOver: Bool = false
    private var containers: Set<String> = []
    /// Nil if a container has started meanwhile, so that the snapshots may be inconsistent.
    private(set) var duration: Duration?

    /// - Parameter job: its users are the pods of all volumes.
    init(job: VolumeJob, passes: Int) {
        self.job = job
        passesLeft = passes
    }

    /// - Parameter isLocked: a hook holds the pods already, so their time counts from now.
    func during(
        atMost timeout: Duration, isLocked: Bool,
        _ passes: @escaping @Sendable () async throws -> [VolumeCopy]
    ) async throws -> [VolumeCopy] {
        lockedAt = isLocked ? .now : nil
        let copies: [VolumeCopy]
        do {
            copies = try await run(passes, atMost: timeout)
        } catch {
            // Frozen pods matter more than the failed pass.
            try thaw()
            throw error
        }
        try thaw()
        return copies
    }

    private func run(
        _ passes: @escaping @Sendable () async throws -> [VolumeCopy], atMost timeout: Duration
    ) async throws -> [VolumeCopy] {
        try await withThrowingTaskGroup(of: [VolumeCopy].self) { group in
            group.addTask(operation: passes)
            group.addTask {
                while await !self.exceeds(timeout) { try await Task.sleep(for: .milliseconds(100)) }
                try await self.thaw()
                throw VolumeError(
                    "the files that had changed could not be saved within the "
                        + "\(timeout.components.seconds)s that its pods may be frozen: raise the "
                        + "pod's annotation \(VolumeKeys.timeoutSeconds)")
            }
            defer { group.cancelAll() }
            return try await group.next() ?? []
        }
    }

    /// Returns once the pods are frozen. The first pass to call it freezes them.
    func begin() async throws {
        guard !isRequested else {
            while thawContainers == nil {
                if isOver { throw CancellationError() }
                try await Task.sleep(for: .milliseconds(2))
            }
            return
        }
        isRequested = true
        let all: [ContainerRecord] = try await job.users.containers()
        let running: [ContainerRecord] = all.filter(\.state.isRunning)
        let journal: String = "\(job.nodeDirectory)/restic/frozen-\(job.name)"
        containers = Set(all.filter { $0.state != .created }.map(\.id))
        job.activity.noteFreeze(of: containers, for: job.name)
        began = .now
        if let tools = job.tools {
            thawContainers = tools.freeze(running)
        } else {
            let freezer: Freezer = try await runBlocking { try Freezer(running, journal: journal) }
            thawContainers = { try freezer.thaw() }
        }
        // Another pass may have failed meanwhile.
        if isOver { try thaw() }
    }

    /// A pass has read all its files.
    func endPass() async throws {
        passesLeft -= 1
        guard passesLeft == 0, let began, thawContainers != nil else { return }
        try thaw()
        let length: Duration = began.duration(to: .now)
        let isStill: Bool = try await job.users.containers().allSatisfy {
            $0.state == .created || containers.contains($0.id)
        }
        duration = isStill ? length : nil
    }

    private func exceeds(_ timeout: Duration) -> Bool {
        (lockedAt ?? began).map { $0.duration(to: .now) > timeout } ?? false
    }

    private func thaw() throws {
        defer {
            if began != nil { job.activity.noteThaw(for: job.name) }
            thawContainers = nil
            began = nil
            isOver = true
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
