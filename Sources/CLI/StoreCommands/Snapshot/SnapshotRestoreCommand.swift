internal import ArgumentParser
internal import Environment
internal import EtcdServer
internal import Primitives
internal import ReplicatedStore
internal import Storage

struct SnapshotRestoreCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "restore", abstract: "Create a new member's data directory from a backup.",
        discussion: """
            Restore every member of the new cluster from the same snapshot or revision, with the \
            same --initial-cluster and --initial-cluster-token, then start each on its directory. \
            The revision is bumped and earlier history is marked compacted, so that clients of the \
            old cluster list again. For a cluster formed with --join, use keelson server --restore-from.

            keelson snapshot restore before.snapshot --data-dir ~/.keelson/server
            """)
    @Argument(help: "A snapshot, a backup directory or s3://BUCKET/PREFIX.") var file: String
    @Option(help: "The data directory to create (NAME.etcd).") var dataDir = ""
    @Option(help: "The member's name.") var name = "default"
    @Option(help: "All members, as NAME=URL,NAME=URL.")
    var initialCluster: String?
    @Option(
        name: .customLong("initial-advertise-peer-urls"),
        help: "This member's peer URLs.")
    var advertisePeerURLs: String?
    @Option(help: "Distinguishes clusters with equal addresses.")
    var initialClusterToken = "etcd-cluster"
    @Option(help: "Amount to add to the revision. It must exceed the writes since the backup.")
    var bumpRevision: Int64?
    @Flag(
        inversion: .prefixedNo,
        help: "Mark history before the new revision as compacted.")
    var markCompacted: Bool?
    @Flag(help: "Accept an image without a trailing SHA-256, such as one from a data directory.")
    var skipHashCheck = false
    @Flag(help: "Restore a cluster formed with --join as members that have their own peer flags.")
    var staticMembers = false
    @OptionGroup var moment: MomentOptions
    @OptionGroup var key: KeyOptions

    func run() throws {
        let command = self
        try runOnBackups { try command.restore() }
    }

    private func restore() throws {
        let step = bumpRevision ?? 1_000_000_000
        guard step >= 0 else {
            throw CommandFailure.badArguments("--bump-revision must not be negative")
        }
        let compacts = markCompacted ?? (step > 0)
        guard !compacts || step > 0 else {
            throw CommandFailure.badArguments("--mark-compacted needs --bump-revision above 0")
        }
        let settings = try settings()
        let needsCheck = !staticMembers && JoinedDirectory.mayBeMistaken(settings)
        let opener = BackupOpener(keys: try key.keys(), isOnePass: !needsCheck)
        let local = try opener.snapshot(file, at: try moment.target(), cluster: moment.cluster)
        if needsCheck { try JoinedDirectory.check(try opener.image(of: local), from: file) }
        var restoration = Restoration(path: local.path)
        restoration.revisionStep = step
        restoration.compacts = compacts
        restoration.ending = skipHashCheck ? .any : .sum
        let report: StoreRestore.Report
        do {
            report = try StoreRestore(
                restoration, settings: settings, disk: local.disk, onFault: endOnFault()
            ).run()
        } catch {
            throw local.pack?.failure ?? error
        }
        try RestoredOwner.adopt(report.folder + "/member", in: report.folder)
        let content = report.content
        print(
            "restored \(file) to \(report.folder): \(content.keyCount) keys, "
                + "revision \(content.revision)"
                + (compacts ? ", compacted" : "")
                + "; member \(MemberRecord.hex(report.memberID.rawValue)) of cluster "
                + MemberRecord.hex(report.clusterID))
        if let warning = JoinedDirectory.warning(about: report.folder, restoredWith: settings) {
            complain(warning)
        }
        // By itself a server would begin anew, in NAME.keelson.
        if dataDir.isEmpty { print("`keelson server` needs --data-dir \(report.folder) for it") }
    }

    /// What the member's own flags would say.
    private func settings() throws -> StoreSettings {
        var flags = ["--name=\(name)", "--initial-cluster-token=\(initialClusterToken)"]
        if !dataDir.isEmpty { flags.append("--data-dir=\(dataDir)") }
        if let initialCluster { flags.append("--initial-cluster=\(initialCluster)") }
        if let advertisePeerURLs {
            flags.append("--initial-advertise-peer-urls=\(advertisePeerURLs)")
        }
        do throws(SettingsError) {
            guard case .run(let settings) = try StoreFlags.parse(flags) else {
                throw .contradiction("no flags")
            }
            return settings
        } catch {
            throw CommandFailure.badArguments("\(error)")
        }
    }
}
