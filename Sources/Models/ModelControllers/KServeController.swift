package import APIClient
internal import KServe
package import Logging
internal import Planning
internal import Reconciliation
internal import ResourceModel

/// Runs InferenceServices for as long as their definition is Keelson's own.
package struct KServeController: Sendable {
    private let client: ObjectClient
    private let instance: String
    private let clockwork: Clockwork
    private let log: Logger

    package init(_ transport: any APITransport, instance: String, clockwork: Clockwork, log: Logger)
    {
        client = ObjectClient(transport, manager: InferenceServicePlanner.name)
            .knowing(KServeDefinitions.resources)
        (self.instance, self.clockwork, self.log) = (instance, clockwork, log)
    }

    /// Runs until the task is cancelled.
    package func run(mayWrite: @escaping @Sendable () -> Bool) async {
        let (news, teller): (AsyncStream<Informer.News>, AsyncStream<Informer.News>.Continuation) =
            AsyncStream.makeStream()
        let informer: Informer = Informer(
            client, .customResourceDefinition,
            fieldSelector: "metadata.name=" + KServeDefinitions.mainName,
            clockwork: clockwork, log: log)
        await withDiscardingTaskGroup { group in
            group.addTask { await informer.run { teller.yield($0) } }
            var definitions: ObjectCache = ObjectCache()
            var running: AsyncStream<Void>.Continuation?
            for await item in news {
                _ = definitions.take(item)
                let isOn: Bool = definitions.all.contains {
                    KServeDefinitions.isOurs($0.json) && !$0.isTerminating
                }
                guard isOn != (running != nil) else { continue }
                running.take()?.finish()
                guard isOn else { continue }
                let (stop, stopper): (AsyncStream<Void>, AsyncStream<Void>.Continuation) =
                    AsyncStream.makeStream()
                running = stopper
                group.addTask { await plan(until: stop, mayWrite) }
            }
        }
    }

    private func plan(until stop: AsyncStream<Void>, _ mayWrite: @escaping @Sendable () -> Bool)
        async
    {
        let loop: ControllerLoop = ControllerLoop(
            [InferenceServicePlanner()], client: client, instance: instance, clockwork: clockwork,
            log: log,
            mayWrite: mayWrite)
        await withDiscardingTaskGroup { group in
            group.addTask { await loop.run() }
            for await _ in stop { break }
            group.cancelAll()
        }
    }
}
