internal import ModelKinds
internal import ModelPlanning
package import Planning
package import ResourceModel

/// Runs an InferenceService as the ModelDeployments `NAME-predictor` and `NAME-transformer`, and
/// reports on them in KServe's terms.
package struct InferenceServicePlanner: Planner {
    package static let name: String = "inferenceservice-controller"
    package static let reads: [GroupVersionKind] = [
        KServeDefinitions.service, KServeDefinitions.runtime, KServeDefinitions.clusterRuntime,
        .modelDeployment, .service,
    ]
    /// On a ModelDeployment: a hash of the spec that it was last given.
    static let specAnnotation: String = "models.keelson.dev/translated-spec"
    private static let roles: [String] = ["predictor", "transformer"]

    package init() {}

    package func keys(affectedBy object: Resource, in observed: Observed) -> [ObjectReference] {
        let services: ObjectCache = observed[KServeDefinitions.service]
        switch object.kind {
        case KServeDefinitions.service: return [object.reference]
        case KServeDefinitions.runtime:
            return services.inNamespace(object.namespace).map(\.reference)
        case KServeDefinitions.clusterRuntime: return services.all.map(\.reference)
        default:
            // By name, since an object of another owner may hold it.
            let names: [String] =
                [object.name]
                + Self.roles.filter { object.name.hasSuffix("-" + $0) }
                .map { String(object.name.dropLast($0.count + 1)) }
            return names.compactMap { services[ObjectKey(object.namespace, $0)]?.reference }
        }
    }

    package func plan(_ reference: ObjectReference, in observed: Observed, at now: WallTime) -> Plan
    {
        var plan: Plan = Plan()
        guard let service = observed.object(reference), !service.isTerminating else { return plan }
        var status: ServiceStatus = ServiceStatus(service, at: now)
        var writes: Plan = Plan()
        do throws(InvalidService) {
            var components: [ServiceComponent] = []
            for role in Self.roles
            where KServeV1beta1.InferenceService(service.json).spec[role] != nil {
                components.append(try ServiceComponent(role, of: service, in: observed))
            }
            for component in components {
                status.add(component, try run(component, of: service, observed, &writes))
            }
            try finish(service, entry: components.last, observed, &writes)
        } catch {
            // What serves is left as it is.
            status.refuse(error)
            writes = Plan()
        }
        if let refusal = observed.failures[reference], (400..<500).contains(refusal.code),
            !writes.isSettled
        {
            status = ServiceStatus(service, at: now)
            status.refuse(InvalidService(message: refusal.message))
            // The status is the last write, so it goes alone until it tells of the refusal.
            if status.json != service.json["status"] { writes = Plan() }
        }
        plan.append(writes)
        if KServeV1beta1.InferenceService(service.json).status.observedGeneration
            != service.generation
        {
            for warning in status.warnings {
                plan.emit(.warning, "FieldIgnored", warning, about: service, by: Self.name)
            }
        }
        plan.updateStatus(of: service, to: status.json)
        return plan
    }

    /// - Returns: the component's ModelDeployment, if it has the present spec.
    private func run(
        _ component: ServiceComponent, of service: Resource, _ observed: Observed,
        _ plan: inout Plan
    ) throws(InvalidService) -> Resource? {
        let name: String = ServiceComponent.name(component.role, of: service)
        let hash: String = ChildNames.hash(component.spec.json, collisions: 0)
        guard let present = observed[.modelDeployment][ObjectKey(service.namespace, name)] else {
            let deployment = ModelsV1alpha1.ModelDeployment.with {
                $0.metadata = Self.metadata(name, of: service)
                $0.metadata.annotations[Self.specAnnotation] = hash
                $0.spec = component.spec
            }
            plan.append(.create(deployment.json))
            return nil
        }
        guard present.controller?.uid == service.uid else {
            throw InvalidService(
                message: "ModelDeployment \(name) exists and is not owned by this InferenceService")
        }
        guard present.annotation(Self.specAnnotation) != hash else { return present }
        var patch = ModelsV1alpha1.ModelDeployment(.emptyObject)
        patch.spec.json = Self.patch(
            from: ModelsV1alpha1.ModelDeployment(present.json).spec.json, to: component.spec.json)
        // `rollout restart` has set it.
        patch.spec[optional: \.restartedAt] = nil
        patch.metadata.annotations[Self.specAnnotation] = hash
        patch.metadata.resourceVersion = present.resourceVersion
        plan.append(.patch(present.reference, patch.json))
        return nil
    }

    /// Gives the service's own name to the component that gets the requests, and removes a
    /// transformer that is no longer wanted.
    private func finish(
        _ service: Resource, entry: ServiceComponent?, _ observed: Observed, _ plan: inout Plan
    ) throws(InvalidService) {
        guard let entry else { throw InvalidService(message: "it has no predictor") }
        let target: String = ServiceStatus.host(of: entry.role, service)
        if let present = observed[.service][service.key] {
            if present.controller?.uid == service.uid,
                CoreV1.Service(present.json).spec.externalName != target
            {
                plan.append(
                    .patch(
                        present.reference, CoreV1.Service.patch { $0.spec.externalName = target }))
            }
        } else if GatewayContract.serviceName(of: service.name) == service.name {
            let alias = CoreV1.Service.with {
                $0.metadata = Self.metadata(service.name, of: service)
                $0.spec.type = "ExternalName"
                $0.spec.externalName = target
            }
            plan.append(.create(alias.json))
        }
        let wanted: [String] = Self.roles.filter {
            KServeV1beta1.InferenceService(service.json).spec[$0] != nil
        }
        .map { ServiceComponent.name($0, of: service) }
        for other in observed[.modelDeployment].owned(by: service.uid)
        where !wanted.contains(other.name) && !other.isTerminating {
            plan.append(.delete(other.reference, uid: other.uid, .background))
        }
    }

    private static func metadata(_ name: String, of service: Resource) -> MetaV1.ObjectMeta {
        .init(
            name: name, labels: ["serving.kserve.io/inferenceservice": service.name],
            controlledBy: service)
    }

    /// The merge patch that makes one of the other.
    private static func patch(from old: JSON?, to new: JSON) -> JSON {
        guard new.objectValue != nil else { return new }
        var result: JSON = new
        for member in old.objectValue?.members ?? [] {
            result[member.name] =
                new[member.name].map { patch(from: member.value, to: $0) } ?? JSON.null
        }
        return result
    }
}
