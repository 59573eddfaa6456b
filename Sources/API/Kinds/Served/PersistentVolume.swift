internal import Primitives
package import ResourceModel

extension KindDefinition {
    /// Storage that is there, for a claim to have.
    package static let persistentVolume = KindDefinition(
        "core.v1.PersistentVolume",
        columns: [
            .shown("Capacity", "The storage capacity.") {
                $0.amountText(at: "spec.capacity.storage")
            },
            .shown("Access Modes", "The access modes.") {
                $0.accessModesText(at: "spec.accessModes")
            },
            .text(
                "Reclaim Policy", at: "spec.persistentVolumeReclaimPolicy",
                "The reclaim policy."),
            .shown("Status", "The phase of the volume.") { $0.storagePhase },
            .shown("Claim", "The bound claim.") { object in
                guard let claim = object.value(at: "spec.claimRef") else { return "" }
                let namespace = claim["namespace"].stringValue ?? ""
                return namespace + "/" + (claim["name"].stringValue ?? "")
            },
            .text("StorageClass", at: "spec.storageClassName", "The StorageClass."),
            .text(
                "VolumeAttributesClass", at: "spec.volumeAttributesClassName", absent: "<unset>",
                "The class of its attributes."),
            .text("Reason", at: "status.reason", "The reason for its phase."),
            .age,
            .text(
                "VolumeMode", at: "spec.volumeMode", priority: 1, absent: "<unset>",
                "A file system or a raw device."),
        ],
        strategy: Strategy(
            prepareForCreate: { object in
                object["status"] = ["phase": "Pending"]
                object["status"]["lastPhaseTransitionTime"] = object["metadata"]["creationTimestamp"]
                object.addFinalizer("kubernetes.io/pv-protection")
            },
            validate: { object, old in
                Findings.collect { findings in
                    let spec = object["spec"]
                    findings.accessModes("spec.accessModes", spec["accessModes"])
                    findings.storage("spec.capacity[storage]", spec["capacity"]["storage"])
                    if let old {
                        findings.immutable(
                            "spec.volumeMode", spec["volumeMode"] ?? "Filesystem",
                            was: old["spec"]["volumeMode"] ?? "Filesystem")
                    }
                    findings.place(spec, was: old)
                }
            }))
}

extension Findings {
    /// Where the storage is: at one place, which stays.
    fileprivate mutating func place(_ spec: JSON?, was old: JSON?) {
        let kinds = [
            "hostPath", "local", "gcePersistentDisk", "awsElasticBlockStore", "glusterfs", "nfs",
            "rbd", "iscsi", "cinder", "cephfs", "fc", "flocker", "flexVolume", "azureFile",
            "vsphereVolume", "quobyte", "azureDisk", "photonPersistentDisk", "portworxVolume",
            "scaleIO", "storageos", "csi",
        ]
        let sources = kinds.filter { spec[$0] != nil }
        if sources.isEmpty { required("spec", "must specify a volume type") }
        for source in sources.dropFirst() {
            forbidden("spec.\(source)", "may not specify more than 1 volume type")
        }
        for source in sources where source == "hostPath" || source == "local" {
            let path = spec[source]["path"].stringValue ?? ""
            if BytePath(path).hasDotDot {
                invalid("spec.\(source).path", .string(path), "must not contain '..'")
            }
        }
        let affinity = spec["nodeAffinity"]
        if spec["local"] != nil, affinity["required"] == nil {
            required("spec.nodeAffinity", "Local volume requires node affinity")
        }
        guard let old else { return }
        if kinds.contains(where: { spec[$0] != old["spec"][$0] }) {
            forbidden(
                "spec.persistentvolumesource",
                "spec.persistentvolumesource is immutable after creation")
        }
        if let before = old["spec"]["nodeAffinity"] {
            immutable("spec.nodeAffinity", affinity, was: before)
        }
    }
}
