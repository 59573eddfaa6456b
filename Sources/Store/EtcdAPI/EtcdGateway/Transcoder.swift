internal import JSONModel
internal import Primitives
internal import Wire

/// protobuf's JSON mapping as etcd configures it: fields have their names from the .proto files,
/// defaults are left out, 64-bit numbers are strings, and unknown members are passed over.
enum Transcoder {
    static func protobuf(_ value: JSON, as message: String) throws(JSONProblem) -> Bytes {
        guard case .object(let object) = value else {
            throw JSONProblem("expected a JSON object")
        }
        let fields: [MessageSchema.Field] = MessageSchema.messages[message] ?? []
        var bytes: Bytes = []
        var seen: Set<Int> = []
        for member in object.members where member.value != .null {
            let (name, value): (String, JSON) = (member.name, member.value)
            guard
                let field = fields.first(where: {
                    name == $0.name || name == $0.camelName
                })
            else { continue }
            guard seen.insert(field.number).inserted else {
                throw JSONProblem("duplicate field \(field.name)")
            }
            guard field.isRepeated else {
                try append(value, field, to: &bytes)
                continue
            }
            guard case .array(let items) = value else {
                throw JSONProblem("expected an array for \(field.name)")
            }
            for item in items { try append(item, field, to: &bytes) }
        }
        return bytes
    }

    /// Writes defaults too: in a oneof or a list they count.
    private static func append(
        _ value: JSON, _ field: MessageSchema.Field, to bytes: inout Bytes
    ) throws(JSONProblem) {
        var run: Bytes?
        switch (field.kind, value) {
        case (.message(let name), .object): run = try protobuf(value, as: name)
        case (.string, .string(let text)): run = Bytes(text.utf8)
        case (.bytes, .string(let text)): run = LenientBase64.decode(Bytes(text.utf8))
        default: break
        }
        guard let number = run.map({ UInt64($0.count) }) ?? number(value, field.kind) else {
            throw JSONProblem(
                "invalid value for \(field.name): expected \(expectation(field.kind))")
        }
        for var rest in [UInt64(field.number << 3 | (run == nil ? 0 : 2)), number] {
            while rest >= 0x80 {
                bytes.append(UInt8(truncatingIfNeeded: rest) | 0x80)
                rest >>= 7
            }
            bytes.append(UInt8(rest))
        }
        bytes += run ?? []
    }

    private static func number(_ value: JSON, _ kind: MessageSchema.Field.Kind) -> UInt64? {
        let text: String
        switch value {
        case .bool(let flag): return kind == .bool ? (flag ? 1 : 0) : nil
        case .integer(let number): text = String(number)
        case .number(let number): text = String(number)
        case .string(let digits): text = digits
        default: return nil
        }
        // 30.0 and 1e3 are whole numbers too, as far as a double is exact.
        let whole: Int64? =
            Int64(text) ?? Double(text).flatMap { abs($0) <= 0x1p53 ? Int64(exactly: $0) : nil }
        switch kind {
        case .int64: return whole.map(UInt64.init(bitPattern:))
        case .uint64, .uint32: return UInt64(text) ?? whole.flatMap { UInt64(exactly: $0) }
        case .enumeration(let names):
            return (names.firstIndex(of: text).map(Int64.init) ?? whole).map(
                UInt64.init(bitPattern:))
        default: return nil
        }
    }

    private static func expectation(_ kind: MessageSchema.Field.Kind) -> String {
        switch kind {
        case .int64, .uint64, .uint32: "an integer"
        case .bool: "true or false"
        case .bytes: "a string in base64"
        case .string: "a string"
        case .enumeration(let names): "one of " + names.joined(separator: ", ")
        case .message: "an object"
        }
    }

    static func write(
        _ message: ProtobufReader, as name: String, into writer: inout JSONWriter
    ) throws(ProtobufError) {
        writer.write(raw: "{")
        var separator: String = ""
        // A pass for each field puts them in order and keeps the items of a list together.
        for field in MessageSchema.messages[name] ?? [] {
            var reader: ProtobufReader = message
            var isFirst: Bool = true
            while let number = try reader.nextField() {
                guard number == field.number, isFirst || field.isRepeated else {
                    try reader.skip()
                    continue
                }
                writer.write(
                    raw: isFirst
                        ? "\(separator)\"\(field.name)\":\(field.isRepeated ? "[" : "")" : ",")
                try write(&reader, field.kind, into: &writer)
                (isFirst, separator) = (false, ",")
            }
            if field.isRepeated, !isFirst { writer.write(raw: "]") }
        }
        writer.write(raw: "}")
    }

    private static func write(
        _ reader: inout ProtobufReader, _ kind: MessageSchema.Field.Kind,
        into writer: inout JSONWriter
    ) throws(ProtobufError) {
        switch kind {
        case .int64: writer.write(raw: "\"\(try reader.int64())\"")
        case .uint64: writer.write(raw: "\"\(try reader.uint64())\"")
        case .uint32: writer.write(raw: "\(try reader.uint64())")
        case .bool: writer.write(raw: "\(try reader.bool())")
        case .bytes: writer.write(raw: "\"\(Base64.encode(try reader.readBytes()))\"")
        case .string: writer.write(string: try reader.readBytes())
        case .enumeration(let names):
            let number: UInt64 = try reader.uint64()
            writer.write(raw: number < names.count ? "\"\(names[Int(number)])\"" : "\(number)")
        case .message(let name): try write(reader.message(), as: name, into: &writer)
        }
    }
}
