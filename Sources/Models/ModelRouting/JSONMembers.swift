/// Finds top-level members of a JSON object without building it: bodies can be megabytes of
/// tensors, and the gateway needs one field.
package enum JSONMembers {
    /// The text of a member's value as it was written; of two with one name, the last.
    package static func value(of name: String, in bytes: [UInt8]) -> ArraySlice<UInt8>? {
        var found: ArraySlice<UInt8>?
        var depth: Int = 0
        var key: ArraySlice<UInt8> = []
        var valueStart: Int?
        var index: Int = 0
        while index < bytes.count {
            let byte: UInt8 = bytes[index]
            switch byte {
            case UInt8(ascii: "\""):
                let start: Int = index + 1
                index = start
                while index < bytes.count, bytes[index] != UInt8(ascii: "\"") {
                    index += bytes[index] == UInt8(ascii: "\\") ? 2 : 1
                }
                guard index < bytes.count else { return nil }
                if depth == 1, valueStart == nil { key = bytes[start..<index] }
            case UInt8(ascii: "{"), UInt8(ascii: "["): depth += 1
            case UInt8(ascii: ":") where depth == 1: valueStart = index + 1
            case UInt8(ascii: ","), UInt8(ascii: "}"), UInt8(ascii: "]"):
                if depth == 1, let start = valueStart {
                    if key.elementsEqual(name.utf8) { found = trimmed(bytes[start..<index]) }
                    valueStart = nil
                }
                if byte != UInt8(ascii: ",") { depth -= 1 }
            default: break
            }
            index += 1
        }
        return found
    }

    /// The part of a response that two versions of a model should agree on. The rest holds IDs,
    /// timestamps and the version itself.
    package static func prediction(in body: [UInt8]) -> ArraySlice<UInt8> {
        ["outputs", "predictions", "choices", "data"].lazy
            .compactMap { value(of: $0, in: body) }.first ?? body[...]
    }

    private static func trimmed(_ bytes: ArraySlice<UInt8>) -> ArraySlice<UInt8> {
        var rest: ArraySlice<UInt8> = bytes.drop { $0 <= 0x20 }
        while let last = rest.last, last <= 0x20 { rest = rest.dropLast() }
        return rest
    }
}
