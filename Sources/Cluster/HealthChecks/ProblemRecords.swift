internal import APIClient
internal import ClusterPlanning
internal import Logging
internal import Objects
internal import Planning
internal import ProblemPlanning
internal import ResourceModel

/// Writes Problems. One that the API refuses stays in memory, so that the receiver is also told of a
/// full store or a broken webhook.
struct ProblemRecords: Sendable {
    private static let retryInterval: Duration = .seconds(30)

    /// Whether the last write failed for a reason that will fail the next one too.
    private(set) var isAPIFailing: Bool = false
    private let client: ObjectClient
    private let log: Logger
    /// The resource version of the last write.
    private var written: Int64 = 0
    private var unsaved: [ObjectKey: Problem] = [:]
    private var nextRetry: ContinuousClock.Instant = .now

    init(_ client: ObjectClient, log: Logger) {
        self.client = client
        self.log = log
    }

    /// Nil until the cache shows the last write.
    func all(in cache: ObjectCache) -> [Problem]? {
        guard cache.resourceVersion >= written else { return nil }
        return cache.all.filter { unsaved[$0.key] == nil }.map { Problem($0.json) }
            + unsaved.sorted { $0.key < $1.key }.map(\.value)
    }

    /// - Returns: The stored Problem; nil if it was not written.
    @discardableResult
    mutating func save(_ problem: Problem) async -> Problem? {
        let key = ObjectKey(problem.namespace, problem.name)
        unsaved[key] = problem
        // Each call may wait for a webhook's timeout, which would delay the message.
        guard !isAPIFailing else { return nil }
        do throws(APIFailure) {
            let saved: JSON =
                problem.uid.isEmpty
                ? try await client.create(
                    problem.json, at: .init(Problem.groupVersionKind, namespace: problem.namespace))
                : try await client.update(problem.json, at: Self.address(of: problem))
            written = Resource(saved).version
            unsaved[key] = nil
            return Problem(saved)
        } catch {
            // Another client has changed or deleted it, and the next round starts from that.
            if [404, 409].contains(error.code) { unsaved[key] = nil } else { note(error) }
            return nil
        }
    }

    mutating func delete(_ problem: Problem) async {
        unsaved[ObjectKey(problem.namespace, problem.name)] = nil
        guard !problem.uid.isEmpty, !isAPIFailing else { return }
        do throws(APIFailure) {
            try await client.delete(Self.address(of: problem), uid: problem.uid)
        } catch {
            if error.code >= 500 { note(error) }
        }
    }

    mutating func retryIfDue() async {
        guard .now >= nextRetry else { return }
        isAPIFailing = false
        for (_, problem) in unsaved.sorted(by: { $0.key < $1.key }) { await save(problem) }
    }

    private mutating func note(_ failure: APIFailure) {
        if .now >= nextRetry {
            log.warning("failed to record a problem", metadata: ["reason": "\(failure.message)"])
        }
        isAPIFailing = failure.code >= 500
        nextRetry = .now + Self.retryInterval
    }

    private static func address(of problem: Problem) -> ObjectClient.Address {
        ObjectClient.Address(
            Problem.groupVersionKind, namespace: problem.namespace, name: problem.name)
    }
}
