internal import ArgumentParser
internal import BackupArchive
internal import BackupScheduling
internal import ClusterHost
internal import EtcdServer
internal import FoundationEssentials
internal import Glibc
internal import HostSystem
internal import Logging
internal import Runtimes
internal import Storage
internal import StoreCommands

/// `keelson store`: a member of a replicated store with etcd's API and etcd's flags.
struct StoreCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "store", abstract: "Run a store member that speaks the etcd v3 API, or one of its tools.")

    /// Everything: etcd's flags are read by the table that knows them.
    @Argument(parsing: .captureForPassthrough, completion: FlagCompletion.of(.store))
    var arguments: [String] = []

    func run() { Self.run(arguments, isCalledAsEtcd: false) }

    static func run(_ arguments: [String], isCalledAsEtcd: Bool) {
        switch parsed(arguments) {
        case .showHelp: print(StoreFlags.help + (isCalledAsEtcd ? "" : "\n\n" + StoreTools.help))
        case .showVersion:
            let versions: [String] = ["keelson Version: \(ServerVersion.keelson)", "etcd Version: \(ServerVersion.etcd)"]
            // Installers read etcd's version from the first line.
            for line in isCalledAsEtcd ? versions.reversed() : versions { print(line) }
            print("Git SHA: \(BuildInfo.commit)")
        case .run(var settings):
            // As in etcd, whose tools and tests expect it.
            settings.settleSeconds = 5
            serve(settings)
        }
    }

    /// Wrong flags end the process as they do in etcd: a line, and exit code 2.
    private static func parsed(_ arguments: [String]) -> StoreFlags.Outcome {
        do throws(SettingsError) {
            return try StoreFlags.parse(
                arguments, environment: ProcessInfo.processInfo.environment)
        } catch {
            StandardStream.error.offer("error: \(error)\n")
            Glibc.exit(2)
        }
    }

    private static func serve(_ settings: StoreSettings) {
        OpenFiles.allowMany()
        let log = LineLog.logger(outputs: settings.logOutputs, writesJSON: settings.logsJSON, level: settings.logLevel)
        MigrationDirectory(settings.effectiveDataDirectory, disk: PosixDisk()).waitUntilFree {
            log.info("waiting for keelson migrate, which ends when etcd has stopped")
        }
        // Only `wait` below sees these, on whichever thread they arrive.
        let signals = TerminationSignals()
        let node = StoreNode.ofProcess(settings, log) { Glibc.exit($0) }
        let backups: BackupService?
        do {
            backups = try BackupService(settings, log: log)
            if backups?.needsKey == true, try !settings.checkData() {
                throw PlainFiles.refusal(of: settings.backups.location)
            }
            try node.start()
            try backups?.start(node, publishes: false)
        } catch {
            log.critical("cannot start", metadata: ["reason": "\(error)"])
            Glibc.exit(1)
        }
        SystemdNotifier.ready()
        // Not inside of the call: below its level a logger evaluates nothing.
        let signal = signals.wait()
        log.info("received signal", metadata: ["signal": "\(signal)"])
        backups?.stop()
        node.stop()
    }
}
