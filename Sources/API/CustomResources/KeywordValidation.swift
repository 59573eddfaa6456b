internal import Admission
internal import RegularExpressions
internal import ResourceModel

/// One walk through a value that applies the OpenAPI keywords of its schema.
struct KeywordValidation {
    private(set) var errors: [FieldError] = []
    /// How many values were checked. Of several failed alternatives, the one that got furthest is
    /// reported.
    private var visited: Int = 0

    /// A value that equals `old` is not checked: the schema may be newer than it (ratcheting).
    mutating func check(_ value: JSON, _ node: SchemaNode, _ path: ValuePath, old: JSON? = nil) {
        guard errors.count < CustomSchema.errorsMax, value != old else { return }
        if let items = value.arrayValue, node.listType == "map",
            items.count == old.arrayValue?.count,
            node.predecessors(of: items, in: old) == items,
            Set(items.map { node.key(of: $0).encoded }).count == items.count
        {
            // The order of such a list is no change.
            return
        }
        visited += 1
        type(value, node, path)
        if !value.isNull { alternatives(value, node, path) }
        switch value {
        case .string(let text): string(text, node, path)
        case .integer, .number: number(value, node, path)
        case .array(let items): array(items, node, path, old: old)
        default: break
        }
        if let allowed = node.json["enum"].arrayValue, !allowed.isEmpty,
            value.isNull || !allowed.contains(where: { $0 == value || Self.order(value, $0) == 0 })
        {
            errors.append(
                .notSupported(path.field, value, allowed.map { $0.stringValue ?? $0.encodedText }))
        }
        if case .object(let members) = value { object(members, node, path, old: old) }
    }

    private mutating func invalid(_ path: ValuePath, _ value: JSON, _ detail: String) {
        errors.append(.invalid(path.field, value, "\(path) in body \(detail)"))
    }

    private mutating func wrongType(_ path: ValuePath, wanted: String, found: String) {
        let detail: String = "\(path) in body must be of type \(wanted): \(GoText.quoted(found))"
        errors.append(.typeInvalid(path.field, .string(found), detail))
    }

    private mutating func type(_ value: JSON, _ node: SchemaNode, _ path: ValuePath) {
        let wanted: String = node.isIntOrString ? "integer,string" : node.type
        let found: String =
            switch value {
            case .null: "null"
            case .bool: "boolean"
            case .integer: "integer"
            case .number(let number): Int64(exactly: number) == nil ? "number" : "integer"
            case .string: "string"
            case .array: "array"
            case .object: "object"
            }
        switch (wanted, found) {
        case ("", _), (found, _), ("number", "integer"), ("integer,string", "integer"),
            ("integer,string", "string"):
            break
        case (_, "null") where node.json["nullable"] == true: break
        default: wrongType(path, wanted: wanted, found: found)
        }
    }

    private mutating func alternatives(_ value: JSON, _ node: SchemaNode, _ path: ValuePath) {
        func results(_ branches: [SchemaNode]) -> [KeywordValidation] {
            branches.map { branch in
                var result: KeywordValidation = KeywordValidation()
                result.check(value, branch, path)
                return result
            }
        }
        func fail(_ detail: String, _ causes: [FieldError]) {
            errors.append(.invalid("<nil>", "", "\(GoText.quoted(path.description)) \(detail)"))
            errors += causes
        }
        func closest(_ failed: [KeywordValidation]) -> [FieldError] {
            failed.min { $0.visited > $1.visited }?.errors ?? []
        }
        if !node.anyOf.isEmpty {
            let tried: [KeywordValidation] = results(node.anyOf)
            if !tried.contains(where: \.errors.isEmpty) {
                fail("must validate at least one schema (anyOf)", closest(tried))
            }
        }
        if !node.oneOf.isEmpty {
            let tried: [KeywordValidation] = results(node.oneOf)
            let valid: Int = tried.count(where: \.errors.isEmpty)
            let detail: String = "must validate one and only one schema (oneOf). Found"
            if valid == 0 { fail("\(detail) none valid", closest(tried)) }
            if valid > 1 { fail("\(detail) \(valid) valid alternatives", []) }
        }
        let all: [KeywordValidation] = results(node.allOf)
        if !all.allSatisfy(\.errors.isEmpty) {
            let none: String = all.contains(where: \.errors.isEmpty) ? "" : ". None validated"
            fail("must validate all the schemas (allOf)\(none)", all.flatMap(\.errors))
        }
        if let not = node.not, results([not])[0].errors.isEmpty {
            fail("must not validate the schema (not)", [])
        }
    }

    private mutating func string(_ text: String, _ node: SchemaNode, _ path: ValuePath) {
        if let most = node.json["maxLength"].integerValue, text.unicodeScalars.count > most {
            errors.append(.tooLong(path.field, bytesMax: Int(most)))
        } else if let least = node.json["minLength"].integerValue, text.unicodeScalars.count < least
        {
            invalid(path, .string(text), "should be at least \(least) chars long")
        } else if let pattern = node.pattern, !pattern.matches(text) {
            invalid(path, .string(text), "should match '\(pattern.pattern)'")
        }
        if let format = node.json["format"].stringValue, !StringFormat.allows(text, format) {
            wrongType(path, wanted: format, found: text)
        }
    }

    /// Exact for two integers; nil unless both are numbers.
    private static func order(_ left: JSON, _ right: JSON) -> Int? {
        if case .integer(let first) = left, case .integer(let second) = right {
            return first < second ? -1 : first > second ? 1 : 0
        }
        guard let first = left.numberValue, let second = right.numberValue else { return nil }
        return first < second ? -1 : first > second ? 1 : 0
    }

    private mutating func number(_ value: JSON, _ node: SchemaNode, _ path: ValuePath) {
        if let factor = node.json["multipleOf"], !Self.isMultiple(value, of: factor) {
            invalid(path, value, "should be a multiple of \(factor.encodedText)")
        }
        for (keyword, flag, outside, words) in [
            ("minimum", "exclusiveMinimum", -1, "greater"),
            ("maximum", "exclusiveMaximum", 1, "less"),
        ] {
            guard let bound = node.json[keyword], let order = Self.order(value, bound) else {
                continue
            }
            let isExclusive: Bool = node.json[flag] == true
            guard order == outside || (order == 0 && isExclusive) else { continue }
            let relation: String = isExclusive ? "than" : "than or equal to"
            invalid(path, value, "should be \(words) \(relation) \(bound.encodedText)")
        }
    }

    private static func isMultiple(_ value: JSON, of factor: JSON) -> Bool {
        if case .integer(let number) = value, case .integer(let divisor) = factor {
            return divisor > 0 && number.isMultiple(of: divisor)
        }
        guard let number = value.numberValue, let divisor = factor.numberValue, divisor > 0 else {
            return false
        }
        // 0.7 is a multiple of 0.1, although neither is exact in binary.
        let quotient: Double = number / divisor
        return abs(quotient - quotient.rounded()) <= 1e-9 * abs(quotient)
    }

    private mutating func count(
        _ count: Int, _ node: SchemaNode, _ path: ValuePath, of things: String, _ keyword: String
    ) {
        if let least = node.json["min" + keyword].integerValue, count < least {
            invalid(path, .integer(Int64(count)), "should have at least \(least) \(things)")
        }
        if let most = node.json["max" + keyword].integerValue, count > most {
            errors.append(.tooMany(path.field, count: count, countMax: Int(most)))
        }
    }

    private mutating func array(_ items: [JSON], _ node: SchemaNode, _ path: ValuePath, old: JSON?)
    {
        if let schema = node.items {
            for (index, before) in node.predecessors(of: items, in: old).enumerated() {
                check(items[index], schema, .index(path, index), old: before)
            }
        }
        count(items.count, node, path, of: "items", "Items")
        guard node.listType == "set" || node.listType == "map" else { return }
        var seen: [[UInt8]: Int] = [:]
        for (index, item) in items.enumerated() {
            let key: JSON = node.listType == "map" ? node.key(of: item) : item
            let bytes: [UInt8] = key.encoded
            seen[bytes, default: 0] += 1
            if seen[bytes] == 2 {
                errors.append(.duplicate(ValuePath.index(path, index).field, key))
            }
        }
    }

    private mutating func object(
        _ object: JSONObject, _ node: SchemaNode, _ path: ValuePath, old: JSON?
    ) {
        count(object.count, node, path, of: "properties", "Properties")
        for member in object.members {
            guard let inner = node.property(member.name) ?? node.values else { continue }
            check(member.value, inner, .field(path, member.name), old: old[member.name])
        }
        var required: [String] = (node.json["required"].arrayValue ?? []).compactMap(\.stringValue)
        if node.json["x-kubernetes-embedded-resource"] == true {
            required += ["apiVersion", "kind"]
            errors += EmbeddedObject.errors(of: .object(object), at: path.description)
        }
        for name in required where !object.contains(name) {
            errors.append(.required(ValuePath.field(path, name).field))
        }
    }
}
