package import Primitives

/// What is wrong with a JSON request.
package struct JSONProblem: Error, Equatable, CustomStringConvertible {
    package let description: String

    init(_ description: String) {
        self.description = description
    }
}

/// A JSON value that keeps strings as bytes and numbers as written.
package enum JSONValue: Sendable, Equatable {
    case null
    case bool(Bool)
    case number(String)
    case string(Bytes)
    case array([JSONValue])
    /// Names and values, at equal positions.
    case object([Bytes], [JSONValue])

    /// Reads exactly one value, nested at most 100 deep.
    package init(parsing bytes: Bytes) throws(JSONProblem) {
        var parser: JSONParser = JSONParser(bytes: bytes)
        self = try parser.value(depth: 0)
        guard parser.peek() == nil else { throw parser.unexpected() }
    }

    /// A member of an object.
    package subscript(name: String) -> JSONValue? {
        guard case .object(let names, let values) = self else { return nil }
        return names.lastIndex { $0.elementsEqual(name.utf8) }.map { values[$0] }
    }
}

private struct JSONParser {
    private static let escapes: [UInt8: UInt8] = Dictionary(
        uniqueKeysWithValues: zip("\"\\/bfnrt".utf8, "\"\\/\u{8}\u{C}\n\r\t".utf8))

    let bytes: Bytes
    var offset: Int = 0

    func unexpected() -> JSONProblem {
        JSONProblem(offset < bytes.count ? "invalid JSON at offset \(offset)" : "unexpected EOF")
    }

    /// The next byte that is not white space.
    mutating func peek() -> UInt8? {
        while offset < bytes.count, isJSONSpace(bytes[offset]) { offset += 1 }
        return offset < bytes.count ? bytes[offset] : nil
    }

    private mutating func take(_ word: String) -> Bool {
        guard peek() != nil, bytes[offset...].starts(with: word.utf8) else { return false }
        offset += word.utf8.count
        return true
    }

    mutating func value(depth: Int) throws(JSONProblem) -> JSONValue {
        guard depth <= 100 else { throw JSONProblem("JSON is nested too deeply") }
        if peek() == UInt8(ascii: "\"") { return .string(try string()) }
        if take("{") {
            var (names, values): ([Bytes], [JSONValue]) = ([], [])
            while !take("}") {
                guard names.isEmpty || take(",") else { throw unexpected() }
                names.append(try string())
                guard take(":") else { throw unexpected() }
                values.append(try value(depth: depth + 1))
            }
            return .object(names, values)
        }
        if take("[") {
            var values: [JSONValue] = []
            while !take("]") {
                guard values.isEmpty || take(",") else { throw unexpected() }
                values.append(try value(depth: depth + 1))
            }
            return .array(values)
        }
        if take("null") { return .null }
        if take("true") { return .bool(true) }
        if take("false") { return .bool(false) }
        let digits: ArraySlice<UInt8> = bytes[offset...].prefix {
            "+-.0123456789eE".utf8.contains($0)
        }
        let text: String = String(decoding: digits, as: UTF8.self)
        guard Double(text) != nil else { throw unexpected() }
        offset += digits.count
        return .number(text)
    }

    private mutating func string() throws(JSONProblem) -> Bytes {
        guard take("\"") else { throw unexpected() }
        var text: Bytes = []
        while true {
            let start: Int = offset
            while offset < bytes.count, bytes[offset] >= 0x20, bytes[offset] != 0x22,
                bytes[offset] != 0x5C
            {
                offset += 1
            }
            text += bytes[start..<offset]
            guard offset < bytes.count, bytes[offset] >= 0x20 else { throw unexpected() }
            if bytes[offset] == 0x22 { break }
            if offset + 1 < bytes.count, let byte = Self.escapes[bytes[offset + 1]] {
                text.append(byte)
                offset += 2
                continue
            }
            var units: [UInt16] = [try codeUnit()]
            if UTF16.isLeadSurrogate(units[0]) { units.append(try codeUnit()) }
            guard let scalar = String(validating: units, as: UTF16.self) else { throw unexpected() }
            text += scalar.utf8
        }
        offset += 1
        return text
    }

    private mutating func codeUnit() throws(JSONProblem) -> UInt16 {
        guard offset + 6 <= bytes.count, bytes[offset...].starts(with: "\\u".utf8),
            bytes[offset + 2] >= UInt8(ascii: "0"),
            let unit = UInt16(
                String(decoding: bytes[offset + 2..<offset + 6], as: UTF8.self), radix: 16)
        else { throw unexpected() }
        offset += 6
        return unit
    }
}

func isJSONSpace(_ byte: UInt8) -> Bool {
    byte == 0x20 || byte == 0x0A || byte == 0x0D || byte == 0x09
}
