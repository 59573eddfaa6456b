package import Primitives
package import Wire

/// A message type of a peer's .proto file: one stored `ProtobufField` for each field that we use,
/// named as there. Tests compare every schema with the peer's file.
package protocol ProtobufSchema: Sendable {
    init()
}

/// The request of a gRPC method.
package protocol ProtobufRequest: ProtobufSchema {
    associatedtype Response: ProtobufSchema
}

/// The number of a field, and the type of its value.
package struct ProtobufField<Value: ProtobufValue>: Sendable, ExpressibleByIntegerLiteral {
    package let number: Int

    package init(integerLiteral number: Int) {
        self.number = number
    }
}

/// A protobuf message whose fields are read and set by name. An absent field has its default value.
@dynamicMemberLookup
package struct ProtobufMessage<Schema: ProtobufSchema>: Sendable {
    private var fields: [Int: ProtobufContent] = [:]

    package init() {}

    package init(_ build: (inout Self) -> Void) {
        build(&self)
    }

    package init(decoding reader: ProtobufReader) throws(ProtobufError) {
        var reader: ProtobufReader = reader
        while let number = try reader.nextField() {
            switch reader.type {
            case .varint: fields[number, default: ProtobufContent()].varint = try reader.int64()
            case .counted:
                fields[number, default: ProtobufContent()].runs.append(try reader.readBytes())
            case .fixed32, .fixed64: try reader.skip()
            }
        }
    }

    package subscript<Value>(dynamicMember field: KeyPath<Schema, ProtobufField<Value>>) -> Value {
        get { Value(fields[Schema()[keyPath: field].number] ?? ProtobufContent()) }
        set { fields[Schema()[keyPath: field].number] = newValue.content }
    }

    /// Whether a field of a message type is present.
    package func has<Inner>(_ field: KeyPath<Schema, ProtobufField<ProtobufMessage<Inner>>>) -> Bool
    {
        fields[Schema()[keyPath: field].number] != nil
    }

    package func encode(to writer: inout ProtobufWriter) {
        for (number, content) in fields.sorted(by: { $0.key < $1.key }) {
            writer.write(number, content.varint)
            for run in content.runs { writer.writeEvenIfEmpty(number, run) }
        }
    }

    package var encoded: Bytes {
        var writer: ProtobufWriter = ProtobufWriter()
        encode(to: &writer)
        return writer.bytes
    }
}

extension ProtobufMessage: ProtobufElement {
    package init(run: Bytes) {
        // The schema says that this is a message; the outer one was well-formed.
        self = (try? Self(decoding: ProtobufReader(run))) ?? Self()
    }

    package var run: Bytes { encoded }
    package var content: ProtobufContent { ProtobufContent(runs: [encoded]) }
}
