import ResourceModel

/// What planners ask of a storage class.
extension StorageClass {
    /// Whether its volumes are folders of the nodes.
    var isLocal: Bool { provisioner == LocalStorage.provisioner }

    /// Whether claims get their volumes only once a pod that uses them has a node. Without a node
    /// there is no place for a folder, whatever the class says.
    var waitsForPod: Bool { isLocal || volumeBindingMode == "WaitForFirstConsumer" }

    /// Whether claims get it that name none.
    package var isDefault: Bool { annotation("storageclass.kubernetes.io/is-default-class") == "true" }

    /// Whether a volume can be made for a claim.
    func provides(for claim: VolumeClaim) -> Bool {
        // Who selects volumes by their labels wants one that is there.
        isLocal ? claim.selector == nil && obstacle(to: claim) == nil : isExternal
    }

    /// Whether a program outside the control plane makes its volumes. The prefix is that of
    /// `no-provisioner` and of Kubernetes' former built-in provisioners.
    var isExternal: Bool { !isLocal && !provisioner.hasPrefix("kubernetes.io/") }

    /// Why no directory can serve a claim.
    func obstacle(to claim: VolumeClaim) -> String? {
        guard isLocal else { return nil }
        let feature: String? =
            claim.isBlock
            ? "volumeMode Block" : claim.json["spec"]["dataSource"] != nil ? "dataSource" : nil
        return feature.map {
            "storageclass \(GoText.quoted(name)) provisions empty directories and does not "
                + "support \($0); use the class of a CSI driver"
        }
    }

    /// Whether its `allowedTopologies` include a node.
    func allows(_ node: Resource) -> Bool {
        let terms: [JSON] = json["allowedTopologies"].arrayValue ?? []
        return terms.isEmpty
            || terms.contains { term in
                (term["matchLabelExpressions"].arrayValue ?? []).allSatisfy { rule in
                    let value: JSON? = node.labels[rule["key"].stringValue ?? ""]
                    return (rule["values"].arrayValue ?? []).contains { $0 == value }
                }
            }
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
