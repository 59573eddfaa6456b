import ResourceModel

/// One field of a Kubernetes type: its schema, and what its words in the catalog demand.
struct FieldRules: Sendable {
    enum Container: Sendable {
        case single
        case list
        case map
    }

    var field: Field
    private(set) var container: Container = .single
    /// The type of its value, or of the items or values in it, if those are objects.
    private(set) var element: SchemaType?
    /// Stored when it is absent: its default, or the zero value that Go always writes.
    private(set) var fallback: JSON?
    private(set) var isRequired: Bool = false
    private(set) var allowed: [String] = []
    private(set) var minimum: Int64?
    private(set) var maximum: Int64?
    /// The most items of a list or map, or bytes of a string.
    private(set) var sizeMax: Int?
    private(set) var format: TextFormat?
    private(set) var keyFormat: TextFormat?
    private(set) var isUnique: Bool = false
    private(set) var isImmutable: Bool = false
    /// Its value is not validated.
    private(set) var isUnchecked: Bool = false
    /// Keelson stores it and does nothing with it.
    private(set) var isInert: Bool = false
    /// The value of an inert field that asks for what Keelson does anyway: `inert=VALUE`.
    private(set) var neutral: JSON?
    /// The minor release of Kubernetes that enabled it by default: `since=35`.
    private(set) var firstRelease: Int = 0
    private var list: ListSchema = ListSchema(of: .boolean)
    private var isAtomicMap: Bool = false

    var name: String { field.name }

    /// - Parameters:
    ///   - words: Its line in `generatedTypes`.
    ///   - rules: Its words in `typeRules`.
    init(_ words: [String], _ rules: [String], types: [String: SchemaType]) {
        var numbers: [Int] = words[1].split(separator: ".").compactMap { Int($0) }
        field = Field(numbers.removeLast(), words[0], .boolean, "")
        field.messageNumber = numbers.reversed().reduce(0) { $0 * Field.nestingBase + $1 }
        let type: String = String(words[2].drop { $0 == "[" || $0 == "{" })
        if words[2].hasPrefix("[") { container = .list }
        if words[2].hasPrefix("{") { container = .map }
        element = types[type]
        for word in words[3...] { read(word, type: type) }
        field.isRequired = isRequired
        for word in rules { read(word, type: type) }
        var object: ObjectSchema? = element?.schema
        if words.contains("granular") { object?.isAtomic = false }
        let value: Schema = object.map(Schema.object) ?? scalar(type)
        switch container {
        case .single: field.schema = value
        case .list:
            list.items = value
            list.retainsKeys = field.retainsKeys
            field.retainsKeys = false
            field.schema = .array(list)
        case .map:
            let values: Schema = words[2].hasPrefix("{[") ? .list(value) : value
            field.schema = .map(MapSchema(of: values, isAtomic: isAtomicMap))
        }
        // Go writes a zero time as null.
        let isTime: Bool = container == .single && (type == "time" || type == "microTime")
        field.isNullable = isTime && !field.keepsZero && name != "creationTimestamp"
    }

    private mutating func read(_ word: String, type: String) {
        let (key, value): (String, String) = word.keyAndValue
        switch key {
        case "pointer": field.keepsZero = true
        case "omitempty":
            field.dropsZero = true
            // These two are structs in Go, which `omitempty` never leaves out.
            if type == "quantity" || type == "intOrString" { alwaysWrite(type) }
        case "always": alwaysWrite(type)
        case "required": isRequired = true
        case "optional": isRequired = false
        case "default":
            guard let json = try? JSON(parsing: value) else { preconditionFailure(word) }
            (fallback, field.defaultValue) = (json, json)
        case "enum": allowed = String(value.map { $0 == "~" ? " " : $0 }).items
        case "set": list.kind = .set
        case "keys": list.kind = .map(keys: value.items)
        case "merge": list.patchMergeKey = value
        case "retainKeys": field.retainsKeys = true
        case "atomic": isAtomicMap = true
        case "granular": break
        case "min": minimum = Int64(value)
        case "max": maximum = Int64(value)
        case "port": (minimum, maximum) = (portRange.lowerBound, portRange.upperBound)
        case "size": sizeMax = Int(value)
        case "labels": (keyFormat, format) = (.qualifiedName, .labelValue)
        case "keyFormat": keyFormat = TextFormat(rawValue: value)
        case "unique": isUnique = true
        case "immutable": isImmutable = true
        case "unchecked": isUnchecked = true
        case "since": firstRelease = Int(value) ?? 0
        case "inert": (isInert, neutral) = (true, try? JSON(parsing: value))
        default:
            format = TextFormat(rawValue: key)
            precondition(format != nil, "unknown word \(word)")
        }
    }

    private mutating func alwaysWrite(_ type: String) {
        guard container == .single else { return }
        field.dropsZero = element == nil
        switch type {
        case "string": fallback = ""
        case "int32", "int64", "intOrString": fallback = 0
        case "boolean": fallback = false
        case "quantity": fallback = "0"
        default: fallback = element == nil ? nil : .emptyObject
        }
    }

    private func scalar(_ type: String) -> Schema {
        switch type {
        case "string": .string(StringRules(allowed: allowed))
        case "int32": .int32
        case "int64": .int64
        case "boolean": .boolean
        case "bytes": .bytes
        case "quantity": .quantity
        case "intOrString": .integerOrString
        case "time": .time(isMicro: false)
        case "microTime": .time(isMicro: true)
        case "raw": .any(preservesUnknown: name == "fieldsV1")
        default: preconditionFailure("unknown type \(type)")
        }
    }

    /// Whether a value means the same as leaving the field out.
    func meansAbsence(_ value: JSON) -> Bool {
        switch value {
        case .null: !field.isNullable
        case .bool(let flag): field.dropsZero && !flag
        case .integer(let number): field.dropsZero && number == 0
        case .string(let text): field.dropsZero && text.isEmpty && fallback != 0
        case .array(let items): field.dropsZero && items.isEmpty
        case .object(let members): field.dropsZero && container == .map && members.isEmpty
        case .number: false
        }
    }
}
