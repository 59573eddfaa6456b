internal import APIClient
internal import APIServer
internal import ChildProcesses
internal import Dispatch
internal import Environment
internal import FoundationEssentials
internal import HostSystem
internal import Logging
internal import Planning
internal import PodModel
internal import Reconciliation
internal import ResourceModel
internal import ServiceModel
internal import Supervision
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
    }

    let machine: MachineSettings
    let log: Logger
    private let dataDirectory: String
    private let address: NodeAddress
    private let port: NodePort
    /// Whether no other process can run controllers on this store.
    private let isAlone: @Sendable () -> Bool
    let children: Mutex<[Component: ChildProcess]> = Mutex([:])
    /// Whether the pods, the gateway and the DNS server end with this process.
    let endsPods: Atomic<Bool>
    private let announced: Mutex<JSON?> = Mutex(nil)

    init(
        _ machine: MachineSettings, dataDirectory: String, address: NodeAddress, port: NodePort,
        isAlone: @escaping @Sendable () -> Bool = { false }, log: Logger
    ) {
        (self.machine, self.dataDirectory, self.address) = (machine, dataDirectory, address)
        (self.port, self.isAlone, self.log) = (port, isAlone, log)
        endsPods = Atomic(machine.endsPods)
    }

    var problems: [String] {
        Supervisor.problems + children.withLock { $0.values }.flatMap(\.problems).sorted()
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
        _ server: ServerPresence, until stop: AsyncStream<Void>,
        api: (Component) -> any APITransport
    ) async {
        let components: [Component] =
            (machine.roles.contains(.controllers) ? [.controllers] : [])
            + (machine.roles.contains(.node) ? [.node] : [])
        let started: [Component: ChildProcess] = Dictionary(
            uniqueKeysWithValues: components.map { ($0, child($0, server, api($0))) })
        children.withLock { $0 = started }
        await withDiscardingTaskGroup { group in
            for child in started.values { group.addTask { await child.run() } }
            for await _ in stop { break }
            let endsPods: Bool = endsPods.load(ordering: .relaxed)
            await withDiscardingTaskGroup { stops in
                for (component, child) in started {
                    let bound: Duration = .seconds(endsPods && component == .node ? 90 : 10)
                    stops.addTask { await child.call(.stop, .bool(endsPods), within: bound) }
                }
            }
            group.cancelAll()
        }
    }

    private func child(_ component: Component, _ server: ServerPresence, _ api: any APITransport)
        -> ChildProcess
    {
        let isNode: Bool = component == .node
        let memory: Int64 = Int64(clamping: ProcessInfo.processInfo.physicalMemory)
        var definition: ChildProcess.Definition = ChildProcess.Definition(
            name: isNode ? "the node agent" : "the controllers' process",
            arguments: ["keelson", component.rawValue, dataDirectory],
            memoryBytesMax: machine.processBytesMax ?? max(512 << 20, memory / (isNode ? 8 : 3)),
            api: api)
        definition.settings = [
            "flags": .array(machine.flags.map(JSON.string)), "nodeName": .string(machine.nodeName),
            "memberName": .string(machine.memberName), "dataDirectory": .string(dataDirectory),
            "isAgent": .bool(!machine.roles.contains(.api)), "network": server.network.described,
            "apiHost": .string("\(server.host)"), "apiPort": .integer(Int64(server.port)),
            "caCertificate": .string(server.caCertificate), "nodePort": .integer(Int64(port.number)),
            "logLevel": .string(log.logLevel.rawValue),
        ]
        definition.facts = { [address, isAlone, port] in
            func list(_ addresses: [IPv4Address]) -> JSON { .array(addresses.map { .string("\($0)") }) }
            return [
                "nodeAddress": list([address.current]), "otherServers": list(server.otherServers()),
                "isAlone": .bool(isAlone()), "portHosts": list(isNode ? port.hosts() : []),
                "certificateExpiries": await port.certificateExpiries(),
            ]
        }
        if isNode { definition.announced = { way in self.announced.withLock { $0 = way } } }
        return ChildProcess(definition, log: log)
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

    /// What each child process may use; nil follows the machine's memory.
    var processBytesMax: Int64?
    /// Those that it was read from, which a child process reads again.
    var flags: [String] = []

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

    /// Reads `--model-cache` and `--process-memory-limit`.
    static func size(_ text: String?, of flag: String) throws(WrongValue) -> Int64? {
        guard let text else { return nil }
        do {
            let size = try Quantity(parsing: text).roundedUp
            if size > 0 { return size }
        } catch {
            // It is wrong in either case.
        }
        throw WrongValue(flag: flag, text: text, expected: "a size, as in 64Gi")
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
