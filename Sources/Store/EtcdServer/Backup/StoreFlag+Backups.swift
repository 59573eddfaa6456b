extension StoreFlag {
    /// Keelson's own; etcd has none of them.
    static let backups: [StoreFlag] = [
        text("backup-dir", "directory or s3://BUCKET/PREFIX for scheduled backups") {
            $0.backups.location = $1
        },
        duration("backup-interval", "time between snapshots (1h)", atLeast: 1_000_000_000) {
            $0.backups.intervalNanoseconds = $1
        },
        text("backup-schedule", "cron schedule in UTC, instead of an interval") {
            $0.backups.schedule = $1
        },
        number("backup-keep", "number of recent snapshots to keep (24)") { $0.backups.count = $1 },
        StoreFlag(
            name: "backup-max-age", isBoolean: false,
            help: "remove older snapshots, as in 36h or 30d"
        ) { (value, settings) throws(SettingsError) in
            let days: Int32? = value.hasSuffix("d") ? Int32(value.dropLast()) : nil
            let text: String = days.map { "\(Int64($0) * 24)h" } ?? value
            guard let age = GoValues.nanoseconds(text), age >= 1_000_000_000 else {
                throw .badValue(
                    flag: "backup-max-age", value: value, expected: "a duration such as 36h or 30d")
            }
            settings.backups.ageNanosecondsMax = age
        },
        number("backup-keep-daily", "also keep the last snapshot of N days", atLeast: 0) {
            $0.backups.daily = $1
        },
        number("backup-keep-weekly", "also keep the last snapshot of N weeks", atLeast: 0) {
            $0.backups.weekly = $1
        },
        number("backup-keep-monthly", "also keep the last snapshot of N months", atLeast: 0) {
            $0.backups.monthly = $1
        },
        switches("backup-continuous", "archive every change between snapshots") {
            $0.backups.isContinuous = $1
        },
        duration("backup-segment-interval", "time between segments (1s)", atLeast: 10_000_000) {
            $0.backups.segmentNanoseconds = $1
        },
        StoreFlag(name: "backup-compression", isBoolean: false, help: "zstd or none (zstd)") {
            (value, settings) throws(SettingsError) in
            guard ["zstd", "none"].contains(value) else {
                throw .badValue(flag: "backup-compression", value: value, expected: "zstd or none")
            }
            settings.backups.compresses = value == "zstd"
        },
        StoreFlag(
            name: "backup-encryption", isBoolean: false,
            help: "required, or none to back up to a bucket without a key (required)"
        ) { (value, settings) throws(SettingsError) in
            guard ["required", "none"].contains(value) else {
                throw .badValue(
                    flag: "backup-encryption", value: value, expected: "required or none")
            }
            settings.backups.allowsPlainFiles = value == "none"
        },
        text("encryption-key-file", "file with the key that encrypts backups") {
            $0.backups.keyFile = $1
        },
    ]
}
