package import ResourceModel

/// The `authorizer` variable of admission expressions. Each call in a chain such as
/// `authorizer.group('apps').resource('deployments').check('get')` adds one attribute.
package enum AuthorizerVariable {
    package static let type: CELType = Library.type(named: name("Authorizer"))
    package static let resourceType: CELType = Library.type(named: name("ResourceCheck"))
    package static let value: Value = .opaque(name("Authorizer"), .list([]))

    /// `authorizer.requestResource`, from attributes that are strings.
    package static func resourceCheck(_ attributes: JSONObject) -> Value {
        .opaque(
            name("ResourceCheck"),
            .list(attributes.members.map { .list([.string($0.name), Value($0.value)]) }))
    }

    fileprivate static func name(_ type: String) -> String { "kubernetes.authorization.\(type)" }
}

extension Library {
    /// As in Kubernetes, an expression can afford two checks.
    private static let checkCost: Int = 350_000

    static func authorization() -> [Overload] {
        var all: [Overload] = [
            builder("path", "Authorizer", "PathCheck"),
            builder("group", "Authorizer", "GroupCheck"),
            builder("serviceAccount", "Authorizer", "Authorizer", parameters: "string string"),
            builder("resource", "GroupCheck", "ResourceCheck"),
        ]
        all += ["subresource", "namespace", "name", "fieldSelector", "labelSelector"].map {
            builder($0, "ResourceCheck", "ResourceCheck")
        }
        let decision: String = AuthorizerVariable.name("Decision")
        all += Overload.each(
            "PathCheck ResourceCheck", ".check \(AuthorizerVariable.name("#")) string \(decision)"
        ) { call in
            try call.meter.charge(checkCost)
            var attributes: JSON = ["verb": .string(call[1].text)]
            for step in call[0].content.items {
                attributes[step.items[0].text] = .string(
                    step.items.dropFirst().map(\.text).joined(separator: ":"))
            }
            let result: (isAllowed: Bool, reason: String) = call.host.authorize(attributes)
            return .opaque(decision, .list([.bool(result.isAllowed), .string(result.reason)]))
        }
        // RBAC, the only authorizer, decides without errors.
        return all + [
            Overload(".allowed \(decision) bool") { $0[0].content.items[0] },
            Overload(".reason \(decision) string") { $0[0].content.items[1] },
            Overload(".errored \(decision) bool") { _ in .bool(false) },
            Overload(".error \(decision) string") { _ in .string("") },
        ]
    }

    private static func builder(
        _ function: String, _ from: String, _ to: String, parameters: String = "string"
    ) -> Overload {
        let result: String = AuthorizerVariable.name(to)
        return Overload(".\(function) \(AuthorizerVariable.name(from)) \(parameters) \(result)") {
            call in
            let step: Value = .list([.string(function)] + call.arguments.dropFirst())
            return .opaque(result, .list(call[0].content.items + [step]))
        }
    }
}
