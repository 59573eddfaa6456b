package import ResourceModel

/// Keeps a VolumeAttachment for each node whose pods use a CSI volume; the driver's attacher acts on
/// it. A node lists a volume in `status.volumesInUse` from before it mounts it until it has
/// unmounted it, and the attachment stays that long.
///
/// Its keys are volumes, and nodes for their `status.volumesAttached`.
package struct AttachmentPlanner: Planner {
    package static let name: String = "attachdetach-controller"
    package static let reads: [GroupVersionKind] = [
        .pod, .node, .persistentVolumeClaim, .persistentVolume, .csiDriver, .volumeAttachment,
    ]

    /// A node that has not been ready for so long loses the volumes that no pod there needs.
    private static let unmountSecondsMax: Int64 = 360

    package init() {}

    package func keys(affectedBy object: Resource, in observed: Observed) -> [ObjectReference] {
        func keys(_ volumes: [PersistentVolume]) -> [ObjectReference] {
            volumes.filter { $0.csi != nil }.map(\.reference)
        }
        switch object.kind {
        case .pod:
            let pod: Pod = Pod(object)
            guard let node = pod.nodeName else { return [] }
            return keys(pod.claims.compactMap(observed.volume(ofClaim:)))
                + (pod.isTerminating ? [ObjectReference(.node, "", node)] : [])
        case .persistentVolumeClaim:
            return keys(observed.volume(ofClaim: object.reference).map { [$0] } ?? [])
        case .persistentVolume: return keys([PersistentVolume(object.json)])
        case .csiDriver:
            return keys(observed[.persistentVolume].all.map { PersistentVolume($0.json) })
        case .volumeAttachment:
            return [object.attachedVolume, ObjectReference(.node, "", object.attachedNode)]
        default:
            return [object.reference]
                + observed[.volumeAttachment].all { $0.attachedNode == object.name }
                .map(\.attachedVolume)
        }
    }

    package func plan(_ reference: ObjectReference, in observed: Observed, at now: WallTime) -> Plan
    {
        guard let object = observed.object(reference) else { return Plan() }
        return reference.kind == .node
            ? plan(node: object, in: observed)
            : plan(PersistentVolume(object.json), in: observed, at: now)
    }

    private func plan(_ volume: PersistentVolume, in observed: Observed, at now: WallTime) -> Plan {
        var plan: Plan = Plan()
        guard let handle = volume.csi else { return plan }
        let users: [Pod] = users(of: volume, handle, in: observed)
        // Attachments of other names are not this controller's.
        let attachments: [Resource] = observed[.volumeAttachment].all {
            $0.attachedVolume.name == volume.name
                && $0.name == handle.attachmentName(on: $0.attachedNode)
        }
        for attachment in attachments
        where !attachment.isTerminating
            && !users.contains(where: { $0.nodeName == attachment.attachedNode })
        {
            switch hold(
                on: handle, of: observed[.node][ObjectKey("", attachment.attachedNode)], at: now)
            {
            case .over: plan.append(.delete(attachment.reference, uid: attachment.uid, .background))
            case .lasts(let seconds?): plan.append(.requeue(afterSeconds: seconds))
            case .lasts(nil): break
            }
        }
        let modes: [String] = volume.spec.accessModes
        let isShared: Bool = modes.contains("ReadWriteMany") || modes.contains("ReadOnlyMany")
        var nodes: Set<String> = Set(attachments.map(\.attachedNode))
        for pod in users where !pod.isTerminating {
            guard let node = pod.nodeName, !nodes.contains(node) else { continue }
            guard isShared || nodes.isEmpty else {
                let holders: [String] = users.filter { nodes.contains($0.nodeName ?? "") }.map(
                    \.name)
                let cause: String =
                    holders.isEmpty
                    ? "exclusively attached to one node and can't be attached to another"
                    : "used by pod(s) " + holders.joined(separator: ", ")
                plan.emit(
                    .warning, "FailedAttachVolume",
                    "Multi-Attach error for volume \(GoText.quoted(volume.name)) Volume is already \(cause)",
                    about: pod, by: Self.name)
                continue
            }
            nodes.insert(node)
            plan.append(
                .create([
                    "apiVersion": "storage.k8s.io/v1", "kind": "VolumeAttachment",
                    "metadata": ["name": .string(handle.attachmentName(on: node))],
                    "spec": [
                        "attacher": .string(handle.driver), "nodeName": .string(node),
                        "source": ["persistentVolumeName": .string(volume.name)],
                    ],
                ]))
        }
        return plan
    }

    /// The pods that need a volume attached, the oldest first.
    private func users(of volume: PersistentVolume, _ handle: CSIHandle, in observed: Observed)
        -> [Pod]
    {
        guard observed.spec(ofDriver: handle.driver)?.attachRequired != false,
            !volume.claimUID.isEmpty,
            let claim = observed[.persistentVolumeClaim].object(uid: volume.claimUID)
                .map({ VolumeClaim($0.json) }), volume.isBound(to: claim)
        else { return [] }
        return observed.pods(using: claim)
            .filter { $0.nodeName != nil && !$0.isFinished && $0.objection(to: claim) == nil }
            .sorted { ($0.creation, $0.name) < ($1.creation, $1.name) }
    }

    private enum Hold {
        case over
        /// Nil until the node lets go.
        case lasts(seconds: Int64?)
    }

    private func hold(on handle: CSIHandle, of node: Resource?, at now: WallTime) -> Hold {
        guard let node, !node.isOutOfService,
            Node(node.json).status.volumesInUse.containsExactly(handle.uniqueName)
        else { return .over }
        guard let ready = Node(node.json).status.conditions.first(where: { $0.type == "Ready" }),
            ready.status != "True", let since = ready.lastTransitionTime
        else { return .lasts(seconds: nil) }
        let left: Int64 = Self.unmountSecondsMax - now.seconds(since: since)
        return left > 0 ? .lasts(seconds: left) : .over
    }

    private func plan(node: Resource, in observed: Observed) -> Plan {
        var plan: Plan = Plan()
        // The administrator says that the machine is off: its pods have ended, and may move.
        if node.isOutOfService {
            for pod in observed[.pod].pods(on: node.name)
            where pod.isTerminating && pod.metadata.deletionGracePeriodSeconds != 0 {
                plan.markFailed(pod)
                plan.append(.remove(pod.reference, uid: pod.uid))
            }
        }
        // A kubelet waits for this list.
        let attached: [CoreV1.AttachedVolume] = observed[.volumeAttachment].all {
            $0.attachedNode == node.name && !$0.isTerminating
                && StorageV1.VolumeAttachment($0.json).status.attached
        }
        .compactMap { observed.object($0.attachedVolume).flatMap { PersistentVolume($0.json).csi } }
        .map { handle in
            .with {
                $0.name = handle.uniqueName
                $0.devicePath = ""
            }
        }
        var status: NodeStatus = Node(node.json).status
        guard status.volumesAttached.map(\.name) != attached.map(\.name) else { return plan }
        status[optional: \.volumesAttached] = attached.isEmpty ? nil : attached
        plan.updateStatus(of: node, to: status.json)
        return plan
    }
}

extension Resource {
    fileprivate var attachedNode: String { StorageV1.VolumeAttachment(json).spec.nodeName }

    fileprivate var attachedVolume: ObjectReference {
        let name: String? = StorageV1.VolumeAttachment(json).spec.source.persistentVolumeName
        return ObjectReference(.persistentVolume, "", name ?? "")
    }

    fileprivate var isOutOfService: Bool {
        Node(json).spec.taints.contains { $0.key == "node.kubernetes.io/out-of-service" }
            && !Conditions(self).isTrue("Ready")
    }
}
