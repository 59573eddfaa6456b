package import Objects
internal import ResourceModel

/// A ManifestSet's rule for data. The set's rollback and the undo of a finding both follow it.
extension SyncV1alpha1.Revision {
    /// Why the earlier program must not start on the present data; nil if it may.
    /// - Parameter policy: the set's `spec.rollback`.
    package func dataObstacle(under policy: String) -> String? {
        guard policy != "Always" else { return nil }
        guard job.isEmpty else { return "\(job) has run" }
        guard !writer.isEmpty else { return nil }
        return writer.replacing(
            " on claim ", with: " has started and may have changed the data of claim ")
    }

    /// Takes back program and data together, while the revision is enforced and not Ready. It lacks the word `keelson`.
    package var restoreCommand: String? {
        backup.isEmpty ? nil : "restore --to " + backup.shellQuoted
    }
}
