// Generated from the schemas by `make views`. Do not edit.
// swift-format-ignore-file

public import KeelsonObjectModel
public import ResourceModel

public enum RbacV1 {
    public struct AggregationRule: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// Selects objects by label. All requirements must hold; an empty selector matches everything.
        @_alwaysEmitIntoClient public var clusterRoleSelectors: [MetaV1.LabelSelector] { get { json[views: "clusterRoleSelectors"] } set { json[views: "clusterRoleSelectors"] = newValue } }
    }

    public struct ClusterRole: JSONView, BuiltInKind {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        public static var groupVersionKind: GroupVersionKind { GroupVersionKind("rbac.authorization.k8s.io/v1", "ClusterRole") }
        /// Allows verbs on resources or URLs. * matches all.
        @_alwaysEmitIntoClient public var rules: [RbacV1.PolicyRule] { get { json[views: "rules"] } set { json[views: "rules"] = newValue } }
        /// Selects ClusterRoles whose rules are copied into this one.
        @_alwaysEmitIntoClient public var aggregationRule: RbacV1.AggregationRule? { get { json[viewOrNil: "aggregationRule"] } set { json[viewOrNil: "aggregationRule"] = newValue } }
    }

    public struct ClusterRoleBinding: JSONView, BuiltInKind {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        public static var groupVersionKind: GroupVersionKind { GroupVersionKind("rbac.authorization.k8s.io/v1", "ClusterRoleBinding") }
        /// A user, group or ServiceAccount.
        @_alwaysEmitIntoClient public var subjects: [RbacV1.Subject] { get { json[views: "subjects"] } set { json[views: "subjects"] = newValue } }
        /// The role that is granted. Cannot be changed.
        @_alwaysEmitIntoClient public var roleRef: RbacV1.RoleRef { get { json[view: "roleRef"] } set { json[view: "roleRef"] = newValue } }
    }

    public struct PolicyRule: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// Such as get, list, watch, create, update, patch and delete.
        @_alwaysEmitIntoClient public var verbs: [String] { get { json[strings: "verbs"] } set { json[strings: "verbs"] = newValue } }
        /// API groups. The empty string is the core group.
        @_alwaysEmitIntoClient public var apiGroups: [String] { get { json[strings: "apiGroups"] } set { json[strings: "apiGroups"] = newValue } }
        /// Such as pods or pods/log.
        @_alwaysEmitIntoClient public var resources: [String] { get { json[strings: "resources"] } set { json[strings: "resources"] = newValue } }
        /// Restricts the rule to these objects.
        @_alwaysEmitIntoClient public var resourceNames: [String] { get { json[strings: "resourceNames"] } set { json[strings: "resourceNames"] = newValue } }
        /// Paths such as /metrics. Only in ClusterRoles.
        @_alwaysEmitIntoClient public var nonResourceURLs: [String] { get { json[strings: "nonResourceURLs"] } set { json[strings: "nonResourceURLs"] = newValue } }
    }

    public struct Role: JSONView, BuiltInKind {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        public static var groupVersionKind: GroupVersionKind { GroupVersionKind("rbac.authorization.k8s.io/v1", "Role") }
        /// Allows verbs on resources or URLs. * matches all.
        @_alwaysEmitIntoClient public var rules: [RbacV1.PolicyRule] { get { json[views: "rules"] } set { json[views: "rules"] = newValue } }
    }

    public struct RoleBinding: JSONView, BuiltInKind {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        public static var groupVersionKind: GroupVersionKind { GroupVersionKind("rbac.authorization.k8s.io/v1", "RoleBinding") }
        /// A user, group or ServiceAccount.
        @_alwaysEmitIntoClient public var subjects: [RbacV1.Subject] { get { json[views: "subjects"] } set { json[views: "subjects"] = newValue } }
        /// The role that is granted. Cannot be changed.
        @_alwaysEmitIntoClient public var roleRef: RbacV1.RoleRef { get { json[view: "roleRef"] } set { json[view: "roleRef"] = newValue } }
    }

    public struct RoleRef: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The API group of the referenced object. Empty for the core group.
        @_alwaysEmitIntoClient public var apiGroup: String { get { json[string: "apiGroup"] } set { json[string: "apiGroup"] = newValue } }
        /// The kind of the object.
        @_alwaysEmitIntoClient public var kind: String { get { json[string: "kind"] } set { json[string: "kind"] = newValue } }
        /// The name.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
    }

    public struct Subject: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The kind of the object.
        @_alwaysEmitIntoClient public var kind: String { get { json[string: "kind"] } set { json[string: "kind"] = newValue } }
        /// The API group of the referenced object. Empty for the core group.
        @_alwaysEmitIntoClient public var apiGroup: String { get { json[string: "apiGroup"] } set { json[string: "apiGroup"] = newValue } }
        /// The name.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        /// The namespace.
        @_alwaysEmitIntoClient public var namespace: String { get { json[string: "namespace"] } set { json[string: "namespace"] = newValue } }
    }
}
