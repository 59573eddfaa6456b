internal import ArgumentParser
internal import BackupArchive
internal import ClusterAccess
internal import CommandSupport
internal import HostSystem
internal import Messages
internal import ResourceModel

/// `keelson backup`.
package struct BackupCommand: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "backup", abstract: "Take, list and verify the backups of a cluster.",
        discussion: """
            The BackupPolicy sets where backups are stored and how long they are kept. Use \
            keelson restore to restore objects, volumes and files, and keelson recover to \
            rebuild a lost cluster. The subcommands status, prune, uninstall and run are for \
            special cases, and each has its own --help.
            """,
        subcommands: [
            BackupNowCommand.self, BackupListCommand.self, BackupVerifyCommand.self,
            BackupInstallCommand.self, RecoveryFileCommand.self, BackupStatusCommand.self,
            BackupPruneCommand.self, BackupUninstallCommand.self, BackupRunCommand.self,
        ])

    package init() {}
}

struct BackupStatusCommand: LocationCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "status",
        abstract: "Show what the backups cover, and what they do not.",
        discussion: """
            Lists each namespace and claim with the age of its backup and of the last drill that \
            covered it. Exits with 1 if there is a problem.

            keelson backup status
            keelson backup status --from s3://bucket/prod
            """, shouldDisplay: false)
    @Option(name: [.customShort("o", allowingJoined: true), .long], help: "Output format: json.")
    var output: String?
    @OptionGroup var location: LocationChoice
    @Option(help: ArgumentHelp("File with the recording's encryption key.", valueName: "file"))
    var encryptionKeyFile: String?
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    func run(_ session: Session) throws {
        guard output == nil || output == "json" else {
            throw CommandFailure("invalid --output \(GoText.quoted(output ?? "")): expected json")
        }
        if let from = location.from {
            return try RecordingReport.show(
                from, cluster: location.fromCluster,
                keys: try BackupKeys(file: encryptionKeyFile ?? BackupEnvironment.keyFile),
                asJSON: output != nil)
        }
        guard encryptionKeyFile == nil else {
            throw CommandFailure("--encryption-key-file needs --from")
        }
        let coverage = try BackupCoverage(session)
        if output != nil {
            Standard.write(try ObjectOutput("json").checkedText(of: coverage.document.json, nil))
        } else {
            if let location = coverage.document.location {
                Standard.say(["Location " + PlainText.line(location), ""])
            }
            Standard.say(coverage.lines)
        }
        if !coverage.document.problems.isEmpty { throw CommandFailure.told }
    }
}
