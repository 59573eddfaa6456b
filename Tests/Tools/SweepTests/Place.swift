import ResourceModel

/// Where a value stands in an object, with what may stand there.
struct Place {
    enum Step {
        case field(String)
        case firstItem
        /// Into the JSON that a string holds, as in an annotation.
        case parsed
    }

    var steps: [Step] = []
    var schema: Schema
    /// The field and the type that declares it. Many places share one, as in each pod template.
    var declaration = ""

    var path: String {
        steps.reduce(into: "") { path, step in
            switch step {
            case .field(let name): path += path.isEmpty ? name : ".\(name)"
            case .firstItem: path += "[0]"
            case .parsed: path += "|"
            }
        }
    }

    var isNumeric: Bool {
        switch schema {
        case .integer, .number, .quantity, .integerOrString, .time: true
        default: false
        }
    }

    func value(in object: JSON) -> JSON? {
        steps.reduce(object) { (value: JSON?, step) in
            switch step {
            case .field(let name): value[name]
            case .firstItem: value[0]
            case .parsed: value.stringValue.flatMap { try? JSON(parsing: $0) }
            }
        }
    }

    /// The object with a value here, and with the objects and lists that lead to it.
    func setting(_ value: JSON, in object: JSON) -> JSON {
        func set(_ steps: ArraySlice<Step>, in present: JSON?) -> JSON {
            let rest = steps.dropFirst()
            switch steps.first {
            case nil: return value
            case .field(let name):
                var result = JSON.object(present.objectValue ?? JSONObject())
                result[name] = set(rest, in: present[name])
                return result
            case .firstItem:
                return .array([set(rest, in: present[0])] + (present.arrayValue ?? []).dropFirst())
            case .parsed:
                let inner = present.stringValue.flatMap { try? JSON(parsing: $0) }
                return .string(set(rest, in: inner).encodedText)
            }
        }
        return set(steps[...], in: object)
    }

    /// This place and all below it. Where the schema allows anything, the present value leads on.
    func all(present: JSON?, _ table: SchemaTable, references: Int = 0) -> [Place] {
        func below(_ step: Step, _ schema: Schema, _ value: JSON?, _ name: String) -> [Place] {
            Place(steps: steps + [step], schema: schema, declaration: name)
                .all(present: value, table, references: references)
        }
        let members = present.objectValue?.members ?? []
        switch schema {
        case .boolean: return []
        case .reference:
            // A recursive schema is entered once.
            guard references == 0 else { return [] }
            return Place(steps: steps, schema: table.resolve(schema), declaration: declaration)
                .all(present: present, table, references: 1)
        case .object(let object):
            let owner = object.name.isEmpty ? declaration : object.name
            let unknown = members.filter { object.preservesUnknown && object.field($0.name) == nil }
            return object.fields.flatMap {
                below(.field($0.name), $0.schema, present[$0.name], "\(owner).\($0.name)")
            }
                + unknown.flatMap {
                    below(.field($0.name), Self.anything, $0.value, "\(owner).\($0.name)")
                }
        case .array(let list):
            return [self] + below(.firstItem, list.items, present[0], declaration + "[]")
        case .map(let map):
            var keys = members.prefix(3).map(\.name)
            if keys.isEmpty { keys = ["cpu"] }
            return [self]
                + keys.flatMap {
                    below(.field($0), map.values, present[$0], "\(declaration)[\($0)]")
                }
        case .any:
            var typed = self
            switch present {
            case .object:
                return members.flatMap {
                    below(.field($0.name), schema, $0.value, "\(declaration).\($0.name)")
                }
            case .array: typed.schema = .array(ListSchema(of: schema))
            case .integer: typed.schema = .integer(IntegerRules(is32Bit: false))
            case .number: typed.schema = .number(NumberRules())
            case .bool: return []
            default: typed.schema = .string(StringRules())
            }
            return typed.all(present: present, table)
        case .string:
            guard let text = present.stringValue else { return [self] }
            // Annotations hold numbers and JSON.
            if Int(text) != nil {
                return [
                    Place(
                        steps: steps + [.parsed], schema: .number(NumberRules()),
                        declaration: declaration)
                ]
            }
            guard "{[".contains(text.first ?? " "), let inner = try? JSON(parsing: text) else {
                return [self]
            }
            return [self] + below(.parsed, Self.anything, inner, declaration + "|")
        default: return [self]
        }
    }

    static let anything = Schema.any(preservesUnknown: true)
}
