internal import ModelKinds
internal import ModelRouting
internal import Planning
internal import ResourceModel

/// One ControllerRevision for each revision, with the part of the spec and the runtime that made it, its
/// checks and its example request: what `keelson rollout history` lists and `undo` restores.
extension ModelRollout {
    private static let historyLimit: Int = 10

    mutating func recordHistory(of revision: ModelRevision) {
        let key: String = ModelDeploymentPlanner.outcomeAnnotation
        let entries: [Resource] = deployment.history(in: observed)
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
            for (name, value) in entry.name == revision.name ? verification : []
            where entry.annotation(name) != value {
                patch["metadata"]["annotations"][name] = value.map(JSON.string) ?? .null
            }
            if patch != .emptyObject { plan.append(.patch(entry.reference, patch)) }
        }
        for entry in entries.dropLast(Self.historyLimit)
        where entry.name != stable && entry.name != revision.name
            && entry.name != fallback?.revision
        {
            if let environment = environment(of: entry.name) {
                plan.append(.delete(environment.reference, uid: environment.uid, .background))
            }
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
        for (name, value) in verification { metadata["annotations"][name] = value.map(JSON.string) }
        var data: JSON = ["spec": revision.pinnedSpec]
        data["runtime"] = revision.runtimeRecord
        plan.append(
            .create([
                "apiVersion": "apps/v1", "kind": "ControllerRevision", "metadata": metadata,
                "revision": next, "data": data,
            ]))
    }

    /// As annotations, since they can change while the revision stays.
    private var verification: [(String, String?)] {
        let checks: JSON = deployment.json["spec"]["rollout"]["checks"] ?? []
        return [(ModelDeploymentPlanner.checksAnnotation, checks.encodedText)]
            + [ModelAPI.exampleAnnotation, ModelAPI.exampleChecksAnnotation].map {
                ($0, deployment.annotation($0))
            }
    }
}
