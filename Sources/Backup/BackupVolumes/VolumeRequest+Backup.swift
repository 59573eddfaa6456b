internal import BackupPlan
internal import BackupScheduling
package import Messages
internal import Objects
internal import Primitives
internal import ResourceModel
package import StoreModel
internal import VolumeProtocol

extension VolumeRequest {
    /// A node asks for its orders every half minute, unless no API server runs.
    private static let startTimeout: Duration = .seconds(60)
    private static let progressTimeout: Duration = .seconds(600)

    /// Has a claim's node take a backup, for a command that reaches only the store.
    /// - Returns: the time of the backup; nil if the volume has no data.
    package static func backUp(
        claimAt key: String, isRestorePoint: Bool, in store: any KeyValueClient
    )
        async throws -> String?
    {
        guard let claim = try await store.document(key).value,
            let identity = ClaimIdentity(PersistentVolumeClaim(claim))
        else {
            throw VolumeError("the claim is gone: restore it without --overwrite-volumes first")
        }
        guard
            try await BackupPolicy.read(from: store)?.backsUpVolumes
                == true
        else { throw VolumeError(ClaimRoutes.disabled) }
        guard
            VolumeRequest(try await store.document(Self.key(identity)).value)?.holdsClaim != true
        else { throw VolumeError(ClaimRoutes.busy) }
        var request: VolumeRequest = VolumeRequest(.backup)
        request.isRestorePoint = isRestorePoint
        try await request.save(for: identity, in: store)
        let place: String = VolumeService.key(
            ofVolume: PersistentVolumeClaim(claim).spec.volumeName)
        try await request.announce(onVolumeAt: place, in: store)
        var (activity, changedAt): (String?, ContinuousClock.Instant) = (nil, .now)
        while changedAt.duration(to: .now) < (activity == nil ? startTimeout : progressTimeout) {
            try await Task.sleep(for: .milliseconds(250))
            let volume: JSON? = try await store.document(place).value
            let outcome = KeelsonV1.VolumeOutcome(
                try VolumeKeys.annotation(VolumeKeys.outcome, of: volume).map {
                    try JSON(parsing: $0)
                } ?? .null)
            if outcome.id == request.id {
                guard let error = outcome.error else {
                    return VolumeKeys.annotation(VolumeKeys.lastBackup, of: volume)
                }
                guard outcome.result == VolumeResult.noDirectory.rawValue else {
                    throw VolumeError(error)
                }
                return nil
            }
            if let node = VolumeBackupState.node(of: PersistentVolume(volume ?? .null)),
                try await !VolumeService.isReady(node, in: store)
            {
                break
            }
            let now: String? = VolumeKeys.annotation(VolumeKeys.activity, of: volume)
            if now != activity { (activity, changedAt) = (now, .now) }
        }
        try await remove(request.id, of: identity, in: store)
        throw VolumeError("its node does not respond")
    }

    /// What the routes would say of a claim; absent while it has no volume.
    package static func status(ofClaimAt key: String, in store: any KeyValueClient) async throws
        -> KeelsonV1.ClaimStatus
    {
        guard let claim = try await store.document(key).value.map(PersistentVolumeClaim.init),
            let identity = ClaimIdentity(claim), !claim.spec.volumeName.isEmpty,
            let volume = try await store.document(
                VolumeService.key(ofVolume: claim.spec.volumeName)
            ).value
        else { return .absent }
        return ClaimRoutes.row(
            VolumeBackupState(
                volume: PersistentVolume(volume), identity: identity, claim: claim,
                request: VolumeRequest(try await store.document(Self.key(identity)).value),
                nowSeconds: VolumeService.nowMilliseconds / 1_000))
    }

    /// Takes back an overwrite.
    /// - Returns: false if its node has begun to replace the files.
    package static func cancel(_ id: String, ofClaimAt key: String, in store: any KeyValueClient)
        async throws -> Bool
    {
        guard let claim = try await store.document(key).value,
            let identity = ClaimIdentity(PersistentVolumeClaim(claim))
        else { return false }
        return try await update(id, of: identity, in: store) {
            $0.isCancelled =
                $0.action == .restore && $0.overwrites && $0.target == nil && !$0.isBegun
        }?.isCancelled == true
    }

    /// Wakes the volume's node, which otherwise asks within half a minute.
    /// - Parameter holds: whether pods that are created from now on wait until the request has ended.
    func announce(onVolumeAt key: String, holds: Bool = false, in store: any KeyValueClient)
        async throws
    {
        while true {
            var stored: StoredDocument = try await store.document(key)
            guard var volume = stored.value.map(PersistentVolume.init) else { return }
            volume.metadata.annotations[VolumeKeys.request] = id
            if holds { volume.metadata.annotations[VolumeKeys.hold] = "true" }
            stored.value = volume.json
            if try await store.save([stored]) { return }
        }
    }
}
