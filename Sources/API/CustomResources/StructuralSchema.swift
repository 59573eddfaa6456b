package import ResourceModel

/// Reads the schema of a CustomResourceDefinition (a structural schema, OpenAPI v3) as ours, for
/// pruning, defaults, field ownership and OpenAPI. `CustomSchema` validates objects.
package struct StructuralSchema {
    /// What is wrong with it.
    private(set) var errors: [FieldError] = []

    /// Nested deeper than this a schema is refused.
    static let depthMax = 64
    /// Properties of all levels together.
    static let propertiesMax = 200_000

    private var propertyCount = 0

    /// The schema of the metadata of embedded objects.
    private let metadata: Schema

    init(metadata: Schema) { self.metadata = metadata }

    /// The schema of whole objects: that of the definition with type and metadata.
    package static func root(
        _ json: JSON, at path: String, _ metadata: Schema
    ) -> (ObjectSchema, [FieldError]) {
        var reader = StructuralSchema(metadata: metadata)
        var errors: [FieldError] = []
        if json["type"].stringValue != "object" {
            errors.append(
                .invalid("\(path).type", json["type"] ?? "", "must be object at the root"))
        }
        let read = reader.schema(json, at: path)
        var object = ObjectSchema("", json["description"].stringValue ?? "", [])
        if case .object(let given) = read {
            object = given
        } else if case .any = read {
            object.preservesUnknown = true
        }
        let own = ["apiVersion", "kind", "metadata"]
        object.fields.removeAll { own.contains($0.name) }
        let text = Schema.string(StringRules(allowed: []))
        // Kubernetes' conformance suite looks for the first words of these descriptions.
        object.fields.insert(
            contentsOf: [
                Field(
                    0, "apiVersion", text,
                    "APIVersion defines which group and version this object is written in."),
                Field(0, "kind", text, "The kind of this object."),
                Field(0, "metadata", metadata, "Standard object's metadata, such as its name and labels."),
            ], at: 0)
        return (object, errors + reader.errors)
    }

    /// Reads the schema of a value at a path.
    mutating func schema(_ json: JSON, at path: String, depth: Int = 0) -> Schema {
        guard depth < Self.depthMax else {
            refuse(path, "is nested deeper than \(Self.depthMax) levels")
            return .any(preservesUnknown: true)
        }
        guard case .object = json else {
            errors.append(.typeInvalid(path, json, "must be an object"))
            return .any(preservesUnknown: true)
        }
        let isIntegerOrString = json["x-kubernetes-int-or-string"].boolValue == true
        if isIntegerOrString { return .integerOrString }
        let preserves = json["x-kubernetes-preserve-unknown-fields"].boolValue == true
        switch json["type"].stringValue {
        case "object": return objectSchema(json, path, preserves, depth)
        case "array": return array(json, path, depth)
        case "string": return .string(string(json))
        case "integer": return .integer(integer(json, path))
        case "number": return .number(number(json))
        case "boolean": return .boolean
        case nil where preserves: return .any(preservesUnknown: true)
        case nil:
            errors.append(
                .required("\(path).type", "must not be empty for specified object fields"))
        case .some(let type):
            errors.append(
                .notSupported(
                    "\(path).type", .string(type),
                    ["array", "boolean", "integer", "number", "object", "string"]))
        }
        return .any(preservesUnknown: true)
    }

    private mutating func refuse(_ path: String, _ why: String) {
        errors.append(.forbidden(path, why))
    }

    private mutating func objectSchema(
        _ json: JSON, _ path: String, _ preserves: Bool, _ depth: Int
    ) -> Schema {
        let isAtomic = json["x-kubernetes-map-type"].stringValue == "atomic"
        if let values = json["additionalProperties"], values != .bool(false) {
            if case .bool = values { return .any(preservesUnknown: true) }
            let place = "\(path).additionalProperties"
            let schema = schema(values, at: place, depth: depth + 1)
            var map = MapSchema(of: schema, isAtomic: isAtomic)
            map.holdsNull = values["nullable"].boolValue == true
            return .map(map)
        }
        var fields = fields(of: json, at: path, depth: depth)
        if json["x-kubernetes-embedded-resource"].boolValue == true {
            fields = withTypeAndMetadata(fields)
        }
        return .object(
            ObjectSchema(
                "", json["description"].stringValue ?? "", preservesUnknown: preserves,
                isAtomic: isAtomic, fields))
    }

    /// The fields of a whole object inside of another: its type and all of its metadata are known,
    /// whatever the schema says of them.
    private func withTypeAndMetadata(_ given: [Field]) -> [Field] {
        var fields = given
        for name in ["apiVersion", "kind", "metadata"] where !fields.contains(where: { $0.name == name }) {
            fields.append(Field(0, name, .any(preservesUnknown: true), ""))
        }
        guard case .object(var known) = metadata, let index = fields.firstIndex(where: { $0.name == "metadata" })
        else { return fields }
        if case .object(let own) = fields[index].schema {
            // They may have defaults.
            known.fields = known.fields.map { own.field($0.name) ?? $0 }
        }
        fields[index].schema = .object(known)
        return fields
    }

    /// The properties of an object as fields.
    mutating func fields(of json: JSON, at path: String, depth: Int) -> [Field] {
        let required = Set((json["required"].arrayValue ?? []).compactMap(\.stringValue))
        let properties = json["properties"].objectValue?.members ?? []
        propertyCount += properties.count
        guard propertyCount <= Self.propertiesMax else {
            refuse(path, "has more than \(Self.propertiesMax) properties")
            return []
        }
        var fields = properties.map { property in
            let place = "\(path).properties[\(property.name)]"
            let value = property.value
            return Field(
                0, property.name, schema(value, at: place, depth: depth + 1),
                value["description"].stringValue ?? "",
                isRequired: required.contains(property.name), default: value["default"],
                isNullable: value["nullable"].boolValue == true)
        }
        let known = Set(properties.map(\.name))
        for name in required.subtracting(known).sorted() {
            fields.append(
                Field(0, name, .any(preservesUnknown: true), "", isRequired: true))
        }
        return fields
    }

    private mutating func array(_ json: JSON, _ path: String, _ depth: Int) -> Schema {
        var items = Schema.any(preservesUnknown: true)
        if let given = json["items"] {
            items = schema(given, at: "\(path).items", depth: depth + 1)
        } else {
            errors.append(.required("\(path).items", "must be specified"))
        }
        var list = ListSchema(of: items)
        list.holdsNull = json["items"]["nullable"].boolValue == true
        let keys = (json["x-kubernetes-list-map-keys"].arrayValue ?? []).compactMap(\.stringValue)
        switch json["x-kubernetes-list-type"].stringValue {
        case "set": list.kind = .set
        case "map":
            list.kind = .map(keys: keys)
            if keys.isEmpty {
                errors.append(
                    .required(
                        "\(path).x-kubernetes-list-map-keys",
                        "must not be empty if x-kubernetes-list-type is map"))
            }
        default: break
        }
        list.countMin = json["minItems"].integerValue.map(Int.init)
        list.countMax = json["maxItems"].integerValue.map(Int.init)
        return .array(list)
    }

    private func string(_ json: JSON) -> StringRules {
        var rules = StringRules(allowed: [])
        for value in json["enum"].arrayValue ?? [] {
            if let text = value.stringValue { rules.allowed.append(text) }
        }
        rules.lengthMin = json["minLength"].integerValue.map(Int.init)
        rules.lengthMax = json["maxLength"].integerValue.map(Int.init)
        rules.format = json["format"].stringValue
        rules.pattern = json["pattern"].stringValue
        return rules
    }

    private mutating func integer(_ json: JSON, _ path: String) -> IntegerRules {
        var rules = IntegerRules(is32Bit: json["format"].stringValue == "int32")
        rules.minimum = Self.bound(json["minimum"], .up)
        rules.maximum = Self.bound(json["maximum"], .down)
        rules.excludesMinimum = json["exclusiveMinimum"].boolValue == true
        rules.excludesMaximum = json["exclusiveMaximum"].boolValue == true
        rules.multipleOf = json["multipleOf"].integerValue
        rules.allowed = (json["enum"].arrayValue ?? []).compactMap(\.integerValue)
        return rules
    }

    /// A bound of whole numbers. Generators write those of 64 bits, also without a sign: what lies
    /// beyond a whole number of ours becomes the last one.
    private static func bound(_ json: JSON?, _ rounding: FloatingPointRoundingRule) -> Int64? {
        if let number = json.integerValue { return number }
        guard let number = json.numberValue?.rounded(rounding) else { return nil }
        return Int64(exactly: number) ?? (number < 0 ? .min : .max)
    }

    private func number(_ json: JSON) -> NumberRules {
        var rules = NumberRules()
        rules.minimum = json["minimum"].numberValue
        rules.maximum = json["maximum"].numberValue
        rules.excludesMinimum = json["exclusiveMinimum"].boolValue == true
        rules.excludesMaximum = json["exclusiveMaximum"].boolValue == true
        rules.multipleOf = json["multipleOf"].numberValue
        rules.allowed = (json["enum"].arrayValue ?? []).compactMap(\.numberValue)
        return rules
    }
}
