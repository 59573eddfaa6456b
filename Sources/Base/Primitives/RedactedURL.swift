/// A URL split into what messages may show and what may be a credential: the user information, and
/// the query, where presigned URLs carry their key. Malformed URLs are split too, since they are
/// the ones that errors quote.
package struct RedactedURL: Sendable, CustomStringConvertible {
    /// With its `://`; empty if there is none.
    package let scheme: String
    package let userInfo: String?
    /// The host and the port.
    package let authority: String
    /// From the end of the authority to the query.
    package let path: String
    package let query: String?

    package init(_ url: String) {
        func string(_ bytes: ArraySlice<UInt8>) -> String { String(decoding: bytes, as: UTF8.self) }
        var rest: ArraySlice<UInt8> = Bytes(url.utf8)[...]
        let name: ArraySlice<UInt8> = rest.prefix { !":/?#@".utf8.contains($0) }
        let hasScheme: Bool = rest[name.endIndex...].starts(with: "://".utf8)
        scheme = hasScheme ? string(name) + "://" : ""
        if hasScheme { rest = rest.dropFirst(name.count + 3) }
        let first: ArraySlice<UInt8> = Self.authority(of: rest)
        var at: Int? = first.lastIndex(of: UInt8(ascii: "@"))
        // A password with an unescaped `/`, `?` or `#` ends the authority early, in a bad port.
        if Self.hasInvalidPort(first[(at.map { $0 + 1 } ?? first.startIndex)...]) {
            at = rest.lastIndex(of: UInt8(ascii: "@"))
        }
        userInfo = at.map { [rest] in string(rest[..<$0]) }
        if let at { rest = rest[(at + 1)...] }
        let host: ArraySlice<UInt8> = Self.authority(of: rest)
        let mark: Int? = rest.firstIndex(of: UInt8(ascii: "?"))
        authority = string(host)
        path = string(rest[host.endIndex..<(mark ?? rest.endIndex)])
        query = mark.map { [rest] in string(rest[($0 + 1)...]) }
    }

    package var description: String { scheme + authority + path + (query == nil ? "" : "?...") }

    private static func authority(of rest: ArraySlice<UInt8>) -> ArraySlice<UInt8> {
        rest.prefix { !"/?#".utf8.contains($0) }
    }

    private static func hasInvalidPort(_ host: ArraySlice<UInt8>) -> Bool {
        guard host.first != UInt8(ascii: "["), let colon = host.firstIndex(of: UInt8(ascii: ":"))
        else { return false }
        return UInt16(String(decoding: host[(colon + 1)...], as: UTF8.self)) == nil
    }
}
