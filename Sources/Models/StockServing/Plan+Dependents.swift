internal import Planning
internal import ResourceModel

extension Plan {
    private static let hashAnnotation: String = "models.keelson.dev/spec-hash"

    /// Creates what is missing, and patches what was made from other settings. A Deployment keeps its
    /// replicas, and what else a user has changed stays until then.
    mutating func ensure(
        _ objects: [JSON], labels: StringMap, ownedBy owner: Resource, in observed: Observed
    ) {
        // Of these kinds, only a Deployment has replicas.
        for var object in objects.map(Deployment.init) {
            let replicas: Int? = object.spec.replicas
            object.spec.replicas = nil
            let hash: String = ChildNames.hash(object.json, collisions: 0)
            object.metadata.annotations[Self.hashAnnotation] = hash
            object.metadata.namespace = owner.namespace
            for (key, value) in labels.entries { object.metadata.labels[key] = value }
            if let present = observed.object(object.reference) {
                // That of an earlier owner with this name is about to be collected.
                guard present.controller?.uid == owner.uid,
                    present.annotation(Self.hashAnnotation) != hash
                else { continue }
                append(.patch(present.reference, object.json))
            } else {
                object.spec.replicas = replicas
                object.metadata.ownerReferences = [.init(owner.controllerReference)]
                append(.create(object.json))
            }
        }
    }

    /// A plan's first action, since nothing after a refused write is done.
    mutating func tellOfRefusal(for owner: Resource, in observed: Observed, by planner: String) {
        guard let failure = observed.failures[owner.reference] else { return }
        emit(.warning, "WriteRefused", failure.message, about: owner, by: planner)
    }
}
