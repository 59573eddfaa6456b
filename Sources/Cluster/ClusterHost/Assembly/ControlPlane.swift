internal import APIClient
internal import APIServer
internal import ChildProcesses
internal import FoundationEssentials
internal import HostSystem
internal import Logging
internal import Messages
internal import ResourceModel
internal import ServiceModel
internal import Synchronization

/// Runs a machine's controllers and its node agent, each in a supervised child process.
final class ControlPlane: Sendable {
    /// How the node agent serves logs, exec and the kubelet's pages.
    struct NodePort: Sendable {
        var number: Int = KubeletEndpoint.defaultPort
        /// Where the servers reach it, and then the node's address if that is another.
        var hosts: @Sendable () -> [IPv4Address]
        /// By `client` and `server`, in seconds since 1970.
        var certificateExpiries: @Sendable () async -> JSON = { .null }
        /// Encrypts the node's cache on the disk; nil keeps it in memory.
        var cacheSecret: String?
    }

    let machine: MachineSettings
    let log: Logger
    private let environment: any HostEnvironment
    private let dataDirectory: String
    private let address: NodeAddress
    private let port: NodePort
    /// Whether no other process can run controllers on this store.
    private let isAlone: @Sendable () -> Bool
    /// The members of the store whose processes seem to have ended.
    private let goneMembers: @Sendable () -> [String]
    /// Those of ClusterSettings.
    private let registryMirrors: @Sendable () async -> JSON?
    let children: Mutex<[Component: ChildProcess]> = Mutex([:])
    /// Whether the pods, the gateway and the DNS server end with this process.
    let endsPods: Atomic<Bool>
    private let announced: Mutex<JSON?> = Mutex(nil)

    init(
        _ machine: MachineSettings, dataDirectory: String, address: NodeAddress, port: NodePort,
        isAlone: @escaping @Sendable () -> Bool = { false },
        goneMembers: @escaping @Sendable () -> [String] = { [] },
        registryMirrors: @escaping @Sendable () async -> JSON?, in environment: any HostEnvironment,
        log: Logger
    ) {
        self.environment = environment
        (self.registryMirrors, self.goneMembers) = (registryMirrors, goneMembers)
        (self.machine, self.dataDirectory, self.address) = (machine, dataDirectory, address)
        (self.port, self.isAlone, self.log) = (port, isAlone, log)
        endsPods = Atomic(machine.endsPods)
    }

    var problems: [String] {
        Supervisor.problems + children.withLock { $0.values }.flatMap(\.problems).sorted()
            + machine.fileProblems
    }

    /// The address, token and CA of the node's port; nil while the node agent is away.
    var way: JSON? { announced.withLock { $0 } }

    /// Waits up to 15 s for a node agent that is starting.
    func awaitWay() async -> JSON? {
        for _ in 0..<750 where way == nil {
            guard (try? await Task.sleep(for: .milliseconds(20))) != nil else { break }
        }
        return way
    }

    /// Runs both until something comes from `stop` or it ends; then the controllers hand over to
    /// those of another server. If the task is cancelled, both are killed.
    func run(
        _ server: APIServerInfo, until stop: AsyncStream<Void>,
        endsProcess: () async -> Bool = { true }, api: (Component) -> any APITransport
    ) async {
        let components: [Component] =
            (machine.roles.contains(.controllers) ? [.controllers] : [])
            + (machine.roles.contains(.node) ? [.node] : [])
        let started: [Component: ChildProcess] = Dictionary(
            uniqueKeysWithValues: components.map { ($0, child($0, server, api($0))) })
        children.withLock { $0 = started }
        await withDiscardingTaskGroup { group in
            for child in started.values { group.addTask { await child.run() } }
            group.addTask { await LogRotation.run(in: self.dataDirectory, log: self.log) }
            for await _ in stop { break }
            let endsPods: Bool = endsPods.load(ordering: .relaxed)
            await withDiscardingTaskGroup { stops in
                for (component, child) in started {
                    let bound: Duration = .seconds(endsPods && component == .node ? 90 : 10)
                    stops.addTask { await child.call(.stop, .bool(endsPods), within: bound) }
                }
            }
            if await endsProcess() { environment.limitShutdown(seconds: 60, log) }
            group.cancelAll()
        }
    }

    private func child(_ component: Component, _ server: APIServerInfo, _ api: any APITransport)
        -> ChildProcess
    {
        let isNode: Bool = component == .node
        let memory: Int64 = Int64(clamping: ProcessInfo.processInfo.physicalMemory)
        var definition: ChildProcess.Definition = ChildProcess.Definition(
            name: isNode ? "the node agent" : "the controllers' process",
            memory: ChildMemoryLimit(
                limit: machine.processBytesMax ?? max(512 << 20, memory / (isNode ? 8 : 3)),
                machineBytes: memory),
            api: api
        ) { [environment, dataDirectory, log] in
            try await environment.launch(component, dataDirectory: dataDirectory, log)
        }
        definition.settings =
            ComponentV1.Settings(
                flags: machine.flags, nodeName: machine.nodeName, memberName: machine.memberName,
                dataDirectory: dataDirectory, isAgent: !machine.roles.contains(.api),
                network: server.network.described, apiHost: "\(server.host)",
                apiPort: Int(server.port),
                nodePort: Int(port.number), logLevel: log.logLevel.rawValue,
                isRehearsal: machine.isRehearsal, cacheSecret: port.cacheSecret
            ).json
        definition.facts = { [address, goneMembers, isAlone, port, registryMirrors] in
            func list(_ addresses: [IPv4Address]) -> [String] { addresses.map { "\($0)" } }
            return ComponentV1.Facts(
                nodeAddress: list([address.current]), otherServers: list(server.otherServers()),
                isAlone: isAlone(), portHosts: list(isNode ? port.hosts() : []),
                authorities: isNode ? server.authorities().current : "",
                certificateExpiries: await port.certificateExpiries(),
                registryMirrors: await registryMirrors(), goneMembers: isNode ? [] : goneMembers()
            ).json
        }
        if isNode { definition.announced = { way in self.announced.withLock { $0 = way } } }
        return ChildProcess(definition, log: log)
    }
}
