internal import ClusterHost
internal import FoundationEssentials
internal import HostSystem
internal import Kinds
internal import Objects
internal import ResourceModel
internal import StoreCommands
internal import SystemdUnits

/// `keelson up --service`: starts this machine's unit, and waits for its node.
enum ServiceUp {
    private static let nodeTimeout: Duration = .seconds(180)

    static func run(_ request: ServiceRequest) throws {
        try ServiceLauncher.checkMachine()
        let unit: SystemdUnit = request.unit ?? unitOfMachine()
        if unit != .store,
            let other = [SystemdUnit.server, .agent].first(where: {
                $0 != unit && $0.state?.isInUse == true
            })
        {
            throw LifecycleError(
                "this machine runs \(other.name), and can have only one node. To change its role, first run: "
                    + "keelson down --service \(other.rawValue) --purge")
        }
        let (command, isStarted): ([String], Bool) = try ServiceLauncher(unit).start(request)
        Standard.say(
            "\(unit.name) is \(isStarted ? "" : "already ")running as a systemd service, and starts at boot"
        )
        Standard.say("settings:   \(unit.settingsFile)")
        Standard.say("log:        journalctl -u \(unit.name)")
        guard unit != .store else { return }
        var flags: [String] = try arguments(in: command, of: unit)
        let directory: String = try dataDirectory(in: command, of: unit).path
        let listed: String? = try OwnFlags.take(["roles"], from: flags).values["roles"]
        let roles = try ServerRoles(
            listed, needsStore: !OwnFlags.names(flags, [:]).contains("store-endpoints"))
        guard roles.contains(.api) else { return }
        if unit == .server { addContext(of: DataDirectory(directory)) }
        guard roles.contains(.node) else { return }
        // Such a node is ready only once its user has installed another pod network.
        let lacksNetwork: Bool = try DisableFlags.take(from: &flags).contains(
            BuiltInPart.podNetwork.rawValue)
        try runToEnd { try await awaitNode(of: unit, in: directory, needsReady: !lacksNetwork) }
    }

    /// The unit that is in use, else the one that has settings, else the server.
    static func unitOfMachine() -> SystemdUnit {
        let nodes: [SystemdUnit] = [.server, .agent]
        return nodes.first { $0.state?.isInUse == true } ?? nodes.first {
            HostFiles.status($0.settingsFile) != nil
        } ?? .server
    }

    /// - Parameter command: the unit's, with its flags.
    static func dataDirectory(in command: [String], of unit: SystemdUnit) throws -> DataDirectory {
        let given: String? = try OwnFlags.take(
            ["data-dir"], from: try arguments(in: command, of: unit)
        ).values["data-dir"]
        return DataDirectory(given ?? "/var/lib/keelson/" + unit.rawValue)
    }

    static func addContext(of directory: DataDirectory) {
        let host: Substring = (HostFiles.text("/proc/sys/kernel/hostname") ?? "server").prefix {
            !"\n.".contains($0)
        }
        Standard.say(
            UserKubeconfig.add(directory, as: "keelson-" + host.lowercased(), selects: .whenNew))
    }

    /// With those of the configuration file.
    private static func arguments(in command: [String], of unit: SystemdUnit) throws -> [String] {
        try MachineConfig(Array(command.dropFirst(2)), for: unit == .agent ? .agent : .server)
            .arguments
    }

    private static func awaitNode(of unit: SystemdUnit, in directory: String, needsReady: Bool)
        async throws
    {
        let deadline: ContinuousClock.Instant = .now + nodeTimeout
        var reason: String = "it has not reported yet"
        while .now < deadline {
            do {
                let node: Node =
                    try await
                    (unit == .agent
                    ? OwnNode.ofAgent(in: directory) : OwnNode.ofServer(in: directory))
                let ready: CoreV1.NodeCondition? = node.status.conditions.first {
                    $0.type == "Ready"
                }
                if ready?.status == "True" { return Standard.say("node \(node.name) is ready") }
                guard needsReady else {
                    return Standard.say(
                        "node \(node.name) has registered, and waits for a pod network")
                }
                reason = ready?.message ?? reason
            } catch {
                reason = (error as? APIFailure)?.message ?? "\(error)"
            }
            try await Task.sleep(for: .milliseconds(250))
        }
        throw LifecycleError(
            "the node is not ready: \(PlainText.line(reason)). See: sudo journalctl -u \(unit.name)"
        )
    }
}
