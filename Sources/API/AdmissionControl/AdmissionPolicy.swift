package import CEL
package import ResourceModel

/// A ValidatingAdmissionPolicy or a MutatingAdmissionPolicy, compiled.
package struct AdmissionPolicy: Sendable {
    /// Why a request does not pass.
    package struct Violation: Sendable, Equatable {
        package var message: String
        package var reason: APIFailure.Reason

        package init(_ message: String, reason: APIFailure.Reason = .invalid) {
            self.message = message
            self.reason = reason
        }
    }

    package struct Mutation: Sendable {
        /// Otherwise an apply configuration.
        package let isJSONPatch: Bool
        fileprivate let expression: AdmissionExpression

        fileprivate var field: String { isJSONPatch ? "jsonPatch" : "applyConfiguration" }
    }

    package let mutations: [Mutation]
    package let allowsReinvocation: Bool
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
        if spec["mutations"] != nil { types.merge(MutationTypes.variables) { $1 } }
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
        allowsReinvocation = spec["reinvocationPolicy"] == "IfNeeded"
        mutations = spec["mutations"].items.map { mutation in
            let isJSONPatch: Bool = mutation["patchType"] == "JSONPatch"
            let source: String = (mutation["jsonPatch"] ?? mutation["applyConfiguration"])[
                "expression"
            ].text
            let results: [CELType] =
                isJSONPatch
                ? [.list(MutationTypes.jsonPatch), .list(.dyn)] : [MutationTypes.object]
            return Mutation(
                isJSONPatch: isJSONPatch,
                expression: AdmissionExpression(source, types, results: results + [.dyn]))
        }
        annotations = spec["auditAnnotations"].items.map {
            AdmissionExpression($0["valueExpression"].text, types, results: [.string, .null])
        }
    }

    package var usesAuthorizer: Bool {
        [
            conditions, variables.map(\.expression), validations.map(\.test),
            mutations.map(\.expression),
        ].joined()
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
        for (index, mutation) in mutations.enumerated() {
            errors += mutation.expression.problems(
                at: "spec.mutations[\(index)].\(mutation.field).expression")
        }
        return errors + annotations.problems(at: "spec.auditAnnotations", field: "valueExpression")
    }

    package func conditionsHold(in scope: ExpressionScope, params: JSON?) -> Result<
        Bool, EvaluationError
    > {
        scope.reset(params: params, definitions: Dictionary(variables) { first, _ in first })
        return scope.allHold(conditions)
    }

    package func patch(of mutation: Mutation, in scope: ExpressionScope, params: JSON?)
        throws(EvaluationError) -> JSON
    {
        scope.reset(params: params, definitions: Dictionary(variables) { first, _ in first })
        return try scope.value(of: mutation.expression).mapError {
            EvaluationError("expression '\(mutation.expression.source)' resulted in error: \($0)")
        }.get().json()
    }

    package func violations(in scope: ExpressionScope, params: JSON?) -> [Violation] {
        switch conditionsHold(in: scope, params: params) {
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

/// The binding of either kind of policy.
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

    package func warning(_ violation: AdmissionPolicy.Violation) -> String {
        "Validation failed for \(title): \(violation.message)"
    }

    package func failedMutation(_ problem: String, of request: AdmissionRequest) -> APIFailure {
        var failure: APIFailure = request.forbidden(problem)
        failure.message = "policy '\(policyName)' with binding '\(name)' denied request: \(problem)"
        failure.reason = .invalid
        failure.details?.causes = [
            APIFailure.Cause(reason: "", message: failure.message, field: "")
        ]
        return failure
    }

    package func denial(
        _ violation: AdmissionPolicy.Violation, of request: AdmissionRequest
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
