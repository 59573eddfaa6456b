// Generated from the schemas by `make views`. Do not edit.
// swift-format-ignore-file

public import KeelsonObjectModel
public import ResourceModel

public enum AutoscalingV1 {
    public struct CrossVersionObjectReference: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The kind of the object.
        @_alwaysEmitIntoClient public var kind: String { get { json[string: "kind"] } set { json[string: "kind"] = newValue } }
        /// The name.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        /// The API group and version.
        @_alwaysEmitIntoClient public var apiVersion: String { get { json[string: "apiVersion"] } set { json[string: "apiVersion"] = newValue } }
    }

    public struct HorizontalPodAutoscaler: JSONView, BuiltInKind {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        public static var groupVersionKind: GroupVersionKind { GroupVersionKind("autoscaling/v1", "HorizontalPodAutoscaler") }
        /// The desired state.
        @_alwaysEmitIntoClient public var spec: AutoscalingV1.HorizontalPodAutoscalerSpec { get { json[view: "spec"] } set { json[view: "spec"] = newValue } }
        /// The observed state.
        @_alwaysEmitIntoClient public var status: AutoscalingV1.HorizontalPodAutoscalerStatus { get { json[view: "status"] } set { json[view: "status"] = newValue } }
    }

    public struct HorizontalPodAutoscalerSpec: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The workload to scale.
        @_alwaysEmitIntoClient public var scaleTargetRef: AutoscalingV1.CrossVersionObjectReference { get { json[view: "scaleTargetRef"] } set { json[view: "scaleTargetRef"] = newValue } }
        /// The lower bound. Default 1.
        @_alwaysEmitIntoClient public var minReplicas: Int? { get { json[intOrNil: "minReplicas"] } set { json[intOrNil: "minReplicas"] = newValue } }
        /// The upper bound.
        @_alwaysEmitIntoClient public var maxReplicas: Int { get { json[int: "maxReplicas"] } set { json[int: "maxReplicas"] = newValue } }
        /// Average CPU use to aim for, in percent of the pods' requests. Default 80.
        @_alwaysEmitIntoClient public var targetCPUUtilizationPercentage: Int? { get { json[intOrNil: "targetCPUUtilizationPercentage"] } set { json[intOrNil: "targetCPUUtilizationPercentage"] = newValue } }
    }

    public struct HorizontalPodAutoscalerStatus: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The metadata.generation that this status describes.
        @_alwaysEmitIntoClient public var observedGeneration: Int? { get { json[intOrNil: "observedGeneration"] } set { json[intOrNil: "observedGeneration"] = newValue } }
        @_alwaysEmitIntoClient public var lastScaleTime: WallTime? { get { json[time: "lastScaleTime"] } set { json[time: "lastScaleTime"] = newValue } }
        @_alwaysEmitIntoClient public var currentReplicas: Int { get { json[int: "currentReplicas"] } set { json[int: "currentReplicas"] = newValue } }
        @_alwaysEmitIntoClient public var desiredReplicas: Int { get { json[int: "desiredReplicas"] } set { json[int: "desiredReplicas"] = newValue } }
        @_alwaysEmitIntoClient public var currentCPUUtilizationPercentage: Int? { get { json[intOrNil: "currentCPUUtilizationPercentage"] } set { json[intOrNil: "currentCPUUtilizationPercentage"] = newValue } }
    }

    public struct Scale: JSONView, BuiltInKind {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        public static var groupVersionKind: GroupVersionKind { GroupVersionKind("autoscaling/v1", "Scale") }
        /// The desired state.
        @_alwaysEmitIntoClient public var spec: AutoscalingV1.ScaleSpec { get { json[view: "spec"] } set { json[view: "spec"] = newValue } }
        /// The observed state.
        @_alwaysEmitIntoClient public var status: AutoscalingV1.ScaleStatus { get { json[view: "status"] } set { json[view: "status"] = newValue } }
    }

    public struct ScaleSpec: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// Number of replicas.
        @_alwaysEmitIntoClient public var replicas: Int { get { json[int: "replicas"] } set { json[int: "replicas"] = newValue } }
    }

    public struct ScaleStatus: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// Number of replicas.
        @_alwaysEmitIntoClient public var replicas: Int { get { json[int: "replicas"] } set { json[int: "replicas"] = newValue } }
        /// The label selector, as a string.
        @_alwaysEmitIntoClient public var selector: String { get { json[string: "selector"] } set { json[string: "selector"] = newValue } }
    }
}
