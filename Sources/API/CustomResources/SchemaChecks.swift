internal import CEL
internal import RegularExpressions
internal import ResourceModel

/// The rules that the schema of a CRD must follow. As in Kubernetes, defaults and CEL rules are
/// looked at only once the structure is right.
struct SchemaChecks {
    private(set) var errors: [FieldError] = []

    private static let types: [String] = [
        "array", "boolean", "integer", "number", "object", "string",
    ]
    private static let unsupported: [String] = [
        "$ref", "id", "patternProperties", "dependencies", "definitions", "additionalItems",
    ]

    mutating func check(root: SchemaNode, at path: String) {
        if !root.type.isEmpty, root.type != "object" {
            errors.append(
                .invalid("\(path).type", .string(root.type), "must be object at the root"))
        }
        if root.json["nullable"] == true {
            errors.append(.forbidden("\(path).nullable", "nullable cannot be true at the root"))
        }
        let metadata: [String] = root.property("metadata")?.properties.map(\.name) ?? []
        if metadata.contains(where: { $0 != "name" && $0 != "generateName" }) {
            let detail: String =
                "must not specify anything other than name and generateName, but metadata is "
                + "implicitly specified"
            errors.append(.forbidden("\(path).properties[metadata]", detail))
        }
        structure(root, at: path, role: "at the root")
        if errors.isEmpty { defaultsAndRules(root, at: path, uncorrelatedIn: nil) }
        if errors.isEmpty { errors = RuleCosts.errors(of: root, at: path) }
    }

    private static func children(
        of node: SchemaNode, at path: String
    ) -> [(node: SchemaNode, path: String)] {
        var all: [(node: SchemaNode, path: String)] = node.properties.map {
            ($0.node, "\(path).properties[\($0.name)]")
        }
        if let items = node.items { all.append((items, "\(path).items")) }
        if let values = node.values { all.append((values, "\(path).additionalProperties")) }
        return all
    }

    private static func branches(
        of node: SchemaNode, at path: String
    ) -> [(node: SchemaNode, path: String)] {
        var all: [(node: SchemaNode, path: String)] = node.not.map { [($0, "\(path).not")] } ?? []
        for (keyword, list) in [
            ("allOf", node.allOf), ("anyOf", node.anyOf), ("oneOf", node.oneOf),
        ] {
            all += list.enumerated().map { ($1, "\(path).\(keyword)[\($0)]") }
        }
        return all
    }

    private mutating func keywords(_ node: SchemaNode, at path: String) {
        for keyword in Self.unsupported where node.json[keyword] != nil {
            errors.append(.forbidden("\(path).\(keyword)", "\(keyword) is not supported"))
        }
        if node.json["uniqueItems"] == true {
            let detail: String =
                "uniqueItems cannot be set to true since the runtime complexity becomes quadratic"
            errors.append(.forbidden("\(path).uniqueItems", detail))
        }
        if node.json["items"].arrayValue != nil {
            errors.append(
                .forbidden("\(path).items", "items must be a schema object and not an array"))
        }
        guard node.pattern == nil, let pattern = node.json["pattern"].stringValue else { return }
        do {
            _ = try RegularExpression(pattern)
        } catch {
            let detail: String = "must be a valid regular expression, but isn't: \(error)"
            errors.append(.invalid("\(path).pattern", .string(pattern), detail))
        }
    }

    private mutating func structure(_ node: SchemaNode, at path: String, role: String) {
        keywords(node, at: path)
        let preserves: JSON? = node.json["x-kubernetes-preserve-unknown-fields"]
        if preserves == false {
            let place: String = "\(path).x-kubernetes-preserve-unknown-fields"
            errors.append(.invalid(place, false, "must be true or undefined"))
        }
        if node.type.isEmpty, !node.isIntOrString, preserves != true {
            errors.append(.required("\(path).type", "must not be empty \(role)"))
        } else if !node.type.isEmpty, !Self.types.contains(node.type) {
            errors.append(.notSupported("\(path).type", .string(node.type), Self.types))
        }
        if node.type == "array", node.json["items"] == nil {
            errors.append(.required("\(path).items", "must be specified"))
        }
        if let values = node.json["additionalProperties"], values != true, !node.properties.isEmpty
        {
            let detail: String = "additionalProperties and properties are mutual exclusive"
            errors.append(.forbidden("\(path).additionalProperties", detail))
        }
        if node.json["x-kubernetes-embedded-resource"] == true {
            requireType("object", node, at: path, "x-kubernetes-embedded-resource is true")
            if preserves != true, node.properties.isEmpty {
                let detail: String =
                    "must not be empty if x-kubernetes-embedded-resource is true without "
                    + "x-kubernetes-preserve-unknown-fields"
                errors.append(.required("\(path).properties", detail))
            }
        }
        if node.isResource { resource(node, at: path) }
        for keyword in ["x-kubernetes-embedded-resource", "x-kubernetes-preserve-unknown-fields"]
        where node.isIntOrString && node.json[keyword] == true {
            errors.append(
                .invalid(
                    "\(path).\(keyword)", true,
                    "must be false if x-kubernetes-int-or-string is true"))
        }
        mergeKeywords(node, at: path)
        for branch in Self.branches(of: node, at: path) {
            alternative(branch.node, at: branch.path, exempt: Self.typedBranches(of: node))
        }
        for child in Self.children(of: node, at: path) {
            let things: String = child.node === node.items ? "array items" : "object fields"
            structure(child.node, at: child.path, role: "for specified \(things)")
        }
    }

    /// The root, or an embedded object.
    private mutating func resource(_ node: SchemaNode, at path: String) {
        if node.json["additionalProperties"] != nil {
            let place: String =
                node.json["x-kubernetes-embedded-resource"] == true
                ? "if x-kubernetes-embedded-resource is set" : "at the root"
            errors.append(.forbidden("\(path).additionalProperties", "must not be used \(place)"))
        }
        for (name, type) in [("apiVersion", "string"), ("kind", "string"), ("metadata", "object")] {
            guard let given = node.property(name)?.type, given != type else { continue }
            errors.append(
                .invalid("\(path).properties[\(name)].type", .string(given), "must be \(type)"))
        }
    }

    /// The only branches that may have a type: `anyOf: [integer, string]`, by itself or first in `allOf`.
    private static func typedBranches(of node: SchemaNode) -> [SchemaNode] {
        let both: JSON = [["type": "integer"], ["type": "string"]]
        return ([node] + node.allOf.prefix(1)).filter { $0.json["anyOf"] == both }.flatMap(\.anyOf)
    }

    private mutating func requireType(
        _ type: String, _ node: SchemaNode, at path: String, _ condition: String
    ) {
        guard node.type != type else { return }
        let detail: String = "must be \(type) if \(condition)"
        errors.append(
            node.type.isEmpty
                ? .required("\(path).type", detail)
                : .invalid("\(path).type", .string(node.type), detail))
    }

    private mutating func mergeKeywords(_ node: SchemaNode, at path: String) {
        for (keyword, type, allowed) in [
            ("x-kubernetes-map-type", "object", ["atomic", "granular"]),
            ("x-kubernetes-list-type", "array", ["atomic", "set", "map"]),
        ] {
            guard let given = node.json[keyword].stringValue else { continue }
            requireType(type, node, at: path, "\(keyword) is specified")
            if !allowed.contains(given) {
                errors.append(.notSupported("\(path).\(keyword)", .string(given), allowed))
            }
        }
        guard let items = node.items else { return }
        let mapType: JSON = items.json["x-kubernetes-map-type"] ?? .null
        if node.listType == "set", items.type == "object", mapType != "atomic" {
            let detail: String = "must be atomic as item of a list with x-kubernetes-list-type=set"
            errors.append(.invalid("\(path).items.x-kubernetes-map-type", mapType, detail))
        }
        guard node.listType == "map" else { return }
        let place: String = "\(path).x-kubernetes-list-map-keys"
        if node.listKeys.isEmpty {
            errors.append(.required(place, "must not be empty if x-kubernetes-list-type is map"))
        }
        for key in node.listKeys {
            guard let property = items.property(key) else {
                let keys: JSON = .array(node.listKeys.map(JSON.string))
                errors.append(.invalid(place, keys, "entries must all be names of item properties"))
                continue
            }
            let isRequired: Bool = items.json["required"].arrayValue?.contains(.string(key)) == true
            if !isRequired, property.json["default"] == nil {
                let detail: String =
                    "this property is in x-kubernetes-list-map-keys, so it must have a default or "
                    + "be a required property"
                errors.append(.required("\(path).items.properties[\(key)].default", detail))
            }
        }
    }

    /// Inside allOf, anyOf, oneOf and not, a schema may restrict values but not describe them.
    private mutating func alternative(_ node: SchemaNode, at path: String, exempt: [SchemaNode]) {
        if exempt.contains(where: { $0 === node }) { return }
        keywords(node, at: path)
        for member in node.json.objectValue?.members ?? [] {
            let wanted: String? =
                switch member.name {
                case "type", "description", "title", "x-kubernetes-validations": "empty"
                case "default", "additionalProperties": "undefined"
                case "nullable", "x-kubernetes-preserve-unknown-fields",
                    "x-kubernetes-embedded-resource",
                    "x-kubernetes-int-or-string":
                    "false"
                default: member.name.hasPrefix("x-kubernetes-") ? "undefined" : nil
                }
            guard let wanted, member.name == "default" || ![false, "", []].contains(member.value)
            else {
                continue
            }
            errors.append(
                .forbidden("\(path).\(member.name)", "must be \(wanted) to be structural"))
        }
        for inner in Self.branches(of: node, at: path) {
            alternative(inner.node, at: inner.path, exempt: exempt)
        }
        for inner in Self.children(of: node, at: path) {
            alternative(inner.node, at: inner.path, exempt: [])
        }
    }

    /// - Parameter uncorrelatedIn: the outermost list around it whose items have no keys.
    private mutating func defaultsAndRules(
        _ node: SchemaNode, at path: String, uncorrelatedIn: String?
    ) {
        let before: Int = errors.count
        if node.celType == nil, !node.rules.isEmpty {
            errors.append(
                .forbidden("\(path).x-kubernetes-validations", "rules need a schema with a type"))
        }
        for (index, rule) in node.rules.enumerated() {
            let place: String = "\(path).x-kubernetes-validations[\(index)]"
            fields(of: rule, node, at: place)
            if !rule.text("rule").isEmpty { programs(of: rule, at: place, uncorrelatedIn) }
        }
        for child in Self.children(of: node, at: path) {
            let isKeyless: Bool = child.node === node.items && node.listType != "map"
            defaultsAndRules(
                child.node, at: child.path,
                uncorrelatedIn: uncorrelatedIn ?? (isKeyless ? path : nil))
        }
        guard errors.count == before, let value = node.json["default"] else { return }
        if Self.hasUnknownFields(value, node) {
            errors.append(.invalid("\(path).default", value, "must not have unknown fields"))
        }
        let complete: JSON = Self.defaulted(value, node)
        for var error in CustomSchema.validate(complete, node, old: nil, host: HostFunctions())
            .errors
        {
            error.path = error.path == "<nil>" ? "\(path).default" : "\(path).default.\(error.path)"
            errors.append(error)
        }
    }

    private static func defaulted(_ value: JSON, _ node: SchemaNode) -> JSON {
        if let items = node.items, let list = value.arrayValue {
            return .array(list.map { defaulted($0, items) })
        }
        guard case .object(var object) = value else { return value }
        for (name, inner) in node.properties {
            object[name] = (object[name] ?? inner.json["default"]).map { defaulted($0, inner) }
        }
        return .object(object)
    }

    private static func hasUnknownFields(_ value: JSON, _ node: SchemaNode) -> Bool {
        if node.isResource || node.json["x-kubernetes-preserve-unknown-fields"] == true
            || node.json["additionalProperties"] == true
        {
            return false
        }
        if let items = node.items, let list = value.arrayValue {
            return list.contains { hasUnknownFields($0, items) }
        }
        return (value.objectValue?.members ?? []).contains { member in
            (node.property(member.name) ?? node.values).map { hasUnknownFields(member.value, $0) }
                ?? true
        }
    }

    private mutating func fields(of rule: ValidationRule, _ node: SchemaNode, at path: String) {
        if rule.text("rule").isEmpty {
            errors.append(.required("\(path).rule", "rule is not specified"))
        } else if rule.text("message").contains(where: \.isNewline) {
            errors.append(
                .invalid(
                    "\(path).message", rule.json["message"] ?? "", "must not contain line breaks"))
        }
        let reasons: [String] = ["Duplicate", "Forbidden", "Invalid", "Required"].map {
            "FieldValue" + $0
        }
        if let reason = rule.json["reason"].stringValue, !reasons.contains(reason) {
            errors.append(.notSupported("\(path).reason", .string(reason), reasons))
        }
        let fieldPath: String = rule.text("fieldPath")
        if !fieldPath.isEmpty, node.resolve(fieldPath: fieldPath, from: .root("")) == nil {
            errors.append(.invalid("\(path).fieldPath", .string(fieldPath), "must be a valid path"))
        }
    }

    private mutating func programs(of rule: ValidationRule, at path: String, _ list: String?) {
        func fail(_ field: String, _ detail: String) {
            errors.append(
                FieldError(
                    .invalid, "\(path).\(field)", "Invalid value: \(rule.printed): \(detail)"))
        }
        switch rule.program {
        case .failure(let error): return fail("rule", "compilation failed: \(error)")
        case .success(let program) where program.resultType != .bool:
            return fail("rule", "cel expression must evaluate to a bool")
        case .success: break
        }
        switch rule.messageProgram {
        case .failure(let error)?:
            fail("messageExpression", "messageExpression compilation failed: \(error)")
        case .success(let program)? where program.resultType != .string:
            fail("messageExpression", "messageExpression must evaluate to a string")
        default: break
        }
        if rule.isTransition, let list {
            let detail: String =
                "oldSelf cannot be used on the uncorrelatable portion of the schema within \(list)"
            errors.append(.invalid("\(path).rule", rule.json["rule"] ?? "", detail))
        } else if !rule.isTransition, rule.hasOptionalOldSelf {
            let detail: String = "may not be set if oldSelf is not used in rule"
            errors.append(.invalid("\(path).optionalOldSelf", true, detail))
        }
    }
}
