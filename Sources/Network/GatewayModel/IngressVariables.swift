/// The variables of nginx that an Ingress may use in headers and URLs.
package struct IngressVariables {
    private let host: String
    private let scheme: String
    private let address: String
    private let method: String
    private let target: String
    private let header: (String) -> String?
    /// The user whose password was checked.
    package var user: String = ""

    package init(
        host: String, scheme: String, address: String, method: String, target: String,
        header: @escaping (String) -> String?
    ) {
        (self.host, self.scheme, self.address) = (host, scheme, address)
        (self.method, self.target, self.header) = (method, target, header)
    }

    /// Control characters are left out, so that the result can stand in a header.
    package func expand(_ template: String) -> String {
        let parts: [Substring] = template.split(separator: "$", omittingEmptySubsequences: false)
        let text: String = parts.dropFirst().reduce(String(parts[0])) { text, part in
            let name: Substring = part.prefix { $0.isLetter || $0.isNumber || $0 == "_" }
            return text + value(of: name) + part.dropFirst(name.count)
        }
        return String(decoding: text.utf8.filter { $0 >= 0x20 && $0 != 0x7F }, as: UTF8.self)
    }

    private func value(of name: Substring) -> String {
        switch name {
        case "host": IngressTable.patterns(of: host)[0]
        case "http_host", "best_http_host": host
        case "scheme", "pass_access_scheme": scheme
        case "remote_addr": address
        case "remote_user": user
        case "request_method": method
        case "request_uri": target
        case "escaped_request_uri": target.utf8.map(Self.escaped).joined()
        default:
            header(String(name.trimmingPrefix("http_").lowercased().map { $0 == "_" ? "-" : $0 }))
                ?? ""
        }
    }

    private static func escaped(_ byte: UInt8) -> String {
        let character = Character(Unicode.Scalar(byte))
        if character.isASCII, character.isLetter || character.isNumber || "-._~".contains(character)
        {
            return String(character)
        }
        return (byte < 16 ? "%0" : "%") + String(byte, radix: 16, uppercase: true)
    }
}
