internal import Admission
internal import CustomResources
internal import Kinds
internal import Patching
internal import Planning
internal import ResourceModel

/// A kind with the server's own schema, defaults and checks.
struct ServedKind: Sendable {
    static let builtIn: [ServedKind] =
        BuiltInKinds.all.map { ServedKind($0) }
        + ReleasedNames.resources.sorted { $0.value < $1.value }.map { kind, plural in
            ServedKind(
                kind, plural: plural, isNamespaced: true, hasStatus: true,
                schema: ["type": "object", "x-kubernetes-preserve-unknown-fields": true])
        }

    private let definition: KindDefinition
    private let rules: KindRules
    private var custom: CustomSchema?

    var kind: GroupVersionKind { definition.groupVersionKind }
    var plural: String { definition.resource }
    var isNamespaced: Bool { definition.isNamespaced }
    var hasStatus: Bool { definition.hasStatus }
    var shape: ObjectShape { ObjectShape(definition.schema, table: BuiltInKinds.schemaTable) }
    var resource: GroupName { GroupName(plural, group: kind.group) }

    var discovery: JSON {
        ["name": .string(plural), "kind": .string(kind.kind), "namespaced": .bool(isNamespaced)]
    }

    private init(_ definition: KindDefinition, _ wording: KindRules.Wording = .builtIn) {
        self.definition = definition
        rules = KindRules(
            definition.groupVersionKind, definition.schema, wording, table: BuiltInKinds.schemaTable
        )
    }

    private init(
        _ kind: GroupVersionKind, plural: String, isNamespaced: Bool, hasStatus: Bool, schema: JSON
    ) {
        let metadata: Schema =
            KindDefinition.configMap.schema.field("metadata")?.schema
            ?? .any(preservesUnknown: true)
        self.init(
            KindDefinition(
                group: kind.group, version: kind.version, kind: kind.kind, resource: plural,
                isNamespaced: isNamespaced,
                hasStatus: hasStatus, schema: StructuralSchema.root(schema, at: "", metadata).0,
                columns: []), .custom)
        custom = CustomSchema(schema)
    }

    static func defined(by definition: JSON) -> [ServedKind] {
        let spec: JSON? = definition["spec"]
        return (spec["versions"].arrayValue ?? []).map { version in
            let kind: GroupVersionKind = GroupVersionKind(
                group: spec["group"].stringValue ?? "", version: version["name"].stringValue ?? "",
                kind: spec["names"]["kind"].stringValue ?? "")
            return ServedKind(
                kind, plural: spec["names"]["plural"].stringValue ?? "",
                isNamespaced: spec["scope"] == "Namespaced",
                hasStatus: version["subresources"]["status"] != nil,
                schema: version["schema"]["openAPIV3Schema"] ?? .emptyObject)
        }
    }

    /// Without unknown fields, and with defaults.
    func defaulted(_ given: JSON) throws(APIFailure) -> JSON {
        var object: JSON = try rules.decode(given, .ignore).object
        if !definition.traits.strategyCoversSchema { rules.setDefaults(&object) }
        definition.strategy.setDefaults(&object)
        return object
    }

    /// The object with what its kind sets at a write, if it is valid.
    func admitted(_ given: JSON, old: JSON?, isStatus: Bool) throws(APIFailure) -> JSON {
        var object: JSON = given
        if let old {
            if !isStatus { definition.strategy.prepareForUpdate(&object, old) }
        } else {
            definition.strategy.prepareForCreate(&object)
        }
        let errors: [FieldError] =
            MetadataRules(definition).validate(object["metadata"] ?? .emptyObject)
            + (custom?.validate(object, old: old).errors
                ?? definition.strategy.validate(object, old))
        guard errors.isEmpty else { throw .invalid(kind.groupKind, Resource(object).name, errors) }
        return object
    }
}
