internal import Kinds
package import ResourceModel

/// Brings claims and volumes together: finds a volume for each claim, or makes one on the node of
/// the first pod that uses the claim, and deletes the volumes of claims that are deleted.
///
/// The folder of a volume is on its node, which removes it: the volume is deleted here, and held
/// by a finalizer until its node has done so.
package struct VolumePlanner: Planner {
    /// Its name.
    package static let name = "persistentvolume-controller"
    /// What it looks at.
    package static let reads: [GroupVersionKind] = [
        .persistentVolumeClaim, .persistentVolume, .storageClass, .pod, .node, .coreNamespace,
    ]

    /// Makes a planner.
    package init() {}

    /// A claim and its volume concern each other; what is free or new may be what others wait for.
    package func keys(affectedBy object: Resource, in observed: Observed) -> [ObjectReference] {
        switch object.kind {
        case .persistentVolumeClaim:
            let claim = VolumeClaim(object.json)
            var volumes = Set([claim.ownVolumeName, claim.volumeName ?? claim.ownVolumeName])
            // Other volumes that were reserved for the claim learn that it has made its choice.
            if claim.volumeName != nil, claim.phase == "Pending" {
                volumes.formUnion(
                    observed[.persistentVolume].all { PersistentVolume($0.json).claimUID == claim.uid }.map(\.name))
            }
            return [object.reference]
                + volumes.sorted().map { ObjectReference(.persistentVolume, "", $0) }
        case .persistentVolume:
            let reference = PersistentVolume(object.json).claimReference
            guard let name = reference["name"].stringValue else {
                return [object.reference] + openClaims(in: observed, naming: object.name)
            }
            let namespace = reference["namespace"].stringValue ?? ""
            return [object.reference, ObjectReference(.persistentVolumeClaim, namespace, name)]
        case .storageClass: return openClaims(in: observed)
        case .coreNamespace where object.holdsSettings: return openClaims(in: observed)
        case .pod: return Pod(object).claims
        case .node where observed[.node][ObjectKey("", object.name)] == nil:
            return observed[.persistentVolume].all { $0.isTerminating }.map(\.reference)
        default: return []
        }
    }

    /// Claims that may take any volume, and those that want this one.
    private func openClaims(
        in observed: Observed, naming volume: String? = nil
    ) -> [ObjectReference] {
        observed[.persistentVolumeClaim].all {
            let name = VolumeClaim($0.json).volumeName
            return name == nil || name == volume
        }.map(\.reference)
    }

    /// One step of a claim or a volume.
    package func plan(
        _ reference: ObjectReference, in observed: Observed, at now: WallTime
    ) -> Plan {
        guard let object = observed.object(reference) else { return Plan() }
        if reference.kind == .persistentVolume {
            let step: Plan = plan(PersistentVolume(object.json), in: observed, at: now)
            return protect(object, with: PersistentVolume.protection, after: step)
        }
        let claim = VolumeClaim(object.json)
        if claim.isTerminating { return release(claim, in: observed) }
        let step: Plan = claim.volumeName == nil ? bind(claim, in: observed) : settle(claim, in: observed)
        return protect(object, with: VolumeClaim.protection, after: step)
    }

    /// Restores a finalizer that an update has dropped, as `kubectl replace` does.
    private func protect(_ object: Resource, with finalizer: String, after step: Plan) -> Plan {
        guard step.isSettled, !object.isTerminating, !object.finalizers.contains(finalizer) else { return step }
        var plan: Plan = step
        plan.append(object.patchingMetadata { $0.finalizers = object.finalizers + [finalizer] })
        return plan
    }
}

/// Claims.
extension VolumePlanner {
    /// Finds a volume for a claim that has none, or makes one.
    private func bind(_ claim: VolumeClaim, in observed: Observed) -> Plan {
        if let volume = observed.volume(reservedFor: claim) { return join(claim, volume) }
        let found = observed.storageClass(of: claim)
        var plan = Plan()
        if claim.className == nil, let storageClass = found {
            plan.append(
                .patch(
                    claim.reference,
                    [
                        "metadata": ["resourceVersion": .string(claim.resourceVersion)],
                        "spec": ["storageClassName": .string(storageClass.name)],
                    ]))
            return plan
        }
        guard let storageClass = found, storageClass.waitsForPod else {
            let volume = observed.freeVolumes(for: claim).smallest(on: nil)
            return volume.map { join(claim, $0) } ?? delegate(claim, to: found, on: nil)
        }
        let isDisabled: Bool = storageClass.isLocal && observed.isDisabled(.localStorage)
        let obstacle: String? = isDisabled ? BuiltInPart.localStorage.disabledMessage : storageClass.obstacle(to: claim)
        if let obstacle, observed.freeVolumes(for: claim).isEmpty {
            plan.emit(.warning, "ProvisioningFailed", obstacle, about: claim, by: Self.name)
            return plan
        }
        // Who binds a pod by hand tells no claim of it.
        let used = observed.pods(using: claim).compactMap(\.nodeName).first
        guard let nodeName = claim.selectedNode ?? used else {
            if let pod = observed.pods(using: claim).first(where: { !$0.isFinished }) {
                // Most pods are scheduled at once, which is not worth an Event.
                if Conditions(pod).condition("PodScheduled")?.status == "False" {
                    plan.emit(.normal, "WaitForPodScheduled", "waiting for pod \(pod.name) to be scheduled", about: claim, by: Self.name)
                }
            } else {
                plan.emit(.normal, "WaitForFirstConsumer", "waiting for first consumer to be created before binding", about: claim, by: Self.name)
            }
            return plan
        }
        if let node = observed[.node][ObjectKey("", nodeName)],
            let volume = observed.freeVolumes(for: claim).smallest(on: node)
        {
            return join(claim, volume)
        }
        // One of its own that was deleted before the claim had it goes first, and is heard of then.
        let isFree = observed[.persistentVolume][ObjectKey("", claim.ownVolumeName)] == nil
        guard storageClass.provides(for: claim), isFree, !isDisabled else { return plan }
        if let gone = claim.selectedNode, observed[.node][ObjectKey("", gone)] == nil {
            // As in Kubernetes, its pod is to find another node.
            plan.append(
                observed.knowsAll(.node, asOf: claim)
                    ? claim.selection(of: nil) : .requeue(afterSeconds: 1))
            return plan
        }
        guard storageClass.isLocal else { return delegate(claim, to: storageClass, on: nodeName) }
        plan.append(.create(PersistentVolume.make(for: claim, storageClass, on: nodeName)))
        plan.emit(
            .normal, "ProvisioningSucceeded",
            "Successfully provisioned volume \(claim.ownVolumeName)", about: claim, by: Self.name)
        return plan
    }

    /// Asks an external provisioner for a volume, which it reserves for the claim.
    private func delegate(
        _ claim: VolumeClaim, to storageClass: StorageClass?, on node: String?
    ) -> Plan {
        var plan = Plan()
        if storageClass == nil, let name = claim.className, !name.isEmpty {
            plan.emit(
                .warning, "ProvisioningFailed", "storageclass.storage.k8s.io \(GoText.quoted(name)) not found",
                about: claim, by: Self.name)
        } else if storageClass == nil {
            plan.emit(
                .normal, "FailedBinding", "no persistent volumes available for this claim and no storage class is set",
                about: claim, by: Self.name)
        }
        guard let storageClass else { return plan }
        guard storageClass.isExternal else {
            plan.emit(
                .warning, "ProvisioningFailed",
                "no volume matches the claim, and the provisioner \(storageClass.provisioner) cannot create one",
                about: claim, by: Self.name)
            return plan
        }
        var wanted: [String: String] = [
            "volume.kubernetes.io/storage-provisioner": storageClass.provisioner,
            "volume.beta.kubernetes.io/storage-provisioner": storageClass.provisioner,
        ]
        wanted[VolumeClaim.nodeAnnotation] = node
        var patch: JSON = .emptyObject
        for (key, value) in wanted.sorted(by: <) where claim.annotation(key) != value {
            patch["metadata"]["annotations"][key] = .string(value)
        }
        guard patch != .emptyObject else { return plan }
        patch["metadata"]["resourceVersion"] = .string(claim.resourceVersion)
        plan.append(.patch(claim.reference, patch))
        plan.emit(
            .normal, "ExternalProvisioning",
            "Waiting for a volume to be created either by the external provisioner "
                + "'\(storageClass.provisioner)' or manually by the system administrator. If volume "
                + "creation is delayed, please verify that the provisioner is running and correctly "
                + "registered.", about: claim, by: Self.name)
        return plan
    }

    /// The volume is told first, and only as it was seen: no two claims get the same.
    private func join(_ claim: VolumeClaim, _ volume: PersistentVolume) -> Plan {
        var plan = Plan()
        if volume.claimUID != claim.uid {
            var patch = PersistentVolume(["spec": ["claimRef": claim.claimReference]])
            patch.metadata.resourceVersion = volume.resourceVersion
            if volume.claimReference == nil { patch.metadata.annotations[VolumeClaim.chosenAnnotation] = "yes" }
            plan.append(.patch(volume.reference, patch.json))
        }
        if claim.volumeName == nil || claim.annotation(VolumeClaim.boundAnnotation) == nil {
            var patch = VolumeClaim(.emptyObject)
            patch.metadata.resourceVersion = claim.resourceVersion
            patch.metadata.annotations[VolumeClaim.boundAnnotation] = "yes"
            if claim.volumeName == nil {
                patch.metadata.annotations[VolumeClaim.chosenAnnotation] = "yes"
                patch.spec.volumeName = volume.name
            }
            plan.append(.patch(claim.reference, patch.json))
        }
        return plan
    }

    /// Says of a claim that names its volume how it is.
    private func settle(_ claim: VolumeClaim, in observed: Observed) -> Plan {
        var plan = Plan()
        let found = observed[.persistentVolume][ObjectKey("", claim.volumeName ?? "")]
        guard let volume = found.map({ PersistentVolume($0.json) }) else {
            return lose(
                claim, "ClaimLost", "Bound claim has lost its PersistentVolume. Data on the volume is lost!",
                in: observed)
        }
        guard volume.isBound(to: claim) else {
            let isFree = volume.claimReference == nil || volume.isReserved(for: claim)
            if !isFree, claim.wasBound {
                return lose(
                    claim, "ClaimMisbound", "volume \(GoText.quoted(volume.name)) is now bound to a different claim",
                    in: observed)
            }
            guard isFree else {
                plan.emit(
                    .warning, "FailedBinding",
                    "volume \(GoText.quoted(volume.name)) already bound to a different claim.",
                    about: claim, by: Self.name)
                return plan
            }
            guard !volume.isTerminating else { return plan }
            // If each names the other, an administrator has paired them.
            let isPaired: Bool = volume.claimReference != nil && volume.isBlock == claim.isBlock
            guard !isPaired, let mismatch = volume.mismatch(with: claim) else { return join(claim, volume) }
            plan.emit(
                .warning, "VolumeMismatch",
                "Cannot bind to requested volume \(GoText.quoted(volume.name)): \(mismatch)",
                about: claim, by: Self.name)
            return plan
        }
        if claim.annotation(VolumeClaim.boundAnnotation) == nil { return join(claim, volume) }
        // A directory has no size to change.
        if volume.folder != nil, claim.phase == "Bound", let storage = claim.storage,
            PersistentVolume.amount(storage) > volume.capacity
        {
            plan.append(.patch(volume.reference, ["spec": ["capacity": ["storage": storage]]]))
            return plan
        }
        var status: JSON = claim.json["status"] ?? .emptyObject
        status["phase"] = "Bound"
        status["accessModes"] = volume.json.value(at: "spec.accessModes")
        // From then on a driver's resizer and the node say what the volume has.
        if claim.phase != "Bound" || volume.csi == nil {
            status["capacity"] = volume.json.value(at: "spec.capacity")
            status["currentVolumeAttributesClassName"] = volume.json.value(
                at: "spec.volumeAttributesClassName")
        }
        plan.updateStatus(of: claim, to: status)
        return plan
    }

    /// Marks a bound claim as Lost, once the cache of volumes is new enough to be believed.
    private func lose(_ claim: VolumeClaim, _ reason: String, _ message: String, in observed: Observed) -> Plan {
        var plan = Plan()
        guard claim.wasBound, claim.phase != "Lost" else { return plan }
        guard observed.knowsAll(.persistentVolume, asOf: claim) else {
            plan.append(.requeue(afterSeconds: 1))
            return plan
        }
        plan.updateStatus(of: claim, to: ["phase": "Lost"])
        plan.emit(.warning, reason, message, about: claim, by: Self.name)
        return plan
    }

    /// Lets a claim go that is to be deleted, once no pod on a node uses it. What was made for it
    /// is deleted first: later nobody could tell whether the claim was deleted, or is only missing.
    private func release(_ claim: VolumeClaim, in observed: Observed) -> Plan {
        var plan = Plan()
        // A pod that is deleted in the foreground has stopped, and waits for its ephemeral claim.
        let users = observed.pods(using: claim).filter {
            $0.uid != claim.controller?.uid || $0.metadata["deletionGracePeriodSeconds"] != 0
        }
        let isHeld = claim.finalizers.contains(VolumeClaim.protection)
        guard isHeld, !users.contains(where: { $0.nodeName != nil }) else { return plan }
        // Pods are seen here before they are given a node. One that is known without any may have
        // got one since; where none is known there is none.
        let areKnown =
            observed[.pod].object(uid: "") == nil
            && (users.isEmpty || observed.knowsAll(.pod, asOf: claim))
        let names = Set([claim.ownVolumeName, claim.volumeName ?? claim.ownVolumeName])
        let volumes = names.sorted().compactMap { observed[.persistentVolume][ObjectKey("", $0)] }
            .map { PersistentVolume($0.json) }
        let hasVolume = volumes.contains { $0.name == claim.volumeName }
        guard areKnown,
            claim.volumeName == nil || hasVolume
                || observed.knowsAll(.persistentVolume, asOf: claim)
        else {
            plan.append(.requeue(afterSeconds: 1))
            return plan
        }
        for volume in volumes where volume.goesWith(claim) && !volume.isTerminating {
            plan.append(
                .delete(
                    volume.reference, uid: volume.uid, .background,
                    resourceVersion: volume.resourceVersion))
        }
        plan.append(claim.removal(of: VolumeClaim.protection))
        return plan
    }
}

/// Volumes.
extension VolumePlanner {
    /// Says of a volume how it is, and lets go of one that is to be deleted once no claim has it.
    ///
    /// A volume is never deleted for want of its claim, only with it: one that was put back from a
    /// backup before its claim, or without it, may be all that is left of somebody's data.
    private func plan(_ volume: PersistentVolume, in observed: Observed, at now: WallTime) -> Plan {
        var plan = Plan()
        var phase = "Available"
        if !volume.claimUID.isEmpty {
            let owner = observed[.persistentVolumeClaim].object(uid: volume.claimUID)
            let claim = owner.map { VolumeClaim($0.json) }
            // A claim that has no volume yet gets none that is to be deleted.
            let awaited = volume.isTerminating ? nil : volume.name
            if let claim, claim.volumeName ?? awaited == volume.name {
                if claim.volumeName == nil, claim.isBlock != volume.isBlock {
                    let message: String = "Cannot bind volume \(volume.name) to claim \(claim.key): incompatible volumeMode"
                    plan.emit(.warning, "VolumeMismatch", message, about: volume, by: Self.name)
                    plan.emit(.warning, "VolumeMismatch", message, about: claim, by: Self.name)
                    return plan
                }
                phase = "Bound"
            } else if observed.knowsAll(.persistentVolumeClaim, asOf: volume) {
                if claim != nil, let unbinding = volume.unbinding {
                    plan.append(unbinding)
                    return plan
                }
                phase = "Released"
            } else {
                // Taken for released, it might lose its data.
                plan.append(.requeue(afterSeconds: 1))
                return plan
            }
        }
        if volume.json["status"]["phase"].stringValue != phase {
            plan.updateStatus(of: volume, to: ["phase": .string(phase), "lastPhaseTransitionTime": now.json])
            if phase == "Released", let policy = volume.unservedReclaimPolicy {
                plan.emit(
                    .warning, "VolumeFailed" + policy,
                    "The volume keeps its data despite the reclaim policy \(policy). Erase it yourself, then delete the volume or remove its spec.claimRef",
                    about: volume, by: Self.name)
            }
        }
        let isHeld = volume.finalizers.contains(PersistentVolume.protection)
        if volume.isTerminating, isHeld, phase != "Bound", plan.isSettled {
            plan.append(volume.removal(of: PersistentVolume.protection))
        }
        // A node that was removed never lets go, and a restored claim needs the volume's name.
        if volume.isTerminating, volume.finalizers == [LocalStorage.finalizer], phase != "Bound",
            plan.isSettled, let node = volume.nodeName, observed[.node][ObjectKey("", node)] == nil
        {
            plan.append(
                observed.knowsAll(.node, asOf: volume)
                    ? volume.removal(of: LocalStorage.finalizer) : .requeue(afterSeconds: 1))
        }
        return plan
    }
}

extension PersistentVolume {
    /// Its reclaim policy, if that asks for an erasure that no provisioner performs.
    fileprivate var unservedReclaimPolicy: String? {
        if spec.persistentVolumeReclaimPolicy == "Recycle" { return "Recycle" }
        let hasProvisioner: Bool = folder != nil || csi != nil || annotation("pv.kubernetes.io/provisioned-by") != nil
        return goesWithClaim && !hasProvisioner ? "Delete" : nil
    }

    /// Frees a volume whose claim has taken another one. A user's reservation by name stays. It is
    /// nil for a volume that is to be deleted by its provisioner, or that is a node's directory.
    fileprivate var unbinding: Action? {
        let isProvisioned: Bool = annotation("pv.kubernetes.io/provisioned-by") != nil
        guard !isTerminating, folder == nil, !(isProvisioned && goesWithClaim) else { return nil }
        let isChosen: Bool = annotation(VolumeClaim.chosenAnnotation) != nil
        var patch = PersistentVolume(["spec": ["claimRef": isChosen ? .null : ["uid": .null]]])
        patch.metadata.resourceVersion = resourceVersion
        if isChosen { patch.metadata.annotations = StringMap([VolumeClaim.chosenAnnotation: .null] as JSON) }
        return .patch(reference, patch.json)
    }
}

extension Observed {
    /// Whether what a cache lacks is gone for certain: it must be as new as the object that names
    /// it, and have nothing that cannot be read.
    fileprivate func knowsAll(_ kind: GroupVersionKind, asOf object: some ObjectView) -> Bool {
        self[kind].resourceVersion >= object.version && self[kind].object(uid: "") == nil
    }
}

extension ObjectView {
    /// Takes a finalizer away.
    fileprivate func removal(of finalizer: String) -> Action {
        .patch(
            reference,
            [
                "metadata": [
                    "resourceVersion": .string(resourceVersion),
                    "finalizers": .array(finalizers.filter { $0 != finalizer }.map(JSON.string)),
                ]
            ])
    }
}
