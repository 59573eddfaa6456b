internal import Planning
internal import ResourceModel

extension Plan {
    private static let hashAnnotation: String = "models.keelson.dev/spec-hash"

    /// Creates what is missing, and patches what was made from other settings. A Deployment keeps its
    /// replicas, and what else a user has changed stays until then.
    mutating func ensure(
        _ objects: [JSON], labels: JSON, ownedBy owner: Resource, in observed: Observed
    ) {
        for var object in objects {
            let replicas: JSON? = object["spec"]["replicas"]
            if replicas != nil { object["spec"]["replicas"] = nil }
            let hash: String = ChildNames.hash(object, collisions: 0)
            object["metadata"]["annotations"][Self.hashAnnotation] = .string(hash)
            object["metadata"]["namespace"] = .string(owner.namespace)
            for member in labels.objectValue?.members ?? [] {
                object["metadata"]["labels"][member.name] = member.value
            }
            if let present = observed.object(Resource(object).reference) {
                // That of an earlier owner with this name is about to be collected.
                guard present.controller?.uid == owner.uid,
                    present.annotation(Self.hashAnnotation) != hash
                else { continue }
                append(.patch(present.reference, object))
            } else {
                if replicas != nil { object["spec"]["replicas"] = replicas }
                object["metadata"]["ownerReferences"] = [owner.controllerReference]
                append(.create(object))
            }
        }
    }

    /// A plan's first action, since nothing after a refused write is done.
    mutating func tellOfRefusal(for owner: Resource, in observed: Observed, by planner: String) {
        guard let failure = observed.failures[owner.reference] else { return }
        emit(.warning, "WriteRefused", failure.message, about: owner, by: planner)
    }
}
