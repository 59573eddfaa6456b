/// The flags of scheduled and continuous backups. The module `BackupService` acts on them.
package struct BackupSettings: Sendable, Equatable {
    /// A directory or `s3://BUCKET/PREFIX`; empty for no backups.
    package var location: String = ""
    /// Nil for an hour, unless there is a `schedule`.
    package var intervalNanoseconds: Int64?
    /// A cron expression.
    package var schedule: String = ""
    package var count: Int = 24
    package var ageNanosecondsMax: Int64?
    package var daily: Int = 0
    package var weekly: Int = 0
    package var monthly: Int = 0
    package var isContinuous: Bool = false
    package var segmentNanoseconds: Int64 = 1_000_000_000
    /// The disk space of the segments in a directory; nil for no limit.
    package var archiveBytesMax: Int?
    package var compresses: Bool = true
    package var keyFile: String = ""
    /// Whether a bucket may get files without a key.
    package var allowsPlainFiles: Bool = false

    package init() {}
}
