internal import BackupPlan
internal import Messages
internal import Objects
internal import Primitives
internal import ResourceModel
internal import VolumeProtocol

extension VolumeService {
    /// The directories on nodes that no claim uses.
    func unclaimedDirectories() async throws -> [KeelsonV1.UnclaimedVolume] {
        var rows: [KeelsonV1.UnclaimedVolume] = []
        func add(_ volume: String, on node: String, _ state: String) {
            rows.append(KeelsonV1.UnclaimedVolume(node: node, volume: volume, state: state))
        }
        let volumes: [PersistentVolume] = try await list("/api/v1/persistentvolumes")
        for volume in volumes where volume.status.phase == "Released" {
            guard let node = VolumeBackupState.node(of: volume),
                let claim = ClaimIdentity(boundTo: volume)
            else { continue }
            add(
                volume.name, on: node,
                "released by claim \(claim.namespace)/\(claim.name)")
        }
        let known: Set<String> = Set(volumes.map(\.name))
        for kept in try await KeptDirectory.all(in: store) where !known.contains(kept.name) {
            let event: String =
                kept.isReplaced
                ? "it was replaced"
                : "its claim \(kept.entry.claim.map { $0 + " " } ?? "")was deleted"
            add(kept.name, on: kept.node, "kept since \(event) at \(kept.entry.time ?? "")")
        }
        for key in try await keys(under: VolumeKeys.keptPrefix) {
            let node: String = String(key.trimmingPrefix(VolumeKeys.keptPrefix))
            guard try await store.document("/registry/core/nodes/" + node).value != nil else {
                continue
            }
            let record: JSON? = try await store.document(key).value
            for name in (record[VolumeKeys.orphans].arrayValue ?? []).compactMap(\.stringValue)
            where !known.contains(name) {
                add(
                    name, on: node, "no PersistentVolume: stays in node/volumes until you remove it"
                )
            }
        }
        return rows
    }

    /// The data of claims that were recreated where a ManifestSet writes. Elsewhere a person has recreated them.
    func strandedDirectories(in namespace: String?) async throws -> [KeptDirectory] {
        guard recorder == nil else { return [] }
        let all: [KeptDirectory] = try await KeptDirectory.all(in: store).filter {
            $0.entry.claim != nil
        }
        guard !all.isEmpty else { return [] }
        let sets: [Resource] = try await list("/apis/keelson.dev/v1alpha1/manifestsets")
        let followed = Set(
            sets.flatMap {
                ($0.annotation("applyset.kubernetes.io/additional-namespaces") ?? "").split(
                    separator: ",")
            })
        var stranded: [KeptDirectory] = []
        for kept in all {
            let path: [String] = BytePath(kept.entry.claim ?? "").segments
            guard path.count == 2, path[0] == namespace ?? path[0],
                let claim = try await object("persistentvolumeclaims", path[1], in: path[0]).map(
                    PersistentVolumeClaim.init)
            else { continue }
            let workloads: [StatefulSet] = try await list(
                "/apis/apps/v1/namespaces/\(claim.namespace)/statefulsets")
            // The annotation outlives a set that is removed.
            let isDeclared: Bool = ([claim.json] + workloads.map(\.json)).contains {
                Resource($0).annotation("keelson.dev/manifest-set") != nil
            }
            guard isDeclared || followed.contains(path[0][...]) else { continue }
            let volume: JSON? = try await object("persistentvolumes", claim.spec.volumeName)
            if kept.isStranded(
                by: claim, volume: volume.map(PersistentVolume.init), statefulSets: workloads)
            {
                stranded.append(kept)
            }
        }
        return stranded
    }

    /// Gives a volume to the node that keeps the directory of its request.
    /// - Returns: false if the volume's own node has to do the work.
    func moveToKeptData(_ situation: VolumeBackupState, _ request: VolumeRequest) async throws
        -> Bool
    {
        guard !situation.isMounted else {
            throw VolumeError("a kept directory can be restored only into a local-path volume")
        }
        guard request.target == nil,
            let kept = try await KeptDirectory.all(in: store).first(where: {
                $0.name == request.kept
            }), kept.node != situation.node
        else { return false }
        guard try await Self.isReady(kept.node, in: store) else {
            throw VolumeError(
                "node \(kept.node), which keeps the data, is not ready: try again when it is back")
        }
        _ = try await replaceablePods(of: situation.identity)
        var move: VolumeRequest = request
        move.target = kept.node
        try await reassign(situation, move, isForced: false)
        return true
    }
}
