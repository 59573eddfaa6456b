internal import ModelRouting
internal import Planning
internal import ResourceModel

/// One ControllerRevision for each revision, with the part of the spec that made it: what
/// `keelson rollout history` lists and `undo` restores.
extension ModelRollout {
    private static let historyLimit: Int = 10

    mutating func recordHistory(of revision: ModelRevision) {
        let key: String = ModelDeploymentPlanner.outcomeAnnotation
        let entries: [Resource] = observed[.controllerRevision].owned(by: deployment.uid)
            .filter { !$0.isTerminating }
            .sorted {
                ($0.integer("revision") ?? 0, $0.name) < ($1.integer("revision") ?? 0, $1.name)
            }
        let next: JSON = JSON(count: min(entries.last?.integer("revision") ?? 0, Int.max - 1) + 1)
        for entry in entries {
            var patch: JSON = .emptyObject
            let outcome: String? =
                entry.name == stable
                ? "Promoted" : entry.name == revision.name && isBlocked ? "RolledBack" : nil
            if let outcome, entry.annotation(key) != outcome {
                patch["metadata"]["annotations"][key] = .string(outcome)
            }
            if entry.name == revision.name, entry.name != entries.last?.name {
                patch["revision"] = next
            }
            if patch != .emptyObject { plan.append(.patch(entry.reference, patch)) }
        }
        for entry in entries.dropLast(Self.historyLimit)
        where entry.name != stable && entry.name != revision.name {
            plan.append(.delete(entry.reference, uid: entry.uid, .background))
        }
        guard observed[.controllerRevision][ObjectKey(deployment.namespace, revision.name)] == nil
        else { return }
        var metadata: JSON = [
            "name": .string(revision.name), "namespace": .string(deployment.namespace),
            "labels": [ModelRevision.deploymentLabel: .string(deployment.name)],
            "ownerReferences": [deployment.controllerReference],
        ]
        let cause: String = "kubernetes.io/change-cause"
        metadata["annotations"][cause] = deployment.metadata["annotations"][cause]
        plan.append(
            .create([
                "apiVersion": "apps/v1", "kind": "ControllerRevision", "metadata": metadata,
                "revision": next, "data": ["spec": revision.pinnedSpec],
            ]))
    }
}
