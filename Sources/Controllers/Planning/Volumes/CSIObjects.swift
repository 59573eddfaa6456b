internal import Primitives
package import ResourceModel

extension GroupVersionKind {
    package static let csiDriver: GroupVersionKind = storage("CSIDriver")
    package static let csiNode: GroupVersionKind = storage("CSINode")
    package static let csiStorageCapacity: GroupVersionKind = storage("CSIStorageCapacity")
    package static let volumeAttachment: GroupVersionKind = storage("VolumeAttachment")

    private static func storage(_ kind: String) -> GroupVersionKind {
        GroupVersionKind(group: "storage.k8s.io", version: "v1", kind: kind)
    }
}

/// A volume as its CSI driver knows it, and the names that Kubernetes derives from that.
package struct CSIHandle: Hashable, Sendable {
    package let driver: String
    package let id: String

    package init(driver: String, id: String) {
        (self.driver, self.id) = (driver, id)
    }

    /// As in a Node's `volumesInUse` and `volumesAttached`.
    package var uniqueName: String { "kubernetes.io/csi/\(driver)^\(id)" }

    package func attachmentName(on node: String) -> String {
        "csi-" + Self.digest(id + driver + node)
    }

    /// SHA-256, in hexadecimal.
    package static func digest(_ text: String) -> String {
        var digest: Digest = Digest()
        digest.update(Bytes(text.utf8))
        return digest.text
    }
}

extension PersistentVolume {
    package var csi: CSIHandle? {
        spec.csi.map { CSIHandle(driver: $0.driver, id: $0.volumeHandle) }
    }
}

extension Observed {
    /// The volume that is bound to a claim.
    func volume(ofClaim reference: ObjectReference) -> PersistentVolume? {
        guard let claim = object(reference).map({ VolumeClaim($0.json) }),
            let found = self[.persistentVolume][ObjectKey("", claim.volumeName ?? "")]
        else { return nil }
        let volume: PersistentVolume = PersistentVolume(found.json)
        return volume.isBound(to: claim) ? volume : nil
    }

    /// How many volumes each driver can have on a node; drivers without a limit are left out.
    func volumeLimits(of node: String) -> [(driver: String, limit: Int)] {
        drivers(on: node).compactMap { driver in driver.allocatable?.count.map { (driver.name, $0) }
        }
    }

    private func drivers(on node: String) -> [StorageV1.CSINodeDriver] {
        self[.csiNode][ObjectKey("", node)].map { StorageV1.CSINode($0.json).spec.drivers } ?? []
    }

    func spec(ofDriver name: String) -> StorageV1.CSIDriverSpec? {
        self[.csiDriver][ObjectKey("", name)].map { StorageV1.CSIDriver($0.json).spec }
    }

    /// Whether a driver with `preventPodSchedulingIfMissing` has yet to register on a node.
    func awaitsDriver(_ driver: String, on node: String) -> Bool {
        spec(ofDriver: driver)?.preventPodSchedulingIfMissing == true
            && !drivers(on: node).contains { $0.name == driver }
    }

    /// Whether a driver that publishes its capacity has room for a claim where a node can reach it.
    func hasCapacity(for claim: VolumeClaim, on node: Resource) -> Bool {
        guard let storageClass = storageClass(of: claim),
            spec(ofDriver: storageClass.provisioner)?.storageCapacity == true
        else { return true }
        let wanted: Quantity = PersistentVolume.amount(claim.storage)
        let suitable: [Resource] = self[.csiStorageCapacity].all { object in
            let offer = StorageV1.CSIStorageCapacity(object.json)
            let size: Quantity = offer.maximumVolumeSize ?? offer.capacity ?? Quantity(Int64(0))
            guard offer.storageClassName == storageClass.name, size >= wanted,
                let topology = offer.nodeTopology?.json
            else { return false }
            // Admission refuses what is no selector.
            return (try? LabelSelector(object: topology))?.matches(node.labels) ?? false
        }
        return !suitable.isEmpty
    }
}
