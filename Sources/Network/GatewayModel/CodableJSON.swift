package import JSONModel

/// Carries an extension's JSON through the gateway's messages.
package struct CodableJSON: Codable, Equatable, Sendable {
    private struct Key: CodingKey {
        var stringValue: String
        var intValue: Int? { nil }

        init(stringValue: String) { self.stringValue = stringValue }
        init?(intValue: Int) { nil }
    }

    package var json: JSON

    package init(_ json: JSON) { self.json = json }

    package init(from decoder: any Decoder) throws {
        // A decoder tells a value's type only by failing for the others.
        if let members = try? decoder.container(keyedBy: Key.self) {
            json = .emptyObject
            for key in members.allKeys.sorted(by: { $0.stringValue < $1.stringValue }) {
                json[key.stringValue] = try members.decode(Self.self, forKey: key).json
            }
            return
        }
        let value: any SingleValueDecodingContainer = try decoder.singleValueContainer()
        let scalar: JSON? =
            (try? .integer(value.decode(Int64.self))) ?? (try? .string(value.decode(String.self)))
            ?? (try? .bool(value.decode(Bool.self))) ?? (try? .number(value.decode(Double.self)))
        json =
            try scalar
            ?? (value.decodeNil() ? .null : .array(value.decode([Self].self).map(\.json)))
    }

    package func encode(to encoder: any Encoder) throws {
        switch json {
        case .object(let object):
            var members: KeyedEncodingContainer<Key> = encoder.container(keyedBy: Key.self)
            for member in object.members {
                try members.encode(Self(member.value), forKey: Key(stringValue: member.name))
            }
        case .array(let items): try items.map(Self.init).encode(to: encoder)
        case .string(let text): try text.encode(to: encoder)
        case .integer(let number): try number.encode(to: encoder)
        case .number(let number): try number.encode(to: encoder)
        case .bool(let flag): try flag.encode(to: encoder)
        case .null: try Int?.none.encode(to: encoder)
        }
    }
}
