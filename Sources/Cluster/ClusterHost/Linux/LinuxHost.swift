package import BackupScheduling
package import ChildProcesses
internal import Containerd
internal import Dispatch
internal import EtcdServer
internal import FoundationEssentials
internal import Glibc
package import HostSystem
package import Logging
package import NodeAgent
internal import ResourceModel
internal import Runtimes

/// The environment of the shipped program.
package struct LinuxHost: HostEnvironment {
    package let failingJobs: FailingJobs = LineLog.failingJobs
    package let hasDataPlane: Bool = true
    private let signals = TerminationSignals()
    private let commit: String

    /// Call it before there is any other thread: threads inherit the signal mask.
    package init(commit: String = "") { self.commit = commit }

    package var isUnitDisabled: Bool { PackagedUnit(of: getpid())?.isDisabled == true }

    package func nextSignal() async throws -> String { try await signals.next() }

    package func interruptible<Value: Sendable>(_ body: @Sendable () async throws -> Value)
        async throws -> Value
    {
        try await signals.interruptible(body)
    }

    package func exit(_ code: Int32) { Glibc.exit(code) }

    package func limitShutdown(seconds: Int, _ log: Logger) {
        DispatchQueue(label: "keelson.shutdown").asyncAfter(deadline: .now() + .seconds(seconds)) {
            log.error("the shutdown has not finished in \(seconds) s; exiting")
            _exit(1)
        }
    }

    package func launch(_ component: Component, dataDirectory: String, _ log: Logger) async throws
        -> any RunningChild
    {
        try await ChildRun(arguments: ["keelson", component.rawValue, dataDirectory], log: log)
    }

    package func drill(
        _ policy: ResolvedBackupPolicy, location: String, cluster: String, in directory: String
    ) async throws -> String {
        try await ScheduledDrill(directory: directory).run(
            policy, location: location, cluster: cluster)
    }

    package func installation(_ directory: UpgradeDirectory) -> any Installation {
        SystemdInstallation(directory, commit: commit)
    }

    package func removeOrphanedPods(nodeDirectory: String) async throws -> Bool {
        try await OrphanedPods.remove(nodeDirectory: nodeDirectory)
    }

    package func openRuntime(_ settings: RuntimeSettings, nodeDirectory: String, _ log: Logger)
        async throws -> NodeRuntime
    {
        let processes = ProcessRuntime(dataFolder: nodeDirectory, shimProgram: Machine.program) {
            UUID().uuidString.lowercased()
        }
        try await processes.recover()
        guard settings.usesContainerd else { return NodeRuntime(processes) }
        let engine: (runtime: CRIRuntime, daemon: ContainerdDaemon?) = try ContainerdHost.open(
            nodeDirectory: nodeDirectory, endpoint: settings.endpoint,
            settings: settings.containerd, hosts: processes, log: log)
        var runtime = NodeRuntime(engine.runtime, daemon: engine.daemon)
        runtime.upkeep = { await engine.runtime.run() }
        return runtime
    }

    package func nodeSettings(name: String, directory: String) -> NodeSettings {
        let info: ProcessInfo = ProcessInfo.processInfo
        var settings = NodeSettings(
            name: name, dataFolder: directory, processors: info.activeProcessorCount,
            memoryBytes: Int64(clamping: info.physicalMemory), version: ServerVersion.keelson,
            kernelVersion: Machine.line(of: "/proc/sys/kernel/osrelease"),
            architecture: Machine.architecture, machineID: Machine.id,
            bootID: Machine.line(of: "/proc/sys/kernel/random/boot_id"))
        settings.osImage = Machine.osImage
        settings.showsKubeletLogPaths = true
        settings.hostPathAliases = [
            ContainerdPaths.stableSocket: ContainerdHost.endpointLink(directory)
        ]
        return settings
    }
}
