package import ResourceModel

// The words in which the kinds are written down.

extension Schema {
    /// Any text.
    package static let text = Schema.string(StringRules())
    /// A whole number of 32 bits.
    package static let int32 = Schema.integer(IntegerRules())
    /// A whole number of 64 bits.
    package static let int64 = Schema.integer(IntegerRules(is32Bit: false))
    /// Any number.
    package static let number = Schema.number(NumberRules())
    /// A JSON schema, which may hold others.
    static let jsonSchema = Schema.reference(ObjectSchema.apiExtensions + "JSONSchemaProps")

    /// One of these texts.
    package static func oneOf(_ allowed: String...) -> Schema { .string(StringRules(allowed: allowed)) }

    /// A list whose items are told apart by `keys` if there are any, else one value; a strategic
    /// merge patch goes by `mergeKey`.
    package static func list(
        _ items: Schema, keys: [String] = [], mergeKey: String? = nil, retainsKeys: Bool = false
    ) -> Schema {
        .array(
            ListSchema(
                of: items, keys.isEmpty ? .atomic : .map(keys: keys), patchMergeKey: mergeKey,
                retainsKeys: retainsKeys))
    }

    /// Texts or numbers that are there at most once.
    static func set(of items: Schema) -> Schema { .array(ListSchema(of: items, .set)) }

    /// Values by name.
    package static func map(of values: Schema) -> Schema { .map(MapSchema(of: values)) }
}

extension ObjectSchema {
    /// A kind of object: its group and version, its kind, its metadata and its own fields.
    package static func resource(_ name: String, _ summary: String, _ fields: [Field]) -> ObjectSchema {
        ObjectSchema(
            name, summary,
            [
                Field(0, "apiVersion", .text, "The API group and version of this object."),
                Field(0, "kind", .text, "The kind of this object."),
                Field(1, "metadata", .object(.objectMeta), "Name, labels and other metadata."),
            ] + fields)
    }

    /// Where OpenAPI has the types around custom resources.
    static var apiExtensions: String {
        "io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1."
    }
}
