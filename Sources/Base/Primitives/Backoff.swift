/// Exponential back-off: the delay doubles with each retry, up to a bound.
package struct Backoff: Sendable {
    private let first: Duration
    private let longest: Duration

    package init(first: Duration, longest: Duration) {
        (self.first, self.longest) = (first, longest)
    }

    package init(firstMilliseconds: Int64, longestMilliseconds: Int64) {
        self.init(
            first: .milliseconds(firstMilliseconds), longest: .milliseconds(longestMilliseconds))
    }

    /// - Parameters:
    ///   - retry: counted from 0.
    ///   - jitter: from 0 to 1, which halves the delay. Clients of another machine pass a random
    ///     number, so that those that failed together do not retry together.
    package func delay(retry: Int, jitter: Double = 0) -> Duration {
        var delay: Duration = first
        for _ in 0..<min(max(0, retry), 64) where delay < longest { delay *= 2 }
        delay = min(delay, longest)
        return delay - delay * (jitter / 2)
    }

    package func milliseconds(retry: Int, jitter: Double = 0) -> Int64 {
        Int64(clamping: delay(retry: retry, jitter: jitter).attoseconds / 1_000_000_000_000_000)
    }
}
