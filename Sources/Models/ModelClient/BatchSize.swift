/// How many bytes of a file go into its next batch.
///
/// The fastest call so far shows what a call costs without its rows. Other clients wait behind a batch, so its rows
/// should add only half a second to that, or four times as much for a model whose every call is slow.
package struct BatchSize {
    private static let range: ClosedRange<Int> = 256...(1 << 20)
    private static let growthMax: Double = 8
    private static let responseBytesMax: Double = 8 * 1_024 * 1_024

    package private(set) var bytes: Int = BatchSize.range.lowerBound
    private let timeout: Duration?
    private var fastest: Duration?

    /// - Parameter timeout: the time after which a request fails.
    package init(timeout: Duration?) { self.timeout = timeout }

    package mutating func record(elapsed: Duration, responseBytes: Int) {
        let fixed: Duration = min(fastest ?? elapsed, elapsed)
        fastest = fixed
        let allowed: Duration = max(Duration.milliseconds(500), fixed * 4)
        var factor: Double = min(
            Self.growthMax, allowed / max(elapsed - fixed, Duration.milliseconds(1)),
            Self.responseBytesMax / Double(max(1, responseBytes)))
        if let timeout {
            // The next call must end in time even if all of this one was spent on its rows.
            let safe: Duration = max(timeout / 2, fixed + Duration.milliseconds(500))
            factor = min(factor, safe / max(elapsed, Duration.milliseconds(1)))
        }
        bytes = min(Self.range.upperBound, max(Self.range.lowerBound, Int(Double(bytes) * factor)))
    }
}
