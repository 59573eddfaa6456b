internal import ArgumentParser
internal import BackupCatalog
internal import BackupRestore
internal import ClusterAccess
internal import CommandSupport
internal import EtcdServer
internal import HostSystem
internal import Kinds
internal import Messages
internal import ResourceModel
internal import VolumeProtocol

/// `keelson backup now`.
struct BackupNowCommand: ClusterCommand {
    static let configuration = CommandConfiguration(
        commandName: "now",
        abstract: "Back up the cluster's volumes and objects now, under a name.",
        discussion: """
            Takes the same backup as the schedule does, and names it. Retention keeps it until \
            --keep-for has passed. Exits with 1 if the backup of a volume or an image fails. A \
            volume whose backups are turned off only causes a warning.

            keelson backup now before-upgrade --keep-for 90d
            keelson restore -n shop --to before-upgrade
            """)
    private static let serverTimeout: Duration = .seconds(120)

    @Argument(help: "Name of the backup (default: manual- and a timestamp).") var name: String?
    @Option(help: ArgumentHelp("How long to keep it.", valueName: "duration"))
    var keepFor: String = "\(BackupSettings.defaultDays)d"
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    func run(_ session: Session) throws {
        // Two commands may begin in the same second.
        let name: String =
            name ?? "manual-" + Timestamp.text(seconds: Standard.nowSeconds).filter(\.isNumber)
            + "\(Int.random(in: 100...999))"
        guard NamedBackup.isValid(name) else {
            throw CommandFailure(
                "invalid name \(GoText.quoted(name)): expected up to 63 lower-case letters, digits and hyphens that begin with a letter, and are not a moment such as r4711"
            )
        }
        guard let milliseconds = PolicyDuration.milliseconds(keepFor), milliseconds >= 1_000 else {
            throw CommandFailure(
                "invalid --keep-for \(GoText.quoted(keepFor)): expected a duration such as 36h or 90d"
            )
        }
        let before: KeelsonV1.SnapshotList = try session.backups()
        // Only an administrator is told the location.
        guard let location = before.location, !session.namespaceIsGiven else {
            throw CommandFailure(
                "a backup covers all namespaces, and only a cluster administrator takes one. For one claim, use keelson volume backup"
            )
        }
        guard !before.items.contains(where: { $0.name == name }) else {
            throw CommandFailure(
                "a backup named \(name) exists already: choose another name, or run keelson backup prune \(name)"
            )
        }
        let report: KeelsonV1.ClaimList = try ClaimVolume.list(session.client, in: nil)
        warn(of: report, session)
        var request = KeelsonV1.SnapshotRequest(name: name, keepSeconds: milliseconds / 1_000)
        if before.savesVolumes {
            request.savesVolumes = true
        } else {
            // A server or recorder of an earlier release saves only the objects.
            request.since = before.now
            for claim in report.items where claim.exemption == nil {
                session.attempt {
                    let volume = try ClaimVolume(
                        session.client, name: claim.name, namespace: claim.namespace)
                    try volume.show(try volume.post("/backup").request, acceptsLater: true)
                }
            }
        }
        let taken: KeelsonV1.Snapshot = try follow(request, session)
        for claim in taken.record?.claims ?? [] {
            let label: String = "persistentvolumeclaim/\(claim.name) in \(claim.namespace)"
            if claim.hasFailed {
                session.tell(
                    PlainText.line("error: cannot back up \(label): \(claim.missing ?? "")"))
            } else if let backup = claim.backup.flatMap(VolumeBackup.init(name:)) {
                Standard.say(
                    PlainText.line("\(label): backed up \(VolumeKeys.size(backup.dataBytes))"))
            }
        }
        Standard.say([
            PlainText.line(
                "Saved backup \(name) (r\(taken.revision)) in \(location). It is kept until \(taken.expires ?? "")."
            ),
            "To restore it, run: keelson restore --all --to \(name)",
        ])
        for warning in taken.warnings {
            Standard.complain(PlainText.line("Warning: the backup \(name) \(warning)"))
        }
        for file in taken.record?.files ?? [] where !file.isExempt {
            if let reason = file.missing, file.hasFailed {
                session.tell(PlainText.line("error: cannot back up the \(file.name): \(reason)"))
            } else if let reason = file.missing {
                Standard.complain(
                    PlainText.line("Warning: the \(file.name) is not backed up: \(reason)"))
            }
        }
        if session.failureCount > 0 {
            throw CommandFailure(
                "backup \(name) is incomplete, because of the errors above. It is listed as partial"
            )
        }
    }

    /// The server takes the next step of the run with each request.
    private func follow(_ first: KeelsonV1.SnapshotRequest, _ session: Session) throws
        -> KeelsonV1.Snapshot
    {
        var request: KeelsonV1.SnapshotRequest = first
        let line = LiveLine(isSaidOnPipes: true)
        defer { line.end() }
        let start: ContinuousClock.Instant = .now
        var answered: ContinuousClock.Instant = start
        while true {
            do {
                let response: KeelsonV1.SnapshotList = try session.backups(request)
                if let taken = response.items.first { return taken }
                (request.since, answered) = (response.now, .now)
                let more: Int = response.pending.count - 1
                line.show(
                    PlainText.line(
                        "waiting for the backup of the \(response.pending.first ?? "")"
                            + (more > 0 ? ", and \(more) more" : "")))
            } catch let failure as APIFailure where failure.code == 504 {
                return try awaitSnapshot(named: request.name ?? "", session)
            } catch  where ClaimVolume.isTransient(error) && .now < answered + Self.serverTimeout {
                // The nodes go on while a server restarts, which may have been after it had saved the backup.
                if let taken = try? session.backups(named: request.name ?? "").items.first {
                    return taken
                }
            }
            Standard.pause(min(max((.now - start) / 10, .milliseconds(100)), .seconds(5)))
        }
    }

    /// The snapshot of a large store goes on after its request has timed out.
    private func awaitSnapshot(named name: String, _ session: Session) throws -> KeelsonV1.Snapshot
    {
        var taken: KeelsonV1.Snapshot?
        try Blocking.poll(for: .seconds(1_800), onDelay: Blocking.printDelay) {
            taken = try session.backups(named: name).items.first { $0.name == name }
            return taken == nil ? "the snapshot is not complete yet" : nil
        }
        return taken ?? .absent
    }

    private func warn(of report: KeelsonV1.ClaimList, _ session: Session) {
        // A recorder's snapshot lacks what the recorder cannot read.
        for problem in report.policy.problems where report.policy[optional: \.remarks] != nil {
            session.tell(PlainText.line("error: " + problem))
        }
        for claim in report.items {
            guard let reason = claim.exemption else { continue }
            Standard.complain(
                PlainText.line(
                    "Warning: the data of persistentvolumeclaim/\(claim.name) in \(claim.namespace) is not backed up: \(reason)"
                ))
        }
    }
}
