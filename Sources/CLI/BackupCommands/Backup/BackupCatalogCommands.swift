internal import ArgumentParser
internal import BackupArchive
internal import BackupCatalog
internal import BackupPlan
internal import BackupScheduling
internal import ClusterAccess
internal import CommandSupport
internal import EtcdServer
internal import HostSystem
internal import Messages
internal import Objects
internal import Printing
internal import ResourceModel
internal import StoreCommands
internal import VolumeProtocol

/// `keelson backup list`.
struct BackupListCommand: LocationCommand {
    static let configuration = CommandConfiguration(
        commandName: "list",
        abstract: "List the backups and what they cover, or show the contents of one.",
        discussion:
            "keelson backup list\nkeelson backup list before-upgrade\nkeelson backup list --from s3://bucket/prod"
    )

    @Argument(help: "The name of a backup.") var name: String?
    @Option(
        help: ArgumentHelp(
            "With --from, the file with the backups' encryption key.", valueName: "file"))
    var encryptionKeyFile: String?
    @Option(name: [.customShort("o", allowingJoined: true), .long], help: "Output format: json.")
    var output: String?
    @OptionGroup var location: LocationChoice
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    func run(_ session: Session) throws {
        guard output == nil || output == "json" else {
            throw CommandFailure("invalid --output \(GoText.quoted(output ?? "")): expected json")
        }
        guard encryptionKeyFile == nil || location.from != nil else {
            throw CommandFailure("--encryption-key-file needs --from")
        }
        let catalog: Catalog? = try location.catalog(
            keyFile: encryptionKeyFile ?? BackupEnvironment.keyFile)
        if let name {
            if catalog == nil, RestorePoint.mayBeNamed(name),
                let (record, objects) = try RestorePoints(session).contents(of: name)
            {
                return try show(record, objects, name)
            }
            return try show(try catalog?.named(name) ?? session.backups(named: name), name)
        }
        let list: KeelsonV1.SnapshotList = try catalog?.list() ?? session.backups()
        let points: [RestorePoints.Entry] =
            catalog == nil && output == nil ? RestorePoints(session).all() : []
        guard !list.items.isEmpty || !points.isEmpty else {
            throw CommandFailure("no backups found in \(list.location ?? "the cluster's location")")
        }
        guard output == nil else {
            return Standard.write(try ObjectOutput("json").checkedText(of: list.json, nil))
        }
        let rows: [[String]] = list.items.map {
            [
                $0.name ?? "<scheduled>", $0.time, "r\($0.revision)", $0.expires ?? "<retention>",
                $0.cluster, $0.state ?? "unknown",
            ].map { PlainText.line($0) }
        }
        let server: String = list.server.map { " on server " + $0 } ?? ""
        let remarks: [String?] =
            [list.location.map { "The backups are in \($0)\(server)." }, list.retention]
            + list.ranges.map {
                "Every moment from \($0.first) to \($0.last) can be restored (cluster \($0.cluster))."
            }
        Standard.say(
            PrintedTable(
                names: ["NAME", "TIME", "REVISION", "KEPT UNTIL", "CLUSTER", "STATE"], rows: rows
            ).lines)
        let gaps: [String] = list.items.prefix(1).flatMap { item in
            item.gaps.map { "The newest backup lacks the \($0)." }
        }
        let doubtful: [KeelsonV1.Snapshot] = list.items.filter { !$0.warnings.isEmpty }
        let warnings: [String] = doubtful.prefix(1).flatMap { item in
            item.warnings.map { "The backup \(item.name ?? "of " + item.time) \($0)." }
                + (doubtful.count > 1 ? ["So may \(doubtful.count - 1) of the earlier ones."] : [])
        }
        if !(gaps + warnings).isEmpty {
            Standard.say([""] + (gaps + warnings).map { PlainText.line($0) })
        }
        if !points.isEmpty {
            Standard.say(
                [""]
                    + PrintedTable(
                        names: ["RESTORE POINT", "TIME", "OBJECTS", "STATE"],
                        rows: points.map {
                            [
                                $0.name, $0.time, "\($0.objectCount)",
                                $0.state.rawValue,
                            ]
                        }
                    ).lines)
        }
        let newest: KeelsonV1.Snapshot? = try catalog?.newest()
        let test: String? =
            catalog == nil ? lastTestRestore(session) : newest?.record.map(lastTestRestore)
        Standard.say([""] + (remarks + [test]).compactMap { $0.map { PlainText.line($0) } })
        // A user who may see no namespace still gets the names.
        let contents: [String]? =
            catalog == nil
            ? try? BackupCoverage(session).lines : newest?.contents().map { PlainText.line($0) }
        guard let contents else { return }
        Standard.say(
            ["", "What would come back now:"] + contents.map { $0.isEmpty ? $0 : "  " + $0 })
    }

    private func lastTestRestore(_ newest: BackupRecord) -> String {
        newest.drillTime.map {
            "A test restore from this location passed \(HumanDuration.age($0, nowSeconds: Standard.nowSeconds)) ago."
        }
            ?? "The newest backup knows of no test restore. To run one, add --test-restore to keelson backup verify."
    }

    /// Nil if the user may not read the policy, or the cluster has none.
    private func lastTestRestore(_ session: Session) -> String? {
        guard let kind = try? session.directory.kind(named: "backuppolicies"),
            let policy = try? session.get(ObjectPlace(kind, namespace: "", name: "default"))
        else { return nil }
        let last: BackupV1alpha1.DrillResult = BackupV1alpha1.BackupPolicy(policy).status.lastDrill
        guard let time = last[optional: \.time] else {
            return
                "The cluster has not tested a restore from this location yet. To test one now, run: keelson backup verify --test-restore"
        }
        let age: String = HumanDuration.age(time, nowSeconds: Standard.nowSeconds)
        return last.passed
            ? "A test restore from this location passed \(age) ago."
            : "The test restore of \(age) ago failed: \(last.message)"
    }

    /// A restore point.
    private func show(_ record: BackupRecord, _ objects: [ObjectName], _ name: String) throws {
        var backup = KeelsonV1.Snapshot(time: record.time, name: name)
        (backup.state, backup.purpose, backup.record) = (
            record.state.rawValue, record.purpose, record
        )
        guard output == nil else {
            return Standard.write(try ObjectOutput("json").checkedText(of: backup.json, nil))
        }
        Standard.say(backup.contents(only: objects).map { PlainText.line($0) })
    }

    private func show(_ list: KeelsonV1.SnapshotList, _ name: String) throws {
        guard list.items.contains(where: { $0.name == name }) else {
            throw CommandFailure(
                "no backup is named \(GoText.quoted(name)): see keelson backup list")
        }
        let backup: KeelsonV1.Snapshot = try list.only(name)
        guard output == nil else {
            return Standard.write(try ObjectOutput("json").checkedText(of: backup.json, nil))
        }
        Standard.say(backup.contents().map { PlainText.line($0) })
    }
}

extension KeelsonV1.Snapshot {
    /// What it holds, for a person.
    /// - Parameter objects: nil for all of the cluster.
    func contents(only objects: [ObjectName]? = nil) -> [String] {
        let head: String =
            "Backup \(name ?? "of " + time): \(state ?? "unknown"), with "
            + (objects == nil ? "all objects as of r\(revision) (\(time))" : "these as of \(time)")
        guard let record else {
            return [
                head,
                "Its volumes are not known: it is of an earlier release, or its record needs the key.",
            ]
        }
        let taken: Int64 = Timestamp.seconds(time) ?? 0
        var rows: [[String]] = record.claims.map { claim in
            let backup: VolumeBackup? =
                claim.missing == nil ? claim.backup.flatMap(VolumeBackup.init(name:)) : nil
            let text: String? = backup.map {
                "\($0.summary), \(HumanDuration.text(seconds: max(0, taken - $0.seconds))) before the objects"
            }
            return [
                "claim \(claim.namespace)/\(claim.name)", text ?? "no data: \(claim.missing ?? "")",
            ]
        }
        rows += (objects ?? []).map { ["\($0)", "its state before the change"] }
        rows += record.files.map { [$0.name, $0.missing.map { "no data: " + $0 } ?? "its files"] }
        rows += record.sets.map {
            [
                "manifestset \($0.name)",
                $0.commit.isEmpty ? "no commit" : "commit " + $0.commit.prefix(8),
            ]
        }
        return [head]
            + (rows.isEmpty
                ? [] : PrintedTable(names: ["WHAT", "THE BACKUP HOLDS"], rows: rows).lines)
            + record.warnings().map { "The backup \($0)." }
    }
}

/// `keelson backup prune`.
struct BackupPruneCommand: LocationCommand {
    static let configuration = CommandConfiguration(
        commandName: "prune", abstract: "Remove the backups that retention does not keep.",
        discussion: """
            For this run, retention flags replace all of the cluster's retention settings, \
            including the daily backups. The newest backup is always kept. A named backup is \
            kept unless you name it here. Volume backups are pruned at each volume's next \
            backup, according to the cluster's retention settings.

            keelson backup prune before-upgrade
            keelson backup prune --backup-keep 3 --dry-run
            """, shouldDisplay: false)
    @Argument(help: "Backup names to remove, so that retention applies to them.") var names:
        [String] = []
    @OptionGroup var retention: RetentionOptions
    @Option(help: "Print what would be removed, and change nothing.") var dryRun: DryRun = .none
    @OptionGroup var location: LocationChoice
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    func run(_ session: Session) throws {
        guard cluster.namespace == nil else {
            throw CommandFailure("a backup covers all namespaces, so --namespace cannot be used")
        }
        var request = KeelsonV1.PruneRequest(names: names, dryRun: dryRun != .none)
        if !retention.given.isEmpty {
            var settings: BackupSettings = try RecordingOptions.parse(
                retention.given.map { "--\($0)=\($1)" }
            ).settings(adding: []).backups
            // An age alone must not remove younger backups because there are many.
            if retention.backupKeep == nil, retention.backupMaxAge != nil { settings.count = .max }
            request.retention =
                BackupPolicy(settings, backsUpVolumes: false).object.spec.retention.json
        } else if location.from != nil, names.isEmpty {
            throw CommandFailure(
                "with --from, say what to keep, as in --backup-keep 24 --backup-keep-daily 30")
        }
        let removed: KeelsonV1.SnapshotList =
            try location.catalog()?.prune(request, otherwise: nil)
            ?? session.backups(.init(prune: request))
        let lines: [String] =
            names.map { "the name " + $0 }
            + removed.items.map { "the backup of \($0.time) (r\($0.revision))" }
        Standard.say(
            lines.map { PlainText.line((request.dryRun ? "would remove " : "removed ") + $0) })
        if removed.items.isEmpty { Standard.say("Retention keeps all backups.") }
    }
}
