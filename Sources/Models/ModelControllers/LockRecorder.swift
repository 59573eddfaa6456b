package import APIClient
package import Logging
internal import ModelKinds
internal import ModelPlanning
internal import Planning
internal import Reconciliation
internal import ResourceModel

/// Copies the lock that a revision's first pod has resolved from its log to the revision's ConfigMap. The pod
/// runs the user's code, so it has no access to the API.
package actor LockRecorder {
    private static let logBytesMax: Int = 16 << 20

    private let transport: any APITransport
    private let client: ObjectClient
    private let clockwork: Clockwork
    private let log: Logger
    /// By UID: the ModelDeployments that have `status.locking`, and those that a task works on.
    private var pending: [String: Resource] = [:]
    private var busy: Set<String> = []

    package init(_ transport: any APITransport, clockwork: Clockwork, log: Logger) {
        (self.transport, self.clockwork, self.log) = (transport, clockwork, log)
        client = ObjectClient(transport, manager: "lock-recorder")
            .knowing([.modelDeployment: KindDefinition.modelDeployment.resource])
    }

    /// Runs until the task is cancelled.
    package func run(mayWrite: @escaping @Sendable () -> Bool) async {
        let (due, queue): (AsyncStream<String>, AsyncStream<String>.Continuation) =
            AsyncStream.makeStream()
        let informer = Informer(client, .modelDeployment, clockwork: clockwork, log: log)
        await withDiscardingTaskGroup { group in
            group.addTask {
                await informer.run { for uid in await self.learn($0) { queue.yield(uid) } }
            }
            // Each has its own task, so that a node that hangs holds up no other.
            for await uid in due { group.addTask { await self.work(on: uid, mayWrite) } }
        }
    }

    /// - Returns: the UIDs that need a task.
    private func learn(_ news: Informer.News) -> [String] {
        var changed: [JSON] = []
        switch news {
        case .list(let objects, _): (pending, changed) = ([:], objects)
        case .event(.added(let object)), .event(.modified(let object)): changed = [object]
        case .event(.deleted(let object)): pending[Resource(object).uid] = nil
        case .event(.bookmark): break
        }
        for object in changed.map({ Resource($0) }) {
            pending[object.uid] =
                ModelsV1alpha1.ModelDeployment(object.json).status[optional: \.locking] == nil
                ? nil : object
        }
        return pending.keys.filter { busy.insert($0).inserted }
    }

    private func work(on uid: String, _ mayWrite: () -> Bool) async {
        defer { busy.remove(uid) }
        var attempt: Int64 = 0
        while let deployment = pending[uid], mayWrite(), !Task.isCancelled {
            attempt += 1
            for entry in ModelsV1alpha1.ModelDeployment(deployment.json).status.locking {
                do throws(APIFailure) {
                    try await record(entry, of: deployment, reportsProblem: attempt > 5)
                } catch {
                    log.warning(
                        "failed to record a lock",
                        metadata: ["deployment": "\(deployment.key)", "reason": "\(error.message)"])
                }
            }
            await clockwork.pause(milliseconds: min(10_000, 300 * attempt))
        }
    }

    private func record(
        _ entry: ModelsV1alpha1.ModelLocking, of deployment: Resource, reportsProblem: Bool
    )
        async throws(APIFailure)
    {
        let address = ObjectClient.Address(
            ModelDeploymentPlanner.configMapKind, namespace: deployment.namespace,
            name: entry.revision)
        let environment = CoreV1.ConfigMap(try await client.get(address))
        guard environment.controller?.uid == deployment.uid,
            environment.data[PythonServer.lockKey] == nil
        else { return }
        var patch = CoreV1.ConfigMap(.emptyObject)
        patch.metadata.resourceVersion = environment.resourceVersion
        var problem: JSON = .null
        let pod: String = entry.pod
        do {
            let lock: String = try await readLock(
                "/api/v1/namespaces/\(deployment.namespace)/pods/\(ObjectClient.escaped(pod))/log"
                    + "?limitBytes=\(Self.logBytesMax)&container="
                    + ObjectClient.escaped(entry.container))
            patch.data.json = [
                PythonServer.lockKey: .string(lock), PythonServer.previousLockKey: .null,
            ]
        } catch {
            guard reportsProblem else { return }
            problem = .string(
                "cannot read the lock from the log of pod \(pod): \((error as? APIFailure)?.message ?? "\(error)")"
            )
        }
        patch.metadata.annotations.json[PythonServer.problemAnnotation] = problem
        _ = try await client.patch(address, patch.json)
    }

    private func readLock(_ target: String) async throws -> String {
        try await withThrowingTaskGroup(of: String.self) { [transport, clockwork] group in
            group.addTask {
                let answer: any APIAnswer = try await transport.send(APIRequest("GET", target))
                let body: [UInt8] = try await answer.body()
                guard answer.status == 200 else {
                    // What is no Status has only its code.
                    throw APIFailure.badRequest(
                        (try? JSON(parsing: body))["message"].stringValue
                            ?? "status \(answer.status)")
                }
                guard let lock = PythonServer.lock(inLog: body) else {
                    throw APIFailure.badRequest("it is no longer there; delete the pod")
                }
                return lock
            }
            group.addTask {
                await clockwork.pause(milliseconds: 15_000)
                throw APIFailure.badRequest("no response within 15 seconds")
            }
            defer { group.cancelAll() }
            return try await group.next() ?? ""
        }
    }
}
