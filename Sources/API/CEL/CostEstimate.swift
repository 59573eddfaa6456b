/// What is known about a value before any object exists: how large it and its parts can be.
package struct ValueBounds: Sendable {
    package enum Shape: Sendable {
        case scalar, text, list, map, object, dynamic
    }

    package var shape: Shape
    /// The most bytes, items or entries; 1 for a scalar.
    package var size: Double
    /// The bounds of a field, or of any item or map value for nil.
    package var part: @Sendable (_ field: String?) -> ValueBounds

    package init(
        _ shape: Shape, size: Double,
        part: @escaping @Sendable (String?) -> ValueBounds = { _ in .unknown }
    ) {
        self.shape = shape
        self.size = size
        self.part = part
    }

    package static let scalar: ValueBounds = ValueBounds(.scalar, size: 1)
    /// Counted as small: a rule is not refused on a guess, and its run has a limit anyway.
    package static let unknown: ValueBounds = ValueBounds(.dynamic, size: 1)

    static func list(of item: ValueBounds, size: Double) -> ValueBounds {
        ValueBounds(.list, size: size) { _ in item }
    }
}

/// The worst-case cost of an expression, in the units of Kubernetes' static estimate. The constants
/// are Kubernetes', so that both accept the same CRDs.
struct CostEstimate {
    private typealias Result = (cost: Double, value: ValueBounds)

    private var variables: [(name: String, value: ValueBounds)]

    static func cost(of root: Expression, _ variables: [String: ValueBounds]) -> Double {
        var estimate: CostEstimate = CostEstimate(variables: variables.map { ($0.key, $0.value) })
        return estimate.of(root).cost
    }

    private mutating func of(_ expression: Expression) -> Result {
        switch expression.kind {
        case .literal(let value): return (0, Self.bounds(of: value))
        case .name(let name): return (1, variables.last { $0.name == name }?.value ?? .scalar)
        case .select(let operand, let field, _):
            let owner: Result = of(operand)
            let isFree: Bool = owner.value.shape == .dynamic
            return (
                owner.cost + (isFree ? 0 : 1),
                owner.value.part(owner.value.shape == .object ? field : nil)
            )
        case .has(let operand, _): return (of(operand).cost, .scalar)
        case .index(let operand, let index, _):
            let owner: Result = of(operand)
            return (owner.cost + of(index).cost + 1, owner.value.part(nil))
        case .logical(_, let operands): return (operands.reduce(0) { $0 + of($1).cost }, .scalar)
        case .conditional(let test, let yes, let no):
            let branches: [Result] = [of(yes), of(no)]
            return (
                of(test).cost + max(branches[0].cost, branches[1].cost), Self.largest(branches)
            )
        case .list(let items):
            let parts: [Result] = items.map { of($0.item) }
            return (
                10 + Self.sum(parts), .list(of: Self.largest(parts), size: Double(parts.count))
            )
        case .map(let entries):
            let keys: [Result] = entries.map { of($0.key) }
            let values: [Result] = entries.map { of($0.value) }
            let value: ValueBounds = Self.largest(values)
            return (
                30 + Self.sum(keys) + Self.sum(values),
                ValueBounds(.map, size: Double(keys.count)) { _ in value }
            )
        case .call(let name, let arguments, _, _):
            let parts: [Result] = arguments.map { of($0) }
            let own: Result = Self.call(name, parts.map(\.value), last: arguments.last)
            return (own.cost + Self.sum(parts), own.value)
        case .comprehension(let loop): return comprehension(loop)
        }
    }

    private mutating func comprehension(_ loop: Comprehension) -> Result {
        let range: Result = of(loop.range)
        let isOptional: Bool = loop.form == .optMap || loop.form == .optFlatMap
        let item: ValueBounds = range.value.part(nil)
        // Kubernetes gives the keys of a map no length.
        let key: ValueBounds = range.value.shape == .map ? ValueBounds(.text, size: 0) : .scalar
        let first: ValueBounds =
            isOptional
            ? range.value : range.value.shape == .map || loop.variables.count == 2 ? key : item
        for (name, value) in zip(loop.variables, [first, item]) { variables.append((name, value)) }
        defer { variables.removeLast(loop.variables.count) }
        let body: Result = of(loop.body)
        let step: Double = body.cost + (loop.filter.map { of($0).cost } ?? 0)
        let count: Double = range.value.size
        // Each macro adds the steps of its accumulator.
        func total(start: Double, item: Double) -> Double {
            range.cost + start + count * (step + item)
        }
        switch loop.form {
        case .all: return (total(start: 1, item: 3), .scalar)
        case .exists: return (total(start: 1, item: 4), .scalar)
        case .existsOne: return (total(start: 2, item: 2), .scalar)
        case .filter: return (total(start: 11, item: 13), .list(of: first, size: count))
        case .transformList: return (total(start: 11, item: 12), .list(of: body.value, size: count))
        case .sortBy: return (total(start: 11, item: 12), range.value)
        case .transformMap, .transformMapEntry:
            return (total(start: 31, item: 2), ValueBounds(.map, size: count))
        case .optMap, .optFlatMap: return (range.cost + step + 2, body.value)
        }
    }

    /// The cost of a function itself, without its arguments.
    private static func call(_ name: String, _ given: [ValueBounds], last: Expression?) -> Result {
        let first: ValueBounds = given.first ?? .scalar
        let second: ValueBounds = given.count > 1 ? given[1] : .scalar
        let isText: Bool = first.shape == .text
        switch name {
        case "_==_", "_!=_": return (scan(min(first.size, second.size)), .scalar)
        case "_<_", "_<=_", "_>_", "_>=_":
            return (isText ? scan(min(first.size, second.size)) : 1, .scalar)
        case "@in": return (second.shape == .list ? second.size : 1, .scalar)
        case "_+_" where isText || first.shape == .list:
            var joined: ValueBounds = first
            joined.size += second.size
            return (isText ? scan(joined.size) : 1, joined)
        case "contains" where isText: return (scan(first.size) * scan(second.size), .scalar)
        case "startsWith", "endsWith": return (scan(second.size), .scalar)
        case "matches", "find", "findAll":
            let cost: Double = scan(first.size + 1) * (second.size / 4).rounded(.up)
            let all: ValueBounds = .list(of: .unknown, size: first.size)
            return (cost, name == "matches" ? .scalar : name == "find" ? first : all)
        case "isSorted", "sum", "min", "max", "indexOf", "lastIndexOf":
            if isText { return (scan(first.size), .scalar) }
            let item: ValueBounds = first.part(nil)
            return (first.size * (1 + (item.shape == .text ? scan(item.size) : 0)), .scalar)
        case "lowerAscii", "upperAscii", "substring", "trim": return (scan(first.size), first)
        case "replace": return (scan(2 * first.size), first)
        case "split":
            var count: Double = first.size
            if given.count == 3, case .literal(.int(let limit))? = last?.kind, limit >= 0 {
                count = Double(limit)
            }
            return (scan(2 * first.size), .list(of: .unknown, size: count))
        case "join":
            let separators: Double = given.count > 1 ? max(0, first.size - 1) * second.size : 0
            let size: Double = first.size * first.part(nil).size + separators
            return (scan(size), ValueBounds(.text, size: size))
        case "url", "ip", "isIP", "cidr", "isCIDR", "quantity", "isQuantity", "semver", "isSemver",
            "format", "bytes", "strings.quote":
            return (isText ? scan(first.size) : 1, .unknown)
        case "ip.isCanonical": return (scan(2 * first.size), .scalar)
        case "sets.contains", "sets.intersects": return (1 + first.size * second.size, .scalar)
        case "sets.equivalent": return (1 + 2 * first.size * second.size, .scalar)
        case "value", "orValue", "or", "optional.of", "dyn": return (1, first)
        default: return (1, .unknown)
        }
    }

    /// Reading ten bytes costs one unit.
    private static func scan(_ bytes: Double) -> Double { (bytes * 0.1).rounded(.up) }

    private static func sum(_ parts: [Result]) -> Double { parts.reduce(0) { $0 + $1.cost } }

    private static func largest(_ parts: [Result]) -> ValueBounds {
        parts.map(\.value).max { $0.size < $1.size } ?? .unknown
    }

    private static func bounds(of literal: Value) -> ValueBounds {
        switch literal {
        case .string(let text): ValueBounds(.text, size: Double(text.unicodeScalars.count))
        case .bytes(let bytes): ValueBounds(.text, size: Double(bytes.count))
        case .pattern(let pattern):
            ValueBounds(.text, size: Double(pattern.pattern.unicodeScalars.count))
        default: .scalar
        }
    }
}
