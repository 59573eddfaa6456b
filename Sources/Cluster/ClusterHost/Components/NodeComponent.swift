internal import APIClient
internal import APIServer
internal import ChildProcesses
internal import Containerd
internal import EtcdServer
internal import FoundationEssentials
internal import Gateway
internal import Glibc
internal import HTTPClient
internal import HostSystem
internal import Logging
internal import ModelControllers
internal import ModelGateway
internal import ModelSources
internal import ModelStorage
internal import NetworkAgent
internal import NodeAgent
internal import NodeCache
internal import Planning
internal import Reconciliation
internal import ResourceModel
internal import Runtimes
internal import ServiceModel

/// The process of a machine's node agent, with its part of the network and the node's port.
struct NodeComponent: ComponentWork {
    private let context: ComponentContext
    private let pods: LocalPods = LocalPods()
    private let kubelet: KubeletEndpoint = KubeletEndpoint()
    private let clockwork: Clockwork = ControlPlane.clockwork
    /// The binary that the gateway and the shims are started from. This process may have been
    /// started after an upgrade replaced the file.
    private let program: String = (HostFiles.link("/proc/self/exe") ?? "/proc/self/exe")
        .replacing(#/ \(deleted\)$/#, with: "")

    private let cache: NodeCache

    init(_ context: ComponentContext) {
        self.context = context
        let disk: CacheDisk? = context.parent.settings["cacheSecret"].stringValue.map {
            CacheDisk(directory: context.nodeDirectory + "/cache", secret: $0 + Machine.id)
        }
        cache = NodeCache(
            context.api, disk: disk, clockwork: ControlPlane.clockwork, log: context.log)
    }

    private var machine: MachineSettings { context.machine }
    private var directory: String { context.nodeDirectory }
    private var log: Logger { context.log }

    func run(until stop: AsyncStream<Void>) async {
        await removeOrphanedPods()
        let (api, network): (any APITransport, ServiceAgentSettings) = (cache, context.network)
        let sinks: PayloadSinks = PayloadSinks(clockwork: clockwork, log: log)
        var policy: ModelRoutePolicy = ModelRoutePolicy(node: machine.nodeName)
        policy.sink = { sinks.sink(of: $0) }
        let gateway: GatewayAgent = GatewayAgent(
            api, node: machine.nodeName, directory: directory + "/gateway", program: program,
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
            group.addTask { await services.run() }
            group.addTask { await gateway.run(beside: services) }
            group.addTask {
                await sinks.run(outbound, node: machine.nodeName) {
                    await gateway.refresh(services)
                }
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
        let hanging: String? = await (try? pods.node())?.respond()
        let cacheProblem: String? = await cache.diskProblem.map {
            "the node's cache cannot be written: \($0)"
        }
        return [hanging, cacheProblem].compactMap { $0 }
    }

    func shutDown() async { await pods.shutDown(within: machine.shutdownGracePeriod) }

    private func removeOrphanedPods() async {
        do throws(RuntimeFailure) {
            if try await OrphanedPods.remove(nodeDirectory: directory) {
                log.warning("removed the pods of an earlier node whose data directory is gone")
            }
        } catch {
            log.error("failed to remove an earlier node's pods", metadata: ["reason": "\(error)"])
        }
    }

    /// Serves logs, exec and the kubelet's pages, and tells the parent where.
    private func servePort() async {
        let port: Int = Int(context.parent.settings["nodePort"].integerValue ?? 0)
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
            context.addresses("portHosts"), context.authorities
        )
        let certificate: NodeCertificate =
            context.isAgent
            ? .agent(dataDirectory: context.dataDirectory, clusterAuthority: authorities)
            : .server(dataDirectory: context.dataDirectory)
        let server: PodStreamServer = PodStreamServer(
            node: machine.nodeName, certificate: certificate, api: context.api, podStreams: pods,
            surroundings: ControlPlane.surroundings, log: log)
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
                    context.addresses("portHosts") == hosts, context.authorities == authorities
                {}
            }
            try await group.next()
            group.cancelAll()
        }
    }

    private func runNode(_ services: ServiceAgent, _ settings: NodeSettings) async {
        let processes: ProcessRuntime = ProcessRuntime(dataFolder: directory, shimProgram: program)
        {
            UUID().uuidString.lowercased()
        }
        var engine: (runtime: CRIRuntime, daemon: ContainerdDaemon?)?
        do {
            try await processes.recover()
            if machine.runtime.usesContainerd {
                engine = try ContainerdHost.open(
                    nodeDirectory: directory, endpoint: machine.runtime.endpoint,
                    settings: machine.runtime.containerd, hosts: processes, log: log)
            }
        } catch {
            log.error("failed to start the container runtime", metadata: ["reason": "\(error)"])
            // The supervisor tries again, and reports it.
            if !Task.isCancelled { exit(1) }
            return
        }
        let runtime: any ContainerRuntime = engine?.runtime ?? processes
        var bounds: ModelShelf.Bounds = ModelShelf.Bounds(
            bytesMax: machine.modelBytesMax ?? 64 << 30)
        bounds.followsDisk = machine.modelBytesMax == nil
        let models: ModelCache = ModelCache(
            folder: directory + "/models", bounds: bounds, web: HTTPConnectionPool(),
            clockwork: clockwork, log: log,
            uploads: UploadService.directory(in: context.dataDirectory))
        let node: NodeService = NodeService(
            settings, cache, runtime: runtime,
            driver: ModelVolumeDriver(
                models, cache, network: services, node: machine.nodeName,
                environments: directory + "/python"),
            services: services, clockwork: clockwork, log: log)
        pods.serve(node, runtime, engine?.daemon)
        await kubelet.awaitFirstAttempt()
        await withDiscardingTaskGroup { [engine] group in
            group.addTask { await engine?.runtime.run() }
            await node.run()
        }
    }

    private var settings: NodeSettings {
        let info: ProcessInfo = ProcessInfo.processInfo
        var settings: NodeSettings = NodeSettings(
            name: machine.nodeName, dataFolder: directory, processors: info.activeProcessorCount,
            memoryBytes: Int64(clamping: info.physicalMemory), version: ServerVersion.keelson,
            kernelVersion: Machine.line(of: "/proc/sys/kernel/osrelease"),
            architecture: Machine.architecture, machineID: Machine.id,
            bootID: Machine.line(of: "/proc/sys/kernel/random/boot_id"))
        settings.osImage = Machine.osImage
        settings.startSeconds = clockwork.wall().seconds
        settings.kubeletPort = { kubelet.port }
        settings.addedMetrics = [
            { KubeletEndpoint.metrics(ofExpiries: context.fact("certificateExpiries")) },
            { await GatewayMetricsSocket.read(directory: directory + "/gateway") },
        ]
        settings.podsMax = machine.podsMax
        settings.pauseImage = PauseImage.name
        settings.eviction = machine.eviction
        settings.reserved = machine.reserved
        return settings
    }
}
