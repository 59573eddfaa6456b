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
            setDefaults: { object in
                object.setDefault("Filesystem", at: "spec.volumeMode")
            },
            prepareForCreate: { object in
                object["spec"]?.mirrorDataSource()
                object["status"] = ["phase": "Pending"]
                object.addFinalizer("kubernetes.io/pvc-protection")
            },
            prepareForUpdate: { object, old in
                guard old["spec"]["dataSource"] != nil, old["spec"]["dataSourceRef"] != nil else { return }
                object["spec"]?.mirrorDataSource()
            },
            validate: { object, old in
                Findings.collect { findings in
                    let spec = object["spec"]
                    findings.accessModes("spec.accessModes", spec["accessModes"])
                    findings.labelSelector("spec.selector", spec["selector"])
                    findings.storage(
                        "spec.resources[storage]", spec["resources"]["requests"]["storage"])
                    findings.fixedClaim(spec, was: old)
                }
            }))
}

extension JSON {
    /// Provisioners read `dataSource` or `dataSourceRef`, so each is filled from the other.
    fileprivate mutating func mirrorDataSource() {
        if self["dataSourceRef"] == nil { self["dataSourceRef"] = self["dataSource"] }
        if self["dataSource"] == nil, self["dataSourceRef"]["namespace"].isUnset {
            self["dataSource"] = self["dataSourceRef"]
            self["dataSource"]?["namespace"] = nil
        }
    }
}

extension Findings {
    /// What a claim asks for stays. What was left open is filled in once: its class, and the
    /// volume that it gets.
    fileprivate mutating func fixedClaim(_ spec: JSON?, was old: JSON?) {
        guard let old else { return }
        var before = old["spec"]
        before?.mirrorDataSource()
        var spec = spec
        if before["volumeName"].isUnset { spec["volumeName"] = before["volumeName"] }
        if before["storageClassName"] == nil { spec["storageClassName"] = nil }
        if old["status"]["phase"] == "Bound" {
            let sizes = [
                spec["resources"]["requests"], before["resources"]["requests"],
                old["status"]["capacity"],
            ].map { $0["storage"].flatMap { try? Quantity($0) } ?? Quantity(billionths: 0) }
            // A request that the driver could not meet may be lowered again.
            if sizes[0] < sizes[1], sizes[0] <= sizes[2] {
                forbidden(
                    "spec.resources.requests.storage", "field can not be less than status.capacity")
            }
            spec["resources"]["requests"]["storage"] = before["resources"]["requests"]["storage"]
            spec["volumeAttributesClassName"] = before["volumeAttributesClassName"]
        }
        if spec != before {
            forbidden(
                "spec",
                "spec is immutable after creation except resources.requests and "
                    + "volumeAttributesClassName for bound claims")
        }
    }
}
