package import ResourceModel

/// What the schema says about the ownership of fields: which values are owned as a whole, and how
/// items of lists are told apart.
package struct ObjectShape: Sendable {
    let schema: Schema
    let table: SchemaTable

    /// The shape of a kind's objects.
    package init(_ schema: ObjectSchema, table: SchemaTable = SchemaTable()) {
        self.schema = .object(schema)
        self.table = table
    }

    /// How a value is owned.
    enum Node {
        /// As a whole.
        case leaf
        /// Field by field; members that `schema` does not list belong to the map kind.
        case members(ObjectSchema?, values: Schema)
        /// Item by item.
        case items(ListSchema)
    }

    /// How a value of a schema is owned.
    func node(_ value: JSON, _ schema: Schema) -> Node {
        switch (table.resolve(schema), value) {
        case (.object(let object), .object):
            object.isAtomic
                ? .leaf : .members(object, values: .any(preservesUnknown: true))
        case (.map(let map), .object):
            map.isAtomic ? .leaf : .members(nil, values: map.values)
        case (.any(preservesUnknown: true), .object):
            // Of what the schema does not know Kubernetes takes objects apart and leaves lists
            // whole.
            .members(nil, values: .any(preservesUnknown: true))
        case (.array(let list), .array): list.kind == .atomic ? .leaf : .items(list)
        default: .leaf
        }
    }

    /// The schema of a member, and whether it is a named field rather than an entry of a map.
    func member(
        _ name: String, _ object: ObjectSchema?, values: Schema
    ) -> (schema: Schema, isNamed: Bool) {
        if let object, let position = object.position(of: name) {
            return (object.fields[position].schema, true)
        }
        return (values, false)
    }

    /// What tells an item from the others; nil if it lacks all its keys. A key that is absent
    /// counts with its default.
    func element(of item: JSON, _ list: ListSchema) -> PathElement? {
        guard case .map(let keys) = list.kind else { return .value(item) }
        var members: [JSONObject.Member] = []
        for name in keys {
            if let value = item[name] {
                members.append(.init(name, value))
            } else if case .object(let schema) = table.resolve(list.items),
                // Charts render `imagePullSecrets: [{}]`. Its default is the zero, which is not stored.
                let value = schema.field(name)?.defaultValue
                    ?? (schema.name.hasSuffix(".LocalObjectReference") ? "" : nil)
            {
                members.append(.init(name, value))
            }
        }
        return members.isEmpty ? nil : .key(members)
    }

    /// The items by what tells them apart; of equal ones the first.
    func items(_ items: [JSON], _ list: ListSchema) -> [(element: PathElement, value: JSON)] {
        var seen: Set<PathElement> = []
        return items.compactMap { item in
            guard let element = element(of: item, list),
                items.count == 1 || seen.insert(element).inserted
            else { return nil }
            return (element, item)
        }
    }
}

extension ObjectShape {
    /// All fields of an object.
    package func fields(of object: JSON) -> FieldSet {
        fields(of: object, schema)
    }

    func fields(of value: JSON, _ schema: Schema) -> FieldSet {
        switch node(value, schema) {
        case .leaf: FieldSet()
        case .members(let object, let values):
            FieldSet(
                (value.objectValue?.members ?? []).map { member in
                    let (schema, isNamed) = self.member(member.name, object, values: values)
                    return FieldSet.Branch(
                        element: .field(member.name),
                        isMember: !isNamed || isOwnedWhole(member.value, schema),
                        below: fields(of: member.value, schema))
                })
        case .items(let list):
            FieldSet(
                items(value.arrayValue ?? [], list).map { element, item in
                    FieldSet.Branch(
                        element: element, isMember: true, below: fields(of: item, list.items))
                })
        }
    }

    /// Whether a value is one field: a scalar, an atomic list or map, an empty map.
    func isOwnedWhole(_ value: JSON, _ schema: Schema) -> Bool {
        switch value {
        case .object, .array: break
        default: return true
        }
        return switch node(value, schema) {
        case .leaf: true
        case .members: value.objectValue?.isEmpty ?? true
        case .items: false
        }
    }

    /// What a new object is compared with. Kubernetes starts from the Go type's zero value, whose
    /// structs, and fields without `omitempty`, are there already: their creator does not own them.
    func zero(like object: JSON) -> JSON {
        guard case .object(let root) = schema, !root.name.isEmpty else { return ["metadata": [:]] }
        return zero(like: object, root)
    }

    private func zero(like value: JSON, _ schema: ObjectSchema) -> JSON {
        var members: [JSONObject.Member] = []
        for member in value.objectValue?.members ?? [] {
            guard let position = schema.position(of: member.name),
                !schema.fields[position].keepsZero
            else { continue }
            switch (schema.fields[position].schema, member.value) {
            case (.object(let inner), .object):
                members.append(.init(member.name, zero(like: member.value, inner)))
            case (.array, _), (.map, _):
                if !schema.fields[position].dropsZero { members.append(.init(member.name, .null)) }
            case (_, .string("")), (_, .integer(0)), (_, .bool(false)), (_, .null):
                members.append(member)
            default: break
            }
        }
        return .object(JSONObject(uniqueMembers: members))
    }

    /// What is wrong with the first item of the applied lists that cannot be told from the others,
    /// with the path of its list.
    package func mistake(in object: JSON) -> (path: String, problem: String)? {
        mistake(in: object, schema)
    }

    private func mistake(in value: JSON, _ schema: Schema) -> (path: String, problem: String)? {
        switch node(value, schema) {
        case .leaf: return nil
        case .members(let object, let values):
            for member in value.objectValue?.members ?? [] {
                let schema = self.member(member.name, object, values: values).schema
                if let found = mistake(in: member.value, schema) {
                    return (".\(member.name)\(found.path)", found.problem)
                }
            }
        case .items(let list):
            var seen: Set<PathElement> = []
            for (index, item) in (value.arrayValue ?? []).enumerated() {
                guard let element = element(of: item, list) else {
                    return ("", "element \(index): \(Self.keyless(list))")
                }
                if !seen.insert(element).inserted {
                    return ("", "duplicate entries for key \(element)")
                }
                if let found = mistake(in: item, list.items) {
                    return ("\(element)\(found.path)", found.problem)
                }
            }
        }
        return nil
    }

    /// The paths of the lists and objects that a merge would replace whole.
    package func atomicFields(in object: JSON) -> [String] { atomicFields(in: object, schema) }

    private func atomicFields(in value: JSON, _ schema: Schema) -> [String] {
        switch node(value, schema) {
        case .leaf: value.arrayValue != nil || value.objectValue != nil ? [""] : []
        case .members(let object, _):
            (value.objectValue?.members ?? []).flatMap { member -> [String] in
                guard let field = object?.field(member.name) else { return [] }
                return atomicFields(in: member.value, field.schema).map { ".\(member.name)\($0)" }
            }
        case .items(let list):
            (value.arrayValue ?? []).enumerated().flatMap { index, item in
                atomicFields(in: item, list.items).map { "[\(index)]\($0)" }
            }
        }
    }

    private static func keyless(_ list: ListSchema) -> String {
        guard case .map(let keys) = list.kind else { return "" }
        let names = keys.map { GoText.quoted($0) }.joined(separator: " ")
        return "associative list with keys has an element that omits all key fields [\(names)] "
            + "(and doesn't have default values for any key fields)"
    }
}
