// Generated from the schemas by `make views`. Do not edit.
// swift-format-ignore-file

public import KeelsonObjectModel
public import ResourceModel

public enum ResourceV1 {
    public struct AllocatedDeviceStatus: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var driver: String { get { json[string: "driver"] } set { json[string: "driver"] = newValue } }
        @_alwaysEmitIntoClient public var pool: String { get { json[string: "pool"] } set { json[string: "pool"] = newValue } }
        @_alwaysEmitIntoClient public var device: String { get { json[string: "device"] } set { json[string: "device"] = newValue } }
        @_alwaysEmitIntoClient public var shareID: String? { get { json[stringOrNil: "shareID"] } set { json[stringOrNil: "shareID"] = newValue } }
        /// The latest observations of its state, by type.
        @_alwaysEmitIntoClient public var conditions: [MetaV1.Condition] { get { json[views: "conditions"] } set { json[views: "conditions"] = newValue } }
        @_alwaysEmitIntoClient public var data: JSON? { get { json["data"] } set { json["data"] = newValue } }
        @_alwaysEmitIntoClient public var networkData: ResourceV1.NetworkDeviceData? { get { json[viewOrNil: "networkData"] } set { json[viewOrNil: "networkData"] = newValue } }
    }

    public struct AllocationResult: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var devices: ResourceV1.DeviceAllocationResult { get { json[view: "devices"] } set { json[view: "devices"] = newValue } }
        /// Selects nodes that match any term.
        @_alwaysEmitIntoClient public var nodeSelector: CoreV1.NodeSelector? { get { json[viewOrNil: "nodeSelector"] } set { json[viewOrNil: "nodeSelector"] = newValue } }
        @_alwaysEmitIntoClient public var allocationTimestamp: WallTime? { get { json[time: "allocationTimestamp"] } set { json[time: "allocationTimestamp"] = newValue } }
    }

    public struct CELDeviceSelector: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var expression: String { get { json[string: "expression"] } set { json[string: "expression"] = newValue } }
    }

    public struct CapacityRequestPolicy: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var `default`: Quantity? { get { json[quantity: "default"] } set { json[quantity: "default"] = newValue } }
        @_alwaysEmitIntoClient public var validValues: [JSON] { get { json[items: "validValues"] } set { json[items: "validValues"] = newValue } }
        @_alwaysEmitIntoClient public var validRange: ResourceV1.CapacityRequestPolicyRange? { get { json[viewOrNil: "validRange"] } set { json[viewOrNil: "validRange"] = newValue } }
    }

    public struct CapacityRequestPolicyRange: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var min: Quantity? { get { json[quantity: "min"] } set { json[quantity: "min"] = newValue } }
        @_alwaysEmitIntoClient public var max: Quantity? { get { json[quantity: "max"] } set { json[quantity: "max"] = newValue } }
        @_alwaysEmitIntoClient public var step: Quantity? { get { json[quantity: "step"] } set { json[quantity: "step"] = newValue } }
    }

    public struct CapacityRequirements: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var requests: ResourceAmounts { get { json[amounts: "requests"] } set { json[amounts: "requests"] = newValue } }
    }

    public struct Counter: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var value: Quantity? { get { json[quantity: "value"] } set { json[quantity: "value"] = newValue } }
    }

    public struct CounterSet: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The name.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        @_alwaysEmitIntoClient public var counters: ViewMap<ResourceV1.Counter> { get { json[view: "counters"] } set { json[view: "counters"] = newValue } }
    }

    public struct Device: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The name.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        @_alwaysEmitIntoClient public var attributes: ViewMap<ResourceV1.DeviceAttribute> { get { json[view: "attributes"] } set { json[view: "attributes"] = newValue } }
        @_alwaysEmitIntoClient public var capacity: ViewMap<ResourceV1.DeviceCapacity> { get { json[view: "capacity"] } set { json[view: "capacity"] = newValue } }
        @_alwaysEmitIntoClient public var consumesCounters: [ResourceV1.DeviceCounterConsumption] { get { json[views: "consumesCounters"] } set { json[views: "consumesCounters"] = newValue } }
        /// The name of the node.
        @_alwaysEmitIntoClient public var nodeName: String? { get { json[stringOrNil: "nodeName"] } set { json[stringOrNil: "nodeName"] = newValue } }
        /// Selects nodes that match any term.
        @_alwaysEmitIntoClient public var nodeSelector: CoreV1.NodeSelector? { get { json[viewOrNil: "nodeSelector"] } set { json[viewOrNil: "nodeSelector"] = newValue } }
        @_alwaysEmitIntoClient public var allNodes: Bool? { get { json[boolOrNil: "allNodes"] } set { json[boolOrNil: "allNodes"] = newValue } }
        @_alwaysEmitIntoClient public var taints: [ResourceV1.DeviceTaint] { get { json[views: "taints"] } set { json[views: "taints"] = newValue } }
        @_alwaysEmitIntoClient public var bindsToNode: Bool? { get { json[boolOrNil: "bindsToNode"] } set { json[boolOrNil: "bindsToNode"] = newValue } }
        @_alwaysEmitIntoClient public var bindingConditions: [String] { get { json[strings: "bindingConditions"] } set { json[strings: "bindingConditions"] = newValue } }
        @_alwaysEmitIntoClient public var bindingFailureConditions: [String] { get { json[strings: "bindingFailureConditions"] } set { json[strings: "bindingFailureConditions"] = newValue } }
        @_alwaysEmitIntoClient public var allowMultipleAllocations: Bool? { get { json[boolOrNil: "allowMultipleAllocations"] } set { json[boolOrNil: "allowMultipleAllocations"] = newValue } }
        @_alwaysEmitIntoClient public var nodeAllocatableResources: ViewMap<ResourceV1.NodeAllocatableResource> { get { json[view: "nodeAllocatableResources"] } set { json[view: "nodeAllocatableResources"] = newValue } }
    }

    public struct DeviceAllocationConfiguration: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var source: String { get { json[string: "source"] } set { json[string: "source"] = newValue } }
        @_alwaysEmitIntoClient public var requests: [String] { get { json[strings: "requests"] } set { json[strings: "requests"] = newValue } }
        @_alwaysEmitIntoClient public var opaque: ResourceV1.OpaqueDeviceConfiguration? { get { json[viewOrNil: "opaque"] } set { json[viewOrNil: "opaque"] = newValue } }
    }

    public struct DeviceAllocationResult: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var results: [ResourceV1.DeviceRequestAllocationResult] { get { json[views: "results"] } set { json[views: "results"] = newValue } }
        @_alwaysEmitIntoClient public var config: [ResourceV1.DeviceAllocationConfiguration] { get { json[views: "config"] } set { json[views: "config"] = newValue } }
    }

    public struct DeviceAttribute: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var int: Int? { get { json[intOrNil: "int"] } set { json[intOrNil: "int"] = newValue } }
        @_alwaysEmitIntoClient public var bool: Bool? { get { json[boolOrNil: "bool"] } set { json[boolOrNil: "bool"] = newValue } }
        @_alwaysEmitIntoClient public var string: String? { get { json[stringOrNil: "string"] } set { json[stringOrNil: "string"] = newValue } }
        @_alwaysEmitIntoClient public var version: String? { get { json[stringOrNil: "version"] } set { json[stringOrNil: "version"] = newValue } }
        @_alwaysEmitIntoClient public var ints: [Int] { get { json[ints: "ints"] } set { json[ints: "ints"] = newValue } }
        @_alwaysEmitIntoClient public var bools: [JSON] { get { json[items: "bools"] } set { json[items: "bools"] = newValue } }
        @_alwaysEmitIntoClient public var strings: [String] { get { json[strings: "strings"] } set { json[strings: "strings"] = newValue } }
        @_alwaysEmitIntoClient public var versions: [String] { get { json[strings: "versions"] } set { json[strings: "versions"] = newValue } }
    }

    public struct DeviceCapacity: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var value: Quantity? { get { json[quantity: "value"] } set { json[quantity: "value"] = newValue } }
        @_alwaysEmitIntoClient public var requestPolicy: ResourceV1.CapacityRequestPolicy? { get { json[viewOrNil: "requestPolicy"] } set { json[viewOrNil: "requestPolicy"] = newValue } }
    }

    public struct DeviceClaim: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var requests: [ResourceV1.DeviceRequest] { get { json[views: "requests"] } set { json[views: "requests"] = newValue } }
        @_alwaysEmitIntoClient public var constraints: [ResourceV1.DeviceConstraint] { get { json[views: "constraints"] } set { json[views: "constraints"] = newValue } }
        @_alwaysEmitIntoClient public var config: [ResourceV1.DeviceClaimConfiguration] { get { json[views: "config"] } set { json[views: "config"] = newValue } }
    }

    public struct DeviceClaimConfiguration: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var requests: [String] { get { json[strings: "requests"] } set { json[strings: "requests"] = newValue } }
        @_alwaysEmitIntoClient public var opaque: ResourceV1.OpaqueDeviceConfiguration? { get { json[viewOrNil: "opaque"] } set { json[viewOrNil: "opaque"] = newValue } }
    }

    public struct DeviceClass: JSONView, BuiltInKind {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        public static var groupVersionKind: GroupVersionKind { GroupVersionKind("resource.k8s.io/v1", "DeviceClass") }
        /// The desired state.
        @_alwaysEmitIntoClient public var spec: ResourceV1.DeviceClassSpec { get { json[view: "spec"] } set { json[view: "spec"] = newValue } }
    }

    public struct DeviceClassConfiguration: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var opaque: ResourceV1.OpaqueDeviceConfiguration? { get { json[viewOrNil: "opaque"] } set { json[viewOrNil: "opaque"] = newValue } }
    }

    public struct DeviceClassSpec: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var selectors: [ResourceV1.DeviceSelector] { get { json[views: "selectors"] } set { json[views: "selectors"] = newValue } }
        @_alwaysEmitIntoClient public var config: [ResourceV1.DeviceClassConfiguration] { get { json[views: "config"] } set { json[views: "config"] = newValue } }
        @_alwaysEmitIntoClient public var extendedResourceName: String? { get { json[stringOrNil: "extendedResourceName"] } set { json[stringOrNil: "extendedResourceName"] = newValue } }
    }

    public struct DeviceConstraint: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var requests: [String] { get { json[strings: "requests"] } set { json[strings: "requests"] = newValue } }
        @_alwaysEmitIntoClient public var matchAttribute: String? { get { json[stringOrNil: "matchAttribute"] } set { json[stringOrNil: "matchAttribute"] = newValue } }
        @_alwaysEmitIntoClient public var distinctAttribute: String? { get { json[stringOrNil: "distinctAttribute"] } set { json[stringOrNil: "distinctAttribute"] = newValue } }
    }

    public struct DeviceCounterConsumption: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var counterSet: String { get { json[string: "counterSet"] } set { json[string: "counterSet"] = newValue } }
        @_alwaysEmitIntoClient public var counters: ViewMap<ResourceV1.Counter> { get { json[view: "counters"] } set { json[view: "counters"] = newValue } }
        @_alwaysEmitIntoClient public var compatibilityGroups: [String] { get { json[strings: "compatibilityGroups"] } set { json[strings: "compatibilityGroups"] = newValue } }
    }

    public struct DeviceDerivedAttribute: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The name.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        @_alwaysEmitIntoClient public var expression: String { get { json[string: "expression"] } set { json[string: "expression"] = newValue } }
    }

    public struct DeviceRequest: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The name.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        @_alwaysEmitIntoClient public var exactly: ResourceV1.ExactDeviceRequest? { get { json[viewOrNil: "exactly"] } set { json[viewOrNil: "exactly"] = newValue } }
        @_alwaysEmitIntoClient public var firstAvailable: [ResourceV1.DeviceSubRequest] { get { json[views: "firstAvailable"] } set { json[views: "firstAvailable"] = newValue } }
    }

    public struct DeviceRequestAllocationResult: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var request: String { get { json[string: "request"] } set { json[string: "request"] = newValue } }
        @_alwaysEmitIntoClient public var driver: String { get { json[string: "driver"] } set { json[string: "driver"] = newValue } }
        @_alwaysEmitIntoClient public var pool: String { get { json[string: "pool"] } set { json[string: "pool"] = newValue } }
        @_alwaysEmitIntoClient public var device: String { get { json[string: "device"] } set { json[string: "device"] = newValue } }
        @_alwaysEmitIntoClient public var adminAccess: Bool? { get { json[boolOrNil: "adminAccess"] } set { json[boolOrNil: "adminAccess"] = newValue } }
        @_alwaysEmitIntoClient public var tolerations: [ResourceV1.DeviceToleration] { get { json[views: "tolerations"] } set { json[views: "tolerations"] = newValue } }
        @_alwaysEmitIntoClient public var bindingConditions: [String] { get { json[strings: "bindingConditions"] } set { json[strings: "bindingConditions"] = newValue } }
        @_alwaysEmitIntoClient public var bindingFailureConditions: [String] { get { json[strings: "bindingFailureConditions"] } set { json[strings: "bindingFailureConditions"] = newValue } }
        @_alwaysEmitIntoClient public var shareID: String? { get { json[stringOrNil: "shareID"] } set { json[stringOrNil: "shareID"] = newValue } }
        @_alwaysEmitIntoClient public var consumedCapacity: ResourceAmounts { get { json[amounts: "consumedCapacity"] } set { json[amounts: "consumedCapacity"] = newValue } }
        @_alwaysEmitIntoClient public var skipNodeOperations: [String] { get { json[strings: "skipNodeOperations"] } set { json[strings: "skipNodeOperations"] = newValue } }
    }

    public struct DeviceSelector: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var cel: ResourceV1.CELDeviceSelector? { get { json[viewOrNil: "cel"] } set { json[viewOrNil: "cel"] = newValue } }
    }

    public struct DeviceSubRequest: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The name.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        @_alwaysEmitIntoClient public var deviceClassName: String { get { json[string: "deviceClassName"] } set { json[string: "deviceClassName"] = newValue } }
        @_alwaysEmitIntoClient public var selectors: [ResourceV1.DeviceSelector] { get { json[views: "selectors"] } set { json[views: "selectors"] = newValue } }
        @_alwaysEmitIntoClient public var allocationMode: String { get { json[string: "allocationMode"] } set { json[string: "allocationMode"] = newValue } }
        @_alwaysEmitIntoClient public var count: Int { get { json[int: "count"] } set { json[int: "count"] = newValue } }
        @_alwaysEmitIntoClient public var tolerations: [ResourceV1.DeviceToleration] { get { json[views: "tolerations"] } set { json[views: "tolerations"] = newValue } }
        @_alwaysEmitIntoClient public var capacity: ResourceV1.CapacityRequirements? { get { json[viewOrNil: "capacity"] } set { json[viewOrNil: "capacity"] = newValue } }
        @_alwaysEmitIntoClient public var derivedAttributes: [ResourceV1.DeviceDerivedAttribute] { get { json[views: "derivedAttributes"] } set { json[views: "derivedAttributes"] = newValue } }
    }

    public struct DeviceTaint: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var key: String { get { json[string: "key"] } set { json[string: "key"] = newValue } }
        @_alwaysEmitIntoClient public var value: String { get { json[string: "value"] } set { json[string: "value"] = newValue } }
        @_alwaysEmitIntoClient public var effect: String { get { json[string: "effect"] } set { json[string: "effect"] = newValue } }
        @_alwaysEmitIntoClient public var timeAdded: WallTime? { get { json[time: "timeAdded"] } set { json[time: "timeAdded"] = newValue } }
    }

    public struct DeviceTaintRule: JSONView, BuiltInKind {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        public static var groupVersionKind: GroupVersionKind { GroupVersionKind("resource.k8s.io/v1", "DeviceTaintRule") }
        /// The desired state.
        @_alwaysEmitIntoClient public var spec: ResourceV1.DeviceTaintRuleSpec { get { json[view: "spec"] } set { json[view: "spec"] = newValue } }
        /// The observed state.
        @_alwaysEmitIntoClient public var status: ResourceV1.DeviceTaintRuleStatus { get { json[view: "status"] } set { json[view: "status"] = newValue } }
    }

    public struct DeviceTaintRuleSpec: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var deviceSelector: ResourceV1.DeviceTaintSelector? { get { json[viewOrNil: "deviceSelector"] } set { json[viewOrNil: "deviceSelector"] = newValue } }
        @_alwaysEmitIntoClient public var taint: ResourceV1.DeviceTaint { get { json[view: "taint"] } set { json[view: "taint"] = newValue } }
    }

    public struct DeviceTaintRuleStatus: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The latest observations of its state, by type.
        @_alwaysEmitIntoClient public var conditions: [MetaV1.Condition] { get { json[views: "conditions"] } set { json[views: "conditions"] = newValue } }
    }

    public struct DeviceTaintSelector: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var driver: String? { get { json[stringOrNil: "driver"] } set { json[stringOrNil: "driver"] = newValue } }
        @_alwaysEmitIntoClient public var pool: String? { get { json[stringOrNil: "pool"] } set { json[stringOrNil: "pool"] = newValue } }
        @_alwaysEmitIntoClient public var device: String? { get { json[stringOrNil: "device"] } set { json[stringOrNil: "device"] = newValue } }
    }

    public struct DeviceToleration: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var key: String { get { json[string: "key"] } set { json[string: "key"] = newValue } }
        @_alwaysEmitIntoClient public var `operator`: String { get { json[string: "operator"] } set { json[string: "operator"] = newValue } }
        @_alwaysEmitIntoClient public var value: String { get { json[string: "value"] } set { json[string: "value"] = newValue } }
        @_alwaysEmitIntoClient public var effect: String { get { json[string: "effect"] } set { json[string: "effect"] = newValue } }
        @_alwaysEmitIntoClient public var tolerationSeconds: Seconds? { get { json[secondsOrNil: "tolerationSeconds"] } set { json[secondsOrNil: "tolerationSeconds"] = newValue } }
    }

    public struct ExactDeviceRequest: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var deviceClassName: String { get { json[string: "deviceClassName"] } set { json[string: "deviceClassName"] = newValue } }
        @_alwaysEmitIntoClient public var selectors: [ResourceV1.DeviceSelector] { get { json[views: "selectors"] } set { json[views: "selectors"] = newValue } }
        @_alwaysEmitIntoClient public var allocationMode: String { get { json[string: "allocationMode"] } set { json[string: "allocationMode"] = newValue } }
        @_alwaysEmitIntoClient public var count: Int { get { json[int: "count"] } set { json[int: "count"] = newValue } }
        @_alwaysEmitIntoClient public var adminAccess: Bool? { get { json[boolOrNil: "adminAccess"] } set { json[boolOrNil: "adminAccess"] = newValue } }
        @_alwaysEmitIntoClient public var tolerations: [ResourceV1.DeviceToleration] { get { json[views: "tolerations"] } set { json[views: "tolerations"] = newValue } }
        @_alwaysEmitIntoClient public var capacity: ResourceV1.CapacityRequirements? { get { json[viewOrNil: "capacity"] } set { json[viewOrNil: "capacity"] = newValue } }
        @_alwaysEmitIntoClient public var derivedAttributes: [ResourceV1.DeviceDerivedAttribute] { get { json[views: "derivedAttributes"] } set { json[views: "derivedAttributes"] = newValue } }
    }

    public struct NetworkDeviceData: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var interfaceName: String { get { json[string: "interfaceName"] } set { json[string: "interfaceName"] = newValue } }
        @_alwaysEmitIntoClient public var ips: [String] { get { json[strings: "ips"] } set { json[strings: "ips"] = newValue } }
        @_alwaysEmitIntoClient public var hardwareAddress: String { get { json[string: "hardwareAddress"] } set { json[string: "hardwareAddress"] = newValue } }
    }

    public struct NodeAllocatableMapping: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var capacityKey: String? { get { json[stringOrNil: "capacityKey"] } set { json[stringOrNil: "capacityKey"] = newValue } }
        @_alwaysEmitIntoClient public var capacityMultiplier: Quantity? { get { json[quantity: "capacityMultiplier"] } set { json[quantity: "capacityMultiplier"] = newValue } }
        @_alwaysEmitIntoClient public var deviceMultiplier: Quantity? { get { json[quantity: "deviceMultiplier"] } set { json[quantity: "deviceMultiplier"] = newValue } }
    }

    public struct NodeAllocatableOverhead: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var perPod: Quantity? { get { json[quantity: "perPod"] } set { json[quantity: "perPod"] = newValue } }
        @_alwaysEmitIntoClient public var perContainer: Quantity? { get { json[quantity: "perContainer"] } set { json[quantity: "perContainer"] = newValue } }
    }

    public struct NodeAllocatableResource: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var mapping: ResourceV1.NodeAllocatableMapping? { get { json[viewOrNil: "mapping"] } set { json[viewOrNil: "mapping"] = newValue } }
        @_alwaysEmitIntoClient public var overhead: ResourceV1.NodeAllocatableOverhead? { get { json[viewOrNil: "overhead"] } set { json[viewOrNil: "overhead"] = newValue } }
    }

    public struct OpaqueDeviceConfiguration: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var driver: String { get { json[string: "driver"] } set { json[string: "driver"] = newValue } }
        @_alwaysEmitIntoClient public var parameters: JSON? { get { json["parameters"] } set { json["parameters"] = newValue } }
    }

    public struct ResourceClaim: JSONView, BuiltInKind {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        public static var groupVersionKind: GroupVersionKind { GroupVersionKind("resource.k8s.io/v1", "ResourceClaim") }
        /// The desired state.
        @_alwaysEmitIntoClient public var spec: ResourceV1.ResourceClaimSpec { get { json[view: "spec"] } set { json[view: "spec"] = newValue } }
        /// The observed state.
        @_alwaysEmitIntoClient public var status: ResourceV1.ResourceClaimStatus { get { json[view: "status"] } set { json[view: "status"] = newValue } }
    }

    public struct ResourceClaimConsumerReference: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The API group of the referenced object. Empty for the core group.
        @_alwaysEmitIntoClient public var apiGroup: String { get { json[string: "apiGroup"] } set { json[string: "apiGroup"] = newValue } }
        @_alwaysEmitIntoClient public var resource: String { get { json[string: "resource"] } set { json[string: "resource"] = newValue } }
        /// The name.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        /// The UID of the object.
        @_alwaysEmitIntoClient public var uid: String { get { json[string: "uid"] } set { json[string: "uid"] = newValue } }
    }

    public struct ResourceClaimSpec: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var devices: ResourceV1.DeviceClaim { get { json[view: "devices"] } set { json[view: "devices"] = newValue } }
    }

    public struct ResourceClaimStatus: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var allocation: ResourceV1.AllocationResult? { get { json[viewOrNil: "allocation"] } set { json[viewOrNil: "allocation"] = newValue } }
        @_alwaysEmitIntoClient public var reservedFor: [ResourceV1.ResourceClaimConsumerReference] { get { json[views: "reservedFor"] } set { json[views: "reservedFor"] = newValue } }
        @_alwaysEmitIntoClient public var devices: [ResourceV1.AllocatedDeviceStatus] { get { json[views: "devices"] } set { json[views: "devices"] = newValue } }
    }

    public struct ResourceClaimTemplate: JSONView, BuiltInKind {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        public static var groupVersionKind: GroupVersionKind { GroupVersionKind("resource.k8s.io/v1", "ResourceClaimTemplate") }
        /// The desired state.
        @_alwaysEmitIntoClient public var spec: ResourceV1.ResourceClaimTemplateSpec { get { json[view: "spec"] } set { json[view: "spec"] = newValue } }
    }

    public struct ResourceClaimTemplateSpec: JSONView, ObjectView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The desired state.
        @_alwaysEmitIntoClient public var spec: ResourceV1.ResourceClaimSpec { get { json[view: "spec"] } set { json[view: "spec"] = newValue } }
    }

    public struct ResourcePool: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The name.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        @_alwaysEmitIntoClient public var generation: Int { get { json[int: "generation"] } set { json[int: "generation"] = newValue } }
        @_alwaysEmitIntoClient public var resourceSliceCount: Int { get { json[int: "resourceSliceCount"] } set { json[int: "resourceSliceCount"] = newValue } }
    }

    public struct ResourceSlice: JSONView, BuiltInKind {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        public static var groupVersionKind: GroupVersionKind { GroupVersionKind("resource.k8s.io/v1", "ResourceSlice") }
        /// The desired state.
        @_alwaysEmitIntoClient public var spec: ResourceV1.ResourceSliceSpec { get { json[view: "spec"] } set { json[view: "spec"] = newValue } }
    }

    public struct ResourceSliceSpec: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var driver: String { get { json[string: "driver"] } set { json[string: "driver"] = newValue } }
        @_alwaysEmitIntoClient public var pool: ResourceV1.ResourcePool { get { json[view: "pool"] } set { json[view: "pool"] = newValue } }
        /// The name of the node.
        @_alwaysEmitIntoClient public var nodeName: String? { get { json[stringOrNil: "nodeName"] } set { json[stringOrNil: "nodeName"] = newValue } }
        /// Selects nodes that match any term.
        @_alwaysEmitIntoClient public var nodeSelector: CoreV1.NodeSelector? { get { json[viewOrNil: "nodeSelector"] } set { json[viewOrNil: "nodeSelector"] = newValue } }
        @_alwaysEmitIntoClient public var allNodes: Bool? { get { json[boolOrNil: "allNodes"] } set { json[boolOrNil: "allNodes"] = newValue } }
        @_alwaysEmitIntoClient public var devices: [ResourceV1.Device] { get { json[views: "devices"] } set { json[views: "devices"] = newValue } }
        @_alwaysEmitIntoClient public var perDeviceNodeSelection: Bool? { get { json[boolOrNil: "perDeviceNodeSelection"] } set { json[boolOrNil: "perDeviceNodeSelection"] = newValue } }
        @_alwaysEmitIntoClient public var sharedCounters: [ResourceV1.CounterSet] { get { json[views: "sharedCounters"] } set { json[views: "sharedCounters"] = newValue } }
        @_alwaysEmitIntoClient public var partitionTypeAttribute: String? { get { json[stringOrNil: "partitionTypeAttribute"] } set { json[stringOrNil: "partitionTypeAttribute"] = newValue } }
        @_alwaysEmitIntoClient public var skipNodeOperations: [String] { get { json[strings: "skipNodeOperations"] } set { json[strings: "skipNodeOperations"] = newValue } }
    }
}
