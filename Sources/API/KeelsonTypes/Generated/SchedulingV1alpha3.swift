// Generated from the schemas by `make views`. Do not edit.
// swift-format-ignore-file

public import KeelsonObjectModel
public import ResourceModel

public enum SchedulingV1alpha3 {
    public struct TopologyConstraint: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var key: String { get { json[string: "key"] } set { json[string: "key"] = newValue } }
    }

    public struct WorkloadPodGroupAllDisruptionMode: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
    }

    public struct WorkloadPodGroupBasicSchedulingPolicy: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
    }

    public struct WorkloadPodGroupDisruptionMode: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var single: SchedulingV1alpha3.WorkloadPodGroupSingleDisruptionMode? { get { json[viewOrNil: "single"] } set { json[viewOrNil: "single"] = newValue } }
        @_alwaysEmitIntoClient public var all: SchedulingV1alpha3.WorkloadPodGroupAllDisruptionMode? { get { json[viewOrNil: "all"] } set { json[viewOrNil: "all"] = newValue } }
    }

    public struct WorkloadPodGroupGangSchedulingPolicy: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var minCount: Int? { get { json[intOrNil: "minCount"] } set { json[intOrNil: "minCount"] = newValue } }
    }

    public struct WorkloadPodGroupResourceClaim: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The name.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        @_alwaysEmitIntoClient public var resourceClaimName: String? { get { json[stringOrNil: "resourceClaimName"] } set { json[stringOrNil: "resourceClaimName"] = newValue } }
        @_alwaysEmitIntoClient public var resourceClaimTemplateName: String? { get { json[stringOrNil: "resourceClaimTemplateName"] } set { json[stringOrNil: "resourceClaimTemplateName"] = newValue } }
    }

    public struct WorkloadPodGroupSchedulingConstraints: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var topology: [SchedulingV1alpha3.TopologyConstraint] { get { json[views: "topology"] } set { json[views: "topology"] = newValue } }
    }

    public struct WorkloadPodGroupSchedulingPolicy: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var basic: SchedulingV1alpha3.WorkloadPodGroupBasicSchedulingPolicy? { get { json[viewOrNil: "basic"] } set { json[viewOrNil: "basic"] = newValue } }
        @_alwaysEmitIntoClient public var gang: SchedulingV1alpha3.WorkloadPodGroupGangSchedulingPolicy? { get { json[viewOrNil: "gang"] } set { json[viewOrNil: "gang"] = newValue } }
    }

    public struct WorkloadPodGroupSingleDisruptionMode: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
    }
}
