package import Primitives

/// What the wire holds of one field: a varint, or length-delimited runs.
package struct ProtobufContent: Sendable {
    var varint: Int64 = 0
    var runs: [Bytes] = []
}

/// The Swift type of a protobuf field.
package protocol ProtobufValue {
    init(_ content: ProtobufContent)
    var content: ProtobufContent { get }
}

/// A length-delimited value, which may be repeated.
package protocol ProtobufElement: ProtobufValue {
    init(run: Bytes)
    var run: Bytes { get }
}

extension ProtobufElement {
    package init(_ content: ProtobufContent) { self.init(run: content.runs.last ?? []) }
    package var content: ProtobufContent { ProtobufContent(runs: run.isEmpty ? [] : [run]) }
}

/// An enum of a .proto file. A value that a newer peer has added reads as `unrecognized`.
package protocol ProtobufEnum: ProtobufValue, RawRepresentable<Int64>, CaseIterable, Sendable {
    static var unrecognized: Self { get }
}

extension ProtobufEnum {
    package init(_ content: ProtobufContent) {
        self = Self(rawValue: content.varint) ?? .unrecognized
    }

    package var content: ProtobufContent { ProtobufContent(varint: rawValue) }
}

extension Int64: ProtobufValue {
    package init(_ content: ProtobufContent) { self = content.varint }
    package var content: ProtobufContent { ProtobufContent(varint: self) }
}

extension Bool: ProtobufValue {
    package init(_ content: ProtobufContent) { self = content.varint != 0 }
    package var content: ProtobufContent { ProtobufContent(varint: self ? 1 : 0) }
}

extension String: ProtobufElement {
    package init(run: Bytes) { self.init(decoding: run, as: UTF8.self) }
    package var run: Bytes { Bytes(utf8) }
}

/// A field of type `bytes`.
package struct ProtobufBytes: ProtobufElement {
    package var run: Bytes

    package init(run: Bytes) { self.run = run }
}

/// A `repeated int64`, packed as proto3 has it.
package struct ProtobufPacked: ProtobufValue {
    package var content: ProtobufContent

    package init(_ content: ProtobufContent) { self.content = content }

    package init(numbers: [Int64]) {
        var run: Bytes = []
        for var rest in numbers.map(UInt64.init(bitPattern:)) {
            while rest >= 0x80 {
                run.append(UInt8(truncatingIfNeeded: rest) | 0x80)
                rest >>= 7
            }
            run.append(UInt8(rest))
        }
        content = ProtobufContent(runs: run.isEmpty ? [] : [run])
    }

    package var numbers: [Int64] {
        var numbers: [Int64] = []
        var number: UInt64 = 0
        var shift: Int = 0
        for byte in content.runs.joined() {
            number |= UInt64(byte & 0x7F) << shift
            shift += 7
            guard byte < 0x80 else { continue }
            numbers.append(Int64(bitPattern: number))
            number = 0
            shift = 0
        }
        return numbers
    }
}

extension Array: ProtobufValue where Element: ProtobufElement {
    package init(_ content: ProtobufContent) { self = content.runs.map(Element.init(run:)) }
    package var content: ProtobufContent { ProtobufContent(runs: map(\.run)) }
}

private struct MapEntry: ProtobufSchema {
    let key: ProtobufField<String> = 1
    let value: ProtobufField<String> = 2
}

extension Dictionary: ProtobufValue where Key == String, Value == String {
    package init(_ content: ProtobufContent) {
        self.init([ProtobufMessage<MapEntry>](content).map { ($0.key, $0.value) }) { $1 }
    }

    package var content: ProtobufContent {
        sorted { $0.key < $1.key }.map { entry in
            ProtobufMessage<MapEntry> { ($0.key, $0.value) = entry }
        }.content
    }
}
