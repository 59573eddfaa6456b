internal import APIClient
internal import APIServer
internal import ChildProcesses
internal import ClusterPlanning
internal import Containerd
internal import FoundationEssentials
internal import Gateway
internal import HTTPClient
internal import HostSystem
internal import Logging
internal import Messages
internal import ModelControllers
internal import ModelGateway
internal import ModelSources
internal import ModelStorage
internal import NetworkAgent
internal import NodeAgent
internal import NodeCache
internal import Planning
internal import PodModel
internal import Reconciliation
internal import ResourceModel
internal import Runtimes
internal import ServiceModel
internal import Streaming

/// The process of a machine's node agent, with its part of the network and the node's port.
struct NodeComponent: ComponentWork {
    private let context: ComponentContext
    private let pods: LocalPods = LocalPods()
    private let kubelet: KubeletEndpoint = KubeletEndpoint()
    private let clockwork: Clockwork = .ofMachine

    private let cache: NodeCache

    init(_ context: ComponentContext) {
        self.context = context
        let disk: CacheDisk? = context.settings.cacheSecret.map {
            CacheDisk(directory: context.nodeDirectory + "/cache", secret: $0 + Machine.id)
        }
        cache = NodeCache(
            context.api, disk: disk, checksEpochs: context.isAgent, clockwork: .ofMachine,
            log: context.log)
    }

    private var machine: MachineSettings { context.machine }
    private var directory: String { context.nodeDirectory }
    private var log: Logger { context.log }
    private var environment: any HostEnvironment { context.environment }

    func run(until stop: AsyncStream<Void>) async {
        await removeOrphanedPods()
        let (api, network): (any APITransport, ServiceAgentSettings) = (cache, context.network)
        let sinks: PayloadSinks = PayloadSinks(clockwork: clockwork, log: log)
        var policy: ModelRoutePolicy = ModelRoutePolicy(node: machine.nodeName)
        policy.sink = { sinks.sink(of: $0) }
        let gateway: GatewayAgent = GatewayAgent(
            api, node: machine.nodeName, directory: directory + "/gateway",
            program: Machine.program,
            policy: policy, clockwork: clockwork, log: log)
        pods.forward(through: gateway)
        let services: ServiceAgent = ServiceAgent(
            api, settings: network, clockwork: clockwork, log: log, gateway: gateway)
        let outbound: OutboundGuard = OutboundGuard(api, isRehearsal: context.isRehearsal) {
            (pod) async throws(APIFailure) in
            try await services.reach(of: pod)
        }
        await withDiscardingTaskGroup { group in
            group.addTask { await cache.run() }
            group.addTask { await servePort() }
            if environment.hasDataPlane {
                group.addTask { await services.run() }
                group.addTask { await gateway.run(beside: services) }
                group.addTask {
                    await sinks.run(outbound, node: machine.nodeName) {
                        await gateway.refresh(services)
                    }
                }
            } else {
                group.addTask { await environment.standInForDataPlane(api) }
            }
            group.addTask { await runNode(services, settings.on(network)) }
            for await _ in stop { break }
            group.cancelAll()
        }
        guard context.endsPods.load(ordering: .relaxed) else { return }
        GatewayProcess.stop(directory: directory + "/gateway")
        GatewayProcess.stop(directory: directory + "/dns")
        await pods.endAll(log)
    }

    func respond() async -> [String] {
        let own: [String] = await (try? pods.node())?.respond() ?? []
        let cacheProblem: String? = await cache.diskProblem.map {
            "the node's cache cannot be written: \($0)"
        }
        return own + [cacheProblem].compactMap { $0 }
    }

    func shutDown() async { await pods.shutDown(within: machine.shutdownGracePeriod) }

    private func removeOrphanedPods() async {
        do {
            if try await environment.removeOrphanedPods(nodeDirectory: directory) {
                log.warning("removed the pods of an earlier node whose data directory is gone")
            }
        } catch {
            log.error("failed to remove an earlier node's pods", metadata: ["reason": "\(error)"])
        }
    }

    /// Serves logs, exec and the kubelet's pages, and tells the parent where.
    private func servePort() async {
        let port: Int = context.settings.nodePort
        repeat {
            do {
                while !Task.isCancelled { try await serveUntilChanged(port) }
            } catch {
                kubelet.listens(on: 0)
                guard !Task.isCancelled else { return }
                log.error("cannot serve the node's port", metadata: ["reason": "\(error)"])
            }
        } while (try? await Task.sleep(for: .seconds(10))) != nil
    }

    /// Returns when the node's addresses or the cluster's CAs change.
    private func serveUntilChanged(_ port: Int) async throws {
        let (hosts, authorities): ([IPv4Address], String) = (
            context.addresses(\.portHosts), context.authorities
        )
        let certificate: NodeCertificate =
            context.isAgent
            ? .agent(dataDirectory: context.dataDirectory, clusterAuthority: authorities)
            : .server(dataDirectory: context.dataDirectory)
        let server: PodStreamServer = PodStreamServer(
            node: machine.nodeName, certificate: certificate, api: context.api, podStreams: pods,
            surroundings: .ofMachine, log: log)
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask {
                try await server.run(hosts: hosts.map(\.octets), port: port) {
                    kubelet.listens(on: $1)
                    // It fails only if the parent is gone.
                    _ = try? await LinkCall.announce.make($0, on: context.parent.link)
                }
            }
            group.addTask {
                while await Ticks.next(every: .seconds(2)),
                    context.addresses(\.portHosts) == hosts, context.authorities == authorities
                {}
            }
            try await group.next()
            group.cancelAll()
        }
    }

    private func runNode(_ services: ServiceAgent, _ settings: NodeSettings) async {
        let runtime: NodeRuntime
        do {
            runtime = try await environment.openRuntime(
                machine.runtime, nodeDirectory: directory, log)
        } catch {
            log.error("failed to start the container runtime", metadata: ["reason": "\(error)"])
            // The supervisor tries again, and reports it.
            if !Task.isCancelled { environment.exit(1) }
            return
        }
        let mirrors: JSON? = await useRegistryMirrors(runtime, after: nil)
        var bounds: ModelShelf.Bounds = ModelShelf.Bounds(
            bytesMax: machine.modelBytesMax ?? 64 << 30)
        bounds.followsDisk = machine.modelBytesMax == nil
        let models: ModelCache = ModelCache(
            folder: directory + "/models", bounds: bounds, web: HTTPConnectionPool(),
            clockwork: clockwork, log: log,
            uploads: UploadService.directory(in: context.dataDirectory))
        let node: NodeService = NodeService(
            settings, cache, runtime: runtime.containers,
            driver: ModelVolumeDriver(
                models, cache, network: services, node: machine.nodeName,
                environments: directory + "/python"),
            services: environment.hasDataPlane ? services : nil, clockwork: clockwork, log: log)
        pods.serve(node, runtime.containers, runtime.daemon)
        await kubelet.awaitFirstAttempt()
        await withDiscardingTaskGroup { group in
            group.addTask { await runtime.upkeep() }
            group.addTask {
                var used: JSON? = mirrors
                while machine.runtime.usesContainerd, await Ticks.next(every: .seconds(2)) {
                    used = await useRegistryMirrors(runtime, after: used)
                }
            }
            await node.run()
        }
    }

    /// - Returns: the mirrors of ClusterSettings that the runtime has now.
    private func useRegistryMirrors(_ runtime: NodeRuntime, after used: JSON?) async -> JSON? {
        let wanted: JSON? = context.current.registryMirrors
        guard wanted != used else { return used }
        let mirrors: [String: [String]] = RegistryMirrors.read(wanted)
        if machine.runtime.endpoint != nil, !mirrors.isEmpty {
            log.warning(
                "the registry mirrors of ClusterSettings do not apply to --container-runtime-endpoint"
            )
        }
        do {
            try await runtime.daemon?.use(clusterMirrors: mirrors)
            return wanted
        } catch {
            log.error("failed to configure the registry mirrors", metadata: ["reason": "\(error)"])
            return used
        }
    }

    private var settings: NodeSettings {
        var settings: NodeSettings = environment.nodeSettings(
            name: machine.nodeName, directory: directory)
        settings.startSeconds = clockwork.wall().seconds
        settings.kubeletPort = { kubelet.port }
        settings.addedMetrics = [
            { KubeletEndpoint.metrics(ofExpiries: context.current.certificateExpiries) },
            { await GatewayMetricsSocket.read(directory: directory + "/gateway") },
        ]
        settings.podsMax = machine.podsMax
        settings.pauseImage = PauseImage.name
        settings.registration = machine.registration
        if !context.isAgent {
            settings.registration.labels[NodeRegistration.controlPlaneLabel] = "true"
        }
        settings.credentialProviders = CredentialProviders(
            machine.credentialProviders, authFile: machine.registryAuthFile)
        settings.eviction = machine.eviction
        settings.reserved = machine.reserved
        return settings
    }
}
