internal import BackupPlan
internal import Messages
internal import Objects
internal import Primitives
internal import ResourceModel
internal import StoreModel
internal import VolumeProtocol

extension KeptDirectory {
    /// Those of the nodes that exist, the oldest first.
    static func all(in store: any KeyValueClient) async throws -> [KeptDirectory] {
        var found: [KeptDirectory] = []
        for record in try await store.range(
            RangeRequest(.prefix(VolumeKeys.keptPrefix)), isSerializable: false
        ).answer.keyValues {
            let node = String(
                decoding: record.key.dropFirst(VolumeKeys.keptPrefix.utf8.count), as: UTF8.self)
            // The node replaces a damaged list.
            guard let list = (try? JSON(parsing: record.value)).objectValue, !list.isEmpty,
                try await store.document("/registry/core/nodes/" + node).value != nil
            else { continue }
            // The names become a part of printed commands.
            for member in list.members
            where NameRule.dns1123Subdomain.allows(member.name.replacing("_", with: "-")) {
                found.append(
                    KeptDirectory(node: node, name: member.name, entry: .init(member.value)))
            }
        }
        return found.sorted { $0.entry.time ?? "" < $1.entry.time ?? "" }
    }

    /// Whether a new claim of the same name has taken the place of this data, and no person has accepted that.
    /// - Parameter volume: that of the new claim, once it has one.
    func isStranded(
        by claim: PersistentVolumeClaim, volume: PersistentVolume?, statefulSets: [StatefulSet]
    ) -> Bool {
        guard ![claim.spec.volumeName, "pvc-" + claim.uid].contains(name), !claim.isTerminating,
            claim.controller?.kind?.kind != "Pod", volume?.annotation(Self.discard) != "true",
            volume.map({ VolumeBackupState.node(of: $0) != nil }) != false
        else { return false }
        // Such a StatefulSet discards claims whenever it is scaled down and up again.
        return !statefulSets.contains { set in
            set.spec.persistentVolumeClaimRetentionPolicy?.whenScaled == "Delete"
                && claim.creation.seconds - set.creation.seconds > 60
                && set.spec.volumeClaimTemplates.contains {
                    claim.name.hasPrefix("\($0.name)-\(set.name)-")
                }
        }
    }
}
