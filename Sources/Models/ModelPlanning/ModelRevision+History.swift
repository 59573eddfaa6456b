internal import ModelKinds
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
        var json: JSON = given.json
        // The expected answers are those of the spec's own version.
        if version != nil { json["spec"]["example"] = nil }
        let deployment = ModelDeployment(json)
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
        let history: [Resource] = deployment.history(in: observed)
        let (runtime, rollback): (JSON?, JSON?) = (fresh.runtimeRecord, json["spec"]["rollback"])
        // A stored runtime that has been edited since the rollback ends it.
        let undone: Resource? = history.first { $0.name == rollback["from"].stringValue }
        let before: JSON? = undone?.json["data"]["runtime"]
        let holds: Bool =
            undone != nil && (before["metadata"] != runtime["metadata"] || before == runtime)
        let held: [Resource] = history.filter { holds && $0.name == rollback["to"].stringValue }
        for entry in held + history.reversed() where fresh.hasSpec(of: entry) {
            if let recorded = entry.json["data"]["runtime"] {
                let areBuiltIn: Bool =
                    recorded["builtIn"] == true && runtime["builtIn"] == true
                    && recorded["metadata"] == runtime["metadata"]
                guard areBuiltIn || held.first?.name == entry.name,
                    recorded["runsImages"] == runtime["runsImages"]
                else { continue }
                let earlier: ModelRevision = recorded == runtime ? fresh : try make(on: recorded)
                if earlier.name == entry.name { return earlier }
            } else if runtime["builtIn"] == true, let running = existing[entry.name],
                fresh.hasModel(of: running["spec"]["template"])
            {
                fresh.adopt(running)
                break
            }
        }
        return fresh
    }

    /// Naming the runtime that the format selects anyway makes no new revision.
    private func hasSpec(of entry: Resource) -> Bool {
        ModelDeploymentPlanner.revisionFields.allSatisfy {
            $0 == "runtime" || entry.json["data"]["spec"][$0] == pinnedSpec[$0]
        }
    }

    private func hasModel(of other: JSON?) -> Bool {
        let server: JSON? = other["spec"]["containers"][0]
        return BuiltInRuntimes.isUnrecorded(server)
            && (server["image"] == "host") == (template["spec"]["containers"][0]["image"] == "host")
            && [Self.uriAnnotation, Self.sha256Annotation, Self.modelAnnotation].allSatisfy {
                other["metadata"]["annotations"][$0] == template["metadata"]["annotations"][$0]
            }
    }
}

extension ModelDeployment {
    /// Its ControllerRevisions, oldest first. A restore gives them their owner a moment after it has created that.
    func history(in observed: Observed) -> [Resource] {
        let selector = LabelSelector([.init(ModelRevision.deploymentLabel, .equals, [name])])
        return observed[.controllerRevision].matching(selector, in: namespace)
            .filter { !$0.isTerminating && $0.controller?.uid ?? uid == uid }
            .sorted {
                ($0.integer("revision") ?? 0, $0.name) < ($1.integer("revision") ?? 0, $1.name)
            }
    }

    /// The names of the Models of the revisions that get requests, or that a rollback would start.
    func modelsInUse(in observed: Observed) -> [String] {
        let status: JSON? = json["status"]
        let serving: [JSON?] = (status["traffic"].arrayValue ?? [])
            .filter { latestReadyRevision != nil && $0["percent"] != 0 }.map { $0["revisionName"] }
        return Set(
            (serving + [status["latestReadyRevision"], status["fallback"]["revision"]])
                .compactMap { observed[.deployment][ObjectKey(namespace, $0.stringValue ?? "")] }
                .compactMap { $0.annotation(ModelRevision.modelAnnotation) }
        ).sorted()
    }
}
