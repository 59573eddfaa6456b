// Generated from the schemas by `make views`. Do not edit.
// swift-format-ignore-file

public import KeelsonObjectModel
public import ResourceModel

public enum AutoscalingV2 {
    public struct ContainerResourceMetricSource: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The name.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        @_alwaysEmitIntoClient public var target: AutoscalingV2.MetricTarget { get { json[view: "target"] } set { json[view: "target"] = newValue } }
        @_alwaysEmitIntoClient public var container: String { get { json[string: "container"] } set { json[string: "container"] = newValue } }
    }

    public struct ContainerResourceMetricStatus: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The name.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        @_alwaysEmitIntoClient public var current: AutoscalingV2.MetricValueStatus { get { json[view: "current"] } set { json[view: "current"] = newValue } }
        @_alwaysEmitIntoClient public var container: String { get { json[string: "container"] } set { json[string: "container"] = newValue } }
    }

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

    public struct ExternalMetricSource: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var metric: AutoscalingV2.MetricIdentifier { get { json[view: "metric"] } set { json[view: "metric"] = newValue } }
        @_alwaysEmitIntoClient public var target: AutoscalingV2.MetricTarget { get { json[view: "target"] } set { json[view: "target"] = newValue } }
    }

    public struct ExternalMetricStatus: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var metric: AutoscalingV2.MetricIdentifier { get { json[view: "metric"] } set { json[view: "metric"] = newValue } }
        @_alwaysEmitIntoClient public var current: AutoscalingV2.MetricValueStatus { get { json[view: "current"] } set { json[view: "current"] = newValue } }
    }

    public struct HPAScalingPolicy: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var type: String { get { json[string: "type"] } set { json[string: "type"] = newValue } }
        @_alwaysEmitIntoClient public var value: Int { get { json[int: "value"] } set { json[int: "value"] = newValue } }
        @_alwaysEmitIntoClient public var periodSeconds: Seconds { get { json[seconds: "periodSeconds"] } set { json[seconds: "periodSeconds"] = newValue } }
    }

    public struct HPAScalingRules: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var stabilizationWindowSeconds: Seconds? { get { json[secondsOrNil: "stabilizationWindowSeconds"] } set { json[secondsOrNil: "stabilizationWindowSeconds"] = newValue } }
        @_alwaysEmitIntoClient public var selectPolicy: String? { get { json[stringOrNil: "selectPolicy"] } set { json[stringOrNil: "selectPolicy"] = newValue } }
        @_alwaysEmitIntoClient public var policies: [AutoscalingV2.HPAScalingPolicy] { get { json[views: "policies"] } set { json[views: "policies"] = newValue } }
        @_alwaysEmitIntoClient public var tolerance: Quantity? { get { json[quantity: "tolerance"] } set { json[quantity: "tolerance"] = newValue } }
    }

    public struct HorizontalPodAutoscaler: JSONView, BuiltInKind {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        public static var groupVersionKind: GroupVersionKind { GroupVersionKind("autoscaling/v2", "HorizontalPodAutoscaler") }
        /// The desired state.
        @_alwaysEmitIntoClient public var spec: AutoscalingV2.HorizontalPodAutoscalerSpec { get { json[view: "spec"] } set { json[view: "spec"] = newValue } }
        /// The observed state.
        @_alwaysEmitIntoClient public var status: AutoscalingV2.HorizontalPodAutoscalerStatus { get { json[view: "status"] } set { json[view: "status"] = newValue } }
    }

    public struct HorizontalPodAutoscalerBehavior: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var scaleUp: AutoscalingV2.HPAScalingRules? { get { json[viewOrNil: "scaleUp"] } set { json[viewOrNil: "scaleUp"] = newValue } }
        @_alwaysEmitIntoClient public var scaleDown: AutoscalingV2.HPAScalingRules? { get { json[viewOrNil: "scaleDown"] } set { json[viewOrNil: "scaleDown"] = newValue } }
    }

    public struct HorizontalPodAutoscalerCondition: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var type: String { get { json[string: "type"] } set { json[string: "type"] = newValue } }
        /// The observed state.
        @_alwaysEmitIntoClient public var status: String { get { json[string: "status"] } set { json[string: "status"] = newValue } }
        /// When the status last changed.
        @_alwaysEmitIntoClient public var lastTransitionTime: WallTime? { get { json[time: "lastTransitionTime"] } set { json[time: "lastTransitionTime"] = newValue } }
        /// A short, machine-readable cause in CamelCase.
        @_alwaysEmitIntoClient public var reason: String { get { json[string: "reason"] } set { json[string: "reason"] = newValue } }
        /// A human-readable explanation.
        @_alwaysEmitIntoClient public var message: String { get { json[string: "message"] } set { json[string: "message"] = newValue } }
        /// The metadata.generation that this status describes.
        @_alwaysEmitIntoClient public var observedGeneration: Int? { get { json[intOrNil: "observedGeneration"] } set { json[intOrNil: "observedGeneration"] = newValue } }
    }

    public struct HorizontalPodAutoscalerSpec: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The workload to scale.
        @_alwaysEmitIntoClient public var scaleTargetRef: AutoscalingV2.CrossVersionObjectReference { get { json[view: "scaleTargetRef"] } set { json[view: "scaleTargetRef"] = newValue } }
        /// The lower bound. Default 1.
        @_alwaysEmitIntoClient public var minReplicas: Int? { get { json[intOrNil: "minReplicas"] } set { json[intOrNil: "minReplicas"] = newValue } }
        /// The upper bound.
        @_alwaysEmitIntoClient public var maxReplicas: Int { get { json[int: "maxReplicas"] } set { json[int: "maxReplicas"] = newValue } }
        /// The metric that asks for the most replicas wins. Default 80% CPU utilization.
        @_alwaysEmitIntoClient public var metrics: [AutoscalingV2.MetricSpec] { get { json[views: "metrics"] } set { json[views: "metrics"] = newValue } }
        /// Limits on the rate of scaling.
        @_alwaysEmitIntoClient public var behavior: AutoscalingV2.HorizontalPodAutoscalerBehavior? { get { json[viewOrNil: "behavior"] } set { json[viewOrNil: "behavior"] = newValue } }
    }

    public struct HorizontalPodAutoscalerStatus: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The metadata.generation that this status describes.
        @_alwaysEmitIntoClient public var observedGeneration: Int? { get { json[intOrNil: "observedGeneration"] } set { json[intOrNil: "observedGeneration"] = newValue } }
        @_alwaysEmitIntoClient public var lastScaleTime: WallTime? { get { json[time: "lastScaleTime"] } set { json[time: "lastScaleTime"] = newValue } }
        @_alwaysEmitIntoClient public var currentReplicas: Int { get { json[int: "currentReplicas"] } set { json[int: "currentReplicas"] = newValue } }
        @_alwaysEmitIntoClient public var desiredReplicas: Int { get { json[int: "desiredReplicas"] } set { json[int: "desiredReplicas"] = newValue } }
        @_alwaysEmitIntoClient public var currentMetrics: [AutoscalingV2.MetricStatus] { get { json[views: "currentMetrics"] } set { json[views: "currentMetrics"] = newValue } }
        /// The latest observations of its state, by type.
        @_alwaysEmitIntoClient public var conditions: [AutoscalingV2.HorizontalPodAutoscalerCondition] { get { json[views: "conditions"] } set { json[views: "conditions"] = newValue } }
    }

    public struct MetricIdentifier: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The name.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        /// Selects objects by label. All requirements must hold; an empty selector matches everything.
        @_alwaysEmitIntoClient public var selector: MetaV1.LabelSelector? { get { json[viewOrNil: "selector"] } set { json[viewOrNil: "selector"] = newValue } }
    }

    public struct MetricSpec: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var type: String { get { json[string: "type"] } set { json[string: "type"] = newValue } }
        @_alwaysEmitIntoClient public var object: AutoscalingV2.ObjectMetricSource? { get { json[viewOrNil: "object"] } set { json[viewOrNil: "object"] = newValue } }
        @_alwaysEmitIntoClient public var pods: AutoscalingV2.PodsMetricSource? { get { json[viewOrNil: "pods"] } set { json[viewOrNil: "pods"] = newValue } }
        @_alwaysEmitIntoClient public var resource: AutoscalingV2.ResourceMetricSource? { get { json[viewOrNil: "resource"] } set { json[viewOrNil: "resource"] = newValue } }
        @_alwaysEmitIntoClient public var containerResource: AutoscalingV2.ContainerResourceMetricSource? { get { json[viewOrNil: "containerResource"] } set { json[viewOrNil: "containerResource"] = newValue } }
        @_alwaysEmitIntoClient public var external: AutoscalingV2.ExternalMetricSource? { get { json[viewOrNil: "external"] } set { json[viewOrNil: "external"] = newValue } }
    }

    public struct MetricStatus: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var type: String { get { json[string: "type"] } set { json[string: "type"] = newValue } }
        @_alwaysEmitIntoClient public var object: AutoscalingV2.ObjectMetricStatus? { get { json[viewOrNil: "object"] } set { json[viewOrNil: "object"] = newValue } }
        @_alwaysEmitIntoClient public var pods: AutoscalingV2.PodsMetricStatus? { get { json[viewOrNil: "pods"] } set { json[viewOrNil: "pods"] = newValue } }
        @_alwaysEmitIntoClient public var resource: AutoscalingV2.ResourceMetricStatus? { get { json[viewOrNil: "resource"] } set { json[viewOrNil: "resource"] = newValue } }
        @_alwaysEmitIntoClient public var containerResource: AutoscalingV2.ContainerResourceMetricStatus? { get { json[viewOrNil: "containerResource"] } set { json[viewOrNil: "containerResource"] = newValue } }
        @_alwaysEmitIntoClient public var external: AutoscalingV2.ExternalMetricStatus? { get { json[viewOrNil: "external"] } set { json[viewOrNil: "external"] = newValue } }
    }

    public struct MetricTarget: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var type: String { get { json[string: "type"] } set { json[string: "type"] = newValue } }
        @_alwaysEmitIntoClient public var value: Quantity? { get { json[quantity: "value"] } set { json[quantity: "value"] = newValue } }
        @_alwaysEmitIntoClient public var averageValue: Quantity? { get { json[quantity: "averageValue"] } set { json[quantity: "averageValue"] = newValue } }
        @_alwaysEmitIntoClient public var averageUtilization: Int? { get { json[intOrNil: "averageUtilization"] } set { json[intOrNil: "averageUtilization"] = newValue } }
    }

    public struct MetricValueStatus: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var value: Quantity? { get { json[quantity: "value"] } set { json[quantity: "value"] = newValue } }
        @_alwaysEmitIntoClient public var averageValue: Quantity? { get { json[quantity: "averageValue"] } set { json[quantity: "averageValue"] = newValue } }
        @_alwaysEmitIntoClient public var averageUtilization: Int? { get { json[intOrNil: "averageUtilization"] } set { json[intOrNil: "averageUtilization"] = newValue } }
    }

    public struct ObjectMetricSource: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var describedObject: AutoscalingV2.CrossVersionObjectReference { get { json[view: "describedObject"] } set { json[view: "describedObject"] = newValue } }
        @_alwaysEmitIntoClient public var target: AutoscalingV2.MetricTarget { get { json[view: "target"] } set { json[view: "target"] = newValue } }
        @_alwaysEmitIntoClient public var metric: AutoscalingV2.MetricIdentifier { get { json[view: "metric"] } set { json[view: "metric"] = newValue } }
    }

    public struct ObjectMetricStatus: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var metric: AutoscalingV2.MetricIdentifier { get { json[view: "metric"] } set { json[view: "metric"] = newValue } }
        @_alwaysEmitIntoClient public var current: AutoscalingV2.MetricValueStatus { get { json[view: "current"] } set { json[view: "current"] = newValue } }
        @_alwaysEmitIntoClient public var describedObject: AutoscalingV2.CrossVersionObjectReference { get { json[view: "describedObject"] } set { json[view: "describedObject"] = newValue } }
    }

    public struct PodsMetricSource: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var metric: AutoscalingV2.MetricIdentifier { get { json[view: "metric"] } set { json[view: "metric"] = newValue } }
        @_alwaysEmitIntoClient public var target: AutoscalingV2.MetricTarget { get { json[view: "target"] } set { json[view: "target"] = newValue } }
    }

    public struct PodsMetricStatus: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var metric: AutoscalingV2.MetricIdentifier { get { json[view: "metric"] } set { json[view: "metric"] = newValue } }
        @_alwaysEmitIntoClient public var current: AutoscalingV2.MetricValueStatus { get { json[view: "current"] } set { json[view: "current"] = newValue } }
    }

    public struct ResourceMetricSource: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The name.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        @_alwaysEmitIntoClient public var target: AutoscalingV2.MetricTarget { get { json[view: "target"] } set { json[view: "target"] = newValue } }
    }

    public struct ResourceMetricStatus: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The name.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        @_alwaysEmitIntoClient public var current: AutoscalingV2.MetricValueStatus { get { json[view: "current"] } set { json[view: "current"] = newValue } }
    }
}
