package import ModelKinds
internal import Planning
internal import ResourceModel

extension ModelRevision {
    /// The revision that a spec asks for. One of the history keeps the runtime that it was made with if that
    /// is built in, so that an upgrade rolls out nothing, or if `rollout undo` has returned to it.
    /// - Parameter version: a version to take instead of the one that the spec selects.
    static func resolve(
        _ given: ModelDeployment, version: String?, existing: [String: JSON], in observed: Observed,
        runsImages: Bool
    ) throws(ModelResolution.Failure) -> ModelRevision {
        var view = ModelsV1alpha1.ModelDeployment(given.json)
        // The expected answers are those of the spec's own version.
        if version != nil { view.spec.example = .absent }
        let deployment = ModelDeployment(view.json)
        func make(on runtime: JSON?) throws(ModelResolution.Failure) -> ModelRevision {
            let resolution = try ModelResolution(
                deployment, version: version, in: observed, runsImages: runsImages,
                runtimeRecord: runtime)
            try checkSize(of: deployment, resolution)
            var revision = ModelRevision(of: deployment, resolution, existing: existing)
            revision.chooseRuntimeClass(in: observed)
            return revision
        }
        var fresh: ModelRevision = try make(on: nil)
        let history: [ControllerRevision] = deployment.history(in: observed)
        let runtime = ServingV1.RuntimeRecord(fresh.runtimeRecord ?? .null)
        let rollback: ModelsV1alpha1.ModelRollback = deployment.spec.rollback
        // A stored runtime that has been edited since the rollback ends it.
        let undone: ControllerRevision? = history.first { $0.name == rollback.from }
        let before: ServingV1.RuntimeRecord = undone?.model.runtime ?? .absent
        let holds: Bool =
            undone != nil && (before.metadata != runtime.metadata || before == runtime)
        let held: [ControllerRevision] = history.filter { holds && $0.name == rollback.to }
        for entry in held + history.reversed() where fresh.hasSpec(of: entry) {
            if let recorded = entry.model.runtime {
                let areBuiltIn: Bool =
                    recorded.builtIn && runtime.builtIn
                    && recorded.metadata == runtime.metadata
                guard areBuiltIn || held.first?.name == entry.name,
                    recorded.runsImages == runtime.runsImages
                else { continue }
                let earlier: ModelRevision =
                    recorded == runtime ? fresh : try make(on: recorded.json)
                if earlier.name == entry.name { return earlier }
            } else if runtime.builtIn, let running = existing[entry.name],
                fresh.hasModel(of: Deployment(running).spec.template)
            {
                fresh.adopt(running)
                break
            }
        }
        return fresh
    }

    /// Naming the runtime that the format selects anyway makes no new revision.
    private func hasSpec(of entry: ControllerRevision) -> Bool {
        ModelDeploymentPlanner.revisionFields.allSatisfy {
            $0 == "runtime" || entry.model.spec.json[$0] == pinnedSpec[$0]
        }
    }

    private func hasModel(of other: CoreV1.PodTemplateSpec) -> Bool {
        let template = CoreV1.PodTemplateSpec(template)
        return BuiltInRuntimes.isUnrecorded(other.server)
            && (other.server.image == "host") == (template.server.image == "host")
            && [
                Self.uriAnnotation, Self.sha256Annotation, Self.modelAnnotation,
                Self.definitionAnnotation,
            ].allSatisfy {
                other.metadata.annotations[$0] == template.metadata.annotations[$0]
            }
    }
}

extension ControllerRevision {
    /// What a ModelDeployment's revision was made from.
    package var model: ServingV1.RevisionData { ServingV1.RevisionData(data ?? .null) }
}

extension ModelDeployment {
    var spec: ModelsV1alpha1.ModelDeploymentSpec { ModelsV1alpha1.ModelDeployment(json).spec }
    var status: ModelsV1alpha1.ModelDeploymentStatus { ModelsV1alpha1.ModelDeployment(json).status }

    /// Its ControllerRevisions, oldest first. A restore gives them their owner a moment after it has created that.
    func history(in observed: Observed) -> [ControllerRevision] {
        let selector = LabelSelector([.init(ModelRevision.deploymentLabel, .equals, [name])])
        return observed[.controllerRevision].matching(selector, in: namespace)
            .filter { !$0.isTerminating && $0.controller?.uid ?? uid == uid }
            .map { ControllerRevision($0.json) }.sorted {
                ($0.revision, $0.name) < ($1.revision, $1.name)
            }
    }

    /// The names of the Models of the revisions that get requests, or that a rollback would start.
    func modelsInUse(in observed: Observed) -> [String] {
        let serving: [String] = status.traffic
            .filter { latestReadyRevision != nil && $0.percent != 0 }.map { $0.revisionName }
        return Set(
            (serving + [status.latestReadyRevision, status.fallback.revision])
                .compactMap { observed[.deployment][ObjectKey(namespace, $0)] }
                .compactMap { $0.annotation(ModelRevision.modelAnnotation) }
        ).sorted()
    }
}
