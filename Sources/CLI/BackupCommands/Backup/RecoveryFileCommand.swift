internal import ArgumentParser
internal import BackupArchive
internal import Certificates
internal import CommandSupport
internal import HostSystem
internal import Messages
internal import ResourceModel

/// `keelson backup recovery-file`.
struct RecoveryFileCommand: ClusterCommand {
    static let configuration = CommandConfiguration(
        commandName: "recovery-file",
        abstract: "Write the file that keelson recover needs to rebuild this cluster.",
        discussion: """
            The file holds the location, key and credentials of the backups, this server's \
            flags, and the files that those flags name. Store it outside the cluster, and \
            protect it like a root password. keelson status reports when it is outdated.

            keelson backup recovery-file cluster.recovery
            keelson recover cluster.recovery
            """)

    @Argument(help: "The file to write; - for standard output.", completion: .file()) var file:
        String
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    func run(_ session: Session) throws {
        // The cluster takes the file for saved once it has sent it.
        let draft: String = file + ".part"
        if file != "-" {
            guard !HostFiles.isFolder(file) else {
                throw CommandFailure("\(file) is a directory: name a file")
            }
            try HostFiles.write([], at: draft, mode: 0o600)
        }
        defer { if file != "-" { try? HostFiles.remove(draft) } }
        guard try session.backups().now != nil,
            let recovery = try session.backups(.init(recoveryFile: true)).recoveryFile
        else {
            throw CommandFailure("the server is too old for a recovery file: upgrade it")
        }
        let text: String = try ObjectOutput("json").checkedText(of: recovery.json, nil)
        guard file != "-" else { return Standard.write(text) }
        try HostFiles.write(Array(text.utf8), at: draft, mode: 0o600)
        try HostFiles.sync(draft)
        try HostFiles.rename(draft, to: file)
        Standard.say(
            PlainText.line(
                "Wrote \(file). It opens all backups, so keep it secret, and outside the cluster. On a blank machine, run: keelson recover \(file)"
            ))
        guard !isBucketLocation(recovery.location) else { return }
        Standard.complain(
            PlainText.line(
                "Warning: the backups are in \(recovery.location) on the server, and are lost with its disk. Copy that directory too, or back up to a bucket"
            ))
    }
}
