package import ResourceModel

extension KindDefinition {
    /// A sort of storage, and who makes volumes of it.
    package static let storageClass = KindDefinition(
        group: "storage.k8s.io", version: "v1", kind: "StorageClass", resource: "storageclasses",
        shortNames: ["sc"], isNamespaced: false, schema: .storageClass,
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
                    guard let old else { return }
                    let fixed = ["provisioner", "parameters", "reclaimPolicy", "volumeBindingMode"]
                    for field in fixed where object[field] != old[field] {
                        findings.forbidden(field, "updates to \(field) are forbidden.")
                    }
                }
            }))
}

extension ObjectSchema {
    static let storageClass = resource(
        "io.k8s.api.storage.v1.StorageClass", "A sort of storage, and who makes volumes of it.",
        [
            Field(2, "provisioner", .text, "Who makes its volumes.", isRequired: true),
            Field(3, "parameters", .map(of: .text), "What the provisioner needs to know."),
            Field(
                4, "reclaimPolicy", .oneOf("Delete", "Retain"),
                "What becomes of volumes when their claims are gone.", default: "Delete"),
            Field(5, "mountOptions", .list(.text), "How volumes are to be mounted."),
            Field(
                6, "allowVolumeExpansion", .boolean, "Whether volumes may grow.").keepingZero,
            Field(
                7, "volumeBindingMode", .oneOf("Immediate", "WaitForFirstConsumer"),
                "When claims get their volumes: at once, or with their first pod.",
                default: "Immediate"),
        ])
}
