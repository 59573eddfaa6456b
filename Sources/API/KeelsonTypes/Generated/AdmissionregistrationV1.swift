// Generated from the schemas by `make views`. Do not edit.
// swift-format-ignore-file

public import KeelsonObjectModel
public import ResourceModel

public enum AdmissionregistrationV1 {
    public struct ApplyConfiguration: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var expression: String { get { json[string: "expression"] } set { json[string: "expression"] = newValue } }
    }

    public struct AuditAnnotation: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var key: String { get { json[string: "key"] } set { json[string: "key"] = newValue } }
        @_alwaysEmitIntoClient public var valueExpression: String { get { json[string: "valueExpression"] } set { json[string: "valueExpression"] = newValue } }
    }

    public struct ExpressionWarning: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var fieldRef: String { get { json[string: "fieldRef"] } set { json[string: "fieldRef"] = newValue } }
        @_alwaysEmitIntoClient public var warning: String { get { json[string: "warning"] } set { json[string: "warning"] = newValue } }
    }

    public struct JSONPatch: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var expression: String { get { json[string: "expression"] } set { json[string: "expression"] = newValue } }
    }

    public struct MatchCondition: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The name.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        @_alwaysEmitIntoClient public var expression: String { get { json[string: "expression"] } set { json[string: "expression"] = newValue } }
    }

    public struct MatchResources: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// Selects namespaces by label. An empty selector matches all.
        @_alwaysEmitIntoClient public var namespaceSelector: MetaV1.LabelSelector? { get { json[viewOrNil: "namespaceSelector"] } set { json[viewOrNil: "namespaceSelector"] = newValue } }
        /// Selects objects by label. All requirements must hold; an empty selector matches everything.
        @_alwaysEmitIntoClient public var objectSelector: MetaV1.LabelSelector? { get { json[viewOrNil: "objectSelector"] } set { json[viewOrNil: "objectSelector"] = newValue } }
        @_alwaysEmitIntoClient public var resourceRules: [AdmissionregistrationV1.NamedRuleWithOperations] { get { json[views: "resourceRules"] } set { json[views: "resourceRules"] = newValue } }
        @_alwaysEmitIntoClient public var excludeResourceRules: [AdmissionregistrationV1.NamedRuleWithOperations] { get { json[views: "excludeResourceRules"] } set { json[views: "excludeResourceRules"] = newValue } }
        @_alwaysEmitIntoClient public var matchPolicy: String? { get { json[stringOrNil: "matchPolicy"] } set { json[stringOrNil: "matchPolicy"] = newValue } }
    }

    public struct MutatingAdmissionPolicy: JSONView, BuiltInKind {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        public static var groupVersionKind: GroupVersionKind { GroupVersionKind("admissionregistration.k8s.io/v1", "MutatingAdmissionPolicy") }
        /// The desired state.
        @_alwaysEmitIntoClient public var spec: AdmissionregistrationV1.MutatingAdmissionPolicySpec { get { json[view: "spec"] } set { json[view: "spec"] = newValue } }
    }

    public struct MutatingAdmissionPolicyBinding: JSONView, BuiltInKind {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        public static var groupVersionKind: GroupVersionKind { GroupVersionKind("admissionregistration.k8s.io/v1", "MutatingAdmissionPolicyBinding") }
        /// The desired state.
        @_alwaysEmitIntoClient public var spec: AdmissionregistrationV1.MutatingAdmissionPolicyBindingSpec { get { json[view: "spec"] } set { json[view: "spec"] = newValue } }
    }

    public struct MutatingAdmissionPolicyBindingSpec: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var policyName: String { get { json[string: "policyName"] } set { json[string: "policyName"] = newValue } }
        @_alwaysEmitIntoClient public var paramRef: AdmissionregistrationV1.ParamRef? { get { json[viewOrNil: "paramRef"] } set { json[viewOrNil: "paramRef"] = newValue } }
        @_alwaysEmitIntoClient public var matchResources: AdmissionregistrationV1.MatchResources? { get { json[viewOrNil: "matchResources"] } set { json[viewOrNil: "matchResources"] = newValue } }
    }

    public struct MutatingAdmissionPolicySpec: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var paramKind: AdmissionregistrationV1.ParamKind? { get { json[viewOrNil: "paramKind"] } set { json[viewOrNil: "paramKind"] = newValue } }
        @_alwaysEmitIntoClient public var matchConstraints: AdmissionregistrationV1.MatchResources? { get { json[viewOrNil: "matchConstraints"] } set { json[viewOrNil: "matchConstraints"] = newValue } }
        @_alwaysEmitIntoClient public var variables: [AdmissionregistrationV1.Variable] { get { json[views: "variables"] } set { json[views: "variables"] = newValue } }
        @_alwaysEmitIntoClient public var mutations: [AdmissionregistrationV1.Mutation] { get { json[views: "mutations"] } set { json[views: "mutations"] = newValue } }
        @_alwaysEmitIntoClient public var failurePolicy: String? { get { json[stringOrNil: "failurePolicy"] } set { json[stringOrNil: "failurePolicy"] = newValue } }
        @_alwaysEmitIntoClient public var matchConditions: [AdmissionregistrationV1.MatchCondition] { get { json[views: "matchConditions"] } set { json[views: "matchConditions"] = newValue } }
        @_alwaysEmitIntoClient public var reinvocationPolicy: String { get { json[string: "reinvocationPolicy"] } set { json[string: "reinvocationPolicy"] = newValue } }
    }

    public struct MutatingWebhook: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The name.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        /// The URL or Service to call.
        @_alwaysEmitIntoClient public var clientConfig: AdmissionregistrationV1.WebhookClientConfig { get { json[view: "clientConfig"] } set { json[view: "clientConfig"] = newValue } }
        /// The operations and resources that it is called for.
        @_alwaysEmitIntoClient public var rules: [AdmissionregistrationV1.RuleWithOperations] { get { json[views: "rules"] } set { json[views: "rules"] = newValue } }
        /// Fail (default) or Ignore, if the call fails.
        @_alwaysEmitIntoClient public var failurePolicy: String? { get { json[stringOrNil: "failurePolicy"] } set { json[stringOrNil: "failurePolicy"] = newValue } }
        @_alwaysEmitIntoClient public var matchPolicy: String? { get { json[stringOrNil: "matchPolicy"] } set { json[stringOrNil: "matchPolicy"] = newValue } }
        /// Selects namespaces by label. An empty selector matches all.
        @_alwaysEmitIntoClient public var namespaceSelector: MetaV1.LabelSelector? { get { json[viewOrNil: "namespaceSelector"] } set { json[viewOrNil: "namespaceSelector"] = newValue } }
        /// Selects objects by label. All requirements must hold; an empty selector matches everything.
        @_alwaysEmitIntoClient public var objectSelector: MetaV1.LabelSelector? { get { json[viewOrNil: "objectSelector"] } set { json[viewOrNil: "objectSelector"] = newValue } }
        /// None or NoneOnDryRun.
        @_alwaysEmitIntoClient public var sideEffects: String? { get { json[stringOrNil: "sideEffects"] } set { json[stringOrNil: "sideEffects"] = newValue } }
        /// 1 to 30. Default 10.
        @_alwaysEmitIntoClient public var timeoutSeconds: Seconds? { get { json[secondsOrNil: "timeoutSeconds"] } set { json[secondsOrNil: "timeoutSeconds"] = newValue } }
        /// The AdmissionReview versions that it accepts.
        @_alwaysEmitIntoClient public var admissionReviewVersions: [String] { get { json[strings: "admissionReviewVersions"] } set { json[strings: "admissionReviewVersions"] = newValue } }
        @_alwaysEmitIntoClient public var reinvocationPolicy: String? { get { json[stringOrNil: "reinvocationPolicy"] } set { json[stringOrNil: "reinvocationPolicy"] = newValue } }
        /// CEL expressions that must all be true for it to be called.
        @_alwaysEmitIntoClient public var matchConditions: [AdmissionregistrationV1.MatchCondition] { get { json[views: "matchConditions"] } set { json[views: "matchConditions"] = newValue } }
    }

    public struct MutatingWebhookConfiguration: JSONView, BuiltInKind {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        public static var groupVersionKind: GroupVersionKind { GroupVersionKind("admissionregistration.k8s.io/v1", "MutatingWebhookConfiguration") }
        /// An admission webhook.
        @_alwaysEmitIntoClient public var webhooks: [AdmissionregistrationV1.MutatingWebhook] { get { json[views: "webhooks"] } set { json[views: "webhooks"] = newValue } }
    }

    public struct Mutation: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var patchType: String { get { json[string: "patchType"] } set { json[string: "patchType"] = newValue } }
        @_alwaysEmitIntoClient public var applyConfiguration: AdmissionregistrationV1.ApplyConfiguration? { get { json[viewOrNil: "applyConfiguration"] } set { json[viewOrNil: "applyConfiguration"] = newValue } }
        @_alwaysEmitIntoClient public var jsonPatch: AdmissionregistrationV1.JSONPatch? { get { json[viewOrNil: "jsonPatch"] } set { json[viewOrNil: "jsonPatch"] = newValue } }
    }

    public struct NamedRuleWithOperations: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var resourceNames: [String] { get { json[strings: "resourceNames"] } set { json[strings: "resourceNames"] = newValue } }
        @_alwaysEmitIntoClient public var operations: [String] { get { json[strings: "operations"] } set { json[strings: "operations"] = newValue } }
        @_alwaysEmitIntoClient public var apiGroups: [String] { get { json[strings: "apiGroups"] } set { json[strings: "apiGroups"] = newValue } }
        @_alwaysEmitIntoClient public var apiVersions: [String] { get { json[strings: "apiVersions"] } set { json[strings: "apiVersions"] = newValue } }
        @_alwaysEmitIntoClient public var resources: [String] { get { json[strings: "resources"] } set { json[strings: "resources"] = newValue } }
        @_alwaysEmitIntoClient public var scope: String? { get { json[stringOrNil: "scope"] } set { json[stringOrNil: "scope"] = newValue } }
    }

    public struct ParamKind: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The API group and version.
        @_alwaysEmitIntoClient public var apiVersion: String { get { json[string: "apiVersion"] } set { json[string: "apiVersion"] = newValue } }
        /// The kind of the object.
        @_alwaysEmitIntoClient public var kind: String { get { json[string: "kind"] } set { json[string: "kind"] = newValue } }
    }

    public struct ParamRef: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The name.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        /// The namespace.
        @_alwaysEmitIntoClient public var namespace: String { get { json[string: "namespace"] } set { json[string: "namespace"] = newValue } }
        /// Selects objects by label. All requirements must hold; an empty selector matches everything.
        @_alwaysEmitIntoClient public var selector: MetaV1.LabelSelector? { get { json[viewOrNil: "selector"] } set { json[viewOrNil: "selector"] = newValue } }
        @_alwaysEmitIntoClient public var parameterNotFoundAction: String? { get { json[stringOrNil: "parameterNotFoundAction"] } set { json[stringOrNil: "parameterNotFoundAction"] = newValue } }
    }

    public struct RuleWithOperations: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var operations: [String] { get { json[strings: "operations"] } set { json[strings: "operations"] = newValue } }
        @_alwaysEmitIntoClient public var apiGroups: [String] { get { json[strings: "apiGroups"] } set { json[strings: "apiGroups"] = newValue } }
        @_alwaysEmitIntoClient public var apiVersions: [String] { get { json[strings: "apiVersions"] } set { json[strings: "apiVersions"] = newValue } }
        @_alwaysEmitIntoClient public var resources: [String] { get { json[strings: "resources"] } set { json[strings: "resources"] = newValue } }
        @_alwaysEmitIntoClient public var scope: String? { get { json[stringOrNil: "scope"] } set { json[stringOrNil: "scope"] = newValue } }
    }

    public struct ServiceReference: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The namespace.
        @_alwaysEmitIntoClient public var namespace: String { get { json[string: "namespace"] } set { json[string: "namespace"] = newValue } }
        /// The name.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        @_alwaysEmitIntoClient public var path: String? { get { json[stringOrNil: "path"] } set { json[stringOrNil: "path"] = newValue } }
        @_alwaysEmitIntoClient public var port: Int? { get { json[intOrNil: "port"] } set { json[intOrNil: "port"] = newValue } }
    }

    public struct TypeChecking: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var expressionWarnings: [AdmissionregistrationV1.ExpressionWarning] { get { json[views: "expressionWarnings"] } set { json[views: "expressionWarnings"] = newValue } }
    }

    public struct ValidatingAdmissionPolicy: JSONView, BuiltInKind {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        public static var groupVersionKind: GroupVersionKind { GroupVersionKind("admissionregistration.k8s.io/v1", "ValidatingAdmissionPolicy") }
        /// The desired state.
        @_alwaysEmitIntoClient public var spec: AdmissionregistrationV1.ValidatingAdmissionPolicySpec { get { json[view: "spec"] } set { json[view: "spec"] = newValue } }
        /// The observed state.
        @_alwaysEmitIntoClient public var status: AdmissionregistrationV1.ValidatingAdmissionPolicyStatus { get { json[view: "status"] } set { json[view: "status"] = newValue } }
    }

    public struct ValidatingAdmissionPolicyBinding: JSONView, BuiltInKind {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        public static var groupVersionKind: GroupVersionKind { GroupVersionKind("admissionregistration.k8s.io/v1", "ValidatingAdmissionPolicyBinding") }
        /// The desired state.
        @_alwaysEmitIntoClient public var spec: AdmissionregistrationV1.ValidatingAdmissionPolicyBindingSpec { get { json[view: "spec"] } set { json[view: "spec"] = newValue } }
    }

    public struct ValidatingAdmissionPolicyBindingSpec: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var policyName: String { get { json[string: "policyName"] } set { json[string: "policyName"] = newValue } }
        @_alwaysEmitIntoClient public var paramRef: AdmissionregistrationV1.ParamRef? { get { json[viewOrNil: "paramRef"] } set { json[viewOrNil: "paramRef"] = newValue } }
        @_alwaysEmitIntoClient public var matchResources: AdmissionregistrationV1.MatchResources? { get { json[viewOrNil: "matchResources"] } set { json[viewOrNil: "matchResources"] = newValue } }
        @_alwaysEmitIntoClient public var validationActions: [String] { get { json[strings: "validationActions"] } set { json[strings: "validationActions"] = newValue } }
    }

    public struct ValidatingAdmissionPolicySpec: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var paramKind: AdmissionregistrationV1.ParamKind? { get { json[viewOrNil: "paramKind"] } set { json[viewOrNil: "paramKind"] = newValue } }
        @_alwaysEmitIntoClient public var matchConstraints: AdmissionregistrationV1.MatchResources? { get { json[viewOrNil: "matchConstraints"] } set { json[viewOrNil: "matchConstraints"] = newValue } }
        @_alwaysEmitIntoClient public var validations: [AdmissionregistrationV1.Validation] { get { json[views: "validations"] } set { json[views: "validations"] = newValue } }
        @_alwaysEmitIntoClient public var failurePolicy: String? { get { json[stringOrNil: "failurePolicy"] } set { json[stringOrNil: "failurePolicy"] = newValue } }
        @_alwaysEmitIntoClient public var auditAnnotations: [AdmissionregistrationV1.AuditAnnotation] { get { json[views: "auditAnnotations"] } set { json[views: "auditAnnotations"] = newValue } }
        @_alwaysEmitIntoClient public var matchConditions: [AdmissionregistrationV1.MatchCondition] { get { json[views: "matchConditions"] } set { json[views: "matchConditions"] = newValue } }
        @_alwaysEmitIntoClient public var variables: [AdmissionregistrationV1.Variable] { get { json[views: "variables"] } set { json[views: "variables"] = newValue } }
    }

    public struct ValidatingAdmissionPolicyStatus: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The metadata.generation that this status describes.
        @_alwaysEmitIntoClient public var observedGeneration: Int { get { json[int: "observedGeneration"] } set { json[int: "observedGeneration"] = newValue } }
        @_alwaysEmitIntoClient public var typeChecking: AdmissionregistrationV1.TypeChecking? { get { json[viewOrNil: "typeChecking"] } set { json[viewOrNil: "typeChecking"] = newValue } }
        /// The latest observations of its state, by type.
        @_alwaysEmitIntoClient public var conditions: [MetaV1.Condition] { get { json[views: "conditions"] } set { json[views: "conditions"] = newValue } }
    }

    public struct ValidatingWebhook: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The name.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        /// The URL or Service to call.
        @_alwaysEmitIntoClient public var clientConfig: AdmissionregistrationV1.WebhookClientConfig { get { json[view: "clientConfig"] } set { json[view: "clientConfig"] = newValue } }
        /// The operations and resources that it is called for.
        @_alwaysEmitIntoClient public var rules: [AdmissionregistrationV1.RuleWithOperations] { get { json[views: "rules"] } set { json[views: "rules"] = newValue } }
        /// Fail (default) or Ignore, if the call fails.
        @_alwaysEmitIntoClient public var failurePolicy: String? { get { json[stringOrNil: "failurePolicy"] } set { json[stringOrNil: "failurePolicy"] = newValue } }
        @_alwaysEmitIntoClient public var matchPolicy: String? { get { json[stringOrNil: "matchPolicy"] } set { json[stringOrNil: "matchPolicy"] = newValue } }
        /// Selects namespaces by label. An empty selector matches all.
        @_alwaysEmitIntoClient public var namespaceSelector: MetaV1.LabelSelector? { get { json[viewOrNil: "namespaceSelector"] } set { json[viewOrNil: "namespaceSelector"] = newValue } }
        /// Selects objects by label. All requirements must hold; an empty selector matches everything.
        @_alwaysEmitIntoClient public var objectSelector: MetaV1.LabelSelector? { get { json[viewOrNil: "objectSelector"] } set { json[viewOrNil: "objectSelector"] = newValue } }
        /// None or NoneOnDryRun.
        @_alwaysEmitIntoClient public var sideEffects: String? { get { json[stringOrNil: "sideEffects"] } set { json[stringOrNil: "sideEffects"] = newValue } }
        /// 1 to 30. Default 10.
        @_alwaysEmitIntoClient public var timeoutSeconds: Seconds? { get { json[secondsOrNil: "timeoutSeconds"] } set { json[secondsOrNil: "timeoutSeconds"] = newValue } }
        /// The AdmissionReview versions that it accepts.
        @_alwaysEmitIntoClient public var admissionReviewVersions: [String] { get { json[strings: "admissionReviewVersions"] } set { json[strings: "admissionReviewVersions"] = newValue } }
        /// CEL expressions that must all be true for it to be called.
        @_alwaysEmitIntoClient public var matchConditions: [AdmissionregistrationV1.MatchCondition] { get { json[views: "matchConditions"] } set { json[views: "matchConditions"] = newValue } }
    }

    public struct ValidatingWebhookConfiguration: JSONView, BuiltInKind {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        public static var groupVersionKind: GroupVersionKind { GroupVersionKind("admissionregistration.k8s.io/v1", "ValidatingWebhookConfiguration") }
        /// An admission webhook.
        @_alwaysEmitIntoClient public var webhooks: [AdmissionregistrationV1.ValidatingWebhook] { get { json[views: "webhooks"] } set { json[views: "webhooks"] = newValue } }
    }

    public struct Validation: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var expression: String { get { json[string: "expression"] } set { json[string: "expression"] = newValue } }
        /// A human-readable explanation.
        @_alwaysEmitIntoClient public var message: String { get { json[string: "message"] } set { json[string: "message"] = newValue } }
        /// A short, machine-readable cause in CamelCase.
        @_alwaysEmitIntoClient public var reason: String? { get { json[stringOrNil: "reason"] } set { json[stringOrNil: "reason"] = newValue } }
        @_alwaysEmitIntoClient public var messageExpression: String { get { json[string: "messageExpression"] } set { json[string: "messageExpression"] = newValue } }
    }

    public struct Variable: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The name.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        @_alwaysEmitIntoClient public var expression: String { get { json[string: "expression"] } set { json[string: "expression"] = newValue } }
    }

    public struct WebhookClientConfig: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var url: String? { get { json[stringOrNil: "url"] } set { json[stringOrNil: "url"] = newValue } }
        @_alwaysEmitIntoClient public var service: AdmissionregistrationV1.ServiceReference? { get { json[viewOrNil: "service"] } set { json[viewOrNil: "service"] = newValue } }
        /// PEM-encoded CA certificates that verify the server.
        @_alwaysEmitIntoClient public var caBundle: String { get { json[string: "caBundle"] } set { json[string: "caBundle"] = newValue } }
    }
}
