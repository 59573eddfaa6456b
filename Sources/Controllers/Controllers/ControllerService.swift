package import APIClient
internal import HostSystem
internal import Kinds
package import Logging
package import Planning
package import Reconciliation
package import ResourceModel

/// The controllers of the control plane: everything that makes the actual state follow the
/// desired one, save what runs on nodes. One process of all that run them is active at a time.
package struct ControllerService: Sendable {
    private let client: ObjectClient
    private let instance: String
    private let clockwork: Clockwork
    private let log: Logger
    private let cluster: ControllerConfiguration?
    private let isAlone: @Sendable () -> Bool
    /// The planners of subjects above this one.
    package var addedPlanners: [any Planner] = []
    /// Their kinds, which the garbage collector watches too.
    package var addedKinds: [KindDefinition] = []
    /// The names of the kinds that `addedWork` reads from the caches.
    package var addedReads: Set<String> = []
    /// The planner of nodes, which a subject above this one may configure.
    package var nodeLifecycle = NodeLifecyclePlanner()
    /// Runs beside the planners while this process leads.
    package var addedWork: @Sendable (_ mayWrite: @escaping @Sendable () -> Bool) async -> Void = { _ in }
    /// Which controllers run, by name.
    package var isSelected: @Sendable (String) -> Bool = { _ in true }

    /// Set if the transport has the API server refuse the writes of a former holder of the lease.
    package var fencing: LeaderElection.Fencing?

    /// Is given the loop when this process begins to lead, and nil when it stops.
    package var onLoop: @Sendable (ControllerLoop?) -> Void = { _ in }

    /// - Parameter instance: the name of this process among those that run controllers.
    /// - Parameter cluster: nil leaves out the controllers of the network and of in-cluster clients.
    /// - Parameter isAlone: whether no other process can run controllers, so that no lease is needed.
    package init(
        _ transport: any APITransport, instance: String, cluster: ControllerConfiguration? = nil,
        isAlone: @escaping @Sendable () -> Bool = { false }, clockwork: Clockwork, log: Logger
    ) {
        self.isAlone = isAlone
        self.cluster = cluster
        client = ObjectClient(transport, manager: "keelson-controllers")
        self.instance = instance
        self.clockwork = clockwork
        self.log = log
    }

    /// Leads, or waits to lead, until something comes from `stop` or it ends: then another process
    /// takes over at once. If the task is cancelled, it has to wait for the lease to run out.
    package func run(until stop: AsyncStream<Void> = AsyncStream { _ in }) async {
        var settings = LeaderElection.Settings(name: Heartbeats.controllersLease.name, identity: instance)
        settings.isAlone = isAlone
        settings.fencing = fencing
        let election = LeaderElection(settings, client: client, clockwork: clockwork, log: log)
        await election.run(until: stop) { leadership in
            let client: ObjectClient = client.knowing(
                Dictionary(uniqueKeysWithValues: addedKinds.map { ($0.groupVersionKind, $0.resource) }))
            guard let release = await servedRelease() else { return }
            let loop = ControllerLoop(
                allPlanners(release).filter { isSelected(type(of: $0).name) },
                watching: Self.watched(in: release) + addedKinds.map(\.groupVersionKind), client: client,
                instance: instance, clockwork: clockwork, log: log, mayWrite: { leadership.isHeld })
            onLoop(loop)
            defer { onLoop(nil) }
            await loop.filterCaches(
                unread: Set(Self.watched(in: release).filter { !addedReads.contains($0.kind) }).subtracting(allPlanners(release).flatMap { type(of: $0).reads }))
            await loop.showRefusals(inStatusOf: Self.kindsWithConditions)
            let autoscaler: AutoscalerController = AutoscalerController(
                client, instance: instance, clockwork: clockwork, log: log,
                mayWrite: { leadership.isHeld })
            await withDiscardingTaskGroup { group in
                if isSelected(AutoscalerStep.component) { group.addTask { await autoscaler.run() } }
                if cluster != nil, isSelected(TokenSecretController.name) {
                    let tokens = TokenSecretController(client: client, clockwork: clockwork, log: log)
                    group.addTask { await tokens.run { leadership.isHeld } }
                }
                if release.minor >= 37, isSelected(StorageMigrator.name) {
                    let migrator = StorageMigrator(client: client.asManager(StorageMigrator.name), clockwork: clockwork, log: log)
                    group.addTask { await migrator.run { leadership.isHeld } }
                }
                group.addTask { await addedWork { leadership.isHeld } }
                await loop.run()
            }
        }
    }

    /// Nil if the task is cancelled before a server answers.
    private func servedRelease() async -> KubernetesRelease? {
        while !Task.isCancelled {
            if let version = try? await client.call(APIRequest("GET", "/version")) {
                let minor: Int? = (version["emulationMinor"] ?? version["minor"]).stringValue.flatMap { Int($0) }
                return minor.map(KubernetesRelease.init(minor:)) ?? .oldest
            }
            await clockwork.pause(milliseconds: 500)
        }
        return nil
    }

    private func allPlanners(_ release: KubernetesRelease) -> [any Planner] {
        Self.planners(of: release, nodeLifecycle) + addedPlanners + [GarbageCollector()] + (cluster?.planners ?? [])
    }

    static func planners(of release: KubernetesRelease = .newest, _ nodes: NodeLifecyclePlanner = .init()) -> [any Planner] {
        let first: [any Planner] = [DeploymentPlanner(), ReplicaSetPlanner(countsTerminating: release.minor >= 35)]
        return first + common(nodes) + (release.minor >= 37 ? [ClaimUsagePlanner()] : [])
    }

    private static func common(_ nodes: NodeLifecyclePlanner) -> [any Planner] { [
        StatefulSetPlanner(), DaemonSetPlanner(),
        JobPlanner(), CronJobPlanner(zones: { ZoneDatabase.zone(named: $0) }), SchedulerPlanner(),
        EndpointSlicePlanner(), EndpointsPlanner(), ReplicationControllerPlanner(),
        DisruptionPlanner(), RuntimeClassPlanner(), PodCollector(),
        AttachmentPlanner(), EphemeralVolumePlanner(),
        ServiceAddressPlanner(), nodes, VolumePlanner(), ClusterRolePlanner(),
    ] }

    /// ReplicaSets and ModelDeployments have conditions of their own for a refused write.
    private static let kindsWithConditions: Set<GroupVersionKind> = Set(
        watched(in: .newest).filter {
            ["DaemonSet", "Deployment", "Job", "Service", "StatefulSet"].contains($0.kind)
        })

    /// What the garbage collector sees beside what the others read: all that may be deleted in the
    /// foreground, or without its dependents, as that ends only when it has looked.
    private static func watched(in release: KubernetesRelease) -> [GroupVersionKind] {
        BuiltInKinds.all.compactMap(release.restricting).map(\.groupVersionKind).filter { $0.kind != "Event" }
    }
}
