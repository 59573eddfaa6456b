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
                    guard let old else { return }
                    let fixed = ["provisioner", "parameters", "reclaimPolicy", "volumeBindingMode"]
                    for field in fixed where object[field] != old[field] {
                        findings.forbidden(field, "updates to \(field) are forbidden.")
                    }
                }
            }))
}
