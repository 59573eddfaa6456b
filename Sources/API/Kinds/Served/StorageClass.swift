package import ResourceModel

extension KindDefinition {
    /// A sort of storage, and who makes volumes of it.
    package static let storageClass = KindDefinition(
        "storage.v1.StorageClass",
        columns: [
            .shown("Name", "Its name, and whether claims without a class get it.") { object in
                let name = object.value(at: "metadata.name").stringValue ?? ""
                let annotations = object.value(at: "metadata.annotations")
                let isDefault = annotations["storageclass.kubernetes.io/is-default-class"]
                return isDefault == "true" ? name + " (default)" : name
            },
            .text("Provisioner", at: "provisioner", "The volume provisioner."),
            .text(
                "ReclaimPolicy", at: "reclaimPolicy", absent: "Delete",
                "The reclaim policy of its volumes."),
            .text(
                "VolumeBindingMode", at: "volumeBindingMode", absent: "Immediate",
                "The volume binding mode."),
            Column("AllowVolumeExpansion", "Whether volumes can be expanded.") { object, _ in
                .bool(object["allowVolumeExpansion"] == true)
            },
            .age,
        ],
        strategy: Strategy(
            validate: { object, old in
                Findings.collect { findings in
                    let provisioner = object["provisioner"].string.lowercased()
                    findings.form("provisioner", .string(provisioner), .qualifiedName)
                    // Rancher's provisioner brings a class of the built-in one's name.
                    guard let old, !object.replacesBuiltInClass(old) else { return }
                    let fixed = ["provisioner", "parameters", "reclaimPolicy", "volumeBindingMode"]
                    for field in fixed where object[field] != old[field] {
                        findings.forbidden(field, "updates to \(field) are forbidden.")
                    }
                }
            }))
}

extension JSON {
    /// Whether this StorageClass gives the name of the built-in one to another provisioner.
    package func replacesBuiltInClass(_ old: JSON) -> Bool {
        old["metadata"]["name"] == "local-path"
            && old["provisioner"] == .string(LocalStorage.provisioner)
            && self["provisioner"] != old["provisioner"]
    }
}
