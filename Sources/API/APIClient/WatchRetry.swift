internal import Primitives
package import ResourceModel

/// Decides what follows the end of a watch.
package struct WatchRetry: Sendable {
    package struct Step: Equatable, Sendable {
        package let needsList: Bool
        package let delay: Duration
        /// The attempts that have ended since the last one that worked, including that one.
        package let attempts: Int
    }

    /// A watch that was open for this long has worked, even if it had no events.
    private static let lasting: Duration = .seconds(5)

    private let backoff: Backoff
    private var attempts: Int = 0

    package init(firstDelay: Duration = .milliseconds(50), longestDelay: Duration = .seconds(5)) {
        backoff = Backoff(first: firstDelay, longest: longestDelay)
    }

    /// - Parameters:
    ///   - failure: Nil if the server ended the watch in order.
    ///   - open: How long the watch was open; zero if it was refused.
    ///   - hasAdvanced: Whether it delivered a newer resource version.
    package mutating func next(
        after failure: APIFailure?, openFor open: Duration, hasAdvanced: Bool,
        jitter: Double = .random(in: 0...1)
    ) -> Step {
        if hasAdvanced || open > Self.lasting { attempts = 0 }
        defer { attempts += 1 }
        // A kind that was not served for a while may have lost objects without an event.
        return Step(
            needsList: failure?.needsRelist == true || failure?.code == 404,
            delay: backoff.delay(retry: attempts, jitter: jitter), attempts: attempts + 1)
    }
}
