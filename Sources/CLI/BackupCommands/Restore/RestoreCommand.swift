internal import ArgumentParser
internal import BackupArchive
internal import BackupCatalog
internal import BackupPlan
internal import BackupRecorder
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
            Name objects, or give --namespace or --all. \
            The cluster reads its own history and backups. The command shows the plan, asks, \
            saves a restore point, prints the command that undoes the run, restores, waits until \
            the workloads are ready, and reads the result back. \
            An interrupted run can be repeated. A moment is an RFC 3339 time, an age such as 10m, \
            a revision such as r4711, or the name of a backup. A name gives that backup's data, or fails. The backup of a ManifestSet's failed commit, given alone, takes back that commit and its data. With --from, the objects come from a recording or an etcd \
            snapshot, and go through the API of any Kubernetes cluster, with the volumes that the location has.

            keelson restore -n shop --to 10m
            keelson restore configmap/settings --to r4710 --yes
            keelson restore pvc/uploads --to 2h --path photos/cat.jpg --to-directory .
            keelson restore -n shop --from s3://bucket/prod --to 10m
            """)
    @Argument(help: "Objects, as TYPE/NAME.", completion: Completion.resources(behind: 1))
    var objects: [String] = []
    @Option(
        help: ArgumentHelp(
            "The moment to restore (with --from, default: the newest).", valueName: "moment"))
    var to: String?
    @Flag(help: "Restore all objects of the cluster.") var all: Bool = false
    @Option(help: ArgumentHelp("Restore copies into this namespace.", valueName: "namespace"))
    var toNamespace: String?
    @Flag(help: "Also delete the objects that were created after that moment.") var prune: Bool =
        false
    @Flag(help: "Replace the data of existing volumes with their backups.")
    var overwriteVolumes: Bool = false
    @Flag(help: "Allow steps that cannot be undone, such as deleting a claim with its volume.")
    var allowDataLoss: Bool = false
    @Option(
        help: ArgumentHelp(
            "Return to the restore point that an earlier run has printed.", valueName: "file"),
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
        if let to, undo == nil, backup.from == nil, to.contains("before-"),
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
        let waitTimeout: Duration? = try ShortDuration.parse(timeout, flag: "timeout")
        let selection: RestoreSelection = try selection(session)
        var backup: BackupSourceOptions = backup
        var named: KeelsonV1.Snapshot? = try namedBackup(session)
        if backup.from != nil, let named { backup.fromCluster = named.cluster }
        let moment: Moment? = try (named.map { "r\($0.revision)" } ?? to).map {
            try HistoryRequests.moment($0, flag: "to")
        }
        let opened: OpenedBackup? = try backup.open(at: moment, file: undo)
        if let from = backup.from, let opened,
            let snapshot = named.flatMap({ SnapshotName($0.file) })
        {
            named?.record = try openBackupStore(from).record(of: snapshot, keys: opened.keys)
        }
        try session.perform { [named] in
            let source: Source = try await source(
                opened, at: moment, named: named, selection, session)
            (source.destination as? APIDestination)?.webhookTimeout = waitTimeout
            try await restore(
                source, selection, opened, waitTimeout, session, resumed, beforeWriting)
        }
    }

    private func restore(
        _ source: Source, _ selection: RestoreSelection, _ opened: OpenedBackup?,
        _ waitTimeout: Duration?, _ session: Session, _ resumed: String?,
        _ beforeWriting: () async throws -> Void
    ) async throws {
        let destination: VolumeDestination = VolumeDestination(source.volumes, session)
        (destination.objects, destination.isExact, destination.isQuiet) = (
            source.destination, true, output != nil
        )
        destination.allowsDataLoss = allowDataLoss
        var engine: RestoreEngine = RestoreEngine(destination, pruning: source.pruning)
        (engine.allowsDataLoss, engine.awaitsVolumes) = (allowDataLoss, !noWait)
        let plan: [RestoreRecord] = try await engine.plan(validatesAll: dryRun != .none || !yes)
        if let refusal = source.claims?.refusal {
            throw CommandFailure(PlainText.line("nothing was changed: \(refusal)"))
        }
        if undo == nil { try requireObjects(in: plan, selection, at: source.state.time) }
        var document: JSON = [
            "revision": .integer(source.state.revision.rawValue),
            "time": .string(source.state.time),
        ]
        say(
            "Restoring to \(undo == nil ? "r\(source.state.revision)" : "the restore point") of \(source.state.time):"
        )
        show(plan, session)
        if opened != nil || source.claims != nil, undo == nil,
            plan.allSatisfy({ $0.volume == nil }), source.claims?.expectsBackups != true
        {
            say("Only objects are restored: the backup has no volume contents for them.")
        }
        source.remarks.forEach(say)
        let sets = try SyncedObjects(
            undoing: plan, from: opened == nil ? source.state.revision : nil, session)
        for warning in sets.warnings(isSuspending: suspendSync) {
            Standard.complain(PlainText.line("Warning: " + warning))
        }
        guard dryRun == .none else { return try finish(plan, document) }

        defer {
            for (claim, reason) in source.claims?.missing ?? [:] {
                session.tell(
                    PlainText.line("error: \(claim): \(reason)")
                )
            }
        }
        let history: ClusterRestore? = source.destination as? ClusterRestore
        func wait(for records: [RestoreRecord]) {
            guard !noWait else { return }
            let wait: RestoreWait = RestoreWait(
                session: session, waiting: Waiting(session, timeout: waitTimeout),
                isQuiet: output != nil)
            session.attempt { try wait.run(records, volumes: destination.volumes) }
        }
        guard plan.contains(where: \.writes) || !destination.volumes.isEmpty else {
            for warning in plan.compactMap(\.warning)
            where history != nil || (overwriteVolumes && source.claims == nil) {
                session.tell(PlainText.line("error: " + warning))
            }
            wait(for: plan)
            return try finish(plan, document)
        }
        guard suspendSync || sets.correcting.isEmpty else {
            throw CommandFailure("nothing was changed")
        }
        if !yes { try await confirm(plan, &engine) }
        for name in suspendSync ? sets.names : [] {
            try session.suspendManifestSet(name)
            guard name != resumed else { continue }
            say(
                "manifestset/\(name) suspended. Correct its source, and then run: keelson sync resume \(name)"
            )
        }
        try await beforeWriting()
        let line: LiveLine? = output == nil ? LiveLine(isSaidOnPipes: false) : nil
        var count: Int = 0
        var interrupt: OverwriteInterrupt?
        defer { interrupt?.end() }
        let (done, findings): ([RestoreRecord], [RestoreEngine.Finding]) = try await engine.execute
        { saved in
            var point: RestorePoint = saved
            point.namespace = source.namespace
            point.revision = try history?.presentRevision()
            let command: String =
                try await session.save(
                    point, beside: opened.flatMap(restorePointLocation),
                    keys: try opened?.keys ?? BackupKeys(file: nil),
                    keyFile: backup.encryptionKeyFile,
                    cluster) + (resumed == nil ? "" : " --suspend-sync")
            document["undo"] = .string(command)
            interrupt = OverwriteInterrupt(
                session,
                isActive: try destination.volumes.contains(where: \.overwrites)
                    && session.isKeelson())
            say("To undo this, run: " + command)
        } report: { _ in
            count += 1
            line?.show("restoring: \(count) of \(plan.count) objects")
        } settle: { done in
            interrupt?.watch(destination.volumes)
            line?.end(done.summary(isDryRun: false))
            for record in done where record.error != nil { session.show(record, isDryRun: false) }
            // The plan of --from has said that a backup has no volume contents.
            for warning in done.compactMap(\.warning) where history != nil {
                session.tell(PlainText.line("error: " + warning))
            }
            wait(for: done)
        }
        session.show(findings)
        if findings.isEmpty, session.failureCount == 0, source.claims?.missing.isEmpty != false {
            say("Verified: the objects were read back, and are as the plan says.")
        }
        document["differences"] = .array(findings.map(\.json))
        try finish(done, document)
    }

    /// A restore point has Secrets in the clear, so it goes only where they are encrypted or readable already.
    private func restorePointLocation(_ opened: OpenedBackup) -> String? {
        let isSafe: Bool =
            !opened.keys.isEmpty
            || RecordingScope.listedResources(in: opened.objects).contains("secrets")
        return opened.timeline != nil && isSafe ? backup.from : nil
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

    /// Plans again after the answer, so that the restore point has what has changed meanwhile.
    private func confirm(_ plan: [RestoreRecord], _ engine: inout RestoreEngine) async throws {
        Standard.write("Restore? [y/N] ")
        guard ["y", "yes"].contains(readLine()?.lowercased()) else {
            throw CommandFailure("nothing was changed")
        }
        func removed(_ records: [RestoreRecord]) -> Set<ObjectName> {
            Set(records.filter { [.delete, .replace].contains($0.action) }.map(\.name))
        }
        guard removed(try await engine.plan(validatesAll: false)).isSubset(of: removed(plan)) else {
            throw CommandFailure(
                "nothing was changed: the cluster has changed since the plan. Run the command again"
            )
        }
    }
}
