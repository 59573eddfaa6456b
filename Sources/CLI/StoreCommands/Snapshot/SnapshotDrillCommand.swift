internal import ArgumentParser
internal import BackupArchive
internal import BackupCatalog
internal import BackupPlan
internal import BackupVolumes
internal import Environment
internal import EtcdServer
internal import FoundationEssentials
internal import HostSystem
internal import Logging
internal import Messages
internal import ModelKinds
internal import Objects
internal import Primitives
internal import ReplicatedStore
internal import ResourceModel
internal import Storage
internal import VolumeData
internal import VolumeProtocol

package struct SnapshotDrillCommand: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "drill", abstract: "Rehearse a restore, and report how long it takes.",
        discussion: """
            Restores the newest backup into a scratch directory, starts a member on it that \
            opens no port, compares its hash with the backup's, and removes the directory. For a \
            backup location, restic also checks each volume's repository and reads a different \
            seventh of its data each day.

            keelson snapshot drill /var/lib/keelson/backups
            """)
    @Argument(help: "A snapshot, a backup directory or s3://BUCKET/PREFIX.") var location: String
    @Option(help: "Where to create the scratch directory (default: $TMPDIR or /var/tmp).")
    var scratchDir: String?
    /// For `backup verify`: restores every volume too, and writes nothing to the location.
    @Flag(help: .private) var whole: Bool = false
    /// For the server and `backup verify`: gets the outcome, as the policy's status has it.
    @Option(help: .private) var resultFile: String?
    @OptionGroup var moment: MomentOptions
    @OptionGroup var key: KeyOptions

    package init() {}

    package func run() throws {
        let command: SnapshotDrillCommand = self
        try runOnBackups {
            do {
                try command.save(try await command.drill(), isPassed: true)
            } catch {
                // The drill's own error is the one to report.
                try? command.save(CommandFailure(any: error).message, isPassed: false)
                throw error
            }
        }
    }

    private func save(_ message: String, isPassed: Bool) throws {
        guard let resultFile else { return }
        var result = BackupV1alpha1.DrillResult(.emptyObject)
        (result.passed, result.message) = (isPassed, message)
        try HostFiles.replace(resultFile, with: result.json.encoded)
    }

    /// - Returns: what was restored, and how long that took.
    private func drill() async throws -> String {
        let disk: PosixDisk = PosixDisk()
        let parent: String = scratchDir ?? ScratchFile.directory
        guard disk.exists(parent) else {
            throw CommandFailure(message: "the directory \(parent) does not exist")
        }
        let start: ContinuousClock.Instant = .now
        let opener: BackupOpener = BackupOpener(keys: try key.keys())
        let local: LocalSnapshot = try opener.snapshot(
            location, at: try moment.target(), cluster: moment.cluster)
        let fetched: ContinuousClock.Instant = .now

        let scratch: String = "\(parent)/keelson-drill-\(UUID().uuidString)"
        defer {
            do {
                try disk.removeDirectory(scratch)
            } catch {
                complain("Warning: cannot remove \(scratch)")
            }
        }
        let settings: StoreSettings = .embedded(dataDirectory: scratch)
        var restoration: Restoration = Restoration(path: local.path)
        (restoration.revisionStep, restoration.compacts) = (0, false)
        let content: RestoredContent = try StoreRestore(
            restoration, settings: settings, disk: local.disk, onFault: endOnFault()
        ).run().content
        let restored: ContinuousClock.Instant = .now

        let log: Logger = Logger(label: "drill") { _ in SwiftLogNoOpLogHandler() }
        let node: StoreNode = StoreNode(settings: settings, disk: disk, log: log) { _ in }
        try await node.start()
        let started: ContinuousClock.Instant = .now
        let served: Result<UInt32?, any Error> = Result {
            try BackupSource(node).historyHash(at: content.revision)
        }
        await node.stop()

        let image: BackupImage = try opener.image(of: local)
        let expected: UInt32 = image.historyHash()
        guard try served.get() == expected else {
            throw CommandFailure(message: "drill failed: the restored member has a different hash")
        }
        if try BackupOpener.isLocation(location),
            let problem = try await problem(
                ofVolumesIn: image, of: local.cluster, opener.keys, scratch: scratch)
        {
            throw CommandFailure(message: "drill failed: " + problem)
        }
        print(
            "drill passed: revision \(content.revision), \(content.keyCount) keys, hash \(expected)"
        )
        print(
            "took \(Self.text(started - start)): fetch \(Self.text(fetched - start)), "
                + "restore \(Self.text(restored - fetched)), start \(Self.text(started - restored))"
        )
        return
            "revision \(content.revision), \(content.keyCount) keys, took \(Self.text(started - start))"
    }

    private func problem(
        ofVolumesIn image: BackupImage, of cluster: String?, _ keys: BackupKeys, scratch: String
    )
        async throws -> String?
    {
        let check: VolumeCheck = VolumeCheck(location: location, keys: keys, marksDamage: !whole)
        let day: Int64 = nowMilliseconds / 86_400_000
        let result: VolumeCheck.Result = try check.share(
            of: image, day: day, usesRestic: RepositoryCheck.isAvailable)
        if let problem = result.problems.first { return problem }
        let record: BackupRecord? = try BackupRecords(openBackupStore(location), keys: keys).newest(
            of: cluster, through: image.revision)
        if let record,
            let loss = try check.losses(of: BackupContents(record, name: nil)).first
        {
            return loss
        }
        var models: BackupReader = BackupReader(
            image, range: .prefix("/registry/models.keelson.dev/models/"))
        while let next = models.next() {
            // What is encrypted at rest cannot be judged.
            guard let upload = (try? JSON(parsing: next.value)).flatMap(ModelUpload.init),
                upload.phase == .backedUp, !result.uploads.contains(upload.sha256)
            else { continue }
            return "\(location): the upload of Model \(upload.namespace)/\(upload.name) is gone. "
                + "A server that has it writes it again within an hour"
        }
        if !RepositoryCheck.isAvailable, result.fileCount > 0 {
            complain(
                "Warning: restic is not installed, so volume data is checked by its hashes alone")
        }
        for repository in result.repositories {
            do {
                try await RepositoryCheck.run(
                    repository, password: repository.password, day: day, in: scratch + "/restic")
            } catch {
                // The hashes name the file, and mark it for repair.
                return try check.share(of: image, day: day, usesRestic: false).problems.first
                    ?? "\(location): the backups of claim \(repository.claim.namespace)/"
                    + "\(repository.claim.name) cannot be read: \(error)"
            }
        }
        guard whole, let record else { return nil }
        return try await restoreVolumes(
            of: record, SavedVolumes(beside: image, in: location, keys: keys), scratch)
    }

    /// - Returns: the first problem.
    private func restoreVolumes(of record: BackupRecord, _ volumes: SavedVolumes, _ scratch: String)
        async throws -> String?
    {
        for (claim, found) in try await volumes.all(of: record) {
            guard let saved = found else {
                return "\(location) has lost the data of claim \(claim)"
            }
            do {
                try await BackupFiles(
                    saved.backup, in: saved.repository, password: saved.repository.password,
                    scratch: scratch + "/restic"
                ).test()
            } catch {
                return "\(location): claim \(claim) cannot be restored: \(error)"
            }
            print("claim \(claim): read all files of \(saved.backup.summary)")
        }
        return nil
    }

    private static func text(_ duration: Duration) -> String {
        "\((duration / .milliseconds(10)).rounded() / 100)s"
    }
}
