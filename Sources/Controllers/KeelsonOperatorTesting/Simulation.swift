internal import APIClient
internal import Environment
internal import Logging
internal import Operators
internal import Planning
internal import Primitives
internal import Reconciliation
internal import ResourceModel
internal import Synchronization

/// One run of a scenario. It drives the operator's own engine one step at a time: deliver an event,
/// reconcile an object, or let the user act.
final class Simulation {
    /// Retries and requeues that change nothing so many times in a row count as settled.
    private static let quietRounds: Int = 3

    let api: InMemoryAPI
    /// At each `settle`, and at the end.
    private(set) var states: [ClusterState] = []

    private let scenario: Scenario
    private let isRandom: Bool
    private let transport: FaultyTransport
    private let user: KubernetesClient
    private var engine: Engine
    /// Watch events on their way to the cache.
    private var pending: [ObjectStore.Change] = []
    /// Kinds whose watch is slow in this run.
    private var lagging: Set<GroupVersionKind> = []
    private var queue: [Engine.Work] = []
    private var timers: [(work: Engine.Work, seconds: Int64)] = []
    private var reconciles: Int = 0
    private var changes: Int = 0

    init(_ scenario: Scenario, faults: Faults) {
        self.scenario = scenario
        if case .random = faults { isRandom = true } else { isRandom = false }
        scenario.resetOutside()
        api = InMemoryAPI()
        transport = FaultyTransport(api, faults: faults)
        user = KubernetesClient(api, manager: "user")
        engine = Self.start(scenario, api, transport)
    }

    var writes: Int { transport.state.withLock { $0.writes } }
    var trace: [String] { transport.state.withLock { $0.trace } }

    func run() async throws {
        try Engine.checkSelectors(of: engine.controllers)
        for definition in try Engine.definitions(of: engine.controllers) {
            try await user.apply(definition)
        }
        lagging = Set(engine.kinds.filter { _ in chance(0.5) })
        for kind in engine.kinds { list(kind) }
        for action in scenario.actions + [.settle] {
            if isRandom {
                for _ in 0..<pick(12) { _ = try await step() }
            } else {
                try await settle()
            }
            try await perform(action)
            collectChanges()
        }
    }

    private static func start(
        _ scenario: Scenario, _ api: InMemoryAPI, _ transport: FaultyTransport
    ) -> Engine {
        let clockwork: Clockwork = Clockwork(
            wall: { api.store.withLock { $0.now } },
            monotonic: { MonotonicInstant(nanoseconds: 0) },
            wait: { _ in })
        return Engine(
            scenario.controllers(), transport: transport, instance: "test", clockwork: clockwork,
            log: Logger(label: "test") { _ in SwiftLogNoOpLogHandler() })
    }

    private func perform(_ action: Scenario.Action) async throws {
        switch action {
        case .settle:
            try await settle()
            note("settled")
            states.append(ClusterState(api.objects, outside: scenario.outsideState()))
        case .apply(let given):
            let object: JSON = try await admitted(given)
            let reference: ObjectReference = Resource(object).reference
            if api[reference]?.isTerminating == true { try await settle() }
            note("user applies \(reference)")
            try await user.apply(object)
        case .patch(let reference, let patch):
            _ = try await existing(reference)
            note("user patches \(reference)")
            try await user.patch(reference, patch)
        case .setStatus(let reference, let status):
            var object: JSON = try await existing(reference).json
            object["status"] = status
            note("user sets the status of \(reference)")
            try await user.updateStatus(object)
        case .delete(let reference):
            _ = try await existing(reference)
            note("user deletes \(reference)")
            try await user.delete(reference)
        }
    }

    /// What a user applies, in the storage version and after the controllers' webhooks.
    private func admitted(_ given: JSON) async throws -> JSON {
        let webhooks: WebhookSet = WebhookSet(engine.controllers)
        let stored: GroupVersionKind? = webhooks.converted.map { $0.groupVersionKind }.first {
            $0.groupKind == Resource(given).kind.groupKind
        }
        var object: JSON =
            try stored.map { try webhooks.convert(given, to: $0.groupVersion.description) } ?? given
        guard webhooks.admission.contains(where: { $0.kind == Resource(object).kind }) else {
            return object
        }
        let kind: ServedKind? = api.store.withLock { $0.kinds }.first {
            $0.kind == Resource(object).kind
        }
        object = try kind?.defaulted(object) ?? object
        let old: JSON? = api[Resource(object).reference]?.json
        object = try await webhooks.admit(object, old: old, mutating: true)
        return try await webhooks.admit(object, old: old, mutating: false)
    }

    private func existing(_ reference: ObjectReference) async throws -> Resource {
        if api[reference] == nil { try await settle() }
        guard let object = api[reference] else {
            throw OperatorError("\(reference) does not exist")
        }
        return object
    }

    private func settle() async throws {
        var quiet: Int = 0
        while true {
            let before: Int = activity
            while try await step() {}
            quiet = activity == before ? quiet + 1 : 0
            guard !timers.isEmpty, quiet <= Self.quietRounds else { return }
            fireTimers()
        }
    }

    private var activity: Int { changes + transport.state.withLock { $0.injected } }

    private func fireTimers() {
        advance(seconds: timers.map(\.seconds).max() ?? 0)
        enqueue(timers.map(\.work))
        timers = []
    }

    /// - Returns: whether there was anything to do.
    private func step() async throws -> Bool {
        if !timers.isEmpty, chance(0.3) { fireTimers() }
        guard !pending.isEmpty else {
            guard !queue.isEmpty else { return false }
            try await reconcile()
            return true
        }
        let kind: GroupVersionKind = pending[pick(pending.count)].object.kind
        if transport.state.withLock({ $0.injects(probability: 0.05) }) {
            note("fault: events of \(kind.kind) are missed, and it is listed again")
            list(kind)
        } else if !queue.isEmpty, chance(lagging.contains(kind) ? 0.95 : 0.3) {
            try await reconcile()
        } else if !timers.isEmpty, lagging.contains(kind), chance(0.9) {
            // A retry overtakes the slow watch.
            fireTimers()
        } else if let index = pending.firstIndex(where: { $0.object.kind == kind }) {
            let change: ObjectStore.Change = pending.remove(at: index)
            enqueue(engine.observe(change.object, of: kind, isDeleted: change.isDeleted))
        }
        return true
    }

    private func reconcile() async throws {
        let work: Engine.Work = queue.remove(at: pick(queue.count))
        reconciles += 1
        guard reconciles <= scenario.reconcilesMax else {
            let last: String = trace.suffix(4).joined(separator: "; ")
            throw OperatorError("not settled after \(scenario.reconcilesMax) reconciles: \(last)")
        }
        let stale: [String] = Set(pending.map(\.object.kind.kind)).sorted()
        note("reconcile \(work.key)" + (stale.isEmpty ? "" : ", events pending for \(stale)"))
        advance(seconds: 1)
        let outcome: Engine.Outcome = await engine.reconcile(work)
        collectChanges()
        guard !transport.state.withLock({ $0.hasCrashed }) else { return restart() }
        switch outcome {
        case .done: break
        case .requeue(let delay): timers.append((work, min(delay.components.seconds, 1 << 28)))
        case .failed(let message):
            note("failed: " + message)
            timers.append((work, 1))
        }
    }

    private func restart() {
        transport.state.withLock { $0.hasCrashed = false }
        engine = Self.start(scenario, api, transport)
        (queue, timers) = ([], [])
        for kind in engine.kinds { list(kind) }
    }

    private func list(_ kind: GroupVersionKind) {
        collectChanges()
        pending.removeAll { $0.object.kind == kind }
        let entries: [CacheEntry] = api.objects.filter {
            $0.kind == kind && engine.cache.selects($0)
        }.map(CacheEntry.init)
        enqueue(engine.replace(kind, with: entries, version: api.store.withLock { $0.revision }))
    }

    private func collectChanges() {
        let new: [ObjectStore.Change] = api.store.withLock { store in
            defer { store.changes = [] }
            return store.changes
        }
        changes += new.count { $0.object.kind.kind != "Event" }
        pending += new.filter { engine.kinds.contains($0.object.kind) }
    }

    private func enqueue(_ affected: [Engine.Work]) {
        for work in affected where !queue.contains(work) { queue.append(work) }
    }

    private func advance(seconds: Int64) {
        api.store.withLock { $0.now = $0.now.adding(seconds: max(0, seconds)) }
    }

    private func note(_ line: String) { transport.state.withLock { $0.trace.append(line) } }

    private func chance(_ probability: Double) -> Bool {
        isRandom && transport.state.withLock { $0.random.chance(probability) }
    }

    private func pick(_ count: Int) -> Int {
        isRandom ? transport.state.withLock { $0.random.below(count) } : 0
    }
}
