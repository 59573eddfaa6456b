internal import ArgumentParser
internal import BackupArchive
internal import BackupScheduling
internal import ClusterAccess
internal import CommandSupport
internal import HostSystem
internal import Messages
internal import Objects
internal import Printing
internal import ResourceModel
internal import VolumeProtocol

/// `keelson backup`.
package struct BackupCommand: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "backup", abstract: "Take, list, verify and prune the backups of a cluster.",
        discussion: """
            The BackupPolicy says where backups go and how long they stay. To bring something back, \
            see keelson restore.
            """,
        subcommands: [
            BackupNowCommand.self, BackupListCommand.self, BackupStatusCommand.self,
            BackupVerifyCommand.self, BackupPruneCommand.self, RecoveryFileCommand.self,
            BackupInstallCommand.self,
            BackupUninstallCommand.self,
            BackupRunCommand.self,
        ])

    package init() {}
}

struct BackupStatusCommand: LocationCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "status",
        abstract: "Show what a restore would bring back, and what it would not.",
        discussion: """
            Lists each namespace and claim with the age of its backup and of the last drill that \
            covered it. Exits with 1 if there is a problem.

            keelson backup status
            keelson backup status --from s3://bucket/prod
            """)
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
        let namespaces: [JSON]
        let report: KeelsonV1.ClaimList
        do {
            (namespaces, report) = try read(session)
        } catch let failure as APIFailure
            where failure.code == 404 && failure.details?.name ?? "" == ""
        {
            throw CommandFailure(
                "this server keeps no backups: give --from with the location of a recording, or run keelson backup install"
            )
        }
        let policy: KeelsonV1.PolicySummary = report.policy
        let claims: [KeelsonV1.ClaimStatus] = report.items
        let byNamespace: [String: [KeelsonV1.ClaimStatus]] = Dictionary(
            grouping: claims, by: \.namespace)
        let items: [KeelsonV1.Coverage] = namespaces.flatMap { namespace in
            [Self.objects(of: namespace, policy)]
                + (byNamespace[namespace.objectName] ?? []).map { Self.volume($0, policy) }
        }
        var problems: [String] = policy.problems
        if policy.isAbsent {
            problems.append("the cluster has no backups: create backuppolicy/default")
        }
        problems += ClaimVolume.problems(in: claims)
        let isRecorder: Bool = policy[optional: \.remarks] != nil
        var uncovered: [String] =
            isRecorder
            ? ["container images and model files", "the backups' key and S3 credentials"]
            : ["images and models that are downloaded", "the backups' key and S3 credentials"]
        // Only an administrator is told, and a location that cannot be listed is among the problems.
        let note: String? =
            isRecorder || policy.location == nil ? nil : try? session.backups().recoveryNote
        uncovered += Self.volumesWithoutClaims(session)
        if policy.isRemote == false {
            uncovered.append("the loss of the disk with the backup directory")
        }
        guard output == nil else {
            let document = KeelsonV1.CoverageReport(
                items: items, notCovered: uncovered, problems: problems, location: policy.location,
                remarks: policy[optional: \.remarks])
            Standard.write(try ObjectOutput("json").checkedText(of: document.json, nil))
            if !problems.isEmpty { throw CommandFailure.told }
            return
        }
        if let location = policy.location {
            Standard.say(["Location " + PlainText.line(location), ""])
        }
        let names: [String] = ["NAMESPACE", "WHAT", "BACKUP", "DRILL", "COMES BACK"]
        Standard.say(PrintedTable(names: names, rows: items.map(Self.row)).lines)
        Standard.say(policy.remarks.map { PlainText.line($0) })
        Standard.say(["", "Not covered: " + uncovered.joined(separator: "; ") + "."])
        if let note { Standard.say(PlainText.line(note)) }
        guard !problems.isEmpty else { return }
        Standard.say([
            "", Colour.red(problems.count == 1 ? "1 problem" : "\(problems.count) problems"),
        ])
        Standard.say(problems.map { "  " + PlainText.line($0) })
        throw CommandFailure.told
    }

    /// The volumes that Velero's annotation asks to back up, such as an `emptyDir`.
    private static func volumesWithoutClaims(_ session: Session) -> [String] {
        // A tenant may list only the pods of a namespace, or none.
        let all: [Resource]? =
            session.namespaceIsGiven ? nil : try? session.client.items("/api/v1/pods")
        let pods: [Resource]? =
            all ?? (try? session.client.items(ClusterClient.path("pods", in: session.namespace)))
        return (pods ?? []).flatMap { pod in
            (pod.annotation("backup.velero.io/backup-volumes") ?? "").split {
                $0 == "," || $0.isWhitespace
            }
            .filter { Pod(pod.json).claimsByVolume[String($0)] == nil }
            .map {
                PlainText.line(
                    "volume \($0) of pod \(pod.namespace)/\(pod.name), which is not a claim")
            }
        }
    }

    /// All namespaces, unless one is given or the user may see only its own.
    private func read(_ session: Session) throws -> (
        namespaces: [JSON], report: KeelsonV1.ClaimList
    ) {
        func report(_ suffix: String) throws -> KeelsonV1.ClaimList {
            try KeelsonV1.ClaimList(
                session.client.json(
                    ClusterClient.Request("GET", VolumeKeys.route + "/claims" + suffix)))
        }
        let kind: ResourceKind = try session.directory.kind(named: "namespaces")
        if !session.namespaceIsGiven {
            do {
                return (try session.list(kind, namespace: "").items, try report(""))
            } catch let failure as APIFailure where failure.code == 403 {}
        }
        let namespace: JSON = try session.get(
            ObjectPlace(kind, namespace: "", name: session.namespace))
        return ([namespace], try report("/" + namespace.objectName))
    }

    private static func objects(of namespace: JSON, _ policy: KeelsonV1.PolicySummary)
        -> KeelsonV1.Coverage
    {
        var item = KeelsonV1.Coverage(namespace: namespace.objectName)
        guard !policy.unrecorded.contains(namespace.objectName) else {
            item.restores = "nothing: it is not recorded"
            return item
        }
        let created: String = Timestamp.text(seconds: Resource(namespace).creation.seconds)
        let snapshot: String = policy.lastSnapshotTime ?? ""
        let isCurrent: Bool =
            policy.isContinuous && policy.problems == [] && !snapshot.isEmpty
        guard isCurrent || snapshot >= created else {
            item.restores =
                policy.isAbsent
                ? "nothing" : "nothing: the namespace was created after the last snapshot"
            return item
        }
        item.restores =
            (isCurrent ? "every change" : "the last snapshot")
            + (Resource(namespace).isExcludedFromBackup ? "; not with --all" : "")
        item.backupTime = isCurrent ? Timestamp.text(seconds: Standard.nowSeconds) : snapshot
        if policy.provenTime ?? "" > created {
            item.drillTime = policy.provenTime
        }
        return item
    }

    private static func volume(_ claim: KeelsonV1.ClaimStatus, _ policy: KeelsonV1.PolicySummary)
        -> KeelsonV1.Coverage
    {
        var item = KeelsonV1.Coverage(namespace: claim.namespace, claim: claim.name)
        let reason: String? = claim.exemption
        guard let time = claim.lastBackup else {
            item.restores = "no data: " + (reason ?? "no backup yet")
            return item
        }
        item.restores =
            VolumeKeys.size(claim.bytes ?? 0)
            + (BackupMethod(rawValue: claim.method ?? "").map { " " + $0.text }
                ?? "")
            + (reason.map { "; no later backups: " + $0 } ?? "")
        item.backupTime = time
        item.method = claim.method
        item.drillTime = claim.lastDrill
        if reason == nil, let first = claim.firstBackup,
            policy.provenTime ?? "" > first
        {
            item.drillTime = policy.provenTime
        }
        return item
    }

    private static func row(_ item: KeelsonV1.Coverage) -> [String] {
        func age(_ time: String?) -> String {
            time.map {
                HumanDuration.age($0, nowSeconds: Standard.nowSeconds) + " ago"
            } ?? "<none>"
        }
        return [
            item.namespace,
            item.claim.map { "pvc/" + $0 } ?? "objects",
            age(item.backupTime), age(item.drillTime), item.restores,
        ].map { PlainText.line($0) }
    }
}
