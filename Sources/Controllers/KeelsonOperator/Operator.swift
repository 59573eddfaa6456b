public import APIClient
internal import ControllerHost
internal import FoundationEssentials
public import Logging
public import Operators
internal import Planning
internal import Reconciliation
internal import ResourceModel
internal import Synchronization

/// Runs controllers. `Operator.main` is a whole program; use an instance to embed them in another.
public final class Operator: Sendable {
    public struct Settings: Sendable {
        /// The only namespace to watch; empty for all.
        public var namespace: String = ""
        public var installsDefinitions: Bool = true
        public var electsLeader: Bool = true
        public var leaseNamespace: String = "default"
        /// Concurrent reconciles of each controller.
        public var workers: Int = 8
        /// How long reconciles in progress may take after a stop, before they are cancelled.
        public var shutdownTimeout: Duration = .seconds(20)

        package var webhooks: (any WebhookServing)?

        public init() {}
    }

    private enum Phase {
        case starting
        case standby
        case syncing
        case leading
    }

    private let controllers: [any Controller]
    private let transport: any APITransport
    private let settings: Settings
    private let log: Logger
    /// Of the lease, and the field manager of the CRDs.
    private let name: String
    private let identity: String
    private let queues: [ControllerQueue<ObjectKey>]
    private let phase: Mutex<Phase> = Mutex(.starting)

    /// - Throws: `OperatorError` for settings or names that cannot work.
    public init(
        _ controllers: [any Controller], transport: any APITransport,
        settings: Settings = Settings(), log: Logger = Logger(label: "operator")
    ) throws {
        let names: [String] = controllers.map(\.name)
        guard let first = names.first, Set(names).count == names.count else {
            throw OperatorError("an operator needs at least one controller, each with its own name")
        }
        let allowed: Set<Character> = Set("abcdefghijklmnopqrstuvwxyz0123456789-.")
        if let bad = names.first(where: { $0.isEmpty || !allowed.isSuperset(of: $0) }) {
            throw OperatorError("invalid controller name \"\(bad)\": use a-z, 0-9, '-' and '.'")
        }
        guard settings.workers > 0 else { throw OperatorError("workers must be at least 1") }
        try Engine.checkSelectors(of: controllers)
        guard settings.webhooks != nil || WebhookSet(controllers).isEmpty else {
            throw OperatorError(
                "webhooks and versions need a server: import KeelsonOperatorWebhooks, and call mainWithWebhooks"
            )
        }
        self.controllers = controllers
        self.transport = transport
        self.settings = settings
        self.log = log
        name = first
        identity = "\(ProcessInfo.processInfo.hostName)_\(UUID().uuidString.lowercased())"
        queues = names.map { _ in
            ControllerQueue(workers: settings.workers, clockwork: .ofMachine)
        }
    }

    /// True for a leader whose caches are filled, and for a standby, so that a rollout can proceed.
    public var isReady: Bool { phase.withLock { $0 == .standby || $0 == .leading } }

    /// In Prometheus' text format.
    public var metrics: String {
        let isLeader: Bool = phase.withLock { $0 == .syncing || $0 == .leading }
        return QueueMetrics.text(of: zip(controllers, queues).map { ($0.name, $1.metrics) })
            + "# TYPE leader_election_master_status gauge\n"
            + "leader_election_master_status{name=\"\(name)\"} \(isLeader ? 1 : 0)\n"
    }

    /// Runs until `stop` yields or finishes; then lets reconciles in progress end and releases the
    /// lease. Call it once.
    /// - Throws: if the server refuses a CRD or the lease. An unreachable server is retried.
    public func run(until stop: AsyncStream<Void>) async throws {
        let (drained, finish): (AsyncStream<Void>, AsyncStream<Void>.Continuation) =
            AsyncStream.makeStream()
        // Whether the group must wait for the other task.
        try await withThrowingTaskGroup(of: Bool.self) { group in
            group.addTask {
                for await _ in stop { break }
                await self.drain()
                finish.finish()
                return self.settings.electsLeader && self.phase.withLock { $0 != .starting }
            }
            group.addTask {
                // Every replica answers, the standbys too.
                try await self.settings.webhooks?.start(
                    KubernetesClient(self.transport, manager: self.name))
                defer { self.settings.webhooks?.stop() }
                try await self.prepare()
                await self.compete(until: drained)
                return false
            }
            if try await group.next() == true { _ = try await group.next() }
            group.cancelAll()
        }
    }

    private func drain() async {
        for queue in queues { queue.drain() }
        let deadline: ContinuousClock.Instant = .now + settings.shutdownTimeout
        while !queues.allSatisfy(\.isIdle), ContinuousClock.now < deadline, !Task.isCancelled {
            try? await Task.sleep(for: .milliseconds(20))
        }
    }

    private func prepare() async throws {
        let preflight: Preflight = Preflight(
            client: KubernetesClient(transport, manager: name), log: log)
        if settings.installsDefinitions {
            for definition in try Engine.definitions(of: controllers) {
                try await preflight.install(settings.webhooks?.completed(definition) ?? definition)
            }
            try await settings.webhooks?.register(preflight.client)
        }
        if settings.electsLeader {
            try await preflight.checkLease(
                ObjectReference(.leaseResource, settings.leaseNamespace, leaseName))
        }
    }

    /// Operators that watch different namespaces do not exclude each other.
    private var leaseName: String {
        settings.namespace.isEmpty ? name : "\(name).\(settings.namespace)"
    }

    private func compete(until stop: AsyncStream<Void>) async {
        guard settings.electsLeader else { return await lead(through: transport) }
        phase.withLock { $0 = .standby }
        var lease: LeaderElection.Settings = .init(name: leaseName, identity: identity)
        lease.namespace = settings.leaseNamespace
        let election: LeaderElection = LeaderElection(
            lease, client: ObjectClient(transport, manager: name), clockwork: .ofMachine, log: log)
        await election.run(until: stop) { leadership in
            await self.lead(through: FencedTransport(base: self.transport, leadership: leadership))
        }
    }

    private func lead(through transport: any APITransport) async {
        phase.withLock { $0 = .syncing }
        defer { phase.withLock { $0 = .standby } }
        let engine: Engine = Engine(
            controllers, transport: transport, instance: identity, clockwork: .ofMachine, log: log)
        let (lists, listed):
            (AsyncStream<GroupVersionKind>, AsyncStream<GroupVersionKind>.Continuation) =
                AsyncStream.makeStream()
        await withDiscardingTaskGroup { group in
            for kind in engine.kinds {
                group.addTask {
                    await engine.follow(kind, namespace: self.settings.namespace, log: self.log) {
                        for work in $0 { self.queues[work.controller].add([work.key]) }
                    } onList: {
                        listed.yield(kind)
                    }
                }
            }
            var unlisted: Set<GroupVersionKind> = Set(engine.kinds)
            for await kind in lists {
                unlisted.remove(kind)
                if unlisted.isEmpty { break }
            }
            listed.finish()
            guard unlisted.isEmpty else { return }
            phase.withLock { $0 = .leading }
            log.info("caches are synced, starting workers")
            for (index, queue) in queues.enumerated() {
                group.addTask {
                    await queue.run {
                        switch await engine.reconcile(Engine.Work(controller: index, key: $0)) {
                        case .done: .done
                        case .requeue(let delay): .requeue(after: delay)
                        case .failed: .failed
                        }
                    }
                }
            }
        }
    }
}

/// Stands in a module of its own, so that other operators need no TLS server.
package protocol WebhookServing: Sendable {
    func start(_ client: KubernetesClient) async throws
    /// A CRD with the address of its conversion webhook.
    func completed(_ definition: JSON) -> JSON
    /// Applies the webhook configurations.
    func register(_ client: KubernetesClient) async throws
    func stop()
}

/// Sends no write once the lease has run out, even from a reconcile that ignores cancellation.
private struct FencedTransport: APITransport {
    let base: any APITransport
    let leadership: Leadership

    func send(_ request: APIRequest) async throws(APIFailure) -> any APIAnswer {
        guard request.method == "GET" || leadership.isHeld else {
            throw .serviceUnavailable("the leader lease is lost")
        }
        return try await base.send(request)
    }
}
