internal import APIClient
package import BackupCatalog
internal import BackupPlan
internal import BackupScheduling
package import Messages
internal import Objects
internal import ResourceModel
internal import VolumeProtocol

extension VolumeService {
    /// Has each volume that wants backups take one. `describe` says which are still pending.
    /// - Parameter only: the claims to ask for, as `NAMESPACE/NAME`; nil for all.
    package func askForBackups(of only: Set<String>?) async throws {
        guard try await otherVolumeServer() == nil else { return }
        for case (let claim, let state?) in try await situationsWithExclusions()
        where state.exemption == nil && state.isSupported && Self.includes(only, claim) {
            var changes: [String: String?] = [RunMark.key: RunMark.asked.text]
            // It wakes the node. For a recorder it would be a user's request.
            if recorder == nil { changes[VolumeKeys.request] = VolumeRequest(.backup).id }
            do {
                try await annotate(state, changes)
            } catch let failure as APIFailure where failure.code == 404 {
                // Its claim has just been deleted.
            }
        }
    }

    private static func includes(_ only: Set<String>?, _ claim: ClaimIdentity) -> Bool {
        only?.contains("\(claim.namespace)/\(claim.name)") ?? true
    }

    private func situationsWithExclusions() async throws -> [(ClaimIdentity, VolumeBackupState?)] {
        var all: [(ClaimIdentity, VolumeBackupState?)] = try await situations(in: nil)
        var namespaces: [String: (excluded: [String], groups: ClaimGroups)] = [:]
        for (index, (claim, state)) in all.enumerated() where state != nil {
            if state?.exemption == nil, namespaces[claim.namespace] == nil {
                let pods: [Pod] = try await pods(in: claim.namespace)
                namespaces[claim.namespace] = (pods.flatMap(\.excludedClaims), ClaimGroups(pods))
            }
            guard let (excluded, groups) = namespaces[claim.namespace] else { continue }
            all[index].1?.isExcludedByPod = excluded.contains(claim.name)
            all[index].1?.group = groups.members(with: claim.name).first ?? ""
        }
        return all
    }

    /// Why no backup of a volume can be taken now; nil if one can.
    private func obstacle(to state: VolumeBackupState) async throws -> String? {
        guard recorder == nil else { return nil }
        if state.failure?.isFailedRestore == true { return state.annotation(VolumeKeys.error) }
        if state.volume.isTerminating { return "its PersistentVolume is being deleted" }
        if state.isMounted {
            return try await nodes(mounting: pods(of: state.identity)).isEmpty
                ? "no node has its volume mounted: start a pod that uses the claim" : nil
        }
        return try await Self.isReady(state.node, in: store)
            ? nil
            : "its node \(state.node) is not ready: to restore the volume on another node, run keelson volume move"
    }

    /// The claims and imported images of a backup's record, as the location has them at a moment.
    /// - Parameters:
    ///   - since: the time, in milliseconds, before which a volume's backup is too old for this one.
    ///   - only: the claims to which that time applies; nil for all. The others are recorded with their last backup.
    ///   - models: the uploads that the cluster has.
    package func describe(
        at seconds: Int64, since start: Int64?, of only: Set<String>?,
        models: [KeelsonV1.RecordedFile] = []
    ) async throws -> BackupRecord {
        guard let other = try await otherVolumeServer() else {
            return try await record(at: seconds, since: start, of: only, models: models)
        }
        // The directory may be shared.
        var own: VolumeService = self
        own.readsOwnDirectory = true
        var record: BackupRecord = try await own.record(
            at: seconds, since: start, of: only, models: models)
        // A run asks this server for volumes only if the other is away.
        let reason: String =
            start == nil ? "its backups are on server \(other.name)" : other.absence
        for (index, claim) in record.claims.enumerated()
        where claim.missing != nil && !claim.isExempt {
            record.claims[index].missing = reason
            record.claims[index].isPending = false
        }
        for index in record.files.indices.dropFirst(models.count)
        where record.files[index].missing != nil {
            record.files[index].missing = reason
            record.files[index].isPending = false
        }
        return record
    }

    private func record(
        at seconds: Int64, since start: Int64?, of only: Set<String>?,
        models: [KeelsonV1.RecordedFile]
    ) async throws -> BackupRecord {
        let locations: VolumeLocations = try await locations()
        var claims: [KeelsonV1.RecordedClaim] = []
        for (claim, state) in try await situationsWithExclusions() {
            let since: Int64? = Self.includes(only, claim) ? start : nil
            let isExpected: Bool =
                since != nil && state?.exemption == nil && state?.isSupported == true
            var obstacle: String?
            if isExpected, let state { obstacle = try await self.obstacle(to: state) }
            let isPending: Bool = isExpected && obstacle == nil && state?.runMark != nil
            var found: (claim: ClaimIdentity, backup: VolumeBackup, location: VolumeLocation)?
            // A backup that was under way when the run asked has older data, and does not count.
            if state?.policy?.backsUpVolumes == true, !isPending || state?.runMark != .asked {
                // The location of an ancestor may be gone for good, and then has no backup.
                found = try? await locations.backup(of: claim, atOrBefore: seconds)
            }
            var entry: KeelsonV1.RecordedClaim = Self.entry(
                of: claim, state, found?.backup, sinceMilliseconds: since)
            if let found, entry.backup != nil {
                (entry.uid, entry.place) = (found.claim.uid, found.location.place)
            } else if isExpected {
                entry.missing =
                    isPending
                    ? "its backup of this run did not finish in time" : obstacle ?? entry.missing
                entry.hasFailed = true
            }
            if isPending { entry.isPending = true }
            entry.group = state?.exemption == nil ? state?.group ?? "" : ""
            claims.append(entry)
        }
        let drill: BackupV1alpha1.DrillResult = locations.own.settings.policy.object.status
            .lastDrill
        guard recorder == nil else { return BackupRecord(claims: claims) }
        let images: [KeelsonV1.RecordedFile] = try await ImageRoutes(self).recordedImages()
        var files: [KeelsonV1.RecordedFile] = models + images
        let present: Set<String> =
            files.isEmpty ? [] : try await UploadBackups(locations: locations).digests()
        // A failure of an earlier attempt counts only while the model's file is not there.
        for index in models.indices
        where models[index].missing != nil && !models[index].digests.isEmpty {
            if models[index].digests.allSatisfy(present.contains) {
                files[index].missing = nil
            } else {
                files[index].hasFailed = true
            }
        }
        for index in files.indices
        where files[index].missing == nil && !files[index].digests.allSatisfy(present.contains) {
            files[index].missing = "it is not in the location yet"
            files[index].isPending = true
        }
        return BackupRecord(
            locationMark: locations.own.settings.policy.locationMark, claims: claims, files: files,
            drillTime: drill.passed ? drill.time : nil)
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
