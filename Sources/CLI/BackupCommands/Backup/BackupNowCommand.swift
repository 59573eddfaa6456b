internal import ArgumentParser
internal import BackupCatalog
internal import ClusterAccess
internal import CommandSupport
internal import EtcdServer
internal import HostSystem
internal import Kinds
internal import Messages
internal import ResourceModel

/// `keelson backup now`.
struct BackupNowCommand: ClusterCommand {
    static let configuration = CommandConfiguration(
        commandName: "now",
        abstract: "Back up the cluster's volumes and objects now, under a name.",
        discussion: """
            Retention does not remove this backup before its time is over. Exits with 1 if the backup of a volume \
            or an image fails. A volume whose backups are turned off only gets a warning.

            keelson backup now before-upgrade --keep-for 90d
            keelson restore -n shop --to before-upgrade
            """)
    @Argument(help: "Name of the backup (default: manual- and the time).") var name: String?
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
        // The record names the backups that exist by then, so the volumes and files go first.
        try backUpVolumes(session)
        if before.now != nil { try awaitFiles(session) }
        let taken: KeelsonV1.Snapshot = try take(
            .init(name: name, keepSeconds: milliseconds / 1_000, since: before.now), session)
        Standard.say([
            PlainText.line(
                "Saved backup \(name) (r\(taken.revision)) in \(location). It is kept until \(taken.expires ?? "")."
            ),
            "To restore it, run: keelson restore --all --to \(name)",
        ])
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

    /// Servers and nodes send uploaded models and imported images by themselves, soon after they get them.
    private func awaitFiles(_ session: Session) throws {
        let deadline: ContinuousClock.Instant = .now + .seconds(600)
        let line = LiveLine(isSaidOnPipes: true)
        defer { line.end() }
        while .now < deadline,
            let file = try session.backups(.init(dryRun: true)).items.first?.record?.files.first(
                where: \.isPending)
        {
            line.show(PlainText.line("waiting for the backup of the " + file.name))
            Standard.pause(.seconds(1))
        }
    }

    private func take(_ request: KeelsonV1.SnapshotRequest, _ session: Session) throws
        -> KeelsonV1.Snapshot
    {
        var taken: KeelsonV1.Snapshot?
        do {
            taken = try session.backups(request).items.first
        } catch let failure as APIFailure where failure.code == 504 {
            // The snapshot of a large store goes on after its request has timed out.
        }
        try Blocking.poll(for: .seconds(1_800), onDelay: Blocking.printDelay) {
            taken = try taken ?? session.backups().items.first { $0.name == request.name }
            return taken == nil ? "the snapshot is not complete yet" : nil
        }
        return taken ?? .absent
    }

    private func backUpVolumes(_ session: Session) throws {
        let report: KeelsonV1.ClaimList = try ClaimVolume.list(session.client, in: nil)
        // A recorder's snapshot lacks what the recorder cannot read.
        for problem in report.policy.problems where report.policy[optional: \.remarks] != nil {
            session.tell(PlainText.line("error: " + problem))
        }
        // All are asked first, so that nodes work at the same time and the data is of nearly one moment.
        var requests: [(label: String, request: Result<(ClaimVolume, String?), any Error>)] = []
        for claim in report.items {
            let label: String = "persistentvolumeclaim/\(claim.name) in \(claim.namespace)"
            if let reason = claim.exemption {
                Standard.complain(
                    PlainText.line("Warning: the data of \(label) is not backed up: \(reason)"))
                continue
            }
            let request: Result<(ClaimVolume, String?), any Error> = Result {
                let volume = try ClaimVolume(session, name: claim.name, namespace: claim.namespace)
                return (volume, try volume.post("/backup").request)
            }
            requests.append((label, request))
        }
        for (label, request) in requests {
            do {
                let (volume, id): (ClaimVolume, String?) = try request.get()
                try volume.follow(id, acceptsLater: true)
            } catch {
                session.tell(
                    PlainText.line(
                        "error: cannot back up \(label): "
                            + session.describe(error).trimmingPrefix("error: ")))
            }
        }
    }
}
