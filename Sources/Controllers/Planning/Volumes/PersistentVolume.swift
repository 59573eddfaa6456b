internal import Primitives
package import ResourceModel

/// What planners and nodes ask of a PersistentVolume.
extension PersistentVolume {
    /// Holds a volume as long as a claim has it.
    static let protection = "kubernetes.io/pv-protection"

    /// The claim that has it, or is to have it; nil if it is free.
    var claimReference: JSON? { spec.claimRef }
    /// The uid of the claim that has it; empty if none does.
    var claimUID: String { claimReference["uid"].stringValue ?? "" }

    var className: String { annotation(VolumeClaim.classAnnotation) ?? spec.storageClassName }

    /// Whether it goes when its claim is gone.
    package var goesWithClaim: Bool {
        spec.persistentVolumeReclaimPolicy == "Delete"
    }

    /// Whether it is deleted with a claim. Of storage that somebody made by hand nothing is.
    func goesWith(_ claim: VolumeClaim) -> Bool {
        goesWithClaim && folder != nil && !claimUID.isEmpty && claimUID == claim.uid
    }

    /// Whether it is bound to a claim, and the claim to it.
    package func isBound(to claim: VolumeClaim) -> Bool {
        claim.volumeName == name && !claimUID.isEmpty && claimUID == claim.uid
    }

    /// Whether it is for this claim alone.
    func isReserved(for claim: VolumeClaim) -> Bool {
        guard let reference = claimReference else { return false }
        return reference["namespace"].stringValue == claim.namespace
            && reference["name"].stringValue == claim.name
            && (claimUID.isEmpty || claimUID == claim.uid)
    }

    /// Whether a node can reach it.
    func isReachable(from node: Resource) -> Bool {
        guard let required = json.value(at: "spec.nodeAffinity.required") else { return true }
        return NodeChoice.selects(required, node)
    }
}

/// Volumes that are folders of a node.
extension PersistentVolume {
    /// The volume that a claim gets on a node.
    static func make(
        for claim: VolumeClaim, _ storageClass: StorageClass, on node: String
    ) -> JSON {
        let name = claim.ownVolumeName
        let isNode: JSON = [
            "key": "kubernetes.io/hostname", "operator": "In", "values": [.string(node)],
        ]
        return [
            "apiVersion": "v1", "kind": "PersistentVolume",
            "metadata": [
                "name": .string(name), "finalizers": [.string(LocalStorage.finalizer)],
                "annotations": [
                    "pv.kubernetes.io/provisioned-by": .string(LocalStorage.provisioner),
                    LocalStorage.stateAnnotation: "new",
                ],
            ],
            "spec": [
                "accessModes": .array(claim.accessModes),
                "capacity": ["storage": claim.storage ?? 0], "claimRef": claim.claimReference,
                "local": ["path": .string(LocalStorage.path(ofVolume: name))],
                "nodeAffinity": [
                    "required": ["nodeSelectorTerms": [["matchExpressions": [isNode]]]]
                ],
                "persistentVolumeReclaimPolicy": storageClass.json["reclaimPolicy"] ?? "Delete",
                "storageClassName": .string(storageClass.name),
            ],
        ]
    }

    /// Its folder, below that of its node's agent; nil for storage that is elsewhere. Whatever
    /// somebody writes into a volume, this is the folder of its name and no other.
    package var folder: String? {
        let folder = LocalStorage.path(ofVolume: name)
        let isFileName = BytePath(name).isFileName
        return isFileName && json.value(at: "spec.local.path") == .string(folder) ? folder : nil
    }

    /// The node that has the folder.
    package var nodeName: String? {
        let terms = json.value(at: "spec.nodeAffinity.required.nodeSelectorTerms")
        return terms[0]["matchExpressions"][0]["values"][0].stringValue
    }
}

extension Observed {
    /// The volume that is there for a claim alone.
    func volume(reservedFor claim: VolumeClaim) -> PersistentVolume? {
        let own = self[.persistentVolume][ObjectKey("", claim.ownVolumeName)]
        let candidates = own.map { [$0] } ?? self[.persistentVolume].all
        return candidates.map { PersistentVolume($0.json) }
            .first {
                $0.isReserved(for: claim) && !$0.isTerminating && $0.isBlock == claim.isBlock
                    && (!$0.claimUID.isEmpty || $0.folder != nil || $0.mismatch(with: claim) == nil)
            }
    }

    /// The free volumes that have all that a claim asks for, on whichever node.
    func freeVolumes(for claim: VolumeClaim) -> [PersistentVolume] {
        self[.persistentVolume].all.map { PersistentVolume($0.json) }.filter { $0.suits(claim) }
    }
}

extension [PersistentVolume] {
    /// The smallest of them.
    /// - Parameters:
    ///   - node: has to reach it; nil if any node may.
    ///   - taken: the names of those that others are to have.
    func smallest(on node: Resource?, besides taken: Set<String> = []) -> PersistentVolume? {
        // Immediate binding saves volumes with more access modes for the claims that need them.
        func modes(_ volume: PersistentVolume) -> Int {
            node == nil ? volume.json.value(at: "spec.accessModes").arrayValue?.count ?? 0 : 0
        }
        return filter { volume in
            !taken.contains(volume.name) && node.map { volume.isReachable(from: $0) } ?? true
        }.min { (modes($0), $0.capacity, $0.name) < (modes($1), $1.capacity, $1.name) }
    }
}

extension PersistentVolume {
    fileprivate func suits(_ claim: VolumeClaim) -> Bool {
        guard claimReference == nil, !isTerminating else { return false }
        guard className == claim.className ?? "" else { return false }
        return mismatch(with: claim) == nil && claim.selector?.matches(labels) ?? true
    }

    /// Why it cannot give a claim what that asks for, in Kubernetes' words; nil if it can. One that is
    /// reserved for the claim may have any class.
    func mismatch(with claim: VolumeClaim) -> String? {
        let attributes: String = "spec.volumeAttributesClassName"
        let modes: [JSON] = json.value(at: "spec.accessModes").arrayValue ?? []
        if capacity < Self.amount(claim.storage) { return "requested PV is too small" }
        if claimReference == nil, let wanted = claim.className, className != wanted {
            return "storageClassName does not match"
        }
        if json.value(at: attributes) ?? "" != claim.json.value(at: attributes) ?? "" {
            return "volumeAttributesClassName does not match"
        }
        if isBlock != claim.isBlock { return "incompatible volumeMode" }
        return claim.accessModes.allSatisfy(modes.contains) ? nil : "incompatible accessMode"
    }

    package var isBlock: Bool { spec.volumeMode == "Block" }

    package var capacity: Quantity { spec.capacity["storage"] ?? Quantity(billionths: 0) }

    package static func amount(_ value: JSON?) -> Quantity {
        // Admission lets nothing through that is no quantity.
        value.flatMap { try? Quantity($0) } ?? Quantity(billionths: 0)
    }
}
