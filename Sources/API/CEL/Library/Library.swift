/// The arguments of a function call, whose types match the overload.
struct Call {
    let arguments: [Value]
    let meter: CostMeter
    let host: HostFunctions

    subscript(index: Int) -> Value { arguments[index] }

    func optional(_ index: Int) -> Value? { index < arguments.count ? arguments[index] : nil }
}

/// One signature of a function, with its implementation.
final class Overload: Sendable {
    typealias Body = @Sendable (Call) throws -> Value

    let name: String
    let isMember: Bool
    let parameters: [CELType]
    let result: CELType
    /// Whether the call costs in proportion to the sizes of its arguments.
    let isLinear: Bool
    let body: Body

    /// - Parameter signature: the name (after a dot for a member function), the parameter types
    ///   and the result type, separated by spaces: `.split string string list:string`.
    init(_ signature: String, isLinear: Bool = true, _ body: @escaping Body) {
        let words: [String] = signature.split(separator: " ").map(String.init)
        let types: [CELType] = words.dropFirst().map(Library.type(named:))
        isMember = words[0].hasPrefix(".")
        name = isMember ? String(words[0].dropFirst()) : words[0]
        parameters = types.dropLast()
        result = types[types.count - 1]
        self.isLinear = isLinear
        self.body = body
    }

    /// One overload for each of some space-separated words, which replace `#` in the signature.
    static func each(
        _ words: String, _ signature: String, isLinear: Bool = true, _ body: @escaping Body
    ) -> [Overload] {
        words.split(separator: " ").map {
            Overload(signature.replacing("#", with: $0), isLinear: isLinear, body)
        }
    }
}

/// The standard functions and Kubernetes' libraries.
enum Library {
    static let functions: [String: [Overload]] = Dictionary(
        grouping: [
            operators(), conversions(), optionals(), times(), strings(), patterns(), lists(),
            sets(), addresses(), urls(), quantities(), versions(), formats(), authorization(),
            mutations(),
        ].joined(), by: \.name)

    /// The names that denote types in expressions.
    static let typeNames: Set<String> = [
        "bool", "int", "uint", "double", "string", "bytes", "list", "map", "null_type", "type",
        "optional_type", "google.protobuf.Duration", "google.protobuf.Timestamp", "net.IP",
        "net.CIDR",
    ]

    static let orderedTypes: String = "int uint double bool string bytes duration timestamp"

    /// A type as signatures spell it. `A` and `B` are parameters; `map` is from `A` to `B`.
    static func type(named name: String) -> CELType {
        if name.hasPrefix("list:") { return .list(type(named: String(name.dropFirst(5)))) }
        if name.hasSuffix("?") { return .optional(type(named: String(name.dropLast()))) }
        return namedTypes[name] ?? .opaque(name.contains(".") ? name : "kubernetes.\(name)")
    }

    private static let namedTypes: [String: CELType] = [
        "dyn": .dyn, "null_type": .null, "bool": .bool, "int": .int, "uint": .uint,
        "double": .double, "string": .string, "bytes": .bytes, "duration": .duration,
        "timestamp": .timestamp, "type": .type, "A": .parameter("A"), "B": .parameter("B"),
        "map": .map(.parameter("A"), .parameter("B")), "query": .map(.string, .list(.string)),
        "problems": .optional(.list(.string)),
    ]

    /// `compareTo`, `isLessThan` and `isGreaterThan` for a type.
    static func comparisons(
        _ type: String, _ order: @escaping @Sendable (Value, Value) -> Int
    ) -> [Overload] {
        [
            Overload(".compareTo \(type) \(type) int") { .count(order($0[0], $0[1])) },
            Overload(".isLessThan \(type) \(type) bool") { .bool(order($0[0], $0[1]) < 0) },
            Overload(".isGreaterThan \(type) \(type) bool") { .bool(order($0[0], $0[1]) > 0) },
        ]
    }
}
