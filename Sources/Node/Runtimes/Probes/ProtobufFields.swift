package import Primitives
package import Wire

/// A decoded protobuf message whose fields are read by number; an absent field is its default.
package struct ProtobufFields: Sendable {
    private var numbers: [Int: Int64] = [:]
    private var runs: [Int: [Bytes]] = [:]

    package init(_ reader: ProtobufReader) throws(ProtobufError) {
        var reader: ProtobufReader = reader
        while let field = try reader.nextField() {
            switch reader.type {
            case .varint: numbers[field] = try reader.int64()
            case .counted: runs[field, default: []].append(try reader.readBytes())
            case .fixed32, .fixed64: try reader.skip()
            }
        }
    }

    private init() {}

    package func number(_ field: Int) -> Int64 { numbers[field] ?? 0 }
    package func has(_ field: Int) -> Bool { runs[field] != nil }
    package func bytes(_ field: Int) -> Bytes { runs[field]?.last ?? [] }
    package func text(_ field: Int) -> String { String(decoding: bytes(field), as: UTF8.self) }
    package func message(_ field: Int) -> ProtobufFields {
        messages(field).last ?? ProtobufFields()
    }

    package func texts(_ field: Int) -> [String] {
        (runs[field] ?? []).map { String(decoding: $0, as: UTF8.self) }
    }

    package func messages(_ field: Int) -> [ProtobufFields] {
        // The schema says that these are messages.
        (runs[field] ?? []).compactMap { try? ProtobufFields(ProtobufReader($0)) }
    }

    package func map(_ field: Int) -> [String: String] {
        Dictionary(messages(field).map { ($0.text(1), $0.text(2)) }) { $1 }
    }
}
