internal import FoundationEssentials
public import ResourceModel

/// A field of type `JSON` holds anything, such as a pod template.
extension JSON: Codable, SchemaProviding {
    public static var schema: JSON { ["x-kubernetes-preserve-unknown-fields": true] }
    public static var example: JSON { .emptyObject }

    public init(from decoder: any Decoder) throws {
        let container: any SingleValueDecodingContainer = try decoder.singleValueContainer()
        if container.decodeNil() {
            self = .null
        } else if let value = try? container.decode(String.self) {
            self = .string(value)
        } else if let value = try? container.decode(Bool.self) {
            self = .bool(value)
        } else if let value = try? container.decode(Int64.self) {
            self = .integer(value)
        } else if let value = try? container.decode(Double.self) {
            self = .number(value)
        } else if let value = try? container.decode([JSON].self) {
            self = .array(value)
        } else {
            let members: [JSONObject.Member] = try container.decode([String: JSON].self)
                .sorted { $0.key < $1.key }.map { JSONObject.Member($0.key, $0.value) }
            self = .object(JSONObject(uniqueMembers: members))
        }
    }

    public func encode(to encoder: any Encoder) throws {
        var container: any SingleValueEncodingContainer = encoder.singleValueContainer()
        switch self {
        case .null: try container.encodeNil()
        case .bool(let value): try container.encode(value)
        case .integer(let value): try container.encode(value)
        case .number(let value): try container.encode(value)
        case .string(let value): try container.encode(value)
        case .array(let items): try container.encode(items)
        case .object(let object):
            try container.encode(Dictionary(object.members.map { ($0.name, $0.value) }) { $1 })
        }
    }
}

extension JSON {
    /// Dates become RFC 3339 timestamps.
    public init(encoding value: some Encodable) throws {
        let encoder: JSONEncoder = JSONEncoder()
        encoder.dateEncodingStrategy = .iso8601
        encoder.outputFormatting = .sortedKeys
        try self.init(parsing: [UInt8](try encoder.encode(value)))
    }

    /// - Parameter name: what errors call this value, as in `spec`.
    /// - Throws: `OperatorError` with the path of the field that does not decode.
    public func decoded<Value: Decodable>(as type: Value.Type, name: String = "") throws -> Value {
        let decoder: JSONDecoder = JSONDecoder()
        decoder.dateDecodingStrategy = .iso8601
        func failure(_ keys: [any CodingKey], _ problem: String) -> OperatorError {
            let path: String = keys.reduce(name) { path, key in
                path + (key.intValue.map { "[\($0)]" } ?? "." + key.stringValue)
            }
            return OperatorError("\(path): \(problem)")
        }
        do {
            return try decoder.decode(type, from: Data(encoded))
        } catch Swift.DecodingError.keyNotFound(let key, let context) {
            throw failure(context.codingPath + [key], "required value is missing")
        } catch Swift.DecodingError.typeMismatch(_, let context),
            Swift.DecodingError.valueNotFound(_, let context)
        {
            throw failure(context.codingPath, context.debugDescription)
        } catch Swift.DecodingError.dataCorrupted(let context) {
            let cause: String? = context.underlyingError.map { "\($0)" }
            throw failure(context.codingPath, cause ?? context.debugDescription)
        } catch {
            throw failure([], "\(error)")
        }
    }
}
