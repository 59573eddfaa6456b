internal import APIClient
internal import HostSystem
internal import Logging
internal import Primitives
internal import Reconciliation
internal import ResourceModel

/// Repeats a server's pass over one of the cluster's own objects whenever something that it watches changes.
struct ObjectFollower: Sendable {
    private static let backoff = Backoff(first: .milliseconds(200), longest: .seconds(10))

    let client: ObjectClient
    let log: Logger
    let wakeups: Wakeups

    init(_ client: ObjectClient, wakeups: Wakeups = Wakeups(), log: Logger) {
        self.client = client
        self.wakeups = wakeups
        self.log = log
    }

    /// Runs until the task is cancelled.
    /// - Parameters:
    ///   - collections: paths, each ending in `?` or `&`.
    ///   - pass: returns when it is due again without a change; nil for never.
    func run(watching collections: [String], pass: @Sendable () async throws -> Duration?) async {
        await withDiscardingTaskGroup { group in
            for collection in collections { group.addTask { await watch(collection) } }
            var failures: Int = 0
            var alarm: ContinuousClock.Instant?
            for await _ in wakeups.stream {
                var delay: Duration?
                do {
                    delay = try await pass()
                    failures = 0
                } catch {
                    // Servers conflict routinely, and a store that is away or full is reported by itself.
                    log.debug(
                        "failed to follow the cluster's objects", metadata: ["reason": "\(error)"])
                    delay = Self.backoff.delay(retry: failures)
                    failures += 1
                }
                guard let delay, alarm.map({ $0 <= .now || $0 > .now + delay }) ?? true else {
                    continue
                }
                let due: ContinuousClock.Instant = .now + delay
                alarm = due
                group.addTask { if (try? await Task.sleep(until: due)) != nil { wakeups.send() } }
            }
        }
    }

    private func watch(_ collection: String) async {
        await Reflector(named: collection, clockwork: .ofMachine, log: log).run {
            () async throws(APIFailure) in
            defer { wakeups.send() }
            return try await client.list(target: collection + "limit=500") { _ in () }
                .resourceVersion
        } watch: { (version) async throws(APIFailure) in
            ObjectWatch(
                try await client.stream(collection + ObjectWatch.query(after: "\(version)")))
        } tell: { event in
            if case .bookmark = event { return }
            wakeups.send()
        }
    }
}

extension ObjectClient {
    /// Nil if there is no such object.
    func find(_ path: String) async throws(APIFailure) -> JSON? {
        do throws(APIFailure) {
            return try await call(APIRequest("GET", path))
        } catch {
            guard error.code == 404 else { throw error }
            return nil
        }
    }

    @discardableResult
    func put(_ object: JSON, at path: String, method: String = "PUT") async throws(APIFailure)
        -> JSON
    {
        try await call(
            APIRequest(method, path, contentType: "application/json", body: object.encoded))
    }
}
