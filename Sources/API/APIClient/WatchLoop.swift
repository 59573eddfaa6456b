internal import Environment
internal import ResourceModel

/// The list-and-watch loop of controllers, the recorder and the command line.
package struct WatchLoop {
    private let clockwork: Clockwork
    private let retry: WatchRetry

    package init(clockwork: Clockwork = .ofMachine, retry: WatchRetry = WatchRetry()) {
        self.clockwork = clockwork
        self.retry = retry
    }

    /// Runs until the task is cancelled or one of the closures ends it.
    /// - Parameters:
    ///   - open: Opens a watch, after a list if the last step asked for one. Nil ends the loop.
    ///   - handle: Takes an event. False ends the loop.
    ///   - pause: Hears why the watch ended, and returns the time until the next one. Nil ends the loop.
    package func run(
        open: () async throws -> ObjectWatch?,
        handle: (ObjectEvent) async throws -> Bool,
        pause: ((any Error)?, WatchRetry.Step) async throws -> Duration?
    ) async throws {
        var retry: WatchRetry = retry
        var newest: Int64 = 0
        var followsList: Bool = true
        while !Task.isCancelled {
            let before: Int64 = newest
            var failure: (any Error)?
            var lasted: Duration = .zero
            do {
                guard let events = try await open() else { return }
                let opened: Int64 = clockwork.monotonic().nanoseconds
                defer {
                    events.close()
                    lasted = .nanoseconds(clockwork.monotonic().nanoseconds - opened)
                }
                while let event = try await events.next() {
                    newest = max(newest, event.resourceVersion)
                    guard try await handle(event) else { return }
                }
            } catch {
                failure = error
            }
            guard !Task.isCancelled else { return }
            // A server whose watches expire after their first event must not be flooded with lists.
            let step: WatchRetry.Step = retry.next(
                after: failure as? APIFailure, openFor: lasted,
                hasAdvanced: !followsList && newest != before)
            followsList = step.needsList
            if step.needsList { newest = 0 }
            guard let delay = try await pause(failure, step) else { return }
            // The loop's condition notices a cancellation.
            try? await clockwork.sleep(for: delay)
        }
    }
}
