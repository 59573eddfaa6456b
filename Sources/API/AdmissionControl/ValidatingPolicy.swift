internal import CEL
package import ResourceModel

/// A ValidatingAdmissionPolicy, compiled.
package struct ValidatingPolicy: Sendable {
    /// Why a request does not pass.
    package struct Violation: Sendable, Equatable {
        package var message: String
        package var reason: APIFailure.Reason

        package init(_ message: String, reason: APIFailure.Reason = .invalid) {
            self.message = message
            self.reason = reason
        }
    }

    package let name: String
    package let matcher: RequestMatcher
    package let paramKind: JSON?
    package let ignoresFailures: Bool
    private let conditions: [AdmissionExpression]
    private let variables: [(name: String, expression: AdmissionExpression)]
    private let validations:
        [(json: JSON, test: AdmissionExpression, message: AdmissionExpression?)]
    private let annotations: [AdmissionExpression]

    package init(_ json: JSON) {
        let spec: JSON? = json["spec"]
        name = json["metadata"]["name"].text
        matcher = RequestMatcher(
            spec["matchConstraints"], rules: spec["matchConstraints"]["resourceRules"].items)
        paramKind = spec["paramKind"]
        ignoresFailures = spec["failurePolicy"] == "Ignore"
        var types: [String: CELType] = AdmissionExpression.variables
        if paramKind != nil { types["params"] = .dyn }
        // Each variable sees only those before it, so there are no cycles.
        variables = spec["variables"].items.map { variable in
            let name: String = "variables." + variable["name"].text
            let expression: AdmissionExpression = AdmissionExpression(
                variable["expression"].text, types, results: [])
            types[name] = expression.type
            return (name, expression)
        }
        conditions = AdmissionExpression.conditions(spec["matchConditions"], types)
        let messageTypes: [String: CELType] = types.filter { !$0.key.hasPrefix("authorizer") }
        validations = spec["validations"].items.map { validation in
            let message: String = validation["messageExpression"].text
            return (
                validation,
                AdmissionExpression(validation["expression"].text, types, results: [.bool]),
                message.isEmpty
                    ? nil : AdmissionExpression(message, messageTypes, results: [.string])
            )
        }
        annotations = spec["auditAnnotations"].items.map {
            AdmissionExpression($0["valueExpression"].text, types, results: [.string, .null])
        }
    }

    package var usesAuthorizer: Bool {
        (conditions + variables.map(\.expression) + validations.map(\.test))
            .contains(where: \.usesAuthorizer)
    }

    /// Compile errors.
    package var problems: [FieldError] {
        var errors: [FieldError] = conditions.problems(at: "spec.matchConditions")
        errors += variables.map(\.expression).problems(at: "spec.variables")
        for (index, validation) in validations.enumerated() {
            errors += validation.test.problems(at: "spec.validations[\(index)].expression")
            errors +=
                validation.message?.problems(at: "spec.validations[\(index)].messageExpression")
                ?? []
        }
        return errors + annotations.problems(at: "spec.auditAnnotations", field: "valueExpression")
    }

    package func violations(in scope: ExpressionScope, params: JSON?) -> [Violation] {
        scope.reset(params: params, definitions: Dictionary(variables) { first, _ in first })
        switch scope.allHold(conditions) {
        case .failure(let error): return ignoresFailures ? [] : [Violation(error.description)]
        case .success(let isMatch): if !isMatch { return [] }
        }
        return validations.compactMap { validation -> Violation? in
            switch scope.holds(validation.test) {
            case .failure(let error): return ignoresFailures ? nil : Violation(error.description)
            case .success(let isValid): if isValid { return nil }
            }
            let plain: String = validation.json["message"].text.trimmed
            let computed: String? = validation.message.flatMap {
                try? scope.value(of: $0).get().messageText
            }
            return Violation(
                computed
                    ?? (plain.isEmpty
                        ? "failed expression: \(validation.test.source.trimmed)" : plain),
                reason: validation.json["reason"].stringValue.flatMap(APIFailure.Reason.init)
                    ?? .invalid)
        }
    }
}

/// A ValidatingAdmissionPolicyBinding.
package struct PolicyBinding: Sendable {
    package let name: String
    package let policyName: String
    package let matcher: RequestMatcher
    package let paramRef: JSON?
    /// `Deny`, `Warn` and `Audit`.
    package let actions: [String]

    package init(_ json: JSON) {
        let rules: [JSON] = json["spec"]["matchResources"]["resourceRules"].items
        name = json["metadata"]["name"].text
        policyName = json["spec"]["policyName"].text
        matcher = RequestMatcher(json["spec"]["matchResources"], rules: rules.isEmpty ? nil : rules)
        paramRef = json["spec"]["paramRef"]
        actions = json["spec"]["validationActions"].texts
    }

    private var title: String { "ValidatingAdmissionPolicy '\(policyName)' with binding '\(name)'" }

    package func warning(_ violation: ValidatingPolicy.Violation) -> String {
        "Validation failed for \(title): \(violation.message)"
    }

    package func denial(
        _ violation: ValidatingPolicy.Violation, of request: AdmissionRequest
    ) -> APIFailure {
        let message: String = "\(title) denied request: \(violation.message)"
        var failure: APIFailure = request.forbidden(message)
        failure.reason = violation.reason
        failure.code =
            [.forbidden: 403, .unauthorized: 401, .requestEntityTooLarge: 413][violation.reason]
            ?? 422
        failure.details?.causes = [APIFailure.Cause(reason: "", message: message, field: "")]
        return failure
    }
}
