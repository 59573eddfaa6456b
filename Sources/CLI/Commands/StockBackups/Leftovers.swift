internal import ClusterAccess
internal import Objects
internal import ResourceModel

/// Removes what backups and restores of claims have made, after their end or their crash. Every call blocks.
struct Leftovers {
    let client: ClusterClient
    /// Whether a backup of the claim with this UID is under way.
    var isActive: (String) -> Bool = { _ in false }

    /// - Parameter labels: narrows it to some workers. Without it, a running restore is spared, which some command drives.
    func removeWorkers(in namespace: String?, labels: [String]? = nil) throws {
        let selector: String =
            WorkerPodSpec.label + (labels.map { " in (\($0.joined(separator: ",")))" } ?? "")
        for (resource, api) in [
            ("pods", "/api/v1"), ("persistentvolumeclaims", "/api/v1"),
            ("volumesnapshots", ClaimSnapshot.api),
        ] {
            for object in try client.items(
                ClusterClient.path(resource, in: namespace, api: api), labels: selector)
            where !object.isTerminating {
                let uid = String(
                    object.labels[WorkerPodSpec.label].stringValue?.trimmingPrefix("backup-") ?? "")
                guard
                    object.name.hasPrefix(WorkerPodSpec.prefix(.backup))
                        ? !isActive(uid) : resource == "pods" && Pod(object.json).isFinished
                else { continue }
                try client.callIfFound(
                    "DELETE",
                    ClusterClient.path(resource, in: object.namespace, object.name, api: api))
            }
        }
    }

    /// Clones and snapshots go also where their class retains, and hooks that a crash has left out are run.
    func reclaimStorage() throws {
        func isOurs(_ object: Resource, _ user: JSON?) -> Bool {
            // Only what was provisioned for it has its UID in the name.
            user["name"].stringValue?.hasPrefix(WorkerPodSpec.prefix(.backup)) == true
                && user["uid"].stringValue.map(object.name.hasSuffix) == true
        }
        let contents: String = ClaimSnapshot.api + "/volumesnapshotcontents"
        for content in try client.items(contents)
        where isOurs(content, content.json["spec"]["volumeSnapshotRef"]) {
            let user: JSON? = content.json["spec"]["volumeSnapshotRef"]
            if content.json["spec"]["deletionPolicy"] != "Delete" {
                try client.callIfFound(
                    "PATCH", "\(contents)/\(content.name)", ["spec": ["deletionPolicy": "Delete"]])
            }
            let snapshot: String = ClusterClient.path(
                "volumesnapshots", in: user["namespace"].stringValue, user["name"].stringValue,
                api: ClaimSnapshot.api)
            if try client.callIfFound("GET", snapshot) == nil {
                try client.callIfFound("DELETE", "\(contents)/\(content.name)")
            }
        }
        var results: [Result<Void, any Error>] = []
        for volume in try client.items("/api/v1/persistentvolumes") {
            let spec: PersistentVolumeSpec = PersistentVolume(volume.json).spec
            if isOurs(volume, spec.claimRef), spec.persistentVolumeReclaimPolicy == "Retain" {
                try client.callIfFound(
                    "PATCH", "/api/v1/persistentvolumes/" + volume.name,
                    ["spec": ["persistentVolumeReclaimPolicy": "Delete"]])
            }
            guard let uids = volume.annotation(PodHooks.journal),
                !isActive(spec.claimRef["uid"].stringValue ?? "")
            else { continue }
            let pods: [Resource] = try client.items(
                ClusterClient.path("pods", in: spec.claimRef["namespace"].stringValue)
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
