import Kinds
import ResourceModel

/// The values that the sweep puts in a place.
enum Extremes {
    /// Beyond 16 bits.
    static let long = String(repeating: "a", count: 66_000)
    /// Beyond 8 bits.
    static let many = 300

    static let texts: [JSON] = [
        "", .string(long), "9223372036854775807", "-9223372036854775808", "0-2147483647",
        "\u{301}/\n\0",
    ]

    /// The first is the largest.
    static func values(of schema: Schema, present: JSON?) -> [JSON] {
        let narrow: [JSON] = [2_147_483_647, -2_147_483_648, -1, 0]
        let wide: [JSON] = [.integer(.max), .integer(.min), 9_999_999_999] + narrow
        switch schema {
        case .integer(let rules): return rules.is32Bit ? narrow : wide
        case .number: return wide + [.number(1e300), .number(-1e300)]
        case .quantity: return ["9223372036854775807", "-9223372036854775807", "8Ei", "1n", "0"]
        case .integerOrString: return narrow + ["9223372036854775807%", "2147483647%", "-1%", ""]
        case .time: return ["9999-12-31T23:59:59-23:59", "0000-01-01T00:00:00+23:59"]
        case .bytes:
            return [.string(long), "", .string(Base64.encode(Array("9223372036854775807".utf8)))]
        case .array(let list):
            var item = present[0] ?? ordinary(list.items)
            if case .object(let fields) = BuiltInKinds.schemaTable.resolve(list.items),
                fields.field("name") != nil, item["name"] == nil
            {
                item["name"] = "a"
            }
            return [.array((0..<many).map { distinct(item, $0) }), []]
        case .map(let map):
            let members = (0..<many).map { JSONObject.Member("k\($0)", ordinary(map.values)) }
            return [
                .object(JSONObject(uniqueMembers: (present.objectValue?.members ?? []) + members)),
                [:],
            ]
        default: return texts
        }
    }

    static func ordinary(_ schema: Schema) -> JSON {
        switch schema {
        case .integer, .number, .integerOrString: 1
        case .quantity: "1"
        case .time: "2027-01-15T08:00:00Z"
        case .bytes: "YQ=="
        case .boolean: true
        case .array(let list): [ordinary(list.items)]
        case .map(let map): ["a": ordinary(map.values)]
        case .object, .reference: [:]
        default: "a"
        }
    }

    /// An item that differs from the first in what lists are keyed by.
    private static func distinct(_ item: JSON, _ index: Int) -> JSON {
        guard index > 0 else { return item }
        if let text = item.stringValue { return .string("\(text)\(index)") }
        if let number = item.integerValue { return .integer(number + Int64(index)) }
        var result = item
        for key in [
            "name", "key", "type", "path", "mountPath", "topologyKey", "port", "containerPort",
            "hostPort",
        ] {
            if let value = item[key], value.objectValue == nil {
                result[key] = distinct(value, index)
            }
        }
        if item["metadata"] != nil {
            result["metadata"] = item["metadata"].map { distinct($0, index) }
        }
        return result
    }
}
