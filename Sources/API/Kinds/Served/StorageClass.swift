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
            .text("Provisioner", at: "provisioner", "Who makes its volumes."),
            .text(
                "ReclaimPolicy", at: "reclaimPolicy", absent: "Delete",
                "What becomes of volumes when their claims are gone."),
            .text(
                "VolumeBindingMode", at: "volumeBindingMode", absent: "Immediate",
                "When claims get their volumes."),
            .shown("AllowVolumeExpansion", "Whether volumes may grow.") { object in
                object["allowVolumeExpansion"] == true ? "true" : "false"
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
