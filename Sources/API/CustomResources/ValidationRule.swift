internal import CEL
internal import ResourceModel

/// An entry of `x-kubernetes-validations`.
struct ValidationRule: Sendable {
    let json: JSON
    let program: Result<Program, CompileError>
    let messageProgram: Result<Program, CompileError>?

    init(_ json: JSON, selfType: CELType) {
        let oldType: CELType = json["optionalOldSelf"] == true ? .optional(selfType) : selfType
        func compile(_ source: String) -> Result<Program, CompileError> {
            Result { () throws(CompileError) -> Program in
                try Program(source, variables: ["self": selfType, "oldSelf": oldType])
            }
        }
        self.json = json
        program = compile(json["rule"].stringValue ?? "")
        let message: String = json["messageExpression"].stringValue ?? ""
        messageProgram = message.isEmpty ? nil : compile(message)
    }

    var isTransition: Bool { (try? program.get())?.references.contains("oldSelf") == true }
    var hasOptionalOldSelf: Bool { json["optionalOldSelf"] == true }

    func text(_ field: String) -> String { (json[field].stringValue ?? "").trimmed }

    /// How errors name the rule.
    var label: String { text("message").isEmpty ? text("rule") : text("message") }

    /// The rule as Kubernetes prints it in compile errors.
    var printed: String {
        let fields: JSON = [
            "Rule": json["rule"] ?? "", "Message": json["message"] ?? "",
            "MessageExpression": json["messageExpression"] ?? "", "Reason": json["reason"] ?? .null,
            "FieldPath": json["fieldPath"] ?? "",
            "OptionalOldSelf": json["optionalOldSelf"] ?? .null,
        ]
        return fields.encodedText.replacing("<", with: "\\u003c").replacing(">", with: "\\u003e")
            .replacing("&", with: "\\u0026")
    }
}
