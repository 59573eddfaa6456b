internal import BackupPolicies
internal import ClusterAccess
internal import CommandSupport
internal import Objects
internal import ResourceModel

/// Backups as `status` shows them, from the policy and the servers' ConfigMaps in kube-system.
struct BackupOverview {
    static let columns: [String] = ["MEMBER", "MODE", "LOCATION", "LAST SNAPSHOT", "REVISION"]

    var rows: [[String]] = []
    var problems: [String] = []
    /// The last drill, if it passed.
    var drill: String?

    init() {}

    init(_ session: Session, nowSeconds: Int64) throws {
        let reports: [JSON]
        do {
            reports = try session.list(
                try session.directory.kind(named: "configmaps"), namespace: "kube-system",
                labels: "keelson.dev/backup-status"
            ).items
        } catch let failure as APIFailure where failure.reason == .forbidden {
            // Not everyone who may see the cluster may read kube-system.
            return
        }
        for data in reports.map({ CoreV1.ConfigMap($0).data as StringMap })
        where data["mode"] != "standby" {
            let member: String = data["member"] ?? ""
            let last: String =
                data["lastSnapshotTime"].map {
                    HumanDuration.age($0, nowSeconds: nowSeconds) + " ago"
                } ?? "none"
            rows.append([
                member, data["mode"] ?? "", data["location"] ?? "", last,
                data["lastSnapshotRevision"] ?? "",
            ])
            for job in ["snapshot", "segment", "retention"] {
                guard let error = data[job + "Error"] else { continue }
                problems.append("backup of member \(member): \(job) failed: \(error)")
            }
        }
        let policy: BackupPolicy
        do {
            policy = BackupPolicy(
                try session.client.json(ClusterClient.Request("GET", BackupPolicy.path)))
        } catch let failure as APIFailure where [403, 404].contains(failure.code) {
            return
        }
        problems += policy.problems(nowMilliseconds: nowSeconds * 1_000)
            .filter { !problems.contains($0) }
        let last: BackupV1alpha1.DrillResult = policy.object.status.lastDrill
        guard last.passed, let time = last[optional: \.time] else { return }
        drill =
            "Last drill passed \(HumanDuration.age(time, nowSeconds: nowSeconds)) ago: "
            + last.message
    }
}
