internal import APIClient
internal import APIServer
internal import ClusterHost
internal import Controllers
internal import EtcdServer
internal import HostSystem
internal import Joining
internal import Logging
internal import NodeAgent
internal import NodeCache
internal import Reconciliation
internal import ResourceModel
internal import ServiceModel
internal import Storage

/// Assembles a server and agents from the product's parts, on simulated machines.
///
/// SAFETY: `@unchecked Sendable` because a run has one thread.
final class Cluster: @unchecked Sendable {
    let server: Machine = Machine("s1", address: "10.0.0.1")
    private(set) var agents: [Machine] = []
    let network: Network
    let story: Story
    let safety: Safety
    private var api: (process: SimulatedProcess, transport: LocalTransport)?
    private var lastHost: Int = 1

    init(_ story: Story) {
        (self.story, network, safety) = (story, Network(server: server), Safety(story))
    }

    var isServing: Bool { api?.process.state == .running }

    func newAddress() -> String {
        lastHost += 1
        return "10.0.0.\(lastHost)"
    }

    func addAgent(_ name: String, node: String? = nil) -> Machine {
        let machine: Machine = Machine(name, node: node, address: newAddress())
        machine.runtime.willStart = { self.safety.start($0, on: machine, among: self.agents) }
        machine.runtime.willStop = { self.safety.stop($0, on: machine) }
        agents.append(machine)
        return machine
    }

    func discard(_ machine: Machine) {
        machine.powerOff()
        agents.removeAll { $0 === machine }
    }

    /// Powers the machine on, and starts or resumes its process.
    func start(_ machine: Machine) {
        machine.process?.state = .running
        guard machine.process == nil else { return }
        let process: SimulatedProcess = SimulatedProcess()
        process.clockOffset = machine.clockOffset
        (machine.isOn, machine.process, machine.exitReason) = (true, process, nil)
        Scheduler.shared.spawn(in: process) { [self] in
            do {
                try HostFiles.makeFolder(machine.directory + "/node")
                try await machine === server ? runServer() : runAgent(machine)
            } catch {
                exit(machine, "\(error)")
            }
        }
    }

    /// An administrator's request.
    @discardableResult
    func request(_ method: String, _ path: String, _ body: JSON? = nil) async throws -> JSON {
        guard let api, isServing else { throw APIFailure.serviceUnavailable("the server is away") }
        let type: String = method == "PATCH" ? "application/merge-patch+json" : "application/json"
        let request: APIRequest = APIRequest(
            method, path, contentType: body == nil ? "" : type, body: body?.encoded ?? [])
        return try await api.process.call { () -> Result<JSON, any Error> in
            do {
                return .success(
                    try await ObjectClient(api.transport, manager: "admin").call(request))
            } catch {
                return .failure(error)
            }
        }.get()
    }

    func list(_ path: String) async throws -> [JSON] {
        let list: JSON = try await request("GET", path)
        story.hash(list.encoded)
        return list["items"].arrayValue ?? []
    }

    private func exit(_ machine: Machine, _ reason: String) {
        story.tell("\(machine.name) exits: \(reason)")
        machine.exitReason = reason
        machine.kill()
    }

    private func runServer() async throws {
        let (log, loop): (Logger, SeededEventLoop) = (story.log(of: server.name), SeededEventLoop())
        var member: StoreSettings = .embedded(
            dataDirectory: server.directory, segmentBytes: 256 << 10)
        (member.heartbeatMilliseconds, member.electionMilliseconds) = (500, 2_500)
        member.quietCommitMilliseconds = 120_000
        let store: StoreNode = StoreNode(settings: member, disk: PosixDisk(), log: log, loops: loop)
        {
            self.story.fail("store", "the member has ended: \($0)")
        }
        try loop.blocking { try store.start() }
        var settings: APIServerSettings = APIServerSettings()
        (settings.host, settings.dataDirectory) = (server.address, server.directory)
        var node: APIServerNode = APIServerNode(
            settings: settings, store: store.client, surroundings: ProcessClocks.surroundings,
            keelsonVersion: "simulated", log: log)
        let process: SimulatedProcess = Scheduler.shared.current
        node.virtualListener = VirtualListener(loop: SeededEventLoop()) {
            self.network.listener = (process, $0, $1)
        }
        try await node.run(disk: PosixDisk()) { _, transport in
            self.api = (process, transport)
            let presence: ServerPresence = transport.server
            let controllers: ControllerService = ControllerService(
                transport.acting(as: .controllers), instance: "s1",
                cluster: ClusterFacts(
                    network: presence.network, apiAddress: { presence.host }, apiPort: presence.port
                ),
                isAlone: { true }, clockwork: ProcessClocks.clockwork, log: log)
            Scheduler.shared.spawn(in: process) { await controllers.run() }
        }
    }

    private func runAgent(_ machine: Machine) async throws {
        let (log, clockwork): (Logger, Clockwork) = (
            story.log(of: machine.name), ProcessClocks.clockwork
        )
        var options: AgentSettings = AgentSettings(
            machine: MachineSettings(nodeName: machine.node), dataDirectory: machine.directory)
        options.join = try machine.token.map {
            try JoinClient(url: "https://\(server.address):6443", token: $0)
        }
        options.environment.dialer = network.dialer(of: machine)
        options.environment.machineID = { machine.node }
        options.environment.sourceAddress = { _ in machine.address }
        let session: AgentSession = try await AgentSession.open(options, log)
        let directory: String = machine.directory + "/node"
        let cache: NodeCache = NodeCache(
            session.gate,
            disk: CacheDisk(directory: directory + "/cache", secret: await session.secret),
            clockwork: clockwork, log: log)
        var settings: NodeSettings = NodeSettings(
            name: machine.node, dataFolder: directory, processors: 4, memoryBytes: 8 << 30,
            version: "0", kernelVersion: "0", architecture: "amd64", machineID: machine.node,
            bootID: machine.name)
        settings.currentAddress = { machine.address }
        settings.hasDevicePlugins = false
        let node: NodeService = NodeService(
            settings, cache, runtime: machine.runtime, clockwork: clockwork, log: log)
        do {
            async let _: Void = cache.run()
            async let _: Void = node.run()
            try await session.checkInUntilDismissed(AgentReport { nil }) { _ in }
        }
        machine.runtime.killAll()
        try HostFiles.removeTree(directory + "/cache")
        guard await session.dismissal == .removed else {
            story.tell("\(machine.name) gives way to another machine")
            return await session.standBy()
        }
        machine.token = nil
        exit(machine, "it was removed")
    }
}
