package import ResourceModel

extension KindDefinition {
    /// Storage that is there, for a claim to have.
    package static let persistentVolume = KindDefinition(
        group: "", version: "v1", kind: "PersistentVolume", resource: "persistentvolumes",
        shortNames: ["pv"], isNamespaced: false, hasStatus: true, schema: .persistentVolume,
        columns: [
            .shown("Capacity", "How much it holds.") {
                $0.amountText(at: "spec.capacity.storage")
            },
            .shown("Access Modes", "How it may be mounted.") {
                $0.accessModesText(at: "spec.accessModes")
            },
            .text(
                "Reclaim Policy", at: "spec.persistentVolumeReclaimPolicy",
                "What becomes of it when its claim is gone."),
            .shown("Status", "Whether a claim has it, or it is to go.") { $0.storagePhase },
            .shown("Claim", "The claim that has it.") { object in
                guard let claim = object.value(at: "spec.claimRef") else { return "" }
                let namespace = claim["namespace"].stringValue ?? ""
                return namespace + "/" + (claim["name"].stringValue ?? "")
            },
            .text("StorageClass", at: "spec.storageClassName", "The class of storage."),
            .text(
                "VolumeAttributesClass", at: "spec.volumeAttributesClassName", absent: "<unset>",
                "The class of its attributes."),
            .text("Reason", at: "status.reason", "Why it is in its state, in one word."),
            .age,
            .text(
                "VolumeMode", at: "spec.volumeMode", priority: 1, absent: "<unset>",
                "A file system or a raw device."),
        ],
        strategy: Strategy(
            prepareForCreate: { object in
                object["status"] = ["phase": "Pending"]
                object.addFinalizer("kubernetes.io/pv-protection")
            },
            validate: { object, old in
                Findings.collect { findings in
                    let spec = object["spec"]
                    findings.accessModes("spec.accessModes", spec["accessModes"])
                    findings.storage("spec.capacity[storage]", spec["capacity"]["storage"])
                    findings.volumeMode("spec.volumeMode", spec["volumeMode"])
                    findings.place(spec, was: old)
                }
            }))
}

extension Findings {
    /// Where the storage is: at one place, which stays.
    fileprivate mutating func place(_ spec: JSON?, was old: JSON?) {
        let kinds = ["hostPath", "local"]
        let sources = kinds.filter { spec[$0] != nil }
        if sources.isEmpty { required("spec", "must specify a volume type") }
        for source in sources.dropFirst() {
            forbidden("spec.\(source)", "may not specify more than 1 volume type")
        }
        for source in sources {
            let path = spec[source]["path"].stringValue ?? ""
            if path.split(separator: "/").contains("..") {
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

extension ObjectSchema {
    static let persistentVolume = resource(
        "io.k8s.api.core.v1.PersistentVolume", "Storage that outlives the pods that use it.",
        [
            Field(2, "spec", .object(.persistentVolumeSpec), "Where it is, and who may have it."),
            Field(3, "status", .object(.persistentVolumeStatus), "Its state as last observed."),
        ])

    static let persistentVolumeSpec = ObjectSchema(
        "io.k8s.api.core.v1.PersistentVolumeSpec", "Where storage is, and who may have it.",
        [
            Field(1, "capacity", .map(of: .quantity), "How much it holds."),
            Field(
                3, "hostPath", .object(.hostPathVolumeSource),
                "A path that every node has.").nested(in: 2),
            Field(
                20, "local", .object(.localVolumeSource),
                "A path of the node that its affinity selects.").nested(in: 2),
            Field(3, "accessModes", .list(.text), "How it may be mounted."),
            Field(4, "claimRef", .object(.objectReference), "The claim that has it."),
            Field(
                5, "persistentVolumeReclaimPolicy", .oneOf("Delete", "Recycle", "Retain"),
                "What becomes of it when its claim is gone.", default: "Retain"),
            Field(6, "storageClassName", .text, "The class of storage."),
            Field(7, "mountOptions", .list(.text), "How it is to be mounted."),
            Field(
                8, "volumeMode", .oneOf("Block", "Filesystem"),
                "A file system or a raw device.", default: "Filesystem"),
            Field(
                9, "nodeAffinity", .object(.volumeNodeAffinity), "The nodes that can reach it."),
        ])

    static let localVolumeSource = ObjectSchema(
        "io.k8s.api.core.v1.LocalVolumeSource", "A path of one node.",
        [
            Field(
                1, "path", .text,
                "The path; one without a / in front is below the folder of the node's agent.",
                isRequired: true),
            Field(2, "fsType", .text, "Its file system.").keepingZero,
        ])

    static let volumeNodeAffinity = ObjectSchema(
        "io.k8s.api.core.v1.VolumeNodeAffinity", "The nodes that can reach a volume.",
        [
            Field(1, "required", .object(.nodeSelector), "What a node must be."),
        ])

    static let persistentVolumeStatus = ObjectSchema(
        "io.k8s.api.core.v1.PersistentVolumeStatus", "A volume as last observed.",
        [
            Field(1, "phase", .text, "Pending, Available, Bound, Released or Failed."),
            Field(2, "message", .text, "Why it is in its state, for people."),
            Field(3, "reason", .text, "Why it is in its state, in one word."),
            Field(
                4, "lastPhaseTransitionTime", .time(isMicro: false),
                "When its phase last changed."),
        ])
}
