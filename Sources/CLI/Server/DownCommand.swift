internal import ArgumentParser
internal import ClusterHost
internal import Containerd
internal import EtcdClient
internal import FoundationEssentials
internal import Glibc
internal import HostNetwork
internal import HostSystem
internal import Runtimes
internal import StoreCommands

/// `keelson down`: stops what `keelson up` started. It deletes no data.
struct DownCommand: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "down", abstract: "Stop the cluster on this machine and its pods.",
        discussion: """
            The data directory and the backups are kept; keelson up starts them again.

            keelson down --purge
            """)

    @Option(
        help: ArgumentHelp("Data directory (default ~/.keelson/server).", valueName: "dir"),
        completion: .directory)
    var dataDir: String?
    @Flag(help: "Also remove containerd and its pods, mounts, the bridge, routes and rules.")
    var purge: Bool = false

    /// After this time a server that ignores SIGTERM gets SIGKILL, which loses no data.
    private static let timeout: Duration = .seconds(120)

    func run() throws {
        let path: String = DataDirectory(dataDir).path
        let purges: Bool = purge
        do {
            let wasRunning: Bool = try Self.stopServer(DataDirectory(path))
            try runToEnd { try await Self.stopNode(DataDirectory(path).node, purges: purges) }
            print(wasRunning ? "keelson has stopped" : "no server is running on \(path)")
            // Other users cannot open its lock.
            if !wasRunning, dataDir == nil,
                let other = try? ServerLock.holder(of: DataDirectory(LocalStore.packagedDirectory)),
                let unit = Self.unit(of: other.process)
            {
                print("\(unit) is running: systemctl stop \(unit) stops it")
            }
        } catch {
            StandardStream.error.offer("error: \(error)\n")
            throw ExitCode(1)
        }
    }

    private static func stopServer(_ directory: DataDirectory) throws -> Bool {
        guard let server = try ServerLock.holder(of: directory)?.process else { return false }
        if let unit = unit(of: server) {
            throw LifecycleError(
                "systemd manages this server: first run systemctl stop \(unit)")
        }
        guard kill(server, SIGTERM) == 0 || errno == ESRCH else {
            throw LifecycleError("cannot stop process \(server): \(HostCalls.words(errno))")
        }
        let deadline: ContinuousClock.Instant = .now + timeout
        while try ServerLock.holder(of: directory)?.process == server {
            if .now > deadline { kill(server, SIGKILL) }
            usleep(20_000)
        }
        return true
    }

    /// The packaged unit that a process belongs to, which would restart it.
    private static func unit(of process: Int32) -> String? {
        let groups: [Substring] = (HostFiles.text("/proc/\(process)/cgroup") ?? "")
            .split(separator: "\n")
        return ["keelson-server", "keelson-agent"].first { unit in
            groups.contains { $0.hasSuffix("/\(unit).service") }
        }
    }

    private static func stopNode(_ directory: String, purges: Bool) async throws {
        if try await OrphanedPods.remove(nodeDirectory: directory) {
            print("removed the pods of a node whose data directory is gone")
        }
        if FileManager.default.fileExists(atPath: directory) {
            try await stopPods(directory)
            if purges { try await ContainerdHost.purge(nodeDirectory: directory) }
        }
        guard purges else { return }
        try KubeletLogPaths(nodeDirectory: directory).purge()
        try await runBlocking { try PodNetworkHost(nodeDirectory: directory).purge() }
    }

    private static func stopPods(_ directory: String) async throws {
        GatewayProcess.stop(directory: directory + "/gateway")
        GatewayProcess.stop(directory: directory + "/dns")
        // A server that crashed, or that ran with --pods-on-exit keep, has left its pods running.
        let runtime: ProcessRuntime = ProcessRuntime(dataFolder: directory, shimProgram: "") { "" }
        try await runtime.recover()
        for container in await runtime.containers() where container.state.exit == nil {
            try await runtime.stopContainer(container.id, grace: .zero)
        }
    }
}
