public import Environment
public import Objects

/// The clocks of a machine, as the API server, controllers and the node use them.
public struct Clockwork: Sendable {
    /// The time of day.
    public var wall: @Sendable () -> WallTime
    /// A clock that never goes back.
    public var monotonic: @Sendable () -> MonotonicInstant
    /// Waits until a time of that clock, or until the task is cancelled.
    public var wait: @Sendable (_ until: MonotonicInstant) async -> Void

    /// Takes the clocks.
    public init(
        wall: @escaping @Sendable () -> WallTime,
        monotonic: @escaping @Sendable () -> MonotonicInstant,
        wait: @escaping @Sendable (_ until: MonotonicInstant) async -> Void
    ) {
        self.wall = wall
        self.monotonic = monotonic
        self.wait = wait
    }

    /// Waits for so long, or until the task is cancelled.
    public func pause(milliseconds: Int64) async {
        await wait(monotonic().adding(milliseconds: milliseconds))
    }

    /// - Throws: `CancellationError` if the task is cancelled.
    package func sleep(for duration: Duration) async throws {
        await pause(milliseconds: Int64((duration / .milliseconds(1)).rounded(.up)))
        try Task.checkCancellation()
    }

    /// Waits until the next multiple of a period, at which the machine's other loops wake too.
    package func tick(milliseconds period: Int64) async {
        let step: Int64 = period * 1_000_000
        await wait(MonotonicInstant(nanoseconds: (monotonic().nanoseconds / step + 1) * step))
    }
}
