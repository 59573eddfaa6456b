public import ResourceModel

/// What the generated properties call: one subscript for each type of field.
extension JSON {
    @usableFromInline package subscript(stringOrNil name: String) -> String? {
        get { self[name].stringValue }
        set { self[name] = newValue.map(JSON.string) }
    }

    @usableFromInline package subscript(string name: String) -> String {
        get { self[name].stringValue ?? "" }
        set { self[name] = .string(newValue) }
    }

    @usableFromInline package subscript(boolOrNil name: String) -> Bool? {
        get { self[name].boolValue }
        set { self[name] = newValue.map(JSON.bool) }
    }

    @usableFromInline package subscript(bool name: String) -> Bool {
        get { self[name].boolValue ?? false }
        set { self[name] = .bool(newValue) }
    }

    @usableFromInline package subscript(intOrNil name: String) -> Int? {
        get { self[name].integerValue.map { Int($0) } }
        set { self[name] = newValue.map { .integer(Int64($0)) } }
    }

    @usableFromInline package subscript(int name: String) -> Int {
        get { self[intOrNil: name] ?? 0 }
        set { self[intOrNil: name] = newValue }
    }

    package subscript(int64OrNil name: String) -> Int64? {
        get { self[name].integerValue }
        set { self[name] = newValue.map(JSON.integer) }
    }

    package subscript(int64 name: String) -> Int64 {
        get { self[name].integerValue ?? 0 }
        set { self[name] = .integer(newValue) }
    }

    @usableFromInline package subscript(secondsOrNil name: String) -> Seconds? {
        get { Seconds(self[name]) }
        set { self[intOrNil: name] = newValue?.count }
    }

    @usableFromInline package subscript(seconds name: String) -> Seconds {
        get { Seconds(self[name]) ?? 0 }
        set { self[intOrNil: name] = newValue.count }
    }

    @usableFromInline package subscript(number name: String) -> Double? {
        get { self[name].numberValue }
        set { self[name] = newValue.map(JSON.number) }
    }

    @usableFromInline package subscript(time name: String) -> WallTime? {
        get { WallTime(self[name]) }
        set { self[name] = newValue?.json }
    }

    /// A malformed quantity reads as absent, since admission reports it.
    @usableFromInline package subscript(quantity name: String) -> Quantity? {
        get { try? self[name].map { try Quantity($0) } }
        set { self[stringOrNil: name] = newValue?.description }
    }

    @usableFromInline package subscript(amounts name: String) -> ResourceAmounts {
        get { ResourceAmounts(self[name]) }
        set { self[name] = newValue.json }
    }

    @inlinable package subscript<Value: RawRepresentable<String>>(enumeration name: String)
        -> Value?
    {
        get { self[name].stringValue.flatMap(Value.init) }
        set { self[stringOrNil: name] = newValue?.rawValue }
    }

    @usableFromInline package subscript(items name: String) -> [JSON] {
        get { self[name].arrayValue ?? [] }
        set { self[name] = .array(newValue) }
    }

    @usableFromInline package subscript(strings name: String) -> [String] {
        get { self[items: name].compactMap(\.stringValue) }
        set { self[items: name] = newValue.map(JSON.string) }
    }

    @usableFromInline package subscript(ints name: String) -> [Int] {
        get { self[items: name].compactMap { $0.integerValue.map { Int($0) } } }
        set { self[items: name] = newValue.map { .integer(Int64($0)) } }
    }

    /// An absent object reads as a view of null, and stays absent until one of its fields is set.
    @inlinable package subscript<View: JSONView>(view name: String) -> View {
        get { View(self[name] ?? .null) }
        set { self[name] = newValue.json.isNull ? nil : newValue.json }
    }

    @inlinable package subscript<View: JSONView>(viewOrNil name: String) -> View? {
        get { self[name].objectValue.map { View(.object($0)) } }
        set { self[name] = newValue?.json }
    }

    @inlinable package subscript<View: JSONView>(views name: String) -> [View] {
        get { self[items: name].map(View.init) }
        set { self[items: name] = newValue.map { $0.json } }
    }
}
