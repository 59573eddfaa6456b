internal import ModelKinds
package import Planning
package import ResourceModel

/// Serves a model: a Deployment for each revision (a version of the model on a version of its
/// runtime), one Service for all, and the share of requests that each gets. A new revision is
/// tried beside the stable one, and rolled back if it does not load, crashes or fails requests.
///
/// Shares are in the Service's annotation `keelson.dev/traffic`, as in `{"web-x":80,"web-y":20}`,
/// by the value of the pods' label `keelson.dev/traffic-group`.
package struct ModelDeploymentPlanner: SelectivePlanner {
    package static let name = "modeldeployment-controller"
    package static let reads: [GroupVersionKind] = [
        .modelDeployment, .model, .servingRuntime, .deployment, .service, .pod, .leaseResource,
        .controllerRevision, .clusterServingRuntime, AccountCredentials.accountKind,
        AccountCredentials.secretKind, APIKeySecret.kind, configMapKind, runtimeClassKind,
    ]
    package static let configMapKind = GroupVersionKind(group: "", version: "v1", kind: "ConfigMap")
    static let runtimeClassKind = GroupVersionKind(group: "node.k8s.io", version: "v1", kind: "RuntimeClass")
    /// On a ControllerRevision: the `spec.rollout.checks` that the revision had last.
    package static let checksAnnotation: String = "models.keelson.dev/checks"
    /// On a ModelDeployment, with `status.rollout.id` as the value: end that rollout now.
    package static let promoteAnnotation: String = "models.keelson.dev/promote"
    package static let abortAnnotation: String = "models.keelson.dev/abort"
    /// On a ControllerRevision: `Promoted` or `RolledBack`.
    package static let outcomeAnnotation: String = "models.keelson.dev/outcome"
    /// On a revision's Deployment and pods: the name of its Model.
    package static let modelAnnotation: String = ModelRevision.modelAnnotation
    /// The fields of the spec whose change makes a new revision.
    package static let revisionFields: [String] = [
        "model", "runtime", "resources", "env", "args", "nodeSelector", "tolerations",
        "serviceAccountName", "terminationGracePeriodSeconds", "restartedAt", "template", "example",
        "workers", "contract",
    ]

    private let settings: ServingSettings

    package init(_ settings: ServingSettings = ServingSettings()) { self.settings = settings }

    package func readsContent(of object: Resource) -> Bool {
        object.kind == Self.configMapKind
            ? object.controller?.kind == .modelDeployment : APIKeySecret(object) != nil || AccountCredentials.mayBe(in: object)
    }

    /// The model deployment itself, that to which an object belongs, or those that may use a
    /// model or a runtime.
    package func keys(affectedBy object: Resource, in observed: Observed) -> [ObjectReference] {
        let deployments = observed[.modelDeployment]
        switch object.kind {
        case .modelDeployment: return [object.reference]
        case .model:
            let name = ModelResolution.sharedName(of: object)
            return deployments.inNamespace(object.namespace).filter {
                $0.json.value(at: "spec.model.name").stringValue == name || object.isTerminating
            }.map(\.reference)
        case .servingRuntime: return deployments.inNamespace(object.namespace).map(\.reference)
        case .clusterServingRuntime: return deployments.all.map(\.reference)
        case APIKeySecret.kind where APIKeySecret(object) != nil:
            return deployments.inNamespace(object.namespace).map(\.reference)
        case AccountCredentials.accountKind, AccountCredentials.secretKind:
            return deployments.inNamespace(object.namespace)
                .filter { AccountCredentials.areUsed(by: $0.json) }.map(\.reference)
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
        if let refusal = observed.failures[reference], (400..<500).contains(refusal.code),
            let plan = Self.plan(toReport: refusal, on: object, at: now)
        {
            return plan
        }
        var rollout = ModelRollout(
            of: ModelDeployment(object.json), in: observed, at: now, settings: settings)
        rollout.step()
        return rollout.plan
    }

    /// The pods that a ModelDeployment would get among these runtimes, or why it would get none.
    package static func preview(_ deployment: JSON, in observed: Observed)
        -> (pod: JSON?, isBuiltIn: Bool, problem: String?)
    {
        do throws(ModelResolution.Failure) {
            let revision: ModelRevision = try .resolve(
                ModelDeployment(deployment), version: nil, existing: [:], in: observed, runsImages: true)
            return (revision.template["spec"], revision.runtimeRecord["builtIn"] == true, nil)
        } catch {
            return (nil, false, error.message)
        }
    }

    static let refusalCondition: String = "Reconciled"

    /// The status is a plan's last write, which a refused one keeps from ever being made.
    /// - Returns: nil if the status tells of it already.
    private static func plan(toReport refusal: APIFailure, on object: Resource, at now: WallTime)
        -> Plan?
    {
        var conditions: Conditions = Conditions(object)
        guard conditions[refusalCondition] == nil else { return nil }
        conditions.set(refusalCondition, "False", "WriteRefused", refusal.message, at: now)
        if !conditions.isTrue("Ready") {
            conditions.set("Ready", "False", "WriteRefused", refusal.message, at: now)
        }
        var status: JSON = object.json["status"] ?? .emptyObject
        status["conditions"] = conditions.json
        var plan: Plan = Plan()
        plan.updateStatus(of: object, to: status)
        plan.emit(.warning, "WriteRefused", refusal.message, about: object, by: name)
        return plan
    }
}
