internal import BackupPlan
internal import ClusterAccess
internal import Objects
internal import ResourceModel
internal import VolumeProtocol

/// Keeps the pods of a namespace away from claims while those are filled, by scaling their workloads to zero. Every call blocks.
struct PausedWorkloads {
    let namespace: String
    let client: ClusterClient

    private func path(_ resource: String, _ name: String? = nil) -> String {
        ClusterClient.path(resource, in: namespace, name, api: "/apis/apps/v1")
    }

    /// - Parameter isDryRun: only refuses what could not be paused.
    /// - Returns: the names of the workloads.
    @discardableResult
    func pause(usersOf claim: String, isDryRun: Bool) throws -> Set<String> {
        var names: Set<String> = []
        for pod in try client.users(of: [claim], in: namespace) where !pod.isTerminating {
            var (workload, place): (Resource, String?) = (Resource(pod.json), nil)
            while let owner = workload.controller, let kind = owner.kind, kind.group == "apps",
                kind.kind != "DaemonSet",
                case let next = path(kind.kind.lowercased() + "s", owner.name),
                let found = try client.callIfFound("GET", next)
            {
                (workload, place) = (Resource(found), next)
            }
            guard let place,
                StatefulSet(workload.json).spec.persistentVolumeClaimRetentionPolicy?.whenScaled
                    != "Delete"
            else {
                throw VolumeError(
                    "pod \(pod.name) uses the claim, and "
                        + (place == nil
                            ? "has no workload to scale down: delete it first"
                            : "its StatefulSet would delete it when scaled down: set whenScaled to Retain first")
                )
            }
            names.insert("\(workload.kind.kind.lowercased())/\(workload.name)")
            guard !isDryRun else { continue }
            if let count = workload.integer("spec.replicas"), count > 0 {
                var patch: JSON = VolumeKeys.patch([AssignedFields.pausedReplicas: "\(count)"])
                patch["spec"] = ["replicas": 0]
                try client.call("PATCH", place + "?fieldManager=keelson-restore", patch)
            }
            // A StatefulSet scales down only while its pods are ready.
            try client.callIfFound("DELETE", ClusterClient.path("pods", in: namespace, pod.name))
        }
        return names
    }

    private static func uses(_ claim: String, _ workload: Resource) -> Bool {
        let set = StatefulSet(workload.json)
        return set.spec.template.spec.volumes.contains {
            $0.persistentVolumeClaim?.claimName == claim
        }
            || set.spec.volumeClaimTemplates.contains { claim.hasPrefix("\($0.name)-\(set.name)-") }
    }

    /// - Parameter held: the claims that restores are still filling.
    func resume(usersOf claim: String, unlessUsing held: [String], except: Set<ObjectName>) throws {
        for resource in ["statefulsets", "deployments", "replicasets"] {
            for workload in try client.items(path(resource))
            where !except.contains(
                ObjectName(kind: resource + ".apps", namespace: namespace, name: workload.name))
            {
                // With no claim held, this also finds a workload whose template has changed since.
                guard
                    let count = workload.annotation(AssignedFields.pausedReplicas).flatMap({
                        Int64($0)
                    }),
                    held.isEmpty || Self.uses(claim, workload),
                    !held.contains(where: { Self.uses($0, workload) })
                else { continue }
                var patch: JSON = VolumeKeys.patch([AssignedFields.pausedReplicas: nil])
                // A Deployment copies its annotations to its ReplicaSet. A user may have scaled the workload up since.
                if workload.controller?.kind?.kind != "Deployment",
                    workload.integer("spec.replicas") == 0
                {
                    patch["spec"] = ["replicas": .integer(count)]
                }
                try client.call(
                    "PATCH", path(resource, workload.name) + "?fieldManager=keelson-restore", patch)
            }
        }
    }
}
