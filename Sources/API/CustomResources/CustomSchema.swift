package import CEL
package import ResourceModel

/// The `openAPIV3Schema` of one version of a CRD, compiled to validate objects.
package struct CustomSchema: Sendable {
    static let errorsMax: Int = 100

    private let root: SchemaNode
    private let host: HostFunctions

    package init(_ schema: JSON, host: HostFunctions = HostFunctions()) {
        root = SchemaNode(schema, isRoot: true)
        self.host = host
    }

    /// Why a CRD with this schema is refused.
    package func problems(at path: String) -> [FieldError] {
        var checks: SchemaChecks = SchemaChecks()
        checks.check(root: root, at: path)
        return Array(checks.errors.prefix(Self.errorsMax))
    }

    /// - Parameter old: the object that is replaced. Values that it has already may stay, even if
    ///   the schema no longer allows them.
    /// - Parameter isStatus: the status is written, and messages name fields from there.
    package func validate(
        _ object: JSON, old: JSON?, isStatus: Bool = false
    ) -> (errors: [FieldError], warnings: [String]) {
        var result = Self.validate(object, root, old: old, host: host)
        for (index, error) in result.errors.enumerated()
        where isStatus && error.path.hasPrefix("status.") {
            result.errors[index].message = error.message.replacing(
                ": \(error.path) in body",
                with: ": \(error.path.dropFirst("status.".count)) in body")
        }
        return result
    }

    static func validate(
        _ value: JSON, _ node: SchemaNode, old: JSON?, host: HostFunctions
    ) -> (errors: [FieldError], warnings: [String]) {
        var keywords: KeywordValidation = KeywordValidation()
        keywords.check(value, node, .root(""), old: old)
        var errors: [FieldError] = Array(keywords.errors.prefix(errorsMax))
        if let old, errors.contains(where: { $0.kind == .duplicate }) {
            // An object from before its lists had to be unique is not held to that.
            var before: KeywordValidation = KeywordValidation()
            before.check(old, node, .root(""))
            if before.errors.contains(where: { $0.kind == .duplicate }) {
                errors.removeAll { $0.kind == .duplicate }
            }
        }
        guard node.hasRules else { return (errors, []) }
        // Rules rely on the types, presence and sizes that the schema promises.
        let blocking: [FieldError.Kind] = [
            .notSupported, .required, .tooLong, .tooMany, .typeInvalid,
        ]
        guard !errors.contains(where: { blocking.contains($0.kind) }) else {
            let detail: String =
                "some validation rules were not checked because the object was invalid; correct "
                + "the existing errors to complete validation"
            return (errors + [.invalid("<nil>", .null, detail)], [])
        }
        var rules: RuleValidation = RuleValidation(host: host)
        rules.check(value, node, .root(""), old: old)
        return (errors + rules.errors, Array(rules.warnings.prefix(errorsMax)))
    }

    /// What is wrong with the `selectableFields` of a version.
    package func problems(selectableFields fields: [JSON], at path: String) -> [FieldError] {
        var errors: [FieldError] = []
        var seen: Set<[ExactText]> = []
        for (index, field) in fields.enumerated() {
            let place: String = "\(path)[\(index)].jsonPath"
            let text: JSON = field["jsonPath"] ?? ""
            let names: [String] = JSONPath(text.stringValue ?? "")?.fieldNames ?? []
            let node: SchemaNode? = names.reduce(root) { $0?.property($1) ?? $0?.values }
            if names.first == "metadata" {
                errors.append(.invalid(place, text, "must not point to fields in metadata"))
            } else if names.isEmpty || node == nil || text.stringValue?.contains("[") == true {
                errors.append(
                    .invalid(place, text, "is an invalid path: does not refer to a valid field"))
            } else if !["string", "boolean", "integer"].contains(node?.type) {
                let detail: String =
                    "must point to a field of type string, boolean or integer. Enum string fields "
                    + "and strings with formats are allowed."
                errors.append(.invalid(place, text, detail))
            } else if !seen.insert(names.map(\.exact)).inserted {
                errors.append(.duplicate(place, text))
            }
        }
        if seen.count > 8 { errors.append(.tooMany(path, count: seen.count, countMax: 8)) }
        return errors
    }
}
