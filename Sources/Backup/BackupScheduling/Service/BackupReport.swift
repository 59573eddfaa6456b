internal import Primitives

/// How backups are doing on this member, for metrics, Events and `keelson status`.
struct BackupReport: Sendable, Equatable {
    enum Job: String, CaseIterable, Sendable {
        case snapshot
        case segment
        case retention
    }

    /// Occurrences of one reason for an Event.
    struct Notice: Sendable, Equatable {
        var isWarning: Bool
        var message: String
        var count: Int
        var firstMilliseconds: Int64
        var lastMilliseconds: Int64
    }

    /// False on a follower while the leader makes continuous backups.
    var isActive: Bool = false
    var snapshotMilliseconds: Int64?
    var snapshotRevision: Revision = .zero
    var snapshotBytes: Int = 0
    var archivedRevision: Revision = .zero
    /// When the archive last had every change.
    var archivedMilliseconds: Int64?
    var gaps: Int = 0
    var failures: [Job: Int] = [:]
    /// The errors of the jobs whose last attempt failed.
    var problems: [Job: String] = [:]
    /// The scheduled backup that is due is waiting for its volumes.
    var awaitsVolumes: Bool = false
    /// What `LocationAudit` has found.
    var findings: [String] = []
    var notices: [String: Notice] = [:]

    mutating func notice(_ reason: String, _ message: String, isWarning: Bool, now: Int64) {
        notices[reason] = Notice(
            isWarning: isWarning, message: message, count: (notices[reason]?.count ?? 0) + 1,
            firstMilliseconds: notices[reason]?.firstMilliseconds ?? now, lastMilliseconds: now)
    }

    func metrics(now: Int64) -> String {
        var text: String = ""
        func add(_ name: String, _ type: String, _ help: String, _ values: [String]) {
            guard !values.isEmpty else { return }
            let name: String = "keelson_backup_" + name
            text += "# HELP \(name) \(help)\n# TYPE \(name) \(type)\n"
            for value in values { text += "\(name)\(value)\n" }
        }
        func gauge(_ name: String, _ help: String, _ value: Int64?) {
            add(name, "gauge", help, value.map { [" \($0)"] } ?? [])
        }
        gauge("active", "Whether this member makes backups now.", isActive ? 1 : 0)
        add(
            "failures_total", "counter", "Failed attempts.",
            Job.allCases.map { "{kind=\"\($0.rawValue)\"} \(failures[$0] ?? 0)" })
        add("gaps_total", "counter", "Times that compaction overtook the archive.", [" \(gaps)"])
        guard isActive else { return text }
        gauge(
            "last_success_timestamp_seconds",
            "When the newest good snapshot was taken; 0 for none.",
            (snapshotMilliseconds ?? 0) / 1_000)
        gauge(
            "age_seconds", "Age of the newest good snapshot.",
            snapshotMilliseconds.map { max(0, now - $0) / 1_000 })
        gauge(
            "size_bytes", "Stored size of the last snapshot that this process took.",
            snapshotBytes == 0 ? nil : Int64(snapshotBytes))
        gauge(
            "archived_revision", "The newest revision in the archive.",
            archivedMilliseconds.map { _ in archivedRevision.rawValue })
        gauge(
            "archive_lag_seconds", "Time since the archive last had every change.",
            archivedMilliseconds.map { max(0, now - $0) / 1_000 })
        return text
    }
}
