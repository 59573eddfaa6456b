internal import ArgumentParser
internal import BackupArchive
internal import BackupCatalog
internal import BackupPlan
internal import BackupRestore
internal import BackupSource
internal import BackupVolumes
internal import ClusterAccess
internal import CommandSupport
internal import FoundationEssentials
internal import HostSystem
internal import Messages
internal import ObjectHistory
internal import Objects
internal import Primitives
internal import Printing
internal import ResourceModel
internal import StoreCommands
internal import VolumeData
internal import VolumeProtocol

struct FileOptions: ParsableArguments {
    @Flag(help: "List the files of a claim's backup, and change nothing.") var listFiles: Bool =
        false
    @Option(help: "Restore only this file or directory, relative to the volume's root.") var path:
        String?
    @Option(
        help: ArgumentHelp(
            "Write the files into this directory of your machine, not into the claim.",
            valueName: "dir"),
        completion: .directory)
    var toDirectory: String?

    var goesIntoClaim: Bool { !listFiles && toDirectory == nil }
    var areGiven: Bool { listFiles || path != nil || toDirectory != nil }
}

/// `keelson restore` for the files of one claim. To list or fetch them it reads the location itself.
struct FileRestore {
    let command: RestoreCommand
    let session: Session

    func run() throws {
        let claim: ObjectName = try claimName()
        let parts: [String] = BytePath(command.files.path ?? "").components.filter { $0 != "." }
        guard !BytePath(command.files.path ?? "").hasDotDot else {
            throw CommandFailure("--path may not contain \"..\"")
        }
        let path: String = parts.joined(separator: "/")
        if command.files.goesIntoClaim { return try restore(path, into: claim) }
        let target: String? = try command.files.toDirectory.map {
            try self.target(parts.last ?? claim.name, in: $0)
        }
        let access = try LocationAccess()
        defer { withExtendedLifetime(access) {} }
        try session.perform { [scratch = access.scratch] in
            let saved: SavedVolume = try await backup(of: claim, access)
            let files = BackupFiles(
                saved.backup, in: saved.repository, password: saved.repository.password,
                scratch: scratch)
            let entries: [BackupFiles.Entry] = try await files.list(path)
            guard let target, command.dryRun == .none else {
                return show(entries, of: saved.backup)
            }
            let staging: String = "\(BytePath(target).directory)/.keelson-\(UUID().uuidString)"
            try HostFiles.makeFolder(staging)
            defer { session.attempt { try HostFiles.removeTree(staging) } }
            if let warning = try await files.fetch(path, to: target, staging: staging) {
                Standard.complain("Warning: " + warning)
            }
            let size: String = VolumeKeys.size(entries.map(\.bytes).reduce(0, +))
            Standard.say(
                PlainText.line("Restored \(target) (\(size)) from \(saved.backup.summary)."))
        }
    }

    private func restore(_ path: String, into claim: ObjectName) throws {
        guard !path.isEmpty else {
            throw CommandFailure("--path names no file: for the whole volume, leave it out")
        }
        guard command.backup.flags.isEmpty else {
            throw CommandFailure(
                "a file can be restored into its claim only from the cluster's own backups. With --from, give --to-directory, and copy it with keelson cp"
            )
        }
        let named: KeelsonV1.Snapshot? = try command.namedBackup(session)
        var spec = RestoreSpec(.claim(claim, try command.moment(named), path: path))
        (spec.named, spec.options, spec.overwritesVolumes) = (
            named, command.options, command.overwriteVolumes
        )
        spec.timeout = try ShortDuration.parse(command.timeout, flag: "timeout")
        // Adding a file that does not exist loses nothing.
        spec.options.asks = spec.options.asks && command.overwriteVolumes
        if command.overwriteVolumes { spec.workloadKinds = RestoreCommand.workloadKinds }
        guard !spec.options.asks || spec.options.isDryRun || StandardStream.input.isTerminal else {
            throw CommandFailure(
                "cannot ask for confirmation: give --yes, or --dry-run to see the plan")
        }
        try session.restoreClaim(spec, command.cluster)
    }

    private func claimName() throws -> ObjectName {
        let words: [String] =
            command.objects.count == 1 ? BytePath(command.objects[0]).segments : []
        guard words.count == 2, !words[1].isEmpty,
            ["pvc", "persistentvolumeclaim", "persistentvolumeclaims"].contains(
                words[0].lowercased())
        else { throw CommandFailure("files are restored from one claim: name it as pvc/NAME") }
        guard !command.files.listFiles || command.files.toDirectory == nil else {
            throw CommandFailure("give either --list-files or --to-directory")
        }
        let changesObjects: Bool =
            command.all || command.prune || command.suspendSync || command.resumeCronjobs
            || !command.mapHost.isEmpty
            || (command.overwriteVolumes && !command.files.goesIntoClaim)
            || (command.undo ?? command.toNamespace ?? command.selector ?? command.output) != nil
            || !(command.includeResources + command.excludeResources + command.mapStorageClass)
                .isEmpty
        guard !changesObjects else {
            throw CommandFailure(
                "--list-files, --path and --to-directory cannot be combined with the flags for objects"
            )
        }
        return ObjectName(kind: ObjectName.claims, namespace: session.namespace, name: words[1])
    }

    private func target(_ name: String, in directory: String) throws -> String {
        guard HostFiles.isFolder(directory) else {
            throw CommandFailure("\(directory) is not a directory")
        }
        let path: String = URL(filePath: directory).standardizedFileURL.path + "/" + name
        guard HostFiles.status(path) == nil, HostFiles.link(path) == nil else {
            throw CommandFailure("\(path) exists already, so nothing was written")
        }
        return path
    }

    private func backup(of claim: ObjectName, _ access: LocationAccess) async throws -> SavedVolume
    {
        let options: BackupSourceOptions = command.backup
        let own: KeelsonV1.SnapshotList? = options.from == nil ? try session.backups() : nil
        let place: String = try own.map(LocationAccess.location) ?? options.from ?? ""
        let keys: BackupKeys = try BackupKeys(file: options.encryptionKeyFile).adding(
            own == nil ? BackupKeys() : try access.useSettings(of: session))
        var named: KeelsonV1.Snapshot? = try command.namedBackup(session)
        if let listed = named {
            named?.record = try BackupRecords(openBackupStore(place), keys: keys).record(of: listed)
        }
        func open(at moment: Moment?) throws -> OpenedBackup {
            try options.open(
                place, cluster: named?.cluster ?? own?.items.first?.cluster, keys: keys, at: moment)
        }
        let moment: Moment? = try command.moment(named)
        var opened: OpenedBackup = try open(at: nil)
        var milliseconds: Int64?
        if case .time(let time)? = moment { milliseconds = time }
        if moment != nil, milliseconds == nil || opened.objects.entry(claim) == nil {
            opened = try open(at: moment)
        }
        let object: JSON? = try opened.objects.entry(claim).map { try JSON(parsing: $0.value) }
        guard let identity = object.flatMap({ ClaimIdentity(PersistentVolumeClaim($0)) }) else {
            throw CommandFailure(
                "the backups have no claim \(session.namespace)/\(claim.name)"
                    + (moment == nil
                        ? ". If it was deleted, give --to with a moment before that"
                        : " at that moment"))
        }
        let goal = DataGoal(
            seconds: moment.map { _ in (milliseconds ?? opened.state.milliseconds) / 1_000 },
            named: named)
        let location: String = isBucketLocation(place) ? place : URL(filePath: place).path
        let found: SavedVolume? = try await SavedVolumes(
            beside: opened.objects, in: location, keys: keys
        )
        .find(identity, atOrBefore: goal.seconds(of: identity))
        guard try ClaimHistory.chooseBackup(for: identity, goal, found: found?.origin) != nil,
            let saved = found
        else {
            throw CommandFailure(
                "claim \(session.namespace)/\(claim.name) has no backup of that moment: see keelson volume list \(claim.name) -n \(session.namespace)"
            )
        }
        return saved
    }

    private func show(_ entries: [BackupFiles.Entry], of backup: VolumeBackup) {
        Standard.complain("These files are in \(backup.summary):")
        let rows: [[String]] = entries.map { entry in
            [
                Timestamp.seconds(entry.modified).map { Timestamp.text(seconds: $0) }
                    ?? entry.modified,
                entry.type == "file" ? VolumeKeys.size(entry.bytes) : entry.type,
                PlainText.line(entry.path),
            ]
        }
        Standard.say(PrintedTable(names: ["MODIFIED", "SIZE", "PATH"], rows: rows).lines)
    }
}
