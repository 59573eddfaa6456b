package import ResourceModel

/// Creates the claims of pods' `ephemeral` volumes. The pod owns them, so they go with it.
package struct EphemeralVolumePlanner: Planner {
    package static let name: String = "ephemeral-volume-controller"
    package static let reads: [GroupVersionKind] = [.pod, .persistentVolumeClaim]

    package init() {}

    package func keys(affectedBy object: Resource, in observed: Observed) -> [ObjectReference] {
        guard object.kind == .persistentVolumeClaim else {
            return Pod(object).ephemeralVolumes.isEmpty ? [] : [object.reference]
        }
        // A pod of the same name may wait for its predecessor's claim to go.
        guard observed.object(object.reference) == nil else { return [] }
        return observed.pods(using: VolumeClaim(object.json))
            .filter { !$0.ephemeralVolumes.isEmpty }.map(\.reference)
    }

    package func plan(_ reference: ObjectReference, in observed: Observed, at now: WallTime) -> Plan
    {
        var plan: Plan = Plan()
        guard let pod = observed.object(reference).map({ Pod($0) }), pod.isActive else {
            return plan
        }
        func warn(_ volume: String, _ problem: String) {
            plan.emit(
                .warning, "FailedBinding", "ephemeral volume \(volume): \(problem)", about: pod,
                by: Self.name)
        }
        var failure: APIFailure? = observed.failures[reference]
        for volume in pod.ephemeralVolumes {
            let volumeName: String = CoreV1.Volume(volume).name
            let name: String = pod.claimName(of: volume) ?? ""
            if let present = observed[.persistentVolumeClaim][ObjectKey(pod.namespace, name)] {
                if let problem = pod.objection(to: VolumeClaim(present.json)) {
                    warn(volumeName, problem)
                }
                continue
            }
            if let failure = failure.take() { warn(volumeName, failure.message) }
            let template: CoreV1.PersistentVolumeClaimTemplate? = CoreV1.Volume(volume).ephemeral?
                .volumeClaimTemplate
            let claim: PersistentVolumeClaim = .with {
                $0.metadata.name = name
                $0.metadata.namespace = pod.namespace
                $0.metadata.ownerReferences = [MetaV1.OwnerReference(pod.controllerReference)]
                guard let template else { return }
                $0.metadata.labels = template.metadata.labels
                $0.metadata.annotations = template.metadata.annotations
                $0.spec = template.spec
            }
            plan.append(.create(claim.json))
        }
        return plan
    }
}
