package import Logging
internal import Synchronization

/// Tells a background job that keeps failing from its log: the same error twice within three
/// minutes. Jobs retry at least once a minute.
package final class FailingJobs: Sendable {
    private struct Failure {
        var last: ContinuousClock.Instant
        var reason: String
        var isRepeated: Bool
    }

    private let window: Duration = .seconds(180)
    private let failures: Mutex<[String: Failure]> = Mutex([:])

    package init() {}

    package func note(_ event: LogEvent) {
        guard event.level == .error else { return }
        let message: String = "\(event.message)"
        let reason: String =
            (event.metadata?["reason"] ?? event.metadata?["error"]).map { "\($0)" } ?? ""
        // Alarms are reported by themselves, and for just as long as they are raised.
        guard message.firstRange(of: " alarm of member ") == nil else { return }
        failures.withLock { failures in
            failures = failures.filter { .now - $0.value.last < window }
            guard failures.count < 100 || failures[message] != nil else { return }
            failures[message] = Failure(
                last: .now, reason: reason, isRepeated: failures[message] != nil)
        }
    }

    package var current: [String] {
        failures.withLock { $0 }.filter { $0.value.isRepeated && .now - $0.value.last < window }
            .map { "\($0.key): \($0.value.reason) (see the server's log)" }.sorted()
    }
}
