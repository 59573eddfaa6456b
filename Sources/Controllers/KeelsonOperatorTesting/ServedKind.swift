internal import Kinds
internal import Patching
internal import Planning
internal import ResourceModel

struct ServedKind: Sendable {
    static let builtIn: [ServedKind] =
        BuiltInKinds.all.map { definition in
            ServedKind(
                kind: definition.groupVersionKind, plural: definition.resource,
                isNamespaced: definition.isNamespaced, hasStatus: definition.hasStatus,
                shape: { ObjectShape(definition.schema) })
        }
        + ReleasedNames.resources.sorted { $0.value < $1.value }.map { kind, plural in
            ServedKind(
                kind: kind, plural: plural, isNamespaced: true, hasStatus: true,
                shape: { customShape })
        }

    var kind: GroupVersionKind
    var plural: String
    var isNamespaced: Bool
    var hasStatus: Bool
    var shape: @Sendable () -> ObjectShape
    /// The OpenAPI schema of a custom resource, for its defaults.
    var schema: JSON?

    var resource: GroupName { GroupName(plural, group: kind.group) }

    var discovery: JSON {
        ["name": .string(plural), "kind": .string(kind.kind), "namespaced": .bool(isNamespaced)]
    }

    static func defined(by definition: JSON) -> [ServedKind] {
        let spec: JSON? = definition["spec"]
        return (spec["versions"].arrayValue ?? []).map { version in
            ServedKind(
                kind: GroupVersionKind(
                    group: spec["group"].stringValue ?? "",
                    version: version["name"].stringValue ?? "",
                    kind: spec["names"]["kind"].stringValue ?? ""),
                plural: spec["names"]["plural"].stringValue ?? "",
                isNamespaced: spec["scope"] == "Namespaced",
                hasStatus: version["subresources"]["status"] != nil, shape: { customShape },
                schema: version["schema"]["openAPIV3Schema"])
        }
    }

    /// Metadata as every kind has it; elsewhere objects are merged and lists are atomic.
    private static let customShape: ObjectShape = {
        var schema: ObjectSchema = KindDefinition.configMap.schema
        schema.fields.removeAll { $0.name != "metadata" }
        schema.preservesUnknown = true
        return ObjectShape(schema)
    }()

    static func setDefaults(_ value: inout JSON, _ schema: JSON?) {
        guard let schema else { return }
        value.withItems { items in
            for index in items.indices { setDefaults(&items[index], schema["items"]) }
        }
        value.withMembers { members in
            for property in schema["properties"].objectValue?.members ?? [] {
                guard var field = members[property.name] ?? property.value["default"] else {
                    continue
                }
                setDefaults(&field, property.value)
                members[property.name] = field
            }
        }
    }
}
