// Generated from the schemas by `make views`. Do not edit.
// swift-format-ignore-file

public import KeelsonObjectModel
public import ResourceModel

public enum StorageV1 {
    public struct CSIDriver: JSONView, BuiltInKind {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        public static var groupVersionKind: GroupVersionKind { GroupVersionKind("storage.k8s.io/v1", "CSIDriver") }
        /// The desired state.
        @_alwaysEmitIntoClient public var spec: StorageV1.CSIDriverSpec { get { json[view: "spec"] } set { json[view: "spec"] = newValue } }
    }

    public struct CSIDriverSpec: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var attachRequired: Bool? { get { json[boolOrNil: "attachRequired"] } set { json[boolOrNil: "attachRequired"] = newValue } }
        @_alwaysEmitIntoClient public var podInfoOnMount: Bool? { get { json[boolOrNil: "podInfoOnMount"] } set { json[boolOrNil: "podInfoOnMount"] = newValue } }
        @_alwaysEmitIntoClient public var volumeLifecycleModes: [String] { get { json[strings: "volumeLifecycleModes"] } set { json[strings: "volumeLifecycleModes"] = newValue } }
        @_alwaysEmitIntoClient public var storageCapacity: Bool? { get { json[boolOrNil: "storageCapacity"] } set { json[boolOrNil: "storageCapacity"] = newValue } }
        @_alwaysEmitIntoClient public var fsGroupPolicy: String? { get { json[stringOrNil: "fsGroupPolicy"] } set { json[stringOrNil: "fsGroupPolicy"] = newValue } }
        @_alwaysEmitIntoClient public var tokenRequests: [StorageV1.TokenRequest] { get { json[views: "tokenRequests"] } set { json[views: "tokenRequests"] = newValue } }
        @_alwaysEmitIntoClient public var requiresRepublish: Bool? { get { json[boolOrNil: "requiresRepublish"] } set { json[boolOrNil: "requiresRepublish"] = newValue } }
        @_alwaysEmitIntoClient public var seLinuxMount: Bool? { get { json[boolOrNil: "seLinuxMount"] } set { json[boolOrNil: "seLinuxMount"] = newValue } }
        @_alwaysEmitIntoClient public var nodeAllocatableUpdatePeriodSeconds: Seconds? { get { json[secondsOrNil: "nodeAllocatableUpdatePeriodSeconds"] } set { json[secondsOrNil: "nodeAllocatableUpdatePeriodSeconds"] = newValue } }
        @_alwaysEmitIntoClient public var serviceAccountTokenInSecrets: Bool? { get { json[boolOrNil: "serviceAccountTokenInSecrets"] } set { json[boolOrNil: "serviceAccountTokenInSecrets"] = newValue } }
        @_alwaysEmitIntoClient public var preventPodSchedulingIfMissing: Bool? { get { json[boolOrNil: "preventPodSchedulingIfMissing"] } set { json[boolOrNil: "preventPodSchedulingIfMissing"] = newValue } }
    }

    public struct CSINode: JSONView, BuiltInKind {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        public static var groupVersionKind: GroupVersionKind { GroupVersionKind("storage.k8s.io/v1", "CSINode") }
        /// The desired state.
        @_alwaysEmitIntoClient public var spec: StorageV1.CSINodeSpec { get { json[view: "spec"] } set { json[view: "spec"] = newValue } }
        /// The observed state.
        @_alwaysEmitIntoClient public var status: StorageV1.CSINodeStatus { get { json[view: "status"] } set { json[view: "status"] = newValue } }
    }

    public struct CSINodeDriver: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The name.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        @_alwaysEmitIntoClient public var nodeID: String { get { json[string: "nodeID"] } set { json[string: "nodeID"] = newValue } }
        @_alwaysEmitIntoClient public var topologyKeys: [String] { get { json[strings: "topologyKeys"] } set { json[strings: "topologyKeys"] = newValue } }
        @_alwaysEmitIntoClient public var allocatable: StorageV1.VolumeNodeResources? { get { json[viewOrNil: "allocatable"] } set { json[viewOrNil: "allocatable"] = newValue } }
    }

    public struct CSINodeSpec: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var drivers: [StorageV1.CSINodeDriver] { get { json[views: "drivers"] } set { json[views: "drivers"] = newValue } }
    }

    public struct CSINodeStatus: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var storageHealth: [StorageV1.StorageHealth] { get { json[views: "storageHealth"] } set { json[views: "storageHealth"] = newValue } }
    }

    public struct CSIStorageCapacity: JSONView, BuiltInKind {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        public static var groupVersionKind: GroupVersionKind { GroupVersionKind("storage.k8s.io/v1", "CSIStorageCapacity") }
        /// Selects objects by label. All requirements must hold; an empty selector matches everything.
        @_alwaysEmitIntoClient public var nodeTopology: MetaV1.LabelSelector? { get { json[viewOrNil: "nodeTopology"] } set { json[viewOrNil: "nodeTopology"] = newValue } }
        /// The name of the StorageClass.
        @_alwaysEmitIntoClient public var storageClassName: String { get { json[string: "storageClassName"] } set { json[string: "storageClassName"] = newValue } }
        @_alwaysEmitIntoClient public var capacity: Quantity? { get { json[quantity: "capacity"] } set { json[quantity: "capacity"] = newValue } }
        @_alwaysEmitIntoClient public var maximumVolumeSize: Quantity? { get { json[quantity: "maximumVolumeSize"] } set { json[quantity: "maximumVolumeSize"] = newValue } }
    }

    public struct StorageClass: JSONView, BuiltInKind {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        public static var groupVersionKind: GroupVersionKind { GroupVersionKind("storage.k8s.io/v1", "StorageClass") }
        /// What creates its volumes.
        @_alwaysEmitIntoClient public var provisioner: String { get { json[string: "provisioner"] } set { json[string: "provisioner"] = newValue } }
        /// Settings for the provisioner.
        @_alwaysEmitIntoClient public var parameters: StringMap { get { json[view: "parameters"] } set { json[view: "parameters"] = newValue } }
        /// The reclaim policy of its volumes. Default Delete.
        @_alwaysEmitIntoClient public var reclaimPolicy: String? { get { json[stringOrNil: "reclaimPolicy"] } set { json[stringOrNil: "reclaimPolicy"] = newValue } }
        @_alwaysEmitIntoClient public var mountOptions: [String] { get { json[strings: "mountOptions"] } set { json[strings: "mountOptions"] = newValue } }
        /// Whether claims can be enlarged.
        @_alwaysEmitIntoClient public var allowVolumeExpansion: Bool? { get { json[boolOrNil: "allowVolumeExpansion"] } set { json[boolOrNil: "allowVolumeExpansion"] = newValue } }
        /// Immediate (default) or WaitForFirstConsumer.
        @_alwaysEmitIntoClient public var volumeBindingMode: String? { get { json[stringOrNil: "volumeBindingMode"] } set { json[stringOrNil: "volumeBindingMode"] = newValue } }
        @_alwaysEmitIntoClient public var allowedTopologies: [CoreV1.TopologySelectorTerm] { get { json[views: "allowedTopologies"] } set { json[views: "allowedTopologies"] = newValue } }
    }

    public struct StorageHealth: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The name.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        @_alwaysEmitIntoClient public var healthConditions: [StorageV1.StorageHealthCondition] { get { json[views: "healthConditions"] } set { json[views: "healthConditions"] = newValue } }
    }

    public struct StorageHealthCondition: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The observed state.
        @_alwaysEmitIntoClient public var status: String { get { json[string: "status"] } set { json[string: "status"] = newValue } }
        /// A short, machine-readable cause in CamelCase.
        @_alwaysEmitIntoClient public var reason: String { get { json[string: "reason"] } set { json[string: "reason"] = newValue } }
        /// A human-readable explanation.
        @_alwaysEmitIntoClient public var message: String { get { json[string: "message"] } set { json[string: "message"] = newValue } }
        @_alwaysEmitIntoClient public var accessMode: String? { get { json[stringOrNil: "accessMode"] } set { json[stringOrNil: "accessMode"] = newValue } }
        /// Filesystem, or Block for a raw device.
        @_alwaysEmitIntoClient public var volumeMode: String? { get { json[stringOrNil: "volumeMode"] } set { json[stringOrNil: "volumeMode"] = newValue } }
        /// When the status last changed.
        @_alwaysEmitIntoClient public var lastTransitionTime: WallTime? { get { json[time: "lastTransitionTime"] } set { json[time: "lastTransitionTime"] = newValue } }
    }

    public struct TokenRequest: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var audience: String { get { json[string: "audience"] } set { json[string: "audience"] = newValue } }
        @_alwaysEmitIntoClient public var expirationSeconds: Seconds? { get { json[secondsOrNil: "expirationSeconds"] } set { json[secondsOrNil: "expirationSeconds"] = newValue } }
    }

    public struct VolumeAttachment: JSONView, BuiltInKind {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        public static var groupVersionKind: GroupVersionKind { GroupVersionKind("storage.k8s.io/v1", "VolumeAttachment") }
        /// The desired state.
        @_alwaysEmitIntoClient public var spec: StorageV1.VolumeAttachmentSpec { get { json[view: "spec"] } set { json[view: "spec"] = newValue } }
        /// The observed state.
        @_alwaysEmitIntoClient public var status: StorageV1.VolumeAttachmentStatus { get { json[view: "status"] } set { json[view: "status"] = newValue } }
    }

    public struct VolumeAttachmentSource: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var persistentVolumeName: String? { get { json[stringOrNil: "persistentVolumeName"] } set { json[stringOrNil: "persistentVolumeName"] = newValue } }
        /// The source, size and policies of a volume.
        @_alwaysEmitIntoClient public var inlineVolumeSpec: CoreV1.PersistentVolumeSpec? { get { json[viewOrNil: "inlineVolumeSpec"] } set { json[viewOrNil: "inlineVolumeSpec"] = newValue } }
    }

    public struct VolumeAttachmentSpec: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var attacher: String { get { json[string: "attacher"] } set { json[string: "attacher"] = newValue } }
        @_alwaysEmitIntoClient public var source: StorageV1.VolumeAttachmentSource { get { json[view: "source"] } set { json[view: "source"] = newValue } }
        /// The name of the node.
        @_alwaysEmitIntoClient public var nodeName: String { get { json[string: "nodeName"] } set { json[string: "nodeName"] = newValue } }
    }

    public struct VolumeAttachmentStatus: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var attached: Bool { get { json[bool: "attached"] } set { json[bool: "attached"] = newValue } }
        @_alwaysEmitIntoClient public var attachmentMetadata: StringMap { get { json[view: "attachmentMetadata"] } set { json[view: "attachmentMetadata"] = newValue } }
        @_alwaysEmitIntoClient public var attachError: StorageV1.VolumeError? { get { json[viewOrNil: "attachError"] } set { json[viewOrNil: "attachError"] = newValue } }
        @_alwaysEmitIntoClient public var detachError: StorageV1.VolumeError? { get { json[viewOrNil: "detachError"] } set { json[viewOrNil: "detachError"] = newValue } }
    }

    public struct VolumeAttributesClass: JSONView, BuiltInKind {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        public static var groupVersionKind: GroupVersionKind { GroupVersionKind("storage.k8s.io/v1", "VolumeAttributesClass") }
        @_alwaysEmitIntoClient public var driverName: String { get { json[string: "driverName"] } set { json[string: "driverName"] = newValue } }
        @_alwaysEmitIntoClient public var parameters: StringMap { get { json[view: "parameters"] } set { json[view: "parameters"] = newValue } }
    }

    public struct VolumeError: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var time: WallTime? { get { json[time: "time"] } set { json[time: "time"] = newValue } }
        /// A human-readable explanation.
        @_alwaysEmitIntoClient public var message: String { get { json[string: "message"] } set { json[string: "message"] = newValue } }
        @_alwaysEmitIntoClient public var errorCode: Int? { get { json[intOrNil: "errorCode"] } set { json[intOrNil: "errorCode"] = newValue } }
    }

    public struct VolumeNodeResources: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var count: Int? { get { json[intOrNil: "count"] } set { json[intOrNil: "count"] = newValue } }
    }
}
