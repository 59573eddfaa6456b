// Generated from the schemas by `make views`. Do not edit.
// swift-format-ignore-file

public import KeelsonObjectModel
public import ResourceModel

public enum AuthorizationV1 {
    public struct FieldSelectorAttributes: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The selector as a string.
        @_alwaysEmitIntoClient public var rawSelector: String { get { json[string: "rawSelector"] } set { json[string: "rawSelector"] = newValue } }
        /// The parsed selector.
        @_alwaysEmitIntoClient public var requirements: [MetaV1.FieldSelectorRequirement] { get { json[views: "requirements"] } set { json[views: "requirements"] = newValue } }
    }

    public struct LabelSelectorAttributes: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The selector as a string.
        @_alwaysEmitIntoClient public var rawSelector: String { get { json[string: "rawSelector"] } set { json[string: "rawSelector"] = newValue } }
        /// The parsed selector.
        @_alwaysEmitIntoClient public var requirements: [MetaV1.LabelSelectorRequirement] { get { json[views: "requirements"] } set { json[views: "requirements"] = newValue } }
    }

    public struct LocalSubjectAccessReview: JSONView, BuiltInKind {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        public static var groupVersionKind: GroupVersionKind { GroupVersionKind("authorization.k8s.io/v1", "LocalSubjectAccessReview") }
        /// The request.
        @_alwaysEmitIntoClient public var spec: AuthorizationV1.SubjectAccessReviewSpec { get { json[view: "spec"] } set { json[view: "spec"] = newValue } }
        /// The result.
        @_alwaysEmitIntoClient public var status: AuthorizationV1.SubjectAccessReviewStatus { get { json[view: "status"] } set { json[view: "status"] = newValue } }
    }

    public struct NonResourceAttributes: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The URL path.
        @_alwaysEmitIntoClient public var path: String { get { json[string: "path"] } set { json[string: "path"] = newValue } }
        /// The verb.
        @_alwaysEmitIntoClient public var verb: String { get { json[string: "verb"] } set { json[string: "verb"] = newValue } }
    }

    public struct NonResourceRule: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The verbs.
        @_alwaysEmitIntoClient public var verbs: [String] { get { json[strings: "verbs"] } set { json[strings: "verbs"] = newValue } }
        /// The URL paths.
        @_alwaysEmitIntoClient public var nonResourceURLs: [String] { get { json[strings: "nonResourceURLs"] } set { json[strings: "nonResourceURLs"] = newValue } }
    }

    public struct ResourceAttributes: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The namespace.
        @_alwaysEmitIntoClient public var namespace: String { get { json[string: "namespace"] } set { json[string: "namespace"] = newValue } }
        /// The verb.
        @_alwaysEmitIntoClient public var verb: String { get { json[string: "verb"] } set { json[string: "verb"] = newValue } }
        /// The API group.
        @_alwaysEmitIntoClient public var group: String { get { json[string: "group"] } set { json[string: "group"] = newValue } }
        /// The version.
        @_alwaysEmitIntoClient public var version: String { get { json[string: "version"] } set { json[string: "version"] = newValue } }
        /// The resource.
        @_alwaysEmitIntoClient public var resource: String { get { json[string: "resource"] } set { json[string: "resource"] = newValue } }
        /// The subresource.
        @_alwaysEmitIntoClient public var subresource: String { get { json[string: "subresource"] } set { json[string: "subresource"] = newValue } }
        /// The object's name.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        /// The field selector.
        @_alwaysEmitIntoClient public var fieldSelector: AuthorizationV1.FieldSelectorAttributes { get { json[view: "fieldSelector"] } set { json[view: "fieldSelector"] = newValue } }
        /// The label selector.
        @_alwaysEmitIntoClient public var labelSelector: AuthorizationV1.LabelSelectorAttributes { get { json[view: "labelSelector"] } set { json[view: "labelSelector"] = newValue } }
    }

    public struct ResourceRule: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The verbs.
        @_alwaysEmitIntoClient public var verbs: [String] { get { json[strings: "verbs"] } set { json[strings: "verbs"] = newValue } }
        /// The API groups.
        @_alwaysEmitIntoClient public var apiGroups: [String] { get { json[strings: "apiGroups"] } set { json[strings: "apiGroups"] = newValue } }
        /// The resources.
        @_alwaysEmitIntoClient public var resources: [String] { get { json[strings: "resources"] } set { json[strings: "resources"] = newValue } }
        /// The object names.
        @_alwaysEmitIntoClient public var resourceNames: [String] { get { json[strings: "resourceNames"] } set { json[strings: "resourceNames"] = newValue } }
    }

    public struct SelfSubjectAccessReview: JSONView, BuiltInKind {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        public static var groupVersionKind: GroupVersionKind { GroupVersionKind("authorization.k8s.io/v1", "SelfSubjectAccessReview") }
        /// The request.
        @_alwaysEmitIntoClient public var spec: AuthorizationV1.SelfSubjectAccessReviewSpec { get { json[view: "spec"] } set { json[view: "spec"] = newValue } }
        /// The result.
        @_alwaysEmitIntoClient public var status: AuthorizationV1.SubjectAccessReviewStatus { get { json[view: "status"] } set { json[view: "status"] = newValue } }
    }

    public struct SelfSubjectAccessReviewSpec: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// A resource request.
        @_alwaysEmitIntoClient public var resourceAttributes: AuthorizationV1.ResourceAttributes { get { json[view: "resourceAttributes"] } set { json[view: "resourceAttributes"] = newValue } }
        /// A non-resource request.
        @_alwaysEmitIntoClient public var nonResourceAttributes: AuthorizationV1.NonResourceAttributes { get { json[view: "nonResourceAttributes"] } set { json[view: "nonResourceAttributes"] = newValue } }
    }

    public struct SelfSubjectRulesReview: JSONView, BuiltInKind {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        public static var groupVersionKind: GroupVersionKind { GroupVersionKind("authorization.k8s.io/v1", "SelfSubjectRulesReview") }
        /// The request.
        @_alwaysEmitIntoClient public var spec: AuthorizationV1.SelfSubjectRulesReviewSpec { get { json[view: "spec"] } set { json[view: "spec"] = newValue } }
        /// The result.
        @_alwaysEmitIntoClient public var status: AuthorizationV1.SubjectRulesReviewStatus { get { json[view: "status"] } set { json[view: "status"] = newValue } }
    }

    public struct SelfSubjectRulesReviewSpec: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The namespace.
        @_alwaysEmitIntoClient public var namespace: String { get { json[string: "namespace"] } set { json[string: "namespace"] = newValue } }
    }

    public struct SubjectAccessReview: JSONView, BuiltInKind {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        public static var groupVersionKind: GroupVersionKind { GroupVersionKind("authorization.k8s.io/v1", "SubjectAccessReview") }
        /// The request.
        @_alwaysEmitIntoClient public var spec: AuthorizationV1.SubjectAccessReviewSpec { get { json[view: "spec"] } set { json[view: "spec"] = newValue } }
        /// The result.
        @_alwaysEmitIntoClient public var status: AuthorizationV1.SubjectAccessReviewStatus { get { json[view: "status"] } set { json[view: "status"] = newValue } }
    }

    public struct SubjectAccessReviewSpec: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// A resource request.
        @_alwaysEmitIntoClient public var resourceAttributes: AuthorizationV1.ResourceAttributes { get { json[view: "resourceAttributes"] } set { json[view: "resourceAttributes"] = newValue } }
        /// A non-resource request.
        @_alwaysEmitIntoClient public var nonResourceAttributes: AuthorizationV1.NonResourceAttributes { get { json[view: "nonResourceAttributes"] } set { json[view: "nonResourceAttributes"] = newValue } }
        /// The user's name.
        @_alwaysEmitIntoClient public var user: String { get { json[string: "user"] } set { json[string: "user"] = newValue } }
        /// The user's groups.
        @_alwaysEmitIntoClient public var groups: [String] { get { json[strings: "groups"] } set { json[strings: "groups"] = newValue } }
        /// Extra attributes of the user.
        @_alwaysEmitIntoClient public var extra: JSON? { get { json["extra"] } set { json["extra"] = newValue } }
        /// The user's UID.
        @_alwaysEmitIntoClient public var uid: String { get { json[string: "uid"] } set { json[string: "uid"] = newValue } }
    }

    public struct SubjectAccessReviewStatus: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// Whether it is allowed.
        @_alwaysEmitIntoClient public var allowed: Bool { get { json[bool: "allowed"] } set { json[bool: "allowed"] = newValue } }
        /// Whether it is explicitly denied.
        @_alwaysEmitIntoClient public var denied: Bool { get { json[bool: "denied"] } set { json[bool: "denied"] = newValue } }
        /// The reason.
        @_alwaysEmitIntoClient public var reason: String { get { json[string: "reason"] } set { json[string: "reason"] = newValue } }
        /// An error during evaluation.
        @_alwaysEmitIntoClient public var evaluationError: String { get { json[string: "evaluationError"] } set { json[string: "evaluationError"] = newValue } }
    }

    public struct SubjectRulesReviewStatus: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// Rules for resources.
        @_alwaysEmitIntoClient public var resourceRules: [AuthorizationV1.ResourceRule] { get { json[views: "resourceRules"] } set { json[views: "resourceRules"] = newValue } }
        /// Rules for non-resource URLs.
        @_alwaysEmitIntoClient public var nonResourceRules: [AuthorizationV1.NonResourceRule] { get { json[views: "nonResourceRules"] } set { json[views: "nonResourceRules"] = newValue } }
        /// The list may be incomplete.
        @_alwaysEmitIntoClient public var incomplete: Bool { get { json[bool: "incomplete"] } set { json[bool: "incomplete"] = newValue } }
        /// An error during evaluation.
        @_alwaysEmitIntoClient public var evaluationError: String { get { json[string: "evaluationError"] } set { json[string: "evaluationError"] = newValue } }
    }
}
