internal import Synchronization

/// What the jobs of a node share with its pod workers.
final class VolumeActivity: Sendable {
    private struct State {
        var texts: [String: String] = [:]
        var uses: [String: Int] = [:]
        /// The containers of the last freeze, and its end; nil while it lasts.
        var frozen: Set<String> = []
        var thawedAt: ContinuousClock.Instant?
    }

    private let state: Mutex<State> = Mutex(State())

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

    func forget(_ volume: String) {
        state.withLock { ($0.texts[volume], $0.uses[volume]) = (nil, nil) }
    }

    func noteFreeze(of containers: Set<String>) {
        state.withLock { ($0.frozen, $0.thawedAt) = (containers, nil) }
    }

    func noteThaw() { state.withLock { $0.thawedAt = .now } }

    func wasFrozen(_ container: String, since start: ContinuousClock.Instant) -> Bool {
        state.withLock { $0.frozen.contains(container) && $0.thawedAt ?? start >= start }
    }
}
