internal import ModelKinds
internal import ModelRouting
internal import Planning
internal import ResourceModel

/// One ControllerRevision for each revision, with the part of the spec and the runtime that made it, its
/// checks and its example request: what `keelson rollout history` lists and `undo` restores.
extension ModelRollout {
    private static let historyLimit: Int = 10

    /// A restore through an API creates the history without owners, for its controller to adopt.
    /// - Returns: whether there was something to adopt, after which the deployment is planned again.
    mutating func adoptHistory() -> Bool {
        let orphans: [Resource] = observed[.controllerRevision].inNamespace(deployment.namespace)
            .filter { $0.labels[ModelRevision.deploymentLabel].stringValue == deployment.name }
            .flatMap { [observed[ModelDeploymentPlanner.configMapKind][$0.key], $0] }
            .compactMap { $0 }.filter { $0.owners.isEmpty && !$0.isTerminating }
        let owner = MetaV1.OwnerReference(deployment.controllerReference)
        for orphan in orphans {
            let patch: JSON = Resource.patch {
                $0.metadata.resourceVersion = orphan.resourceVersion
                $0.metadata.ownerReferences = [owner]
            }
            plan.append(.patch(orphan.reference, patch))
        }
        return !orphans.isEmpty
    }

    mutating func recordHistory(of revision: ModelRevision) {
        let key: String = ModelDeploymentPlanner.outcomeAnnotation
        let entries: [ControllerRevision] = deployment.history(in: observed)
        let next: Int = min(entries.last?.revision ?? 0, Int.max - 1) + 1
        for entry in entries {
            var patch: ControllerRevision = .absent
            // A revision that has served stays as an undo needs it, unless it fails on its return.
            let isKept: Bool = entry.annotation(key) == "Promoted" && entry.name != stable
            let hasFailed: Bool =
                entry.name == revision.name && isBlocked && !(isKept && isRefusedAsUnfit)
            let outcome: String? =
                entry.name == stable ? "Promoted" : hasFailed ? "RolledBack" : nil
            if let outcome, entry.annotation(key) != outcome {
                patch.metadata.annotations[key] = outcome
            }
            if let version = revisions[entry.name]?.resource.annotation(Self.downloadAnnotation),
                entry.annotation(Self.downloadAnnotation) != version
            {
                patch.metadata.annotations[Self.downloadAnnotation] = version
            }
            if entry.name == revision.name, entry.name != entries.last?.name {
                patch.revision = next
            }
            for (name, value) in entry.name == revision.name && !isKept ? verification : []
            where entry.annotation(name) != value {
                patch.metadata.annotations.json[name] = value.map(JSON.string) ?? .null
            }
            if !patch.isAbsent { plan.append(.patch(entry.reference, patch.json)) }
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
        var entry = ControllerRevision.with { $0.metadata = childMetadata(revision.name) }
        let cause: String = "kubernetes.io/change-cause"
        entry.metadata.annotations[cause] = deployment.annotation(cause)
        for (name, value) in verification { entry.metadata.annotations[name] = value }
        entry.revision = next
        entry.data =
            ServingV1.RevisionData(
                spec: .init(revision.pinnedSpec), runtime: revision.runtimeRecord.map { .init($0) }
            ).json
        plan.append(.create(entry.json))
    }

    /// Whether the target was refused for how it differs from the stable revision, before it had any traffic.
    private var isRefusedAsUnfit: Bool {
        lastFailure.reason == Self.comparisonReason
            || lastFailure.exitCode == PythonServer.refusedCode
            || (hasChecks && progress?.step == 0)
    }

    /// As annotations, since they can change while the revision stays.
    private var verification: [(String, String?)] {
        let checks: JSON = .array(deployment.spec.rollout.checks.map(\.json))
        return [(ModelDeploymentPlanner.checksAnnotation, checks.encodedText)]
            + [ModelAPI.exampleAnnotation, ModelAPI.exampleChecksAnnotation].map {
                ($0, deployment.annotation($0))
            }
    }
}
