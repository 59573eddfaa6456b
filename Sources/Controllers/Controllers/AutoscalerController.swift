internal import APIClient
internal import Kinds
internal import Logging
internal import Planning
internal import Reconciliation
internal import ResourceModel

/// Evaluates each HorizontalPodAutoscaler when its spec changes, and every 15 seconds. It is no
/// planner because metrics cannot be watched, and because it remembers its recommendations.
actor AutoscalerController {
    private static let kind: GroupVersionKind = GroupVersionKind(
        group: "autoscaling", version: "v2", kind: "HorizontalPodAutoscaler")
    private static let periodMilliseconds: Int64 = 15_000
    /// Autoscalers that are evaluated at a time.
    private static let widthMax: Int = 8

    private let client: ObjectClient
    private let clockwork: Clockwork
    private let log: Logger
    private let mayWrite: @Sendable () -> Bool
    private let events: EventRecorder
    private let wakes: AsyncStream<Void>
    private let wake: AsyncStream<Void>.Continuation

    private var autoscalers: ObjectCache = ObjectCache()
    private var due: Set<ObjectKey> = []
    /// By uid.
    private var histories: [String: ScalingHistory] = [:]

    init(
        _ client: ObjectClient, instance: String, clockwork: Clockwork, log: Logger,
        mayWrite: @escaping @Sendable () -> Bool
    ) {
        self.client = client.asManager(AutoscalerStep.component)
        self.clockwork = clockwork
        self.log = log
        self.mayWrite = mayWrite
        events = EventRecorder(client: client, instance: instance, clockwork: clockwork, log: log)
        (wakes, wake) = AsyncStream.makeStream(bufferingPolicy: .bufferingNewest(1))
    }

    /// Runs until the task is cancelled.
    func run() async {
        let informer: Informer = Informer(client, Self.kind, clockwork: clockwork, log: log)
        await withDiscardingTaskGroup { group in
            group.addTask { await informer.run { await self.learn($0) } }
            var isTicking: Bool = false
            for await _ in wakes {
                if !isTicking { group.addTask { await self.tick() } }
                isTicking = true
                await evaluateDue()
            }
        }
    }

    private func learn(_ news: Informer.News) {
        for change in autoscalers.take(news) {
            switch change {
            case .added(let new): due.insert(new.key)
            case .changed(let old, let new):
                if HorizontalPodAutoscaler(old.json).spec.json
                    != HorizontalPodAutoscaler(new.json).spec.json
                {
                    due.insert(new.key)
                }
            case .removed, .stale: break
            }
        }
        if !due.isEmpty { wake.yield() }
    }

    private func tick() async {
        while !Task.isCancelled {
            await clockwork.pause(milliseconds: Self.periodMilliseconds)
            let known: ObjectCache = autoscalers
            histories = histories.filter { known.object(uid: $0.key) != nil }
            due.formUnion(known.all.map(\.key))
            wake.yield()
        }
    }

    private func evaluateDue() async {
        let keys: [ObjectKey] = due.sorted()
        due = []
        await withTaskGroup(of: Void.self) { group in
            for (index, key) in keys.enumerated() {
                if index >= Self.widthMax { await group.next() }
                group.addTask { await self.evaluate(key) }
            }
        }
    }

    private func evaluate(_ key: ObjectKey) async {
        guard var autoscaler = autoscalers[key], !autoscaler.isTerminating else { return }
        var step: AutoscalerStep = AutoscalerStep(autoscaler, at: clockwork.wall())
        var failure: String = "FailedGetScale"
        do throws(APIFailure) {
            let path: String = try await scalePath(of: autoscaler)
            var scale = AutoscalingV1.Scale(try await client.call(APIRequest("GET", path)))
            let current = Int(Int32(clamping: scale.spec.replicas))
            let source: MetricSource = MetricSource(
                client: client, namespace: autoscaler.namespace,
                selector: scale.status.selector)
            let results: [Result<ReplicaProposal, AutoscalingFailure>] = await source.proposals(
                for: step.metrics, current: current, behavior: step.behavior, at: clockwork.wall())
            let desired: Int = step.decide(
                current: current, results, &histories[autoscaler.uid, default: ScalingHistory()])
            if desired != current, mayWrite() {
                failure = "FailedUpdateScale"
                if desired == 0 {
                    step.noteZero(true)
                    let address = ObjectClient.Address(
                        Self.kind, namespace: autoscaler.namespace, name: autoscaler.name,
                        subresource: "status")
                    autoscaler = Resource(try await client.patch(address, ["status": step.status]))
                }
                scale.spec.replicas = desired
                _ = try await client.call(
                    APIRequest(
                        "PUT", "\(path)?fieldManager=\(AutoscalerStep.component)",
                        contentType: "application/json", body: scale.json.encoded))
                histories[autoscaler.uid]?.noteChange(by: desired - current, at: clockwork.wall())
                step.noteRescale(to: desired)
            }
        } catch {
            step.fail(failure, error.message)
        }
        await report(step.status, step.notes, of: autoscaler)
    }

    private func report(_ status: JSON, _ notes: [EventNote], of autoscaler: Resource) async {
        guard mayWrite(), !Task.isCancelled else { return }
        for note in notes { await events.tell(note) }
        guard !BuiltInKinds.isStored(status, in: autoscaler.json) else { return }
        do {
            _ = try await PlanPerformer(client).perform(
                .updateStatus(
                    autoscaler.reference, status: status,
                    resourceVersion: autoscaler.resourceVersion),
                on: autoscaler.json)
        } catch {
            guard error.reason != .conflict, error.reason != .notFound else { return }
            log.warning(
                "failed to update autoscaler status",
                metadata: ["key": "\(autoscaler.key)", "reason": "\(error.message)"])
        }
    }

    private func scalePath(of autoscaler: Resource) async throws(APIFailure) -> String {
        let target: AutoscalingV2.CrossVersionObjectReference = HorizontalPodAutoscaler(
            autoscaler.json
        ).spec.scaleTargetRef
        let (path, resource): (String, String) = try await MetricSource.resource(of: target, client)
        let name: String = ObjectClient.escaped(target.name)
        return "\(path)/namespaces/\(autoscaler.namespace)/\(resource)/\(name)/scale"
    }
}
