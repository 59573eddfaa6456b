internal import ArgumentParser
internal import BackupArchive
internal import BackupRestore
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

/// `keelson backup verify`.
struct BackupVerifyCommand: LocationCommand {
    static let configuration = CommandConfiguration(
        commandName: "verify",
        abstract: "Read every snapshot, segment and volume backup, and name what is damaged.",
        discussion: """
            You need your own copy of the encryption key, as you would after losing the cluster. \
            Bucket settings that are missing from your environment are read from the cluster. A \
            recovery file holds both the key and the settings, so --recovery-file needs no \
            cluster. Nothing is written to the location unless you pass --repair. Exits with 1 \
            if anything is damaged or missing.

            keelson backup verify
            keelson backup verify --recovery-file cluster.recovery --test-restore
            keelson backup verify --from s3://bucket/prod --encryption-key-file backup.key
            """)
    @OptionGroup var location: LocationChoice
    @Option(help: ArgumentHelp("File with the backups' encryption key.", valueName: "file"))
    var encryptionKeyFile: String?
    @Option(
        help: ArgumentHelp(
            "Take the location, its credentials and the key from this file.", valueName: "file"),
        completion: .file())
    var recoveryFile: String?
    @Flag(
        help:
            "Also restore the newest backup: start a store on it, and read every file of its volumes."
    )
    var testRestore: Bool = false
    @Flag(
        help:
            "Mark the damaged files of volumes, models and images, so that the next backup replaces them."
    )
    var repair: Bool = false
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    mutating func validate() throws {
        if let recoveryFile, location.from == nil {
            // An unreadable file is reported by `run`.
            location.from = (try? RecoveryFile(reading: recoveryFile))?.location ?? recoveryFile
        }
    }

    func run(_ session: Session) throws {
        let access = try LocationAccess()
        defer { withExtendedLifetime(access) {} }
        let fileKey: String? = try recoveryFile.flatMap {
            try access.useSettings(of: RecoveryFile(reading: $0))
        }
        let keyFile: String? = encryptionKeyFile ?? fileKey
        let own: KeelsonV1.SnapshotList? = location.from == nil ? try session.backups() : nil
        let place: String = try own.map(LocationAccess.location) ?? location.from ?? ""
        if own != nil { try access.useSettings(of: session) }
        let chosen: String? = location.fromCluster ?? own?.items.first?.cluster
        let ancestors: Set<String> =
            location.fromCluster == nil
            ? Set(own?.items.map(\.cluster) ?? []).subtracting([chosen ?? ""]) : []
        let flags: [String] = [
            chosen.map { "--from-cluster=" + $0 }, keyFile.map { "--encryption-key-file=" + $0 },
            "--", place,
        ].compactMap(\.self)
        if own != nil {
            session.attempt { try reportLostBackups(session) }
            verifyRestorePoints(session)
        }
        do {
            try SnapshotVerifyCommand.parse(
                ancestors.map { "--ancestor=" + $0 } + (repair ? [] : ["--read-only"]) + flags
            ).run()
            guard testRestore else { return }
            let result: String = access.scratch + "/result"
            defer { if own != nil { note(result, of: place, session) } }
            try SnapshotDrillCommand.parse(["--whole", "--result-file=" + result] + flags).run()
        } catch is ExitCode {
            throw CommandFailure.told
        }
    }

    /// Tells the cluster of a test restore that has passed, for `backup list`. A recorder has no policy to tell.
    private func note(_ file: String, of location: String, _ session: Session) {
        var result = BackupV1alpha1.DrillResult(
            HostFiles.text(file).flatMap { try? JSON(parsing: $0) } ?? .null)
        // A failure may be this machine's, and is no problem of the cluster.
        guard result.passed else { return }
        (result.time, result.location) = (Timestamp.text(seconds: Standard.nowSeconds), location)
        do {
            try session.client.callIfFound(
                "PATCH", BackupPolicy.path + "/status", ["status": ["lastDrill": result.json]])
        } catch {
            Standard.complain(
                "Warning: the result of the test restore could not be recorded in the cluster: "
                    + session.describe(error))
        }
    }

    /// Retention does not keep their volume backups, so one that is gone is a warning.
    private func verifyRestorePoints(_ session: Session) {
        let points = RestorePoints(session)
        session.attempt {
            for (path, error) in try points.unreadable(keyFile: encryptionKeyFile) {
                let text: String = PlainText.line(
                    "the restore point \(path) cannot be read: \(session.describe(error))")
                if [.missingKey(path: path), .wrongKey(path: path)].contains(error as? ArchiveError)
                {
                    Standard.complain("Warning: " + text)
                } else {
                    session.tell("error: " + text)
                }
            }
        }
        for point in points.all() {
            session.attempt {
                for gap in try points.contents(of: point.name)?.record.gaps ?? [] {
                    Standard.complain(
                        PlainText.line(
                            "Warning: the restore point \(point.name) is partial: \(gap)"))
                }
            }
        }
    }

    /// The cluster knows of volume backups that are newer than every snapshot.
    private func reportLostBackups(_ session: Session) throws {
        do {
            let lost: KeelsonV1.ClaimList = try ClaimVolume.plainly {
                try session.client.call("POST", VolumeKeys.route + "/claims", .emptyObject)
            }
            for problem in ClaimVolume.problems(in: lost.items) {
                session.tell(PlainText.line("error: " + problem))
            }
        } catch let failure as APIFailure where failure.code == 404 {
            // The server is of an earlier release.
        }
    }
}
