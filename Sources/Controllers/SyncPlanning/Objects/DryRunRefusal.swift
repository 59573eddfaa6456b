package import ResourceModel

/// What it means that the server refuses the dry run of one object, while the rest of its commit is
/// not applied yet.
package enum DryRunRefusal: Equatable, Sendable {
    case invalid
    /// The server could not decide.
    case unavailable
    /// The commit brings or changes the object's CRD, so the object is checked against that.
    case needsDefinition(MemberID)
    /// The commit brings the object's namespace, so the object is tried in another one.
    case needsNamespace
    /// Admission needs another object of the commit, so only the real write can tell.
    case needsReference

    private static let lookedUp: Set<String> = [
        "ServiceAccount", "PriorityClass.scheduling.k8s.io", "RuntimeClass.node.k8s.io",
        "Role.rbac.authorization.k8s.io", "ClusterRole.rbac.authorization.k8s.io",
    ]

    /// Whether the server refuses a change that it would accept in a new object.
    package static func concernsImmutableField(_ failure: APIFailure) -> Bool {
        ServerRefusal.immutableField.matches(failure)
    }

    /// - Parameter changed: the objects that the commit adds or changes.
    package init(_ failure: APIFailure, of object: DeclaredObject, changed: Set<MemberID>) {
        let definition = MemberID(MemberID.definitionKind, "", object.kind.groupResource)
        let message: String = failure.message
        if [409, 429, 503, 504].contains(failure.code) {
            self = .unavailable
        } else if changed.contains(definition), failure.code != 403,
            !ServerRefusal.denied.matches(failure)
        {
            self = .needsDefinition(definition)
        } else if failure.code == 404, failure.details?.kind == "namespaces" {
            self =
                changed.contains(MemberID("Namespace", "", object.id.namespace))
                ? .needsNamespace : .invalid
        } else if ServerRefusal.webhookUnreachable.matches(failure) {
            // The commit may be the one that repairs the webhook.
            self =
                changed.contains {
                    message.contains(".\($0.namespace).svc")
                        || $0.groupKind.contains("WebhookConfiguration.")
                } ? .needsReference : .unavailable
        } else if ServerRefusal.missingReference.matches(failure),
            changed.contains(where: {
                Self.lookedUp.contains($0.groupKind) && message.contains($0.name)
            })
        {
            self = .needsReference
        } else {
            self = .invalid
        }
    }
}
