// Generated from the schemas by Tests/API/ObjectsTests/ViewGenerator.swift. Do not edit.
// swift-format-ignore-file

public import ResourceModel

/// A view of `io.k8s.api.core.v1.PersistentVolume`.
public struct PersistentVolume: ObjectView {
    public let json: JSON

    public init(_ json: JSON) { self.json = json }

    /// The desired state.
    public var spec: PersistentVolumeSpec { PersistentVolumeSpec(json["spec"] ?? .null) }
}

/// A view of `io.k8s.api.core.v1.PersistentVolumeSpec`.
public struct PersistentVolumeSpec: Sendable {
    public let json: JSON

    public init(_ json: JSON) { self.json = json }

    /// Its size.
    public var capacity: ResourceAmounts { ResourceAmounts(json["capacity"]) }
    /// The claim that it is bound to.
    public var claimRef: JSON? { json["claimRef"] }
    /// What happens when the claim is deleted. Default Retain.
    public var persistentVolumeReclaimPolicy: String { json["persistentVolumeReclaimPolicy"].stringValue ?? "" }
    /// The name of the StorageClass.
    public var storageClassName: String { json["storageClassName"].stringValue ?? "" }
    /// Filesystem, or Block for a raw device.
    public var volumeMode: String? { json["volumeMode"].stringValue }
}

/// A view of `io.k8s.api.core.v1.PersistentVolumeClaim`.
public struct PersistentVolumeClaim: ObjectView {
    public let json: JSON

    public init(_ json: JSON) { self.json = json }

    /// The desired state.
    public var spec: PersistentVolumeClaimSpec { PersistentVolumeClaimSpec(json["spec"] ?? .null) }
}

/// A view of `io.k8s.api.core.v1.PersistentVolumeClaimSpec`.
public struct PersistentVolumeClaimSpec: Sendable {
    public let json: JSON

    public init(_ json: JSON) { self.json = json }

    /// The name of the StorageClass.
    public var storageClassName: String? { json["storageClassName"].stringValue }
    /// Filesystem, or Block for a raw device.
    public var volumeMode: String? { json["volumeMode"].stringValue }
    /// The PersistentVolume that it is bound to.
    public var volumeName: String { json["volumeName"].stringValue ?? "" }
}

/// A view of `io.k8s.api.storage.v1.StorageClass`.
public struct StorageClass: ObjectView {
    public let json: JSON

    public init(_ json: JSON) { self.json = json }

    /// What creates its volumes.
    public var provisioner: String { json["provisioner"].stringValue ?? "" }
    /// Immediate (default) or WaitForFirstConsumer.
    public var volumeBindingMode: String? { json["volumeBindingMode"].stringValue }
}
