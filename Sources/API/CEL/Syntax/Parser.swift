internal import RegularExpressions

/// Recursive descent over the tokens. Macros are expanded and functions looked up on the way.
struct Parser {
    static let depthMax: Int = 250

    private let tokens: [Token]
    private let variables: [String: CELType]
    private var position: Int = 0
    private var depth: Int = 0

    init(_ tokens: [Token], variables: [String: CELType]) {
        self.tokens = tokens
        self.variables = variables
    }

    mutating func parse() throws(Issue) -> Expression {
        let root: Expression = try expression()
        guard case .end = token.kind else { throw unexpected("<EOF>") }
        return root
    }

    private var token: Token { tokens[position] }

    private func unexpected(_ expected: String) -> Issue {
        .syntax(token.offset, "mismatched input '\(token.text)' expecting \(expected)")
    }

    private mutating func accept(_ symbol: String) -> Bool {
        guard case .symbol = token.kind, token.text == symbol else { return false }
        position += 1
        return true
    }

    private mutating func expect(_ symbol: String) throws(Issue) {
        guard accept(symbol) else { throw unexpected("'\(symbol)'") }
    }

    private static func tooDeep(_ offset: Int) -> Issue {
        Issue(offset, "expression recursion limit exceeded: \(depthMax)")
    }

    private func node(_ kind: Expression.Kind, at offset: Int) throws(Issue) -> Expression {
        let node: Expression = Expression(kind, at: offset)
        guard node.height <= Self.depthMax else { throw Self.tooDeep(offset) }
        return node
    }

    private mutating func expression() throws(Issue) -> Expression {
        depth += 1
        defer { depth -= 1 }
        guard depth <= Self.depthMax else { throw Self.tooDeep(token.offset) }
        let test: Expression = try logical(deciding: true)
        let offset: Int = token.offset
        guard accept("?") else { return test }
        let yes: Expression = try logical(deciding: true)
        try expect(":")
        let no: Expression = try expression()
        return try node(.conditional(test, yes, no), at: offset)
    }

    private mutating func logical(deciding: Bool) throws(Issue) -> Expression {
        var operands: [Expression] = []
        var offset: Int = token.offset
        repeat {
            operands.append(try deciding ? logical(deciding: false) : binary(above: 0))
            if operands.count == 1 { offset = token.offset }
        } while accept(deciding ? "||" : "&&")
        if operands.count == 1 { return operands[0] }
        return try node(.logical(deciding: deciding, operands), at: offset)
    }

    private static let precedence: [String: Int] = [
        "<": 1, "<=": 1, ">": 1, ">=": 1, "==": 1, "!=": 1, "in": 1, "+": 2, "-": 2, "*": 3, "/": 3,
        "%": 3,
    ]

    private mutating func binary(above floor: Int) throws(Issue) -> Expression {
        var left: Expression = try unary()
        while let level = Self.precedence[token.text], level > floor {
            let symbol: Token = token
            position += 1
            let right: Expression = try binary(above: level)
            let name: String = symbol.text == "in" ? "@in" : "_\(symbol.text)_"
            left = try call(name, [left, right], at: symbol.offset)
        }
        return left
    }

    private mutating func unary() throws(Issue) -> Expression {
        let first: Token = token
        var count: Int = 0
        if first.text == "!" || first.text == "-" {
            while accept(first.text) { count += 1 }
        }
        var operand: Expression
        if count == 1, first.text == "-", case .integer(let magnitude) = token.kind {
            operand = try integer(-Int128(magnitude))
            count = 0
        } else {
            operand = try primary()
        }
        operand = try suffixes(of: operand)
        if count.isMultiple(of: 2) { return operand }
        return try call("\(first.text)_", [operand], at: first.offset)
    }

    private mutating func integer(_ value: Int128) throws(Issue) -> Expression {
        let offset: Int = token.offset
        guard let number = Int64(exactly: value) else { throw Issue(offset, "invalid int literal") }
        position += 1
        return Expression(.literal(.int(number)), at: offset)
    }

    private mutating func suffixes(of start: Expression) throws(Issue) -> Expression {
        var operand: Expression = start
        while true {
            let offset: Int = token.offset
            if accept("[") {
                let isOptional: Bool = accept("?")
                let index: Expression = try expression()
                try expect("]")
                operand = try node(.index(operand, index, isOptional: isOptional), at: offset)
            } else if accept(".") {
                operand = try member(of: operand, at: offset)
            } else if token.text == "{", let name = operand.qualifiedName,
                variables[String(name.prefix { $0 != "." })] == .type, accept("{")
            {
                operand = try message(name, at: offset)
            } else {
                return operand
            }
        }
    }

    private mutating func member(of operand: Expression, at offset: Int) throws(Issue) -> Expression
    {
        let isOptional: Bool = accept("?")
        let field: String = try fieldName()
        let qualified: String? = isOptional ? nil : operand.qualifiedName.map { "\($0).\(field)" }
        let opening: Int = token.offset
        if !isOptional, accept("(") {
            let arguments: [Expression] = try arguments()
            if let qualified, Library.functions[qualified] != nil {
                return try call(qualified, arguments, at: opening)
            }
            if let loop = try macro(field, operand, arguments, at: opening) { return loop }
            return try call(field, [operand] + arguments, isMember: true, at: opening)
        }
        if let qualified, variables[qualified] != nil || Library.typeNames.contains(qualified) {
            return Expression(.name(qualified), at: offset)
        }
        return try node(.select(operand, field, isOptional: isOptional), at: offset)
    }

    private mutating func arguments() throws(Issue) -> [Expression] {
        var arguments: [Expression] = []
        if accept(")") { return arguments }
        repeat { arguments.append(try expression()) } while accept(",")
        try expect(")")
        return arguments
    }

    private mutating func primary() throws(Issue) -> Expression {
        let first: Token = token
        if accept("(") {
            let inner: Expression = try expression()
            try expect(")")
            return inner
        }
        if accept("[") { return try list(at: first.offset) }
        if accept("{") { return try map(at: first.offset) }
        switch first.kind {
        case .integer(let magnitude): return try integer(Int128(magnitude))
        case .literal(let value):
            position += 1
            return Expression(.literal(value), at: first.offset)
        default:
            _ = accept(".")
            return try identifier()
        }
    }

    private mutating func identifier() throws(Issue) -> Expression {
        let name: Token = token
        guard case .identifier = name.kind else { throw unexpected("an expression") }
        guard !FieldName.reserved.contains(name.text) else {
            throw Issue(name.offset, "reserved identifier: \(name.text)")
        }
        position += 1
        let opening: Int = token.offset
        guard accept("(") else { return Expression(.name(name.text), at: name.offset) }
        let arguments: [Expression] = try arguments()
        guard name.text == "has", arguments.count == 1 else {
            return try call(name.text, arguments, at: opening)
        }
        switch arguments[0].kind {
        case .select(let operand, let field, false):
            return try node(.has(operand, field), at: opening)
        case .name(let qualified) where qualified.contains("."):
            return Expression(.literal(.bool(true)), at: opening)
        default: throw Issue(arguments[0].offset, "invalid argument to has() macro")
        }
    }

    private mutating func list(at offset: Int) throws(Issue) -> Expression {
        var items: [(item: Expression, isOptional: Bool)] = []
        while !accept("]") {
            let isOptional: Bool = accept("?")
            items.append((try expression(), isOptional))
            if token.text != "]" { try expect(",") }
        }
        return try node(.list(items), at: offset)
    }

    private mutating func map(at offset: Int) throws(Issue) -> Expression {
        var entries: [(key: Expression, value: Expression, isOptional: Bool)] = []
        while !accept("}") {
            let isOptional: Bool = accept("?")
            let key: Expression = try expression()
            try expect(":")
            entries.append((key, try expression(), isOptional))
            if token.text != "}" { try expect(",") }
        }
        return try node(.map(entries), at: offset)
    }

    /// `Object.spec{replicas: 1}` is a map whose values need not have one type.
    private mutating func message(_ name: String, at offset: Int) throws(Issue) -> Expression {
        var entries: [(key: Expression, value: Expression, isOptional: Bool)] = []
        while !accept("}") {
            let isOptional: Bool = accept("?")
            let place: Int = token.offset
            let field: String = try fieldName()
            guard name != "JSONPatch" || ["op", "path", "from", "value"].contains(field) else {
                throw Issue(place, "undefined field '\(field)'")
            }
            try expect(":")
            let value: Expression = try expression()
            entries.append(
                (
                    Expression(.literal(.string(field)), at: place),
                    try call("dyn", [value], at: place), isOptional
                ))
            if token.text != "}" { try expect(",") }
        }
        return try call(
            name.contains(".") ? "dyn" : "@" + name, [node(.map(entries), at: offset)], at: offset)
    }

    private mutating func fieldName() throws(Issue) -> String {
        var field: String = token.text
        switch token.kind {
        case .identifier: break
        case .quotedName: field = String(field.dropFirst().dropLast())
        default: throw unexpected("IDENTIFIER")
        }
        position += 1
        return field
    }

    private func call(
        _ name: String, _ given: [Expression], isMember: Bool = false, at offset: Int
    ) throws(Issue) -> Expression {
        var arguments: [Expression] = given
        if ["matches", "find", "findAll"].contains(name), arguments.count > 1,
            case .literal(.string(let pattern)) = arguments[1].kind
        {
            let place: Int = arguments[1].offset
            do {
                arguments[1] = Expression(
                    .literal(.pattern(try RegularExpression(pattern))), at: place)
            } catch {
                throw Issue(place, "invalid \(name) argument")
            }
        }
        let overloads: [Overload] = (Library.functions[name] ?? []).filter {
            $0.isMember == isMember && $0.parameters.count == arguments.count
        }
        return try node(.call(name, arguments, isMember: isMember, overloads), at: offset)
    }

    private func macro(
        _ name: String, _ range: Expression, _ arguments: [Expression], at offset: Int
    ) throws(Issue) -> Expression? {
        guard let macro = Comprehension.macro(name, arguments: arguments.count) else { return nil }
        var names: [String] = []
        for argument in arguments.prefix(macro.variables) {
            guard case .name(let variable) = argument.kind else {
                throw Issue(argument.offset, "argument must be a simple name")
            }
            guard !names.contains(variable) else {
                throw Issue(argument.offset, "duplicate variable name: \(variable)")
            }
            names.append(variable)
        }
        let loop: Comprehension = Comprehension(
            form: macro.form, range: range, variables: names,
            filter: arguments.count > names.count + 1 ? arguments[names.count] : nil,
            body: arguments[arguments.count - 1])
        return try node(.comprehension(loop), at: offset)
    }
}
