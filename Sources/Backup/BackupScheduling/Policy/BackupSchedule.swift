package import BackupArchive
package import EtcdServer
internal import Primitives
internal import ResourceModel

/// When the next snapshot is due. Times are milliseconds since 1970.
package struct BackupSchedule: Sendable {
    private static let retryMilliseconds: Int64 = 60_000

    private let cron: CronSchedule?
    private let intervalMilliseconds: Int64

    package init(_ settings: BackupSettings) throws(ArchiveError) {
        intervalMilliseconds = (settings.intervalNanoseconds ?? 3_600_000_000_000) / 1_000_000
        let text: String = settings.schedule
        cron = text.isEmpty ? nil : CronSchedule(text)
        guard !text.isEmpty else { return }
        guard settings.intervalNanoseconds == nil else {
            throw .failed("give --backup-interval or --backup-schedule, not both")
        }
        guard cron?.next(after: 0) != nil else {
            let problem: String = CronSchedule.problem(in: text) ?? "it never runs"
            throw .failed("invalid --backup-schedule \"\(text)\": \(problem)")
        }
    }

    /// At once if there is no snapshot, or if a run was missed while the server was down. A snapshot
    /// dated after `now` was made with a wrong clock and does not count.
    package func next(after snapshots: [Int64], now: Int64) -> Int64 {
        guard let last = snapshots.filter({ $0 <= now }).max() else { return now }
        guard let cron else { return last + intervalMilliseconds }
        return cron.next(after: last / 1_000).map { $0 * 1_000 } ?? .max
    }

    /// For how long the run that is due at a moment waits for its volumes: half the period, from a minute to an hour.
    package func volumeWait(at due: Int64) -> Int64 {
        min(max((next(after: [due], now: due) - due) / 2, 60_000), 3_600_000)
    }

    /// After so many failures in a row: 1 s, 2 s, 4 s, up to a minute or the interval.
    package func retryDelay(failures: Int) -> Int64 {
        Backoff(
            firstMilliseconds: 1_000,
            longestMilliseconds: min(Self.retryMilliseconds, intervalMilliseconds)
        ).milliseconds(retry: failures - 1)
    }
}

extension BackupSettings {
    /// For how many days a new installation keeps a snapshot.
    package static let defaultDays: Int = 30

    package var retentionText: String {
        let age: String =
            ageNanosecondsMax.map {
                " for at most " + HumanDuration.text(seconds: $0 / 1_000_000_000)
            } ?? ""
        return "Retention keeps the last \(count) snapshots\(age)"
            + [("day", daily), ("week", weekly), ("month", monthly)].filter { $1 > 0 }.map {
                ", and one a \($0) for \($1) \($0)\($1 == 1 ? "" : "s")"
            }.joined() + "."
    }
}
