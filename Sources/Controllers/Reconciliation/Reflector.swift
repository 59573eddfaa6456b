package import APIClient
internal import Environment
package import Logging
package import ResourceModel

/// Lists one kind, watches it, and resumes after a lost connection. The caches of planners and of
/// operators are both fed by it.
package struct Reflector: Sendable {
    private let kind: String
    private let clockwork: Clockwork
    private let log: Logger

    package init(_ kind: GroupVersionKind, clockwork: Clockwork, log: Logger) {
        self.init(named: "\(kind)", clockwork: clockwork, log: log)
    }

    /// - Parameter name: of what is watched, for the log.
    package init(named name: String, clockwork: Clockwork, log: Logger) {
        (kind, self.clockwork, self.log) = (name, clockwork, log)
    }

    /// Runs until the task is cancelled.
    /// - Parameters:
    ///   - isServed: asked before each list and watch; a no ends it.
    ///   - list: hands the objects to the cache, and returns their resource version.
    package func run(
        while isServed: () async -> Bool = { true },
        list: () async throws(APIFailure) -> Int64,
        watch: (_ after: Int64) async throws(APIFailure) -> ObjectWatch,
        tell: (ObjectEvent) async -> Void
    ) async {
        var version: Int64?
        var retry = WatchRetry()
        while !Task.isCancelled, await isServed() {
            let before: Int64? = version
            var failure: APIFailure?
            var open: Duration = .zero
            do throws(APIFailure) {
                if version == nil { version = try await list() }
                let events: ObjectWatch = try await watch(version ?? 0)
                let opened: Int64 = clockwork.monotonic().nanoseconds
                defer {
                    events.close()
                    open = .nanoseconds(clockwork.monotonic().nanoseconds - opened)
                }
                while let event = try await events.next() {
                    version = max(version ?? 0, event.resourceVersion)
                    await tell(event)
                }
            } catch {
                failure = error
                if !Task.isCancelled {
                    log.log(
                        level: error.needsRelist ? .info : .warning,
                        error.needsRelist ? "watch expired, listing again" : "watch failed",
                        metadata: ["kind": "\(kind)", "reason": "\(error.message)"])
                }
            }
            guard !Task.isCancelled else { return }
            let step: WatchRetry.Step = retry.next(
                after: failure, openFor: open, hasAdvanced: before != nil && version != before)
            if step.needsList { version = nil }
            // The loop's condition notices a cancellation.
            try? await clockwork.sleep(for: step.delay)
        }
    }
}
