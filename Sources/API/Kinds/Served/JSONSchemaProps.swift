import ResourceModel

extension ObjectSchema {
    static let jsonSchemaProps = ObjectSchema(
        "\(apiExtensions)JSONSchemaProps", "An OpenAPI v3 schema.",
        [
            Field(1, "id", .text, "Its identifier."),
            Field(2, "$schema", .text, "The JSON Schema dialect."),
            Field(3, "$ref", .text, "A reference; not allowed in CRDs.").keepingZero,
            Field(4, "description", .text, "The text of kubectl explain."),
            Field(5, "type", .text, "The type: object, array, string, integer, number or boolean."),
            Field(6, "format", .text, "The format."),
            Field(7, "title", .text, "A title."),
            Field(8, "default", .any(preservesUnknown: true), "The default value."),
            Field(9, "maximum", .number, "The maximum value.").keepingZero,
            Field(
                10, "exclusiveMaximum", .boolean,
                "Excludes the maximum itself."),
            Field(11, "minimum", .number, "The minimum value.").keepingZero,
            Field(12, "exclusiveMinimum", .boolean, "Excludes the minimum itself."),
            Field(13, "maxLength", .int64, "Maximum length.").keepingZero,
            Field(14, "minLength", .int64, "Minimum length.").keepingZero,
            Field(15, "pattern", .text, "A regular expression that must match."),
            Field(16, "maxItems", .int64, "Maximum item count.").keepingZero,
            Field(17, "minItems", .int64, "Minimum item count.").keepingZero,
            Field(18, "uniqueItems", .boolean, "Whether items must differ."),
            Field(19, "multipleOf", .number, "What a number must be a multiple of.").keepingZero,
            Field(20, "enum", .list(.any(preservesUnknown: true)), "The allowed values."),
            Field(21, "maxProperties", .int64, "Maximum property count.").keepingZero,
            Field(22, "minProperties", .int64, "Minimum property count.").keepingZero,
            Field(23, "required", .list(.text), "The required properties."),
            Field(0, "items", .jsonSchema, "The schema of items."),
            Field(25, "allOf", .list(.jsonSchema), "Schemas that must all hold."),
            Field(26, "oneOf", .list(.jsonSchema), "Schemas of which exactly one must hold."),
            Field(27, "anyOf", .list(.jsonSchema), "Schemas of which one must hold."),
            Field(28, "not", .jsonSchema, "A schema that must not hold."),
            Field(29, "properties", .map(of: .jsonSchema), "The properties."),
            Field(
                0, "additionalProperties", .any(preservesUnknown: true),
                "The schema of other properties, or whether there may be any."),
            Field(
                31, "patternProperties", .map(of: .jsonSchema),
                "Not allowed in CRDs."),
            Field(0, "dependencies", .any(preservesUnknown: true), "Not allowed in CRDs."),
            Field(
                0, "additionalItems", .any(preservesUnknown: true), "Not allowed in CRDs."),
            Field(34, "definitions", .map(of: .jsonSchema), "Not allowed in CRDs."),
            Field(35, "externalDocs", .object(.externalDocumentation), "External documentation."),
            Field(36, "example", .any(preservesUnknown: true), "An example."),
            Field(37, "nullable", .boolean, "Whether null is allowed."),
            Field(
                38, "x-kubernetes-preserve-unknown-fields", .boolean,
                "Disables pruning of unknown fields.").keepingZero,
            Field(
                39, "x-kubernetes-embedded-resource", .boolean,
                "Marks an embedded Kubernetes object."),
            Field(40, "x-kubernetes-int-or-string", .boolean, "Allows an integer or a string."),
            Field(
                41, "x-kubernetes-list-map-keys", .list(.text), "The keys of a list of type map."),
            Field(
                42, "x-kubernetes-list-type", .text,
                "How a list is merged: atomic, set or map.").keepingZero,
            Field(
                43, "x-kubernetes-map-type", .text,
                "How an object is merged: granular or atomic.").keepingZero,
            Field(
                44, "x-kubernetes-validations", .list(.object(.validationRule)),
                "Validation rules in CEL."),
        ])

    static let externalDocumentation = ObjectSchema(
        "\(apiExtensions)ExternalDocumentation", "External documentation.",
        [
            Field(1, "description", .text, "A description."),
            Field(2, "url", .text, "The URL."),
        ])

    static let validationRule = ObjectSchema(
        "\(apiExtensions)ValidationRule", "A validation rule in CEL.",
        [
            Field(1, "rule", .text, "The rule.", isRequired: true),
            Field(2, "message", .text, "The error message."),
            Field(3, "messageExpression", .text, "A CEL expression for the message."),
            Field(4, "reason", .text, "The error's reason.").keepingZero,
            Field(5, "fieldPath", .text, "The field that the error names."),
            Field(
                6, "optionalOldSelf", .boolean,
                "Runs without an old value; oldSelf is an optional.").keepingZero,
        ])
}
