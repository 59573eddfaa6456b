internal import ResourceModel

/// Paths in the notation of `FieldChanges`, as in `spec.template.spec.containers[web].image`.
enum FieldPath {
    static func member(_ name: String, of path: String) -> String {
        path.isEmpty ? name : path + "." + name
    }

    /// An item without a name has the path of its list.
    static func item(_ item: JSON, of path: String) -> String {
        item["name"].stringValue.map { "\(path)[\($0)]" } ?? path
    }

    /// Whether one of the paths is the other, or lies below it.
    static func overlap(_ left: String, _ right: String) -> Bool {
        func isWithin(_ inner: String, _ outer: String) -> Bool {
            inner.utf8.starts(with: outer.utf8)
                && inner.utf8.dropFirst(outer.utf8.count).first.map(".[ ".utf8.contains) != false
        }
        return isWithin(left, right) || isWithin(right, left)
    }

    /// The name in an element `f:NAME` of managed fields.
    static func name(in element: String) -> String? {
        element.utf8.first == UInt8(ascii: "f") ? content(of: element) : nil
    }

    /// Where a list has the element `k:KEYS` or `v:VALUE`. A manifest may leave a key to its default.
    static func index(of element: String, in list: JSON?) -> Int? {
        // What is no JSON names no item.
        guard let items = list.arrayValue, let wanted = try? JSON(parsing: content(of: element))
        else { return nil }
        guard element.hasPrefix("k:"), let keys = wanted.objectValue?.members else {
            return items.firstIndex(of: wanted)
        }
        return items.firstIndex { item in keys.allSatisfy { item[$0.name] == $0.value } }
            ?? items.firstIndex { item in keys.allSatisfy { item[$0.name] ?? $0.value == $0.value }
            }
    }

    static func part(_ element: String, of value: JSON?) -> JSON? {
        if let name = name(in: element) { return value[name] }
        return index(of: element, in: value).flatMap { value[$0] }
    }

    /// The paths of the leaves of a manager's `fieldsV1`.
    static func leaves(_ fields: JSON?, of value: JSON, at path: String = "") -> [String] {
        let members: [JSONObject.Member] = fields.objectValue?.members ?? []
        guard !members.isEmpty else { return [path] }
        return members.flatMap { element -> [String] in
            guard let inner = part(element.name, of: value) else { return [] }
            return leaves(
                element.value, of: inner,
                at: name(in: element.name).map { member($0, of: path) } ?? item(inner, of: path))
        }
    }

    private static func content(of element: String) -> String {
        String(decoding: element.utf8.dropFirst(2), as: UTF8.self)
    }
}
