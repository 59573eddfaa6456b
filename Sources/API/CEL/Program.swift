/// A compiled expression of the Common Expression Language, with Kubernetes' libraries.
package struct Program: Sendable {
    package enum Checking: Sendable {
        /// Types are checked, and the items of a list or map literal must have one type.
        case kubernetes
        /// Types are checked as the language specification says.
        case standard
        case unchecked
    }

    package let resultType: CELType
    /// The declared variables that it reads; empty if unchecked.
    package let references: Set<String>
    private let root: Expression

    /// - Parameter variables: a name may contain dots, as in `variables.replicas`.
    package init(
        _ source: String, variables: [String: CELType], checking: Checking = .kubernetes
    ) throws(CompileError) {
        let scalars: [Unicode.Scalar] = Array(source.unicodeScalars)
        do {
            var parser: Parser = Parser(try Lexer.tokens(of: scalars), variables: variables)
            root = try parser.parse()
        } catch {
            throw CompileError([error], in: scalars)
        }
        var checker: Checker = Checker(variables, isHomogeneous: checking == .kubernetes)
        resultType = checking == .unchecked ? .dyn : checker.type(of: root)
        references = checker.references
        guard checker.issues.isEmpty else { throw CompileError(checker.issues, in: scalars) }
    }

    /// The most that an evaluation can cost, by Kubernetes' static estimate.
    package func estimatedCost(_ variables: [String: ValueBounds]) -> Double {
        CostEstimate.cost(of: root, variables)
    }

    /// - Parameter variable: gives the value of a variable, each time that it is read.
    package func evaluate(
        meter: CostMeter = CostMeter(), host: HostFunctions = HostFunctions(),
        _ variable: @escaping (String) throws -> Value?
    ) -> Result<Value, EvaluationError> {
        var evaluator: Evaluator = Evaluator(meter: meter, host: host, variable: variable)
        do {
            return .success(try evaluator.value(of: root))
        } catch {
            return .failure(error as? EvaluationError ?? EvaluationError("\(error)"))
        }
    }
}

/// A problem at an offset, in code points, of the source.
struct Issue: Error {
    var offset: Int
    var message: String

    init(_ offset: Int, _ message: String) {
        self.offset = offset
        self.message = message
    }

    static func syntax(_ offset: Int, _ message: String) -> Issue {
        Issue(offset, "Syntax error: \(message)")
    }
}

/// Syntax and type errors, each with its line and a caret, as Kubernetes prints them.
package struct CompileError: Error, Sendable, CustomStringConvertible {
    package let description: String

    private static let issuesMax: Int = 20
    private static let snippetMax: Int = 16_384

    init(_ issues: [Issue], in source: [Unicode.Scalar]) {
        let shown: [Issue] = issues.prefix(Self.issuesMax).sorted { $0.offset < $1.offset }
        description = shown.map { Self.text(of: $0, in: source) }.joined(separator: "\n")
    }

    private static func text(of issue: Issue, in source: [Unicode.Scalar]) -> String {
        let before: ArraySlice<Unicode.Scalar> = source.prefix(issue.offset)
        let start: Int = before.lastIndex(of: "\n").map { $0 + 1 } ?? 0
        let line: ArraySlice<Unicode.Scalar> = source[start...].prefix { $0 != "\n" }
        let column: Int = before.count - start
        let heading: String =
            "ERROR: <input>:\(before.count { $0 == "\n" } + 1):\(column + 1): \(issue.message)"
        guard line.count <= snippetMax else { return heading }
        let snippet: String = String(String.UnicodeScalarView(line.map { $0 == "\t" ? " " : $0 }))
        return "\(heading)\n | \(snippet)\n | \(String(repeating: ".", count: column))^"
    }
}
