internal import BackupPolicies
internal import Messages
internal import Objects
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
        for key in try await keys(under: VolumeKeys.keptPrefix) {
            let node: String = String(key.trimmingPrefix(VolumeKeys.keptPrefix))
            guard try await store.document("/registry/core/nodes/" + node).value != nil else {
                continue
            }
            let record: JSON? = try await store.document(key).value
            for member in record.objectValue?.members ?? [] where !known.contains(member.name) {
                guard let time = KeelsonV1.RetainedVolume(member.value).time else { continue }
                add(member.name, on: node, "kept since its claim was deleted at " + time)
            }
            for name in (record[VolumeKeys.orphans].arrayValue ?? []).compactMap(\.stringValue)
            where !known.contains(name) {
                add(
                    name, on: node, "no PersistentVolume: stays in node/volumes until you remove it"
                )
            }
        }
        return rows
    }
}
