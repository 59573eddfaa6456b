internal import ArgumentParser

/// Which snapshots are kept.
struct RetentionOptions: ParsableArguments {
    @Option(help: ArgumentHelp("Number of recent snapshots to keep (default 24).", valueName: "n"))
    var backupKeep: String?
    @Option(help: ArgumentHelp("Remove snapshots older than this, such as 30d.", valueName: "age"))
    var backupMaxAge: String?
    @Option(
        help: ArgumentHelp(
            "Also keep the last snapshot of each of the last N days.", valueName: "n"))
    var backupKeepDaily: String?
    @Option(
        help: ArgumentHelp(
            "Also keep the last snapshot of each of the last N weeks.", valueName: "n"))
    var backupKeepWeekly: String?
    @Option(
        help: ArgumentHelp(
            "Also keep the last snapshot of each of the last N months.", valueName: "n"))
    var backupKeepMonthly: String?

    /// The values that were given, by flag.
    var given: [String: String] {
        [
            "backup-keep": backupKeep, "backup-max-age": backupMaxAge,
            "backup-keep-daily": backupKeepDaily, "backup-keep-weekly": backupKeepWeekly,
            "backup-keep-monthly": backupKeepMonthly,
        ].compactMapValues(\.self)
    }
}
