internal import CEL
internal import ResourceModel

/// A CEL expression over `claims` or `user`.
struct Expression: Sendable {
    private static let types: [String: CELType] = [
        "claims": .map(.string, .dyn),
        "user": .object(
            ObjectType(
                "kubernetes.UserInfo",
                [
                    "username": .string, "uid": .string, "groups": .list(.string),
                    "extra": .map(.string, .list(.string)),
                ])),
    ]

    let program: Program
    let path: String

    init(_ source: String, of variable: String, at path: String) throws(ConfigurationProblem) {
        self.path = path
        do {
            program = try Program(source, variables: Self.types.filter { $0.key == variable })
        } catch {
            throw ConfigurationProblem(path, "compilation failed: \(error)")
        }
    }

    func value(for input: JSON) throws(TokenValidationError) -> Value {
        let variable: Value = Value(input)
        switch program.evaluate({ _ in variable }) {
        case .success(let value): return value
        case .failure(let error): throw TokenValidationError("\(path): \(error)")
        }
    }
}

/// Where a part of a user's identity comes from.
enum ClaimMapping: Sendable {
    case claim(String, prefix: String)
    case expression(Expression)

    /// Nil if it names neither a claim nor an expression.
    init?(_ json: JSON?, at path: String, needsPrefix: Bool = true) throws(ConfigurationProblem) {
        let prefix: String? = json["prefix"].stringValue
        switch (json["claim"].text, json["expression"].text) {
        case (nil, nil) where prefix == nil: return nil
        case (let claim?, nil):
            guard prefix != nil || !needsPrefix else {
                throw ConfigurationProblem(path + ".prefix", "required with claim; \"\" for none")
            }
            self = .claim(claim, prefix: prefix ?? "")
        case (nil, let source?) where prefix == nil:
            self = .expression(try Expression(source, of: "claims", at: path + ".expression"))
        default: throw ConfigurationProblem(path, "expected claim and prefix, or expression")
        }
    }

    /// Nil if the value is missing or empty.
    func string(of claims: JSON) throws(TokenValidationError) -> String? {
        let (value, prefix): (Value, String) = try value(of: claims)
        if case .null = value { return nil }
        guard let text = value.stringValue else {
            throw TokenValidationError("\(self.name) is no string")
        }
        return text.isEmpty ? nil : prefix + text
    }

    /// Takes a list of strings, or one.
    func strings(of claims: JSON) throws(TokenValidationError) -> [String] {
        let (value, prefix): (Value, String) = try value(of: claims)
        let items: [Value] =
            switch value {
            case .null: []
            case .list(let items, _): items
            default: [value]
            }
        let texts: [String] = items.compactMap(\.stringValue)
        guard texts.count == items.count else {
            throw TokenValidationError("\(name) is neither a string nor a list of strings")
        }
        return texts.filter { !$0.isEmpty }.map { prefix + $0 }
    }

    private var name: String {
        switch self {
        case .claim(let name, _): "claim \(name)"
        case .expression(let expression): expression.path
        }
    }

    private func value(of claims: JSON) throws(TokenValidationError) -> (Value, prefix: String) {
        switch self {
        case .claim(let name, let prefix): (Value(claims[name] ?? .null), prefix)
        case .expression(let expression): (try expression.value(for: claims), "")
        }
    }
}

/// An entry of `claimValidationRules` or `userValidationRules`.
enum ValidationRule: Sendable {
    case claim(String, value: String)
    case expression(Expression, message: String?)

    init(_ json: JSON, of variable: String, at path: String) throws(ConfigurationProblem) {
        switch (json["claim"].text, json["expression"].text) {
        case (let claim?, nil) where json["message"].text == nil:
            self = .claim(claim, value: json["requiredValue"].stringValue ?? "")
        case (nil, let source?) where json["requiredValue"].text == nil:
            let rule: Expression = try Expression(source, of: variable, at: path + ".expression")
            guard [.bool, .dyn].contains(rule.program.resultType) else {
                throw ConfigurationProblem(rule.path, "must evaluate to bool")
            }
            self = .expression(rule, message: json["message"].text)
        default:
            throw ConfigurationProblem(
                path, "expected claim and requiredValue, or expression and message")
        }
    }

    func check(_ input: JSON) throws(TokenValidationError) {
        switch self {
        case .claim(let name, let value):
            guard input[name] != .string(value) else { return }
            throw TokenValidationError("claim \(name) does not have its required value")
        case .expression(let rule, let message):
            guard try rule.value(for: input).boolValue != true else { return }
            throw TokenValidationError(message ?? "\(rule.path) is false")
        }
    }
}
