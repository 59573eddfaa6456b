internal import HTTPClient
internal import Primitives
internal import ResourceModel

/// A deliberate fault that the simulation of backups must find. The simulator plants it in the tools and the messages
/// of the product, so every build has them.
enum BackupFault: String, CaseIterable, Sendable {
    /// Pods go on writing during the last pass of a backup.
    case ignoresFreeze
    /// A backup holds the files of the one before.
    case reusesLastBackup
    /// An overwrite does not save what the pods wrote after its restore point.
    case skipsFinalBackup
    /// The location forgets which backup undoes a restore.
    case losesSafetyMarks
    /// A restore gives volumes their newest backup, whatever it was asked for.
    case restoresNewestData
    /// A deleted claim comes back from a backup, although its node has kept the directory.
    case ignoresKeptDirectory

    func altered(_ given: HTTPRequest) -> HTTPRequest {
        guard self == .restoresNewestData, given.address.hasSuffix("/history/restore"),
            var body = try? JSON(parsing: given.body ?? [])
        else { return given }
        body["backup"] = nil
        body["time"] = .string(
            Timestamp.text(seconds: Scheduler.shared.wallNanoseconds / 1_000_000_000))
        var request: HTTPRequest = given
        request.body = body.encoded
        return request
    }

    func altered(_ response: Bytes, to request: HTTPRequest) -> Bytes {
        guard request.address.hasSuffix("/order"), var task = try? JSON(parsing: response) else {
            return response
        }
        if self == .skipsFinalBackup { task["savesFirst"] = false }
        if self == .ignoresKeptDirectory { task["takesKept"] = false }
        return task.encoded
    }
}
