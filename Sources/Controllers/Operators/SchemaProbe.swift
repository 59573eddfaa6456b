internal import FoundationEssentials
public import ResourceModel

/// A type that states its own OpenAPI schema. Needed only where `init(from:)` rejects placeholder
/// values or accepts several shapes.
public protocol SchemaProviding: Decodable {
    static var schema: JSON { get }
    /// Any valid value.
    static var example: Self { get }
}

/// Derives a type's OpenAPI schema by decoding it from placeholders and recording what it asks for.
final class SchemaProbe: Decoder {
    private struct Recursion: Error {}

    private let preservesUnknownFields: Bool
    private var path: [String] = []
    private var enclosingTypes: [ObjectIdentifier] = []
    fileprivate var schema: JSON = .emptyObject
    fileprivate var optionalKeys: Set<String> = []
    fileprivate var isDictionary: Bool = false

    var codingPath: [any CodingKey] { [] }
    var userInfo: [CodingUserInfoKey: Any] { [:] }

    init(preservesUnknownFields: Bool) {
        self.preservesUnknownFields = preservesUnknownFields
    }

    func child(_ name: String?) -> SchemaProbe {
        let child: SchemaProbe = SchemaProbe(preservesUnknownFields: preservesUnknownFields)
        child.path = name.map { path + [$0] } ?? path
        child.enclosingTypes = enclosingTypes
        return child
    }

    func derive<Value: Decodable>(_ type: Value.Type) throws -> (value: Value, schema: JSON) {
        if let known = try Self.known(type), let value = known.value as? Value {
            return (value, known.schema)
        }
        do {
            guard !enclosingTypes.contains(ObjectIdentifier(type)) else { throw Recursion() }
            enclosingTypes.append(ObjectIdentifier(type))
            let value: Value = try Value(from: self)
            if type == [Condition].self {
                schema["x-kubernetes-list-type"] = "map"
                schema["x-kubernetes-list-map-keys"] = ["type"]
            }
            return (value, schema == .emptyObject ? JSON.schema : schema)
        } catch is Recursion {
            // A structural schema is finite: the nested levels are stored unchecked.
            guard let empty = (type as? any MayBeEmpty.Type)?.empty as? Value else {
                throw Recursion()
            }
            return (empty, JSON.schema)
        } catch let error as OperatorError {
            throw error
        } catch {
            throw unsupported(String(describing: type))
        }
    }

    fileprivate func unsupported(_ what: String) -> OperatorError {
        OperatorError(
            "cannot derive the schema of \(path.joined(separator: ".")) (\(what)): make an enum"
                + " CaseIterable, or conform the type to SchemaProviding")
    }

    private static func known(_ type: Any.Type) throws -> (value: Any, schema: JSON)? {
        func text(_ format: String) -> JSON { ["type": "string", "format": .string(format)] }
        if let custom = type as? any SchemaProviding.Type { return (custom.example, custom.schema) }
        if let integer = type as? any FixedWidthInteger.Type { return known(integer: integer) }
        if let cases = type as? any (CaseIterable & Encodable).Type {
            return try known(cases: cases)
        }
        if type == String.self { return ("", ["type": "string"]) }
        if type == Bool.self { return (false, ["type": "boolean"]) }
        if type == Double.self { return (Double(0), ["type": "number"]) }
        if type == Float.self { return (Float(0), ["type": "number"]) }
        if type == Date.self { return (Date(timeIntervalSince1970: 0), text("date-time")) }
        if type == Data.self { return (Data(), text("byte")) }
        if type == UUID.self { return (UUID(), text("uuid")) }
        if type == URL.self { return (URL(filePath: "/"), ["type": "string"]) }
        return nil
    }

    private static func known<Value: FixedWidthInteger>(integer: Value.Type) -> (Any, JSON) {
        var schema: JSON = ["type": "integer"]
        if Value.bitWidth < 64 || !Value.isSigned {
            schema["minimum"] = .integer(Int64(clamping: Value.min))
        }
        if Value.bitWidth < 64 { schema["maximum"] = .integer(Int64(clamping: Value.max)) }
        return (Value.zero, schema)
    }

    private static func known<Value: CaseIterable & Encodable>(
        cases: Value.Type
    ) throws -> (Any, JSON)? {
        let values: [JSON] = try Value.allCases.map { try JSON(encoding: $0) }
        guard let first = Value.allCases.first else { return nil }
        if values.allSatisfy({ $0.stringValue != nil }) {
            return (first, ["type": "string", "enum": .array(values)])
        }
        guard values.allSatisfy({ $0.integerValue != nil }) else { return (first, JSON.schema) }
        return (first, ["type": "integer", "enum": .array(values)])
    }

    func container<Key: CodingKey>(keyedBy type: Key.Type) -> KeyedDecodingContainer<Key> {
        schema["type"] = "object"
        if preservesUnknownFields { schema["x-kubernetes-preserve-unknown-fields"] = true }
        return KeyedDecodingContainer(FieldProbe(probe: self))
    }

    func unkeyedContainer() -> any UnkeyedDecodingContainer { ItemProbe(probe: self) }
    func singleValueContainer() -> any SingleValueDecodingContainer { ValueProbe(probe: self) }
}

private protocol MayBeEmpty {
    static var empty: Self { get }
}

extension Array: MayBeEmpty {
    fileprivate static var empty: Self { [] }
}

extension Dictionary: MayBeEmpty {
    fileprivate static var empty: Self { [:] }
}

private struct FieldProbe<Key: CodingKey>: KeyedDecodingContainerProtocol {
    let probe: SchemaProbe

    var codingPath: [any CodingKey] { [] }

    /// Only a dictionary can make a key of any text. This one suits `String` and `Int` keys.
    var allKeys: [Key] {
        guard let key = Key(stringValue: "0") else { return [] }
        probe.isDictionary = true
        return [key]
    }

    /// `decodeIfPresent` asks this first.
    func contains(_ key: Key) -> Bool {
        probe.optionalKeys.insert(key.stringValue)
        return true
    }

    func decodeNil(forKey key: Key) -> Bool { false }

    func decode<Value: Decodable>(_ type: Value.Type, forKey key: Key) throws -> Value {
        let name: String = key.stringValue
        let (value, schema): (Value, JSON) =
            try probe.child(probe.isDictionary ? nil : name).derive(type)
        if probe.isDictionary {
            probe.schema = ["type": "object", "additionalProperties": schema]
            return value
        }
        probe.schema["properties"][name] = schema
        if probe.optionalKeys.insert(name).inserted {
            probe.schema["required"] = .array(
                (probe.schema["required"].arrayValue ?? []) + [.string(name)])
        }
        return value
    }

    func nestedContainer<Nested: CodingKey>(
        keyedBy type: Nested.Type, forKey key: Key
    ) throws -> KeyedDecodingContainer<Nested> {
        throw probe.unsupported("a nested container")
    }

    func nestedUnkeyedContainer(forKey key: Key) throws -> any UnkeyedDecodingContainer {
        throw probe.unsupported("a nested container")
    }

    func superDecoder() throws -> any Decoder { throw probe.unsupported("a superclass") }
    func superDecoder(forKey key: Key) throws -> any Decoder { try superDecoder() }
}

private struct ItemProbe: UnkeyedDecodingContainer {
    let probe: SchemaProbe
    var currentIndex: Int = 0

    var codingPath: [any CodingKey] { [] }
    var count: Int? { 1 }
    var isAtEnd: Bool { currentIndex > 0 }

    func decodeNil() -> Bool { false }

    mutating func decode<Value: Decodable>(_ type: Value.Type) throws -> Value {
        guard !isAtEnd else { throw probe.unsupported("a tuple") }
        let (value, schema): (Value, JSON) = try probe.child(nil).derive(type)
        probe.schema = ["type": "array", "items": schema]
        currentIndex += 1
        return value
    }

    func nestedContainer<Nested: CodingKey>(
        keyedBy type: Nested.Type
    ) throws -> KeyedDecodingContainer<Nested> {
        throw probe.unsupported("a nested container")
    }

    func nestedUnkeyedContainer() throws -> any UnkeyedDecodingContainer {
        throw probe.unsupported("a nested container")
    }

    func superDecoder() throws -> any Decoder { throw probe.unsupported("a superclass") }
}

private struct ValueProbe: SingleValueDecodingContainer {
    let probe: SchemaProbe

    var codingPath: [any CodingKey] { [] }

    func decodeNil() -> Bool { false }

    func decode<Value: Decodable>(_ type: Value.Type) throws -> Value {
        let (value, schema): (Value, JSON) = try probe.child(nil).derive(type)
        probe.schema = schema
        return value
    }
}
