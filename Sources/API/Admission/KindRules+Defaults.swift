package import ResourceModel

extension KindRules {
    /// Sets the schema's defaults where fields are absent. Objects that are absent are not made.
    package func setDefaults(_ object: inout JSON) {
        setDefaults(&object, .object(schema))
    }

    /// Whether there are any; what a schema only names is not looked at.
    package var hasDefaults: Bool { Self.containsDefault(.object(schema)) }

    private static func containsDefault(_ schema: Schema) -> Bool {
        switch schema {
        case .object(let object):
            object.fields.contains { $0.defaultValue != nil || containsDefault($0.schema) }
        case .array(let list): containsDefault(list.items)
        case .map(let map): containsDefault(map.values)
        default: false
        }
    }

    private func setDefaults(_ value: inout JSON, _ schema: Schema) {
        switch table.resolve(schema) {
        case .object(let object):
            guard case .object = value else { return }
            value.withMembers { members in
                for field in object.fields {
                    if let defaultValue = field.defaultValue, !members.contains(field.name) {
                        members[field.name] = defaultValue
                    }
                }
                members.transformValues { name, member in
                    if let field = object.field(name) { setDefaults(&member, field.schema) }
                }
            }
        case .array(let list):
            value.withItems { items in
                for index in items.indices { setDefaults(&items[index], list.items) }
            }
        case .map(let map):
            value.withMembers { members in
                members.transformValues { _, member in setDefaults(&member, map.values) }
            }
        default: break
        }
    }
}
