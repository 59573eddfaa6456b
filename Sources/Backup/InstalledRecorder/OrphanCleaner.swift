package import ClusterAccess
internal import Messages
internal import Objects
internal import ResourceModel
internal import VolumeBackups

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
            where !object.isTerminating {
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

    /// Runs the post hooks that a crash has left out.
    package func finishHooks() throws {
        var results: [Result<Void, any Error>] = []
        for volume in try client.items("/api/v1/persistentvolumes") {
            let spec: PersistentVolumeSpec = PersistentVolume(volume.json).spec
            guard let uids = volume.annotation(PodHooks.journal),
                !isActive(spec.claimRef?.uid ?? "")
            else { continue }
            let pods: [Resource] = try client.items(
                ClusterClient.path("pods", in: spec.claimRef?.namespace)
            ).filter { uids.contains($0.uid) }
            results.append(
                Result {
                    try PodHooks(volume: volume.name, client: client).finish(
                        in: pods.map { Pod($0.json) })
                })
        }
        for result in results { try result.get() }
    }
}
