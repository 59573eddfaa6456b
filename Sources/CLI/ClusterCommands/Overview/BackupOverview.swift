internal import CommandSupport
internal import HealthChecks
internal import Objects
internal import ResourceModel

/// Backups as `status` shows them.
struct BackupOverview {
    static let columns: [String] = ["MEMBER", "MODE", "LOCATION", "LAST SNAPSHOT", "REVISION"]

    var rows: [[String]] = []
    /// The last drill, if it passed.
    var drill: String?

    init() {}

    init(_ survey: BackupSurvey, nowSeconds: Int64) {
        for data in survey.reports {
            let last: String =
                data["lastSnapshotTime"].map {
                    HumanDuration.age($0, nowSeconds: nowSeconds) + " ago"
                } ?? "none"
            rows.append([
                data["member"] ?? "", data["mode"] ?? "", data["location"] ?? "", last,
                data["lastSnapshotRevision"] ?? "",
            ])
        }
        guard let last = survey.lastDrill, last.passed, let time = last[optional: \.time] else {
            return
        }
        drill =
            "Last drill passed \(HumanDuration.age(time, nowSeconds: nowSeconds)) ago: "
            + last.message
    }
}
