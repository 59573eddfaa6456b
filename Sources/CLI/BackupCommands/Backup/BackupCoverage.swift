internal import BackupRestore
internal import ClusterAccess
internal import CommandSupport
internal import HostSystem
internal import Messages
internal import Objects
internal import Printing
internal import ResourceModel
internal import VolumeProtocol

/// What a restore would bring back now, and what it would not.
struct BackupCoverage {
    let document: KeelsonV1.CoverageReport
    private let recoveryNote: String?

    init(_ session: Session) throws {
        let (namespaces, report): ([JSON], KeelsonV1.ClaimList)
        do {
            (namespaces, report) = try Self.read(session)
        } catch let failure as APIFailure
            where failure.code == 404 && failure.details?.name ?? "" == ""
        {
            throw CommandFailure(
                "this server keeps no backups: give --from with the location of a recording, or run keelson backup install"
            )
        }
        let policy: KeelsonV1.PolicySummary = report.policy
        let claims: [String: [KeelsonV1.ClaimStatus]] = Dictionary(
            grouping: report.items, by: \.namespace)
        let items: [KeelsonV1.Coverage] = namespaces.flatMap { namespace in
            [Self.objects(of: namespace, policy)]
                + (claims[namespace.objectName] ?? []).map { Self.volume($0, policy) }
        }
        var problems: [String] = policy.problems
        if policy.isAbsent {
            problems.append("the cluster has no backups: create backuppolicy/default")
        }
        problems += ClaimVolume.problems(in: report.items)
        let isRecorder: Bool = policy[optional: \.remarks] != nil
        var uncovered: [String] = [
            isRecorder
                ? "container images and model files" : "images and models that are downloaded",
            "the backups' key and S3 credentials",
        ]
        uncovered += Self.volumesWithoutClaims(session)
        if policy.isRemote == false {
            uncovered.append("the loss of the disk with the backup directory")
        }
        // Only an administrator is told, and a location that cannot be listed is among the problems.
        let isDetailed: Bool = !isRecorder && policy.location != nil
        recoveryNote = isDetailed ? try? session.backups().recoveryNote : nil
        if isDetailed, !session.namespaceIsGiven,
            let next = try? session.backups(.init(dryRun: true)).items.first
        {
            for file in next.record?.files ?? [] where !file.isExempt && !file.isPending {
                if let reason = file.missing {
                    problems.append("the \(file.name) is not backed up: \(reason)")
                }
            }
        }
        document = KeelsonV1.CoverageReport(
            items: items, notCovered: uncovered, problems: problems, location: policy.location,
            remarks: policy[optional: \.remarks])
    }

    var lines: [String] {
        let names: [String] = ["NAMESPACE", "WHAT", "BACKUP", "DRILL", "COMES BACK"]
        var lines: [String] = PrintedTable(names: names, rows: document.items.map(Self.row)).lines
        lines += document.remarks.map { PlainText.line($0) }
        lines += ["", "Not covered: " + document.notCovered.joined(separator: "; ") + "."]
        if let recoveryNote { lines.append(PlainText.line(recoveryNote)) }
        let problems: [String] = document.problems
        guard !problems.isEmpty else { return lines }
        return lines + [
            "", Colour.red(problems.count == 1 ? "1 problem" : "\(problems.count) problems"),
        ]
            + problems.map { "  " + PlainText.line($0) }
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
    private static func read(_ session: Session) throws -> (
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
