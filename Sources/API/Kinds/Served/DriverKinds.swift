internal import Objects
import ResourceModel

/// Kinds of CSI and of dynamic resource allocation.
extension KindDefinition {
    static let csiDriver: KindDefinition = KindDefinition(
        "storage.v1.CSIDriver",
        columns: [
            .flag(
                "AttachRequired", at: "spec.attachRequired", "Whether volumes are attached first."),
            .flag(
                "PodInfoOnMount", at: "spec.podInfoOnMount",
                "Whether mount calls include pod information."),
            .flag("StorageCapacity", at: "spec.storageCapacity", "Whether it reports capacity."),
            .shown("TokenRequests", "Audiences of its tokens.") { object in
                StorageV1.CSIDriver(object).spec.tokenRequests.map(\.audience).shortList
            },
            .flag(
                "RequiresRepublish", at: "spec.requiresRepublish", "Whether mounts are refreshed."),
            .joined("Modes", at: "spec.volumeLifecycleModes", "Its volume lifecycle modes."), .age,
        ],
        strategy: Strategy(
            prepareForUpdate: { object, old in
                // Unlike other kinds it has no generation until its first change.
                guard object["spec"] != old["spec"] else { return }
                object[as: Resource.self].metadata.generation =
                    1 + Resource(old).metadata.generation
            }, allowsUnconditionalUpdate: false))

    static let csiNode: KindDefinition = KindDefinition(
        "storage.v1.CSINode",
        columns: [
            .count("Drivers", at: "spec.drivers", "The number of drivers on the node."), .age,
        ],
        strategy: Strategy(allowsUnconditionalUpdate: false))

    static let csiStorageCapacity: KindDefinition = KindDefinition(
        "storage.v1.CSIStorageCapacity", columns: [.createdAt],
        strategy: Strategy(allowsUnconditionalUpdate: false))

    static let volumeAttachment: KindDefinition = KindDefinition(
        "storage.v1.VolumeAttachment",
        columns: [
            .text("Attacher", at: "spec.attacher", "The driver."),
            .text("PV", at: "spec.source.persistentVolumeName", "The volume."),
            .text("Node", at: "spec.nodeName", "The node."),
            .flag("Attached", at: "status.attached", "Whether it is attached."), .age,
        ],
        strategy: Strategy(
            prepareForCreate: {
                $0[as: StorageV1.VolumeAttachment.self].status = .with { $0.attached = false }
            },
            allowsUnconditionalUpdate: false))

    static let volumeAttributesClass: KindDefinition = KindDefinition(
        "storage.v1.VolumeAttributesClass",
        columns: [.text("DriverName", at: "driverName", "The driver."), .age])

    static let deviceClass: KindDefinition = KindDefinition(
        "resource.v1.DeviceClass", columns: [.age])

    static let deviceTaintRule = KindDefinition(
        "resource.v1.DeviceTaintRule",
        columns: [
            .text("Key", at: "spec.taint.key", "The taint's key."),
            .text("Value", at: "spec.taint.value", "Its value."),
            .text("Effect", at: "spec.taint.effect", "Its effect."), .age,
        ])

    static let resourceClaim: KindDefinition = KindDefinition(
        "resource.v1.ResourceClaim",
        columns: [
            .shown("State", "Whether devices are allocated.") { object in
                let status: ResourceV1.ResourceClaimStatus = ResourceV1.ResourceClaim(object).status
                guard status.allocation != nil else { return "pending" }
                return status.reservedFor.isEmpty ? "allocated" : "allocated,reserved"
            },
            .age,
        ])

    static let resourceClaimTemplate: KindDefinition = KindDefinition(
        "resource.v1.ResourceClaimTemplate", columns: [.age])

    static let resourceSlice: KindDefinition = KindDefinition(
        "resource.v1.ResourceSlice",
        columns: [
            .text("Node", at: "spec.nodeName", "The node with the devices."),
            .text("Driver", at: "spec.driver", "The driver."),
            .text("Pool", at: "spec.pool.name", "The pool of the devices."), .age,
        ],
        strategy: Strategy(selectableFields: { object in
            ["spec.nodeName", "spec.driver"].map { ($0, object.value(at: $0).string) }
        }))
}
