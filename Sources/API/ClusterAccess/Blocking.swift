internal import HostSystem
internal import NIOCore
internal import NIOPosix

/// Backups and restores of claims are sequences of blocking requests, each on a thread of its own.
package enum Blocking {
    /// Another attempt would end the same way.
    package struct FinalError: Error, CustomStringConvertible {
        package let description: String

        package init(description: String) { self.description = description }
    }

    /// For such a thread.
    package static func wait<Value: Sendable>(_ work: @escaping @Sendable () async throws -> Value)
        throws
        -> Value
    {
        try MultiThreadedEventLoopGroup.singleton.any().makeFutureWithTask(work).wait()
    }

    /// An `onDelay` for commands.
    package static func printDelay(_ obstacle: String) {
        Standard.complain(PlainText.line("Waiting: " + obstacle))
    }

    /// - Parameters:
    ///   - timeout: nil for none.
    ///   - onDelay: hears each obstacle once, if the wait is long.
    ///   - obstacle: what is still waited for; nil ends the wait.
    package static func poll(
        for timeout: Duration?, onDelay: (String) -> Void = { _ in },
        _ obstacle: () throws -> String?
    ) throws {
        var reported: Set<String> = []
        let start: ContinuousClock.Instant = .now
        while let text = try obstacle() {
            let waited: Duration = start.duration(to: .now)
            if let timeout, waited > timeout {
                throw FinalError(
                    description: "timed out after \(timeout.components.seconds)s: " + text)
            }
            if waited > .seconds(20), reported.insert(text).inserted { onDelay(text) }
            Standard.pause(min(max(waited / 20, .milliseconds(100)), .seconds(2)))
        }
    }
}
