internal import CEL
internal import ResourceModel

/// Refuses the rules of a schema that could cost too much on the largest object it allows, with
/// Kubernetes' budgets and messages.
struct RuleCosts {
    private static let expressionMax: Double = 10_000_000
    private static let schemaMax: Double = 100_000_000

    private var errors: [FieldError] = []
    private var costs: [(path: String, cost: Double)] = []

    static func errors(of root: SchemaNode, at path: String) -> [FieldError] {
        var walk: RuleCosts = RuleCosts()
        walk.visit(root, at: path, count: 1)
        let total: Double = walk.costs.reduce(0) { $0 + $1.cost }
        guard total > schemaMax else { return walk.errors }
        let dearest: [(path: String, cost: Double)] = walk.costs.filter {
            $0.cost >= schemaMax / 100
        }
        .sorted { $0.cost > $1.cost }
        let blame: String =
            "contributed to estimated rule cost total exceeding cost limit for entire "
            + "OpenAPIv3 schema"
        let what: String =
            "x-kubernetes-validations estimated rule cost total for entire OpenAPIv3 schema"
        for rule in dearest.prefix(4) { walk.errors.append(.forbidden(rule.path, blame)) }
        walk.errors.append(.forbidden(path, message(what, factor: total / schemaMax)))
        return walk.errors
    }

    /// - Parameter count: how often the node can occur in an object; nil if unbounded.
    private mutating func visit(_ node: SchemaNode, at path: String, count: Double?) {
        guard node.hasRules else { return }
        let times: Double = count ?? (SchemaNode.requestBytes / (node.bytesMin + 1)).rounded(.down)
        let variables: [String: ValueBounds] = ["self": node.bounds, "oldSelf": node.bounds]
        for (index, rule) in node.rules.enumerated() {
            let place: String = "\(path).x-kubernetes-validations[\(index)]"
            if case .success(let program) = rule.program {
                add(program.estimatedCost(variables) * times, of: "rule", at: place)
            }
            if case .success(let program)? = rule.messageProgram {
                add(program.estimatedCost(variables), of: "messageExpression", at: place)
            }
        }
        func multiplied(by keyword: String) -> Double? {
            node.limit(keyword).flatMap { limit in count.map { $0 * limit } }
        }
        for (name, inner) in node.properties {
            visit(inner, at: "\(path).properties[\(name)]", count: count)
        }
        if let items = node.items {
            visit(items, at: "\(path).items", count: multiplied(by: "maxItems"))
        }
        if let values = node.values {
            visit(
                values, at: "\(path).additionalProperties", count: multiplied(by: "maxProperties"))
        }
    }

    private mutating func add(_ cost: Double, of field: String, at path: String) {
        costs.append(("\(path).\(field)", cost))
        guard cost > Self.expressionMax else { return }
        let text: String = Self.message(
            "estimated \(field) cost", factor: cost / Self.expressionMax)
        errors.append(.forbidden("\(path).\(field)", text))
    }

    private static func message(_ what: String, factor: Double) -> String {
        var times: String = "more than 100x"
        if factor <= 100 {
            let scale: Int = factor < 1.5 ? 1_000_000 : 10
            let scaled: Int = Int((factor * Double(scale)).rounded())
            times = "\(scaled / scale).\(String(scale + scaled % scale).dropFirst())x"
        }
        return "\(what) exceeds budget by factor of \(times) (try simplifying the rule, or adding "
            + "maxItems, maxProperties, and maxLength where arrays, maps, and strings are declared)"
    }
}

extension SchemaNode {
    /// Without a limit in the schema, a value is as large as fits into a request.
    fileprivate static let requestBytes: Double = 3 * 1_024 * 1_024

    fileprivate func limit(_ keyword: String) -> Double? {
        json[keyword].integerValue.map { Double(max(0, $0)) }
    }

    fileprivate var bounds: ValueBounds {
        let room: Double = Self.requestBytes - 2
        if isIntOrString {
            return ValueBounds(.dynamic, size: limit("maxLength").map { $0 * 4 } ?? room)
        }
        if let items {
            let size: Double = limit("maxItems") ?? (room / (items.bytesMin + 1)).rounded(.down)
            return ValueBounds(.list, size: size) { _ in items.bounds }
        }
        if let values {
            let size: Double =
                limit("maxProperties") ?? (room / (values.bytesMin + 6)).rounded(.down)
            return ValueBounds(.map, size: size) { _ in values.bounds }
        }
        switch celType {
        case .bytes?: return ValueBounds(.text, size: limit("maxLength") ?? room)
        case .string?:
            let longest: Int? = json["enum"].arrayValue?.map { $0.stringValue?.utf8.count ?? 0 }
                .max()
            // A character has up to four bytes.
            let size: Double? = limit("maxLength").map { $0 * 4 } ?? longest.map { Double($0) }
            return ValueBounds(.text, size: size ?? room)
        case .object?: return ValueBounds(.object, size: 0) { self.bounds(ofField: $0 ?? "") }
        // Kubernetes gives numbers no size, so comparing them is free.
        default: return ValueBounds(.scalar, size: 0)
        }
    }

    private func bounds(ofField name: String) -> ValueBounds {
        let declared: SchemaNode? =
            property(name)
            ?? properties.first { FieldName.spellings(of: $0.name).contains(name) }?.node
        if let declared, !(isResource && name == "metadata" && declared.properties.isEmpty) {
            return declared.bounds
        }
        // What every resource has without declaring it.
        let text: ValueBounds = ValueBounds(.text, size: Self.requestBytes - 2)
        return name == "metadata" ? ValueBounds(.object, size: 0) { _ in text } : text
    }

    /// The length of its shortest value as JSON.
    fileprivate var bytesMin: Double {
        switch type {
        case "boolean": return 4
        case "array": return 2
        case "string":
            let lengths: [String: Double] = ["duration": 3, "date": 12, "date-time": 21]
            return lengths[json["format"].stringValue ?? ""] ?? 2
        case "object":
            return (json["required"].arrayValue ?? []).reduce(2) { sum, name in
                guard let name = name.stringValue, let field = property(name),
                    field.json["default"] == nil
                else { return sum }
                return sum + Double(name.utf8.count) + field.bytesMin + 4
            }
        default: return 1
        }
    }
}
