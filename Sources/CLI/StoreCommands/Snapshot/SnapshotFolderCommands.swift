internal import ArgumentParser
internal import BackupArchive
internal import BackupCatalog
internal import Primitives
internal import ResourceModel
internal import Storage

struct SnapshotListCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "list", abstract: "List and verify the snapshot files in a directory, newest first.",
        discussion: """
            For continuous backups, the revisions and times that can be restored are printed to \
            standard error. No encryption key is needed, but a wrong key causes a warning.

            keelson snapshot list /var/lib/keelson/backups
            """)
    @Argument(help: ArgumentHelp("A directory or s3://BUCKET/PREFIX.", valueName: "location"))
    var folder: String
    @OptionGroup var output: BackupOutputOptions
    @OptionGroup var location: LocationOptions

    func run() throws {
        let (folder, output, location) = (folder, output, location)
        try runOnBackups {
            let format = try output.format()
            let store = try openLocation(folder)
            let timelines = try location.timelines(in: store)
            try location.checkKey(timelines, in: store)
            let entries = try BackupFolder(store, onFault: endOnFault()).entries {
                location.wants($0.name)
            }
            for line in Self.lines(entries, format) { print(line) }
            for timeline in timelines where !timeline.segments.isEmpty {
                for window in timeline.windows { complain(window.line(of: timeline)) }
            }
        }
    }

    private static func lines(
        _ entries: [BackupFolder.Entry], _ format: OutputFormat
    ) -> [String] {
        switch format {
        case .json:
            return ["[" + entries.map(\.json).joined(separator: ",") + "]"]
        case .table:
            let names = ["NAME", "WRITTEN", "SIZE", "STATE"]
            return TextTable(names: names, rows: entries.map(\.cells)).lines
        case .simple, .fields: return entries.map { $0.cells.joined(separator: ", ") }
        }
    }
}

struct SnapshotPruneCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "prune", abstract: "Remove old snapshot files from a directory.",
        discussion: """
            --backup-keep keeps that many intact snapshots and removes the rest. It also removes \
            damaged snapshots that are older than an intact one. --backup-max-age removes older \
            snapshots, damaged or not. The daily, weekly and monthly flags keep snapshots that \
            those two flags would remove. The newest intact snapshot is never removed, and \
            neither are other clusters' backups or unrelated files. Segments are removed \
            together with the snapshot that they build on.

            keelson snapshot prune /var/lib/keelson/backups --backup-keep 24 --backup-keep-daily 7
            """)
    @Argument(help: ArgumentHelp("A directory or s3://BUCKET/PREFIX.", valueName: "location"))
    var folder: String
    @Option(help: "Number of good snapshots to keep.") var backupKeep: Int?
    @Option(help: "Maximum age of a snapshot, such as 36h or 30d.") var backupMaxAge: String?
    @Option(help: "Also keep the last snapshot of this many days.") var backupKeepDaily: Int?
    @Option(help: "Also keep the last snapshot of this many weeks.") var backupKeepWeekly: Int?
    @Option(help: "Also keep the last snapshot of this many months.") var backupKeepMonthly: Int?
    @Option(help: .hidden) var keep: Int?
    @Option(help: .hidden) var maxAge: String?
    @Option(help: .hidden) var keepDaily = 0
    @Option(help: .hidden) var keepWeekly = 0
    @Option(help: .hidden) var keepMonthly = 0
    @OptionGroup var location: LocationOptions
    @Flag(help: "Only print what would be removed.") var dryRun = false

    func run() throws {
        let command = self
        try runOnBackups { try command.prune() }
    }

    private func retention() throws -> BackupFolder.Retention {
        let keep: Int? = backupKeep ?? keep
        let maxAge: String? = backupMaxAge ?? maxAge
        let calendar = [backupKeepDaily ?? keepDaily, backupKeepWeekly ?? keepWeekly, backupKeepMonthly ?? keepMonthly]
        guard calendar.allSatisfy({ $0 >= 0 }) else {
            throw CommandFailure.badArguments("a number of snapshots must not be negative")
        }
        guard keep != nil || maxAge != nil || calendar.contains(where: { $0 > 0 }) else {
            throw CommandFailure.badArguments(
                "give --backup-keep, --backup-max-age or both, or --backup-keep-daily, -weekly or -monthly")
        }
        if let keep, keep < 1 { throw CommandFailure.badArguments("--backup-keep must be 1 or more") }
        let age = try maxAge.map { text in
            guard let age = ageSeconds(text) else {
                throw CommandFailure.badArguments(
                    "--backup-max-age \"\(text)\" is not a duration such as 36h or 30d")
            }
            return age
        }
        var retention = BackupFolder.Retention(
            count: keep ?? (age == nil ? 1 : nil), ageSecondsMax: age)
        (retention.daily, retention.weekly, retention.monthly) = (calendar[0], calendar[1], calendar[2])
        return retention
    }

    private func prune() throws {
        let retention = try retention()
        let store = try openLocation(folder)
        let (all, cluster) = (try Timeline.all(in: store), location.cluster)
        let chosen = all.filter { $0.cluster == cluster ?? $0.cluster }
        guard chosen.count == 1 || (all.isEmpty && cluster == nil) else {
            let problem = cluster.map { "no backups of cluster \($0)" }
            throw CommandFailure(
                message: "\(folder) has "
                    + (problem ?? "backups of several clusters: choose one with --from-cluster")
                    + all.map { "\n  \($0.summary)" }.joined())
        }
        try location.checkKey(chosen, in: store)
        let backups = BackupFolder(store, onFault: endOnFault())
        // Snapshots whose names tell no cluster are a group of their own.
        let groups: [Timeline?] = chosen.map { Optional($0) } + (cluster == nil ? [nil] : [])
        let verb = dryRun ? "would remove" : "removed"
        for group in groups {
            let plan = try BackupRecords(store).plan(
                try backups.entries { SnapshotName($0.name)?.cluster == group?.cluster },
                segments: group?.segments ?? [], retention)
            if !dryRun { try BackupRecords(store).perform(plan) }
            if let first = plan.segments.first, let last = plan.segments.last {
                print(
                    "\(verb) \(counted(plan.segments.count, "segment")): revisions "
                        + "\(first.first) to \(last.last)")
            }
            for entry in plan.snapshots {
                print("\(verb) \(entry.name)\(entry.isDamaged ? " (damaged)" : "")")
            }
        }
    }
}

func openLocation(_ text: String) throws -> any BackupStore {
    guard !text.isEmpty else { throw CommandFailure.badArguments("the backup location is empty: give a directory or a bucket URL") }
    return try openBackupStore(text)
}

extension Timeline.Window {
    func line(of timeline: Timeline) -> String {
        "cluster \(timeline.cluster) can be restored to revisions \(first) to \(last), "
            + "\(ArchiveTime.text(firstMilliseconds)) to \(ArchiveTime.text(lastMilliseconds))"
    }
}

extension BackupFolder.Entry {
    /// What a table shows.
    fileprivate var cells: [String] {
        switch state {
        case .success(let size): [name, written, sizeText(Int64(size)), "good"]
        case .failure(let error): [name, written, "-", "\(error)"]
        }
    }

    fileprivate var json: String {
        var fields = JSONFields()
        fields.add("name", name)
        fields.add("written", written)
        switch state {
        case .success(let size):
            fields.addRaw("good", "true")
            fields.add("totalSize", size)
        case .failure(let error):
            fields.addRaw("good", "false")
            fields.add("problem", "\(error)")
        }
        if let described = SnapshotName(name) {
            fields.add("cluster", described.cluster)
            fields.add("revision", described.revision.rawValue)
        }
        return fields.text
    }

    private var written: String { Timestamp.text(seconds: writtenSeconds) }
}
