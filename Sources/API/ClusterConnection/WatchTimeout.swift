/// How long one watch request lasts: 5 to 10 minutes, at random so that clients do not reconnect
/// together.
package struct WatchTimeout: Sendable {
    package let seconds: Int = Int.random(in: 300..<600)

    package init() {}

    /// Ends a watch that the server, or a proxy in between, has forgotten.
    package var onClient: Duration { .seconds(seconds + 30) }
}
