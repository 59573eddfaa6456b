/// Finds top-level members of a JSON object without building it: bodies can be megabytes of
/// tensors, and the gateway needs one field.
package enum JSONMembers {
    struct Member: Sendable {
        /// Without its quotes.
        var name: Range<Int>
        var value: Range<Int>
    }

    /// No request of a model has more; each costs 32 bytes.
    private static let membersMax: Int = 4_096

    /// The text of a member's value as it was written; of two with one name, the last.
    package static func value(of name: String, in bytes: [UInt8]) -> ArraySlice<UInt8>? {
        all(in: bytes)?.last { bytes[$0.name].elementsEqual(name.utf8) }.map { bytes[$0.value] }
    }

    /// Nil if a string does not end, or there are too many.
    static func all(in bytes: [UInt8], endsWithObject: Bool = false) -> [Member]? {
        var found: [Member] = []
        var depth: Int = 0
        var key: Range<Int>?
        var valueStart: Int?
        var index: Int = 0
        while index < bytes.count {
            let byte: UInt8 = bytes[index]
            switch byte {
            case UInt8(ascii: "\""):
                guard let end = endOfString(in: bytes[...], at: index) else { return nil }
                if depth == 1, valueStart == nil { key = index + 1..<end }
                index = end
            case UInt8(ascii: "{"), UInt8(ascii: "["): depth += 1
            case UInt8(ascii: ":") where depth == 1: valueStart = index + 1
            case UInt8(ascii: ","), UInt8(ascii: "}"), UInt8(ascii: "]"):
                if depth == 1, let start = valueStart {
                    guard let name = key, found.count < membersMax else { return nil }
                    found.append(Member(name: name, value: trimmed(bytes[start..<index]).indices))
                    (key, valueStart) = (nil, nil)
                }
                if byte != UInt8(ascii: ",") { depth -= 1 }
                // Binary tensors follow the object.
                if depth == 0, endsWithObject { return found }
            default: break
            }
            index += 1
        }
        return found
    }

    /// The first item of an array of objects; nil for other text.
    static func firstObject(in bytes: ArraySlice<UInt8>) -> ArraySlice<UInt8>? {
        let rest: ArraySlice<UInt8> = bytes.dropFirst().drop { $0 <= 0x20 }
        guard bytes.first == UInt8(ascii: "["), rest.first == UInt8(ascii: "{") else { return nil }
        var (index, depth): (Int, Int) = (rest.startIndex, 0)
        while index < rest.endIndex {
            switch rest[index] {
            case UInt8(ascii: "\""): index = endOfString(in: rest, at: index) ?? rest.endIndex
            case UInt8(ascii: "{"): depth += 1
            case UInt8(ascii: "}"):
                depth -= 1
                if depth == 0 { return rest[...index] }
            default: break
            }
            index += 1
        }
        return nil
    }

    private static func endOfString(in bytes: ArraySlice<UInt8>, at quote: Int) -> Int? {
        var index: Int = quote + 1
        while index < bytes.endIndex, bytes[index] != UInt8(ascii: "\"") {
            index += bytes[index] == UInt8(ascii: "\\") ? 2 : 1
        }
        return index < bytes.endIndex ? index : nil
    }

    private static func trimmed(_ bytes: ArraySlice<UInt8>) -> ArraySlice<UInt8> {
        var rest: ArraySlice<UInt8> = bytes.drop { $0 <= 0x20 }
        while let last = rest.last, last <= 0x20 { rest = rest.dropLast() }
        return rest
    }
}
