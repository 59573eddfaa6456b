internal import BackupPlan
internal import BackupScheduling
internal import Objects
internal import ResourceModel
internal import StoreModel
internal import VolumeProtocol

/// CSI and NFS volumes, which any node may have mounted, and several at once.
extension VolumeService {
    /// The ready nodes on which pods use a claim.
    func nodes(mounting pods: [Pod]) async throws -> [String] {
        var nodes: [String] = []
        for node in Set(pods.compactMap(\.nodeName))
        where try await Self.isReady(node, in: store) {
            nodes.append(node)
        }
        return nodes
    }

    /// Makes a node the one that backs up and restores a volume, unless another still is.
    /// - Returns: whether it is that one now.
    func elect(_ node: String, for situation: inout VolumeBackupState, pods: [Pod]) async throws
        -> Bool
    {
        let candidates: [String] = try await nodes(mounting: pods)
        guard candidates.contains(node) else { return false }
        guard !candidates.contains(situation.node) else { return situation.node == node }
        var stored: StoredDocument = try await store.document(Self.key(ofVolume: situation.name))
        guard var volume = stored.value.map(PersistentVolume.init),
            volume.annotation(VolumeBackupState.backupNode) ?? "" == situation.node
        else { return false }
        volume.metadata.annotations[VolumeBackupState.backupNode] = node
        volume.metadata.annotations[VolumeKeys.activity] = nil
        stored.value = volume.json
        situation.volume = volume
        return try await store.save([stored])
    }

    /// Whether a pod may be using its volumes. One that a hold keeps waiting only has them mounted.
    static func hasStarted(_ pod: Pod) -> Bool {
        pod.status.phase != .pending
            || pod.status.initContainerStatuses.contains {
                $0.state.waiting == nil
            }
    }

    /// Holds a volume for a restore in place. If a request allows it, its pods are deleted; those
    /// that replace them mount it and wait.
    /// - Returns: the pods that the restore has to wait for, on any node.
    func vacate(_ situation: VolumeBackupState) async throws -> [Pod] {
        guard situation.isRestorePending else {
            throw VolumeError("the restore was cancelled or replaced")
        }
        let (claim, overwrites): (ClaimIdentity, Bool) = (
            situation.identity, situation.request?.overwrites == true
        )
        let isHeld: Bool = situation.annotation(VolumeKeys.hold) != nil
        if overwrites { _ = try await replaceablePods(of: claim, isHeld: isHeld) }
        if !isHeld { try await annotate(situation, [VolumeKeys.hold: "true"]) }
        if overwrites { try await holdPartners(of: situation) }
        // One that was about to start has not seen the hold.
        let users: [Pod] = try await pods(of: claim).filter {
            Self.hasStarted($0) || $0.isTerminating
                || (overwrites && !isHeld)
        }
        if overwrites { try await delete(users, isForced: false) }
        return users
    }
}
