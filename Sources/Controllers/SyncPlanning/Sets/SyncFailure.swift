/// Why a set cannot follow its source. It becomes a problem in the set's status.
package struct SyncFailure: Error, Equatable, Sendable, CustomStringConvertible {
    package enum Reason: String, Sendable {
        case sourceUnavailable = "SourceUnavailable"
        case directoriesDiffer = "DirectoriesDiffer"
        case notValidated = "NotValidated"
        case dependencyNotReady = "DependencyNotReady"
        case invalidSpec = "InvalidSpec"
        case invalid = "Invalid"
        case rolledBack = "RolledBack"
        case failed = "Failed"
        case conflict = "Conflict"
        case contested = "Contested"
        case writeFailed = "WriteFailed"
        case drifted = "Drifted"
        case unhealthy = "Unhealthy"
        case suspended = "Suspended"
        case backupFailed = "BackupFailed"

        /// Whether only the next look at the source can end it.
        package var concernsSource: Bool {
            [.sourceUnavailable, .directoriesDiffer, .notValidated, .dependencyNotReady].contains(
                self)
        }
    }

    package let reason: Reason
    package let description: String
    /// The objects that an invalid commit cannot change while they exist.
    package var immutable: Set<MemberID> = []
    /// How long the source has asked to be left alone.
    package var retryAfterSeconds: Int?
    /// Those of the program that has failed.
    package var programErrors: Set<ProgramError> = []

    package init(_ reason: Reason, _ message: String) {
        self.reason = reason
        description = String(message.unicodeScalars.prefix(2_000))
    }

    /// The commit itself is wrong.
    package static func invalid(_ message: String) -> SyncFailure { SyncFailure(.invalid, message) }
}
