/// The file os-release(5).
package enum OSRelease {
    /// `PRETTY_NAME` without its shell quoting; `Linux` if there is none.
    package static func prettyName(in text: String) -> String {
        let key: [UInt8] = Array("PRETTY_NAME=".utf8)
        let line: ArraySlice<UInt8>? = Array(text.utf8).split(separator: UInt8(ascii: "\n"))
            .last { $0.starts(with: key) }
        var rest: ArraySlice<UInt8> = line?.dropFirst(key.count) ?? []
        var name: [UInt8] = []
        var quote: UInt8?
        while let byte = rest.popFirst() {
            if byte == quote {
                quote = nil
            } else if quote == nil, "\"'".utf8.contains(byte) {
                quote = byte
            } else if quote == nil, byte <= UInt8(ascii: " ") {
                break
            } else if byte == UInt8(ascii: "\\"), quote != UInt8(ascii: "'") {
                name.append(rest.popFirst() ?? byte)
            } else {
                name.append(byte)
            }
        }
        return name.isEmpty ? "Linux" : String(decoding: name, as: UTF8.self)
    }
}
