public import ResourceModel

/// A map of strings, such as labels. It keeps its order, and compares keys as bytes.
public struct StringMap: JSONView, Equatable, ExpressibleByDictionaryLiteral {
    public var json: JSON

    public init(_ json: JSON) { self.json = json }

    public init(dictionaryLiteral entries: (String, String)...) {
        json = .emptyObject
        for (key, value) in entries { self[key] = value }
    }

    public subscript(key: String) -> String? {
        get { json[stringOrNil: key] }
        set { json[stringOrNil: key] = newValue }
    }

    public var isEmpty: Bool { json.objectValue?.isEmpty ?? true }

    public var entries: [(key: String, value: String)] {
        (json.objectValue?.members ?? []).compactMap { member in
            member.value.stringValue.map { (member.name, $0) }
        }
    }

    /// An absent map equals an empty one.
    public static func == (left: Self, right: Self) -> Bool {
        left.json == right.json || (left.isEmpty && right.isEmpty)
    }
}

/// A map whose values are objects, such as the `properties` of a schema.
public struct ViewMap<Value: JSONView>: JSONView {
    public var json: JSON

    public init(_ json: JSON) { self.json = json }

    public subscript(key: String) -> Value? {
        get { json[viewOrNil: key] }
        set { json[viewOrNil: key] = newValue }
    }

    public var entries: [(key: String, value: Value)] {
        (json.objectValue?.members ?? []).map { ($0.name, Value($0.value)) }
    }
}
