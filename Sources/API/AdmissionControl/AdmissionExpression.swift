package import CEL
internal import Objects
internal import ResourceModel

/// A CEL expression of a policy or a webhook.
struct AdmissionExpression: Sendable {
    let source: String
    let program: Result<Program, EvaluationError>

    /// The variables that every such expression has.
    static let variables: [String: CELType] = {
        func triple(_ name: String, _ key: String) -> CELType {
            .object(ObjectType(name, ["group": .string, "version": .string, key: .string]))
        }
        let kind: CELType = triple("kubernetes.GroupVersionKind", "kind")
        let resource: CELType = triple("kubernetes.GroupVersionResource", "resource")
        let user: ObjectType = ObjectType(
            "kubernetes.UserInfo",
            [
                "username": .string, "uid": .string, "groups": .list(.string),
                "extra": .map(.string, .list(.string)),
            ])
        let request: ObjectType = ObjectType(
            "kubernetes.AdmissionRequest",
            [
                "kind": kind, "resource": resource, "subResource": .string, "requestKind": kind,
                "requestResource": resource, "requestSubResource": .string, "name": .string,
                "namespace": .string, "operation": .string, "userInfo": .object(user),
                "dryRun": .bool, "options": .dyn,
            ])
        return [
            "object": .dyn, "oldObject": .dyn, "request": .object(request), "namespaceObject": .dyn,
            "authorizer": AuthorizerVariable.type,
            "authorizer.requestResource": AuthorizerVariable.resourceType,
        ]
    }()

    /// - Parameter results: the types that it may have; empty for any.
    init(_ source: String, _ variables: [String: CELType], results: [CELType]) {
        self.source = source
        do {
            let compiled: Program = try Program(source, variables: variables)
            if results.isEmpty || results.contains(compiled.resultType) {
                program = .success(compiled)
            } else {
                program = .failure(
                    EvaluationError("must evaluate to \(results[0]) but got \(compiled.resultType)")
                )
            }
        } catch {
            program = .failure(EvaluationError("compilation failed: \(error)"))
        }
    }

    var type: CELType { (try? program.get())?.resultType ?? .dyn }

    var usesAuthorizer: Bool {
        (try? program.get())?.references.contains { $0.hasPrefix("authorizer") } == true
    }

    func problems(at path: String) -> [FieldError] {
        guard case .failure(let error) = program else { return [] }
        return [.invalid(path, .string(source), error.description)]
    }

    static func conditions(
        _ conditions: [AdmissionregistrationV1.MatchCondition], _ variables: [String: CELType]
    ) -> [AdmissionExpression] {
        conditions.map { AdmissionExpression($0.expression, variables, results: [.bool]) }
    }
}

extension Array where Element == AdmissionExpression {
    func problems(at path: String, field: String = "expression") -> [FieldError] {
        enumerated().flatMap { $1.problems(at: "\(path)[\($0)].\(field)") }
    }
}

/// The variables of the expressions for one request, each computed at most once, and the cost that
/// those expressions may still spend.
package final class ExpressionScope {
    private let request: AdmissionRequest
    private let version: String
    private let host: HostFunctions
    private var builtIn: [String: Value] = [:]
    private var computed: [String: Result<Value, EvaluationError>] = [:]
    private var definitions: [String: AdmissionExpression] = [:]
    private var params: JSON?
    private var budget: Int = CostMeter.requestLimit
    private var depth: Int = 0

    /// Variables that read other variables nest their evaluations on the stack.
    private static let depthMax: Int = 16

    /// - Parameter request: with its objects in `version`.
    package init(_ request: AdmissionRequest, version: String, host: HostFunctions) {
        self.request = request
        self.version = version
        self.host = host
    }

    /// Starts the evaluation of a policy with one set of parameters.
    func reset(params: JSON?, definitions: [String: AdmissionExpression]) {
        self.params = params
        self.definitions = definitions
        builtIn["params"] = nil
        computed = [:]
        budget = CostMeter.requestLimit
    }

    func value(of expression: AdmissionExpression) -> Result<Value, EvaluationError> {
        guard budget > 0 else { return .failure(.costLimit) }
        guard depth < Self.depthMax else {
            return .failure(
                EvaluationError("variables are nested deeper than \(Self.depthMax) levels"))
        }
        let meter: CostMeter = CostMeter(limit: min(budget, CostMeter.expressionLimit))
        depth += 1
        defer {
            depth -= 1
            budget -= meter.cost
        }
        return expression.program.flatMap { $0.evaluate(meter: meter, host: host, variable) }
    }

    func holds(_ expression: AdmissionExpression) -> Result<Bool, EvaluationError> {
        value(of: expression).map { $0.boolValue == true }.mapError {
            EvaluationError("expression '\(expression.source)' resulted in error: \($0)")
        }
    }

    /// A condition that is false decides, even if another one fails.
    func allHold(_ conditions: [AdmissionExpression]) -> Result<Bool, EvaluationError> {
        let results: [Result<Bool, EvaluationError>] = conditions.map(holds)
        return results.first { $0 == .success(false) } ?? results.first { $0 != .success(true) }
            ?? .success(true)
    }

    private func variable(_ name: String) throws -> Value? {
        if let definition = definitions[name] {
            let result: Result<Value, EvaluationError> = computed[name] ?? value(of: definition)
            computed[name] = result
            return try result.mapError {
                let short: Substring = name.dropFirst("variables.".count)
                return EvaluationError("composited variable \"\(short)\" fails to evaluate: \($0)")
            }.get()
        }
        if let known = builtIn[name] { return known }
        builtIn[name] =
            switch name {
            case "object": Value(request.object ?? .null)
            case "oldObject": Value(request.oldObject ?? .null)
            case "namespaceObject": Value(request.namespaceObject ?? .null)
            case "params": Value(params ?? .null)
            case "request": Value(request.attributes(version: version))
            case "authorizer": AuthorizerVariable.value
            case "authorizer.requestResource": requestResource
            default: nil
            }
        return builtIn[name]
    }

    private var requestResource: Value {
        let attributes: JSON = [
            "group": .string(request.resource.group),
            "resource": .string(request.resource.resource),
            "subresource": .string(request.subresource), "namespace": .string(request.namespace),
            "name": .string(request.name),
        ]
        return AuthorizerVariable.resourceCheck(attributes.objectValue ?? JSONObject())
    }
}
