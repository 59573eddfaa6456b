package import ResourceModel

/// The refusals for which an API server has no reason of their own. Their texts are Kubernetes', and only this table reads them.
package enum ServerRefusal: Sendable {
    /// The server refuses a change that it would accept in a new object.
    case immutableField
    /// By a webhook or a policy.
    case denied
    case webhookUnreachable
    /// A Service's address or node port is taken.
    case alreadyAllocated
    /// Admission needs an object that does not exist.
    case missingReference
    case accountForbidden
    /// Released servers and recorders answer so when no backups are configured.
    case noBackups

    package func matches(_ failure: APIFailure) -> Bool {
        let (codes, phrases): ([Int], [String]) =
            switch self {
            case .immutableField:
                (
                    [422],
                    [
                        "immutable", "updates to statefulset spec", "cannot change roleRef",
                        "may not change", "updates to parameters are forbidden",
                        "may not be changed",
                    ]
                )
            case .denied: ([], ["denied"])
            case .webhookUnreachable: ([], ["failed calling webhook"])
            case .alreadyAllocated: ([], ["already allocated"])
            case .missingReference: ([403, 404], [" found"])
            case .accountForbidden: ([], ["system:serviceaccount:"])
            case .noBackups: ([], ["takes no backups"])
            }
        return (codes.isEmpty || codes.contains(failure.code))
            && phrases.contains { failure.message.contains($0) }
    }
}
