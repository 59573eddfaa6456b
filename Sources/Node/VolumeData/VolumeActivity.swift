internal import Synchronization

/// What the jobs of a node share with its pod workers.
final class VolumeActivity: Sendable {
    private struct Job {
        let namespace: String
        let isRestore: Bool
        var hasSlot: Bool = true
    }

    private struct State {
        var jobs: [String: Job] = [:]
        var texts: [String: String] = [:]
        var uses: [String: Int] = [:]
        var held: Set<String> = []
        var joins: [String: Int] = [:]
        /// By volume, the containers of its last freeze, and the end; nil while it lasts.
        var freezes: [String: (containers: Set<String>, end: ContinuousClock.Instant?)] = [:]
    }

    private static let backupSlots: Int = 1
    private static let restoreSlots: Int = 2

    private let state: Mutex<State> = Mutex(State())

    /// Gives a job one of the node's slots. A namespace has one backup at a time even without a
    /// slot, which bounds its jobs, and keeps two from freezing the same pod.
    /// - Returns: false if it has to wait.
    func beginJob(of volume: String, in namespace: String, isRestore: Bool) -> Bool {
        state.withLock { state in
            let alike: [Job] = state.jobs.values.filter { $0.isRestore == isRestore }
            guard
                alike.count(where: \.hasSlot) < (isRestore ? Self.restoreSlots : Self.backupSlots),
                state.jobs[volume] == nil,
                isRestore || !alike.contains(where: { $0.namespace == namespace })
            else { return false }
            state.jobs[volume] = Job(namespace: namespace, isRestore: isRestore)
            return true
        }
    }

    /// Makes a volume part of another's backup, which has the slot.
    /// - Returns: false if it has a job of its own.
    func join(_ volume: String, in namespace: String) -> Bool {
        state.withLock { state in
            guard state.jobs[volume] == nil else { return false }
            state.jobs[volume] = Job(namespace: namespace, isRestore: false, hasSlot: false)
            return true
        }
    }

    func leave(_ volume: String) {
        state.withLock { state in
            state.jobs[volume] = nil
            state.joins[volume, default: 0] += 1
        }
    }

    /// Counts the backups of others that a volume has been part of.
    func joins(of volume: String) -> Int { state.withLock { $0.joins[volume] ?? 0 } }

    /// For a job that is about to wait for a pod, whose tenant decides how long that takes.
    func releaseSlot(of volume: String) { state.withLock { $0.jobs[volume]?.hasSlot = false } }

    func endJob(of volume: String) { state.withLock { $0.jobs[volume] = nil } }

    /// - Returns: whether the text is new.
    @discardableResult
    func show(_ text: String?, for volume: String) -> Bool {
        state.withLock { state in
            defer { state.texts[volume] = text }
            return state.texts[volume] != text
        }
    }

    func text(for volume: String) -> String? { state.withLock { $0.texts[volume] } }

    /// Counts a pod's preparation of a volume, which precedes the start of a container.
    func noteUse(of volume: String) { state.withLock { $0.uses[volume, default: 0] += 1 } }
    func uses(of volume: String) -> Int { state.withLock { $0.uses[volume] ?? 0 } }

    /// No pod of this node may start on a held volume. The server's annotation says the same, but this node's cache may get it late.
    func hold(_ volume: String) { state.withLock { _ = $0.held.insert(volume) } }
    func endHold(of volume: String) { state.withLock { _ = $0.held.remove(volume) } }
    func isHeld(_ volume: String) -> Bool { state.withLock { $0.held.contains(volume) } }

    func forget(_ volume: String) {
        endHold(of: volume)
        state.withLock { $0.joins[volume] = nil }
        state.withLock { ($0.texts[volume], $0.uses[volume], $0.freezes[volume]) = (nil, nil, nil) }
    }

    func noteFreeze(of containers: Set<String>, for volume: String) {
        state.withLock { $0.freezes[volume] = (containers, nil) }
    }

    func noteThaw(for volume: String) { state.withLock { $0.freezes[volume]?.end = .now } }

    func wasFrozen(_ container: String, since start: ContinuousClock.Instant) -> Bool {
        state.withLock { state in
            state.freezes.values.contains {
                $0.containers.contains(container) && $0.end ?? start >= start
            }
        }
    }
}
