import ResourceModel
import Wire

/// Field numbers that a schema does not list.
extension DecodingRun {
    /// The fields of JSONSchemaProps that hold one of several types. Each is a wrapper message in
    /// protobuf, so the schema gives them no number.
    private static let unionNames: [Int: String] = [
        24: "items", 30: "additionalProperties", 32: "dependencies", 33: "additionalItems",
    ]

    /// Reads a union of JSONSchemaProps. Skips any other field, as kube-apiserver does: it is of an
    /// older or newer version.
    mutating func readUnlisted(
        _ message: inout ProtobufReader, _ fields: [Field], into object: inout JSONObject,
        depth: Int
    ) throws(DecodingFailure) {
        guard let name = Self.unionNames[message.field],
            fields.contains(where: { $0.number == 0 && $0.name == name }),
            let schema = fields.first(where: { $0.name == "items" })?.schema
        else {
            skipped.append("field \(message.field) of \(places.isEmpty ? "the object" : path)")
            return try Self.skip(&message)
        }
        places.append(name)
        let wrapper: ProtobufReader = try Self.message(&message)
        switch name {
        case "items": object[name] = try schemaOrArray(wrapper, schema, depth: depth + 1)
        case "dependencies": throw DecodingFailure(.unsupported)
        default: object[name] = try schemaOrBool(wrapper, schema, depth: depth + 1)
        }
        places.removeLast()
    }

    // JSONSchemaPropsOrArray: schema = 1, jSONSchemas = 2.
    private mutating func schemaOrArray(
        _ message: ProtobufReader, _ schema: Schema, depth: Int
    ) throws(DecodingFailure) -> JSON? {
        var message: ProtobufReader = message
        var result: JSON?
        while let number = try Self.next(&message) {
            switch number {
            case 1: result = try value(&message, schema, depth: depth)
            // Validation refuses a list of schemas, so the first is enough.
            case 2: result = .array([try value(&message, schema, depth: depth) ?? .emptyObject])
            default: try Self.skip(&message)
            }
        }
        return result
    }

    // JSONSchemaPropsOrBool: allows = 1, schema = 2.
    private mutating func schemaOrBool(
        _ message: ProtobufReader, _ schema: Schema, depth: Int
    ) throws(DecodingFailure) -> JSON {
        var message: ProtobufReader = message
        var allows: Bool = false
        var result: JSON?
        while let number = try Self.next(&message) {
            switch number {
            case 1: allows = try Self.int64(&message) != 0
            case 2: result = try value(&message, schema, depth: depth)
            default: try Self.skip(&message)
            }
        }
        return result ?? .bool(allows)
    }
}
