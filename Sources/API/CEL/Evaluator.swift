/// Walks the syntax tree. Errors are thrown; `&&`, `||`, `all` and `exists` absorb them when
/// another operand decides the result, except for the cost limit.
struct Evaluator {
    let meter: CostMeter
    let host: HostFunctions
    let variable: (String) throws -> Value?
    var locals: [(name: String, value: Value)] = []

    mutating func value(of expression: Expression) throws -> Value {
        switch expression.kind {
        case .literal(let value): return value
        case .name(let name): return try lookUp(name)
        case .select(let operand, let field, let isOptional):
            return try element(of: value(of: operand), .string(field), isOptional: isOptional)
        case .has(let operand, let field):
            let found: Value = try element(of: value(of: operand), .string(field), isOptional: true)
            guard case .optional(.some) = found else { return .bool(false) }
            return .bool(true)
        case .index(let operand, let index, let isOptional):
            let owner: Value = try value(of: operand)
            return try element(of: owner, value(of: index), isOptional: isOptional)
        case .call(let name, let arguments, _, let overloads):
            return try call(name, arguments, overloads)
        case .logical(let deciding, let operands):
            return try decide(deciding, count: operands.count) { try $0.test(operands[$1]) }
        case .conditional(let condition, let yes, let no):
            return try value(of: test(condition) ? yes : no)
        case .list(let items): return try list(items)
        case .map(let entries): return try map(entries)
        case .comprehension(let loop): return try comprehension(loop)
        }
    }

    private func lookUp(_ name: String) throws -> Value {
        try meter.charge(1)
        if let local = locals.last(where: { $0.name == name }) { return local.value }
        if let value = try variable(name) { return value }
        if Library.typeNames.contains(name) { return .type(name) }
        throw EvaluationError("no such attribute(s): \(name)")
    }

    private mutating func test(_ expression: Expression) throws -> Bool {
        try meter.charge(tenths: 1)
        guard let flag = try value(of: expression).boolValue else {
            throw EvaluationError.noOverload
        }
        return flag
    }

    private mutating func decide(
        _ deciding: Bool, count: Int, _ operand: (inout Evaluator, Int) throws -> Bool
    ) throws -> Value {
        var failure: (any Error)?
        for index in 0..<count {
            do {
                if try operand(&self, index) == deciding { return .bool(deciding) }
            } catch {
                if meter.isExhausted { throw error }
                failure = failure ?? error
            }
        }
        if let failure { throw failure }
        return .bool(!deciding)
    }

    private func element(of owner: Value, _ key: Value, isOptional: Bool) throws -> Value {
        try meter.charge(1 + key.size / 100)
        var found: Value?
        switch owner {
        case .optional(let inner):
            return try inner.map { try element(of: $0, key, isOptional: true) } ?? owner
        case .map(let map):
            found = map[key] ?? key.stringValue.flatMap { map[unescaping: $0] }
        case .list(let items, _):
            guard case .number(let index)? = ValueMap.Key(key) else {
                throw EvaluationError("unsupported index type '\(key.typeName)' in list")
            }
            if index >= 0, index < items.count {
                found = items[Int(index)]
            } else if !isOptional {
                throw EvaluationError("index out of bounds: \(index)")
            }
        default: throw EvaluationError("no such key: \(key.plainText)")
        }
        if isOptional { return .optional(found) }
        guard let found else { throw EvaluationError("no such key: \(key.plainText)") }
        return found
    }

    private mutating func call(
        _ name: String, _ arguments: [Expression], _ overloads: [Overload]
    ) throws -> Value {
        var values: [Value] = []
        for argument in arguments {
            // The alternative of an optional is evaluated only if it is needed.
            if values.count == 1, case .optional(let present?) = values[0] {
                if name == "or" { return values[0] }
                if name == "orValue" { return present }
            }
            values.append(try value(of: argument))
        }
        for overload in overloads
        where zip(values, overload.parameters).allSatisfy({ $0.isInstance(of: $1) }) {
            try meter.charge(tenths: values.reduce(10) { $0 + (overload.isLinear ? $1.size : 0) })
            return try overload.body(Call(arguments: values, meter: meter, host: host))
        }
        throw EvaluationError.noOverload
    }

    /// Nil for an optional entry of a literal that has no value.
    private mutating func entry(_ expression: Expression, _ isOptional: Bool) throws -> Value? {
        let found: Value = try value(of: expression)
        guard isOptional else { return found }
        guard case .optional(let inner) = found else { throw EvaluationError.noOverload }
        return inner
    }

    private mutating func list(_ items: [(item: Expression, isOptional: Bool)]) throws -> Value {
        try meter.charge(tenths: 10 + items.count)
        return .list(try items.compactMap { try entry($0.item, $0.isOptional) })
    }

    private mutating func map(
        _ entries: [(key: Expression, value: Expression, isOptional: Bool)]
    ) throws -> Value {
        var map: ValueMap = ValueMap()
        for given in entries {
            let key: Value = try value(of: given.key)
            try meter.charge(tenths: 10 + key.size)
            if let value = try entry(given.value, given.isOptional) {
                try map.insert(value, for: key)
            }
        }
        return .map(map)
    }

    private mutating func comprehension(_ loop: Comprehension) throws -> Value {
        let range: Value = try value(of: loop.range)
        let base: Int = locals.count
        for name in loop.variables { locals.append((name, .null)) }
        defer { locals.removeLast(loop.variables.count) }
        switch (loop.form, range) {
        case (.optMap, .optional(let inner)), (.optFlatMap, .optional(let inner)):
            guard let inner else { return range }
            locals[base].value = inner
            return .optional(try entry(loop.body, loop.form == .optFlatMap))
        case (.optMap, _), (.optFlatMap, _): throw EvaluationError.noOverload
        case (.all, .list), (.all, .map), (.exists, .list), (.exists, .map):
            return try decide(loop.form == .exists, count: range.size) { evaluator, index in
                try evaluator.bind(range, index, at: base)
                return try evaluator.test(loop.body)
            }
        case (_, .list), (_, .map): return try collect(loop, range, at: base)
        default: throw EvaluationError("got '\(range.typeName)', expected iterable type")
        }
    }

    private mutating func bind(_ range: Value, _ index: Int, at base: Int) throws {
        try meter.charge(1)
        let hasTwo: Bool = locals.count == base + 2
        if case .map(let map) = range {
            locals[base].value = map.entries[index].key
            if hasTwo { locals[base + 1].value = map.entries[index].value }
        } else {
            locals[base].value = .count(index)
            locals[hasTwo ? base + 1 : base].value = range.items[index]
        }
    }

    private mutating func collect(_ loop: Comprehension, _ range: Value, at base: Int) throws
        -> Value
    {
        var items: [Value] = []
        var map: ValueMap = ValueMap()
        for index in 0..<range.size {
            try bind(range, index, at: base)
            if let filter = loop.filter, try !test(filter) { continue }
            let first: Value = locals[base].value
            switch loop.form {
            case .filter, .existsOne: if try test(loop.body) { items.append(first) }
            case .transformMap: try map.insert(value(of: loop.body), for: first)
            case .transformMapEntry:
                guard case .map(let more) = try value(of: loop.body) else {
                    throw EvaluationError.noOverload
                }
                try meter.charge(more.entries.count)
                for entry in more.entries { try map.insert(entry.value, for: entry.key) }
            default: items.append(try value(of: loop.body))
            }
        }
        return switch loop.form {
        case .existsOne: .bool(items.count == 1)
        case .transformMap, .transformMapEntry: .map(map)
        case .sortBy: try Library.sorted(range.items, by: items, meter)
        default: .list(items)
        }
    }
}

extension ValueMap {
    /// Objects keep a property that is a reserved word under its plain name; `__if__` finds it.
    fileprivate subscript(unescaping name: String) -> Value? {
        guard name.utf8.count < 16, name.hasPrefix("__"), name.hasSuffix("__") else { return nil }
        let word: String = String(name.dropFirst(2).dropLast(2))
        return FieldName.reserved.contains(word) ? self[.string(word)] : nil
    }
}
