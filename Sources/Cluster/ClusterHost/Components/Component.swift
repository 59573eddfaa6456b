internal import APIClient
internal import APIServer
package import ChildProcesses
internal import FoundationEssentials
internal import HostSystem
package import Logging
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
            let handler = LineLog(outputs: LogOutputs(), writesJSON: true)
            try await run(
                over: try await ProcessLink(socket: socket), in: environment, machine: machine,
                Logger(label: "keelson") { _ in handler })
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
        let settings: JSON = parent.settings
        var machine: MachineSettings = try read(settings["flags"].strings ?? [])
        machine.nodeName = settings["nodeName"].stringValue ?? ""
        machine.memberName = settings["memberName"].stringValue ?? ""
        (self.parent, self.environment, self.machine) = (parent, environment, machine)
        dataDirectory = settings["dataDirectory"].stringValue ?? ""
        facts = Mutex(parent.facts)
        var log: Logger = given
        log.logLevel = Logger.Level(rawValue: settings["logLevel"].stringValue ?? "") ?? .info
        self.log = log
    }

    var api: any APITransport { parent.link }
    var isAgent: Bool { parent.settings["isAgent"] == true }
    var authorities: String { fact("authorities").stringValue ?? "" }

    var isRehearsal: Bool { parent.settings["isRehearsal"] == true }

    func fact(_ name: String) -> JSON? { facts.withLock { $0[name] } }

    func addresses(_ name: String) -> [IPv4Address] {
        (fact(name).strings ?? []).compactMap { IPv4Address($0) }
    }

    /// Where the node agent keeps its things. Containers have directories of their own to work in,
    /// so what they are told must be absolute.
    var nodeDirectory: String { URL(filePath: dataDirectory + "/node").path(percentEncoded: false) }

    var network: ServiceAgentSettings {
        var server: APIServerInfo = APIServerInfo()
        server.network = ClusterNetwork(described: parent.settings["network"]) ?? .loopback
        server.host = IPv4Address(parent.settings["apiHost"].stringValue ?? "") ?? .localhost
        server.port = UInt16(clamping: parent.settings["apiPort"].integerValue ?? 0)
        return machine.network.agentSettings(
            server, isRemote: isAgent, nodeName: machine.nodeName, nodeDirectory: nodeDirectory
        ) { self.addresses("nodeAddress").first ?? .localhost }
    }
}

extension ClusterNetwork {
    /// Reads the form that agent.json has.
    init?(described json: JSON?) {
        guard let mode = Mode(rawValue: json["mode"].stringValue ?? ""),
            let pods = IPv4Range(cidr: json["pods"].stringValue ?? ""),
            let services = IPv4Range(cidr: json["services"].stringValue ?? ""),
            let bits = json["nodePrefixBits"].integerValue
        else { return nil }
        self.init(mode: mode, pods: pods, services: services, nodePrefixBits: Int(bits))
    }

    var described: JSON {
        [
            "mode": .string(mode.rawValue), "pods": .string("\(pods)"),
            "services": .string("\(services)"), "nodePrefixBits": .integer(Int64(nodePrefixBits)),
        ]
    }
}

extension JSON? {
    fileprivate var strings: [String]? { arrayValue?.compactMap(\.stringValue) }
}
