internal import APIClient
internal import APIServer
package import ChildProcesses
internal import FoundationEssentials
internal import HostSystem
package import Logging
internal import Messages
internal import NetworkAgent
internal import ResourceModel
internal import Runtimes
internal import ServiceModel
internal import Synchronization

/// What runs in a child process of a server or an agent. The raw value is the hidden first argument
/// that makes the program this child.
package enum Component: String, Sendable {
    case controllers = "controller-process"
    case node = "node-process"

    /// Call it on the main thread, before there is any other.
    /// - Parameter machine: reads the flags that the parent was given.
    /// - Returns: its work, after which the process is to end.
    package func prepare(
        machine: @escaping @Sendable ([String]) throws -> MachineSettings
    ) throws -> @Sendable () async throws -> Void {
        // Signals that go to all of a service's processes leave the order of stopping to the parent.
        let environment = LinuxHost()
        OpenFiles.allowMany()
        let socket: Int32 = try ParentProcess.adoptStreams()
        return {
            try await run(
                over: try await ProcessLink(socket: socket), in: environment, machine: machine,
                LineLog.logger(level: "info", writesJSON: true))
        }
    }

    /// Returns when the parent has stopped it, or is gone.
    package func run(
        over link: ProcessLink, in environment: any HostEnvironment,
        machine: ([String]) throws -> MachineSettings, _ log: Logger
    ) async throws {
        let context = try ComponentContext(try await ParentProcess(link), environment, machine, log)
        let work: any ComponentWork =
            self == .node ? NodeComponent(context) : ControllerComponent(context)
        let (stopping, stop) = AsyncStream<Void>.makeStream()
        await withTaskGroup { group in
            group.addTask { await work.run(until: stopping) }
            group.addTask {
                await context.parent.link.serve { request in
                    let argument: JSON = LinkCall.argument(of: request)
                    var problems: [String] = Supervisor.problems + Quarantine.problems
                    switch LinkCall(request) {
                    case .stop:
                        context.endsPods.store(argument == true, ordering: .relaxed)
                        stop.finish()
                    case .shutDown: await work.shutDown()
                    default:
                        context.facts.withLock { $0 = argument }
                        problems += await work.respond()
                    }
                    return LinkCall.result(
                        .array(problems.map(JSON.string)))
                }
            }
            await group.next()
            group.cancelAll()
        }
    }
}

protocol ComponentWork: Sendable {
    func run(until stop: AsyncStream<Void>) async
    /// Returns once its central actor has had a turn.
    /// - Returns: its problems.
    func respond() async -> [String]
    /// The machine is shutting down.
    func shutDown() async
}

/// What a component knows of its server or agent, which `ControlPlane` has sent.
final class ComponentContext: Sendable {
    let parent: ParentProcess
    let environment: any HostEnvironment
    let machine: MachineSettings
    let dataDirectory: String
    let log: Logger
    /// Renewed by each probe.
    let facts: Mutex<JSON>
    /// Whether the pods, the gateway and the DNS server end with this process.
    let endsPods: Atomic<Bool> = Atomic(false)

    init(
        _ parent: ParentProcess, _ environment: any HostEnvironment,
        _ read: ([String]) throws -> MachineSettings, _ given: Logger
    ) throws {
        let settings = ComponentV1.Settings(parent.settings)
        var machine: MachineSettings = try read(settings.flags)
        machine.nodeName = settings.nodeName
        machine.memberName = settings.memberName
        (self.parent, self.environment, self.machine) = (parent, environment, machine)
        dataDirectory = settings.dataDirectory
        facts = Mutex(parent.facts)
        var log: Logger = given
        log.logLevel = Logger.Level(rawValue: settings.logLevel) ?? .info
        self.log = log
    }

    var api: any APITransport { parent.link }
    var settings: ComponentV1.Settings { ComponentV1.Settings(parent.settings) }
    var isAgent: Bool { settings.isAgent }
    var authorities: String { current.authorities }

    var isRehearsal: Bool { settings.isRehearsal }

    var current: ComponentV1.Facts { ComponentV1.Facts(facts.withLock { $0 }) }

    func addresses(_ field: (ComponentV1.Facts) -> [String]) -> [IPv4Address] {
        field(current).compactMap { IPv4Address($0) }
    }

    /// Where the node agent keeps its things. Containers have directories of their own to work in,
    /// so what they are told must be absolute.
    var nodeDirectory: String { URL(filePath: dataDirectory + "/node").path(percentEncoded: false) }

    var network: ServiceAgentSettings {
        var server: APIServerInfo = APIServerInfo()
        server.network = ClusterNetwork(described: settings.network) ?? .loopback
        server.host = IPv4Address(settings.apiHost) ?? .localhost
        server.port = UInt16(clamping: settings.apiPort)
        return machine.network.agentSettings(
            server, isRemote: isAgent, nodeName: machine.nodeName, nodeDirectory: nodeDirectory
        ) { self.addresses(\.nodeAddress).first ?? .localhost }
    }
}

extension ClusterNetwork {
    /// Reads the form that agent.json has.
    init?(described network: KeelsonV1.Network) {
        guard let mode = Mode(rawValue: network.mode),
            let pods = IPv4Range(cidr: network.pods),
            let services = IPv4Range(cidr: network.services),
            let bits = network.nodePrefixBits
        else { return nil }
        self.init(mode: mode, pods: pods, services: services, nodePrefixBits: bits)
    }

    var described: KeelsonV1.Network {
        KeelsonV1.Network(
            mode: mode.rawValue, pods: "\(pods)", services: "\(services)",
            nodePrefixBits: nodePrefixBits)
    }
}
