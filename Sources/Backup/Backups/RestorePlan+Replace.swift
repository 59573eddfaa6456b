internal import Objects
internal import Primitives
internal import ResourceModel
internal import StoreModel

/// A store takes any change, but controllers and nodes do not act on that of an immutable field.
extension RestorePlan {
    private static let immutableFields: [String: String] = [
        "jobs.batch": "spec.template.spec", "deployments.apps": "spec.selector",
        "daemonsets.apps": "spec.selector", "pods": "spec.containers",
        "statefulsets.apps": "spec.selector", "replicasets.apps": "spec.selector",
    ]

    /// Not if the garbage collector would then delete data that the present object owns.
    func needsReplacing(_ name: ObjectName, _ saved: Bytes, over present: Bytes?) async throws
        -> Bool
    {
        // What is encrypted at rest is written as it is.
        guard let path = Self.immutableFields[name.kind], let present,
            let old = try? JSON(parsing: saved), let new = try? JSON(parsing: present),
            Resource(old).uid != Resource(new).uid, old.value(at: path) != new.value(at: path),
            Resource(new).finalizers.isEmpty
        else { return false }
        for kind in [ObjectName.claims, "secrets", "configmaps"] {
            let range: KeyRange = .prefix(
                ObjectName(kind: kind, namespace: name.namespace, name: "").key)
            let others: KeyValueList = try await client.range(
                RangeRequest(range), isSerializable: false
            ).answer.keyValues
            if others.contains(where: { $0.value.contains(Resource(new).uid.utf8) }) {
                return false
            }
        }
        return true
    }

    /// In two revisions, so that watches see a deletion.
    func performReplacement(_ step: RestoreStep) async throws -> Bool {
        let range: KeyRange = KeyRange(key: Bytes(step.name.key.utf8))
        let deletion: TransactionRequest = TransactionRequest(
            compares: [Compare(range, .equal, .mod(step.modRevision))],
            success: [.deleteRange(DeleteRangeRequest(range))])
        guard try await client.transaction(deletion).answer.succeeded else { return false }
        var creation: RestoreStep = step
        (creation.replaces, creation.modRevision) = (false, .zero)
        return try await perform(creation)
    }
}
