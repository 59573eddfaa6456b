internal import Dispatch
internal import HostSystem
internal import Synchronization

/// Holds back Ctrl-C while it exists, so that no overwrite is asked for without being cancelled.
final class InterruptGuard: Sendable {
    /// A server that hangs must not keep the command from ending.
    private static let delayMax: Duration = .seconds(30)

    private let isOver = Atomic(false)

    init() {
        InterruptFlag.catchSignals()
        DispatchQueue(label: "keelson.interrupt").async { [self] in
            var deadline: ContinuousClock.Instant?
            while !isOver.load(ordering: .relaxed) {
                Standard.pause(.milliseconds(250))
                if InterruptFlag.isRaised { deadline = deadline ?? .now + Self.delayMax }
                if let deadline, .now > deadline { end() }
            }
        }
    }

    /// Ends the process if a signal has come.
    func end() {
        isOver.store(true, ordering: .relaxed)
        InterruptFlag.releaseSignals()
    }
}
