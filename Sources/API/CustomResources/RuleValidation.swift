internal import CEL
internal import ResourceModel

/// One walk through an object that evaluates the rules of its schema.
struct RuleValidation {
    let host: HostFunctions
    private(set) var errors: [FieldError] = []
    /// Failures of rules on values that an update left alone (ratcheting).
    private(set) var warnings: [String] = []
    private var budget: Int = CostMeter.requestLimit

    init(host: HostFunctions) { self.host = host }

    /// - Parameter isInUnchanged: whether the enclosing value is as it was. It decides for values
    ///   that have no counterpart in the old object.
    mutating func check(
        _ value: JSON, _ node: SchemaNode, _ path: ValuePath, old: JSON?,
        isInUnchanged: Bool = false
    ) {
        guard node.hasRules, !value.isNull, budget >= 0, errors.count < CustomSchema.errorsMax
        else {
            return
        }
        let isUnchanged: Bool = isInUnchanged || value == old
        if !node.rules.isEmpty {
            let current: Value = node.celValue(value)
            let needsOld: Bool = old?.isNull == false && node.rules.contains(where: \.isTransition)
            let previous: Value? = needsOld ? old.map(node.celValue) : nil
            for rule in node.rules where budget >= 0 {
                guard let failure = failure(of: rule, node, path, current, previous) else {
                    continue
                }
                if isUnchanged, !rule.isTransition {
                    warnings.append(failure.text)
                } else {
                    errors.append(failure)
                }
            }
        }
        if let items = node.items, let list = value.arrayValue {
            for (index, before) in node.predecessors(of: list, in: old).enumerated() {
                check(
                    list[index], items, .index(path, index), old: before, isInUnchanged: isUnchanged
                )
            }
        }
        for member in value.objectValue?.members ?? [] {
            guard let inner = node.property(member.name) ?? node.values else { continue }
            let place: ValuePath =
                inner === node.values ? .key(path, member.name) : .field(path, member.name)
            check(member.value, inner, place, old: old[member.name], isInUnchanged: isUnchanged)
        }
    }

    /// The rule's verdict if it is false. Evaluation errors go straight to `errors`.
    private mutating func failure(
        of rule: ValidationRule, _ node: SchemaNode, _ path: ValuePath, _ current: Value,
        _ previous: Value?
    ) -> FieldError? {
        if rule.isTransition, previous == nil, !rule.hasOptionalOldSelf { return nil }
        let old: Value? = rule.hasOptionalOldSelf ? .optional(previous) : previous
        let type: JSON = .string(node.type)
        func run(_ compiled: Result<Program, CompileError>) -> Result<Value, EvaluationError> {
            let meter: CostMeter = CostMeter()
            defer { budget -= meter.cost }
            return compiled.mapError { EvaluationError("rule compile error: \($0)") }.flatMap {
                $0.evaluate(meter: meter, host: host) { $0 == "self" ? current : old }
            }
        }
        let result: Result<Value, EvaluationError> = run(rule.program)
        if budget < 0 {
            let detail: String =
                "validation failed due to running out of cost budget, no further validation rules "
                + "will be run"
            errors.append(.invalid(path.field, type, detail))
            return nil
        }
        switch result {
        case .failure(let error):
            errors.append(.invalid(path.field, type, Self.detail(error, rule.label)))
            if error == .costLimit { budget = -1 }
            return nil
        case .success(let verdict): if verdict.boolValue == true { return nil }
        }
        var message: String =
            rule.text("message").isEmpty ? "failed rule: \(rule.label)" : rule.label
        if let program = rule.messageProgram, let text = try? run(program).get().messageText {
            message = text
        }
        let field: String =
            (node.resolve(fieldPath: rule.text("fieldPath"), from: path) ?? path).field
        if budget < 0 { errors.append(.invalid(field, type, message)) }
        return switch rule.text("reason") {
        case "FieldValueForbidden": .forbidden(field, message)
        case "FieldValueRequired": .required(field, message)
        case "FieldValueDuplicate": .duplicate(field, type)
        default: .invalid(field, type, message)
        }
    }

    private static func detail(_ error: EvaluationError, _ label: String) -> String {
        if error == .costLimit {
            return "'\(error)': no further validation rules will be run due to call cost exceeds "
                + "limit for rule: \(label)"
        }
        if error.description.hasPrefix("no such overload") {
            return "'\(error)': call arguments did not match a supported operator, function or "
                + "macro signature for rule: \(label)"
        }
        return "\(error) evaluating rule: \(label)"
    }
}
