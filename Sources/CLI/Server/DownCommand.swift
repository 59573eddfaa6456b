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
internal import SystemdUnits

/// `keelson down`: stops what `keelson up` started. Only `--delete` deletes data.
struct DownCommand: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "down", abstract: "Stop the cluster on this machine and its pods.",
        discussion: """
            The data directory and the backups are kept, so keelson up starts the same cluster \
            again. Your kubeconfig selects what it did before, so no later command reaches another \
            cluster by accident.

            keelson down --purge
            keelson down --cluster test --delete
            keelson down --service
            """)

    @Option(
        help: ArgumentHelp("Data directory (default ~/.keelson/server).", valueName: "dir"),
        completion: .directory)
    var dataDir: String?
    @Flag(help: "Also remove containerd and its pods, mounts, the bridge, routes and rules.")
    var purge: Bool = false
    @Option(help: ArgumentHelp("Stop the cluster of keelson up --cluster.", valueName: "name"))
    var cluster: String?
    @Flag(help: "With --cluster: purge it, and delete its data, its backups and its context.")
    var delete: Bool = false
    @Flag(help: "Stop and disable the systemd unit. Its pods keep running without --purge.")
    var service: Bool = false
    @Argument(
        help: "With --service: server, agent or store (default: the machine's role).",
        completion: .list(SystemdUnit.allCases.map(\.rawValue)))
    var role: String?

    /// After this time a server that ignores SIGTERM gets SIGKILL, which loses no data.
    private static let timeout: Duration = .seconds(120)

    func run() throws {
        do {
            guard [service, cluster != nil, dataDir != nil].count(where: { $0 }) <= 1 else {
                throw LifecycleError("give only one of --service, --cluster and --data-dir")
            }
            guard role == nil || service else {
                throw LifecycleError("unexpected argument \"\(role ?? "")\"")
            }
            guard !delete || cluster != nil else {
                throw LifecycleError("--delete needs --cluster")
            }
            if service { try stopService() } else { try stopInBackground() }
        } catch {
            StandardStream.error.offer("error: \(error)\n")
            throw ExitCode(1)
        }
    }

    private func stopInBackground() throws {
        let named: NamedCluster? = try cluster.map { try NamedCluster($0) }
        let directory: DataDirectory = named?.directory ?? DataDirectory(dataDir)
        let (node, purges): (String, Bool) = (directory.node, purge || delete)
        let wasRunning: Bool = try Self.stopServer(directory)
        try runToEnd { try await Self.stopNode(node, purges: purges) }
        Self.markStopped(directory)
        if delete { UserKubeconfig.withdraw(directory) }
        print(wasRunning ? "keelson has stopped" : "no server is running on \(directory.path)")
        if let named, delete, HostFiles.isFolder(named.root) {
            if let mount = try HostMounts.points(below: HostMounts.resolved(named.root)).first {
                throw LifecycleError("the data is kept, because \(mount) is still mounted")
            }
            try HostFiles.removeTree(named.root)
            print("deleted \(named.root)")
        }
        guard !wasRunning, dataDir == nil, named == nil else { return }
        for unit in SystemdUnit.allCases where unit.state?.phase == .running {
            print("\(unit.name) is running: sudo keelson down --service \(unit.rawValue) stops it")
        }
        for other in LocalStore.directories(ProcessInfo.processInfo.environment, kubeconfig: nil) {
            // Other users cannot open its lock.
            guard let holder = try? ServerLock.holder(of: DataDirectory(other)),
                PackagedUnit(of: holder.process) == nil
            else { continue }
            print("a server is running on \(other): keelson down --data-dir \(other) stops it")
        }
    }

    private func stopService() throws {
        guard let unit = SystemdUnit(rawValue: role ?? ServiceUp.unitOfMachine().rawValue) else {
            throw LifecycleError("invalid role \"\(role ?? "")\": expected server, agent or store")
        }
        guard !purge || unit != .store else {
            throw LifecycleError("keelson-store has no pods: leave out --purge")
        }
        try ServiceLauncher.checkMachine()
        guard let state = unit.state else {
            throw LifecycleError("the unit \(unit.name) is not installed")
        }
        try unit.systemctl("disable")
        try ServiceLauncher(unit).stop()
        print(
            "\(unit.name) \(state.phase == .stopped ? "is not running" : "has stopped"), and does not start at boot"
        )
        guard unit != .store else { return }
        let flags: [String] = EnvironmentFile(HostFiles.text(unit.settingsFile) ?? "").flags
        let directory: DataDirectory = try ServiceUp.dataDirectory(
            in: state.command + flags, of: unit)
        guard purge else { return print("Its pods keep running; --purge removes them.") }
        try runToEnd { [node = directory.node] in try await Self.stopNode(node, purges: true) }
    }

    /// From now on, clients do not take the server for a cluster that the user may mean.
    private static func markStopped(_ directory: DataDirectory) {
        do {
            try ServerLock.markStopped(directory)
        } catch {
            StandardStream.error.offer(
                "warning: keelson may still ask whether you mean the cluster in \(directory.path): \(error)\n"
            )
        }
    }

    private static func stopServer(_ directory: DataDirectory) throws -> Bool {
        guard let server = try ServerLock.holder(of: directory)?.process else { return false }
        if let unit = PackagedUnit(of: server) {
            throw LifecycleError(
                "systemd manages this server: run keelson down --service \(unit.rawValue)")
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
