internal import ClusterHost
internal import ClusterPlanning

/// Stands in for the script that replaces a machine's release, with the same states. It ends with the power.
final class UpgradeGuard {
    /// It is longer than a model's replica stays on a silent node.
    static let timeoutSeconds: Int = 100
    private static let exitsMax: Int = 4

    let process: SimulatedProcess
    private let machine: Machine
    private let cluster: Cluster
    private let installation: SimulatedInstallation
    private var stopping: SimulatedHost?
    private var waited: Int = 0
    /// The processes of the new release that have exited.
    private var exited: [SimulatedHost] = []

    init(on machine: Machine, _ cluster: Cluster) {
        self.machine = machine
        self.cluster = cluster
        installation = SimulatedInstallation(on: machine)
        process = SimulatedProcess(on: machine)
        schedule()
    }

    private func schedule() {
        Scheduler.shared.add((process, { self.tick() }), after: 1_000_000_000)
    }

    private func tick() {
        let directory: UpgradeDirectory = installation.directory
        let change: [String] = directory.line("change").split(separator: " ").map(String.init)
        let result: MachineState = MachineState(rawValue: change[2]) ?? .installed
        do {
            switch directory.state {
            case .installing:
                guard try hasSwitched(to: change[1]) else { break }
                try directory.set(.trial)
                cluster.start(machine)
            case .trial where directory.isHealthy: try directory.set(result)
            case .trial:
                waited += 1
                if let host = machine.host, host.process.state == .dead, host !== exited.last {
                    exited.append(host)
                }
                if waited > Self.timeoutSeconds, result == .reverted {
                    try directory.set(.reverted)
                } else if waited > Self.timeoutSeconds || exited.count >= Self.exitsMax {
                    try directory.set(.reverting, message: "it did not come back")
                }
            case .reverting:
                guard try hasSwitched(to: change[0]) else { break }
                try directory.set(
                    .failed, message: directory.message)
                cluster.start(machine)
            default: return process.end(code: 0)
            }
        } catch {
            cluster.story.fail("upgrade", "\(machine.name): \(error)")
        }
        schedule()
    }

    /// - Returns: whether the service has stopped.
    private func hasSwitched(to digest: String) throws -> Bool {
        try installation.replaceFiles(with: installation.version(of: digest))
        if let host = machine.host {
            cluster.story.tell(
                "  \(machine.name) restarts into the release \(installation.version)")
            let isSecond: Bool = cluster.servers.contains {
                $0 !== machine && SimulatedInstallation(on: $0).directory.state?.isChanging == true
            }
            if machine.role == .server, isSecond {
                cluster.story.fail("upgrade", "two servers restart at once")
            }
            for process in machine.processes { process.resume() }
            machine.host = nil
            stopping = host
            host.terminate()
            waited = 0
        }
        waited += 1
        if waited > 90 { stopping?.process.end(code: nil) }
        guard stopping?.process.state ?? .dead == .dead else { return false }
        waited = 0
        return true
    }
}
