internal import ClusterHost
internal import ClusterPlanning
internal import Logging
internal import Primitives
internal import Server

/// The machines, with the service manager that runs `keelson server` or `keelson agent` on each.
///
/// SAFETY: `@unchecked Sendable` because a run has one thread.
final class Cluster: @unchecked Sendable {
    static let backups: String = Machine.root + "backups"

    let setup: Setup
    let network = Network()
    let story: Story
    let safety: Safety
    /// That of the store which the operator means.
    var id: Substring?
    /// Those that every server has got since the cluster was founded.
    var sharedFlags: [String] = []
    private var lastHost: UInt32 = 0

    init(_ setup: Setup, _ story: Story) {
        (self.setup, self.story, safety) = (setup, story, Safety(story))
        network.install()
        network.onDial = { source, target in
            if source.role == .rehearsal, source !== target {
                story.fail("rehearsal", "it connects to \(target.name)")
            }
        }
    }

    var machines: [Machine] { network.machines.filter { $0.role != .rehearsal } }
    var servers: [Machine] { machines.filter { $0.role == .server } }
    /// Those that have not followed a restore do not count.
    var hasQuorum: Bool { 2 * servers.count(where: works) > servers.count { $0.clusterID == id } }

    func works(_ machine: Machine) -> Bool {
        machine.isSound && (machine.role == .agent || machine.clusterID == id)
    }

    func hasClone(_ machine: Machine) -> Bool { machines.count { $0.node == machine.node } > 1 }

    func newHostNumber() -> UInt32 {
        lastHost += 1
        return lastHost
    }

    func add(_ name: String, _ role: Machine.Role, node: String? = nil) -> Machine {
        let machine = Machine(name, role, node: node, hostNumber: newHostNumber())
        network.machines.append(machine)
        guard role != .rehearsal else { return machine }
        machine.startGuard = {
            guard machine.upgradeGuard?.process.state != .running,
                SimulatedInstallation(on: machine).directory.state?.isChanging == true
            else { return }
            machine.upgradeGuard = UpgradeGuard(on: machine, self)
        }
        machine.runtime.willStart = { self.safety.start($0, on: machine, among: self.machines) }
        machine.runtime.willStop = {
            if !self.hasClone(machine) { self.safety.stop($0, grace: $1, on: machine) }
        }
        return machine
    }

    func discard(_ machine: Machine) {
        machine.powerOff()
        network.machines.removeAll { $0 === machine }
    }

    /// Powers the machine on, and starts or resumes its processes.
    func start(_ machine: Machine, failures: Int = 0) {
        for process in machine.processes { process.resume() }
        guard machine.host?.process.state != .running else { return }
        let host = SimulatedHost(on: machine, network, story)
        let (flags, log): ([String], Logger) = (
            flags(of: machine), story.log(of: machine, host.failingJobs)
        )
        (machine.isOn, machine.host) = (true, host)
        host.process.whenEnded { self.ended(host, on: machine, failures) }
        machine.startGuard()
        let version: String = SimulatedInstallation(on: machine).version
        machine.runningVersion = version
        machine.runtime.failsChecks = version.hasPrefix("podless")
        let isMisconfigured: Bool = machine.hasWrongConfiguration
        let hangs: Bool = version.hasPrefix("hanging\(machine.role == .agent ? "Agent" : "Server")")
        host.start {
            if hangs { _ = try await host.nextSignal() }
            guard !hangs, !isMisconfigured, !version.hasPrefix("broken") else {
                throw LifecycleError("this release does not start")
            }
            if machine.role == .agent {
                try await ClusterAgent.run(try AgentSettings(flags), in: host, log)
            } else if let settings = try ServerSettings(flags) {
                try await ClusterServer.run(settings, in: host, log)
            }
        }
    }

    private func ended(_ host: SimulatedHost, on machine: Machine, _ failures: Int) {
        guard machine.host === host else { return }
        guard host.process.exitCode != 0 else {
            machine.joinFlags = []
            return story.tell("  \(machine.name) exits, since it was removed")
        }
        if failures == 0 {
            story.tell(
                "  \(machine.name) "
                    + (host.process.exitCode == nil ? "crashes" : "exits: \(machine.lastError)"))
        }
        let delay: Duration = Backoff(first: .seconds(2), longest: .seconds(30)).delay(
            retry: failures)
        Scheduler.shared.add(
            (
                SimulatedProcess(on: nil),
                { if machine.host === host { self.start(machine, failures: failures + 1) } }
            ), after: delay.nanoseconds)
    }

    private func flags(of machine: Machine) -> [String] {
        var flags: [String] =
            ["--data-dir", machine.directory, "--node-name", machine.node] + machine.joinFlags
            + machine.restoreFlags + machine.ownFlags
        guard machine.role != .agent else { return flags }
        flags += sharedFlags
        flags += ["--api-listen", machine.address + ":6443", "--wal-segment-bytes", "262144"]
        // A tenth of the usual rate, to save CPU.
        flags += ["--heartbeat-interval", "1000", "--election-timeout", "5000"]
        guard machine.role == .server else { return flags }
        if !setup.serversRunPods { flags += ["--roles", "store,api,controllers"] }
        if setup.hasBackups, machine.name == "s1" {
            flags += [
                "--backup-dir", Self.backups, "--backup-continuous", "--backup-segment-interval",
                "4s",
            ]
        }
        return flags
    }
}
