package import APIClient
internal import Environment
package import Logging
internal import Primitives
package import ResourceModel

/// Lists one kind, watches it, and resumes after a lost connection. The caches of planners and of
/// operators are both fed by it.
package struct Reflector: Sendable {
    private static let backoff = Backoff(
        firstMilliseconds: 50, longestMilliseconds: longestPauseMilliseconds)
    private static let longestPauseMilliseconds: Int64 = 5_000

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
        var retries: Int = 0
        while !Task.isCancelled, await isServed() {
            let before: Int64? = version
            do throws(APIFailure) {
                if version == nil { version = try await list() }
                let events: ObjectWatch = try await watch(version ?? 0)
                let lasting: MonotonicInstant = clockwork.monotonic().adding(
                    milliseconds: Self.longestPauseMilliseconds)
                defer {
                    events.close()
                    // A watch that has lasted ends the back-off, also if a list has to follow.
                    if lasting < clockwork.monotonic() { retries = 0 }
                }
                while let event = try await events.next() {
                    version = max(version ?? 0, event.resourceVersion)
                    await tell(event)
                }
            } catch {
                // A kind that was gone for a while may have lost objects without an event.
                if error.needsRelist || error.code == 404 { version = nil }
                if !Task.isCancelled {
                    log.log(
                        level: error.needsRelist ? .info : .warning,
                        error.needsRelist ? "watch expired, listing again" : "watch failed",
                        metadata: ["kind": "\(kind)", "reason": "\(error.message)"])
                }
            }
            guard !Task.isCancelled else { return }
            // A watch that told something has worked: what ends it is no reason to wait longer.
            if let before, let version, version > before { retries = 0 }
            await clockwork.pause(
                milliseconds: Self.backoff.milliseconds(retry: retries, jitter: .random(in: 0...1)))
            retries += 1
        }
    }
}
