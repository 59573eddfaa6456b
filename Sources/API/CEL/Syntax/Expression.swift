/// A node of the syntax tree.
struct Expression: Sendable {
    indirect enum Kind: Sendable {
        case literal(Value)
        case name(String)
        case select(Expression, String, isOptional: Bool)
        case has(Expression, String)
        case index(Expression, Expression, isOptional: Bool)
        /// The target of a member call is its first argument.
        case call(String, [Expression], isMember: Bool, [Overload])
        /// `||` when the deciding value is true, `&&` when it is false.
        case logical(deciding: Bool, [Expression])
        case conditional(Expression, Expression, Expression)
        case list([(item: Expression, isOptional: Bool)])
        case map([(key: Expression, value: Expression, isOptional: Bool)])
        case comprehension(Comprehension)
    }

    let kind: Kind
    let offset: Int
    /// The levels of the tree. The parser bounds it, and with it all recursion over the tree.
    let height: Int

    init(_ kind: Kind, at offset: Int) {
        self.kind = kind
        self.offset = offset
        let children: [Expression] =
            switch kind {
            case .literal, .name: []
            case .select(let operand, _, _), .has(let operand, _): [operand]
            case .index(let operand, let index, _): [operand, index]
            case .call(_, let operands, _, _), .logical(_, let operands): operands
            case .conditional(let test, let yes, let no): [test, yes, no]
            case .list(let items): items.map(\.item)
            case .map(let entries): entries.flatMap { [$0.key, $0.value] }
            case .comprehension(let loop): [loop.range, loop.body, loop.filter ?? loop.body]
            }
        height = 1 + children.reduce(0) { max($0, $1.height) }
    }

    /// `a.b.c` for a chain of selections from a name.
    var qualifiedName: String? {
        switch kind {
        case .name(let name): name
        case .select(let operand, let field, false): operand.qualifiedName.map { "\($0).\(field)" }
        default: nil
        }
    }
}

/// A macro that binds variables.
struct Comprehension: Sendable {
    enum Form: Sendable {
        case all, exists, existsOne, filter, transformList, transformMap, transformMapEntry
        case sortBy, optMap, optFlatMap
    }

    var form: Form
    var range: Expression
    /// One: the item of a list or the key of a map. Two: the index or key, and the value.
    var variables: [String]
    var filter: Expression?
    var body: Expression

    /// The form of a macro and how many variables it binds; nil for an ordinary function.
    static func macro(_ name: String, arguments count: Int) -> (form: Form, variables: Int)? {
        switch (name, count) {
        case ("all", 2...3): (.all, count - 1)
        case ("exists", 2...3): (.exists, count - 1)
        case ("exists_one", 2...3), ("existsOne", 2...3): (.existsOne, count - 1)
        case ("filter", 2): (.filter, 1)
        case ("map", 2...3): (.transformList, 1)
        case ("transformList", 3...4): (.transformList, 2)
        case ("transformMap", 3...4): (.transformMap, 2)
        case ("transformMapEntry", 3...4): (.transformMapEntry, 2)
        case ("sortBy", 2): (.sortBy, 1)
        case ("optMap", 2): (.optMap, 1)
        case ("optFlatMap", 2): (.optFlatMap, 1)
        default: nil
        }
    }
}
