// Generated from the schemas by `make views`. Do not edit.
// swift-format-ignore-file

public import KeelsonObjectModel
public import ResourceModel

public enum PolicyV1 {
    public struct Eviction: JSONView, BuiltInKind {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        public static var groupVersionKind: GroupVersionKind { GroupVersionKind("policy/v1", "Eviction") }
        @_alwaysEmitIntoClient public var deleteOptions: MetaV1.DeleteOptions? { get { json[viewOrNil: "deleteOptions"] } set { json[viewOrNil: "deleteOptions"] = newValue } }
    }

    public struct PodDisruptionBudget: JSONView, BuiltInKind {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        public static var groupVersionKind: GroupVersionKind { GroupVersionKind("policy/v1", "PodDisruptionBudget") }
        /// The desired state.
        @_alwaysEmitIntoClient public var spec: PolicyV1.PodDisruptionBudgetSpec { get { json[view: "spec"] } set { json[view: "spec"] = newValue } }
        /// The observed state.
        @_alwaysEmitIntoClient public var status: PolicyV1.PodDisruptionBudgetStatus { get { json[view: "status"] } set { json[view: "status"] = newValue } }
    }

    public struct PodDisruptionBudgetSpec: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// Number or percentage of pods that must stay available.
        @_alwaysEmitIntoClient public var minAvailable: JSON? { get { json["minAvailable"] } set { json["minAvailable"] = newValue } }
        /// Selects objects by label. All requirements must hold; an empty selector matches everything.
        @_alwaysEmitIntoClient public var selector: MetaV1.LabelSelector? { get { json[viewOrNil: "selector"] } set { json[viewOrNil: "selector"] = newValue } }
        /// Number or percentage of pods that may be unavailable.
        @_alwaysEmitIntoClient public var maxUnavailable: JSON? { get { json["maxUnavailable"] } set { json["maxUnavailable"] = newValue } }
        /// Whether unready pods can be evicted while the budget is violated.
        @_alwaysEmitIntoClient public var unhealthyPodEvictionPolicy: String? { get { json[stringOrNil: "unhealthyPodEvictionPolicy"] } set { json[stringOrNil: "unhealthyPodEvictionPolicy"] = newValue } }
    }

    public struct PodDisruptionBudgetStatus: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The metadata.generation that this status describes.
        @_alwaysEmitIntoClient public var observedGeneration: Int { get { json[int: "observedGeneration"] } set { json[int: "observedGeneration"] = newValue } }
        @_alwaysEmitIntoClient public var disruptedPods: JSON? { get { json["disruptedPods"] } set { json["disruptedPods"] = newValue } }
        @_alwaysEmitIntoClient public var disruptionsAllowed: Int { get { json[int: "disruptionsAllowed"] } set { json[int: "disruptionsAllowed"] = newValue } }
        @_alwaysEmitIntoClient public var currentHealthy: Int { get { json[int: "currentHealthy"] } set { json[int: "currentHealthy"] = newValue } }
        @_alwaysEmitIntoClient public var desiredHealthy: Int { get { json[int: "desiredHealthy"] } set { json[int: "desiredHealthy"] = newValue } }
        @_alwaysEmitIntoClient public var expectedPods: Int { get { json[int: "expectedPods"] } set { json[int: "expectedPods"] = newValue } }
        /// The latest observations of its state, by type.
        @_alwaysEmitIntoClient public var conditions: [MetaV1.Condition] { get { json[views: "conditions"] } set { json[views: "conditions"] = newValue } }
    }
}
