package import APIClient
package import Logging
internal import ModelKinds
internal import ModelPlanning
internal import Planning
internal import Reconciliation
internal import ResourceModel

/// Runs the `status.queries` of all ModelDeployments, each for as long as it is listed.
package actor ReplicaInspector {
    private let transport: any APITransport
    private let clockwork: Clockwork
    private let log: Logger
    /// By the UID of their ModelDeployment.
    private var listed: [String: Set<ReplicaQuery>] = [:]
    private var running: Set<ReplicaQuery> = []

    package init(_ transport: any APITransport, clockwork: Clockwork, log: Logger) {
        self.transport = transport
        self.clockwork = clockwork
        self.log = log
    }

    /// Runs until the task is cancelled.
    package func run(mayWrite: @escaping @Sendable () -> Bool) async {
        let (due, queue): (AsyncStream<ReplicaQuery>, AsyncStream<ReplicaQuery>.Continuation) =
            AsyncStream.makeStream()
        let client: ObjectClient = ObjectClient(transport, manager: ReplicaQuery.manager)
            .knowing([.modelDeployment: KindDefinition.modelDeployment.resource])
        let informer = Informer(client, .modelDeployment, clockwork: clockwork, log: log)
        await withDiscardingTaskGroup { group in
            group.addTask {
                await informer.run { for query in await self.learn($0) { queue.yield(query) } }
            }
            // Each has its own task, so that a pod that hangs holds up no other.
            for await query in due {
                group.addTask { await self.repeatWhileListed(query, mayWrite) }
            }
        }
    }

    /// - Returns: the queries that need a task.
    private func learn(_ news: Informer.News) -> [ReplicaQuery] {
        var changed: [JSON] = []
        switch news {
        case .list(let objects, _):
            listed = [:]
            changed = objects
        case .event(.added(let object)), .event(.modified(let object)): changed = [object]
        case .event(.deleted(let object)): listed[Resource(object).uid] = nil
        case .event(.bookmark): break
        }
        return changed.map(ModelsV1alpha1.ModelDeployment.init).flatMap { deployment in
            let queries: [ReplicaQuery] = deployment.status.queries.compactMap {
                ReplicaQuery($0, of: deployment)
            }
            listed[deployment.uid] = queries.isEmpty ? nil : Set(queries)
            return queries.filter { running.insert($0).inserted }
        }
    }

    private func repeatWhileListed(_ query: ReplicaQuery, _ mayWrite: () -> Bool) async {
        defer { running.remove(query) }
        var state = ReplicaQuery.State()
        while listed[query.owner]?.contains(query) == true, !Task.isCancelled {
            do throws(APIFailure) {
                if mayWrite() { try await query.step(&state, transport, clockwork) }
            } catch {
                if error.reason != .conflict {
                    log.warning(
                        "failed to record a replica's response",
                        metadata: [
                            "pod": "\(query.namespace)/\(query.pod)", "reason": "\(error.message)",
                        ])
                }
            }
            await clockwork.pause(
                milliseconds: query.kind == .health
                    ? 15_000 : min(10_000, 300 * (state.attempts + 1)))
        }
    }
}
