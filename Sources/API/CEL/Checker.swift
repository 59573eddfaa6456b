/// Finds the type of an expression, and its type errors.
struct Checker {
    private(set) var issues: [Issue] = []
    private(set) var references: Set<String> = []

    private let variables: [String: CELType]
    private var isHomogeneous: Bool
    private var locals: [(name: String, type: CELType)] = []

    /// Nested macros can double a type at each level; larger ones become `dyn`.
    private static let typeNodesMax: Int = 200

    init(_ variables: [String: CELType], isHomogeneous: Bool) {
        self.variables = variables
        self.isHomogeneous = isHomogeneous
    }

    mutating func type(of expression: Expression) -> CELType {
        let found: CELType = unboundedType(of: expression)
        var budget: Int = Self.typeNodesMax
        return found.exceeds(&budget) ? .dyn : found
    }

    private mutating func fail(_ offset: Int, _ message: String) -> CELType {
        issues.append(Issue(offset, message))
        return .error
    }

    private mutating func noOverload(_ offset: Int, _ name: String, _ types: [CELType]) -> CELType {
        fail(offset, "found no matching overload for '\(name)' applied to '\(Self.tuple(types))'")
    }

    private static func tuple(_ types: [CELType]) -> String {
        "(\(types.map(\.description).joined(separator: ", ")))"
    }

    private mutating func undeclared(_ offset: Int, _ name: String) -> CELType {
        fail(offset, "undeclared reference to '\(name)' (in container '')")
    }

    private mutating func require(_ expression: Expression, _ wanted: CELType) {
        let found: CELType = type(of: expression)
        if found.joined(with: wanted) == nil {
            _ = fail(expression.offset, "expected type '\(wanted)' but found '\(found)'")
        }
    }

    private mutating func unboundedType(of expression: Expression) -> CELType {
        let offset: Int = expression.offset
        switch expression.kind {
        case .literal(let value): return Library.type(named: value.typeName)
        case .name(let name):
            if let local = locals.last(where: { $0.name == name }) { return local.type }
            guard let declared = variables[name] else {
                return Library.typeNames.contains(name) ? .type : undeclared(offset, name)
            }
            references.insert(name)
            return declared
        case .select(let operand, let field, let isOptional):
            let owner: CELType = type(of: operand)
            return Self.chained(owner, isOptional) { select(field, of: $0, at: offset) }
        case .has(let operand, let field):
            let owner: CELType = type(of: operand)
            _ = Self.chained(owner, false) { select(field, of: $0, at: offset) }
            return .bool
        case .index(let operand, let index, let isOptional):
            let owner: CELType = type(of: operand)
            let key: CELType = type(of: index)
            return Self.chained(owner, isOptional) { element(of: $0, key, at: offset) }
        case .call(let name, let arguments, let isMember, let overloads):
            return call(name, arguments, isMember, overloads, at: offset)
        case .logical(_, let operands):
            for operand in operands { require(operand, .bool) }
            return .bool
        case .conditional(let test, let yes, let no):
            let types: [CELType] = [test, yes, no].map { type(of: $0) }
            guard types[0].joined(with: .bool) != nil, let result = types[1].joined(with: types[2])
            else { return noOverload(offset, "_?_:_", types) }
            return result
        case .list(let items): return .list(common(items))
        case .map(let entries):
            let key: CELType = common(entries.map { ($0.key, false) })
            return .map(key, common(entries.map { ($0.value, $0.isOptional) }))
        case .comprehension(let loop): return comprehension(loop, at: offset)
        }
    }

    /// Selecting from an optional gives an optional.
    private static func chained(
        _ owner: CELType, _ isOptional: Bool, _ step: (CELType) -> CELType
    ) -> CELType {
        if case .optional(let inner) = owner { return .optional(step(inner)) }
        return isOptional ? .optional(step(owner)) : step(owner)
    }

    private mutating func select(_ field: String, of owner: CELType, at offset: Int) -> CELType {
        switch owner {
        case .dyn, .error: owner
        case .map(_, let value): value
        case .object(let object): object.fields[field] ?? fail(offset, "undefined field '\(field)'")
        default: fail(offset, "type '\(owner)' does not support field selection")
        }
    }

    private mutating func element(of owner: CELType, _ key: CELType, at offset: Int) -> CELType {
        switch owner {
        case .dyn, .error: owner
        case .list(let item) where key.joined(with: .int) != nil: item
        case .map(let wanted, let value) where key.joined(with: wanted) != nil: value
        default: noOverload(offset, "_[_]", [owner, key])
        }
    }

    private mutating func common(_ items: [(item: Expression, isOptional: Bool)]) -> CELType {
        var result: CELType?
        for (item, isOptional) in items {
            var found: CELType = type(of: item)
            if isOptional { found = unwrapped(found, at: item.offset) }
            let before: CELType = result ?? found
            result = before.joined(with: found)
            if result == nil, isHomogeneous {
                _ = fail(item.offset, "expected type '\(before)' but found '\(found)'")
            }
            result = result ?? .dyn
        }
        return result ?? .dyn
    }

    private mutating func unwrapped(_ type: CELType, at offset: Int) -> CELType {
        switch type {
        case .optional(let inner): inner
        case .dyn, .error: type
        default: fail(offset, "expected type 'optional_type(dyn)' but found '\(type)'")
        }
    }

    private mutating func call(
        _ name: String, _ arguments: [Expression], _ isMember: Bool, _ overloads: [Overload],
        at offset: Int
    ) -> CELType {
        let wasHomogeneous: Bool = isHomogeneous
        if name == "format" { isHomogeneous = false }
        let types: [CELType] = arguments.map { type(of: $0) }
        isHomogeneous = wasHomogeneous
        guard Library.functions[name] != nil else { return undeclared(offset, name) }
        if wasHomogeneous, name == "duration" || name == "timestamp", let first = arguments.first,
            case .literal(.string(let text)) = first.kind,
            (name == "duration" ? Value(duration: text) : Value(timestamp: text)) == nil
        {
            return fail(first.offset, "invalid \(name) argument")
        }
        var result: CELType?
        for overload in overloads {
            var bound: [String: CELType] = [:]
            guard zip(overload.parameters, types).allSatisfy({ $0.accepts($1, &bound) }) else {
                continue
            }
            let found: CELType = overload.result.substituting(bound)
            result = result == nil || result == found ? found : .dyn
        }
        if let result { return result }
        guard isMember else { return noOverload(offset, name, types) }
        let signature: String = "\(types[0]).\(Self.tuple(Array(types.dropFirst())))"
        return fail(offset, "found no matching overload for '\(name)' applied to '\(signature)'")
    }

    private mutating func comprehension(_ loop: Comprehension, at offset: Int) -> CELType {
        let range: CELType = type(of: loop.range)
        var bound: [CELType] = [.dyn, .dyn]
        switch range {
        case _ where loop.form == .optMap || loop.form == .optFlatMap:
            bound = [unwrapped(range, at: loop.range.offset)]
        case .list(let item): bound = loop.variables.count == 1 ? [item] : [.int, item]
        case .map(let key, let value): bound = [key, value]
        case .dyn, .error: break
        default:
            _ = fail(
                loop.range.offset,
                "expression of type '\(range)' cannot be range of a comprehension "
                    + "(must be list, map, or dynamic)")
        }
        for (name, type) in zip(loop.variables, bound) { locals.append((name, type)) }
        defer { locals.removeLast(loop.variables.count) }
        if let filter = loop.filter { require(filter, .bool) }
        switch loop.form {
        case .all, .exists, .existsOne, .filter:
            require(loop.body, .bool)
            return loop.form == .filter ? .list(bound[0]) : .bool
        case .transformList: return .list(type(of: loop.body))
        case .transformMap: return .map(bound[0], type(of: loop.body))
        case .transformMapEntry:
            let entry: CELType = type(of: loop.body)
            if case .map = entry { return entry }
            return entry.joined(with: .map(.dyn, .dyn))
                ?? noOverload(offset, "cel.@mapInsert", [entry])
        case .sortBy:
            _ = type(of: loop.body)
            return range
        case .optMap: return .optional(type(of: loop.body))
        case .optFlatMap:
            let inner: CELType = type(of: loop.body)
            return .optional(unwrapped(inner, at: loop.body.offset))
        }
    }
}
