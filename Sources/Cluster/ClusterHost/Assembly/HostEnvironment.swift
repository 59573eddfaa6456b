package import APIClient
package import BackupScheduling
package import ChildProcesses
package import Containerd
package import HostSystem
package import Logging
package import NodeAgent
package import Runtimes
package import Sync

/// The processes, signals and containers of a machine, from which a server, an agent and their
/// children are assembled. `LinuxHost` is one environment, and the cluster simulator the other. That
/// replaces the layers below too: clocks, randomness and files in libc, `EventLoops` and `Dialer`.
package protocol HostEnvironment: Sendable {
    /// Of this process's log.
    var failingJobs: FailingJobs { get }
    /// Whether a node runs the Service proxy, DNS and the gateway.
    var hasDataPlane: Bool { get }
    /// Whether this process is that of a packaged systemd unit which will not start at boot.
    var isUnitDisabled: Bool { get }
    /// Runs on a node in their place.
    func standInForDataPlane(_ api: any APITransport) async

    /// Waits for SIGTERM or SIGINT, and returns its name.
    func nextSignal() async throws -> String
    /// Runs a step of the start that may wait for long. A signal meanwhile ends the process.
    func interruptible<Value: Sendable>(_ body: @Sendable () async throws -> Value) async throws
        -> Value
    /// Ends the process at once. In the simulator it returns, and nothing runs after the next `await`.
    func exit(_ code: Int32)
    /// All that is acknowledged is on the disk, so a step that hangs is not worth waiting for.
    func limitShutdown(seconds: Int, _ log: Logger)

    func launch(_ component: Component, dataDirectory: String, _ log: Logger) async throws
        -> any RunningChild
    /// - Returns: what was restored, and how long that took.
    func drill(
        _ policy: ResolvedBackupPolicy, location: String, cluster: String, in directory: String
    ) async throws -> String

    var sync: SyncEnvironment { get }
    func installation(_ directory: UpgradeDirectory) -> any Installation

    /// - Returns: whether a node whose data directory is gone had left any.
    func removeOrphanedPods(nodeDirectory: String) async throws -> Bool
    func openRuntime(_ settings: RuntimeSettings, nodeDirectory: String, _ log: Logger) async throws
        -> NodeRuntime
    /// With the machine's capacity and identifiers.
    func nodeSettings(name: String, directory: String) -> NodeSettings
}

/// A node's container runtime.
package struct NodeRuntime: Sendable {
    let containers: any ContainerRuntime
    let daemon: ContainerdDaemon?
    /// Runs beside the node agent.
    var upkeep: @Sendable () async -> Void = {}

    package init(_ containers: any ContainerRuntime, daemon: ContainerdDaemon? = nil) {
        (self.containers, self.daemon) = (containers, daemon)
    }
}

extension HostEnvironment {
    package var isUnitDisabled: Bool { false }

    package var sync: SyncEnvironment { SyncEnvironment() }

    package func standInForDataPlane(_ api: any APITransport) async {}
}
