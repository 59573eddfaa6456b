internal import APIClient
internal import ClusterPlanning
internal import Controllers
internal import HealthChecks
internal import HostSystem
internal import Logging
internal import ModelControllers
internal import ModelGateway
internal import ModelKinds
internal import ModelPlanning
internal import NetworkAgent
internal import Planning
internal import Primitives
internal import Reconciliation
internal import ResourceModel
internal import Sync
internal import Synchronization

/// The process of a server's controllers.
final class ControllerComponent: ComponentWork {
    private let context: ComponentContext
    /// While this server leads.
    private let loop: Mutex<ControllerLoop?> = Mutex(nil)

    /// For all that only the leading controllers may write.
    private let api: any APITransport

    init(_ context: ComponentContext) {
        self.context = context
        api = FencedTransport(base: context.api, holder: context.machine.instance) {
            context.current.isAlone
        }
    }

    /// At `stop` they hand over to the controllers of another server.
    func run(until stop: AsyncStream<Void>) async {
        let (api, log): (any APITransport, Logger) = (self.api, context.log)
        let (instance, clockwork): (String, Clockwork) = (
            context.machine.instance, .ofMachine
        )
        let network: ServiceAgentSettings = context.network
        var cluster: ControllerConfiguration = ControllerConfiguration(network)
        cluster.otherServers = { [context] in context.addresses(\.otherServers) }
        var controllers: ControllerService = ControllerService(
            api, instance: instance, cluster: cluster,
            isAlone: { [context] in context.current.isAlone }, clockwork: clockwork,
            log: log)
        controllers.fencing = LeaderElection.Fencing(member: context.machine.memberName) {
            [context] in Set(context.current.goneMembers)
        }
        var serving = ServingSettings(
            runsImages: network.network.mode == .pod, pinsSources: true)
        serving.pythonModules = PythonServer.modules
        controllers.addedPlanners = [ModelDeploymentPlanner(serving), ModelPlanner(serving)]
        controllers.addedKinds = ModelAPI.kinds + ClusterKinds.all
        controllers.addedReads = ProblemController.kinds
        controllers.nodeLifecycle.evictionDelays = { observed in
            observed[ClusterUpgrade.groupVersionKind].all.first.map {
                ClusterUpgrade($0.json).evictionDelays
            } ?? [:]
        }
        controllers.nodeLifecycle.endpointDelays = { observed, now in
            observed[ClusterUpgrade.groupVersionKind].all.first.map {
                ClusterUpgrade($0.json).endpointDelays(at: now)
            } ?? [:]
        }
        controllers.onLoop = { new in
            self.loop.withLock { $0 = new }
            if new == nil { Quarantine.release(nil) }
        }
        let routes: ModelRoutePolicy = ModelRoutePolicy(node: network.nodeName)
        let outbound: OutboundGuard = OutboundGuard(api, isRehearsal: context.isRehearsal) {
            (pod) async throws(APIFailure) in
            try await EgressPolicy.listed(
                for: pod, on: network, routes: routes,
                ObjectClient(api, manager: "model-controller"))
        }
        controllers.addedWork = { mayWrite in
            async let sync: Void = self.followManifests(mayWrite)
            async let problems: Void = self.recordProblems(mayWrite)
            async let kserve: Void = KServeController(
                api, instance: instance, clockwork: clockwork, log: log
            ).run(mayWrite: mayWrite)
            async let replicas: Void = ReplicaInspector(api, clockwork: clockwork, log: log).run(
                mayWrite: mayWrite)
            await RegistryFollower(outbound, instance: instance, clockwork: clockwork, log: log)
                .run(mayWrite: mayWrite)
            await kserve
            await replicas
            await sync
            await problems
        }
        let directory = ManifestsDirectory(
            context.api, server: context.machine.nodeName, log: log)
        async let _: Void = directory.publish(context.machine.manifests)
        await controllers.run(until: stop)
    }

    private func recordProblems(_ mayWrite: @escaping @Sendable () -> Bool) async {
        guard let loop = loop.withLock({ $0 }) else { return }
        var controller = ProblemController(
            api, loop: loop, kubeconfig: context.dataDirectory + "/kubeconfig",
            instance: context.machine.instance, log: context.log, mayWrite: mayWrite)
        controller.notifies = !context.isRehearsal
        controller.readsLogs = context.environment.hasDataPlane
        await controller.run()
    }

    /// In a rehearsal a set would take back the changes that keep the copy away from production.
    private func followManifests(_ mayWrite: @escaping @Sendable () -> Bool) async {
        guard !context.isRehearsal else { return }
        let scratch: String = BytePath(context.nodeDirectory).directory + "/sync"
        await SyncController(
            api, rules: ModelFindings.rules, scratch: scratch, log: context.log,
            environment: context.environment.sync, mayWrite: mayWrite
        ).run()
    }

    func respond() async -> [String] {
        await loop.withLock { $0 }?.respond()
        return []
    }

    func shutDown() {}
}
