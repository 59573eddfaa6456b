package import APIClient
internal import Environment
internal import HostSystem
internal import Logging
internal import Objects
internal import ResourceModel

/// What the server takes from the world around it.
package struct ServerEnvironment: Sendable {
    /// Bits that nobody can guess.
    package var random: @Sendable () -> UInt64
    package var clock: Clockwork
    /// The interval between the bookmarks of a watch.
    package var bookmarkMilliseconds: Int64 = 5_000
    /// Why the store of this process lacks space, if it does; /readyz fails meanwhile.
    package var storeSpaceProblem: @Sendable () -> String? = { nil }
    /// False while ClusterSettings leave metrics.k8s.io to an add-on.
    package var servesResourceMetrics: @Sendable () -> Bool = { true }
    /// The class of a new Ingress while no IngressClass is the default. Its controller creates it on demand.
    package var builtInIngressClass: @Sendable () -> String? = { nil }

    package init(clock: Clockwork, random: @escaping @Sendable () -> UInt64) {
        self.clock = clock
        self.random = random
    }

    /// Seconds since 1970.
    package func now() -> Int64 { clock.wall().seconds }

    /// Nanoseconds of a clock that never goes back.
    package func monotonic() -> Int64 { clock.monotonic().nanoseconds }
}

extension ServerEnvironment {
    /// The machine's clocks and its entropy.
    package static var ofMachine: ServerEnvironment {
        ServerEnvironment(clock: .ofMachine) { .random(in: 0 ... .max) }
    }

    func uid() -> String { GeneratedName.uid(random(), random()) }

    func birth(in namespace: String?) -> ObjectMetadata.Birth {
        ObjectMetadata.Birth(namespace: namespace, uid: uid(), nowSeconds: now())
    }

    /// Calls `work` after each wake-up, and also after each `period`, until the task is cancelled.
    func serve(
        _ wakeups: Wakeups, period: Duration, log: Logger, tick: @escaping @Sendable () -> Void,
        _ work: () async throws(APIFailure) -> Void
    ) async {
        await withDiscardingTaskGroup { group in
            group.addTask {
                repeat { tick() } while (try? await clock.sleep(for: period)) != nil
            }
            for await _ in wakeups.stream {
                var pause: Duration = .milliseconds(100)
                do throws(APIFailure) {
                    try await work()
                } catch {
                    log.warning(
                        "status update failed; retrying", metadata: ["reason": "\(error.message)"])
                    pause = .seconds(2)
                    wakeups.send()
                }
                // Bursts of changes share one round.
                try? await clock.sleep(for: pause)
            }
            group.cancelAll()
        }
    }
}
