internal import Dispatch
package import ResourceModel
internal import Synchronization

extension ClusterClient {
    package struct Outcome: Sendable {
        package var result: Result<JSON, any Error>
        package var warnings: [String]
    }

    private final class Progress: Sendable {
        let next: Atomic<Int> = Atomic(0)
        let outcomes: Mutex<[Int: Outcome]> = Mutex([:])
    }

    /// Well within the seats that API Priority and Fairness gives one user.
    private static let connectionsMax: Int = 16

    /// Sends requests that do not depend on each other, several at a time.
    /// - Returns: an outcome for each, with its warnings.
    package func json(all requests: [Request]) -> [Outcome] {
        let progress: Progress = Progress()
        let work: @Sendable (ClusterClient) -> Void = { client in
            let usual: (String) -> Void = client.onWarning
            defer { client.onWarning = usual }
            while case let index = progress.next.add(1, ordering: .relaxed).oldValue,
                index < requests.count
            {
                var warnings: [String] = []
                client.onWarning = { warnings.append($0) }
                let result: Result<JSON, any Error> = Result { try client.json(requests[index]) }
                progress.outcomes.withLock { [warnings] in
                    $0[index] = Outcome(result: result, warnings: warnings)
                }
            }
        }
        let group: DispatchGroup = DispatchGroup()
        // A handshake costs as much as a few requests. With -v, all are logged in order.
        for _ in 1..<max(1, min(endpoint.isVerbose ? 1 : Self.connectionsMax, requests.count / 4)) {
            DispatchQueue(label: "keelson.requests").async(group: group) {
                [endpoint, requestTimeout] in
                work(ClusterClient(endpoint, requestTimeout: requestTimeout) { _ in })
            }
        }
        work(self)
        group.wait()
        return progress.outcomes.withLock { outcomes in requests.indices.compactMap { outcomes[$0] }
        }
    }
}
