internal import NIOCore

/// Gives somebody up who takes too long. Only time in which the loop runs is counted: what was
/// said while it stood still, as behind a slow disk, is heard only after all timers that are due.
/// For use on the loop.
final class Patience {
    /// The time is waited for in so many parts; a loop that stands still loses one of them.
    private static let partCount = 5

    private let loop: any EventLoop
    private let part: TimeAmount
    private let giveUp: () -> Void
    private var timer: Scheduled<Void>?

    /// Begins to wait; `giveUp` is called at the end, unless `end` was before.
    init(_ time: TimeAmount, on loop: any EventLoop, giveUp: @escaping () -> Void) {
        self.loop = loop
        part = .nanoseconds(time.nanoseconds / Int64(Self.partCount))
        self.giveUp = giveUp
        wait(parts: Self.partCount)
    }

    /// Waits no longer.
    func end() {
        timer?.cancel()
        timer = nil
    }

    private func wait(parts: Int) {
        timer = loop.assumeIsolated().scheduleTask(in: part) {
            if parts > 1 { self.wait(parts: parts - 1) } else { self.giveUp() }
        }
    }
}
