internal import BackupCatalog
internal import Messages

/// One backup, whether scheduled, named or before a commit: the volumes, then the objects, then the record. It is a value that the schedule
/// keeps between its steps, and that a command sends again with each request, so any server takes the next step. Pure.
struct BackupRun {
    enum Step: Equatable {
        /// Have every volume backed up.
        case askVolumes
        /// These are still being saved.
        case wait([String])
        /// Take the snapshot, and write its record and name.
        case save
        /// Save nothing, because the data of these claims is missing.
        case fail([String])
    }

    var purpose: BackupRecord.Purpose
    var name: (text: String, keepSeconds: Int64)?
    /// False if the objects are needed at once, or the caller has had the volumes backed up.
    var savesVolumes: Bool
    /// The only claims that it backs up, as `NAMESPACE/NAME`; nil for all. Such a run waits for no model or image,
    /// and fails unless it has the data of each of these claims.
    var claims: Set<String>?
    /// When it asked for the volumes. Only their backups from then on are part of it.
    var sinceMilliseconds: Int64?
    /// After so long the objects are saved without the volumes that are late, and the backup is partial.
    var volumeWaitMilliseconds: Int64 = .max
    /// The same for models and images, which servers and nodes send by themselves.
    var fileWaitMilliseconds: Int64 = 600_000

    /// - Parameter contents: what the backup would hold now.
    func next(nowMilliseconds now: Int64, contents: () throws -> BackupRecord?) rethrows -> Step {
        guard savesVolumes else { return .save }
        guard let since = sinceMilliseconds else { return .askVolumes }
        guard let record = try contents() else { return .save }
        // After the clock was set back, the end of the wait could be hours away.
        let waited: Int64 = abs(now - since)
        let failures: [String] = record.claims.filter {
            claims?.contains("\($0.namespace)/\($0.name)") == true && $0.backup == nil
                && !$0.isPending
        }.map { "claim \($0.namespace)/\($0.name): \($0.missing ?? "")" }
        guard failures.isEmpty else { return .fail(failures) }
        let awaitsFiles: Bool = claims == nil && waited < fileWaitMilliseconds
        let pending: [String] =
            record.claims.filter { $0.isPending && waited < volumeWaitMilliseconds }.map {
                "claim \($0.namespace)/\($0.name)"
            } + record.files.filter { $0.isPending && awaitsFiles }.map(\.name)
        return pending.isEmpty ? .save : .wait(pending)
    }
}
