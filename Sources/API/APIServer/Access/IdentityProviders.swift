internal import APIClient
package import Authorization
internal import Logging
internal import ResourceModel
internal import Synchronization

/// The AuthenticationConfiguration in force. A change of its file takes effect without a restart;
/// while the file is invalid or missing, the last valid one stays.
package final class IdentityProviders: Sendable {
    private struct State {
        var configuration: AuthenticationConfiguration
        var providers: [IdentityProvider]
    }

    private static let interval: Duration = .seconds(2)
    /// An error that repeats in the log becomes a problem in `keelson status`.
    private static let readsPerError: Int = 15

    private let state: Mutex<State>
    private let reread: (@Sendable () throws -> AuthenticationConfiguration)?

    package init(
        _ configuration: AuthenticationConfiguration,
        reread: (@Sendable () throws -> AuthenticationConfiguration)? = nil
    ) {
        let providers: [IdentityProvider] = configuration.providers.map { IdentityProvider($0) }
        state = Mutex(State(configuration: configuration, providers: providers))
        self.reread = reread
    }

    var all: [IdentityProvider] { state.withLock { $0.providers } }
    var anonymousPaths: [String]? { state.withLock { $0.configuration.anonymousPaths } }

    /// Keeps the providers' keys current and follows the file, until the task is cancelled.
    func maintain(_ clock: Clockwork, log: Logger) async {
        repeat {
            await withDiscardingTaskGroup { group in
                for provider in all {
                    group.addTask { await provider.maintainKeys(clock, log: log) }
                }
                guard let next = await nextConfiguration(clock, log: log) else { return }
                let earlier: [IdentityProvider] = all
                let providers: [IdentityProvider] = next.providers.map {
                    IdentityProvider($0, after: earlier)
                }
                state.withLock { $0 = State(configuration: next, providers: providers) }
                log.info("reloaded the authentication configuration")
                group.cancelAll()
            }
        } while reread != nil && !Task.isCancelled
    }

    /// Nil without a file, and once the task is cancelled.
    private func nextConfiguration(_ clock: Clockwork, log: Logger) async
        -> AuthenticationConfiguration?
    {
        guard let reread else { return nil }
        let current: AuthenticationConfiguration = state.withLock { $0.configuration }
        var candidate: JSON?
        var failures: Int = 0
        while (try? await clock.sleep(for: Self.interval)) != nil {
            do {
                let found: AuthenticationConfiguration = try reread()
                failures = 0
                // Two reads must agree: the start of a file that is being written may be valid,
                // and lack its last rules.
                let isChanged: Bool =
                    found.document != current.document
                    || found.providers.map(\.algorithms) != current.providers.map(\.algorithms)
                if isChanged, found.document == candidate { return found }
                candidate = found.document
            } catch {
                failures += 1
                guard failures % Self.readsPerError == 2 else { continue }
                log.error(
                    "failed to reload the authentication configuration",
                    metadata: ["reason": "\(error)"])
            }
        }
        return nil
    }
}
