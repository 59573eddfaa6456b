package import CEL
internal import Objects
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
        [(
            rule: AdmissionregistrationV1.Validation, test: AdmissionExpression,
            message: AdmissionExpression?
        )]
    private let annotations: [AdmissionExpression]

    package init(_ json: JSON) {
        // The two kinds of policy share their other fields.
        let spec: AdmissionregistrationV1.ValidatingAdmissionPolicySpec =
            AdmissionregistrationV1.ValidatingAdmissionPolicy(json).spec
        let mutating = AdmissionregistrationV1.MutatingAdmissionPolicySpec(spec.json)
        name = Resource(json).name
        matcher = RequestMatcher(
            spec.matchConstraints?.json,
            rules: spec.matchConstraints?.resourceRules.map(\.json) ?? [])
        paramKind = spec.paramKind?.json
        ignoresFailures = spec.failurePolicy == "Ignore"
        var types: [String: CELType] = AdmissionExpression.variables
        if paramKind != nil { types["params"] = .dyn }
        if !mutating.mutations.isEmpty { types.merge(MutationTypes.variables) { $1 } }
        // Each variable sees only those before it, so there are no cycles.
        variables = spec.variables.map { variable in
            let name: String = "variables." + variable.name
            let expression = AdmissionExpression(variable.expression, types, results: [])
            types[name] = expression.type
            return (name, expression)
        }
        conditions = AdmissionExpression.conditions(spec.matchConditions, types)
        let messageTypes: [String: CELType] = types.filter { !$0.key.hasPrefix("authorizer") }
        validations = spec.validations.map { validation in
            let message: String = validation.messageExpression
            return (
                validation,
                AdmissionExpression(validation.expression, types, results: [.bool]),
                message.isEmpty
                    ? nil : AdmissionExpression(message, messageTypes, results: [.string])
            )
        }
        allowsReinvocation = mutating.reinvocationPolicy == "IfNeeded"
        mutations = mutating.mutations.map { mutation in
            let isJSONPatch: Bool = mutation.patchType == "JSONPatch"
            let source: String =
                mutation.jsonPatch?.expression ?? mutation.applyConfiguration?.expression ?? ""
            let results: [CELType] =
                isJSONPatch
                ? [.list(MutationTypes.jsonPatch), .list(.dyn)] : [MutationTypes.object]
            return Mutation(
                isJSONPatch: isJSONPatch,
                expression: AdmissionExpression(source, types, results: results + [.dyn]))
        }
        annotations = spec.auditAnnotations.map {
            AdmissionExpression($0.valueExpression, types, results: [.string, .null])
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
            let plain: String = validation.rule.message.trimmed
            let computed: String? = validation.message.flatMap {
                try? scope.value(of: $0).get().messageText
            }
            return Violation(
                computed
                    ?? (plain.isEmpty
                        ? "failed expression: \(validation.test.source.trimmed)" : plain),
                reason: validation.rule.reason.flatMap(APIFailure.Reason.init)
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
        let binding = AdmissionregistrationV1.ValidatingAdmissionPolicyBinding(json)
        let rules: [JSON] = binding.spec.matchResources?.resourceRules.map(\.json) ?? []
        name = binding.name
        policyName = binding.spec.policyName
        matcher = RequestMatcher(
            binding.spec.matchResources?.json, rules: rules.isEmpty ? nil : rules)
        paramRef = binding.spec.paramRef?.json
        actions = binding.spec.validationActions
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
