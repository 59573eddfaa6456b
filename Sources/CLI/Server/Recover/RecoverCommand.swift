internal import ArgumentParser
internal import BackupArchive
internal import BackupScheduling
internal import Certificates
internal import ClusterHost
internal import CommandSupport
internal import FoundationEssentials
internal import Glibc
internal import HostSystem
internal import MachineChecks
internal import Messages
internal import ObjectStorage
internal import Primitives
internal import ResourceModel
internal import SystemdUnits

/// `keelson recover`.
struct RecoverCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "recover",
        abstract: "Rebuild a lost cluster on this machine, from a recovery file or backups.",
        discussion: """
            Restores the cluster's objects, settings, manifests, imported images, models and \
            volumes. This machine takes the node name of the server that wrote the recovery \
            file. The server starts as with keelson up --service if Keelson is installed, and \
            otherwise as with keelson up. The command then waits, and reports what is running \
            and what was lost. It exits with 1 if a workload is not running or a claim lacks its \
            data. A second run only waits and reports.

            Unlike a recovery file, a backup location does not hold the server's flags or node \
            name. Pass them after --, or add --alone.

            keelson backup recovery-file cluster.recovery
            keelson recover cluster.recovery
            keelson recover cluster.recovery --rehearse --data-dir rehearsal
            keelson recover cluster.recovery --to before-upgrade -- --api-listen 10.0.0.7:6443
            """)

    @Argument(
        help:
            "The file that keelson backup recovery-file has written, or the directory or bucket of the backups.",
        completion: .file())
    var file: String
    @Option(
        help: ArgumentHelp(
            "An RFC 3339 time, an age, a revision or the name of a backup (default: the newest state).",
            valueName: "moment"))
    var to: String?
    @Option(
        help: ArgumentHelp("Where the backups are now, if they have moved.", valueName: "location"))
    var from: String?
    @Option(
        help: ArgumentHelp(
            "ID of the cluster, if the location has backups of several.", valueName: "id"))
    var fromCluster: String?
    @Option(
        help: ArgumentHelp("With a location, the file with its encryption key.", valueName: "file"))
    var encryptionKeyFile: String?
    @Flag(
        help:
            "Use if the other machines are lost too. Removes their nodes, and restores their volumes and images here."
    ) var alone: Bool = false
    @Flag(help: "Replace this machine's existing store. The old store is kept beside the new one.")
    var replace: Bool = false
    @Flag(
        help:
            "Start a copy with its own credentials, which writes nothing to the location and reaches no other machine."
    )
    var rehearse: Bool = false
    @Option(
        name: .customLong("data-dir"),
        help: ArgumentHelp("Start as keelson up does, with this data directory.", valueName: "dir"))
    var dataDirectory: String?
    @Option(help: "How long to wait for volumes and workloads; 0 means no limit.") var timeout:
        String = "30m"
    @Argument(
        parsing: .postTerminator,
        help:
            "Further flags of keelson server, as --name=value or --name value. They are remembered."
    )
    var flags: [String] = []

    func run() throws {
        do {
            try recover()
        } catch let error where !(error is ExitCode) {
            StandardStream.error.offer(PlainText.line("error: \(error)") + "\n")
            throw ExitCode(1)
        }
    }

    private func recover() throws {
        let limit: Duration? = try ShortDuration.parse(timeout, flag: "timeout")
        let recovery: RecoveryFile = try read()
        guard !rehearse || dataDirectory != nil && !replace && !alone else {
            throw LifecycleError(
                "--rehearse needs an empty --data-dir, and neither --replace nor --alone")
        }
        // An age would mean a later moment in a command that the report prints.
        let age: Duration? = to.flatMap { try? ShortDuration.parse($0, flag: "to") }
        let moment: String? =
            age.map { Timestamp.text(seconds: HostClock.unixSeconds - $0.components.seconds) } ?? to
        let usesUnit: Bool =
            dataDirectory == nil && geteuid() == 0 && SystemdUnit.server.state != nil
        let directory = DataDirectory(usesUnit ? "/var/lib/keelson/server" : dataDirectory)
        let place = RecoveredDirectory(directory.path)
        let hasStore: Bool = HostFiles.status(directory.path + "/member/identity") != nil
        if hasStore, !replace {
            guard place.isRecovered, !rehearse, to == nil, from == nil, fromCluster == nil,
                flags.isEmpty
            else {
                throw LifecycleError(
                    "\(directory.path) has a store already, so nothing was changed. To replace it, add --replace"
                )
            }
        } else {
            guard try usesUnit || ServerLock.holder(of: directory) == nil else {
                throw LifecycleError(
                    "keelson is running, so nothing was changed: run keelson down first")
            }
            do {
                try place.prepare(
                    recovery, location: from ?? recovery.location, to: moment, cluster: fromCluster,
                    flags: flags, isRehearsal: rehearse,
                    defaultBackups: usesUnit ? "/var/lib/keelson/backups" : directory.backups)
            } catch {
                try place.abandon()
                throw error
            }
            if usesUnit { try ServiceLauncher(.server).stop() }
        }
        do {
            try usesUnit ? startUnit(directory) : startProcess(directory, place)
        } catch {
            // A server that is still restoring goes on, and the next run of this command finishes.
            if !hasStore || replace, !place.hasRestoredStore,
                try usesUnit || ServerLock.holder(of: directory) == nil
            {
                if usesUnit { try ServiceLauncher(.server).stop() }
                try place.abandon()
            }
            throw error
        }
        try place.finish()
        let kubeconfig: String = directory.path + "/kubeconfig"
        var report = RecoveryReport(
            try ClusterOptions.parse(["--kubeconfig", kubeconfig]).session(), place)
        report.moment = moment
        if alone {
            try report.adoptLostNodes {
                try Self.run(
                    ["node", "remove", $0, "--force", "--timeout=1s", "--kubeconfig", kubeconfig],
                    isQuiet: true) == 0
            }
        }
        let again: String =
            "keelson recover \(file)" + (dataDirectory.map { " --data-dir " + $0 } ?? "")
        if try !report.run(within: limit, command: again) { throw ExitCode(1) }
    }

    private func read() throws -> RecoveryFile {
        guard isBucketLocation(file) || HostFiles.isFolder(file) else {
            guard encryptionKeyFile == nil else {
                throw LifecycleError(
                    "--encryption-key-file applies only to a backup location, because a recovery file contains its own key"
                )
            }
            return try RecoveryFile(reading: file)
        }
        guard from == nil else { throw LifecycleError("give a location or --from, not both") }
        let keys = try BackupKeys(file: encryptionKeyFile ?? BackupEnvironment.keyFile)
        return RecoveryFile(
            version: RecoveryFile.currentVersion,
            location: isBucketLocation(file) ? file : URL(filePath: file).standardizedFileURL.path,
            encryptionKey: keys.isEmpty ? nil : keys.text,
            flags: ["--node-name=" + NodeName.ofHost(ProcessInfo.processInfo.hostName)])
    }

    private func startProcess(_ directory: DataDirectory, _ place: RecoveredDirectory) throws {
        guard try ServerLock.holder(of: directory) == nil else { return }
        let runtime: [String] = try place.flags().filter { RecoveryFlags.name(of: $0) == "runtime" }
        guard try Self.run(["up", "--data-dir", directory.path] + runtime) == 0 else {
            throw ExitCode(1)
        }
    }

    private func startUnit(_ directory: DataDirectory) throws {
        var launcher = ServiceLauncher(.server)
        // A restore takes as long as its backup needs.
        launcher.timeout = nil
        try launcher.start(ServiceRequest(.server))
        ServiceUp.addContext(of: directory)
    }

    /// Runs this program.
    private static func run(_ arguments: [String], isQuiet: Bool = false) throws -> Int32 {
        guard let path = HostFiles.link("/proc/self/exe") else {
            throw LifecycleError("cannot find this program: /proc is not mounted")
        }
        let nothing: Descriptor = try HostFiles.open("/dev/null", O_RDWR)
        defer { withExtendedLifetime(nothing) {} }
        let standard: [Int32] = [nothing.number, isQuiet ? nothing.number : 1, 2]
        return Spawn.wait(
            for: try Spawn(path: path, arguments: [path] + arguments, standard: standard).start())
    }
}
