internal import Primitives

/// Enough XML for S3's responses, in which no element contains one of its own name.
struct XMLFragment {
    private let bytes: ArraySlice<UInt8>

    init(_ bytes: ArraySlice<UInt8>) {
        self.bytes = bytes
    }

    /// The contents of all complete elements with this name, at any depth.
    func elements(_ name: String) -> [XMLFragment] {
        let (open, close): (Bytes, Bytes) = (Bytes("<\(name)".utf8), Bytes("</\(name)>".utf8))
        var found: [XMLFragment] = []
        var position: Int = bytes.startIndex
        while let start = find(open, from: position) {
            position = start + open.count
            guard let tagEnd = find([UInt8(ascii: ">")], from: position) else { break }
            let isEmpty: Bool = bytes[tagEnd - 1] == UInt8(ascii: "/")
            guard tagEnd == position || bytes[position] <= UInt8(ascii: " "), !isEmpty else {
                continue
            }
            guard let end = find(close, from: tagEnd) else { break }
            found.append(XMLFragment(bytes[tagEnd + 1..<end]))
            position = end + close.count
        }
        return found
    }

    /// The text of the first element with this name.
    subscript(name: String) -> String? { elements(name).first?.text }

    static func escaped(_ text: String) -> String {
        text.map { ["&": "&amp;", "<": "&lt;", ">": "&gt;"][$0] ?? String($0) }.joined()
    }

    private var text: String {
        var decoded: Bytes = []
        var rest: ArraySlice<UInt8> = bytes
        while let byte = rest.popFirst() {
            if byte == UInt8(ascii: "&"),
                let end = rest.prefix(10).firstIndex(of: UInt8(ascii: ";")),
                let scalar = Self.entity(String(decoding: rest[..<end], as: UTF8.self))
            {
                decoded += String(scalar).utf8
                rest = rest[(end + 1)...]
            } else {
                decoded.append(byte)
            }
        }
        return String(decoding: decoded, as: UTF8.self)
    }

    private static func entity(_ name: String) -> Unicode.Scalar? {
        guard name.hasPrefix("#") else {
            return ["amp": "&", "lt": "<", "gt": ">", "quot": "\"", "apos": "'"][name]
        }
        let isHex: Bool = name.hasPrefix("#x")
        let number: UInt32? = UInt32(name.dropFirst(isHex ? 2 : 1), radix: isHex ? 16 : 10)
        return number.flatMap { Unicode.Scalar($0) }
    }

    private func find(_ pattern: Bytes, from start: Int) -> Int? {
        var position: Int = start
        while position + pattern.count <= bytes.endIndex {
            if bytes[position] == pattern[0], bytes[position...].starts(with: pattern) {
                return position
            }
            position += 1
        }
        return nil
    }
}
