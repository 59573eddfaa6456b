internal import Planning
internal import ResourceModel

extension ModelRollout {
    /// The first release stored a runtime's name as the image of a runtime that has none. Only `image: host`
    /// runs as a process, so such a revision gets that, and its Deployment replaces the pods.
    /// - Returns: whether a Deployment is being changed, after which the deployment is planned again.
    mutating func migrateHostImages() -> Bool {
        guard case .success(let revision) = target, let stored = revisions[revision.name]?.resource
        else {
            return false
        }
        let runtime: String? = revision.runtimeRecord["metadata"]["name"].stringValue
        let wanted: [Container] = CoreV1.PodTemplateSpec(revision.template).spec.containers
        var containers: [Container] = stored.spec.template.spec.containers
        for index in containers.indices where containers[index].image == runtime {
            if wanted.contains(where: { $0.name == containers[index].name && $0.image == "host" }) {
                containers[index].image = "host"
            }
        }
        guard containers.map(\.image) != stored.spec.template.spec.containers.map(\.image) else {
            return false
        }
        let patch: JSON = [
            "metadata": ["resourceVersion": .string(stored.resourceVersion)],
            "spec": ["template": ["spec": ["containers": .array(containers.map(\.json))]]],
        ]
        plan.append(.patch(stored.reference, patch))
        return true
    }
}
