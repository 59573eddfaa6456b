internal import APIClient
package import BackupCatalog
internal import BackupPlan
package import Messages
internal import Objects
internal import ResourceModel
internal import VolumeProtocol

extension VolumeService {
    /// The claims and imported images of a backup's record, as the location has them at a moment.
    /// - Parameters:
    ///   - since: the time, in milliseconds, before which a volume's backup is too old for this one.
    ///   - models: the uploads that the cluster has.
    package func describe(at seconds: Int64, since: Int64?, models: [KeelsonV1.RecordedFile] = [])
        async throws -> BackupRecord
    {
        let locations: VolumeLocations = try await locations()
        var claims: [KeelsonV1.RecordedClaim] = []
        var excluded: [String: [String]] = [:]
        for (claim, bound) in try await situations(in: nil) {
            var state: VolumeBackupState? = bound
            if state != nil, state?.exemption == nil, excluded[claim.namespace] == nil {
                excluded[claim.namespace] = try await pods(in: claim.namespace).flatMap(
                    \.excludedClaims)
            }
            state?.isExcludedByPod = excluded[claim.namespace]?.contains(claim.name) == true
            var found: (claim: ClaimIdentity, backup: VolumeBackup, location: VolumeLocation)?
            if state?.policy?.backsUpVolumes == true {
                // The location of an ancestor may be gone for good, and then has no backup.
                found = try? await locations.backup(of: claim, atOrBefore: seconds)
            }
            var entry: KeelsonV1.RecordedClaim = Self.entry(
                of: claim, state, found?.backup, sinceMilliseconds: since)
            if let found, entry.backup != nil {
                (entry.uid, entry.place) = (found.claim.uid, found.location.place)
            }
            if since != nil, entry.backup == nil, let state {
                var isNodeReady: Bool = false
                if recorder == nil, let node = VolumeBackupState.node(of: state.volume) {
                    isNodeReady = try await Self.isReady(node, in: store)
                }
                if state.isBackupUnderWay(isNodeReady: isNodeReady) { entry.isPending = true }
            }
            claims.append(entry)
        }
        guard recorder == nil else { return BackupRecord(claims: claims) }
        let images: [KeelsonV1.RecordedFile] = try await ImageRoutes(self).recordedImages()
        var files: [KeelsonV1.RecordedFile] = models + images
        let present: Set<String> =
            files.isEmpty ? [] : try await UploadBackups(locations: locations).digests()
        for index in files.indices
        where files[index].missing == nil && !files[index].digests.allSatisfy(present.contains) {
            files[index].missing = "it is not in the location yet"
            files[index].isPending = true
        }
        return BackupRecord(
            locationMark: locations.own.settings.policy.locationMark, claims: claims, files: files)
    }

    /// Pure.
    /// - Parameter state: nil for a claim without a volume.
    static func entry(
        of claim: ClaimIdentity, _ state: VolumeBackupState?, _ backup: VolumeBackup?,
        sinceMilliseconds since: Int64?
    ) -> KeelsonV1.RecordedClaim {
        var entry = KeelsonV1.RecordedClaim(
            namespace: claim.namespace, name: claim.name, uid: claim.uid)
        if let backup, backup.seconds >= (since ?? 0) / 1_000 {
            entry.backup = backup.name
            // A command that took no volume backups must not pass off an older one as the backup that failed.
            if since == nil, state?.exemption == nil {
                entry.missing = state?.annotation(VolumeKeys.error)
            }
            return entry
        }
        entry.isExempt = state?.isOptedOut ?? true
        guard let state else {
            entry.missing = "it has no volume yet"
            return entry
        }
        entry.missing =
            state.exemption
            ?? (state.isSupported ? nil : "it is no local-path, CSI or NFS file system")
            ?? state.annotation(VolumeKeys.error)
            ?? (since == nil ? "it has no backup yet" : "its node has not backed it up")
        return entry
    }
}
