internal import APIServer
internal import ArgumentParser
internal import Certificates
internal import Console
internal import FoundationEssentials
internal import Glibc
internal import Joining
internal import Logging
internal import ResourceModel
internal import Runtimes
internal import ServiceModel
internal import StoreCommands
internal import Synchronization

/// `keelson agent`: a worker node, without a store or an API server.
struct AgentCommand: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "agent", abstract: "Run a worker node of a cluster in the foreground.")

    @Argument(parsing: .captureForPassthrough)
    var arguments: [String] = []

    func run() throws {
        // Before any other thread is there: threads inherit the signal mask.
        let signals: TerminationSignals = TerminationSignals()
        guard Set(arguments).isDisjoint(with: ["-h", "--help", "-help"]) else {
            return print(ServerHelp.agent)
        }
        let options: AgentOptions
        do {
            options = try AgentOptions(arguments)
        } catch {
            StandardStream.error.offer("keelson agent: \(error)\n")
            Glibc.exit(2)
        }
        OpenFiles.allowMany()
        OOMScore.protectSelf()
        let log: Logger = LineLog.logger(level: options.logLevel)
        try runToEnd {
            do {
                try await Self.serve(options, until: signals, log)
            } catch {
                log.critical("cannot run the agent", metadata: ["reason": "\(error)"])
                Glibc.exit(1)
            }
        }
    }

    private static func serve(
        _ options: AgentOptions, until signals: TerminationSignals, _ log: Logger
    ) async throws {
        try PrivateFiles.makeDirectory(options.dataDirectory)
        let lock: ServerLock = try ServerLock(taking: options.dataDirectory)
        let session: AgentSession = try await signals.interruptible {
            try await AgentSession.open(options, log)
        }
        let server: ServerPresence = try await session.presence()
        let address: NodeAddress = options.nodeAddress(toward: server.host, log)
        let machine: MachineSettings = options.machine
        if server.network.mode == .loopback {
            log.warning("in loopback mode, pods and Services are reachable only on their own node")
        }
        let port: ControlPlane.NodePort = ControlPlane.NodePort(
            number: options.port, hosts: { options.hosts(address, toward: server.host) },
            certificateExpiries: { await session.certificateExpiries })
        let plane: ControlPlane = ControlPlane(
            machine, dataDirectory: options.dataDirectory, address: address, port: port, log: log)
        let (stopping, stop) = AsyncStream<Void>.makeStream()
        // Each returns whether the others are to end as well.
        try await withThrowingTaskGroup(of: Bool.self) { group in
            group.addTask {
                await address.run()
                return true
            }
            group.addTask {
                try await session.checkInUntilRemoved(address, plane) { way in
                    SystemdNotifier.ready()
                    lock.announce("https://\(way["address"].stringValue ?? "")")
                    log.info("ready to run pods", metadata: ["node": "\(machine.nodeName)"])
                }
                if await session.isRemoved { plane.endsPods.store(true, ordering: .relaxed) }
                stop.finish()
                return false
            }
            group.addTask {
                guard let signal = try? await signals.next() else { return true }
                log.info("received signal", metadata: ["signal": "\(signal)"])
                await plane.stopPodsIfMachineShutsDown()
                stop.finish()
                return false
            }
            group.addTask {
                await plane.run(server, until: stopping) { _ in session.transport }
                return true
            }
            for try await endsOthers in group where endsOthers { group.cancelAll() }
        }
    }
}

/// The flags of `keelson agent`.
struct AgentOptions: Sendable {
    private(set) var machine: MachineSettings
    let join: JoinClient?
    let dataDirectory: String
    let logLevel: String
    let networkMode: ClusterNetwork.Mode
    /// Where logs and exec are served.
    private(set) var host: IPv4Address?
    private(set) var port: Int = KubeletEndpoint.defaultPort

    init(_ given: [String]) throws {
        var arguments: [String] = try DefaultRuntime.resolved(in: given) {
            try AgentSession.state(in: $0 ?? "agent.keelson")["network"]["mode"] == "loopback"
        }
        join = try JoinFlags.client(taking: &arguments)
        machine = try MachineSettings(taking: &arguments)
        let (values, rest): ([String: String], [String]) = try OwnFlags.take(
            ["data-dir", "listen", "log-level"], from: arguments)
        if let unknown = rest.first {
            throw FlagError(
                "unknown flag \(unknown.prefix { $0 != "=" }); see keelson agent --help")
        }
        dataDirectory = values["data-dir"] ?? "agent.keelson"
        logLevel = values["log-level"] ?? "info"
        guard ["debug", "info", "warn", "error"].contains(logLevel) else {
            throw FlagError(
                "invalid --log-level \"\(logLevel)\": expected debug, info, warn or error")
        }
        let request: NetworkRequest = try machine.network.request(
            usesPodNetwork: machine.runtime.usesContainerd, hasNode: true,
            dataDirectory: dataDirectory)
        guard request.pods == nil, request.services == nil, request.nodePrefixBits == nil,
            !request.migrates
        else { throw FlagError("an agent takes the network's ranges from the cluster's servers") }
        networkMode = request.mode ?? .loopback
        // A file that cannot be read is reported when the session opens.
        let kept: String? = (try? AgentSession.state(in: dataDirectory))["node"].stringValue
        if !machine.hasNodeName, let kept { machine.nodeName = kept }
        guard let text = values["listen"] else { return }
        let parts: [Substring] = text.split(separator: ":")
        guard parts.count == 2, let address = IPv4Address(parts[0]), address.bits != 0,
            let number = UInt16(parts[1])
        else {
            throw FlagError(
                "invalid --listen \"\(text)\": expected IPV4:PORT, at which the servers reach it")
        }
        (host, port) = (address, Int(number))
    }
}
