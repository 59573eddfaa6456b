/// The scheme, host and port of a URL: what credentials and proxy rules apply to.
struct Origin: Equatable {
    var scheme: String
    /// In lower case, without brackets.
    var host: String
    var port: String

    init(_ url: String) {
        let parts: [Substring] = url.split(separator: "://", maxSplits: 1)
        scheme = parts.count == 2 ? parts[0].lowercased() : ""
        let authority: Substring = (parts.last ?? "").prefix { !"/?#".contains($0) }
        (host, port) = Self.split(authority.split(separator: "@").last ?? "")
        if port.isEmpty { port = scheme == "https" ? "443" : "80" }
    }

    /// The port is empty if there is none.
    static func split(_ text: Substring) -> (host: String, port: String) {
        if text.hasPrefix("["), let end = text.firstIndex(of: "]") {
            return (text[..<end].dropFirst().lowercased(), String(text[end...].dropFirst(2)))
        }
        let parts: [Substring] = text.split(separator: ":", omittingEmptySubsequences: false)
        return parts.count == 2
            ? (parts[0].lowercased(), String(parts[1])) : (text.lowercased(), "")
    }
}
