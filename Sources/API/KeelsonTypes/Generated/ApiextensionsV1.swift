// Generated from the schemas by `make views`. Do not edit.
// swift-format-ignore-file

public import KeelsonObjectModel
public import ResourceModel

public enum ApiextensionsV1 {
    public struct CustomResourceColumnDefinition: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// Its heading.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        /// The type of its cells.
        @_alwaysEmitIntoClient public var type: String { get { json[string: "type"] } set { json[string: "type"] = newValue } }
        /// The format of its cells.
        @_alwaysEmitIntoClient public var format: String { get { json[string: "format"] } set { json[string: "format"] = newValue } }
        /// What it shows.
        @_alwaysEmitIntoClient public var description: String { get { json[string: "description"] } set { json[string: "description"] = newValue } }
        /// 0 is always shown, more only in wide tables.
        @_alwaysEmitIntoClient public var priority: Int { get { json[int: "priority"] } set { json[int: "priority"] = newValue } }
        /// The JSONPath of the value.
        @_alwaysEmitIntoClient public var jsonPath: String { get { json[string: "jsonPath"] } set { json[string: "jsonPath"] = newValue } }
    }

    public struct CustomResourceConversion: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// None changes only apiVersion; Webhook calls a conversion webhook.
        @_alwaysEmitIntoClient public var strategy: String { get { json[string: "strategy"] } set { json[string: "strategy"] = newValue } }
        /// The webhook that converts objects.
        @_alwaysEmitIntoClient public var webhook: ApiextensionsV1.WebhookConversion { get { json[view: "webhook"] } set { json[view: "webhook"] = newValue } }
    }

    public struct CustomResourceDefinition: JSONView, BuiltInKind {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        public static var groupVersionKind: GroupVersionKind { GroupVersionKind("apiextensions.k8s.io/v1", "CustomResourceDefinition") }
        /// The names, versions and schemas of the resource.
        @_alwaysEmitIntoClient public var spec: ApiextensionsV1.CustomResourceDefinitionSpec { get { json[view: "spec"] } set { json[view: "spec"] = newValue } }
        /// The observed state.
        @_alwaysEmitIntoClient public var status: ApiextensionsV1.CustomResourceDefinitionStatus { get { json[view: "status"] } set { json[view: "status"] = newValue } }
    }

    public struct CustomResourceDefinitionCondition: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// Established, NamesAccepted or Terminating.
        @_alwaysEmitIntoClient public var type: String { get { json[string: "type"] } set { json[string: "type"] = newValue } }
        /// True, False or Unknown.
        @_alwaysEmitIntoClient public var status: String { get { json[string: "status"] } set { json[string: "status"] = newValue } }
        /// When the status last changed.
        @_alwaysEmitIntoClient public var lastTransitionTime: WallTime? { get { json[time: "lastTransitionTime"] } set { json[time: "lastTransitionTime"] = newValue } }
        /// A machine-readable cause.
        @_alwaysEmitIntoClient public var reason: String { get { json[string: "reason"] } set { json[string: "reason"] = newValue } }
        /// A human-readable explanation.
        @_alwaysEmitIntoClient public var message: String { get { json[string: "message"] } set { json[string: "message"] = newValue } }
    }

    public struct CustomResourceDefinitionNames: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The resource name in URLs.
        @_alwaysEmitIntoClient public var plural: String { get { json[string: "plural"] } set { json[string: "plural"] = newValue } }
        /// The singular name. Defaults to the lowercase kind.
        @_alwaysEmitIntoClient public var singular: String { get { json[string: "singular"] } set { json[string: "singular"] = newValue } }
        /// Short names.
        @_alwaysEmitIntoClient public var shortNames: [String] { get { json[strings: "shortNames"] } set { json[strings: "shortNames"] = newValue } }
        /// The kind, in CamelCase.
        @_alwaysEmitIntoClient public var kind: String { get { json[string: "kind"] } set { json[string: "kind"] = newValue } }
        /// The kind of lists. Defaults to KINDList.
        @_alwaysEmitIntoClient public var listKind: String { get { json[string: "listKind"] } set { json[string: "listKind"] = newValue } }
        /// Categories for kubectl get, such as `all`.
        @_alwaysEmitIntoClient public var categories: [String] { get { json[strings: "categories"] } set { json[strings: "categories"] = newValue } }
    }

    public struct CustomResourceDefinitionSpec: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The API group.
        @_alwaysEmitIntoClient public var group: String { get { json[string: "group"] } set { json[string: "group"] = newValue } }
        /// The resource and kind names.
        @_alwaysEmitIntoClient public var names: ApiextensionsV1.CustomResourceDefinitionNames { get { json[view: "names"] } set { json[view: "names"] = newValue } }
        /// Namespaced or Cluster.
        @_alwaysEmitIntoClient public var scope: String { get { json[string: "scope"] } set { json[string: "scope"] = newValue } }
        /// The versions; exactly one is the storage version.
        @_alwaysEmitIntoClient public var versions: [ApiextensionsV1.CustomResourceDefinitionVersion] { get { json[views: "versions"] } set { json[views: "versions"] = newValue } }
        /// Conversion between versions.
        @_alwaysEmitIntoClient public var conversion: ApiextensionsV1.CustomResourceConversion { get { json[view: "conversion"] } set { json[view: "conversion"] = newValue } }
        /// No longer used; must be false.
        @_alwaysEmitIntoClient public var preserveUnknownFields: Bool { get { json[bool: "preserveUnknownFields"] } set { json[bool: "preserveUnknownFields"] = newValue } }
    }

    public struct CustomResourceDefinitionStatus: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The latest observations of its state.
        @_alwaysEmitIntoClient public var conditions: [ApiextensionsV1.CustomResourceDefinitionCondition] { get { json[views: "conditions"] } set { json[views: "conditions"] = newValue } }
        /// The names that are in use.
        @_alwaysEmitIntoClient public var acceptedNames: ApiextensionsV1.CustomResourceDefinitionNames { get { json[view: "acceptedNames"] } set { json[view: "acceptedNames"] = newValue } }
        /// Versions in which objects were ever stored.
        @_alwaysEmitIntoClient public var storedVersions: [String] { get { json[strings: "storedVersions"] } set { json[strings: "storedVersions"] = newValue } }
    }

    public struct CustomResourceDefinitionVersion: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The name, such as v1.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        /// Enables it in the API.
        @_alwaysEmitIntoClient public var served: Bool { get { json[bool: "served"] } set { json[bool: "served"] = newValue } }
        /// Marks the storage version.
        @_alwaysEmitIntoClient public var storage: Bool { get { json[bool: "storage"] } set { json[bool: "storage"] = newValue } }
        /// Requests get a deprecation warning.
        @_alwaysEmitIntoClient public var deprecated: Bool { get { json[bool: "deprecated"] } set { json[bool: "deprecated"] = newValue } }
        /// The warning's text.
        @_alwaysEmitIntoClient public var deprecationWarning: String? { get { json[stringOrNil: "deprecationWarning"] } set { json[stringOrNil: "deprecationWarning"] = newValue } }
        /// The validation schema.
        @_alwaysEmitIntoClient public var schema: ApiextensionsV1.CustomResourceValidation { get { json[view: "schema"] } set { json[view: "schema"] = newValue } }
        /// Its subresources.
        @_alwaysEmitIntoClient public var subresources: ApiextensionsV1.CustomResourceSubresources { get { json[view: "subresources"] } set { json[view: "subresources"] = newValue } }
        /// Extra columns of kubectl get.
        @_alwaysEmitIntoClient public var additionalPrinterColumns: [ApiextensionsV1.CustomResourceColumnDefinition] { get { json[views: "additionalPrinterColumns"] } set { json[views: "additionalPrinterColumns"] = newValue } }
        /// Fields that field selectors may use.
        @_alwaysEmitIntoClient public var selectableFields: [ApiextensionsV1.SelectableField] { get { json[views: "selectableFields"] } set { json[views: "selectableFields"] = newValue } }
    }

    public struct CustomResourceSubresourceScale: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// JSONPath of the desired replicas.
        @_alwaysEmitIntoClient public var specReplicasPath: String { get { json[string: "specReplicasPath"] } set { json[string: "specReplicasPath"] = newValue } }
        /// JSONPath of the observed replicas.
        @_alwaysEmitIntoClient public var statusReplicasPath: String { get { json[string: "statusReplicasPath"] } set { json[string: "statusReplicasPath"] = newValue } }
        /// JSONPath of the label selector string.
        @_alwaysEmitIntoClient public var labelSelectorPath: String? { get { json[stringOrNil: "labelSelectorPath"] } set { json[stringOrNil: "labelSelectorPath"] = newValue } }
    }

    public struct CustomResourceSubresourceStatus: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
    }

    public struct CustomResourceSubresources: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// Enables the status subresource.
        @_alwaysEmitIntoClient public var status: ApiextensionsV1.CustomResourceSubresourceStatus { get { json[view: "status"] } set { json[view: "status"] = newValue } }
        /// Enables the scale subresource.
        @_alwaysEmitIntoClient public var scale: ApiextensionsV1.CustomResourceSubresourceScale { get { json[view: "scale"] } set { json[view: "scale"] = newValue } }
    }

    public struct CustomResourceValidation: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The OpenAPI v3 schema.
        @_alwaysEmitIntoClient public var openAPIV3Schema: ApiextensionsV1.JSONSchemaProps { get { json[view: "openAPIV3Schema"] } set { json[view: "openAPIV3Schema"] = newValue } }
    }

    public struct ExternalDocumentation: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// A description.
        @_alwaysEmitIntoClient public var description: String { get { json[string: "description"] } set { json[string: "description"] = newValue } }
        /// The URL.
        @_alwaysEmitIntoClient public var url: String { get { json[string: "url"] } set { json[string: "url"] = newValue } }
    }

    public struct JSONSchemaProps: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// Its identifier.
        @_alwaysEmitIntoClient public var id: String { get { json[string: "id"] } set { json[string: "id"] = newValue } }
        /// The JSON Schema dialect.
        @_alwaysEmitIntoClient public var schema: String { get { json[string: "$schema"] } set { json[string: "$schema"] = newValue } }
        /// A reference; not allowed in CRDs.
        @_alwaysEmitIntoClient public var ref: String? { get { json[stringOrNil: "$ref"] } set { json[stringOrNil: "$ref"] = newValue } }
        /// The text of kubectl explain.
        @_alwaysEmitIntoClient public var description: String { get { json[string: "description"] } set { json[string: "description"] = newValue } }
        /// The type: object, array, string, integer, number or boolean.
        @_alwaysEmitIntoClient public var type: String { get { json[string: "type"] } set { json[string: "type"] = newValue } }
        /// The format.
        @_alwaysEmitIntoClient public var format: String { get { json[string: "format"] } set { json[string: "format"] = newValue } }
        /// A title.
        @_alwaysEmitIntoClient public var title: String { get { json[string: "title"] } set { json[string: "title"] = newValue } }
        /// The default value.
        @_alwaysEmitIntoClient public var `default`: JSON? { get { json["default"] } set { json["default"] = newValue } }
        /// The maximum value.
        @_alwaysEmitIntoClient public var maximum: Double? { get { json[number: "maximum"] } set { json[number: "maximum"] = newValue } }
        /// Excludes the maximum itself.
        @_alwaysEmitIntoClient public var exclusiveMaximum: Bool { get { json[bool: "exclusiveMaximum"] } set { json[bool: "exclusiveMaximum"] = newValue } }
        /// The minimum value.
        @_alwaysEmitIntoClient public var minimum: Double? { get { json[number: "minimum"] } set { json[number: "minimum"] = newValue } }
        /// Excludes the minimum itself.
        @_alwaysEmitIntoClient public var exclusiveMinimum: Bool { get { json[bool: "exclusiveMinimum"] } set { json[bool: "exclusiveMinimum"] = newValue } }
        /// Maximum length.
        @_alwaysEmitIntoClient public var maxLength: Int? { get { json[intOrNil: "maxLength"] } set { json[intOrNil: "maxLength"] = newValue } }
        /// Minimum length.
        @_alwaysEmitIntoClient public var minLength: Int? { get { json[intOrNil: "minLength"] } set { json[intOrNil: "minLength"] = newValue } }
        /// A regular expression that must match.
        @_alwaysEmitIntoClient public var pattern: String { get { json[string: "pattern"] } set { json[string: "pattern"] = newValue } }
        /// Maximum item count.
        @_alwaysEmitIntoClient public var maxItems: Int? { get { json[intOrNil: "maxItems"] } set { json[intOrNil: "maxItems"] = newValue } }
        /// Minimum item count.
        @_alwaysEmitIntoClient public var minItems: Int? { get { json[intOrNil: "minItems"] } set { json[intOrNil: "minItems"] = newValue } }
        /// Whether items must differ.
        @_alwaysEmitIntoClient public var uniqueItems: Bool { get { json[bool: "uniqueItems"] } set { json[bool: "uniqueItems"] = newValue } }
        /// What a number must be a multiple of.
        @_alwaysEmitIntoClient public var multipleOf: Double? { get { json[number: "multipleOf"] } set { json[number: "multipleOf"] = newValue } }
        /// The allowed values.
        @_alwaysEmitIntoClient public var `enum`: [JSON] { get { json[items: "enum"] } set { json[items: "enum"] = newValue } }
        /// Maximum property count.
        @_alwaysEmitIntoClient public var maxProperties: Int? { get { json[intOrNil: "maxProperties"] } set { json[intOrNil: "maxProperties"] = newValue } }
        /// Minimum property count.
        @_alwaysEmitIntoClient public var minProperties: Int? { get { json[intOrNil: "minProperties"] } set { json[intOrNil: "minProperties"] = newValue } }
        /// The required properties.
        @_alwaysEmitIntoClient public var required: [String] { get { json[strings: "required"] } set { json[strings: "required"] = newValue } }
        /// The schema of items.
        @_alwaysEmitIntoClient public var items: ApiextensionsV1.JSONSchemaProps { get { json[view: "items"] } set { json[view: "items"] = newValue } }
        /// Schemas that must all hold.
        @_alwaysEmitIntoClient public var allOf: [ApiextensionsV1.JSONSchemaProps] { get { json[views: "allOf"] } set { json[views: "allOf"] = newValue } }
        /// Schemas of which exactly one must hold.
        @_alwaysEmitIntoClient public var oneOf: [ApiextensionsV1.JSONSchemaProps] { get { json[views: "oneOf"] } set { json[views: "oneOf"] = newValue } }
        /// Schemas of which one must hold.
        @_alwaysEmitIntoClient public var anyOf: [ApiextensionsV1.JSONSchemaProps] { get { json[views: "anyOf"] } set { json[views: "anyOf"] = newValue } }
        /// A schema that must not hold.
        @_alwaysEmitIntoClient public var not: ApiextensionsV1.JSONSchemaProps { get { json[view: "not"] } set { json[view: "not"] = newValue } }
        /// The properties.
        @_alwaysEmitIntoClient public var properties: ViewMap<ApiextensionsV1.JSONSchemaProps> { get { json[view: "properties"] } set { json[view: "properties"] = newValue } }
        /// The schema of other properties, or whether there may be any.
        @_alwaysEmitIntoClient public var additionalProperties: JSON? { get { json["additionalProperties"] } set { json["additionalProperties"] = newValue } }
        /// Not allowed in CRDs.
        @_alwaysEmitIntoClient public var patternProperties: ViewMap<ApiextensionsV1.JSONSchemaProps> { get { json[view: "patternProperties"] } set { json[view: "patternProperties"] = newValue } }
        /// Not allowed in CRDs.
        @_alwaysEmitIntoClient public var dependencies: JSON? { get { json["dependencies"] } set { json["dependencies"] = newValue } }
        /// Not allowed in CRDs.
        @_alwaysEmitIntoClient public var additionalItems: JSON? { get { json["additionalItems"] } set { json["additionalItems"] = newValue } }
        /// Not allowed in CRDs.
        @_alwaysEmitIntoClient public var definitions: ViewMap<ApiextensionsV1.JSONSchemaProps> { get { json[view: "definitions"] } set { json[view: "definitions"] = newValue } }
        /// External documentation.
        @_alwaysEmitIntoClient public var externalDocs: ApiextensionsV1.ExternalDocumentation { get { json[view: "externalDocs"] } set { json[view: "externalDocs"] = newValue } }
        /// An example.
        @_alwaysEmitIntoClient public var example: JSON? { get { json["example"] } set { json["example"] = newValue } }
        /// Whether null is allowed.
        @_alwaysEmitIntoClient public var nullable: Bool { get { json[bool: "nullable"] } set { json[bool: "nullable"] = newValue } }
        /// Disables pruning of unknown fields.
        @_alwaysEmitIntoClient public var xKubernetesPreserveUnknownFields: Bool? { get { json[boolOrNil: "x-kubernetes-preserve-unknown-fields"] } set { json[boolOrNil: "x-kubernetes-preserve-unknown-fields"] = newValue } }
        /// Marks an embedded Kubernetes object.
        @_alwaysEmitIntoClient public var xKubernetesEmbeddedResource: Bool { get { json[bool: "x-kubernetes-embedded-resource"] } set { json[bool: "x-kubernetes-embedded-resource"] = newValue } }
        /// Allows an integer or a string.
        @_alwaysEmitIntoClient public var xKubernetesIntOrString: Bool { get { json[bool: "x-kubernetes-int-or-string"] } set { json[bool: "x-kubernetes-int-or-string"] = newValue } }
        /// The keys of a list of type map.
        @_alwaysEmitIntoClient public var xKubernetesListMapKeys: [String] { get { json[strings: "x-kubernetes-list-map-keys"] } set { json[strings: "x-kubernetes-list-map-keys"] = newValue } }
        /// How a list is merged: atomic, set or map.
        @_alwaysEmitIntoClient public var xKubernetesListType: String? { get { json[stringOrNil: "x-kubernetes-list-type"] } set { json[stringOrNil: "x-kubernetes-list-type"] = newValue } }
        /// How an object is merged: granular or atomic.
        @_alwaysEmitIntoClient public var xKubernetesMapType: String? { get { json[stringOrNil: "x-kubernetes-map-type"] } set { json[stringOrNil: "x-kubernetes-map-type"] = newValue } }
        /// Validation rules in CEL.
        @_alwaysEmitIntoClient public var xKubernetesValidations: [ApiextensionsV1.ValidationRule] { get { json[views: "x-kubernetes-validations"] } set { json[views: "x-kubernetes-validations"] = newValue } }
    }

    public struct SelectableField: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The field's JSONPath.
        @_alwaysEmitIntoClient public var jsonPath: String { get { json[string: "jsonPath"] } set { json[string: "jsonPath"] = newValue } }
    }

    public struct ServiceReference: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The namespace of the Service.
        @_alwaysEmitIntoClient public var namespace: String { get { json[string: "namespace"] } set { json[string: "namespace"] = newValue } }
        /// The name of the Service.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        /// The URL path of requests.
        @_alwaysEmitIntoClient public var path: String? { get { json[stringOrNil: "path"] } set { json[stringOrNil: "path"] = newValue } }
        /// The port of the Service; 443 if left out.
        @_alwaysEmitIntoClient public var port: Int? { get { json[intOrNil: "port"] } set { json[intOrNil: "port"] = newValue } }
    }

    public struct ValidationRule: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The rule.
        @_alwaysEmitIntoClient public var rule: String { get { json[string: "rule"] } set { json[string: "rule"] = newValue } }
        /// The error message.
        @_alwaysEmitIntoClient public var message: String { get { json[string: "message"] } set { json[string: "message"] = newValue } }
        /// A CEL expression for the message.
        @_alwaysEmitIntoClient public var messageExpression: String { get { json[string: "messageExpression"] } set { json[string: "messageExpression"] = newValue } }
        /// The error's reason.
        @_alwaysEmitIntoClient public var reason: String? { get { json[stringOrNil: "reason"] } set { json[stringOrNil: "reason"] = newValue } }
        /// The field that the error names.
        @_alwaysEmitIntoClient public var fieldPath: String { get { json[string: "fieldPath"] } set { json[string: "fieldPath"] = newValue } }
        /// Runs without an old value; oldSelf is an optional.
        @_alwaysEmitIntoClient public var optionalOldSelf: Bool? { get { json[boolOrNil: "optionalOldSelf"] } set { json[boolOrNil: "optionalOldSelf"] = newValue } }
    }

    public struct WebhookClientConfig: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// As in https://host:port/path.
        @_alwaysEmitIntoClient public var url: String? { get { json[stringOrNil: "url"] } set { json[stringOrNil: "url"] = newValue } }
        /// The Service of the webhook.
        @_alwaysEmitIntoClient public var service: ApiextensionsV1.ServiceReference { get { json[view: "service"] } set { json[view: "service"] = newValue } }
        /// The CAs to trust, in PEM; the system's if left out.
        @_alwaysEmitIntoClient public var caBundle: String { get { json[string: "caBundle"] } set { json[string: "caBundle"] = newValue } }
    }

    public struct WebhookConversion: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// Where the webhook is.
        @_alwaysEmitIntoClient public var clientConfig: ApiextensionsV1.WebhookClientConfig { get { json[view: "clientConfig"] } set { json[view: "clientConfig"] = newValue } }
        /// The versions of ConversionReview that it accepts, the preferred one first.
        @_alwaysEmitIntoClient public var conversionReviewVersions: [String] { get { json[strings: "conversionReviewVersions"] } set { json[strings: "conversionReviewVersions"] = newValue } }
    }
}
