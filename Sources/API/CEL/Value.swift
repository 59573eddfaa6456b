package import RegularExpressions
package import ResourceModel

/// The result of an expression. Strings compare as bytes.
package enum Value: Sendable {
    case null
    case bool(Bool)
    case int(Int64)
    case uint(UInt64)
    case double(Double)
    case string(String)
    case bytes([UInt8])
    case duration(nanoseconds: Int64)
    indirect case timestamp(nanoseconds: Int128)
    case type(String)
    case list([Value], ListIdentity = .position)
    indirect case map(ValueMap)
    indirect case optional(Value?)
    indirect case quantity(Quantity)
    /// A value of a library's type, with the library's own representation of it.
    indirect case opaque(String, Value)
    /// A string literal that was compiled together with the expression.
    case pattern(RegularExpression)

    /// What identifies an item of a list (`x-kubernetes-list-type`).
    package enum ListIdentity: Sendable {
        case position
        case value
        case keys([String])
    }

    /// JSON without a schema.
    package init(_ json: JSON) {
        switch json {
        case .null: self = .null
        case .bool(let flag): self = .bool(flag)
        case .integer(let number): self = .int(number)
        case .number(let number): self = .double(number)
        case .string(let text): self = .string(text)
        case .array(let items): self = .list(items.map(Value.init))
        case .object(let object):
            self = .map(ValueMap(object.members.map { ($0.name, Value($0.value)) }))
        }
    }

    package var typeName: String {
        switch self {
        case .null: "null_type"
        case .bool: "bool"
        case .int: "int"
        case .uint: "uint"
        case .double: "double"
        case .string, .pattern: "string"
        case .bytes: "bytes"
        case .duration: "google.protobuf.Duration"
        case .timestamp: "google.protobuf.Timestamp"
        case .type: "type"
        case .list: "list"
        case .map: "map"
        case .optional: "optional_type"
        case .quantity: "kubernetes.Quantity"
        case .opaque(let name, _): name
        }
    }

    package var boolValue: Bool? { if case .bool(let flag) = self { flag } else { nil } }
    package var stringValue: String? { if case .string(let text) = self { text } else { nil } }

    /// Whether the outermost layer of the value is of a type.
    func isInstance(of type: CELType) -> Bool {
        switch (type, self) {
        case (.dyn, _), (.parameter, _), (.null, .null), (.bool, .bool), (.int, .int),
            (.uint, .uint), (.double, .double), (.string, .string), (.string, .pattern),
            (.bytes, .bytes), (.duration, .duration), (.timestamp, .timestamp), (.type, .type),
            (.map, .map), (.optional, .optional):
            true
        case (.list(let item), .list(let items, _)): items.first?.isInstance(of: item) ?? true
        case (.opaque(let name), _): name == typeName
        default: false
        }
    }

    // Accessors for function bodies, whose argument types have been checked.

    var text: String { stringValue ?? "" }
    var integer: Int64 { if case .int(let number) = self { number } else { 0 } }
    var items: [Value] { if case .list(let items, _) = self { items } else { [] } }
    var content: Value { if case .opaque(_, let content) = self { content } else { .null } }
    var octets: [UInt8] { if case .bytes(let bytes) = self { bytes } else { Array(text.utf8) } }

    var nanoseconds: Int128 {
        switch self {
        case .duration(let nanoseconds): Int128(nanoseconds)
        case .timestamp(let nanoseconds): nanoseconds
        default: 0
        }
    }

    static func count(_ number: Int) -> Value { .int(Int64(number)) }
    static func utf8(_ bytes: some Collection<UInt8>) -> Value {
        .string(String(decoding: bytes, as: UTF8.self))
    }
}

/// A map or an object, in the order of insertion.
package struct ValueMap: Sendable {
    /// Numbers that are equal are one key, whatever their types.
    enum Key: Hashable {
        case bool(Bool)
        case number(Int128)
        case text([UInt8])

        init?(_ value: Value) {
            switch value {
            case .bool(let flag): self = .bool(flag)
            case .int(let number): self = .number(Int128(number))
            case .uint(let number): self = .number(Int128(number))
            case .string(let text): self = .text(Array(text.utf8))
            case .double(let number):
                guard let whole = Int128(exactly: number) else { return nil }
                self = .number(whole)
            default: return nil
            }
        }
    }

    package private(set) var entries: [(key: Value, value: Value)] = []
    /// Empty while there are so few entries that a scan is quicker.
    private var positions: [Key: Int] = [:]
    private static let scanMax: Int = 12

    package init() {}

    /// The names must be unique.
    package init(_ members: [(String, Value)]) {
        entries = members.map { (Value.string($0.0), $0.1) }
        indexIfLarge()
    }

    package subscript(key: Value) -> Value? {
        if !positions.isEmpty {
            return Key(key).flatMap { positions[$0] }.map { entries[$0].value }
        }
        if case .string(let name) = key {
            return entries.first { $0.key.stringValue?.utf8.elementsEqual(name.utf8) == true }?
                .value
        }
        guard let wanted = Key(key) else { return nil }
        return entries.first { Key($0.key) == wanted }?.value
    }

    package mutating func insert(_ value: Value, for key: Value) throws {
        if case .double = key { throw EvaluationError("unsupported key type: double") }
        guard let hashed = Key(key) else {
            throw EvaluationError("unsupported key type: \(key.typeName)")
        }
        guard self[key] == nil else {
            throw EvaluationError("insert failed: key \(key.plainText) already exists")
        }
        entries.append((key, value))
        if positions.isEmpty { indexIfLarge() } else { positions[hashed] = entries.count - 1 }
    }

    private mutating func indexIfLarge() {
        guard entries.count > Self.scanMax else { return }
        for (index, entry) in entries.enumerated() {
            if let key = Key(entry.key) { positions[key] = index }
        }
    }
}
