package import APIClient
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
        // Only `pause` could make it throw.
        try? await WatchLoop(clockwork: clockwork).run {
            guard await isServed() else { return nil }
            if version == nil { version = try await list() }
            return try await watch(version ?? 0)
        } handle: { event in
            version = max(version ?? 0, event.resourceVersion)
            await tell(event)
            return true
        } pause: { error, step in
            if let failure = error as? APIFailure {
                log.log(
                    level: failure.needsRelist ? .info : .warning,
                    failure.needsRelist ? "watch expired, listing again" : "watch failed",
                    metadata: ["kind": "\(kind)", "reason": "\(failure.message)"])
            }
            if step.needsList { version = nil }
            return step.delay
        }
    }
}
