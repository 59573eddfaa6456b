internal import CEL
internal import Primitives
internal import ResourceModel

/// How rules see the values of a schema.
extension SchemaNode {
    private static let metadataType: CELType = .object(
        ObjectType("selfType.metadata", ["name": .string, "generateName": .string]))

    static func celType(
        _ json: JSON, named name: String, _ properties: [(name: String, node: SchemaNode)],
        _ items: SchemaNode?, _ values: SchemaNode?, isResource: Bool
    ) -> CELType? {
        if json["x-kubernetes-int-or-string"] == true { return .dyn }
        switch json["type"].stringValue {
        case "boolean": return .bool
        case "integer": return .int
        case "number": return .double
        case "array": return items?.celType.map(CELType.list)
        case "string":
            switch json["format"].stringValue {
            case "byte": return .bytes
            case "duration": return .duration
            case "date", "date-time": return .timestamp
            default: return .string
            }
        case "object":
            if let values { return values.celType.map { .map(.string, $0) } }
            var fields: [String: CELType] = [:]
            for (property, node) in properties {
                for spelling in FieldName.spellings(of: property) {
                    fields[spelling] = node.celType
                }
            }
            if isResource {
                fields["apiVersion"] = .string
                fields["kind"] = .string
                fields["metadata"] = metadataType
            }
            return .object(ObjectType(name, fields))
        default: return nil
        }
    }

    func celValue(_ value: JSON) -> Value {
        switch (celType, value) {
        case (.double?, .integer(let number)): return .double(Double(number))
        case (.int?, .number(let number)):
            return Int64(exactly: number).map(Value.int) ?? Value(value)
        case (.bytes?, .string(let text)):
            return Base64.decode(text).map(Value.bytes) ?? Value(value)
        case (.duration?, .string(let text)): return Self.duration(text) ?? Value(value)
        case (.timestamp?, .string(let text)):
            let whole: String = text.utf8.count == 10 ? text + "T00:00:00Z" : text.uppercased()
            return Value(timestamp: whole) ?? Value(value)
        case (.list?, .array(let list)):
            let identity: Value.ListIdentity =
                switch listType {
                case "set": .value
                case "map": .keys(listKeys.map { FieldName.spellings(of: $0).last ?? $0 })
                default: .position
                }
            return .list(list.map { items?.celValue($0) ?? Value($0) }, identity)
        case (.map?, .object(let object)):
            return .map(
                ValueMap(object.members.map { ($0.name, values?.celValue($0.value) ?? .null) }))
        case (.object?, .object(let object)):
            return .map(ValueMap(object.members.compactMap(field)))
        default: return Value(value)
        }
    }

    /// A field that is null counts as absent.
    private func field(_ member: JSONObject.Member) -> (String, Value)? {
        guard !member.value.isNull else { return nil }
        if isResource, member.name == "metadata" {
            let names: [(String, Value)] = ["name", "generateName"].compactMap { name in
                member.value[name].map { (name, Value($0)) }
            }
            return (member.name, .map(ValueMap(names)))
        }
        let name: String = FieldName.spellings(of: member.name).last ?? member.name
        return (name, property(member.name)?.celValue(member.value) ?? Value(member.value))
    }

    /// OpenAPI's `duration` is Go's, or numbers with spelled-out units such as `2 days`.
    private static func duration(_ text: String) -> Value? {
        if let value = Value(duration: text) { return value }
        let spellings: KeyValuePairs<String, String> = [
            "ns": "ns", "nano": "ns", "us": "us", "\u{B5}s": "us", "micro": "us", "ms": "ms",
            "milli": "ms", "s": "s", "m": "m", "h": "h", "d": "d", "w": "w",
        ]
        var rest: Substring = text.lowercased()[...]
        var total: Int128 = 0
        while let start = rest.firstIndex(where: \.isNumber) {
            let digits: Substring = rest[start...].prefix(while: \.isNumber)
            rest = rest[digits.endIndex...].drop(while: \.isWhitespace)
            guard let count = Int64(digits),
                let symbol = spellings.first(where: { rest.hasPrefix($0.key) })?.value,
                let unit = DurationText.units[symbol]
            else { return nil }
            total += Int128(count) * unit
            guard total <= Int64.max else { return nil }
        }
        return .duration(nanoseconds: Int64(total))
    }

    /// Follows a rule's `fieldPath`, such as `.a.b['c.d']`. Nil if the schema has no such field.
    func resolve(fieldPath: String, from start: ValuePath) -> ValuePath? {
        var node: SchemaNode = self
        var path: ValuePath = start
        guard let names = JSONPath(fieldPath)?.fieldNames else { return nil }
        for name in names {
            if let next = node.property(name) {
                (node, path) = (next, .field(path, name))
            } else if let next = node.values {
                (node, path) = (next, .key(path, name))
            } else {
                return nil
            }
        }
        return path
    }
}
