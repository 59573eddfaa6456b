internal import CEL
internal import RegularExpressions
internal import ResourceModel

/// One level of a structural schema, with its pattern and rules compiled.
final class SchemaNode: Sendable {
    let json: JSON
    /// Empty if the schema names none.
    let type: String
    let properties: [(name: String, node: SchemaNode)]
    let items: SchemaNode?
    /// `additionalProperties`.
    let values: SchemaNode?
    let allOf: [SchemaNode]
    let anyOf: [SchemaNode]
    let oneOf: [SchemaNode]
    let not: SchemaNode?
    let pattern: RegularExpression?
    /// The root, or `x-kubernetes-embedded-resource`.
    let isResource: Bool
    let rules: [ValidationRule]
    /// Whether this level or one below it has rules.
    let hasRules: Bool
    /// Nil where no rule can see the value.
    let celType: CELType?
    private let positions: [ExactText: Int]

    /// - Parameter typeName: the name of its object type, if a rule further up can see it.
    init(_ json: JSON, isRoot: Bool = false, typeName: String? = nil) {
        let given: [JSON] = json["x-kubernetes-validations"].arrayValue ?? []
        let name: String? = typeName ?? (given.isEmpty ? nil : "selfType")
        func child(_ schema: JSON?, _ step: String) -> SchemaNode? {
            guard let schema, case .object = schema else { return nil }
            return SchemaNode(schema, typeName: name.map { "\($0).\(step)" })
        }
        func branches(_ keyword: String) -> [SchemaNode] {
            (json[keyword].arrayValue ?? []).map { SchemaNode($0) }
        }
        self.json = json
        type = json["type"].stringValue ?? ""
        isResource = isRoot || json["x-kubernetes-embedded-resource"] == true
        let members: [(name: String, node: SchemaNode)] =
            (json["properties"].objectValue?.members ?? []).compactMap { member in
                child(member.value, member.name).map { (member.name, $0) }
            }
        properties = members
        positions = Dictionary(zip(members.map(\.name.exact), 0...)) { first, _ in first }
        items = child(json["items"], "@idx")
        values = child(json["additionalProperties"], "@elem")
        allOf = branches("allOf")
        anyOf = branches("anyOf")
        oneOf = branches("oneOf")
        not = json["not"].map { SchemaNode($0) }
        // SchemaChecks refuses a CRD whose pattern does not compile.
        pattern = json["pattern"].stringValue.flatMap { try? RegularExpression($0) }
        let below: (items: SchemaNode?, values: SchemaNode?) = (items, values)
        let isWhole: Bool = isResource
        let visible: CELType? = name.flatMap {
            Self.celType(json, named: $0, members, below.items, below.values, isResource: isWhole)
        }
        celType = visible
        rules = given.map { ValidationRule($0, selfType: visible ?? .dyn) }
        hasRules =
            !given.isEmpty || members.contains { $0.node.hasRules }
            || below.items?.hasRules == true || below.values?.hasRules == true
    }

    func property(_ name: String) -> SchemaNode? {
        positions[name.exact].map { properties[$0].node }
    }

    var isIntOrString: Bool { json["x-kubernetes-int-or-string"] == true }
    var listType: String? { json["x-kubernetes-list-type"].stringValue }

    var listKeys: [String] {
        guard listType == "map" else { return [] }
        return (json["x-kubernetes-list-map-keys"].arrayValue ?? []).compactMap(\.stringValue)
    }

    /// The fields that identify an item of a list of type map.
    func key(of item: JSON) -> JSON {
        var key: JSON = .emptyObject
        for name in listKeys { key[name] = item[name] }
        return key
    }

    /// For each item, the one that it replaces. Only lists of type map can tell.
    func predecessors(of items: [JSON], in old: JSON?) -> [JSON?] {
        guard listType == "map", let before = old.arrayValue else { return items.map { _ in nil } }
        let known: [[UInt8]: JSON] = Dictionary(before.map { (key(of: $0).encoded, $0) }) {
            first, _ in first
        }
        return items.map { known[key(of: $0).encoded] }
    }
}

/// Where a value is. It becomes text only when there is an error to report.
indirect enum ValuePath: CustomStringConvertible {
    case root(String)
    case field(ValuePath, String)
    case key(ValuePath, String)
    case index(ValuePath, Int)

    var description: String {
        switch self {
        case .root(let text): return text
        case .key(let parent, let name): return "\(parent)[\(name)]"
        case .index(let parent, let index): return "\(parent)[\(index)]"
        case .field(let parent, let name):
            let prefix: String = parent.description
            return prefix.isEmpty ? name : "\(prefix).\(name)"
        }
    }

    /// As the field of an error: Kubernetes calls the root `<nil>`.
    var field: String { description.isEmpty ? "<nil>" : description }
}
