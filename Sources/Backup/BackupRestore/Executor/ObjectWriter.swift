internal import BackupPlan
internal import Messages
internal import Primitives

enum RestorePass: Sendable, Equatable {
    /// Writes nothing. Changes are always validated, new objects only with `validatesAll`.
    case plan(validatesAll: Bool)
    case write
    /// Writes and validates nothing: a record that would write is a difference.
    case readBack
}

/// The way by which a backup's objects reach a cluster: its store, its server's history, or its API. It makes one pass
/// over them when the executor says so, and knows nothing of the other steps.
protocol ObjectWriter: AnyObject {
    /// The claims whose data is on its way after the last pass, or would be.
    var volumes: [KeelsonV1.RestoredVolume] { get }

    /// Compares each selected object with the present one, in the order of `RestoreOutline`.
    func run(_ pass: RestorePass, report: (RestoreRecord) -> Void) async throws
    /// The present values; nil for an object that does not exist. One that may not be read has no entry.
    func read(_ names: [ObjectName]) async throws -> [ObjectName: Bytes?]
}
