package import ResourceModel

extension KindDefinition {
    /// Storage that outlives the pods that use it, as somebody asks for it.
    package static let persistentVolumeClaim = KindDefinition(
        "core.v1.PersistentVolumeClaim",
        columns: [
            .shown("Status", "The phase of the claim.") { $0.storagePhase },
            .text("Volume", at: "spec.volumeName", "The volume that is bound to it."),
            .shown("Capacity", "The storage capacity.") {
                $0.value(at: "spec.volumeName").isUnset
                    ? "" : $0.amountText(at: "status.capacity.storage")
            },
            .shown("Access Modes", "The access modes.") {
                $0.value(at: "spec.volumeName").isUnset
                    ? "" : $0.accessModesText(at: "status.accessModes")
            },
            .text("StorageClass", at: "spec.storageClassName", "The StorageClass."),
            .text(
                "VolumeAttributesClass", at: "spec.volumeAttributesClassName", absent: "<unset>",
                "The class of the volume's attributes."),
            .age,
            .text(
                "VolumeMode", at: "spec.volumeMode", priority: 1, absent: "<unset>",
                "A file system or a raw device."),
        ],
        strategy: Strategy(
            setDefaults: { $0.setDefault("Filesystem", at: "spec.volumeMode") },
            prepareForCreate: { object in
                object["status"] = ["phase": "Pending"]
                object.addFinalizer("kubernetes.io/pvc-protection")
            },
            validate: { object, old in
                Findings.collect { findings in
                    let spec = object["spec"]
                    findings.accessModes("spec.accessModes", spec["accessModes"])
                    findings.labelSelector("spec.selector", spec["selector"])
                    findings.storage(
                        "spec.resources[storage]", spec["resources"]["requests"]["storage"])
                    findings.volumeMode("spec.volumeMode", spec["volumeMode"])
                    findings.fixedClaim(spec, was: old)
                }
            }))
}

extension Findings {
    /// What a claim asks for stays. What was left open is filled in once: its class, and the
    /// volume that it gets.
    fileprivate mutating func fixedClaim(_ spec: JSON?, was old: JSON?) {
        guard let old else { return }
        let before = old["spec"]
        var spec = spec
        if before["volumeName"].isUnset { spec["volumeName"] = before["volumeName"] }
        if before["storageClassName"] == nil { spec["storageClassName"] = nil }
        if spec["resources"] != before["resources"] {
            forbidden(
                "spec.resources",
                "only dynamically provisioned pvc can be resized and the storageclass that "
                    + "provisions the pvc must support resize")
            spec["resources"] = before["resources"]
        }
        if spec != before {
            forbidden(
                "spec",
                "spec is immutable after creation except resources.requests and "
                    + "volumeAttributesClassName for bound claims")
        }
    }
}
