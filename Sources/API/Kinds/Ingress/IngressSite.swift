internal import ResourceModel

/// The annotations of ingress-nginx for redirects, further host names, CORS and cookie affinity.
package struct IngressSite: Sendable {
    package private(set) var redirect: String?
    package private(set) var redirectStatus: Int = 301
    package private(set) var redirectsWWW: Bool = false
    package private(set) var aliases: [String] = []

    package private(set) var allowsCORS: Bool = false
    package private(set) var corsOrigins: [String] = ["*"]
    /// The headers of a response to an allowed origin, with ingress-nginx's defaults.
    package private(set) var corsHeaders: [String: String] = [
        "access-control-allow-credentials": "true",
        "access-control-allow-methods": "GET, PUT, POST, DELETE, PATCH, OPTIONS",
        "access-control-allow-headers":
            "DNT,Keep-Alive,User-Agent,X-Requested-With,If-Modified-Since,Cache-Control,Content-Type,Range,Authorization",
        "access-control-max-age": "1728000",
    ]

    package private(set) var hasAffinity: Bool = false
    package private(set) var cookieName: String = "INGRESSCOOKIE"
    /// By name, such as `Path`. An empty value is an attribute without one.
    package private(set) var cookieAttributes: [String: String] = ["Path": "/", "HttpOnly": ""]

    private var isTemporary: Bool = false

    /// Call it in the order of the keys.
    /// - Returns: nil for an annotation that is none of these.
    mutating func read(_ name: String, _ value: String) -> IngressSettings.Verdict? {
        let isText: Bool =
            value.utf8.count <= 4_096 && value.utf8.allSatisfy { (0x20...0x7E).contains($0) }
        return
            (readHosts(name, value) ?? readCORS(name, value, isText)
            ?? readAffinity(name, value, isText))
            .map { $0 ? .honoured : .ignored }
    }

    private mutating func readHosts(_ name: String, _ value: String) -> Bool? {
        switch name {
        case "permanent-redirect", "temporal-redirect":
            guard IngressHeader.isTemplate(value), !value.contains(" "),
                ["http://", "https://", "/"].contains(where: value.hasPrefix)
            else { return false }
            redirect = value
            isTemporary = name == "temporal-redirect"
            if isTemporary { redirectStatus = 302 }
        case "permanent-redirect-code", "temporal-redirect-code":
            guard let status = Int(value), (300...308).contains(status),
                isTemporary == name.hasPrefix("temporal")
            else { return false }
            redirectStatus = status
        case "from-to-www-redirect": return Self.read(value, into: &redirectsWWW)
        case "server-alias":
            let names: [String] = value.lowercased().split { $0 == "," || $0 == " " }.map(
                String.init)
            aliases = Array(
                names.filter { NameRule.dns1123Subdomain.allows(String($0.trimmingPrefix("*."))) }
                    .prefix(100))
            return aliases.count == names.count
        default: return nil
        }
        return true
    }

    private mutating func readCORS(_ name: String, _ value: String, _ isText: Bool) -> Bool? {
        switch name {
        case "enable-cors": return Self.read(value, into: &allowsCORS)
        case "cors-allow-origin":
            // An origin that cannot be read must not leave the default, which allows all.
            corsOrigins =
                isText ? value.lowercased().split { $0 == "," || $0 == " " }.map(String.init) : []
        case "cors-allow-credentials":
            var isAllowed: Bool = false
            defer { corsHeaders["access-control-allow-credentials"] = isAllowed ? "true" : nil }
            return Self.read(value, into: &isAllowed)
        case "cors-allow-methods", "cors-allow-headers", "cors-expose-headers", "cors-max-age":
            if isText { corsHeaders["access-control-" + name.dropFirst("cors-".count)] = value }
        default: return nil
        }
        return isText
    }

    private mutating func readAffinity(_ name: String, _ value: String, _ isText: Bool) -> Bool? {
        let attributes: [String: String] = [
            "session-cookie-path": "Path", "session-cookie-domain": "Domain",
            "session-cookie-samesite": "SameSite", "session-cookie-expires": "Max-Age",
            "session-cookie-max-age": "Max-Age",
        ]
        switch name {
        case "affinity":
            hasAffinity = value == "cookie"
            return hasAffinity
        case "affinity-mode": return value == "persistent"
        case "session-cookie-name":
            guard isText, !value.contains(where: "=;, \"".contains) else { return false }
            cookieName = value
        case "session-cookie-secure":
            var isSecure: Bool = false
            defer { cookieAttributes["Secure"] = isSecure ? "" : nil }
            return Self.read(value, into: &isSecure)
        default:
            guard let attribute = attributes[name] else { return nil }
            guard isText, !value.contains(";"), attribute != "Max-Age" || UInt32(value) != nil
            else { return false }
            cookieAttributes[attribute] = value
        }
        return true
    }

    private static func read(_ value: String, into setting: inout Bool) -> Bool {
        setting = ["true", "t", "1"].contains(value.lowercased())
        return setting || ["false", "f", "0"].contains(value.lowercased())
    }
}
