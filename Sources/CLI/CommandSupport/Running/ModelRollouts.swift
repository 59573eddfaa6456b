internal import ClusterAccess
internal import HostSystem
internal import ModelKinds
internal import ModelPlanning
internal import Objects
internal import Planning
internal import Printing
internal import ResourceModel

/// What `keelson rollout` does for a ModelDeployment.
package enum ModelRollouts {
    package static let kind: String = "ModelDeployment"

    /// The replicas of all its revisions, those of the latest first; at least one.
    static func pods(of object: JSON, _ place: ObjectPlace, _ session: Session) throws -> [JSON] {
        let deployment = ModelsV1alpha1.ModelDeployment(object)
        func rank(_ pod: JSON) -> (Int, String) {
            let revision: String? = Resource(pod).labels[ModelAPI.revisionLabel].stringValue
            return (revision == deployment.status.latestCreatedRevision ? 0 : 1, pod.objectName)
        }
        let pods: [JSON] = try session.list(
            session.directory.kind(named: "pods"), namespace: place.namespace,
            labels: "\(ModelAPI.revisionLabel),models.keelson.dev/deployment=\(place.name)"
        ).items
        guard !pods.isEmpty else { throw CommandFailure("\(place.printed) has no pods") }
        return pods.sorted { rank($0) < rank($1) }
    }

    /// The ControllerRevisions, oldest first.
    private static func history(
        of object: ModelsV1alpha1.ModelDeployment, _ place: ObjectPlace, _ session: Session
    ) throws
        -> [ControllerRevision]
    {
        try session.list(
            try session.directory.kind(named: "controllerrevisions.apps"),
            namespace: place.namespace,
            labels: "\(GatewayContract.deploymentLabel)=\(place.name)"
        ).items.map(ControllerRevision.init).filter { $0.controller?.uid == object.uid }
            .sorted { $0.revision < $1.revision }
    }

    package static func showHistory(_ place: ObjectPlace, revision: Int, _ session: Session) throws
    {
        let object = try ModelsV1alpha1.ModelDeployment(session.get(place))
        let entries: [ControllerRevision] = try history(of: object, place, session).filter {
            revision == 0 || $0.revision == revision
        }
        guard revision == 0 || !entries.isEmpty else {
            throw CommandFailure("unable to find the specified revision")
        }
        let traffic: [ModelsV1alpha1.TrafficTarget] = object.status.traffic
        let rows: [[String]] = entries.map { entry in
            let model: ModelsV1alpha1.ModelDeploymentModel = entry.model.spec.model
            let source: String =
                model[optional: \.name]
                ?? ModelVolume(uri: model.uri).shortURI
            let share: ModelsV1alpha1.TrafficTarget? = traffic.first {
                $0.revisionName == entry.name
            }
            return [
                "\(entry.revision)", entry.name,
                source + (model[optional: \.version].map { ":" + $0 } ?? ""),
                "\(share?.percent ?? 0)%",
                entry.annotation(ModelDeploymentPlanner.outcomeAnnotation) ?? "<none>",
                entry.annotation("kubernetes.io/change-cause") ?? "<none>",
            ]
        }
        let names: [String] = ["REVISION", "NAME", "MODEL", "TRAFFIC", "OUTCOME", "CHANGE-CAUSE"]
        Standard.say([place.printed] + PrintedTable(names: names, rows: rows).lines)
    }

    /// During or after a failed rollout this goes back to the stable revision, otherwise to the
    /// one that was promoted before it.
    package static func undo(
        _ place: ObjectPlace, to number: Int, _ change: ChangeOptions, _ session: Session
    ) throws {
        let object = try ModelsV1alpha1.ModelDeployment(session.get(place))
        let entries: [ControllerRevision] = try history(of: object, place, session)
        let status: ModelsV1alpha1.ModelDeploymentStatus = object.status
        let stable: String = status.latestReadyRevision
        let isSettled: Bool =
            stable == status.latestCreatedRevision
            && status.modelStatus.transitionStatus != "InvalidSpec"
        let wanted: ControllerRevision? = entries.last { entry in
            guard number == 0 else { return entry.revision == number }
            guard isSettled else { return entry.name == stable }
            return entry.name != stable
                && entry.annotation(ModelDeploymentPlanner.outcomeAnnotation)
                    == "Promoted"
        }
        guard let wanted else {
            throw CommandFailure(
                number == 0
                    ? "no earlier revision of \(place.printed) has served"
                    : "unable to find specified revision \(number) in history")
        }
        let model: ModelsV1alpha1.ModelDeploymentModel = wanted.model.spec.model
        if let name = model[optional: \.name],
            !(try ModelObjects.versions(of: name, in: place.namespace, session)).contains(where: {
                $0.spec.version == model.version
            })
        {
            throw CommandFailure(
                "revision \(wanted.name) needs version \(model.version) of model \(name), "
                    + "which has been deleted: restore its Model, or serve its file again")
        }
        var spec: ModelsV1alpha1.ModelDeploymentSpec = object.spec
        for field in ModelDeploymentPlanner.revisionFields {
            spec.json[field] = wanted.model.spec.json[field]
        }
        spec.canaryTrafficPercent = nil
        // An earlier release has recorded neither runtimes nor checks.
        if wanted.model.runtime != nil {
            let latest: String = status.latestCreatedRevision
            // After a rollback, the revision that was undone still stands for the stored runtime.
            let undone: String = spec.rollback.to == latest ? spec.rollback.from : latest
            spec.rollback = .absent
            if !undone.isEmpty {
                spec.rollback.to = wanted.name
                spec.rollback.from = undone
            }
        }
        var annotations: StringMap =
            object.metadata.annotations.isAbsent ? [:] : object.metadata.annotations
        if let text = wanted.annotation(ModelDeploymentPlanner.checksAnnotation) {
            let checks: [JSON] = try JSON(parsing: text).arrayValue ?? []
            spec.rollout[optional: \.checks] =
                checks.isEmpty || spec.rollout.strategy == "Recreate"
                ? nil : checks.map { .init($0) }
            for key in [ModelAPI.exampleAnnotation, ModelAPI.exampleChecksAnnotation] {
                annotations[key] = wanted.metadata.annotations[key]
            }
        }
        let steps: JSON = [
            [
                "op": "test", "path": "/metadata/generation",
                "value": .integer(object.generation),
            ],
            ["op": "replace", "path": "/spec", "value": spec.json],
            ["op": "add", "path": "/metadata/annotations", "value": annotations.json],
        ]
        let outcome: JSON = try change.patch(place, steps, type: .json, verb: "rollout", session)
        try change.say("rolled back", place, outcome, session)
    }

    package static func restart(_ place: ObjectPlace, _ change: ChangeOptions, _ session: Session)
        throws
    {
        var time: String { Timestamp.text(seconds: Standard.nowSeconds) }
        if try ModelsV1alpha1.ModelDeployment(session.get(place)).spec.restartedAt == time {
            Standard.pause(.seconds(1))
        }
        let outcome: JSON = try change.patch(
            place, ModelsV1alpha1.ModelDeployment.patch { $0.spec.restartedAt = time },
            type: .merge, verb: "rollout", session)
        try change.say("restarted", place, outcome, session)
    }

    /// Ends the rollout that is under way, by an annotation that names it.
    package static func end(
        _ place: ObjectPlace, promotes: Bool, _ change: ChangeOptions, _ session: Session
    ) throws {
        guard place.kind.kind == kind else {
            throw CommandFailure(
                "\(place.printed): only a modeldeployment can be promoted or aborted")
        }
        // A rollout that was asked for a moment ago has no ID yet.
        var found: JSON?
        _ = try Waiting(session, timeout: .seconds(30)).follow(place) { object in
            found = object
            guard let object else { return true }
            let status: ModelsV1alpha1.ModelDeploymentStatus = ModelsV1alpha1.ModelDeployment(
                object
            ).status
            return status.observedGeneration >= Resource(object).generation
                && (status.rollout.isAbsent || !status.rollout.id.isEmpty)
        }
        let object = try ModelsV1alpha1.ModelDeployment(found ?? session.get(place))
        let rollout: ModelsV1alpha1.ModelRolloutStatus = object.status.rollout
        guard let id = rollout[optional: \.id] else {
            throw CommandFailure("\(place.printed) has no rollout under way")
        }
        guard rollout.phase != "RolledBack" else {
            throw CommandFailure(
                "\(place.printed) was rolled back; 'keelson rollout restart' tries again")
        }
        let key: String =
            promotes
            ? ModelDeploymentPlanner.promoteAnnotation : ModelDeploymentPlanner.abortAnnotation
        var patch: JSON = Resource.annotationPatch([key: id])
        if promotes, object.spec.canaryTrafficPercent != nil {
            patch["spec"] = ["canaryTrafficPercent": .null, "model": ["stableVersion": .null]]
        }
        let outcome: JSON = try change.patch(place, patch, type: .merge, verb: "rollout", session)
        try change.say(promotes ? "promoted" : "aborted", place, outcome, session)
    }
}
