internal import APIClient
internal import APIServer
internal import Containerd
internal import Controllers
internal import Dispatch
internal import Environment
internal import EtcdServer
internal import FoundationEssentials
internal import Gateway
internal import Glibc
internal import HTTPClient
internal import HostSystem
internal import Logging
internal import ModelControllers
internal import ModelGateway
internal import ModelKinds
internal import ModelPlanning
internal import ModelSources
internal import ModelStorage
internal import NetworkAgent
internal import NodeAgent
internal import Planning
internal import PodModel
internal import Reconciliation
internal import ResourceModel
internal import Runtimes

/// What runs beside the API server in its process: the controllers and the node agent.
struct ControlPlane: Sendable {
    let machine: MachineSettings
    let dataFolder: String
    /// Where the API server finds the pods of this machine.
    let pods: LocalPods
    let address: NodeAddress
    /// Whether no other process can run controllers on this store.
    var isAlone: @Sendable () -> Bool = { false }
    /// What a server runs besides, until it stops.
    var housekeeping: @Sendable (any APITransport) async -> Void = { _ in }
    let log: Logger
    let kubelet: KubeletEndpoint = KubeletEndpoint()

    /// Runs both until something comes from `stop` or it ends; then the controllers hand over to
    /// those of another server. If the task is cancelled, they do not.
    func run(
        on transport: any APITransport, _ server: ServerPresence, until stop: AsyncStream<Void>
    ) async {
        if machine.roles.contains(.node) { await removeOrphanedPods() }
        let network: ServiceAgentSettings = machine.network.agentSettings(
            server, isRemote: !machine.roles.contains(.api), nodeName: machine.nodeName,
            nodeDirectory: nodeFolder, address: address)
        var cluster: ClusterFacts = ClusterFacts(network)
        cluster.otherServers = server.otherServers
        var controllers = ControllerService(
            transport, instance: machine.instance, cluster: cluster, isAlone: isAlone,
            clockwork: Self.clockwork, log: log)
        controllers.addedPlanners = [ModelDeploymentPlanner(), ModelPlanner()]
        controllers.addedKinds = ModelAPI.kinds
        let sinks: PayloadSinks = PayloadSinks(clockwork: Self.clockwork, log: log)
        var policy: ModelRoutePolicy = ModelRoutePolicy(node: machine.nodeName)
        policy.sink = { sinks.sink(of: $0) }
        let gateway: GatewayAgent = GatewayAgent(
            transport, node: machine.nodeName, directory: nodeFolder + "/gateway",
            program: ProcessInfo.processInfo.executable, policy: policy,
            clockwork: Self.clockwork, log: log)
        pods.forward(through: gateway)
        let services = ServiceAgent(
            transport, settings: network, clockwork: Self.clockwork, log: log, gateway: gateway)
        let outbound: OutboundGuard = OutboundGuard(
            transport, network: machine.roles.contains(.node) ? services : nil)
        controllers.addedWork = { [instance = machine.instance] mayWrite in
            async let kserve: Void = KServeController(
                transport, instance: instance, clockwork: Self.clockwork, log: log
            ).run(mayWrite: mayWrite)
            await RegistryFollower(outbound, instance: instance, clockwork: Self.clockwork, log: log)
                .run(mayWrite: mayWrite)
            await kserve
        }
        let authority: ServerCAPublisher = ServerCAPublisher(
            transport, instance: machine.instance, certificate: server.caCertificate,
            clockwork: Self.clockwork, log: log)
        await withDiscardingTaskGroup { group in
            group.addTask { await housekeeping(transport) }
            if machine.roles.contains(.api),
                machine.roles.contains(.node) || machine.roles.contains(.controllers)
            {
                group.addTask { await authority.run() }
            }
            if machine.roles.contains(.node) {
                if machine.roles.contains(.api) {
                    group.addTask { await serveKubeletAPI(on: transport) { network.nodeAddress() } }
                }
                group.addTask { await services.run() }
                group.addTask { await gateway.run(beside: services) }
                group.addTask {
                    await sinks.run(outbound, node: machine.nodeName) { await gateway.refresh(services) }
                }
                group.addTask { await runNode(on: transport, services, settings.on(network)) }
            }
            if machine.roles.contains(.controllers) {
                await controllers.run(until: stop)
            } else {
                for await _ in stop { break }
            }
            group.cancelAll()
        }
        if endsPods { GatewayProcess.stop(directory: nodeFolder + "/gateway") }
        if endsPods { GatewayProcess.stop(directory: nodeFolder + "/dns") }
    }

    private func removeOrphanedPods() async {
        do throws(RuntimeFailure) {
            if try await OrphanedPods.remove(nodeDirectory: nodeFolder) {
                log.warning("removed the pods of an earlier node whose data directory is gone")
            }
        } catch {
            log.error("failed to remove an earlier node's pods", metadata: ["reason": "\(error)"])
        }
    }

    private func runNode(
        on transport: any APITransport, _ services: ServiceAgent, _ settings: NodeSettings
    ) async {
        let program = ProcessInfo.processInfo.executable
        let processes = ProcessRuntime(dataFolder: nodeFolder, shimProgram: program) {
            UUID().uuidString.lowercased()
        }
        var engine: (runtime: CRIRuntime, daemon: ContainerdDaemon?)?
        do {
            try await processes.recover()
            if machine.runtime.usesContainerd {
                engine = try ContainerdHost.open(
                    nodeDirectory: nodeFolder, endpoint: machine.runtime.endpoint,
                    settings: machine.runtime.containerd, hosts: processes, log: log)
            }
        } catch {
            log.error("failed to start the container runtime", metadata: ["reason": "\(error)"])
            return
        }
        let runtime: any ContainerRuntime = engine?.runtime ?? processes
        var bounds: ModelShelf.Bounds = ModelShelf.Bounds(bytesMax: machine.modelBytesMax ?? 64 << 30)
        bounds.followsDisk = machine.modelBytesMax == nil
        let models: ModelCache = ModelCache(
            folder: nodeFolder + "/models",
            bounds: bounds,
            web: HTTPConnectionPool(), clockwork: Self.clockwork, log: log)
        let node = NodeService(
            settings, transport, runtime: runtime,
            driver: ModelVolumeDriver(models, transport, network: services, node: machine.nodeName),
            services: services, clockwork: Self.clockwork, log: log)
        pods.serve(node, runtime, engine?.daemon)
        await kubelet.awaitFirstAttempt()
        await withDiscardingTaskGroup { [engine] group in
            group.addTask { await engine?.runtime.run() }
            await node.run()
        }
    }

    /// Where the node agent keeps its things. Containers have folders of their own to work in: what
    /// they are told must be absolute.
    private var nodeFolder: String {
        URL(filePath: dataFolder + "/node").path(percentEncoded: false)
    }

    private var settings: NodeSettings {
        let info = ProcessInfo.processInfo
        var settings = NodeSettings(
            name: machine.nodeName, dataFolder: nodeFolder,
            processors: info.activeProcessorCount,
            memoryBytes: Int64(clamping: info.physicalMemory), version: ServerVersion.keelson,
            kernelVersion: Machine.line(of: "/proc/sys/kernel/osrelease"),
            architecture: Machine.architecture, machineID: Machine.id,
            bootID: Machine.line(of: "/proc/sys/kernel/random/boot_id"))
        settings.osImage = Machine.osImage
        settings.startSeconds = Self.clockwork.wall().seconds
        settings.kubeletPort = { [kubelet] in kubelet.port }
        settings.addedMetrics = [
            { [kubelet] in kubelet.metrics },
            { [nodeFolder] in await GatewayMetricsSocket.read(directory: nodeFolder + "/gateway") },
        ]
        settings.podsMax = machine.podsMax
        settings.pauseImage = PauseImage.name
        settings.eviction = machine.eviction
        settings.reserved = machine.reserved
        return settings
    }

    /// The machine's clocks, for controllers and agents.
    static let clockwork = Clockwork(
        wall: { WallTime(seconds: Int64(Date().timeIntervalSince1970)) },
        monotonic: {
            MonotonicInstant(nanoseconds: Int64(clamping: DispatchTime.now().uptimeNanoseconds))
        },
        wait: { instant in
            let now = Int64(clamping: DispatchTime.now().uptimeNanoseconds)
            let time = Duration.nanoseconds(max(0, instant.nanoseconds - now))
            // Cancelled while asleep: whoever waits looks for that itself.
            try? await Task.sleep(for: time)
        })
}

/// What an operator decides about a machine's part in the control plane.
struct MachineSettings: Sendable {
    /// Its name among the nodes.
    var nodeName: String
    /// Whether `--node-name` gave it, rather than the host name or the data directory.
    var hasNodeName: Bool = false
    /// Its store's name among the members; servers of one machine differ in it.
    var memberName: String
    /// Which parts it runs.
    var roles: ServerRoles
    /// Whether its pods end with the server, instead of going on until it comes back.
    var endsPods: Bool
    /// Pods that it may run at a time.
    var podsMax: Int
    /// What it may keep of models; nil follows the disk.
    var modelBytesMax: Int64?
    /// What runs its containers.
    var runtime = RuntimeSettings()
    var network: NetworkFlags = NetworkFlags()
    var eviction: Eviction = Eviction()
    var reserved: SystemReserved = SystemReserved()
    /// The most that pods get to stop when the machine shuts down.
    var shutdownGracePeriod: Duration = .seconds(120)

    /// The name of this process among those that run controllers; the same when it comes back.
    var instance: String { "\(nodeName)_\(memberName)" }

    /// Reads `--pods-on-exit`.
    static func endsPods(_ text: String?) throws(WrongValue) -> Bool {
        switch text {
        case nil, "keep": false
        case "stop": true
        default:
            throw WrongValue(flag: "pods-on-exit", text: text ?? "", expected: "keep or stop")
        }
    }

    /// Reads `--max-pods`.
    static func podsMax(_ text: String?) throws(WrongValue) -> Int {
        guard let text else { return 250 }
        guard let count = Int(text), (1...5_000).contains(count) else {
            throw WrongValue(flag: "max-pods", text: text, expected: "1 to 5000")
        }
        return count
    }

    /// Reads `--model-cache`.
    static func modelBytesMax(_ text: String?) throws(WrongValue) -> Int64? {
        guard let text else { return nil }
        do {
            let size = try Quantity(parsing: text).roundedUp
            if size > 0 { return size }
        } catch {
            // It is wrong in either case.
        }
        throw WrongValue(flag: "model-cache", text: text, expected: "a size, as in 64Gi")
    }

    /// A flag's value that is none of those expected.
    struct WrongValue: Error, CustomStringConvertible {
        var flag: String
        var text: String
        var expected: String
        var description: String { "invalid --\(flag) \"\(text)\": expected \(expected)" }
    }
}

/// What the machine says of itself.
enum Machine {
    static var id: String { line(of: "/etc/machine-id") }

    static var osImage: String {
        let text: String? = HostFiles.text("/etc/os-release") ?? HostFiles.text("/usr/lib/os-release")
        return OSRelease.prettyName(in: text ?? "")
    }

    /// What a file of one line says; `unknown` where there is none.
    static func line(of file: String) -> String {
        // Nothing depends on it.
        let text = (try? String(contentsOfFile: file, encoding: .utf8)) ?? ""
        return text.split(whereSeparator: \.isNewline).first.map(String.init) ?? "unknown"
    }

    /// In Go's words.
    static var architecture: String {
        #if arch(arm64)
            "arm64"
        #else
            "amd64"
        #endif
    }
}

extension ProcessInfo {
    /// The path of the running program.
    fileprivate var executable: String {
        // Where /proc is missing, the name by which it was called has to do.
        (try? FileManager.default.destinationOfSymbolicLink(atPath: "/proc/self/exe"))
            ?? arguments[0]
    }
}
