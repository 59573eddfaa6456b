package import Planning
package import ResourceModel

/// Serves a model: a Deployment for each revision (a version of the model on a version of its
/// runtime), one Service for all, and the share of requests that each gets. A new revision is
/// tried beside the stable one, and rolled back if it does not load, crashes or fails requests.
///
/// Shares are in the Service's annotation `keelson.dev/traffic`, as in `{"web-x":80,"web-y":20}`,
/// by the value of the pods' label `keelson.dev/traffic-group`.
package struct ModelDeploymentPlanner: Planner {
    package static let name = "modeldeployment-controller"
    package static let reads: [GroupVersionKind] = [
        .modelDeployment, .model, .servingRuntime, .deployment, .service, .pod, .leaseResource,
        .controllerRevision,
    ]
    /// On a ModelDeployment, with `status.rollout.id` as the value: end that rollout now.
    package static let promoteAnnotation: String = "models.keelson.dev/promote"
    package static let abortAnnotation: String = "models.keelson.dev/abort"
    /// On a ControllerRevision: `Promoted` or `RolledBack`.
    package static let outcomeAnnotation: String = "models.keelson.dev/outcome"
    /// The fields of the spec whose change makes a new revision.
    package static let revisionFields: [String] = [
        "model", "runtime", "resources", "env", "args", "nodeSelector", "tolerations",
        "serviceAccountName", "terminationGracePeriodSeconds", "restartedAt",
    ]

    package init() {}

    /// The model deployment itself, that to which an object belongs, or those that may use a
    /// model or a runtime.
    package func keys(affectedBy object: Resource, in observed: Observed) -> [ObjectReference] {
        let deployments = observed[.modelDeployment]
        switch object.kind {
        case .modelDeployment: return [object.reference]
        case .model:
            let name = ModelResolution.sharedName(of: object)
            return deployments.inNamespace(object.namespace).filter {
                $0.json.value(at: "spec.model.name").stringValue == name
            }.map(\.reference)
        case .servingRuntime: return deployments.inNamespace(object.namespace).map(\.reference)
        case .pod:
            guard let name = object.labels[ModelRevision.deploymentLabel].stringValue else {
                return []
            }
            let reference = ObjectReference(.modelDeployment, object.namespace, name)
            return observed.object(reference).map { [$0.reference] } ?? []
        default: return deployments.owners(of: object, kind: .modelDeployment)
        }
    }

    /// One step towards the model that is asked for.
    package func plan(
        _ reference: ObjectReference, in observed: Observed, at now: WallTime
    ) -> Plan {
        guard let object = observed.object(reference), !object.isTerminating else { return Plan() }
        var rollout = ModelRollout(of: ModelDeployment(object.json), in: observed, at: now)
        rollout.step()
        return rollout.plan
    }
}
