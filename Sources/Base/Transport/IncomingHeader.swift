/// One HTTP/2 request header, validated as far as that is possible without the others
/// (RFC 9113 §8.2 and §8.3).
struct IncomingHeader {
    enum Kind {
        case method
        case path
        case authority
        case scheme
        case contentLength
        case regular
        /// A strange name hurts nobody if no handler sees it (nghttp2 does the same).
        case dropped
        case malformed
    }

    /// Headers that belong to an HTTP/1.1 connection.
    private static let forbidden: Set<String> = [
        "connection", "keep-alive", "proxy-connection", "transfer-encoding", "upgrade",
    ]

    let name: String
    let value: String
    let kind: Kind

    init(name: String, value: String) {
        self.name = name
        self.value = value
        let isPrintable: Bool = value.utf8.allSatisfy { ($0 >= 0x20 && $0 != 0x7F) || $0 == 0x09 }
        kind = isPrintable ? Self.kind(name: name, value: value) : .malformed
    }

    private static func kind(name: String, value: String) -> Kind {
        guard name.utf8.first != UInt8(ascii: ":") else {
            switch name {
            case ":method": return .method
            case ":path": return .path
            case ":authority": return .authority
            case ":scheme": return .scheme
            default: return .malformed
            }
        }
        let hasCapitals: Bool = name.utf8.contains { $0 >= 0x41 && $0 <= 0x5A }
        if hasCapitals || forbidden.contains(name) || (name == "te" && value != "trailers") {
            return .malformed
        }
        if name == "content-length" {
            let isDigits: Bool = value.utf8.allSatisfy { (0x30...0x39).contains($0) }
            return isDigits && Int(value) != nil ? .contentLength : .malformed
        }
        let isToken: Bool = name.utf8.allSatisfy { $0 > 0x20 && $0 < 0x7F && $0 != 0x3A }
        return isToken && !name.isEmpty ? .regular : .dropped
    }
}
