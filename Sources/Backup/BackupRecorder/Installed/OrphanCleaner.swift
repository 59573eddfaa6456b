internal import BackupVolumes
package import ClusterAccess
internal import Messages
internal import Objects
internal import ResourceModel
internal import VolumeProtocol

/// Removes what backups and restores of claims have made, after their end or their crash. Every call blocks.
package struct OrphanCleaner {
    let client: ClusterClient
    /// Whether a backup of the claim with this UID is under way.
    var isActive: (String) -> Bool = { _ in false }

    package init(client: ClusterClient, isActive: @escaping (String) -> Bool = { _ in false }) {
        self.client = client
        self.isActive = isActive
    }

    /// - Parameter labels: narrows it to some workers. Without it, a running restore is spared, which some command drives.
    package func removeWorkers(in namespace: String?, labels: [String]? = nil) throws {
        let selector: String =
            WorkerPodSpec.label + (labels.map { " in (\($0.joined(separator: ",")))" } ?? "")
        for (resource, api) in [
            ("pods", "/api/v1"), ("persistentvolumeclaims", "/api/v1"),
            ("volumesnapshots", ClaimSnapshot.api),
        ] {
            for object in try client.items(
                ClusterClient.path(resource, in: namespace, api: api), labels: selector)
            where !object.isTerminating && WorkerMark.role(of: object) != nil {
                guard
                    WorkerMark.backedUpClaim(of: object).map({ !isActive($0) })
                        ?? (resource == "pods" && Pod(object.json).isFinished)
                else { continue }
                if resource != "pods" {
                    try releaseStorage(of: object, isSnapshot: api == ClaimSnapshot.api)
                }
                try client.callIfFound(
                    "DELETE",
                    ClusterClient.path(resource, in: object.namespace, object.name, api: api))
            }
        }
    }

    /// Has the storage of a clone or a snapshot deleted with it, also where its class retains. This must come before the
    /// deletion of the object, whose label is the only proof that the storage is not a user's.
    private func releaseStorage(of object: Resource, isSnapshot: Bool) throws {
        let path: String =
            isSnapshot ? ClaimSnapshot.api + "/volumesnapshotcontents" : "/api/v1/persistentvolumes"
        let patch: JSON =
            isSnapshot
            ? ExternalKinds.VolumeSnapshotContent(spec: .init(deletionPolicy: "Delete")).json
            : PersistentVolume.patch { $0.spec.persistentVolumeReclaimPolicy = "Delete" }
        for storage in try client.items(path) where WorkerMark.isProvisioned(storage, for: object) {
            try client.callIfFound("PATCH", "\(path)/\(storage.name)", patch)
        }
    }

    /// Runs the post hooks that a crash has left out. There is one recorder, so no other backup is alive.
    /// - Parameter busy: the namespaces in which this recorder is backing up.
    package func finishHooks(outside busy: [String] = []) throws {
        let leases = VolumeLeases()
        let hooks = PodHooks(client: client)
        var failure: (any Error)?
        for (claim, run) in try leases.list(in: nil, client)
        where run.kind == .backup && !busy.contains(claim.namespace ?? "") {
            do {
                _ = try hooks.unlock(run.pods, in: claim.namespace)
                try leases.replace(run, with: nil, of: claim, client)
            } catch {
                failure = error
            }
        }
        // Release 5a81f3e4 kept the pods' UIDs on the volume.
        let journal: String = "backup.keelson.dev/hooks-pending"
        for volume in try client.items("/api/v1/persistentvolumes") {
            guard let uids = volume.annotation(journal)?.split(separator: ",") else { continue }
            _ = try hooks.unlock(
                uids.map(String.init), in: PersistentVolume(volume.json).spec.claimRef?.namespace)
            try client.call(
                "PATCH", "/api/v1/persistentvolumes/" + volume.name,
                VolumeKeys.patch([journal: nil]))
        }
        if let failure { throw failure }
    }
}
