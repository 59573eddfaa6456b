/// The pace of loops that poll. Wake-ups are most of what an idle server computes, so all loops of
/// a machine wake at multiples of their periods, and thereby together.
package enum Ticks {
    #if compiler(<6.3)
    private static let epoch: ContinuousClock.Instant = .now
    #else
    private static let epoch: ContinuousClock.Instant = ContinuousClock().systemEpoch
    #endif

    /// Sleeps until the next multiple of the period, which may be at once.
    /// - Returns: false if the task is cancelled.
    package static func next(every period: Duration) async -> Bool {
        let count: Int = Int(epoch.duration(to: .now) / period) + 1
        return (try? await Task.sleep(until: epoch + period * count)) != nil
    }
}
