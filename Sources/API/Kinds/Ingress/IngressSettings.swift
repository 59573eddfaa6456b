internal import Objects
internal import RegularExpressions
internal import ResourceModel

/// The annotations of ingress-nginx that change how an Ingress's requests are proxied. Other
/// controllers give the same names other meanings, so only this prefix counts.
package struct IngressSettings: Sendable {
    package enum BackendProtocol: String, Sendable {
        case http = "HTTP"
        case https = "HTTPS"
        case grpc = "GRPC"
        case grpcs = "GRPCS"
        /// TLS if the client uses it.
        case automatic = "AUTO_HTTP"

        package var mayUseTLS: Bool { self != .http && self != .grpc }
    }

    enum Verdict {
        case honoured
        /// ingress-nginx also goes on without it.
        case ignored
        /// Serving without it could expose the backend.
        case unenforceable(expected: String)
    }

    /// Nil without basic authentication.
    package private(set) var passwords: IngressSecret?
    package private(set) var realm: String = ""
    /// Whether a client in the allowed source ranges needs no password.
    package private(set) var satisfiesAny: Bool = false
    package private(set) var usesRegex: Bool = false
    package private(set) var rewriteTarget: String?
    package private(set) var forwardedPrefix: String?
    package private(set) var appRoot: String?
    package private(set) var bodyBytesMax: Int?
    package private(set) var connectSeconds: Int?
    package private(set) var readSeconds: Int?
    package private(set) var sendSeconds: Int?
    package private(set) var backendProtocol: BackendProtocol = .http
    package private(set) var backendSecret: IngressSecret?
    package private(set) var verifiesBackend: Bool = false
    package private(set) var verifyDepth: Int?
    package private(set) var backendName: String?
    package private(set) var sendsServerName: Bool = false
    package private(set) var ciphers: String?
    package private(set) var tlsVersions: [String]?
    package private(set) var delegation = IngressDelegation()
    package private(set) var site = IngressSite()

    private static let variables: [String] = [
        "args", "host", "is_args", "request_uri", "scheme", "uri",
    ]
    private static let regexInstructionsMax: Int = 2_000

    /// Call it in the order of the keys, in which `backend-protocol` precedes what depends on it.
    /// - Returns: nil for an annotation that is none of these.
    mutating func read(_ key: String, of ingress: NetworkingV1.Ingress) -> Verdict? {
        guard key.hasPrefix(IngressSecret.annotationPrefix) else { return nil }
        let name = String(key.dropFirst(IngressSecret.annotationPrefix.count))
        let value: String = (ingress.annotation(key) ?? "").split(whereSeparator: \.isWhitespace)
            .joined(separator: " ")
        guard !value.isEmpty else { return nil }
        if name == "auth-snippet" {
            return Self.require(
                delegation.read(snippet: ingress.annotation(key) ?? ""), "only proxy_set_header")
        }
        return readAuthentication(name, value, of: ingress) ?? readRouting(name, value)
            ?? delegation.read(name, value) ?? site.read(name, value)
            ?? readBackend(name, value, of: ingress)
    }

    private mutating func readAuthentication(
        _ name: String, _ value: String, of ingress: NetworkingV1.Ingress
    ) -> Verdict? {
        switch name {
        case "auth-type":
            passwords = IngressSecret.passwords(of: ingress)
            return Self.require(value == "basic" && passwords != nil, "basic, with auth-secret")
        case "auth-secret":
            let type: String =
                ingress.annotation(IngressSecret.annotationPrefix + "auth-type") ?? ""
            return Self.require(
                IngressSecret.passwords(of: ingress) != nil && !type.allSatisfy(\.isWhitespace),
                "a Secret of the Ingress's namespace, with auth-type")
        case "auth-secret-type":
            return Self.require(["auth-file", "auth-map"].contains(value), "auth-file or auth-map")
        case "auth-realm":
            guard value.utf8.count <= 1_024, value.utf8.allSatisfy({ $0 >= 0x20 && $0 != 0x7F })
            else { return .ignored }
            realm = value
        case "satisfy":
            // Forward authentication is always required.
            guard value == "all" || value == "any" && delegation.server == nil else {
                return .ignored
            }
            satisfiesAny = value == "any"
        default: return nil
        }
        return .honoured
    }

    private mutating func readRouting(_ name: String, _ value: String) -> Verdict? {
        let isURL: Bool =
            value.utf8.count <= 1_024 && value.utf8.allSatisfy { (0x21...0x7E).contains($0) }
        switch name {
        case "use-regex":
            usesRegex = ["true", "t", "1"].contains(value.lowercased())
            guard usesRegex || ["false", "f", "0"].contains(value.lowercased()) else {
                return .ignored
            }
        case "rewrite-target":
            rewriteTarget = value
            let references: [Substring] = Array(
                value.split(separator: "$", omittingEmptySubsequences: false).dropFirst())
            let areKnown: Bool = references.allSatisfy { text in
                let variable = String(text.prefix { $0.isLetter || $0.isNumber || $0 == "_" })
                return Self.variables.contains(variable)
                    || variable.first.map { "123456789".contains($0) } == true
            }
            return Self.require(
                isURL && areKnown && references.count <= 16,
                "a path or URL with no variables but $1 to $9, $"
                    + Self.variables.joined(separator: ", $"))
        case "x-forwarded-prefix":
            guard isURL, value.count(where: { $0 == "$" }) <= 16 else { return .ignored }
            forwardedPrefix = value
        case "app-root":
            guard isURL, value.hasPrefix("/"), value != "/" else { return .ignored }
            appRoot = value
        case "proxy-body-size":
            guard
                let bytes = Self.amount(
                    value, units: ["": 1, "k": 1 << 10, "m": 1 << 20, "g": 1 << 30])
            else { return .ignored }
            bodyBytesMax = bytes == 0 ? nil : bytes
        case "proxy-connect-timeout": return Self.readSeconds(value, into: &connectSeconds)
        case "proxy-read-timeout": return Self.readSeconds(value, into: &readSeconds)
        case "proxy-send-timeout": return Self.readSeconds(value, into: &sendSeconds)
        default: return nil
        }
        return .honoured
    }

    private mutating func readBackend(
        _ name: String, _ value: String, of ingress: NetworkingV1.Ingress
    ) -> Verdict? {
        if name == "backend-protocol" {
            let known: BackendProtocol? = BackendProtocol(rawValue: value.uppercased())
            backendProtocol = known ?? .http
            if value.uppercased() == "FCGI" {
                return .unenforceable(expected: "HTTP, HTTPS, GRPC, GRPCS or AUTO_HTTP")
            }
            return known == nil ? .ignored : .honoured
        }
        guard backendProtocol.mayUseTLS else { return nil }
        switch name {
        case "proxy-ssl-secret":
            backendSecret = IngressSecret.backend(of: ingress)
            return Self.require(backendSecret != nil, "a Secret of the Ingress's namespace")
        case "proxy-ssl-verify":
            verifiesBackend = !["off", "false"].contains(value)
            return Self.require(
                !verifiesBackend || backendSecret != nil, "off, or on with proxy-ssl-secret")
        case "proxy-ssl-verify-depth":
            verifyDepth = UInt8(value).map { max(1, Int($0)) }
            return Self.require(verifyDepth != nil, "a number up to 255")
        case "proxy-ssl-name":
            backendName = value.lowercased()
            return Self.require(NameRule.dns1123Subdomain.allows(value.lowercased()), "a host name")
        case "proxy-ssl-server-name":
            sendsServerName = value == "on"
            return sendsServerName || value == "off" ? .honoured : .ignored
        case "proxy-ssl-ciphers":
            ciphers = value
            return Self.require(value.utf8.count <= 4_096, "an OpenSSL cipher list")
        case "proxy-ssl-protocols":
            tlsVersions = ["TLSv1.2", "TLSv1.3"].filter {
                value.split(separator: " ").contains($0[...])
            }
            return Self.require(tlsVersions != [], "TLSv1.2 or TLSv1.3")
        default: return nil
        }
    }

    private static func require(_ isValid: Bool, _ expected: String) -> Verdict {
        isValid ? .honoured : .unenforceable(expected: expected)
    }

    private static func readSeconds(_ value: String, into setting: inout Int?) -> Verdict {
        guard let seconds = amount(value, units: ["": 1, "s": 1, "m": 60, "h": 3_600]), seconds > 0
        else { return .ignored }
        setting = min(seconds, Int(Int32.max))
        return .honoured
    }

    private static func amount(_ value: String, units: [String: Int]) -> Int? {
        let digits: Substring = value.prefix(while: \.isNumber)
        guard let number = Int(digits),
            let unit = units[value.dropFirst(digits.count).lowercased()], number <= .max / unit
        else { return nil }
        return number * unit
    }

    // MARK: Paths

    /// Whether a path means more as a regular expression than as text, apart from its dots.
    package static func looksLikeRegex(_ path: String) -> Bool {
        path.utf8.contains(where: "^$*+?()[]{}|\\".utf8.contains)
    }

    /// Whether the Ingress's own annotations make a path a regular expression.
    package func isRegex(_ path: String) -> Bool {
        usesRegex || rewriteTarget.map { $0 != path } == true
            || (passwords != nil || delegation.server != nil) && Self.looksLikeRegex(path)
    }

    /// Why a path cannot be matched as a regular expression.
    package static func flaw(inRegex path: String) -> String? {
        guard path.utf8.count <= 1_024 else { return "it has more than 1,024 bytes" }
        do {
            let regex = try RegularExpression(path, matchesBytes: true)
            return regex.size <= regexInstructionsMax ? nil : "it is too complex"
        } catch {
            return error.description
        }
    }
}
