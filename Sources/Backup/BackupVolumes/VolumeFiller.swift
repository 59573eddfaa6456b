package import BackupPlan
package import Messages
package import ResourceModel

/// Brings the data of claims that are restored through an API.
package protocol VolumeFiller: AnyObject {
    /// The claims whose data is on its way, or would be.
    var volumes: [KeelsonV1.RestoredVolume] { get }

    /// Chooses a claim's backup, and says so in its record.
    /// - Parameters:
    ///   - present: nil for a claim that will be created.
    ///   - isRetained: the new claim is bound to its old volume, which may or may not have its data.
    ///   - isWriting: the claim is written next.
    /// - Returns: annotations for a new claim.
    func plan(
        _ record: inout RestoreRecord, saved: JSON, present: JSON?, isRetained: Bool,
        isWriting: Bool
    )
        async throws -> [String: String]

    /// Called when these claims exist, and before any workload is written.
    /// - Parameter held: workloads that stay stopped, because their present pod template is about to be replaced.
    /// - Returns: the errors.
    func fill(_ claims: [ObjectName], holding held: Set<ObjectName>) async -> [ObjectName: String]
}
