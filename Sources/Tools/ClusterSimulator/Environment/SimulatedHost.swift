internal import APIClient
internal import BackupScheduling
internal import ChildProcesses
internal import ClusterHost
internal import HostSystem
internal import Logging
internal import NodeAgent
internal import Server
internal import Sync

/// The environment of one simulated process.
final class SimulatedHost: HostEnvironment {
    let failingJobs = FailingJobs()
    let hasDataPlane: Bool = false
    let process: SimulatedProcess
    let startSecond: Int = Scheduler.shared.seconds
    private let machine: Machine
    private let network: Network
    private let story: Story
    private let signals = Wakeups()

    init(on machine: Machine, _ network: Network, _ story: Story) {
        (self.machine, self.network, self.story) = (machine, network, story)
        process = SimulatedProcess(on: machine)
    }

    /// Runs the process's main function.
    func start(_ main: @escaping @Sendable () async throws -> Void) {
        Scheduler.shared.spawn(in: process) { [self] in
            do {
                try await Supervisor.isolating(main)
                exit(0)
            } catch {
                story.log(of: machine, failingJobs).critical("\(error)")
                exit(1)
            }
        }
    }

    func standInForDataPlane(_ api: any APITransport) async { await network.census?.watch(api) }

    var sync: SyncEnvironment { network.sync }

    func terminate() { process.post(signals.send) }

    func nextSignal() async throws -> String {
        for await _ in signals.stream { return "terminated" }
        throw CancellationError()
    }

    /// A signal waits until the start is over.
    func interruptible<Value: Sendable>(_ body: @Sendable () async throws -> Value) async throws
        -> Value
    { try await body() }

    func exit(_ code: Int32) { process.end(code: code) }

    func limitShutdown(seconds: Int, _ log: Logger) {
        Scheduler.shared.add(
            (process, { self.story.fail("shutdown", "\(self.machine.name) hangs after SIGTERM") }),
            after: Duration.seconds(seconds).nanoseconds)
    }

    func launch(_ component: Component, dataDirectory: String, _ log: Logger) async throws
        -> any RunningChild
    {
        let child = SimulatedHost(on: machine, network, story)
        let (near, far): (VirtualChannel, VirtualChannel) = VirtualChannel.pair(
            SeededEventLoop(network), SeededEventLoop(network, in: child.process))
        machine.children[component] = child.process
        process.whenEnded { child.process.end(code: nil) }
        child.start {
            try await component.run(
                over: try await ProcessLink(far), in: child,
                machine: { given in
                    var flags: [String] = given
                    return try MachineSettings(taking: &flags)
                }, log)
        }
        return Child(link: try await ProcessLink(near), child.process)
    }

    func drill(
        _ policy: ResolvedBackupPolicy, location: String, cluster: String, in directory: String
    ) throws -> String {
        throw LifecycleError("drills are not simulated")
    }

    func installation(_ directory: UpgradeDirectory) -> any Installation {
        SimulatedInstallation(on: machine)
    }

    /// A simulated machine loses its containers with its data directory.
    func removeOrphanedPods(nodeDirectory: String) -> Bool { false }

    func openRuntime(_ settings: RuntimeSettings, nodeDirectory: String, _ log: Logger) throws
        -> NodeRuntime
    {
        try HostFiles.makeFolder(nodeDirectory)
        return NodeRuntime(machine.runtime)
    }

    func nodeSettings(name: String, directory: String) -> NodeSettings {
        var settings = NodeSettings(
            name: name, dataFolder: directory, processors: 16, memoryBytes: 32 << 30, version: "0",
            kernelVersion: "0", architecture: "amd64", machineID: machine.node, bootID: machine.name
        )
        settings.hasDevicePlugins = false
        return settings
    }

    /// It has no journal, and no limits.
    private final class Child: RunningChild {
        let link: ProcessLink
        let progress: UInt64 = 0
        private let simulated: SimulatedProcess

        init(link: ProcessLink, _ simulated: SimulatedProcess) {
            (self.link, self.simulated) = (link, simulated)
        }

        var process: Int32 { Int32(simulated.id) }

        func enforceLimits(_ allowance: inout ChildMemoryLimit) -> Bool { false }
        func kill() { simulated.end(code: nil) }

        func finish() -> ChildTermination {
            simulated.end(code: nil)
            link.close()
            return ChildTermination(cause: simulated.exitCode == 0 ? nil : "killed")
        }
    }
}
