internal import ArgumentParser
internal import BackupScheduling
internal import ClusterHost
internal import Containerd
internal import EtcdClient
internal import EtcdServer
internal import FoundationEssentials
internal import Glibc
internal import HostNetwork
internal import HostSystem
internal import MachineChecks
internal import Runtimes
internal import SystemdUnits

// SAFETY: `open` and `waitpid` are given a string and a variable that outlive the calls.

/// `keelson up`: a server in the background, with the best runtime that the machine allows. `ServiceUp` has `--service`.
struct UpCommand: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "up", abstract: "Start a cluster on this machine, or join one.")

    @Argument(parsing: .captureForPassthrough, completion: FlagCompletion.of(.up))
    var arguments: [String] = []

    private static let timeout: Duration = .seconds(300)

    private enum Start {
        case ready(url: String)
        /// With what it wrote to its log.
        case failed(exitCode: Int32, log: String)
    }

    func run() throws {
        guard !arguments.contains(where: ["-h", "-help", "--help"].contains) else {
            return print(ServerHelp.up)
        }
        do {
            var environment: [String: String] = ProcessInfo.processInfo.environment
            // The archive has set this itself, and the unit must choose anew at each start.
            let automatic: String? = Distribution.directory.map {
                Distribution.certificateFile ?? $0 + "/ca-certificates.crt"
            }
            if environment["SSL_CERT_FILE"] == automatic { environment["SSL_CERT_FILE"] = nil }
            let request: ServiceRequest? = try ServiceRequest(
                arguments, environment: environment,
                directory: FileManager.default.currentDirectoryPath)
            if let request { try ServiceUp.run(request) } else { try start() }
        } catch let error where !(error is ExitCode) {
            StandardStream.error.offer("error: \(error)\n")
            throw ExitCode(1)
        }
    }

    private func start() throws {
        let (values, rest): ([String: String], [String]) = try OwnFlags.take(
            // Beside --restore-from, --cluster is the earlier spelling of --from-cluster.
            ["data-dir"]
                + (OwnFlags.names(arguments, [:]).contains("restore-from") ? [] : ["cluster"]),
            from: arguments)
        let named: NamedCluster? = try values["cluster"].map { try NamedCluster($0) }
        guard named == nil || values["data-dir"] == nil else {
            throw LifecycleError("give --cluster or --data-dir, not both")
        }
        if let flag = OwnFlags.names(rest, [:]).intersection(["env", "unset", "reset", "restart"])
            .min()
        {
            throw LifecycleError("--\(flag) needs --service")
        }
        guard values["data-dir"] != "" else { throw LifecycleError("--data-dir is empty") }
        guard OwnFlags.names(rest, [:]).isDisjoint(with: ["config", "default-config"]) else {
            throw LifecycleError(
                "keelson up takes flags only; to use a configuration file, run: keelson server --config FILE"
            )
        }
        guard !rest.contains("--check") else {
            throw LifecycleError("--check is a flag of keelson server")
        }
        let directory: DataDirectory = named?.directory ?? DataDirectory(values["data-dir"])
        if let named { try UserKubeconfig(for: directory)?.checkIsFree(named.name) }
        if let running = try ServerLock.holder(of: directory) {
            let words: [String] = (HostFiles.text("/proc/\(running.process)/cmdline") ?? "").split(
                separator: "\0", omittingEmptySubsequences: false
            ).map(String.init)
            guard rest.isEmpty || words.firstRange(of: rest) != nil else {
                throw LifecycleError(
                    "keelson is already running with other flags, so nothing was changed: run keelson down first"
                )
            }
            print("keelson is already running as process \(running.process)")
            return Self.addContext(of: directory, named)
        }
        let isNew: Bool = HostFiles.status(directory.path + "/kubeconfig") == nil
        try FileManager.default.createDirectory(
            atPath: directory.path, withIntermediateDirectories: true,
            attributes: [.posixPermissions: 0o700])
        // The previous log may say why the last server ended.
        try? FileManager.default.removeItem(atPath: directory.log + ".1")
        try? FileManager.default.moveItem(atPath: directory.log, toPath: directory.log + ".1")

        let given: Set<String> = OwnFlags.names(rest, ProcessInfo.processInfo.environment)
        var flags: [String] = ["--data-dir", directory.path, "--pods-on-exit", "stop"]
        flags += ["--default-backup-dir", directory.backups] + rest
        if named != nil, !given.contains("api-listen") { flags += ["--api-listen", "127.0.0.1:0"] }
        let startsEmpty: Bool =
            isNew && !RecoveredDirectory(directory.path).isRecovered
            && given.isDisjoint(with: ["restore-from", "join", "store-endpoints"])
        let earlierBackups: String? =
            startsEmpty
            ? EarlierBackups.notice(
                in: (try? OwnFlags.take(["backup-dir"], from: rest))?.values["backup-dir"]
                    ?? directory.backups,
                dataDirectory: directory.path == DataDirectory(nil).path ? nil : directory.path)
            : nil
        var usesContainerd: Bool =
            given.contains("container-runtime-endpoint")
            || (try? OwnFlags.take(["runtime"], from: rest))?.values["runtime"] == "containerd"
        var outcome: Start
        if usesContainerd || given.contains("runtime") {
            outcome = try launch(flags, directory)
        } else if let obstacle = Self.obstacle(directory) {
            // Flags that ask for containers must not be dropped along with containerd.
            guard !given.contains("migrate-network") else { throw LifecycleError(obstacle) }
            print("using the process runtime, which runs no images: \(obstacle)")
            outcome = try launch(flags, directory)
        } else {
            usesContainerd = true
            outcome = try launch(flags + ["--runtime", "containerd"], directory)
            if case .failed(ServerCommand.wrongModeExitCode, _) = outcome {
                print(
                    "using the process runtime, which runs no images: this cluster is in loopback "
                        + "mode (keelson down, then keelson up --migrate-network, changes that)")
                usesContainerd = false
                outcome = try launch(flags, directory)
            }
        }
        switch outcome {
        case .failed(let exitCode, let log):
            StandardStream.error.offer("error: keelson did not start: \(Self.reason(in: log))\n")
            if SystemdUnit.server.state?.phase == .running {
                StandardStream.error.offer(
                    "keelson-server is running on this machine. To start a further cluster, run: keelson up --cluster NAME\n"
                )
            }
            throw ExitCode(exitCode)
        case .ready(let url):
            for warning in usesContainerd ? FirewallInspection.problems().map(\.message) : [] {
                StandardStream.error.offer("warning: \(warning)\n")
            }
            if !usesContainerd, PrivilegedPorts.lowestAllowed > 53 {
                StandardStream.error.offer(
                    "warning: this user cannot serve cluster DNS or Service ports below "
                        + "\(PrivilegedPorts.lowestAllowed). \(PrivilegedPorts.remedy)\n")
            }
            if given.contains("store-endpoints") {
                StandardStream.error.offer(
                    "warning: this server takes no backups; \(ExternalStore.backupAdvice)\n")
            }
            let local: String = url.replacing("//0.0.0.0:", with: "//127.0.0.1:")
            print(
                "keelson is up at \(local) (runtime: \(usesContainerd ? "containerd" : "process"))")
            if local != url { print("It listens on every address of this machine.") }
            print("It runs in the background, and does not start at boot.")
            print("kubeconfig: \(directory.path)/kubeconfig")
            Self.addContext(of: directory, named)
            print("log:        \(directory.log)")
            if isNew, !RecoveredDirectory(directory.path).isRecovered,
                !given.contains(where: { flag in
                    ["backup-", "store-endpoints", "restore-from", "join"].contains(
                        where: flag.hasPrefix)
                })
            {
                print(
                    "backups:    every change for a day, and a snapshot a day for \(BackupSettings.defaultDays) days, with up to \(PolicySeed.defaultVolumeSize) of volumes\n"
                        + "            in \(directory.backups), which does not survive the loss of this disk"
                )
            }
            if let earlierBackups { StandardStream.error.offer(earlierBackups) }
            if given.contains("restore-from") {
                print("If the cluster has other servers, they join again: keelson token create")
            }
        }
    }

    private static func addContext(of directory: DataDirectory, _ named: NamedCluster?) {
        let own: String =
            directory.path == DataDirectory(nil).path
            ? "local" : URL(filePath: directory.path).lastPathComponent
        var selection: UserKubeconfig.Selection = .always
        if named != nil || RecoveredDirectory(directory.path).isRehearsal {
            // Without a current context, commands go to a server's own kubeconfig. They must not move to this cluster.
            let hasOtherServer: Bool = LocalStore.directories(
                ProcessInfo.processInfo.environment, kubeconfig: ""
            )
            .contains { HostFiles.status($0 + "/kubeconfig") != nil }
            selection = hasOtherServer ? .never : .whenNothingIsSelected
        }
        for line in UserKubeconfig.add(
            directory, as: named?.name ?? "keelson-" + own, selects: selection)
        {
            print(line)
        }
    }

    private static func obstacle(_ directory: DataDirectory) -> String? {
        ContainerdHost.obstacle(nodeDirectory: directory.node)
            ?? PodNetworkHost(nodeDirectory: directory.node).obstacle()
    }

    private func launch(_ flags: [String], _ directory: DataDirectory) throws -> Start {
        let program: String = try FileManager.default.destinationOfSymbolicLink(
            atPath: "/proc/self/exe")
        let log: Int32 = try DataDirectory.append(to: directory.log)
        let nothing: Int32 = unsafe open("/dev/null", O_RDONLY | O_CLOEXEC)
        defer { for file in [log, nothing] { close(file) } }
        let offset: Int = Int(lseek(log, 0, SEEK_END))
        let server: pid_t = try Spawn(
            path: program, arguments: [program, "server"] + flags, standard: [nothing, log, log]
        ).start()
        let deadline: ContinuousClock.Instant = .now + Self.timeout
        while .now < deadline {
            var status: Int32 = 0
            if unsafe waitpid(server, &status, WNOHANG) == server {
                let text: Data = FileManager.default.contents(atPath: directory.log) ?? Data()
                return .failed(
                    exitCode: max(1, status >> 8 & 0xFF),
                    log: String(decoding: text.dropFirst(offset), as: UTF8.self))
            }
            if let holder = try ServerLock.holder(of: directory), holder.process == server,
                let url = holder.url
            {
                return .ready(url: url)
            }
            usleep(20_000)
        }
        throw LifecycleError(
            "the server (process \(server)) is still starting, perhaps for lack of a quorum; "
                + "see \(directory.log)")
    }

    /// The reason of the fatal line, or else the end of the log.
    private static func reason(in log: String) -> String {
        let lines: [String] = log.split(separator: "\n").map(String.init)
        guard !lines.isEmpty else { return "the server was killed" }
        guard lines.contains(where: { $0.contains(" fatal ") }),
            let reason = ServerLog.fatalReason(in: lines)
        else {
            return String(lines.suffix(20).joined(separator: "\n").trimmingPrefix("error: "))
        }
        return reason
    }
}
