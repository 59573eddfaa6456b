internal import ArgumentParser
internal import Console
internal import Containerd
internal import FoundationEssentials
internal import Glibc
internal import HostNetwork
internal import Runtimes
internal import StoreCommands

/// `keelson down`: stops what `keelson up` started. It deletes no data.
struct DownCommand: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "down", abstract: "Stop the cluster on this machine and its pods.",
        discussion: "The data directory and the backups are kept; keelson up starts them again.")

    @Option(
        help: ArgumentHelp("Data directory (default ~/.keelson/server).", valueName: "dir"),
        completion: .directory)
    var dataDir: String?
    @Flag(help: "Also remove containerd and its pods, mounts, the bridge, routes and rules.")
    var purge: Bool = false

    /// After this time a server that ignores SIGTERM gets SIGKILL, which loses no data.
    private static let patience: Duration = .seconds(120)

    func run() throws {
        let path: String = DataDirectory(dataDir).path
        let purges: Bool = purge
        do {
            let wasRunning: Bool = try Self.stopServer(DataDirectory(path))
            try runToEnd { try await Self.stopNode(DataDirectory(path).node, purges: purges) }
            print(wasRunning ? "keelson has stopped" : "no server is running on \(path)")
        } catch {
            StandardStream.error.offer("keelson down: \(error)\n")
            throw ExitCode(1)
        }
    }

    private static func stopServer(_ directory: DataDirectory) throws -> Bool {
        guard let server = try ServerLock.holder(of: directory)?.process else { return false }
        guard kill(server, SIGTERM) == 0 || errno == ESRCH else {
            throw LifecycleError("cannot stop process \(server): \(HostCommand.describe(errno))")
        }
        let deadline: ContinuousClock.Instant = .now + patience
        while try ServerLock.holder(of: directory)?.process == server {
            if .now > deadline { kill(server, SIGKILL) }
            usleep(20_000)
        }
        return true
    }

    private static func stopNode(_ directory: String, purges: Bool) async throws {
        guard FileManager.default.fileExists(atPath: directory) else { return }
        GatewayProcess.stop(directory: directory + "/gateway")
        GatewayProcess.stop(directory: directory + "/dns")
        // A server that crashed, or that ran with --pods-on-exit keep, has left its pods running.
        let runtime: ProcessRuntime = ProcessRuntime(dataFolder: directory, shimProgram: "") { "" }
        try await runtime.recover()
        for container in await runtime.containers() where container.state.exit == nil {
            try await runtime.stopContainer(container.id, grace: .zero)
        }
        guard purges else { return }
        try await ContainerdHost.purge(nodeDirectory: directory)
        try await HostCommand.offload { try PodNetworkHost(nodeDirectory: directory).purge() }
    }
}
