// Generated from the schemas by `make views`. Do not edit.
// swift-format-ignore-file

public import KeelsonObjectModel
public import ResourceModel

public enum FlowcontrolV1 {
    public struct ExemptPriorityLevelConfiguration: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var nominalConcurrencyShares: Int? { get { json[intOrNil: "nominalConcurrencyShares"] } set { json[intOrNil: "nominalConcurrencyShares"] = newValue } }
        @_alwaysEmitIntoClient public var lendablePercent: Int? { get { json[intOrNil: "lendablePercent"] } set { json[intOrNil: "lendablePercent"] = newValue } }
    }

    public struct FlowDistinguisherMethod: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var type: String { get { json[string: "type"] } set { json[string: "type"] = newValue } }
    }

    public struct FlowSchema: JSONView, BuiltInKind {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        public static var groupVersionKind: GroupVersionKind { GroupVersionKind("flowcontrol.apiserver.k8s.io/v1", "FlowSchema") }
        /// The desired state.
        @_alwaysEmitIntoClient public var spec: FlowcontrolV1.FlowSchemaSpec { get { json[view: "spec"] } set { json[view: "spec"] = newValue } }
        /// The observed state.
        @_alwaysEmitIntoClient public var status: FlowcontrolV1.FlowSchemaStatus { get { json[view: "status"] } set { json[view: "status"] = newValue } }
    }

    public struct FlowSchemaCondition: JSONView {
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
    }

    public struct FlowSchemaSpec: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var priorityLevelConfiguration: FlowcontrolV1.PriorityLevelConfigurationReference { get { json[view: "priorityLevelConfiguration"] } set { json[view: "priorityLevelConfiguration"] = newValue } }
        @_alwaysEmitIntoClient public var matchingPrecedence: Int { get { json[int: "matchingPrecedence"] } set { json[int: "matchingPrecedence"] = newValue } }
        @_alwaysEmitIntoClient public var distinguisherMethod: FlowcontrolV1.FlowDistinguisherMethod? { get { json[viewOrNil: "distinguisherMethod"] } set { json[viewOrNil: "distinguisherMethod"] = newValue } }
        @_alwaysEmitIntoClient public var rules: [FlowcontrolV1.PolicyRulesWithSubjects] { get { json[views: "rules"] } set { json[views: "rules"] = newValue } }
    }

    public struct FlowSchemaStatus: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The latest observations of its state, by type.
        @_alwaysEmitIntoClient public var conditions: [FlowcontrolV1.FlowSchemaCondition] { get { json[views: "conditions"] } set { json[views: "conditions"] = newValue } }
    }

    public struct GroupSubject: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The name.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
    }

    public struct LimitResponse: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var type: String { get { json[string: "type"] } set { json[string: "type"] = newValue } }
        @_alwaysEmitIntoClient public var queuing: FlowcontrolV1.QueuingConfiguration? { get { json[viewOrNil: "queuing"] } set { json[viewOrNil: "queuing"] = newValue } }
    }

    public struct LimitedPriorityLevelConfiguration: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var nominalConcurrencyShares: Int? { get { json[intOrNil: "nominalConcurrencyShares"] } set { json[intOrNil: "nominalConcurrencyShares"] = newValue } }
        @_alwaysEmitIntoClient public var limitResponse: FlowcontrolV1.LimitResponse { get { json[view: "limitResponse"] } set { json[view: "limitResponse"] = newValue } }
        @_alwaysEmitIntoClient public var lendablePercent: Int? { get { json[intOrNil: "lendablePercent"] } set { json[intOrNil: "lendablePercent"] = newValue } }
        @_alwaysEmitIntoClient public var borrowingLimitPercent: Int? { get { json[intOrNil: "borrowingLimitPercent"] } set { json[intOrNil: "borrowingLimitPercent"] = newValue } }
    }

    public struct NonResourcePolicyRule: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var verbs: [String] { get { json[strings: "verbs"] } set { json[strings: "verbs"] = newValue } }
        @_alwaysEmitIntoClient public var nonResourceURLs: [String] { get { json[strings: "nonResourceURLs"] } set { json[strings: "nonResourceURLs"] = newValue } }
    }

    public struct PolicyRulesWithSubjects: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// A user, group or ServiceAccount.
        @_alwaysEmitIntoClient public var subjects: [FlowcontrolV1.Subject] { get { json[views: "subjects"] } set { json[views: "subjects"] = newValue } }
        @_alwaysEmitIntoClient public var resourceRules: [FlowcontrolV1.ResourcePolicyRule] { get { json[views: "resourceRules"] } set { json[views: "resourceRules"] = newValue } }
        @_alwaysEmitIntoClient public var nonResourceRules: [FlowcontrolV1.NonResourcePolicyRule] { get { json[views: "nonResourceRules"] } set { json[views: "nonResourceRules"] = newValue } }
    }

    public struct PriorityLevelConfiguration: JSONView, BuiltInKind {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        public static var groupVersionKind: GroupVersionKind { GroupVersionKind("flowcontrol.apiserver.k8s.io/v1", "PriorityLevelConfiguration") }
        /// The desired state.
        @_alwaysEmitIntoClient public var spec: FlowcontrolV1.PriorityLevelConfigurationSpec { get { json[view: "spec"] } set { json[view: "spec"] = newValue } }
        /// The observed state.
        @_alwaysEmitIntoClient public var status: FlowcontrolV1.PriorityLevelConfigurationStatus { get { json[view: "status"] } set { json[view: "status"] = newValue } }
    }

    public struct PriorityLevelConfigurationCondition: JSONView {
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
    }

    public struct PriorityLevelConfigurationReference: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The name.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
    }

    public struct PriorityLevelConfigurationSpec: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var type: String { get { json[string: "type"] } set { json[string: "type"] = newValue } }
        @_alwaysEmitIntoClient public var limited: FlowcontrolV1.LimitedPriorityLevelConfiguration? { get { json[viewOrNil: "limited"] } set { json[viewOrNil: "limited"] = newValue } }
        @_alwaysEmitIntoClient public var exempt: FlowcontrolV1.ExemptPriorityLevelConfiguration? { get { json[viewOrNil: "exempt"] } set { json[viewOrNil: "exempt"] = newValue } }
    }

    public struct PriorityLevelConfigurationStatus: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The latest observations of its state, by type.
        @_alwaysEmitIntoClient public var conditions: [FlowcontrolV1.PriorityLevelConfigurationCondition] { get { json[views: "conditions"] } set { json[views: "conditions"] = newValue } }
    }

    public struct QueuingConfiguration: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var queues: Int { get { json[int: "queues"] } set { json[int: "queues"] = newValue } }
        @_alwaysEmitIntoClient public var handSize: Int { get { json[int: "handSize"] } set { json[int: "handSize"] = newValue } }
        @_alwaysEmitIntoClient public var queueLengthLimit: Int { get { json[int: "queueLengthLimit"] } set { json[int: "queueLengthLimit"] = newValue } }
    }

    public struct ResourcePolicyRule: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var verbs: [String] { get { json[strings: "verbs"] } set { json[strings: "verbs"] = newValue } }
        @_alwaysEmitIntoClient public var apiGroups: [String] { get { json[strings: "apiGroups"] } set { json[strings: "apiGroups"] = newValue } }
        @_alwaysEmitIntoClient public var resources: [String] { get { json[strings: "resources"] } set { json[strings: "resources"] = newValue } }
        @_alwaysEmitIntoClient public var clusterScope: Bool { get { json[bool: "clusterScope"] } set { json[bool: "clusterScope"] = newValue } }
        @_alwaysEmitIntoClient public var namespaces: [String] { get { json[strings: "namespaces"] } set { json[strings: "namespaces"] = newValue } }
    }

    public struct ServiceAccountSubject: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The namespace.
        @_alwaysEmitIntoClient public var namespace: String { get { json[string: "namespace"] } set { json[string: "namespace"] = newValue } }
        /// The name.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
    }

    public struct Subject: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The kind of the object.
        @_alwaysEmitIntoClient public var kind: String { get { json[string: "kind"] } set { json[string: "kind"] = newValue } }
        @_alwaysEmitIntoClient public var user: FlowcontrolV1.UserSubject? { get { json[viewOrNil: "user"] } set { json[viewOrNil: "user"] = newValue } }
        @_alwaysEmitIntoClient public var group: FlowcontrolV1.GroupSubject? { get { json[viewOrNil: "group"] } set { json[viewOrNil: "group"] = newValue } }
        @_alwaysEmitIntoClient public var serviceAccount: FlowcontrolV1.ServiceAccountSubject? { get { json[viewOrNil: "serviceAccount"] } set { json[viewOrNil: "serviceAccount"] = newValue } }
    }

    public struct UserSubject: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The name.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
    }
}
