internal import ArgumentParser
internal import BackupArchive
internal import BackupCatalog
internal import BackupPlan
internal import BackupRestore
internal import ClusterAccess
internal import CommandSupport
internal import HostSystem
internal import Messages
internal import ObjectHistory
internal import Printing
internal import ResourceModel
internal import VolumeProtocol

/// `keelson volume`: the contents of claims.
package struct VolumeCommand: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "volume",
        abstract: "List, back up and move the data of PersistentVolumeClaims.",
        discussion:
            "To restore a claim's data, run: keelson restore pvc/NAME --to 2h --overwrite-volumes",
        subcommands: [
            VolumeListCommand.self, VolumeBackupCommand.self, VolumeRestoreCommand.self,
            VolumeMoveCommand.self, VolumeRecoverCommand.self,
        ])

    package init() {}
}

struct VolumeListCommand: ClusterCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "list",
        abstract: "List claims with their last backup, or one claim's backups.",
        discussion: "keelson volume list -A\nkeelson volume list data-db-0")

    @Argument(help: "Name of a claim.") var claim: String?
    @Flag(name: [.customShort("A"), .long], help: "List the claims of all namespaces.")
    var allNamespaces: Bool = false
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    func run(_ session: Session) throws {
        guard let claim else { return try listClaims(session) }
        guard !allNamespaces else {
            throw CommandFailure("a claim's name cannot be combined with -A")
        }
        let names: [String] = try ClaimVolume(session, name: claim).backups().items
        let rows: [[String]] = names.compactMap { VolumeBackup(name: $0) }.map {
            [
                $0.time, HumanDuration.age($0.time, nowSeconds: Standard.nowSeconds),
                VolumeKeys.size($0.dataBytes), String($0.snapshot.prefix(8)),
            ]
        }
        guard !rows.isEmpty else {
            return Standard.complain(
                "Claim \(claim) has no backups. To take one, run: keelson volume backup \(claim) -n \(session.namespace)"
            )
        }
        Standard.say(PrintedTable(names: ["TIME", "AGE", "SIZE", "SNAPSHOT"], rows: rows).lines)
    }

    private func listClaims(_ session: Session) throws {
        let skipped: Int = allNamespaces ? 0 : 1
        let list: KeelsonV1.ClaimList = try ClaimVolume.list(
            session.client, in: allNamespaces ? nil : session.namespace)
        defer { showUnclaimed(list.unclaimed) }
        let rows: [[String]] = list.items.map { row in
            let state: String? = row.activity ?? row.problem ?? row.exemption
            return [
                row.namespace, row.name,
                row.node ?? "<none>", ClaimVolume.age(row) ?? "<none>",
                row.bytes.map(VolumeKeys.size) ?? "",
                state ?? (ClaimVolume.age(row) == nil ? "no backup yet" : "ok"),
            ].dropFirst(skipped).map { PlainText.line($0) }
        }
        guard !rows.isEmpty else { return Standard.complain("No claims found.") }
        let names: [String] = ["NAMESPACE", "CLAIM", "NODE", "LAST BACKUP", "SIZE", "STATE"]
        Standard.say(PrintedTable(names: Array(names.dropFirst(skipped)), rows: rows).lines)
    }

    private func showUnclaimed(_ directories: [KeelsonV1.UnclaimedVolume]) {
        guard !directories.isEmpty else { return }
        let rows: [[String]] = directories.map { row in
            [row.volume, row.node, row.state].map { PlainText.line($0) }
        }
        Standard.say(
            [""]
                + PrintedTable(names: ["VOLUME WITHOUT A CLAIM", "NODE", "STATE"], rows: rows).lines
        )
    }
}

struct VolumeBackupCommand: ClusterCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "backup", abstract: "Back up a claim's volume now, and wait for the result.",
        discussion: "keelson volume backup data-db-0")

    @Argument(help: "Name of the claim.") var claim: String
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    func run(_ session: Session) throws {
        let volume: ClaimVolume = try ClaimVolume(session, name: claim)
        try volume.show(try volume.post("/backup").request, acceptsLater: true)
    }
}

struct VolumeRestoreCommand: ClusterCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "restore", abstract: "Restore a claim's volume from a backup.",
        discussion: """
            A volume that has data is replaced only with --overwrite-volumes. The command backs up that data first, \
            and prints the command that undoes the restore. The pods that use the claim are stopped while the \
            files are replaced.

            keelson volume restore data-db-0 --to 2h --overwrite-volumes
            """, shouldDisplay: false)

    @Argument(help: "Name of the claim.") var claim: String
    @Option(
        help: ArgumentHelp(
            "Use the last backup at or before this time: RFC 3339, or an age such as 10m (default: the last backup).",
            valueName: "time"))
    var to: String?
    @Option(help: .hidden) var toTime: String?
    @Flag(help: "Replace the volume's data. The present data is backed up first.")
    var overwriteVolumes: Bool = false
    @Flag(help: .hidden) var overwrite: Bool = false
    @Flag(help: "Overwrite a volume even if its present data cannot be backed up.")
    var allowDataLoss: Bool = false
    @Option(help: "Print the backup that would be restored, and change nothing.")
    var dryRun: DryRun = .none
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    func run(_ session: Session) throws {
        let volume: ClaimVolume = try ClaimVolume(session, name: claim)
        let overwrite: Bool = overwrite || overwriteVolumes
        guard overwrite || !allowDataLoss else {
            throw CommandFailure("--allow-data-loss needs --overwrite-volumes")
        }
        let moment: Moment? = try (to ?? toTime).map {
            .time(milliseconds: try Self.seconds($0) * 1_000)
        }
        var spec = RestoreSpec(.claim(volume.claim, moment, path: nil))
        spec.overwritesVolumes = overwrite
        (spec.options.isDryRun, spec.options.allowsDataLoss) = (dryRun != .none, allowDataLoss)
        try session.restoreClaim(spec, cluster)
    }

    private static func seconds(_ text: String) throws -> Int64 {
        // The error below names the forms that a volume's backups have.
        guard case .time(let milliseconds)? = try? HistoryRequests.moment(text, flag: "to")
        else {
            throw CommandFailure(
                "invalid --to \(GoText.quoted(text)): expected a time such as "
                    + "2026-01-31T12:00:00Z, or an age such as 10m")
        }
        let seconds: Int64 = milliseconds / 1_000
        guard seconds <= Standard.nowSeconds + 60 else {
            throw CommandFailure("--to \(text) is in the future")
        }
        return seconds
    }
}

struct VolumeRecoverCommand: ClusterCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "recover",
        abstract: "Restore a claim from a directory that its node has kept.",
        discussion: """
            Nodes keep the data of deleted claims, and data that a restore has replaced. This \
            command restarts the claim's pods on such a directory. The node then keeps the \
            claim's current data in the same way. No backup is needed.

            keelson volume list -A
            keelson volume recover data-db-0 pvc-0f6c2a9e-5d1b-4c37-9a40-7be1d2c8f513
            """)

    @Argument(help: "Name of the claim.") var claim: String
    @Argument(help: "The kept directory, as keelson volume list -A names it.") var directory: String
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    func run(_ session: Session) throws {
        let volume: ClaimVolume = try ClaimVolume(session, name: claim)
        try volume.show(try volume.post("/recover", .init(kept: directory)).request)
    }
}

struct VolumeMoveCommand: ClusterCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "move", abstract: "Move a claim's volume and its pods to another node.",
        discussion: """
            If the old node is ready, it stops the pods and takes a final backup, so no data is \
            lost. If the old node is lost or removed, the volume is restored from its last \
            backup.

            keelson volume move data-db-0 --to worker-2
            """)

    @Argument(help: "Name of the claim.") var claim: String
    @Option(
        help: ArgumentHelp(
            "The new node (default: one that can run its pods, with the fewest volumes).",
            valueName: "node"))
    var to: String?
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    func run(_ session: Session) throws {
        let volume: ClaimVolume = try ClaimVolume(session, name: claim)
        func begin(_ node: String?) throws -> KeelsonV1.ClaimResponse {
            let accepted: KeelsonV1.ClaimResponse = try volume.post(
                "/move", KeelsonV1.ClaimRequest(node: node))
            let backup: VolumeBackup? = VolumeBackup(name: accepted.backup)
            Standard.say(
                "moving \(volume.label) to node \(accepted.node ?? "")"
                    + (backup.map { ", as of \($0.summary)" } ?? ""))
            if let warning = accepted.warning {
                Standard.complain("Warning: " + PlainText.line(warning))
            }
            return accepted
        }
        let accepted: KeelsonV1.ClaimResponse = try begin(to)
        // A node that has just failed counts as ready for a while.
        try volume.show(accepted.request) { try begin(accepted.node) }
    }
}
