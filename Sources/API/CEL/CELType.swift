/// The static type of an expression.
package indirect enum CELType: Sendable, Equatable, CustomStringConvertible {
    case dyn, null, bool, int, uint, double, string, bytes, duration, timestamp, type
    case list(CELType)
    case map(CELType, CELType)
    case optional(CELType)
    case object(ObjectType)
    /// A type of a library, such as `kubernetes.Quantity`.
    case opaque(String)
    /// Stands for any one type in a function's signature.
    case parameter(String)
    /// The type of an expression whose error is reported already. It fits everywhere.
    case error

    package var description: String {
        switch self {
        case .dyn: "dyn"
        case .null: "null"
        case .bool: "bool"
        case .int: "int"
        case .uint: "uint"
        case .double: "double"
        case .string: "string"
        case .bytes: "bytes"
        case .duration: "duration"
        case .timestamp: "timestamp"
        case .type: "type"
        case .list(let item): "list(\(item))"
        case .map(let key, let value): "map(\(key), \(value))"
        case .optional(let value): "optional_type(\(value))"
        case .object(let object): object.name
        case .opaque(let name), .parameter(let name): name
        case .error: "!error!"
        }
    }

    /// The most general type that covers both, or nil if they are incompatible.
    func joined(with other: CELType) -> CELType? {
        switch (self, other) {
        case (.error, _), (_, .error), (.dyn, _), (_, .dyn): .dyn
        case (.list(let left), .list(let right)): left.joined(with: right).map(CELType.list)
        case (.optional(let left), .optional(let right)):
            left.joined(with: right).map(CELType.optional)
        case (.map(let leftKey, let left), .map(let rightKey, let right)):
            leftKey.joined(with: rightKey).flatMap { key in
                left.joined(with: right).map { .map(key, $0) }
            }
        case (.null, _) where other.isNullable: other
        case (_, .null) where isNullable: self
        default: self == other ? self : nil
        }
    }

    private var isNullable: Bool {
        switch self {
        case .object, .opaque, .optional, .duration, .timestamp: true
        default: false
        }
    }

    /// Whether an argument fits this parameter type, given and extending the bound parameters.
    func accepts(_ argument: CELType, _ bound: inout [String: CELType]) -> Bool {
        switch (self, argument) {
        case (.parameter(let name), _):
            guard let joined = (bound[name] ?? argument).joined(with: argument) else {
                return false
            }
            bound[name] = joined
            return true
        case (.list(let left), .list(let right)), (.optional(let left), .optional(let right)):
            return left.accepts(right, &bound)
        case (.map(let leftKey, let left), .map(let rightKey, let right)):
            return leftKey.accepts(rightKey, &bound) && left.accepts(right, &bound)
        default: return joined(with: argument) != nil
        }
    }

    func substituting(_ bound: [String: CELType]) -> CELType {
        switch self {
        case .parameter(let name): bound[name] ?? .dyn
        case .list(let item): .list(item.substituting(bound))
        case .optional(let value): .optional(value.substituting(bound))
        case .map(let key, let value): .map(key.substituting(bound), value.substituting(bound))
        default: self
        }
    }

    /// Whether the type, written out, has more nodes than `budget`.
    func exceeds(_ budget: inout Int) -> Bool {
        budget -= 1
        guard budget >= 0 else { return true }
        return switch self {
        case .list(let inner), .optional(let inner): inner.exceeds(&budget)
        case .map(let key, let value): key.exceeds(&budget) || value.exceeds(&budget)
        default: false
        }
    }
}

/// An object with declared fields. Two object types are the same if they have the same name.
package final class ObjectType: Sendable, Equatable {
    package let name: String
    /// By their names in CEL, which are ASCII identifiers.
    package let fields: [String: CELType]

    package init(_ name: String, _ fields: [String: CELType]) {
        self.name = name
        self.fields = fields
    }

    package static func == (left: ObjectType, right: ObjectType) -> Bool {
        left.name.utf8.elementsEqual(right.name.utf8)
    }
}
