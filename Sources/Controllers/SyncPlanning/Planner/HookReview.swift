package import Objects
internal import ResourceModel

/// Asks for a look at the Secrets and ConfigMaps that hooks have left in the cluster. No watch shows them.
package struct HookReview: Sendable {
    package let objects: [DeclaredObject]
    /// The enforced revision, if later ones were rolled back.
    let rolledBackTo: Int?
    /// Whether that rollback is about to be written.
    let isWriting: Bool

    /// A rollback takes back what the hooks of the failed commit have written or deleted, unless another client has written since.
    /// - Parameter token: the `StepTask.token` of the run that has written the object.
    package func takesBack(_ live: Resource?, token: String?) -> Bool {
        guard let rolledBackTo else { return false }
        guard let live else { return isWriting }
        let revision: Int? = token?.split(separator: "-").dropLast().last.flatMap { Int($0) }
        return revision ?? 0 > rolledBackTo
            && live.metadata.managedFields.allSatisfy { $0.manager == Inventory.manager }
    }
}
