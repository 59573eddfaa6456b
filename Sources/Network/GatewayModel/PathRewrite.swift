/// Expands a `rewrite-target` for one request, as nginx's `rewrite` does.
package struct PathRewrite {
    package enum Outcome: Equatable {
        case forward(target: String)
        case redirect(location: String)
    }

    private let groups: [ArraySlice<UInt8>]
    private let path: RequestPath
    private let query: String
    /// Those whose values are escaped already.
    private let variables: [String: String]

    /// - Parameter groups: What the rule's expression has captured from the decoded path.
    package init(
        groups: [ArraySlice<UInt8>], path: RequestPath, target: String, host: String, scheme: String
    ) {
        self.groups = groups
        self.path = path
        query = String(
            decoding: target.utf8.drop { $0 != UInt8(ascii: "?") }.dropFirst(), as: UTF8.self)
        variables = [
            "args": query, "is_args": query.isEmpty ? "" : "?", "request_uri": target,
            "host": IngressTable.patterns(of: host)[0], "scheme": scheme,
        ]
    }

    /// - Throws: if a group makes the new path climb, as `/a../b` would under `/a(.*)` and `/c/$1`.
    package func apply(_ template: String) throws(RequestPath.Problem) -> Outcome {
        // A final question mark drops the request's query.
        let dropsQuery: Bool = template.hasSuffix("?")
        var result: String = expand(dropsQuery ? String(template.dropLast()) : template)
        if !dropsQuery, !query.isEmpty {
            result += (result.utf8.contains(UInt8(ascii: "?")) ? "&" : "?") + query
        }
        if ["http://", "https://", "$scheme"].contains(where: template.hasPrefix) {
            return .redirect(location: result)
        }
        if result.utf8.first != UInt8(ascii: "/") { result = "/" + result }
        _ = try RequestPath(Substring(result.utf8.prefix { $0 != UInt8(ascii: "?") }))
        return .forward(target: result)
    }

    package func expand(_ template: String) -> String {
        let parts: [Substring] = template.split(separator: "$", omittingEmptySubsequences: false)
        var result = String(parts[0])
        for part in parts.dropFirst() {
            let isInQuery: Bool = result.utf8.contains(UInt8(ascii: "?"))
            if let number = Int(part.prefix(1)) {
                result += Self.escaped(
                    number < groups.count ? groups[number] : [], isInQuery: isInQuery)
                result += part.dropFirst()
            } else {
                let name = String(part.prefix { $0.isLetter || $0.isNumber || $0 == "_" })
                result +=
                    name == "uri"
                    ? Self.escaped(path.bytes[...], isInQuery: isInQuery)
                    : variables[name] ?? "$" + name
                result += part.dropFirst(name.count)
            }
        }
        return result
    }

    private static func escaped(_ bytes: ArraySlice<UInt8>, isInQuery: Bool) -> String {
        var text: String = ""
        for byte in bytes {
            if byte <= 0x20 || byte >= 0x7F || "\"#%<>?\\^`{|}".utf8.contains(byte)
                || isInQuery && "&+;".utf8.contains(byte)
            {
                text += (byte < 16 ? "%0" : "%") + String(byte, radix: 16, uppercase: true)
            } else {
                text.unicodeScalars.append(Unicode.Scalar(byte))
            }
        }
        return text
    }
}
