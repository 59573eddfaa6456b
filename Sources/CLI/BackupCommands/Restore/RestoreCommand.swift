internal import ArgumentParser
internal import BackupArchive
internal import BackupCatalog
internal import BackupPlan
internal import BackupRestore
internal import BackupSource
internal import ClusterAccess
internal import CommandSupport
internal import HostSystem
internal import Messages
internal import ObjectHistory
internal import Primitives
internal import ResourceModel
internal import StoreCommands
internal import Sync

/// `keelson restore`.
package struct RestoreCommand: ClusterCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "restore", abstract: "Restore objects and their volumes to an earlier moment.",
        discussion: """
            Name the objects to restore, or pass --namespace or --all. The command shows the \
            plan and asks for confirmation. It saves a restore point and prints the undo \
            command. It then restores the objects, waits until the workloads are ready, and \
            verifies the result. You can repeat an interrupted run.

            A moment is an RFC 3339 time, an age such as 10m, a revision such as r4711, or the \
            name of a backup. With a name, the command fails rather than use another backup's \
            data. If you pass only --to with the backup that a ManifestSet took before a failed \
            commit, that commit is rolled back together with its data. With --from, the objects \
            are read from a backup location or an etcd snapshot, and written through the API of \
            any Kubernetes cluster.
              keelson restore -n shop --to 10m
              keelson restore pvc/data --to before-upgrade --overwrite-volumes
              keelson restore pvc/uploads --to 2h --list-files
              keelson restore pvc/uploads --to 2h --path photos/cat.jpg
              keelson restore -n shop --from s3://bucket/prod --to 10m
            """)
    static let workloadKinds: Set<String> = [
        "deployments.apps", "statefulsets.apps", "daemonsets.apps",
        "modeldeployments.models.keelson.dev",
    ]

    @Argument(help: "Objects, as TYPE/NAME.", completion: Completion.resources(behind: 1))
    var objects: [String] = []
    @Option(
        help: ArgumentHelp(
            "The moment to restore (with --from, default: the newest).", valueName: "moment"))
    var to: String?
    @Flag(help: "Restore all objects of the cluster.") var all: Bool = false
    @Option(help: ArgumentHelp("Restore copies into this namespace.", valueName: "namespace"))
    var toNamespace: String?
    @Option(
        help: ArgumentHelp(
            "Give the copy this host in place of the original's. Otherwise it gets no public host.",
            valueName: "old=new"))
    var mapHost: [String] = []
    @Flag(help: "Let the copy's CronJobs run. Otherwise they are suspended.")
    var resumeCronjobs: Bool = false
    @Flag(help: "Also delete the objects that were created after that moment.") var prune: Bool =
        false
    @Flag(help: "Replace the data of existing volumes with their backups.")
    var overwriteVolumes: Bool = false
    @Flag(help: "Allow steps that cannot be undone, such as deleting a claim with its volume.")
    var allowDataLoss: Bool = false
    @Option(
        help: ArgumentHelp(
            "Undo an earlier run, using the restore point that it printed.", valueName: "file"),
        completion: .file())
    var undo: String?
    @Option(
        name: [.customShort("l", allowingJoined: true), .long],
        help: "Only objects with these labels, as in app=web.")
    var selector: String?
    @Option(help: ArgumentHelp("Only these resources, such as deployments.apps.", valueName: "a,b"))
    var includeResources: [String] = []
    @Option(help: ArgumentHelp("Leave out these resources.", valueName: "a,b"))
    var excludeResources: [String] = []
    @Option(help: ArgumentHelp("Give new claims another StorageClass.", valueName: "old=new"))
    var mapStorageClass: [String] = []
    @Option(
        help:
            "On a stock Kubernetes, Keelson's image for the pods that fill claims (default: the recorder's)."
    )
    var image: String?
    @Flag(help: "Suspend the ManifestSets that would undo the restore.") var suspendSync: Bool =
        false
    @Flag(name: .shortAndLong, help: "Do not ask for confirmation.") var yes: Bool = false
    @Option(help: "Print the plan and change nothing.") var dryRun: DryRun = .none
    @Flag(help: "Do not wait for volumes and workloads.") var noWait: Bool = false
    @Option(help: "How long to wait for volumes and workloads; 0 means no limit.") var timeout:
        String = "10m"
    @Option(name: [.customShort("o", allowingJoined: true), .long], help: "Output format: json.")
    var output: String?
    @OptionGroup(title: "Files of a claim") var files: FileOptions
    @OptionGroup(title: "Backup") var backup: BackupSourceOptions
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    package init() {}

    mutating func validate() {
        backup.useEnvironment(forLocation: undo == nil, hasFile: undo != nil)
    }

    func run(_ session: Session) throws {
        guard !files.areGiven else { return try FileRestore(command: self, session: session).run() }
        if let to, to.hasPrefix(CommitBackup.prefix), undo == nil, backup.from == nil, !all,
            objects.isEmpty,
            try takeBackCommit(to, session)
        {
            return
        }
        try run(session, beforeWriting: {})
    }

    /// - Parameters:
    ///   - resumed: the set that the caller resumes afterwards.
    ///   - beforeWriting: runs once the plan is confirmed.
    func run(
        _ session: Session, resuming resumed: String? = nil,
        beforeWriting: @escaping @Sendable () async throws -> Void
    ) throws {
        if let to, undo == nil, backup.from == nil, RestorePoint.mayBeNamed(to),
            let file = try RestorePoints(session).file(named: to)
        {
            guard !all, !session.namespaceIsGiven, objects.isEmpty else {
                throw CommandFailure(
                    "the restore point \(to) names its own objects: leave out --all, --namespace and names"
                )
            }
            var command: RestoreCommand = self
            (command.undo, command.to) = (file, nil)
            return try command.run(session)
        }
        let spec: RestoreSpec = try spec(session)
        let progress = RestoreProgress(output == nil ? .summary : .quiet, session, cluster)
        defer { progress.end() }
        progress.keyFile = backup.encryptionKeyFile
        if resumed != nil { progress.undoSuffix = " --suspend-sync" }
        var document: JSON = .emptyObject
        var sets: [String] = []
        var console = RestoreConsole(
            review: { preview in
                sets = try review(preview, spec, session)
                progress.total = preview.records.count
                document["revision"] = preview.state.map { .integer($0.revision.rawValue) }
                document["time"] = preview.state.map { .string($0.time) }
            }, show: progress.show)
        console.confirm = RestoreProgress.confirm
        console.prepare = {
            for name in sets {
                try session.suspendManifestSet(name)
                guard name != resumed else { continue }
                say(
                    "manifestset/\(name) suspended. Correct its source, and then run: keelson sync resume \(name)"
                )
            }
            try await beforeWriting()
        }
        let result: RestoreMachine = try session.restore(spec, console)
        guard let written = result.written else { return try finish(result.plan, document) }
        if result.findings.isEmpty, session.failureCount == 0 {
            say("Verified: the restored objects were read back, and match the backup.")
        }
        document["undo"] = progress.undoCommand.map(JSON.string)
        document["differences"] = .array(result.findings.map(\.json))
        try finish(written, document)
    }

    private func spec(_ session: Session) throws -> RestoreSpec {
        let limit: Duration? = try ShortDuration.parse(timeout, flag: "timeout")
        let selection: RestoreSelection = try selection(session)
        var backup: BackupSourceOptions = backup
        var named: KeelsonV1.Snapshot? = try namedBackup(session)
        if backup.from != nil, let named { backup.fromCluster = named.cluster }
        let moment: Moment? = try moment(named)
        var spec: RestoreSpec
        if let opened = try backup.open(at: moment, file: undo) {
            if let from = backup.from, let listed = named {
                named?.record = try BackupRecords(openBackupStore(from), keys: opened.keys).record(
                    of: listed)
            }
            let saved = SavedState(
                opened.objects, at: opened.state, keys: opened.keys,
                location: opened.timeline == nil ? nil : backup.from,
                newSinceSeconds: opened.newSinceSeconds)
            spec = RestoreSpec(
                undo.map { .restorePoint(saved, path: $0) } ?? .backup(saved, moment))
            spec.keys = opened.keys
        } else if let moment {
            spec = RestoreSpec(.history(moment))
        } else {
            throw CommandFailure("give --to with a moment, or --from with a backup")
        }
        (spec.selection, spec.options, spec.named, spec.toNamespace) = (
            selection, options, named, toNamespace
        )
        (spec.prunes, spec.overwritesVolumes, spec.workloadKinds) = (
            prune, overwriteVolumes, Self.workloadKinds
        )
        (spec.timeout, spec.image, spec.isQuiet) = (limit, image, output != nil)
        return spec
    }

    func moment(_ named: KeelsonV1.Snapshot?) throws -> Moment? {
        try (named.map { "r\($0.revision)" } ?? to).map {
            try HistoryRequests.moment($0, flag: "to")
        }
    }

    var options: RestoreMachine.Options {
        var options = RestoreMachine.Options()
        (options.isDryRun, options.asks) = (dryRun != .none, !yes)
        (options.allowsDataLoss, options.waits) = (allowDataLoss, !noWait)
        return options
    }

    /// Shows the plan.
    /// - Returns: the ManifestSets to suspend.
    private func review(_ preview: RestoreConsole.Preview, _ spec: RestoreSpec, _ session: Session)
        throws
        -> [String]
    {
        let time: String = preview.state?.time ?? ""
        if undo == nil { try requireObjects(in: preview.records, spec.selection, at: time) }
        let title: String =
            undo == nil ? "r\(preview.state?.revision ?? .zero)" : "the restore point"
        say("Restoring to \(title) of \(time):")
        show(preview.records, session)
        preview.remarks.forEach(say)
        let sets = try SyncedObjects(
            undoing: preview.records,
            from: undo == nil && backup.from == nil ? preview.state?.revision : nil,
            session)
        for warning in sets.warnings(isSuspending: suspendSync) {
            Standard.complain(PlainText.line("Warning: " + warning))
        }
        guard dryRun != .none || !preview.changesAnything || suspendSync || sets.correcting.isEmpty
        else {
            throw CommandFailure("nothing was changed")
        }
        return suspendSync ? sets.names : []
    }

    private func show(_ plan: [RestoreRecord], _ session: Session) {
        for record in plan where output == nil {
            if let error = record.error, dryRun == .none {
                // The write decides: an earlier step may remove the cause.
                Standard.complain(
                    PlainText.line("Warning: \(record.name) is likely to fail: \(error)"))
            } else if record.action != .same || record.volume != nil || record.warning != nil
                || !record.caveats.isEmpty
            {
                session.show(record, isDryRun: dryRun != .none)
            }
        }
        say(plan.summary(isDryRun: true))
        let unready: [String] = plan.filter { $0.expectation == .unready }.map(\.name.description)
        guard !unready.isEmpty, !noWait else { return }
        say(
            PlainText.line(
                "Paused or not ready at that moment, and not waited for: "
                    + unready.joined(separator: ", ")))
    }

    private func say(_ line: String) { if output == nil { Standard.say(line) } }

    private func finish(_ records: [RestoreRecord], _ head: JSON) throws {
        guard output != nil else { return }
        var document: JSON = head
        document["dryRun"] = .bool(dryRun != .none)
        document["items"] = .array(records.map(\.message.json))
        Standard.write(try ObjectOutput("json").checkedText(of: document, nil))
        if records.contains(where: { $0.error != nil }) { throw CommandFailure.told }
    }

}
