internal import Primitives

/// Finds parts of a JSON text without building its values. For texts that are known to be valid,
/// those of our own writer; with others it ends early, never beyond the text.
struct JSONScanner {
    let bytes: Bytes
    var position: Int

    init(_ bytes: Bytes, at position: Int = 0) {
        self.bytes = bytes
        self.position = position
    }

    /// Enters the object that is next; false if something else is.
    mutating func enterObject() -> Bool {
        skipSpace()
        guard position < bytes.count, bytes[position] == UInt8(ascii: "{") else { return false }
        position += 1
        return true
    }

    /// The name of the next member of the object that was entered, with the scanner at its value;
    /// nil at the end. The value must be read or skipped before the next call.
    mutating func nextName() -> Range<Int>? {
        skipSpace()
        if position < bytes.count, bytes[position] == UInt8(ascii: ",") {
            position += 1
            skipSpace()
        }
        guard position < bytes.count, bytes[position] == UInt8(ascii: "\"") else { return nil }
        let start = position + 1
        skipValue()
        let name = start..<max(start, position - 1)
        skipSpace()
        if position < bytes.count { position += 1 }
        skipSpace()
        return name
    }

    /// Goes to the value of a member of the object that is next; false if there is none.
    mutating func find(_ name: String) -> Bool {
        guard enterObject() else { return false }
        while let found = nextName() {
            if equal(found, name) { return true }
            skipValue()
        }
        return false
    }

    /// Whether the bytes of a range are those of a text without escapes.
    func equal(_ range: Range<Int>, _ text: String) -> Bool {
        range.count == text.utf8.count && bytes[range].elementsEqual(text.utf8)
    }

    /// Passes the value that is next.
    mutating func skipValue() { position = valueEnd(in: bytes, from: position) }

    /// The value that is next.
    func value() -> JSON? {
        var parser = JSONParser(bytes)
        parser.position = position
        // Only a text that is not ours fails here; it has no such value then.
        return try? parser.nextValue()
    }

    /// Passes the value that is next, and gives it without lists and with so many levels of objects.
    mutating func outline(levels: Int) -> JSON? {
        guard position < bytes.count else { return nil }
        guard levels > 0, enterObject() else {
            let isScalar: Bool =
                position < bytes.count && bytes[position] != UInt8(ascii: "{")
                && bytes[position] != UInt8(ascii: "[")
            defer { skipValue() }
            return isScalar ? value() : nil
        }
        var object: JSONObject = JSONObject()
        while let name = nextName() {
            guard let member = outline(levels: levels - 1) else { continue }
            object[String(decoding: bytes[name], as: UTF8.self)] = member
        }
        position = min(position + 1, bytes.count)
        return .object(object)
    }

    /// Passes the value that is next, and copies the parts of it that the paths lead to.
    /// - Parameter paths: each name ends with a dot. They pass through lists.
    /// - Returns: whether anything was written.
    mutating func copy(_ paths: [ArraySlice<UInt8>], to output: inout Bytes) -> Bool {
        skipSpace()
        let (start, mark): (Int, Int) = (position, output.count)
        if paths.contains(where: \.isEmpty) {
            skipValue()
            output += bytes[start..<position]
        } else if position < bytes.count, bytes[position] == UInt8(ascii: "[") {
            while position < bytes.count, bytes[position] != UInt8(ascii: "]") {
                output.append(bytes[position])
                position += 1
                skipSpace()
                guard position < bytes.count, bytes[position] != UInt8(ascii: "]") else { break }
                if !copy(paths, to: &output) { output += "{}".utf8 }
                skipSpace()
            }
            output.append(UInt8(ascii: "]"))
            position = min(position + 1, bytes.count)
        } else if enterObject() {
            while let name = nextName() { copyMember(name, paths, to: &output) }
            position = min(position + 1, bytes.count)
            guard output.count > mark else { return false }
            output[mark] = UInt8(ascii: "{")
            output.append(UInt8(ascii: "}"))
        } else {
            skipValue()
        }
        return output.count > mark
    }

    /// Writes a comma before it.
    private mutating func copyMember(_ range: Range<Int>, _ paths: [ArraySlice<UInt8>], to output: inout Bytes) {
        var name: ArraySlice<UInt8> = bytes[range]
        if name.contains(UInt8(ascii: "\\")) {
            name = ArraySlice((JSONScanner(bytes, at: range.lowerBound - 1).value().stringValue ?? "").utf8)
        }
        var rests: [ArraySlice<UInt8>] = []
        for path in paths
        where path.count > name.count && path[path.startIndex + name.count] == UInt8(ascii: ".") && path.starts(with: name) {
            rests.append(path.dropFirst(name.count + 1))
        }
        guard !rests.isEmpty else { return skipValue() }
        let mark: Int = output.count
        output.append(UInt8(ascii: ","))
        output += bytes[(range.lowerBound - 1)..<position]
        if !copy(rests, to: &output) { output.removeLast(output.count - mark) }
    }

    private mutating func skipSpace() {
        while position < bytes.count, bytes[position] <= 0x20 { position += 1 }
    }
}
