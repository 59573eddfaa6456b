import ResourceModel

/// What planners ask of a storage class.
struct StorageClass: ObjectView {
    let json: JSON

    init(_ json: JSON) {
        self.json = json
    }

    /// Whether its volumes are folders of the nodes.
    var isLocal: Bool { json["provisioner"] == .string(LocalStorage.provisioner) }

    /// Whether claims get their volumes only once a pod that uses them has a node. Without a node
    /// there is no place for a folder, whatever the class says.
    var waitsForPod: Bool { isLocal || json["volumeBindingMode"] == "WaitForFirstConsumer" }

    /// Whether claims get it that name none.
    var isDefault: Bool { annotation("storageclass.kubernetes.io/is-default-class") == "true" }

    /// Whether a volume can be made for a claim.
    func provides(for claim: VolumeClaim) -> Bool {
        // Who selects volumes by their labels wants one that is there.
        isLocal && claim.selector == nil
    }
}

extension Observed {
    /// The class of a claim: the one that it names, or the newest default; nil if there is none.
    func storageClass(of claim: VolumeClaim) -> StorageClass? {
        if let name = claim.className {
            return self[.storageClass][ObjectKey("", name)].map { StorageClass($0.json) }
        }
        return self[.storageClass].all.map { StorageClass($0.json) }.filter(\.isDefault)
            .max { ($0.creation, $1.name) < ($1.creation, $0.name) }
    }
}
